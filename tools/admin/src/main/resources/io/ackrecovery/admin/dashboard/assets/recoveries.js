// The recoveries that the page has loaded, with their filter and order.

import {IS_BROKER} from "./finding.js";
import {badge, fullName, rowTexts, shortCause} from "./format.js";

/** The number of seconds in the sparkline. */
const HISTORY = 120;

export class Recoveries {
  /** By key. An entry keeps its place in the order while its recovery is updated. */
  #entries = new Map();
  #order = [];
  #unsorted = new Set();
  /** Their keys. The server does not count them. */
  #partial = new Set();
  /** The ids of those that have failed, and have not recovered since. They outlast a reload of the topic. */
  #failed = new Set();
  #changes;
  #loading = null;
  #applied = 0;
  #measured = {applied: 0, at: performance.now()};
  rates = new Array(HISTORY).fill(0);
  summary = null;
  /** The address of this node while the recoveries of all nodes are shown; otherwise null. */
  here = null;
  filter = {phase: null, text: ""};
  /** Whether all pages have been loaded, for the nodes whose recoveries are shown. */
  isComplete = false;
  /** A sentence for each node that did not answer. */
  missing = new Map();

  /** @param changes is notified when a recovery stops, resumes, or recovers after a failure */
  constructor(changes) {
    this.#changes = changes;
  }

  get size() {
    return this.#entries.size;
  }

  /** The number of recoveries in each phase as it is shown. Requires a summary. */
  get byPhase() {
    const {byPhase} = this.summary;
    return {...byPhase, partial: this.#partial.size, recovered: Math.max(0, byPhase.recovered - this.#partial.size)};
  }

  get(key) {
    return this.#entries.get(key)?.recovery;
  }

  /**
   * The recovery that an address names. One broker at a time has a log, so it is followed to another. Separate nodes can
   * each have a recovery with the same id.
   */
  locate({id, node}) {
    return this.get(keyOf({id, node: node || undefined})) ?? (IS_BROKER || !node ? this.find((each) => each.id === id) : undefined);
  }

  /** Removes all recoveries, because those of other nodes will be loaded. */
  reset(here) {
    this.here = here;
    this.summary = null;
    this.isComplete = false;
    this.#entries.clear();
    this.#order = [];
    this.#unsorted.clear();
    this.#partial.clear();
  }

  /** Starts a complete reload. Events that arrive during it are newer than its pages. */
  beginLoading() {
    this.#loading = {fromEvents: new Set(), seen: new Set(), summary: null};
  }

  addPage(page) {
    this.summary = this.#loading.summary ?? page;
    for (const recovery of page.recoveries) {
      const key = keyOf(recovery);
      this.#loading.seen.add(key);
      if (!this.#loading.fromEvents.has(key)) {
        this.#put(recovery);
      }
    }
  }

  endLoading(missing) {
    this.isComplete = true;
    this.missing = missing;
    const {fromEvents, seen} = this.#loading;
    for (const key of this.#entries.keys()) {
      if (!seen.has(key) && !fromEvents.has(key)) {
        this.#remove(key);
      }
    }
    this.#loading = null;
  }

  /** Returns the recoveries that have just stopped. */
  apply(changes) {
    const stopped = [];
    if (this.here === null) {
      this.summary = changes.summary;
      if (this.#loading !== null) {
        this.#loading.summary = changes.summary;
      }
    }
    for (const recovery of changes.recoveries) {
      recovery.node = this.here ?? undefined;
      const before = this.get(keyOf(recovery));
      this.#applied += Math.max(0, recovery.progress.applied - (before?.progress.applied ?? 0));
      if (recovery.phase === "stopped" && before?.phase !== "stopped") {
        stopped.push(recovery);
      }
      this.#put(recovery);
      this.#loading?.fromEvents.add(recovery.key);
    }
    for (const id of changes.closed) {
      const key = keyOf({id, node: this.here ?? undefined});
      this.#remove(key);
      this.#loading?.fromEvents.add(key);
    }
    return stopped;
  }

  #put(recovery) {
    const delay = recovery.nextRetryInMillis;
    recovery.retryAt = delay === null ? null : performance.now() + delay;
    recovery.searched = null;
    recovery.key = keyOf(recovery);
    const {name, rank} = badge(recovery);
    if (name === "partial") {
      this.#partial.add(recovery.key);
    } else {
      this.#partial.delete(recovery.key);
    }
    const entry = this.#entries.get(recovery.key);
    this.#reportChange(entry?.recovery, recovery);
    if (entry === undefined) {
      const added = {recovery, rank};
      this.#entries.set(recovery.key, added);
      this.#unsorted.add(added);
    } else {
      entry.recovery = recovery;
      if (entry.rank !== rank) {
        entry.rank = rank;
        this.#unsorted.add(entry);
      }
    }
  }

  /** Progress and the loads of healthy logs do not count, because a busy broker always has them. */
  #reportChange(before, now) {
    if (now?.phase === "stopped" || now?.phase === "backing_off") {
      this.#failed.add(now.id);
    }
    const hasHealed = now?.phase === "recovered" && this.#failed.delete(now.id);
    if (hasHealed || (this.isComplete && (before?.phase === "stopped") !== (now?.phase === "stopped"))) {
      this.#changes.report();
    }
  }

  #remove(key) {
    const entry = this.#entries.get(key);
    if (entry !== undefined) {
      this.#reportChange(entry.recovery, undefined);
      this.#entries.delete(key);
      this.#partial.delete(key);
      this.#unsorted.add(entry);
    }
  }

  /** Records the replay rate since the last call. Called once per second. */
  measureRate() {
    const now = performance.now();
    const seconds = (now - this.#measured.at) / 1000;
    this.rates.push((this.#applied - this.#measured.applied) / seconds);
    this.rates.shift();
    this.#measured = {applied: this.#applied, at: now};
  }

  /** The entries that match the filter, failed recoveries first. The array may be modified later. */
  shown() {
    if (this.#unsorted.size > 0) {
      this.#sort();
    }
    const {phase: only, text} = this.filter;
    const words = text.toLowerCase().split(/\s+/).filter(Boolean);
    return only === null && words.length === 0
      ? this.#order
      : this.#order.filter(({recovery}) => (only === null || badge(recovery).name === only) && words.every((word) => searched(recovery).includes(word) || word === recovery.id.toLowerCase()));
  }

  /** Ignores the filter. */
  find(isWanted) {
    return [...this.#entries.values()].map(({recovery}) => recovery).find(isWanted);
  }

  /** Merges the entries whose rank has changed into the others. Sorting everything would take longer than drawing. */
  #sort() {
    const moved = [...this.#unsorted].filter((entry) => this.#entries.get(entry.recovery.key) === entry).sort(byRank);
    const order = [];
    let next = 0;
    for (const entry of this.#order) {
      if (!this.#unsorted.has(entry)) {
        while (next < moved.length && byRank(moved[next], entry) < 0) {
          order.push(moved[next++]);
        }
        order.push(entry);
      }
    }
    this.#order = order.concat(moved.slice(next));
    this.#unsorted.clear();
  }
}

/** Ids contain no line breaks. */
function keyOf({id, node}) {
  return node === undefined ? id : `${id}\n${node}`;
}

/** The row, and the full names and cause, which it shortens. The id is hidden, so it matches only as a whole. */
function searched(recovery) {
  recovery.searched ??= [...Object.values(rowTexts(recovery)), recovery.topic, fullName(recovery), shortCause(recovery)]
    .filter(Boolean).join(" ").toLowerCase();
  return recovery.searched;
}

function byRank(a, b) {
  return a.rank - b.rank || (a.recovery.key < b.recovery.key ? -1 : 1);
}
