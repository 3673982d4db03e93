// What happened to recoveries, and the dialog that shows it for a node or all brokers.

import {byId} from "./elements.js";
import {fullName, item, shortCause} from "./format.js";
import {requestForUser} from "./requests.js";
import {addMissing, missingText, reportUrl} from "./scope.js";

const EVENTS = {
  stopped: "stopped",
  complete: "recovered after a failure",
  partial: "recovered partially",
  retry: "retried",
  skip: "lost data skipped",
  repair: "repair after lost disks",
  close: "closed",
  commit: "transaction committed",
  abort: "transaction aborted",
  checkpoint: "log shortened",
};

/** With the date first, as in a log. */
const TIME = new Intl.DateTimeFormat("sv", {dateStyle: "short", timeStyle: "medium"});

/** @param id the recovery; its log name is omitted from the text */
export function historyItem({at, event, by, detail}, id, name = "") {
  const reason = detail ? `, ${id ? shortCause({id, lastCause: detail}) : detail}` : "";
  return item(`${TIME.format(new Date(at))} ${name}${EVENTS[event] ?? event}${by ? ` by ${by}` : ""}${reason}`);
}

/** A repair and the end of a hanging transaction belong to no recovery. */
function subject(event) {
  const words = [event.id && fullName(event), event.node && `on ${event.node}`].filter(Boolean);
  return `${words.join(" ")}: `;
}

export function offerHistory({access, address}) {
  let latest = 0;
  address.offerDialog("history", byId("history-dialog"), byId("history"), async () => {
    const mine = ++latest;
    byId("history-message").textContent = "Loading …";
    byId("history-events").replaceChildren();
    const {ok, body} = await requestForUser(access, "GET", reportUrl("history"));
    if (mine !== latest) {
      return;
    }
    byId("history-title").textContent = body.missing ? "History of all brokers" : "History of this node";
    const events = ok ? body.events : [];
    byId("history-message").textContent = !ok ? body.error
      : [missingText(addMissing(body)), ...(body.problems ?? [])].filter(Boolean).join(" ")
        || (events.length === 0 ? "No recovery has stopped, and there were no commands." : "");
    byId("history-events").replaceChildren(...events.map((event) => historyItem(event, event.id, subject(event))));
  });
}
