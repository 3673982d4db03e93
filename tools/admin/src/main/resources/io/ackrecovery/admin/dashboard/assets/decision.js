// The dialog that previews the end of the transaction that the address names, or of all decided ones, and asks for it.

import {fromList} from "./address.js";
import {byId, keepFocus, setText} from "./elements.js";
import {ALL_DECIDED, ENDS, runCommand} from "./ends.js";
import {button, caution, element, link, paragraphs, withClass} from "./finding.js";
import {plural} from "./format.js";
import {isOver, reportElements} from "./report.js";
import {SentEnds} from "./sent.js";
import {END_LABELS, endButton} from "./transaction.js";

const count = (report, ...states) => report.transactions.filter(({state}) => states.includes(state)).length;
const needsLoad = (report) => count(report, "coordinator_unloaded") > 0;
const canSend = ({refusal, loss}) => !refusal || loss !== null;

/** A box for each cost. One that is not required asks for more than the plain end. */
function consents({refusal, risks, loss}) {
  const box = (text, name, required) =>
    withClass("consent", element("label", Object.assign(element("input"), {type: "checkbox", name, required}), text));
  return [
    ...risks.map((risk) => box(`I accept this: ${risk}`, "risk", true)),
    ...(loss === null ? [] : [box(`${refusal ? "End it although messages can be lost" : "Optional, although messages can be lost"}: ${loss}`, "loss", refusal !== null)]),
  ];
}

/** One showing of the dialog. An answer that comes after it draws nothing. */
class Showing {
  #page;
  #sent;
  #view;
  #signal;
  /** commit, abort, or empty until the user chooses. */
  #end;
  #report = null;
  /** What the report has answered. */
  #asked;
  #isBusy = true;
  #isSending = false;
  #hasEnded = false;
  #message = "";

  constructor(page, sent, view, signal) {
    this.#page = page;
    this.#sent = sent;
    this.#view = view;
    this.#signal = signal;
    this.#end = ENDS.includes(view.step) ? view.step : "";
  }

  get #isAll() {
    return this.#view.transaction === ALL_DECIDED;
  }

  get #choices() {
    return this.#hasEnded ? [] : this.#report?.detail?.choices ?? [];
  }

  get #choice() {
    return this.#choices.find(({end}) => end === this.#end);
  }

  /** An end whose result was not seen comes before a new preview. */
  start() {
    const unseen = this.#sent.find(this.#view.transaction);
    return unseen ? this.#follow(unseen) : this.preview();
  }

  async preview(before = "", more = {}) {
    const {commandsRefused} = this.#page.access;
    const broker = this.#report?.broker;
    this.#asked = this.#command();
    this.#isBusy = true;
    this.#hasEnded = false;
    this.#drawBody();
    this.#say("Asking the brokers …");
    try {
      if (commandsRefused) {
        throw new Error(`There is no preview. You can only read here: ${commandsRefused}.`);
      }
      this.#show(await this.#run({...this.#asked, ...more}, broker), before);
    } catch (failure) {
      this.#show(null, `${before} ${failure.message}`);
    }
  }

  #command() {
    if (this.#isAll) {
      return {allDecided: true};
    }
    const {transaction, topic, topics} = this.#view;
    const known = [...this.#page.hanging.find(transaction)?.participants ?? [], ...this.#report?.detail?.participants ?? []];
    const names = [topic, ...fromList(topics), ...known.filter(({deleted}) => !deleted).map((each) => each.topic)];
    // The consent names what is given up.
    return {transactions: [transaction], topics: [...new Set(names)].filter(Boolean), giveUp: true};
  }

  #run(command, broker) {
    return runCommand(this.#page.access, command, {broker, isWanted: () => !this.#signal.aborted, progress: (text) => this.#say(text)});
  }

  /** The broker examines everything again, and ends nothing unless it finds what the preview has shown. */
  confirm() {
    const report = this.#report;
    const decision = this.#isAll ? {} : {decision: this.#end};
    if (needsLoad(report)) {
      return this.preview("", {...decision, loadCoordinator: true});
    }
    const loss = byId("transaction-step").querySelector("[name=loss]:checked") ? {acceptLoss: true, search: report.search !== null} : {};
    const outcome = this.#run({...this.#asked, ...decision, ...loss, confirmed: true, agreement: report.agreement}, report.broker)
      .then((result) => ({result, text: result.summary}), (failure) => ({text: failure.message}));
    return this.#follow(this.#sent.add(this.#view.transaction, report, this.#end, outcome));
  }

  async #follow({preview, end, outcome}) {
    this.#report = preview;
    this.#end = end;
    this.#isBusy = true;
    this.#isSending = true;
    this.#drawBody();
    this.#say("Sending …");
    const {result, text} = await outcome;
    this.#isSending = false;
    if (result && (this.#isAll ? result.agreement === preview.agreement : isOver(result))) {
      this.#hasEnded = true;
      this.#show(result, text);
    } else if (!this.#signal.aborted) {
      // The broker of the preview may be gone.
      this.#report = {...preview, broker: ""};
      await this.preview(text);
    }
    if (!this.#signal.aborted) {
      this.#sent.forget(this.#view.transaction);
    }
  }

  #say(text) {
    this.#message = text;
    this.drawCommands();
  }

  #show(report, text) {
    this.#report = report;
    this.#isBusy = false;
    this.#drawBody();
    this.#say([...new Set([text.trim(), report && this.#verdict()])].filter(Boolean).join(" "));
  }

  /** What the report says, or why the chosen end needs more than the button. */
  #verdict() {
    if (this.#choices.length === 0) {
      return needsLoad(this.#report) && !this.#isAll && this.#end !== "" ? "" : this.#report.summary;
    }
    if (this.#choice) {
      return this.#choice.refusal ? `${this.#choice.refusal}.` : "";
    }
    return this.#choices.some(canSend) ? "" : `No end is possible now. ${this.#choices[0].refusal}.`;
  }

  /** What the user agrees to; empty if the button can send nothing. */
  #step() {
    const report = this.#report;
    if (report === null || this.#hasEnded || (this.#end === "" && !this.#isAll)) {
      return [];
    }
    const heading = element("h3", this.#isAll ? "End them?" : `${END_LABELS[this.#end]} it?`);
    if (needsLoad(report)) {
      return [heading, ...paragraphs([report.transactions.find(({state}) => state === "coordinator_unloaded").reason])];
    }
    if (this.#isAll) {
      return count(report, "open", "obstructed") === 0 ? []
        : [heading, ...paragraphs(["Each gets the end that the evidence proves, and the others stay as they are. This cannot be undone."])];
    }
    if (!this.#choice || !canSend(this.#choice)) {
      return [];
    }
    const {section, [this.#end]: {action, effect, cautions}} = report.detail.ruling.advice;
    return [heading, ...paragraphs([`${this.#choice.offered ? `${action} ` : ""}${effect} This cannot be undone.`, ...cautions.map(caution)]),
      link(section), ...consents(this.#choice)];
  }

  /** The buttons other than that of the chosen end. An end that the list offers needs no second button. */
  #others(hasStep) {
    const {address, recoveries} = this.#page;
    const report = this.#report;
    const stopped = report?.detail?.stopped;
    if (stopped) {
      return [button("Open its recovery …", () =>
        address.open("recovery", {id: stopped.id, node: recoveries.find(({id, phase}) => id === stopped.id && phase === "stopped")?.node ?? ""}))];
    }
    const ends = report?.detail && needsLoad(report) && !hasStep ? ENDS
      : this.#choices.filter((each) => each.end !== this.#end && canSend(each) && !(hasStep && each.offered && this.#choice.offered)).map(({end}) => end);
    return ends.map((end) => endButton(this.#view.transaction, end, (same, step) => address.set({step})));
  }

  #drawBody() {
    if (this.#signal.aborted) {
      return;
    }
    const step = this.#step();
    setText(byId("transaction-title"), this.#isAll ? "All decided transactions" : `Transaction ${this.#view.transaction}`);
    byId("transaction-facts").replaceChildren(...(this.#report === null ? [] : reportElements(this.#report)));
    byId("transaction-step").hidden = step.length === 0;
    byId("transaction-step").replaceChildren(...step);
    byId("transaction-ends").replaceChildren(...(this.#isSending ? [] : this.#others(step.length > 0)));
  }

  #confirmLabel() {
    const report = this.#report;
    if (report && needsLoad(report)) {
      return this.#isAll ? "Load the coordinators" : "Load its coordinator";
    }
    if (this.#isAll) {
      return report ? `End ${plural(count(report, "open", "obstructed"), "transaction", "transactions")}` : "End the transactions";
    }
    return `${END_LABELS[this.#end] ?? "End"} transaction ${this.#view.transaction}`;
  }

  drawCommands() {
    if (this.#signal.aborted) {
      return;
    }
    const {access, connection} = this.#page;
    const step = byId("transaction-step");
    const confirm = byId("confirm-end");
    // It keeps its place until the preview has come, so that Cancel does not move under the pointer.
    confirm.hidden = step.hidden && !(this.#isBusy && (this.#end !== "" || this.#isAll));
    confirm.disabled = this.#isBusy || connection.isStale || access.commandsRefused !== "" || step.querySelector(":required:not(:checked)") !== null;
    setText(confirm, this.#confirmLabel());
    const isFinished = this.#report !== null && (isOver(this.#report) || (this.#hasEnded && !this.#report.failed));
    byId("preview-end-again").hidden = this.#isBusy || isFinished || (!step.hidden && !this.#choice?.refusal && !this.#choice?.risks.length);
    byId("cancel-end").disabled = this.#isSending;
    setText(byId("cancel-end"), confirm.hidden ? "Close" : "Cancel");
    setText(byId("transaction-message"), this.#message);
    byId("transaction-message").classList.toggle("success", !this.#isBusy && isFinished && !this.#report.failed);
    if (!byId("token-dialog").open) {
      keepFocus(byId("transaction-message"), byId("transaction-title"));
    }
  }
}

/**
 * Returns a function that draws the buttons again, after a change of the user's rights or of the connection.
 *
 * @param page {access, address, changes, connection, hanging, recoveries}
 */
export function offerDecisions(page) {
  const sent = new SentEnds(page);
  let showing = null;
  page.address.showDialog("transaction", byId("transaction-dialog"), (view, signal) => {
    showing = new Showing(page, sent, view, signal);
    showing.start();
  });
  byId("end-decided").addEventListener("click", () => page.address.open("transaction", {transaction: ALL_DECIDED}));
  byId("confirm-end").addEventListener("click", () => showing.confirm());
  byId("preview-end-again").addEventListener("click", () => showing.preview());
  byId("transaction-step").addEventListener("change", () => showing.drawCommands());
  byId("transaction-dialog").addEventListener("close", () => keepFocus(byId("hanging").querySelector("summary"), byId("title")));
  return () => showing?.drawCommands();
}
