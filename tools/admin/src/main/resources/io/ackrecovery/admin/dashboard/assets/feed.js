// Loads all recoveries page by page and keeps them up to date with the event stream.

import {json} from "./format.js";
import {pages, scope} from "./scope.js";

/** How late a heartbeat may be. With the server's default, a silence shows after 12 to 13 s. */
const GRACE_MILLIS = 6_500;
/** The longest pause until the server has named its own. */
const QUIET_MILLIS = 15_500;
/** Between two reloads of the recoveries of all nodes. */
const REFRESH_MILLIS = 5_000;
const LONGEST_WAIT_MILLIS = 5_000;

export class Feed {
  #access;
  #handlers;
  #aborter = null;
  #wake = null;
  #lastHeard = 0;
  #heardAt = new Date();
  #quietMillis = QUIET_MILLIS;
  #restarted = false;

  /** @param handlers hello, page, loaded(missing), reload, changes, and state: see Connection.show() */
  constructor(access, handlers) {
    this.#access = access;
    this.#handlers = handlers;
    setInterval(() => this.#checkSilence(), 1000);
  }

  /** Connects again, after a change of the token or the scope. The recoveries of other nodes are polled: events cover one node only. */
  restart() {
    this.#restarted = true;
    this.#aborter?.abort();
    this.#wake?.();
  }

  async run() {
    for (let failures = 0; ; failures++) {
      try {
        await this.#follow(() => { failures = 0; });
      } catch (thrown) {
        if (this.#restarted) {
          continue;
        }
        const failure = this.#aborter.signal.reason ?? thrown;
        // The browser's own words, such as "Failed to fetch", say nothing to a user.
        this.#handlers.state(failure.state ?? "lost", failure.state ? failure.message : "the server cannot be reached", this.#heardAt);
      }
      // Otherwise each reconnect would add a loop that polls.
      this.#aborter.abort();
      await this.#wait(Math.min(LONGEST_WAIT_MILLIS, 500 * 2 ** Math.min(failures, 5)));
    }
  }

  async #follow(connected) {
    this.#restarted = false;
    this.#aborter = new AbortController();
    this.#lastHeard = performance.now();
    const response = await this.#get("api/v1/events");
    connected();
    for await (const {event, data} of events(response.body, () => this.#heard())) {
      if (event === "hello") {
        const hello = JSON.parse(data);
        this.#quietMillis = hello.maxQuietMillis;
        this.#handlers.hello(hello);
        const aborter = this.#aborter;
        this.#load(hello.pageSize, aborter).catch((failure) => aborter.abort(failure));
      } else if (event === "changes") {
        const start = performance.now();
        this.#handlers.changes(JSON.parse(data));
        performance.clearMeasures("changes");
        performance.measure("changes", {start});
      } else if (event === "dropped") {
        throw ended("lost", JSON.parse(data).reason);
      }
    }
    throw ended("lost", "the server has closed it");
  }

  #heard() {
    this.#lastHeard = performance.now();
    this.#heardAt = new Date();
  }

  async #load(pageSize, aborter) {
    while (!aborter.signal.aborted) {
      const missing = new Map();
      const send = async (url) => (await this.#get(url, aborter)).json();
      // The first page does not count: the wait for a node that hangs is no load on the others.
      let start = null;
      for await (const page of pages(pageSize, send, missing)) {
        aborter.signal.throwIfAborted();
        start ??= performance.now();
        this.#handlers.page(page);
      }
      aborter.signal.throwIfAborted();
      this.#handlers.state("live");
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
    const response = await fetch(path, {headers: this.#access.headers(), signal: aborter.signal, cache: "no-store"});
    if (!response.ok) {
      throw ended({401: "locked", 403: "refused"}[response.status] ?? "lost", (await json(response)).error);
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
    if (performance.now() - this.#lastHeard > this.#quietMillis + GRACE_MILLIS) {
      this.#aborter?.abort(ended("lost", "the server does not answer"));
    }
  }
}

const ended = (state, reason) => Object.assign(new Error(reason), {state});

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
