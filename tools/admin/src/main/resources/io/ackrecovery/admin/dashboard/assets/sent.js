// The ends of transactions whose result the user has not seen. They go on without their dialog, and a notice stands in for it.

import {setText} from "./elements.js";
import {ALL_DECIDED} from "./ends.js";
import {button, element, withClass} from "./finding.js";

export class SentEnds {
  #page;
  /** By transaction: {preview, end, outcome, notice}. */
  #unseen = new Map();

  /** @param page {address, changes, hanging} */
  constructor(page) {
    this.#page = page;
    page.address.watch(() => this.#drawNotices());
  }

  find(transaction) {
    return this.#unseen.get(transaction);
  }

  /**
   * @param preview what the user has agreed to
   * @param outcome resolves to {text, result}, without a result if the broker has given no report. It never fails
   */
  add(transaction, preview, end, outcome) {
    const {address, changes, hanging} = this.#page;
    const name = transaction === ALL_DECIDED ? "all decided transactions" : `transaction ${transaction}`;
    const text = Object.assign(element("span", `The ${end || "end"} of ${name} is being sent …`), {role: "alert"});
    const show = button("Show the result", () => address.open("transaction", {transaction, step: end}), `Show the result for ${name}`);
    const sent = {preview, end, outcome, notice: withClass("banner sent", element("div", text, show))};
    this.#unseen.set(transaction, sent);
    this.#drawNotices();
    document.querySelector(".notices").append(sent.notice);
    outcome.then((result) => {
      setText(text, result.text.startsWith(`Transaction ${transaction}`) ? result.text : `For ${name}: ${result.text}`);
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
