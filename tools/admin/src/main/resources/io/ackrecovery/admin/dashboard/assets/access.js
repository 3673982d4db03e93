// The user's token, the dialog that asks for it, and what the server allows with it. The token is only in memory.

import {byId, keepFocus} from "./elements.js";
import {IS_BROKER} from "./finding.js";
import {request} from "./requests.js";

const WHICH = IS_BROKER ? "Paste the token of a Pulsar role."
  : "Paste the token that the node printed at its start, or the content of its --token-file.";

/** Mail and chat programs add the quotes. */
const WRAPPING = /^[\s“”„‘’«»]*(Bearer\s+)?|[\s“”„‘’«»]+$/gi;

export class Access {
  #dialog = byId("token-dialog");
  #token = null;
  #changed;
  /** Whether the page has asked since the token has last changed. */
  #asked = false;
  /** Why the server takes no command from this user; empty if it does, or does not say. */
  commandsRefused = "";

  /** @param changed called when the token has changed */
  constructor(changed) {
    this.#changed = changed;
    byId("token-why").textContent = `This server requires a token. ${WHICH} The page keeps it in memory only.`;
    byId("token-form").addEventListener("submit", (event) => {
      event.preventDefault();
      this.#submit(byId("token").value.replace(WRAPPING, ""));
    });
    byId("token-cancel").addEventListener("click", () => this.#dialog.close());
    this.#dialog.addEventListener("close", () => keepFocus(byId("title")));
    byId("forget").addEventListener("click", () => {
      // Only a reload reaches every part and every answer that is under way. It waits for the server, so the page is hidden first.
      this.#token = null;
      document.body.hidden = true;
      location.reload();
    });
  }

  headers() {
    return this.#token === null ? {} : {Authorization: `Bearer ${this.#token}`};
  }

  /**
   * Resolves to true if the user has entered a token.
   *
   * @param refused whether the server has answered 401
   */
  ask(refused = true) {
    this.#asked = true;
    if (!this.#dialog.open) {
      this.#complain(refused && this.#token !== null
        ? "The server does not accept that token. It may have expired. Paste all of it, without quotes." : "");
      this.#dialog.returnValue = "";
      this.#dialog.showModal();
    }
    return new Promise((resolve) => {
      this.#dialog.addEventListener("close", () => resolve(this.#dialog.returnValue === "entered"), {once: true});
    });
  }

  /** For background requests: does not prompt again after the user has cancelled. */
  askOnce() {
    if (!this.#asked) {
      this.ask();
    }
  }

  async loadRights() {
    const token = this.#token;
    const {ok, body} = await request(this, "GET", "api/v1/rights");
    if (token === this.#token) {
      this.commandsRefused = ok ? body.commandsRefused ?? "" : "";
    }
  }

  #submit(token) {
    // fetch() throws at most of them.
    const foreign = /[^ -~]/u.exec(token);
    if (foreign || token === "") {
      this.#complain(foreign ? `A token cannot contain “${foreign[0]}”. Copy it again, as plain text.` : WHICH);
      return;
    }
    this.#complain("");
    this.#dialog.close("entered");
    this.#use(token);
  }

  #complain(text) {
    byId("token").value = "";
    byId("token-error").textContent = text;
  }

  #use(token) {
    this.#token = token;
    this.#asked = false;
    this.commandsRefused = "";
    byId("forget").hidden = false;
    this.#changed();
  }
}
