// The hanging transactions of one broker or all, with the commands that end them.

import {plural, span, topicName} from "./format.js";
import {request} from "./requests.js";
import {addMissing, missingText, reportUrl} from "./scope.js";

const POLL_MILLIS = 5_000;

const KINDS = {
  unknown_to_coordinator: "is unknown to its coordinator",
  overdue: "is open after its timeout",
  in_doubt: "is in doubt, and hangs unless its client ends it",
  stuck_committing: "is stuck while committing",
  stuck_aborting: "is stuck while aborting",
};

const byId = (id) => document.getElementById(id);

function element(tag, ...children) {
  const created = document.createElement(tag);
  created.append(...children);
  return created;
}

function instruction(decision, outcome, isPreview) {
  if (isPreview) {
    return "Both ends may be wrong. Check in the application which client has sent the open messages.";
  }
  if (decision === null) {
    return "No decision was found. Check in the application whether it was committed, then run one of the commands.";
  }
  return outcome === "conflict"
    ? "Its records contradict each other. Only the end below is allowed; check in the application first."
    : `It must ${decision}.`;
}

/** @param reason the facts, separated by semicolons; empty from an early release */
function evidence(reason) {
  return reason
    ? [element("p", "The evidence, strongest first:"), ...reason.split("; ").map((fact, i) => element("p", `${i + 1}. ${fact}`))]
    : [];
}

function hangingItem({transaction, kind, decision, outcome, reason, warnings = [], participants, commands, node}) {
  // A command lacks --yes if the id may belong to two transactions.
  const isPreview = commands.some((command) => !command.endsWith(" --yes"));
  return element("li",
    element("b", `${transaction}${node ? ` on ${node}` : ""} ${KINDS[kind] ?? kind}`), element("span"),
    ...participants.map((each) =>
      element("p", `${topicName(each)}${each.subscription === null ? "" : `, subscription ${each.subscription}`}: ${each.state}`)),
    ...warnings.map((warning) => element("p", warning)),
    element("p", instruction(decision, outcome, isPreview)),
    ...evidence(reason),
    element("p", isPreview ? "This command is only a preview." : "Omit --yes for a preview."),
    ...commands.map((command) => element("code", command)));
}

function notes({count, transactions, notKnown, incomplete, missing}) {
  const repeated = new Set(transactions.map((each) => each.transaction)).size < transactions.length;
  return [
    ...[missingText(addMissing({missing}))].filter(Boolean),
    ...(repeated ? ["Several brokers list the same transaction; pulsar-admin ack-recovery find-hanging combines their facts."] : []),
    ...(count > transactions.length ? ["Only the oldest are listed."] : []),
    ...(incomplete ? ["Not all transactions were checked; raise ackRecoveryHangingMaxTransactions."] : []),
    ...notKnown.map((each) =>
      `Not known: ${plural(each.transactions, "old transaction", "old transactions")} of coordinator ${each.coordinator}: ${each.reason}.`),
  ].join(" ");
}

/** @param access headers() returns the headers of a request */
export async function watchHanging(access) {
  let drawn = "";
  for (;;) {
    // The feed reports lost connections.
    const {ok, body} = await request(access, "GET", reportUrl("hanging"));
    if (ok) {
      byId("hanging").hidden = body.count === 0 && notes(body) === "";
      const where = !body.missing ? "this broker" : body.complete ? "all brokers" : "the brokers that answered";
      byId("hanging-title").textContent = `${plural(body.count, "hanging transaction", "hanging transactions")} on ${where}`;
      byId("hanging-note").textContent = notes(body);
      // A redraw would drop the selection of a command.
      const text = JSON.stringify(body.transactions.map((each) => ({...each, ageInMillis: 0})));
      if (text !== drawn) {
        drawn = text;
        byId("hanging-list").replaceChildren(...body.transactions.map(hangingItem));
      }
      byId("hanging-list").querySelectorAll("span").forEach((age, index) => {
        age.textContent = `, open for at least ${span(body.transactions[index].ageInMillis)}`;
      });
    }
    await new Promise((resolve) => setTimeout(resolve, POLL_MILLIS));
  }
}
