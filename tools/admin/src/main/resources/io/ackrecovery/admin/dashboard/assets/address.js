// Keeps the view in the fragment of the address, so that it survives a reload and can be shared. Back closes a dialog.

/** The open dialog, and what it shows. */
const NO_DIALOG = {dialog: "", id: "", node: "", topic: "", topics: "", subscription: "", transaction: "", step: ""};

/** Nothing else enters the address, so the token cannot. Each value is a text, and empty by default. nodes is "all" or "this". */
const FIELDS = ["search", "phase", "nodes", ...Object.keys(NO_DIALOG)];

function read() {
  const parameters = new URLSearchParams(location.hash.slice(1));
  return Object.fromEntries(FIELDS.map((name) => [name, parameters.get(name) ?? ""]));
}

/** Several names in one field, as in pulsar-admin's --topics. */
export const asList = (names) => names.map((name) => name.replace(/[%,]/g, encodeURIComponent)).join(",");

export const fromList = (list) => list.split(",").filter(Boolean).map((name) => name.replace(/%25|%2C/g, decodeURIComponent));

const dialogOf = (view) => Object.fromEntries(Object.keys(NO_DIALOG).map((name) => [name, view[name]]));

export class Address {
  view = read();
  #listeners = [];
  #openings = 0;
  /** history.back() is asynchronous. Changes of the view are written after it. */
  #goingBack = false;

  constructor() {
    addEventListener("popstate", () => {
      if (this.#goingBack) {
        this.#goingBack = false;
        this.#write();
      } else {
        this.view = read();
        this.announce();
      }
    });
  }

  watch(listener) {
    this.#listeners.push(listener);
  }

  /** Passes the view to all listeners. */
  announce() {
    this.#listeners.forEach((listener) => listener(this.view));
  }

  set(changes) {
    this.view = {...this.view, ...changes};
    this.announce();
    this.#write();
  }

  /** Opens a dialog. If it is open already, it starts again. */
  open(name, fields = {}) {
    this.#openings++;
    this.set({...NO_DIALOG, dialog: name, ...fields});
  }

  /** Closes a dialog, and returns to the one from which it was opened, if any. */
  leave(name) {
    if (this.view.dialog === name) {
      const below = history.state?.below;
      this.set(below && below.dialog !== name ? below : NO_DIALOG);
    }
  }

  /** Takes a dialog out of the view when the user closes it. */
  leaveWith(name, dialog) {
    const leave = () => this.leave(name);
    dialog.addEventListener("cancel", leave);
    dialog.addEventListener("close", () => dialog.open || leave());
    dialog.querySelectorAll(".dismiss").forEach((button) => button.addEventListener("click", leave));
  }

  /**
   * Shows a dialog while the view names it.
   *
   * @param start called with the view and a signal when the dialog has opened, and when its fields have changed.
   *   The signal is aborted before the next call, and when the dialog closes
   */
  showDialog(name, dialog, start) {
    let shown = null;
    let aborter = null;
    this.leaveWith(name, dialog);
    this.watch((view) => {
      const wanted = view.dialog === name ? JSON.stringify([this.#openings, dialogOf(view)]) : null;
      if (wanted === shown) {
        return;
      }
      shown = wanted;
      aborter?.abort();
      if (wanted === null) {
        dialog.close();
        return;
      }
      aborter = new AbortController();
      if (!dialog.open) {
        dialog.showModal();
      }
      start(view, aborter.signal);
    });
  }

  /** Each dialog has one entry in the browser's history, whose state has the dialog of the entry before it. */
  #write() {
    if (this.#goingBack) {
      return;
    }
    const fragment = new URLSearchParams(FIELDS.filter((name) => this.view[name]).map((name) => [name, this.view[name]])).toString();
    const url = location.pathname + location.search + (fragment && `#${fragment}`);
    const {dialog} = this.view;
    const written = dialogOf(read());
    const below = history.state?.below;
    if (dialog !== written.dialog && below && (dialog === below.dialog || !dialog)) {
      this.#goingBack = true;
      history.back();
    } else if (dialog !== written.dialog && dialog) {
      history.pushState({below: written}, "", url);
    } else {
      history.replaceState(history.state, "", url);
    }
  }
}
