// The dialog that retries the stopped recoveries that matched the filter when it was opened, and no others.

import {Batch} from "./batch.js";
import {byId, keepFocus, setChildren, setText} from "./elements.js";
import {IS_BROKER} from "./finding.js";
import {item, number} from "./format.js";

const MAX_NAMES = 1000;

export class RetryAll {
  #dialog = byId("retry-dialog");
  #page;
  /** What the open dialog shows; null until the page has a stopped recovery for it. */
  #batch = null;
  /** One whose dialog was closed before its result. A notice stands in for the dialog. */
  #unseen = null;

  /** @param page {access, address, connection, nodes, recoveries} */
  constructor(page) {
    this.#page = page;
    byId("retry-reloads").hidden = !IS_BROKER;
    page.address.showDialog("retry", this.#dialog, (view, signal) => {
      signal.addEventListener("abort", () => this.#leave());
      this.draw();
    });
    byId("retry-all").addEventListener("click", () => page.address.open("retry"));
    byId("retry-notice-show").addEventListener("click", () => {
      this.#batch = this.#unseen;
      this.#unseen = null;
      page.address.open("retry");
    });
    byId("confirm-retry").addEventListener("click", () => this.#batch.run(() => this.draw()));
    byId("retry-rest").addEventListener("click", () => {
      this.#batch.cancelRest();
      this.draw();
    });
    this.#dialog.addEventListener("close", () => keepFocus(byId("retry-all"), byId("history")));
    addEventListener("beforeunload", (event) => this.#batch?.isRunning && event.preventDefault());
  }

  /** @param shown the entries that match the filter */
  update(shown) {
    const {access, connection} = this.#page;
    const {length} = retriable(shown);
    byId("retry-all").hidden = length === 0 || access.commandsRefused !== "" || connection.isStale;
    setText(byId("retry-all"), `Retry ${number(length)} stopped …`);
    this.draw();
  }

  /** Closing the dialog cancels those that have not been sent. */
  #leave() {
    if (this.#batch?.isRunning) {
      this.#batch.cancelRest();
      this.#unseen = this.#batch;
    }
    this.#batch = null;
    this.#drawNotice();
  }

  draw() {
    const {address, nodes, recoveries} = this.#page;
    this.#drawNotice();
    if (address.view.dialog !== "retry") {
      return;
    }
    const isLoaded = recoveries.isComplete && nodes.isScopeKnown;
    if (this.#batch === null && isLoaded) {
      const listed = retriable(recoveries.shown());
      this.#batch = listed.length > 0 ? new Batch(listed, this.#page) : null;
    }
    this.#drawDialog(isLoaded ? "No stopped recovery matches the filter and can be retried." : "Waiting for the list of recoveries …");
  }

  #drawNotice() {
    byId("retry-notice").hidden = this.#unseen === null;
    setText(byId("retry-notice-text"), this.#unseen?.message ?? "");
  }

  /** The button that confirms keeps its place to the end, so that no other moves under the pointer. */
  #drawDialog(withoutBatch) {
    const {access: {commandsRefused}, connection} = this.#page;
    const batch = this.#batch;
    const readsOnly = batch?.state === "asking" && commandsRefused !== "";
    const lines = batch?.lines(MAX_NAMES) ?? [];
    setText(byId("retry-title"), batch?.title ?? "Retry the stopped recoveries");
    setChildren(byId("retry-names"), lines, item);
    byId("retry-names").hidden = lines.length === 0;
    setText(byId("retry-message"), readsOnly ? `You can only read here: ${commandsRefused}.` : batch?.message ?? withoutBatch);
    setText(byId("confirm-retry"), batch?.action ?? "");
    Object.assign(byId("confirm-retry"), {hidden: batch === null || readsOnly, disabled: batch?.state !== "asking" || connection.isStale});
    Object.assign(byId("retry-rest"), {hidden: !batch?.isRunning, disabled: batch?.state !== "sending"});
    byId("cancel-retry").hidden = Boolean(batch?.isRunning);
    setText(byId("cancel-retry"), batch?.state === "ended" ? "Done" : "Cancel");
    if (!byId("token-dialog").open) {
      keepFocus(byId("retry-message"));
    }
  }
}

/** @param shown entries, stopped recoveries first */
function retriable(shown) {
  const end = shown.findIndex(({recovery}) => recovery.phase !== "stopped");
  return (end < 0 ? shown : shown.slice(0, end)).map(({recovery}) => recovery).filter(({canRetry}) => canRetry);
}
