// The dialog that previews the commit or abort of the transaction that the address names, and carries it out.

import {fromList} from "./address.js";
import {byId, keepFocus, setText} from "./elements.js";
import {acceptedEnds, cannotEnd, commitWaitsFor, Ending, leftIn} from "./ending.js";
import {caution, element, headedList, link, paragraphs} from "./finding.js";
import {shortName} from "./format.js";
import {SentEnds} from "./sent.js";
import {effect, END_LABELS, endButton, evidenceText, originTexts, participantText} from "./transaction.js";

const ENDED = {commit: "committed", abort: "aborted"};

const LOAD = "Its coordinator is not loaded, so its decision is not known. When you load it, Pulsar aborts all its transactions that have timed out.";

function facts({participants, notRecovered, abortedIn, firstMessage, searched, ruling, obstacle, isCoordinatorUnloaded}) {
  return [
    ...(obstacle ? [] : [element("p", element("b", effect(participants)))]),
    ...paragraphs(originTexts(firstMessage)),
    ...headedList("Topics and subscriptions", [...participants, ...notRecovered].map(participantText)),
    ...headedList("Aborted in", abortedIn.map(shortName)),
    ...headedList("Not searched", searched.unreadable),
    ...headedList("The search passed over lost entries", searched.withGaps),
    ...(isCoordinatorUnloaded ? [] : [element("h3", "Evidence"), ...paragraphs([evidenceText(ruling), ...ruling.advice.notes])]),
  ];
}

/** What the user agrees to. If it has changed since the preview, the end is not sent. */
function consequences({participants, ruling: {advice}, isCoordinatorUnloaded}, end) {
  if (isCoordinatorUnloaded) {
    return [LOAD];
  }
  const leftOut = participants.filter(cannotEnd).map(shortName);
  return [
    `${advice[end].action} ${advice[end].effect} This cannot be undone.`,
    ...(leftOut.length > 0 ? [`It ends without what is deleted or terminated: ${leftOut.join(", ")}.`] : []),
    ...advice[end].cautions.map(caution),
  ];
}

const agreement = (found, end) => JSON.stringify([consequences(found, end), found.ruling.outcome, found.participants.map(shortName).sort()]);

const offeredEnds = (found) => acceptedEnds(found.ruling).filter((end) => end !== "commit" || commitWaitsFor(found).length === 0);

/** Why the page does not send this end, or lacks one to choose; empty otherwise. */
function refusal(found, end) {
  const {obstacle, ruling, isCoordinatorUnloaded} = found;
  if (obstacle || isCoordinatorUnloaded) {
    return obstacle;
  }
  const accepted = acceptedEnds(ruling);
  if (end !== "abort" && accepted.includes("commit") && commitWaitsFor(found).length > 0) {
    return `It cannot be committed yet. ${leftIn(commitWaitsFor(found))}`;
  }
  if (!end) {
    return accepted.length > 0 ? "" : "No end is safe now.";
  }
  if (!accepted.includes(end)) {
    return `It cannot be ${ENDED[end]}: ${ruling[end].refusal ?? ruling.reason}.`;
  }
  return ruling.idMayBeReused ? `Both ends may be wrong, so the page sends none. Follow ${ruling.advice.section}.` : "";
}

function result(transaction, {ruling, facts: known, notRecovered, abortedIn}, end) {
  if (notRecovered.length > 0) {
    return `Transaction ${transaction} is ${ENDED[end]} only in part. ${leftIn(notRecovered)}`;
  }
  if (ruling.outcome === "conflict") {
    const where = abortedIn.length > 0 ? ` It was aborted in ${abortedIn.map(shortName).join(", ")}.` : "";
    return `Transaction ${transaction} has ended, and is committed only in part: ${ruling.reason}.${where}`;
  }
  const mayRemain = ruling.unexamined && !known.includes("searched_all") && !known.includes("never_assigned");
  return `Transaction ${transaction} is ${ENDED[end]}${known.includes("terminated") ? " without its terminated topics" : ""}`
    + (ruling.unexamined ? " where it was found." : ".")
    + (mayRemain ? " Topics that are not loaded may still hold it: bin/ack-recovery audit reads them." : "");
}

/** Resolves to the outcome for SentEnds. */
async function send(ending, transaction, found, end) {
  try {
    if (found.isCoordinatorUnloaded) {
      await ending.loadCoordinator(found, end);
      return {text: "Its coordinator is loaded."};
    }
    const ended = await ending.end(found, end);
    return {ended, text: result(transaction, ended, end)};
  } catch (failure) {
    return {text: failureText(ending, failure)};
  }
}

const failureText = ({hasBegun}, {message}) => `${hasBegun ? "It may have ended only in part. The preview shows what is left." : "Nothing was ended."} ${message}`;

/** One showing of the dialog. An answer that comes after it draws nothing. */
class Showing {
  #page;
  #sent;
  #view;
  #signal;
  /** commit, abort, or empty until the user chooses. */
  #end;
  #found = null;
  #isBusy = true;
  #isSending = false;
  #hasEnded = false;
  #message = "";

  constructor(page, sent, view, signal) {
    this.#page = page;
    this.#sent = sent;
    this.#view = view;
    this.#signal = signal;
    this.#end = Object.hasOwn(ENDED, view.step) ? view.step : "";
  }

  /** An end whose result was not seen comes before a new preview. */
  start() {
    const unseen = this.#sent.find(this.#view.transaction);
    return unseen ? this.#follow(unseen) : this.preview();
  }

  async preview(before = "") {
    const {commandsRefused} = this.#page.access;
    this.#isBusy = true;
    this.#drawBody();
    try {
      if (commandsRefused) {
        throw new Error(`You can only read here: ${commandsRefused}.`);
      }
      this.#show(await this.#examine(this.#newEnding()), before);
    } catch (failure) {
      this.#show(null, `${before} There is no preview. ${failure.message}`);
    }
  }

  /** Examines the transaction again, because the preview can be old. */
  async confirm() {
    const ending = this.#newEnding();
    const end = this.#end;
    this.#isBusy = true;
    try {
      const found = await this.#examine(ending);
      this.#signal.throwIfAborted();
      if (refusal(found, end) || agreement(found, end) !== agreement(this.#found, end)) {
        this.#show(found, "Nothing was sent, because the transaction has changed.");
        this.#page.hanging.poll();
      } else {
        const {transaction} = this.#view;
        await this.#follow(this.#sent.add(transaction, found, end, send(ending, transaction, found, end)));
      }
    } catch (failure) {
      if (!this.#signal.aborted) {
        await this.preview(failureText(ending, failure));
      }
    }
  }

  async #follow({found, end, outcome}) {
    this.#found = found;
    this.#end = end;
    this.#isSending = true;
    this.#drawBody();
    this.#say("Sending …");
    const {ended, text} = await outcome;
    this.#isSending = false;
    if (ended) {
      this.#hasEnded = true;
      this.#show(ended, text);
    } else if (!this.#signal.aborted) {
      await this.preview(text);
    }
    if (!this.#signal.aborted) {
      this.#sent.forget(this.#view.transaction);
    }
  }

  #newEnding() {
    return new Ending(this.#page.access, this.#view.transaction, this.#signal, (text) => this.#say(text));
  }

  #examine(ending) {
    const {hanging} = this.#page;
    const {transaction, topic, topics} = this.#view;
    const known = [...hanging.find(transaction)?.participants ?? [], ...this.#found?.participants ?? []].filter(({deleted}) => !deleted);
    return ending.examine([topic, ...fromList(topics), ...known.map((each) => each.topic)].filter(Boolean), hanging.incident);
  }

  #say(text) {
    this.#message = text;
    this.drawCommands();
  }

  #show(found, text) {
    this.#found = found;
    this.#isBusy = false;
    this.#drawBody();
    this.#say([text, found && !this.#hasEnded && refusal(found, this.#end)].filter(Boolean).join(" ").trim());
  }

  #drawBody() {
    if (this.#signal.aborted) {
      return;
    }
    const found = this.#found;
    const end = this.#end;
    const {transaction} = this.#view;
    setText(byId("transaction-title"), `Transaction ${transaction}`);
    const offersEnd = found !== null && !this.#hasEnded && !found.obstacle;
    const ends = !offersEnd ? [] : found.isCoordinatorUnloaded ? Object.keys(ENDED) : offeredEnds(found);
    byId("transaction-facts").replaceChildren(...(found === null ? [] : this.#hasEnded ? afterwards(found, end) : facts(found)));
    byId("transaction-step").hidden = !ends.includes(end);
    if (ends.includes(end)) {
      byId("transaction-step").replaceChildren(element("h3", `${END_LABELS[end]} it?`),
        ...paragraphs(consequences(found, end)), link(found.ruling.advice.section));
    }
    const choose = (same, step) => this.#page.address.set({step});
    byId("transaction-ends").replaceChildren(...(ends.includes(end) ? [] : ends.map((other) => endButton(transaction, other, choose))));
  }

  drawCommands() {
    if (this.#signal.aborted) {
      return;
    }
    const {access, connection} = this.#page;
    const found = this.#found;
    const waits = found !== null && !this.#hasEnded && this.#end !== "" && refusal(found, this.#end) === "";
    const confirm = byId("confirm-end");
    // It keeps its place until the preview has come, so that Cancel does not move under the pointer.
    confirm.hidden = !waits && !(this.#isBusy && this.#end !== "");
    confirm.disabled = this.#isBusy || connection.isStale || access.commandsRefused !== "";
    setText(confirm, found?.isCoordinatorUnloaded ? "Load its coordinator" : `${END_LABELS[this.#end] ?? "End"} transaction ${this.#view.transaction}`);
    byId("preview-end-again").hidden = this.#isBusy || (found !== null && (this.#hasEnded || !(found.obstacle || commitWaitsFor(found).length > 0)));
    byId("cancel-end").disabled = this.#isSending;
    setText(byId("cancel-end"), confirm.hidden ? "Close" : "Cancel");
    setText(byId("transaction-message"), this.#message);
    if (!byId("token-dialog").open) {
      keepFocus(byId("transaction-message"), byId("transaction-title"));
    }
  }
}

/** What the end has done, and the cautions that outlast it. */
function afterwards({ruling: {advice}}, end) {
  return paragraphs([advice[end].effect, ...advice[end].lastingCautions.map(caution)]);
}

/**
 * Returns a function that draws the buttons again, after a change of the user's rights or of the connection.
 *
 * @param page {access, address, changes, connection, hanging}
 */
export function offerDecisions(page) {
  const sent = new SentEnds(page);
  let showing = null;
  page.address.showDialog("transaction", byId("transaction-dialog"), (view, signal) => {
    showing = new Showing(page, sent, view, signal);
    showing.start();
  });
  byId("confirm-end").addEventListener("click", () => showing.confirm());
  byId("preview-end-again").addEventListener("click", () => showing.preview());
  byId("transaction-dialog").addEventListener("close", () => keepFocus(byId("hanging").querySelector("summary"), byId("title")));
  return () => showing?.drawCommands();
}
