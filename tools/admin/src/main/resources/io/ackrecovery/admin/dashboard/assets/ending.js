// Examines one transaction on all brokers, and ends it there. It sends the requests of pulsar-admin's end-transaction, in the
// same order. The brokers judge the facts; the page only collects them.

import {groups} from "./finding.js";
import {number, shortName} from "./format.js";
import {isUncertain, requestForUser} from "./requests.js";

/** Half of what a broker accepts by default. */
const MAX_LIST_BYTES = 4096;
const ATTEMPTS = 3;

const ENDS = ["commit", "abort"];

export const rulingUrl = (facts) => `api/v1/ruling?${new URLSearchParams({facts: [...new Set(facts)].sort().join(",")})}`;

/** The ends that may be right, and that the brokers accept or may accept after their search. */
export const acceptedEnds = (ruling, maySearch) =>
  ENDS.filter((end) => (ruling.decision ?? end) === end && !ruling[end].withheld && (!ruling[end].refusal || maySearch));

/** Several brokers can list a participant. Its own one knows what it holds. */
export const distinct = (participants) =>
  groups(participants, ({topic, subscription}) => [topic, subscription]).map((same) => same.find(({holds}) => holds) ?? same[0]);

export const cannotEnd = ({deleted, terminated}) => deleted || terminated;

const all = (previews, field) => previews.flatMap(({answer}) => answer[field]);
const hasCoordinator = ({answer}) => answer.coordinator === "here";
const hasWork = (preview) => hasCoordinator(preview) || preview.answer.participants.length > 0;
const names = (participants) => participants.map(shortName).join(", ");

/** A coordinator whose log was deleted or cut denies its own ids. Only a search finds their decisions. */
const mayBeOwnId = (facts) => facts.includes("never_assigned") && !facts.includes("no_coordinator");

/** Lists that each fit into a request; at least one. */
function perRequest(texts) {
  const lists = [[]];
  let bytes = 0;
  for (const text of texts) {
    if (bytes > MAX_LIST_BYTES) {
      lists.push([]);
      bytes = 0;
    }
    lists.at(-1).push(text);
    bytes += new Blob([JSON.stringify(text)]).size;
  }
  return lists;
}

/** Why no end is possible now; empty if one is. */
function obstacle(previews, notRecovered) {
  if (!previews.some(({answer}) => ["here", "forgotten"].includes(answer.coordinator))) {
    const notes = all(previews.filter(({answer}) => answer.coordinator === "not_known"), "notes");
    return ["It is not known whether its coordinator is still running it.", ...new Set(notes)].join(" ");
  }
  if (!previews.some(hasWork)) {
    return notRecovered.length > 0 ? leftIn(notRecovered) : "It is no longer open in a loaded topic or in its coordinator.";
  }
  const [first] = all(previews, "obstacles");
  return first ? `It cannot end now: ${first}.` : "";
}

export const leftIn = (notRecovered) => `It may still be open in ${names(notRecovered)}. End it again after their recovery.`;

/** The topics that keep a commit from finishing: no input is acknowledged before all results are committed. */
export const commitWaitsFor = ({notRecovered}) => notRecovered.filter(({subscription}) => subscription === null);

/** Each method fails with an Error that has words for the user. */
export class Ending {
  #access;
  #transaction;
  #signal;
  #progress;
  /** Whether a broker has carried out an end, or may have. */
  hasBegun = false;

  /**
   * @param signal ends a search. An end that has begun goes on
   * @param progress called with a sentence
   */
  constructor(access, transaction, signal, progress) {
    this.#access = access;
    this.#transaction = transaction;
    this.#signal = signal;
    this.#progress = progress;
  }

  /**
   * Loads its topics, and ends nothing.
   *
   * @param incident the hanging transactions that one search can serve
   */
  async examine(knownTopics, incident) {
    this.#progress("Asking the brokers …");
    const {brokers} = await this.#get("api/v1/brokers");
    const topics = new Set(knownTopics);
    let previews = await this.#previewsOfAllParticipants(brokers, topics);
    let ruling = await this.#rule(all(previews, "facts"));
    let searched = {facts: [], found: [], unreadable: [], withGaps: []};
    const isCoordinatorUnloaded = () => previews.some(({answer}) => answer.coordinatorUnloaded);
    if ((ruling.needsSearch || ruling.idMayBeReused || mayBeOwnId(all(previews, "facts"))) && !isCoordinatorUnloaded() && previews.some(hasWork)) {
      searched = await this.#search(brokers[0], incident);
      searched.found.forEach(({topic}) => topics.add(topic));
      previews = await this.#previewsOfAllParticipants(brokers, topics);
    }
    const facts = [...searched.facts, ...all(previews, "facts")];
    ruling = await this.#rule(facts, searched);
    const notRecovered = distinct(all(previews, "notRecovered"));
    return {
      brokers, previews, searched, facts, ruling, notRecovered,
      participants: distinct([...all(previews, "participants"), ...searched.found]),
      abortedIn: distinct(all(previews, "abortedIn")),
      firstMessage: earliest(all(previews, "firstMessage")),
      isCoordinatorUnloaded: isCoordinatorUnloaded(),
      obstacle: isCoordinatorUnloaded() ? "" : obstacle(previews, notRecovered),
    };
  }

  loadCoordinator({brokers}, decision) {
    return this.#post(brokers[0], "load-coordinator", {decision});
  }

  /**
   * An interrupted commit must not leave an input acknowledged without its result, so all messages go first.
   *
   * @param found the result of examine. A commit must wait for no topic
   * @return the same, with what the brokers have seen at their ends
   */
  async end(found, decision) {
    const facts = new Set(found.facts);
    if (decision === "commit") {
      await this.#endOnEachBroker(found, facts, decision, true);
    }
    const answers = await this.#endOnEachBroker(found, facts, decision, false);
    return {
      ...found,
      facts: [...facts],
      ruling: await this.#rule(facts, found.searched),
      abortedIn: distinct([...found.abortedIn, ...all(answers, "abortedIn")]),
    };
  }

  /** The coordinator's broker goes first, because the others wait for it. Each adds to the facts for the next one. */
  async #endOnEachBroker({previews}, facts, decision, messagesOnly) {
    const participants = distinct(all(previews, "participants"));
    const listed = new Set(all(previews.filter(hasCoordinator), "participants").map(shortName));
    const unlisted = participants.filter((each) => !listed.has(shortName(each))).map(({topic, subscription}) => ({topic, subscription}));
    const inOrder = previews.filter((each) => hasWork(each) || each.answer.ownsCoordinator)
      .sort((one, other) => other.answer.ownsCoordinator - one.answer.ownsCoordinator);
    const answers = [];
    for (const preview of inOrder) {
      const {broker, topics, answer: before} = preview;
      const answer = await this.#post(broker, decision,
        {topics, unlisted: hasCoordinator(preview) ? unlisted : [], giveUp: participants.some(cannotEnd), facts: [...facts], messagesOnly});
      if (JSON.stringify(answer.examinedTopics) !== JSON.stringify(before.examinedTopics) || answer.notRecovered.length > before.notRecovered.length) {
        throw new Error("Topics were unloaded meanwhile.");
      }
      answer.facts.forEach((fact) => facts.add(fact));
      answers.push({answer});
    }
    return answers;
  }

  /** A participant in which the transaction is no longer open may have the only record of its commit. Adds to the topics. */
  async #previewsOfAllParticipants(brokers, topics) {
    const first = await this.#previews(brokers, topics);
    const {size} = topics;
    all(first, "participants").filter(({deleted}) => !deleted).forEach(({topic}) => topics.add(topic));
    return topics.size > size ? this.#previews(brokers, topics) : first;
  }

  /** A broker gets one request after the other, because each loads many topics at once. */
  async #previews(brokers, named) {
    const previews = (await Promise.all(brokers.map(async (broker) => {
      const answers = [];
      for (const topics of perRequest(named)) {
        answers.push({broker, topics, answer: await this.#post(broker, "preview", {topics})});
      }
      return answers;
    }))).flat();
    const seen = new Set([...all(previews, "examinedTopics"), ...all(previews, "missingTopics")]);
    const unseen = [...named].filter((topic) => !seen.has(topic));
    if (unseen.length > 0) {
      throw new Error(`No broker has examined ${unseen.join(", ")}.`);
    }
    return previews;
  }

  async #search(broker, others) {
    const [incident] = perRequest(others.includes(this.#transaction) ? new Set([this.#transaction, ...others]) : others);
    this.#progress("Searching all logs …");
    for (;;) {
      this.#signal.throwIfAborted();
      const searched = await this.#post(broker, "search", {incident});
      if (searched.done) {
        return searched;
      }
      this.#progress(`Searched ${number(searched.searchedLogs)} of ${number(searched.logs)} logs …`);
    }
  }

  #rule(facts, searched) {
    return this.#get(rulingUrl([...facts, ...(searched?.unreadable.length > 0 ? ["search_failed"] : [])]));
  }

  async #post(broker, command, content) {
    const url = `api/v1/brokers/${encodeURIComponent(broker)}/transactions/${encodeURIComponent(this.#transaction)}/${command}`;
    for (let attempt = 1; ; attempt++) {
      const {ok, status, body} = await requestForUser(this.#access, "POST", url, content, () => !this.#signal.aborted);
      this.hasBegun ||= ENDS.includes(command) && (ok || isUncertain(status));
      if (ok) {
        return body;
      }
      if (status !== 503 || attempt === ATTEMPTS) {
        throw new Error(`Broker ${broker}: ${body.error}`);
      }
    }
  }

  async #get(url) {
    const {ok, body} = await requestForUser(this.#access, "GET", url, null, () => !this.#signal.aborted);
    if (!ok) {
      throw new Error(body.error);
    }
    return body;
  }
}

/** Each broker shows the first message in its own topics. One of 2.0.0 shows none. */
export const earliest = (messages) => messages.filter(Boolean).sort((one, other) => other.ageInMillis - one.ageInMillis)[0];
