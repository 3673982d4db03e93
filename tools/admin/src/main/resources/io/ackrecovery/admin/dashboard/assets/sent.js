// The ends of transactions whose result the user has not seen. They go on without their dialog, and a notice stands in for it.

import {setText} from "./elements.js";
import {button, element, withClass} from "./finding.js";

export class SentEnds {
  #page;
  /** By transaction: {found, end, outcome, isRunning, notice}. */
  #unseen = new Map();

  /** @param page {address, changes, hanging} */
  constructor(page) {
    this.#page = page;
    page.address.watch(() => this.#drawNotices());
    addEventListener("beforeunload", (event) => [...this.#unseen.values()].some(({isRunning}) => isRunning) && event.preventDefault());
  }

  find(transaction) {
    return this.#unseen.get(transaction);
  }

  /**
   * @param found what the user has agreed to
   * @param outcome resolves to {text, ended}, without ended if the transaction needs another preview. It never fails
   */
  add(transaction, found, end, outcome) {
    const {address, changes, hanging} = this.#page;
    const text = Object.assign(element("span", `The ${end} of transaction ${transaction} is being sent …`), {role: "alert"});
    const show = button("Show the result", () => address.open("transaction", {transaction, step: end}), `Show the result for transaction ${transaction}`);
    const sent = {found, end, outcome, isRunning: true, notice: withClass("banner sent", element("div", text, show))};
    this.#unseen.set(transaction, sent);
    this.#drawNotices();
    document.querySelector(".notices").append(sent.notice);
    outcome.then((result) => {
      sent.isRunning = false;
      setText(text, result.ended ? result.text : `Transaction ${transaction}: ${result.text}`);
      changes.report();
      hanging.poll();
    });
    return sent;
  }

  /** The user has seen its result. */
  forget(transaction) {
    this.#unseen.get(transaction)?.notice.remove();
    this.#unseen.delete(transaction);
  }

  #drawNotices() {
    const {view} = this.#page.address;
    this.#unseen.forEach(({notice}, transaction) => { notice.hidden = view.dialog === "transaction" && view.transaction === transaction; });
  }
}
