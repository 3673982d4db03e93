// What happened to recoveries, and the dialog that shows it for a node or all brokers.

import {keepLoading} from "./changes.js";
import {byId, setChildren, setText} from "./elements.js";
import {element, groups, IS_BROKER} from "./finding.js";
import {fullName, gapText, item, kindOf, number, shortCause, shortName, utc} from "./format.js";
import {addMissing, missingText} from "./scope.js";

/** A broker reads the records that it returns for each request. */
const PAUSES = {quietMillis: 30_000, leastMillis: 5_000};

/** The stored records belong to no single broker. */
const PATH = IS_BROKER ? "api/v1/history?scope=brokers" : "api/v1/history";

const UNKNOWN_TIME = "an unknown time";

const EVENTS = {
  stopped: "stopped",
  complete: "recovered after a failure",
  partial: "recovered partially",
  retry: "retried",
  skip: "lost data skipped",
  loss: "data lost",
  repair: "repair after lost disks",
  close: "closed",
  commit: "transaction committed",
  abort: "transaction aborted",
  checkpoint: "log shortened",
};

/** @param id the recovery; its log name is omitted from the text */
export function historyItem({at, event, by, detail, transaction, account}, id, name = "") {
  const what = event === "skip" && account?.gaps.length === 0 ? "skip" : transaction ? (EVENTS[event] ?? event).replace("transaction", () => `transaction ${transaction}`) : EVENTS[event] ?? event;
  const isInAccount = transaction || (by && account?.gaps.length > 0);
  const reason = detail && !isInAccount ? `, ${id ? shortCause({id, lastCause: detail}) : detail}` : "";
  const lines = account ? accountLines(account) : [];
  return element("li", element("time", utc(new Date(at))), ` ${name}${what}${by ? ` by ${by}` : ""}${reason}`,
    ...(lines.length > 0 ? [element("ul", ...lines.map(item))] : []));
}

/** What a stored command has given up or ended. */
function accountLines({gaps, transactions, origin, parts, omitted, note}) {
  const sent = ({from, to}) => (from || to ? `between ${from ?? UNKNOWN_TIME} and ${to ?? UNKNOWN_TIME}` : `at ${UNKNOWN_TIME}`);
  return [
    ...gaps.map((gap) => `Gap in ${gapText({entries: null, ...gap})}, sent ${sent(gap)}`),
    ...groups(transactions, ({effect}) => effect)
      .map((same) => `Transactions, ${same[0].effect.replaceAll("_", " ")}: ${same.map((each) => each.transaction).join(" ")}`),
    origin && `First message: ${origin.position} in ${shortName(origin)}, sent by producer ${origin.producer} at ${origin.sentAt}`,
    ...parts.map((part) => `${part.subscription ? "Subscription" : "Topic"} ${shortName(part)}${part.detail ? `: ${part.detail}` : ""}`),
    omitted > 0 && `And ${number(omitted)} more, which the record does not list`,
    note,
  ].filter(Boolean);
}

/** A repair and the end of a hanging transaction belong to no recovery. */
function subject(event) {
  const words = [event.id && fullName({...event, kind: kindOf(event.id)}), event.node && `on ${event.node}`].filter(Boolean);
  return `${words.join(" ")}: `;
}

function message(body) {
  return [missingText(addMissing(body)), ...(body.problems ?? []), ...(body.dropped ?? [])].filter(Boolean).join(" ")
    || (body.events.length === 0 ? "No recovery has stopped, and there were no commands." : "");
}

export function offerHistory(page) {
  const {address} = page;
  const list = byId("history-events");
  const show = (events) => setChildren(list, events, (event) => historyItem(event, event.id, subject(event)));
  setText(byId("history-title"), IS_BROKER ? "History of all brokers" : "History of this node");
  byId("history").addEventListener("click", () => address.open("history"));
  address.showDialog("history", byId("history-dialog"), (view, signal) => {
    setText(byId("history-message"), "Loading …");
    show([]);
    keepLoading(page, signal, PAUSES, PATH, ({ok, body}) => {
      setText(byId("history-message"), ok ? message(body) : (list.hasChildNodes() ? "Not up to date: " : "") + body.error);
      if (ok) {
        show(body.events);
      }
    });
  });
}
