// The dialog with the details of a recovery and its commands.

import {caution, element, IS_BROKER, paragraphs} from "./finding.js";
import {fullName, item, number, phase, plural, progressText, shortCause, shortName, timeLeft, waiting} from "./format.js";
import {historyItem} from "./history.js";
import {command, request} from "./requests.js";
import {recoveryUrl} from "./scope.js";

/** A broker without the tools for hanging transactions does not say which cautions hold after a step. */
const CAUTIONS_NOT_KNOWN =
  "This broker does not say what to avoid now. Start no client with transactions before you have read docs/hanging.md.";

const EFFECTS = {
  may_stay_pending: "may stay pending: it began before the gap, and its end may be in the gap",
  in_doubt: "is open before the gap, and stays open unless it ends after the gap",
  acknowledgements_lost: "loses acknowledgements: its messages are delivered again if it was committed",
};

const byId = (id) => document.getElementById(id);

export class Details {
  #dialog = byId("details");
  #access;
  #recovery = null;
  #preview = null;
  #cautions = new Set();

  /**
   * @param access see command() in requests.js
   * @param closed called with the recovery when the dialog is closed
   */
  constructor(access, closed) {
    this.#access = access;
    this.#dialog.addEventListener("close", () => closed(this.#recovery));
    byId("retry").addEventListener("click", () => this.#command("retry", null, "Accepted: the next attempt waits for a permit."));
    byId("close-recovery").addEventListener("click", () => this.#command("close", null, "Closed."));
    byId("skip").addEventListener("click", () => this.#showPreview());
    byId("consent").addEventListener("change", (event) => { byId("confirm-skip").disabled = !event.target.checked; });
    byId("confirm-skip").addEventListener("click", () => this.#skip());
  }

  open(recovery) {
    this.#showMessage("");
    this.#clearPreview();
    this.#cautions.clear();
    this.#showCautions([]);
    this.#show(recovery);
    byId("details-gaps").replaceChildren();
    byId("close-recovery").hidden = true;
    this.#showInDoubt([]);
    this.#showHistory([]);
    this.#dialog.showModal();
    this.#load();
  }

  openPreview(recovery) {
    this.open(recovery);
    this.#showPreview();
  }

  /** Refreshes the dialog if its recovery has changed. */
  update(recoveries) {
    if (this.#dialog.open) {
      const recovery = recoveries.get(this.#recovery.key);
      if (recovery && recovery !== this.#recovery) {
        if (recovery.lastCause !== this.#recovery.lastCause) {
          this.#clearPreview();
        }
        const changed = recovery.gapCount !== this.#recovery.gapCount || recovery.phase !== this.#recovery.phase;
        this.#show(recovery);
        if (changed) {
          this.#load();
        }
      }
    }
  }

  #show(recovery) {
    this.#recovery = recovery;
    const {label, mark} = phase(recovery.phase);
    byId("details-name").textContent = fullName(recovery);
    byId("details-name").title = recovery.node ? `${recovery.id} on ${recovery.node}` : recovery.id;
    const badge = byId("details-phase");
    badge.textContent = label;
    badge.dataset.phase = recovery.phase;
    badge.dataset.mark = mark;
    byId("details-progress").textContent =
      [progressText(recovery.progress) && `${progressText(recovery.progress)} entries`, timeLeft(recovery), waiting(recovery), plural(recovery.attempts, "attempt", "attempts")]
        .filter(Boolean).join(" · ");
    byId("details-effect").textContent = effect(recovery);
    byId("details-advice").hidden = recovery.phase !== "stopped" || !recovery.skippable;
    byId("details-cause").textContent = shortCause(recovery) || "none";
    byId("details-gaps-section").hidden = recovery.gapCount === 0;
    byId("retry").hidden = recovery.phase !== "stopped" && recovery.phase !== "backing_off";
    byId("skip").hidden = !recovery.skippable || this.#preview !== null;
  }

  /** Loads what lists of recoveries do not contain. */
  async #load() {
    const {key} = this.#recovery;
    const {body, ok} = await request(this.#access, "GET", this.#url(""));
    if (ok && key === this.#recovery.key) {
      byId("details-gaps").replaceChildren(...body.gaps.map((gap) => item(gapText(gap))));
      byId("close-recovery").hidden = body.closable === false;
      this.#showHistory(body.history);
      // The buttons act at once, so their cautions must be there first.
      const cautions = body.inDoubt.length > 0 && body.kind === "transaction_coordinator" ? await this.#cautionsOfDoubts() : [];
      if (key === this.#recovery.key) {
        this.#showCautions(cautions);
        this.#showInDoubt(body.inDoubt);
      }
    }
  }

  async #cautionsOfDoubts() {
    const {ok, body} = await request(this.#access, "GET", "api/v1/ruling?facts=in_doubt");
    return ok && body.advice ? body.advice.commit.cautions : [CAUTIONS_NOT_KNOWN];
  }

  /** A caution stays until the dialog is closed, because it outlasts the skip and the last transaction in doubt. */
  #showCautions(more) {
    more.forEach((text) => this.#cautions.add(text));
    byId("details-cautions").replaceChildren(...paragraphs([...this.#cautions].map(caution)));
  }

  #showInDoubt(transactions) {
    byId("details-doubt-section").hidden = this.#recovery.phase !== "recovered" || transactions.length === 0;
    byId("details-doubt").replaceChildren(...transactions.map((transaction) => {
      const line = item(transaction);
      for (const [name, label] of [["commit", "Commit"], ["abort", "Abort"]]) {
        const button = document.createElement("button");
        button.type = "button";
        button.textContent = label;
        button.setAttribute("aria-label", `${label} transaction ${transaction}`);
        button.addEventListener("click", async () => {
          if (await this.#command(name, {transaction}, `Transaction ${transaction} has ended.`)) {
            this.#load();
          }
        });
        line.append(" ", button);
      }
      return line;
    }));
  }

  #showHistory(events) {
    byId("details-history-section").hidden = events.length === 0;
    byId("details-history").replaceChildren(...events.map((event) => historyItem(event, this.#recovery.id)));
  }

  async #showPreview() {
    this.#showMessage("Creating the preview …");
    const {ok, body} = await request(this.#access, "GET", this.#url("/preview"));
    if (!ok) {
      this.#showMessage(body.error);
      return;
    }
    this.#showMessage("");
    this.#preview = body;
    byId("preview-gap").textContent = body.gap === null ? body.lastCause : gapText(body.gap);
    byId("preview-notes").replaceChildren(...body.paragraphs.map((note) => element("li", ...paragraphs([note]))));
    byId("preview-transactions-section").hidden = body.gap === null || body.gap.where === "snapshot";
    byId("preview-transactions").hidden = body.transactionCount === 0;
    byId("preview-transactions-title").textContent =
      `Found ${plural(body.transactionCount, "transaction", "transactions")} that may be affected`;
    byId("preview-transactions").replaceChildren(...body.transactions.map(transactionItem));
    if (body.transactionCount > body.transactions.length) {
      byId("preview-transactions").append(item(`and ${number(body.transactionCount - body.transactions.length)} more`));
    }
    byId("preview").hidden = false;
    byId("confirm-skip").hidden = false;
    byId("skip").hidden = true;
    byId("consent").focus();
  }

  #clearPreview() {
    this.#preview = null;
    byId("preview").hidden = true;
    byId("consent").checked = false;
    byId("confirm-skip").hidden = true;
    byId("confirm-skip").disabled = true;
  }

  async #skip() {
    const {preview, paragraphs: notes} = this.#preview;
    if (await this.#command("skip", {preview}, "Accepted: the recovery continues without the lost data.")) {
      this.#clearPreview();
      const cautions = notes.filter(({kind}) => kind === "lasting_caution").map(({text}) => text);
      this.#showCautions(cautions.length === 0 && this.#recovery.kind === "transaction_coordinator" ? [CAUTIONS_NOT_KNOWN] : cautions);
    }
  }

  async #command(name, content, done) {
    const answer = await command(this.#access, this.#url(`/${name}`), content);
    this.#showMessage(answer.ok ? done : answer.body.error);
    return answer.ok;
  }

  #url(path) {
    return recoveryUrl(this.#recovery, path);
  }

  #showMessage(text) {
    byId("message").textContent = text;
  }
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

function gapText(gap) {
  const size = gap.entries === null ? "an unknown number of entries" : plural(gap.entries, "entry", "entries");
  return `${gap.where}: ${size}`;
}

function transactionItem({transaction, effect, positions, positionCount}) {
  const held = positionCount === 0 ? "" : `; holds ${plural(positionCount, "position", "positions")}: ${positions.join(", ")}`;
  const more = positionCount > positions.length ? " …" : "";
  return item(`${transaction} ${EFFECTS[effect] ?? effect}${held}${more}`);
}
