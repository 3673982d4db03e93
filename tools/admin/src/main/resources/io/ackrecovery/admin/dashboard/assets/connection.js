// Says whether the page is up to date: in its header, and otherwise at the edge of the window and in each dialog.

import {byId, setText, showText} from "./elements.js";
import {IS_BROKER} from "./finding.js";
import {utc} from "./format.js";

const LABELS = {connecting: "connecting", live: "live", lost: "connection lost", locked: "locked", refused: "not allowed"};

export class Connection {
  #state = "connecting";
  /** When the data was last known to be current; null if it is, or if there is none. */
  #staleSince = null;

  constructor(access) {
    byId("enter-token").addEventListener("click", () => access.ask(this.#state === "locked"));
  }

  get isStale() {
    return this.#staleSince !== null;
  }

  /**
   * @param state a key of LABELS
   * @param reason of lost and refused
   * @param heardAt the date of the last sign of life
   */
  show(state, reason, heardAt) {
    this.#staleSince = state === "live" ? null : this.#state === "live" ? heardAt : this.#staleSince;
    this.#state = state;
    byId("live").dataset.state = state;
    setText(byId("live"), LABELS[state]);
    document.body.classList.toggle("stale", this.isStale);
    const age = this.isStale ? `Not up to date: this is the state of ${utc(this.#staleSince)}.` : "";
    const text = [age, advice(state, reason)].filter(Boolean).join(" ");
    setText(byId("connection-text"), text);
    byId("connection").hidden = text === "";
    byId("enter-token").hidden = state !== "locked" && state !== "refused";
    document.querySelectorAll("dialog .outdated").forEach((notice) => showText(notice, age && text));
  }
}

function advice(state, reason) {
  switch (state) {
    case "lost":
      return `The connection is lost: ${reason}. The page keeps trying.`;
    case "locked":
      return "This server shows its recoveries only after you have entered a valid token.";
    case "refused":
      return `You may not list the recoveries: ${reason}.${IS_BROKER ? " “Diagnose a topic” works for your own topics." : ""}`;
    default:
      return "";
  }
}
