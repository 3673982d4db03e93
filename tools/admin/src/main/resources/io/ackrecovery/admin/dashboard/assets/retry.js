// The dialog that retries all stopped recoveries that match the filter.

import {fullName, item, number, plural} from "./format.js";
import {command} from "./requests.js";
import {missingText, pages, scope} from "./scope.js";

const MAX_NAMES = 100;

const byId = (id) => document.getElementById(id);

export class RetryAll {
  #access;
  #stopped = [];
  #filter = {};
  /** The scope of the recoveries that the dialog lists. */
  #scope = null;

  /** @param access see command() in requests.js */
  constructor(access) {
    this.#access = access;
    byId("retry-all").addEventListener("click", () => this.#open());
    byId("confirm-retry").addEventListener("click", () => this.#run());
    byId("retry-dialog").addEventListener("close", () => (byId("retry-all").hidden ? byId("search") : byId("retry-all")).focus());
  }

  /**
   * @param shown the entries that match the filter, stopped recoveries first
   * @param text the text that was searched, or empty
   */
  update(shown, text) {
    const end = shown.findIndex(({recovery}) => recovery.phase !== "stopped");
    this.#stopped = end < 0 ? shown : shown.slice(0, end);
    this.#filter = text ? {query: text} : {};
    const button = byId("retry-all");
    button.hidden = this.#stopped.length === 0;
    const label = `Retry ${number(this.#stopped.length)} stopped …`;
    if (button.textContent !== label) {
      button.textContent = label;
    }
  }

  #open() {
    this.#scope = {...scope};
    const count = plural(this.#stopped.length, "stopped recovery", "stopped recoveries");
    byId("retry-title").textContent = `Retry ${count}${this.#filter.query ? ` with “${this.#filter.query}”` : ""}?`;
    this.#list(this.#stopped.map(({recovery}) => fullName(recovery)));
    byId("retry-message").textContent = "";
    byId("confirm-retry").textContent = `Retry ${count}`;
    byId("confirm-retry").hidden = false;
    byId("retry-dialog").showModal();
  }

  async #run() {
    byId("confirm-retry").disabled = true;
    const refused = [];
    let retried = 0;
    let problem = "";
    const missing = new Map();
    const send = async (url) => {
      const {ok, body} = await command(this.#access, url);
      if (!ok) {
        throw new Error(body.error);
      }
      return body;
    };
    byId("retry-message").textContent = "Sending …";
    try {
      for await (const page of pages("recoveries/retry", this.#filter, send, missing, this.#scope)) {
        retried += page.retried;
        refused.push(...page.refused);
      }
      problem = missing.size > 0 ? ` ${missingText(missing)}` : "";
    } catch (failure) {
      problem = ` ${failure.message}`;
    }
    const refusals = refused.length > 0 ? `, ${refused.length} refused` : "";
    byId("retry-message").textContent = `${plural(retried, "recovery", "recoveries")} retried${refusals}.${problem}`;
    this.#list(refused.map((recovery) => `${fullName(recovery)}: ${recovery.error}`));
    byId("confirm-retry").disabled = false;
    byId("confirm-retry").hidden = retried > 0;
  }

  #list(texts) {
    byId("retry-names").replaceChildren(...texts.slice(0, MAX_NAMES).map(item));
    if (texts.length > MAX_NAMES) {
      byId("retry-names").append(item(`and ${texts.length - MAX_NAMES} more`));
    }
    byId("retry-names").hidden = texts.length === 0;
  }
}
