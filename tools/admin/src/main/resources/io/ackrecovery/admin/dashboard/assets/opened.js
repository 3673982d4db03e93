// The state of the recovery whose dialog is open. Each opening has its own instance, and an answer changes only the instance
// that has asked for it. The dialog draws the newest one, so a late answer cannot appear for another recovery.

import {command, request, requestForUser} from "./requests.js";
import {recoveryUrl} from "./scope.js";

/** A broker without the tools for hanging transactions does not say which cautions hold after a step. */
const CAUTIONS_NOT_KNOWN =
  "This broker does not say what to avoid now. Start no client with transactions before you have read docs/hanging.md.";

/** No event announces a change of the history, or of the transactions in doubt. */
const POLL_MILLIS = 3_000;

export class OpenedRecovery {
  #access;
  #changed;
  #timer = setInterval(() => this.#load(), POLL_MILLIS);
  /** The recovery as the list has it; undefined if the list does not. */
  #listed;
  #details = null;
  #notFound = false;
  #loading = false;
  #loadAgain = false;
  /** The last known state, also after the recovery is gone. Only one from the server's details has a history. */
  recovery;
  /** What waits for the user's confirmation: {name}, for a skip with the lastCause and the preview. */
  step = null;
  /** The last command that the server has accepted: {name, loaded}. loaded: the details are newer than it. */
  accepted = null;
  sending = false;
  error = "";
  /** Those of an accepted skip that outlast it. */
  cautions = [];

  /** @param changed called after each change of the state */
  constructor(id, access, changed) {
    this.recovery = {id};
    this.#access = access;
    this.#changed = changed;
  }

  end() {
    clearInterval(this.#timer);
    this.#listed = undefined;
  }

  get isGone() {
    return this.#listed === undefined || this.#notFound;
  }

  /** Whether the recovery's state permits the command. The server decides by the same rules. */
  permits({name}) {
    const {phase, canRetry, canSkip, closable} = this.recovery;
    return !this.isGone && Boolean({retry: canRetry, skip: canSkip, close: closable && phase !== "closing"}[name]);
  }

  /** @param listed the recovery in the list, which has a new object after each event and reload; undefined if it is not there */
  follow(listed) {
    if (listed === this.#listed) {
      return;
    }
    if (listed?.key !== this.#listed?.key) {
      this.#details = null;
      this.#notFound = false;
    }
    this.#listed = listed;
    this.#settle();
    this.#load();
  }

  /** @param step a retry or close to confirm; null cancels any step */
  ask(step) {
    this.step = step;
    this.accepted = null;
    this.error = "";
    this.#changed();
  }

  async askToSkip() {
    const step = {name: "skip", lastCause: this.recovery.lastCause, preview: null};
    this.ask(step);
    const {ok, body} = await requestForUser(this.#access, "GET", recoveryUrl(this.#listed, "/preview"));
    if (step === this.step) {
      this.step = ok ? {...step, lastCause: body.lastCause, preview: body} : null;
      this.error = ok ? "" : `There is no preview: ${body.error}`;
      this.#changed();
    }
  }

  async send({name, preview}) {
    this.sending = true;
    this.accepted = null;
    this.error = "";
    this.#changed();
    const content = preview ? {preview: preview.preview} : null;
    const {ok, body} = await command(this.#access, recoveryUrl(this.#listed, `/${name}`), () => !this.isGone, content);
    this.sending = false;
    this.step = null;
    this.accepted = ok ? {name, loaded: false} : null;
    this.error = ok ? "" : body.error;
    if (ok && preview) {
      const lasting = preview.paragraphs.filter(({kind}) => kind === "lasting_caution").map(({text}) => text);
      this.cautions = lasting.length === 0 && this.recovery.kind === "transaction_coordinator" ? [CAUTIONS_NOT_KNOWN] : lasting;
    }
    this.#changed();
    this.#load();
  }

  /** One request runs at a time, so that an older answer cannot replace a newer one. */
  async #load() {
    this.#loadAgain = true;
    if (this.#loading) {
      return;
    }
    this.#loading = true;
    while (this.#loadAgain && this.#listed) {
      this.#loadAgain = false;
      const {accepted} = this;
      const listed = this.#listed;
      const {ok, status, body} = await request(this.#access, "GET", recoveryUrl(listed, ""));
      if (listed.key === this.#listed?.key) {
        this.#notFound = status === 404;
        this.#details = ok ? {...body, node: listed.node} : null;
        if (ok && accepted !== null && accepted === this.accepted) {
          // A node that has restarted knows nothing of the command.
          this.accepted = body.history.some(({event}) => event === accepted.name) ? {...accepted, loaded: true} : null;
        }
        this.#settle();
        this.#changed();
      }
    }
    this.#loading = false;
  }

  /** Takes the newest state, and withdraws a step that no longer fits it. A skip outlasts attempts that fail in the same way. */
  #settle() {
    this.recovery = this.#details ?? {...this.recovery, waitingFor: null, canRetry: null, canSkip: null, ...this.#listed};
    const {step, recovery} = this;
    if (step === null || this.sending) {
      return;
    }
    const fits = step.name === "skip" ? !this.isGone && recovery.skippable && recovery.lastCause === step.lastCause : this.permits(step);
    if (!fits) {
      this.step = null;
      this.error = `The ${step.name} was not sent, because the recovery has changed.`;
    }
  }
}
