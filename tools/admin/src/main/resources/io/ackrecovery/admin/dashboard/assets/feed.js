// Loads all recoveries page by page and keeps them up to date with the event stream.

import {json} from "./format.js";
import {pages, scope} from "./scope.js";

const SILENCE_MILLIS = 60_000;
/** Between two reloads of the recoveries of all nodes. */
const REFRESH_MILLIS = 5_000;
const LONGEST_WAIT_MILLIS = 10_000;

export class Feed {
  #handlers;
  #token = null;
  #aborter = null;
  #wake = null;
  #lastHeard = 0;
  #restarted = false;

  /** @param handlers hello, page, loaded(missing), reload, changes, state(name, text) */
  constructor(handlers) {
    this.#handlers = handlers;
    setInterval(() => this.#checkSilence(), SILENCE_MILLIS / 4);
  }

  /** Connects again, with this token. */
  use(token) {
    this.#token = token;
    this.#aborter?.abort();
    this.#wake?.();
  }

  /** Reloads after a change of the scope. The recoveries of other nodes are polled: events cover one node only. */
  restart() {
    this.#restarted = true;
    this.#aborter?.abort();
    this.#wake?.();
  }

  headers() {
    return this.#token === null ? {} : {Authorization: `Bearer ${this.#token}`};
  }

  async run() {
    for (let failures = 0; ; failures++) {
      try {
        await this.#follow(() => { failures = 0; });
      } catch (failure) {
        if (this.#restarted) {
          continue;
        }
        this.#handlers.state({Locked: "locked", Refused: "refused"}[failure.name] ?? "lost", failure.message);
      }
      // Otherwise each reconnect would add a loop that polls.
      this.#aborter.abort();
      await this.#wait(Math.min(LONGEST_WAIT_MILLIS, 500 * 2 ** Math.min(failures, 5)));
    }
  }

  async #follow(connected) {
    this.#restarted = false;
    this.#aborter = new AbortController();
    const response = await this.#get("api/v1/events");
    connected();
    this.#handlers.state("live", "live");
    for await (const {event, data} of events(response.body, () => { this.#lastHeard = performance.now(); })) {
      if (event === "hello") {
        const hello = JSON.parse(data);
        this.#handlers.hello(hello);
        const aborter = this.#aborter;
        this.#load(hello.pageSize, aborter).catch(() => aborter.abort());
      } else if (event === "changes") {
        const start = performance.now();
        this.#handlers.changes(JSON.parse(data));
        performance.clearMeasures("changes");
        performance.measure("changes", {start});
      } else if (event === "dropped") {
        throw new Error(JSON.parse(data).reason);
      }
    }
    throw new Error("The server closed the event stream");
  }

  async #load(pageSize, aborter) {
    while (!aborter.signal.aborted) {
      const missing = new Map();
      const send = async (url) => (await this.#get(url, aborter)).json();
      // The first page does not count: the wait for a node that hangs is no load on the others.
      let start = null;
      for await (const page of pages("recoveries", {limit: pageSize}, send, missing)) {
        aborter.signal.throwIfAborted();
        start ??= performance.now();
        this.#handlers.page(page);
      }
      aborter.signal.throwIfAborted();
      this.#handlers.loaded(missing);
      if (scope.name === "node") {
        return;
      }
      await new Promise((resolve) => setTimeout(resolve, Math.max(REFRESH_MILLIS, 4 * (performance.now() - start))));
      if (!aborter.signal.aborted) {
        this.#handlers.reload();
      }
    }
  }

  async #get(path, aborter = this.#aborter) {
    const response = await fetch(path, {headers: this.headers(), signal: aborter.signal, cache: "no-store"});
    if (response.status === 401) {
      throw Object.assign(new Error("This server requires a token"), {name: "Locked"});
    }
    if (!response.ok) {
      throw Object.assign(new Error((await json(response)).error), response.status === 403 && {name: "Refused"});
    }
    return response;
  }

  #wait(millis) {
    return new Promise((resolve) => {
      this.#wake = resolve;
      setTimeout(resolve, millis);
    });
  }

  #checkSilence() {
    if (performance.now() - this.#lastHeard > SILENCE_MILLIS) {
      this.#aborter?.abort();
    }
  }
}

/** Splits the stream into events, which can span several chunks. */
async function* events(body, onData) {
  let rest = "";
  const decoder = new TextDecoder();
  const reader = body.getReader();
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    onData();
    const text = decoder.decode(part.value, {stream: true});
    rest += text;
    if (text.includes("\n")) {
      const blocks = rest.split("\n\n");
      rest = blocks.pop();
      for (const block of blocks) {
        const found = /^event: (.*)\ndata: ([^\n]*)$/.exec(block);
        if (found) {
          yield {event: found[1], data: found[2]};
        }
      }
    }
  }
}
