// The dialog of the recovery that the address names. It draws an OpenedRecovery, and passes clicks to it.

import {byId, keepFocus, setChildren, setText, showText} from "./elements.js";
import {caution, IS_BROKER} from "./finding.js";
import {badge, fullName, gapText, item, plural, progressText, shortCause, shortName, timeLeft, waiting} from "./format.js";
import {historyItem} from "./history.js";
import {OpenedRecovery} from "./opened.js";
import {drawPreview, drawQuestion} from "./steps.js";
import {cautionItem, cautionsOf} from "./transaction.js";

/** By the newest event of the history. */
const RESULTS = {stopped: "The recovery has stopped again.", complete: "The recovery has succeeded.", partial: "The recovery has ended without some data."};

/** Those that the address can name. */
const STEPS = ["retry", "skip", "close"];

export class Details {
  #dialog = byId("details");
  #page;
  #closed;
  #opened = null;
  /** The id and node in the address for which the dialog was opened; null if it is closed. */
  #named = null;
  #drawnStep = null;

  /**
   * @param page {access, address, connection, hanging, nodes, recoveries}
   * @param closed called with the recovery when the dialog has closed
   */
  constructor(page, closed) {
    this.#page = page;
    this.#closed = closed;
    page.address.leaveWith("recovery", this.#dialog);
    page.address.watch(() => this.update());
    const onClick = (id, action) => byId(id).addEventListener("click", action);
    onClick("retry", () => this.#opened.send({name: "retry"}));
    onClick("skip", () => this.#opened.askToSkip());
    onClick("preview-again", () => this.#opened.askToSkip());
    onClick("close-recovery", () => this.#opened.ask({name: "close"}));
    onClick("cancel", () => this.#opened.ask(null));
    onClick("confirm", () => this.#opened.send(this.#opened.step));
    onClick("confirm-skip", () => this.#opened.send(this.#opened.step));
    byId("consent").addEventListener("change", () => this.#draw());
  }

  open({id, node}) {
    this.#page.address.open("recovery", {id, node: node ?? ""});
  }

  /** Opens, follows or closes the recovery, after a change of the address or of the list. */
  update() {
    const {access, address: {view}, nodes, recoveries} = this.#page;
    const named = view.dialog === "recovery" ? JSON.stringify([view.id, view.node]) : null;
    if (this.#opened !== null && named !== this.#named) {
      this.#close();
    }
    const listed = named === null ? undefined : recoveries.locate(view);
    // Until the list is complete, a recovery that it lacks may still come.
    if (named !== null && (listed || (recoveries.isComplete && nodes.isScopeKnown))) {
      this.#opened ??= new OpenedRecovery(view.id, access, () => this.#draw());
      this.#opened.follow(listed);
    }
    this.#draw();
    if (this.#opened !== null && this.#named === null) {
      this.#named = named;
      this.#dialog.showModal();
      byId("details-body").scrollTop = 0;
    }
    // The drawing takes a withdrawn step out of the address.
    const {step} = this.#page.address.view;
    if (listed && nodes.isScopeKnown && step && this.#opened.step === null) {
      this.#askFor(step);
    }
  }

  /** Begins the step that the address names. No address sends a command. */
  #askFor(name) {
    if (!STEPS.includes(name) || !this.#opened.permits({name})) {
      this.#page.address.set({step: ""});
    } else if (name === "skip") {
      this.#opened.askToSkip();
    } else {
      this.#opened.ask({name});
    }
  }

  #close() {
    const opened = this.#opened;
    opened.end();
    this.#opened = null;
    this.#named = null;
    this.#drawnStep = null;
    this.#dialog.close();
    this.#closed(opened.recovery);
  }

  #draw() {
    const opened = this.#opened;
    if (opened === null) {
      return;
    }
    const {access, address, connection, hanging, recoveries} = this.#page;
    const offers = (step) => opened.permits(step) && !access.commandsRefused && !connection.isStale;
    drawStatus(opened, recoveries.missing);
    drawFacts(opened);
    drawDoubts(opened, hanging);
    const before = this.#drawnStep;
    this.#drawnStep = opened.step;
    drawStep(opened, before !== opened.step);
    drawCommands(opened, offers, !connection.isStale, access.commandsRefused !== "");
    setText(byId("message"), message(opened, access));
    this.#moveFocus(before, opened);
    if (before !== opened.step) {
      address.set({step: STEPS.includes(opened.step?.name) ? opened.step.name : ""});
    }
  }

  /** A step is read from its beginning. After it, the focus returns to the button that has asked, or goes to the result. */
  #moveFocus(before, {step, accepted, error, sending}) {
    if (step !== before) {
      byId("details-body").scrollTop = 0;
    }
    if (step !== null && step !== before) {
      byId(step.name !== "skip" ? "question-title" : step.preview ? "preview-title" : "message").focus({preventScroll: true});
    } else if (this.#dialog.open && !byId("token-dialog").open) {
      const asker = before !== null && step === null && !accepted && !error && !sending && askerOf(before);
      keepFocus(asker, byId("message"), byId("details-name"));
    }
  }
}

const askerOf = ({name}) => byId(name === "close" ? "close-recovery" : name);

function drawStatus({recovery, isGone, accepted}, missing) {
  setText(byId("details-name"), fullName(recovery));
  byId("details-name").title = recovery.id;
  showText(byId("details-gone"), isGone ? goneText(missing.get(recovery.node), accepted) : "");
  byId("details-status").hidden = isGone;
  if (!isGone) {
    const {name, longLabel, mark} = badge(recovery);
    setText(byId("details-phase"), longLabel);
    Object.assign(byId("details-phase").dataset, {phase: name, mark});
    const progress = progressText(recovery);
    setText(byId("details-progress"), [progress && `${progress} entries`, timeLeft(recovery), waiting(recovery),
      plural(recovery.attempts, "attempt", "attempts"), recovery.node && `on ${recovery.node}`].filter(Boolean).join(" · "));
    showText(byId("details-effect"), effect(recovery));
  }
}

/** @param silence why the recovery's node is missing, if it is */
function goneText(silence, accepted) {
  if (silence) {
    return `The state of this recovery is not known: ${silence}.`;
  }
  const why = !IS_BROKER ? "it was closed, or its log was deleted"
    : accepted ? "a broker unloads the log for a retry or skip" : "its topic was unloaded or deleted";
  return `This recovery is no longer listed: ${why}. If it starts again, it appears here.`;
}

function effect(recovery) {
  if (!IS_BROKER || recovery.phase === "recovered" || recovery.phase === "closing") {
    return "";
  }
  if (recovery.kind === "transaction_coordinator") {
    return "No client with transactions can start, and running ones can fail.";
  }
  const mayBeNew = recovery.subscription && !recovery.skippable && recovery.progress.applied === 0;
  return `Consumers of ${shortName(recovery)} are blocked${mayBeNew ? ", or only their transactions if the subscription had no log yet" : ""}.`;
}

function drawFacts({recovery, isGone, step}) {
  const {id, phase, canSkip, gaps = [], history = []} = recovery;
  byId("details-facts").hidden = isGone || step !== null;
  setText(byId("details-cause"), shortCause(recovery) || "none");
  byId("details-advice").hidden = phase !== "stopped" || !canSkip;
  byId("details-gaps-section").hidden = gaps.length === 0;
  setChildren(byId("details-gaps"), gaps.map(gapText), item);
  byId("details-history-section").hidden = isGone || step !== null || history.length === 0;
  setChildren(byId("details-history"), history, (event) => historyItem(event, id));
}

/** Each is the same item as among the hanging transactions. One that is not there yet, or does not hang, can be examined. */
function drawDoubts({recovery: {kind, topic, phase, inDoubt = []}, isGone, step, cautions}, hanging) {
  const transactions = inDoubt.map((transaction) => hanging.find(transaction) ?? {transaction, kind: "unlisted"});
  const ofEnds = cautionsOf(transactions).filter(({text}) => !cautions.includes(text));
  // A preview has its own.
  byId("details-cautions").hidden = step?.name === "skip";
  setChildren(byId("details-cautions"), [...cautions.map(caution), ...ofEnds], cautionItem);
  byId("details-doubt-section").hidden = isGone || step !== null || phase !== "recovered" || inDoubt.length === 0;
  hanging.drawIn(byId("details-doubt"), transactions, kind === "transaction_buffer" ? topic : "");
}

function drawStep({step, recovery}, isNew) {
  byId("preview").hidden = !step?.preview;
  byId("question").hidden = step === null || step.name === "skip";
  if (isNew && step?.preview) {
    drawPreview(step.preview, recovery);
  } else if (isNew && !byId("question").hidden) {
    drawQuestion(step, recovery);
  }
}

/** While a step waits, the only choices are to take it and to cancel. A user who can only read still gets the preview. */
function drawCommands(opened, offers, isCurrent, readsOnly) {
  const {step, sending} = opened;
  const show = (id, shown, enabled = true) => Object.assign(byId(id), {hidden: !shown, disabled: sending || !enabled});
  show("retry", step === null && offers({name: "retry"}));
  const reloads = IS_BROKER && opened.recovery.kind === "subscription" && opened.recovery.phase === "stopped";
  setText(byId("retry"), reloads ? "Reload the topic and retry" : "Retry now");
  show("skip", step === null && opened.permits({name: "skip"}) && isCurrent);
  setText(byId("skip"), readsOnly ? "Preview a skip" : "Skip lost data …");
  byId("consent").parentElement.hidden = readsOnly;
  show("close-recovery", step === null && offers({name: "close"}));
  show("confirm-skip", step?.preview && !readsOnly, step !== null && offers(step) && byId("consent").checked);
  show("confirm", step !== null && step.name !== "skip", step !== null && offers(step));
  show("preview-again", true, isCurrent);
  show("cancel", step !== null);
}

/** Why a recovery that waits for a command does not take the usual ones; empty if it does. */
function obstacle({skippable, canRetry, canSkip}) {
  return canRetry === false ? "It cannot be retried or skipped, because the state of its target is unknown. Close it, and start it again with a new target."
    : skippable && canSkip === false ? "This loss cannot be skipped, because ack-recovery.supervisor.max-gaps is reached." : "";
}

function message(opened, {commandsRefused}) {
  const {recovery, step, accepted, sending, error} = opened;
  if (sending || error) {
    return error || "Sending …";
  }
  const blocked = opened.isGone ? "" : obstacle(recovery);
  if (accepted) {
    const result = accepted.loaded && !opened.isGone ? RESULTS[recovery.history[0]?.event] : "";
    return [`Accepted the ${accepted.name}.`, result, blocked].filter(Boolean).join(" ");
  }
  if (commandsRefused) {
    return `You can only read here: ${commandsRefused}.`;
  }
  if (step?.name !== "skip" || blocked) {
    return blocked;
  }
  return !step.preview ? "Creating the preview …"
    : !opened.permits(step) ? "An attempt is running. You can skip if it fails in the same way."
    : byId("consent").checked ? "" : "To skip, accept the consequences at the end of the preview.";
}
