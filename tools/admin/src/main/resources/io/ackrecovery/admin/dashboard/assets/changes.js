// Tells an open dialog that what it shows may have changed, so that it needs to ask the server only rarely.

import {request, requestForUser} from "./requests.js";

const LONGEST_BACKOFF_MILLIS = 30_000;

const sleep = (millis) => new Promise((resolve) => setTimeout(resolve, millis));

export class Changes {
  #resolve = null;
  /** Resolves at the next change, which replaces it. */
  next;

  constructor() {
    this.report();
  }

  report() {
    this.#resolve?.();
    this.next = new Promise((resolve) => { this.#resolve = resolve; });
  }
}

/**
 * Passes each answer for a URL to draw, until the signal is aborted. Only the first request asks for a token, and a hidden
 * page sends nothing. A change is loaded at once, and again after the least pause, because its record can be stored later.
 *
 * @param pauses {quietMillis, leastMillis}: without a change, and after a change or failure. Slow answers lengthen the least
 */
export async function keepLoading({access, changes}, signal, {quietMillis, leastMillis}, url, draw) {
  let changed = changes.next;
  let answer = await requestForUser(access, "GET", url, null, () => !signal.aborted);
  for (let pause = leastMillis, hasChanged = false; !signal.aborted; ) {
    draw(answer);
    await (hasChanged || !answer.ok ? sleep(pause) : Promise.race([changed, sleep(quietMillis)]));
    await new Promise((resolve) => requestAnimationFrame(resolve));
    hasChanged = changed !== changes.next;
    changed = changes.next;
    if (!signal.aborted) {
      const start = performance.now();
      answer = await request(access, "GET", url);
      pause = Math.max(leastMillis, Math.min(LONGEST_BACKOFF_MILLIS, 4 * (performance.now() - start)));
    }
  }
}
