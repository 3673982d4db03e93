// Loads all recoveries page by page and keeps them up to date with the event stream.

import {json} from "./format.js";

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
  #scope = "node";

  /** @param handlers hello, page, loaded, reload, changes, state(name, text) */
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

  /** Reloads with the recoveries of this node ("node") or all nodes ("cluster"). The latter are polled: events cover this node only. */
  show(scope) {
    this.#scope = scope;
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
        this.#handlers.state(failure.name === "Locked" ? "locked" : "lost", failure.message);
      }
      await this.#wait(Math.min(LONGEST_WAIT_MILLIS, 500 * 2 ** Math.min(failures, 5)));
    }
  }

  async #follow(connected) {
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
    do {
      const start = performance.now();
      for (let after = ""; after !== null && !aborter.signal.aborted; ) {
        const query = new URLSearchParams({limit: pageSize, scope: this.#scope, ...(after && {after})});
        const page = await (await this.#get(`api/v1/recoveries?${query}`)).json();
        this.#handlers.page(page);
        after = page.next;
      }
      if (!aborter.signal.aborted) {
        this.#handlers.loaded();
      }
      if (this.#scope === "cluster") {
        await new Promise((resolve) => setTimeout(resolve, Math.max(REFRESH_MILLIS, 4 * (performance.now() - start))));
        this.#handlers.reload();
      }
    } while (this.#scope === "cluster" && !aborter.signal.aborted);
  }

  async #get(path) {
    const response = await fetch(path, {headers: this.headers(), signal: this.#aborter.signal, cache: "no-store"});
    if (response.status === 401) {
      throw Object.assign(new Error("This server requires a token"), {name: "Locked"});
    }
    if (!response.ok) {
      throw new Error((await json(response)).error);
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
