// The hanging transactions of one broker or all, with the commands that end them.

import {byId} from "./elements.js";
import {caution, element, groups, IS_BROKER, link, paragraphs, step} from "./finding.js";
import {checkResult, plural, shortName, span, topicName} from "./format.js";
import {isUncertain, request} from "./requests.js";
import {addMissing, missingText, reportUrl} from "./scope.js";

const POLL_MILLIS = 5_000;

const NOT_KNOWN = "Whether transactions hang is not known";

const KINDS = {
  unknown_to_coordinator: "is unknown to its coordinator",
  overdue: "is open after its timeout",
  in_doubt: "is in doubt, and hangs unless its client ends it",
  stuck_committing: "is stuck while committing",
  stuck_aborting: "is stuck while aborting",
};

/** A coordinator also lists participants in which the transaction has ended. */
function effect(same) {
  const holding = same.flatMap((each) => each.participants).filter(({holds}) => holds);
  const topics = holding.filter(({subscription}) => subscription === null);
  const names = [...new Set((topics.length > 0 ? topics : holding).map(shortName))];
  const who = names[0] + (names.length > 1 ? ` and ${names.length - 1} more` : "");
  if (names.length === 0) {
    return "Clients can be waiting for the end of these transactions.";
  }
  return topics.length > 0 ? `Consumers of ${who} are blocked.` : `Acknowledgements of ${who} stay pending.`;
}

/** The broker has the words for a ruling. If it does not answer with them, the report's warnings stand in. */
async function adviceFor(access, {facts, warnings, pending}) {
  const {ok, body} = facts?.length > 0 && !pending ? await request(access, "GET", `api/v1/ruling?facts=${facts.join(",")}`) : {ok: false};
  const preview = (end) => ({action: `Read the preview before you ${end} it. That cannot be undone.`});
  return (ok && body.advice)
    || {paragraphs: (warnings ?? []).map(caution), commit: preview("commit"), abort: preview("abort"), section: "docs/hanging.md#find-and-end-them"};
}

/** A broker that has not begun a transaction knows only since when it has seen it. */
function ageText({ageInMillis, firstMessage}) {
  return firstMessage?.ageInMillis > ageInMillis ? `${span(firstMessage.ageInMillis)} by its producer's clock` : `at least ${span(ageInMillis)}`;
}

/** Each transaction has its own commands, so that no block of them ends several. */
function transactionItem({transaction, kind, participants, commands, commandParts, firstMessage, node, index}, advice) {
  const {decisions, previews} = commandParts;
  const age = element("span");
  age.dataset.index = index;
  return element("li", element("p", element("b", transaction), `${node ? ` on ${node}` : ""} ${KINDS[kind] ?? kind}`, age),
    ...(firstMessage ? [element("p", `${firstMessage.text} ${firstMessage.keyText}`)] : []),
    ...paragraphs(participants.map((each) => `${topicName(each)}${each.subscription === null ? "" : `, subscription ${each.subscription}`}: ${each.state}`)),
    element("ul", ...commands.map((command, at) => step([advice[decisions[at]].action], [{command, preview: previews[at]}]))));
}

/** Transactions with the same facts share their explanation. */
async function causeItem(access, same) {
  const [first] = same;
  const advice = await adviceFor(access, first);
  const transactions = element("ul", ...same.map((each) => transactionItem(each, advice)));
  transactions.className = "plain";
  return element("li", element("b", effect(same)),
    ...paragraphs([first.reason && `Decision: ${first.outcome}. Evidence: ${first.reason}.`, ...advice.paragraphs].filter(Boolean)),
    link(advice.section),
    transactions);
}

/** What the checks have left out. A check that is off is no failure, so it counts only beside other results. */
function notExamined(report) {
  const checks = report.checks ? Object.entries(report.checks) : [["this broker", report]];
  const failed = [
    ...[missingText(addMissing({missing: report.missing}))].filter(Boolean),
    ...(report.incomplete ? ["Not all transactions were checked; raise ackRecoveryHangingMaxTransactions."] : []),
    ...report.notKnown.map((each) =>
      `Not known: ${plural(each.transactions, "old transaction", "old transactions")} of coordinator ${each.coordinator}: ${each.reason}.`),
    ...checks.flatMap(([broker, check]) => (check.notExamined ?? []).map((what) => `Not examined on ${broker}: ${what}.`)),
  ];
  const off = checks.filter(([, check]) => check.off).length;
  return off > 0 && report.count + failed.length > 0 ? [...failed, `The check is off on ${plural(off, "broker", "brokers")}.`] : failed;
}

function notes(report) {
  const {count, transactions} = report;
  const repeated = new Set(transactions.map((each) => each.transaction)).size < transactions.length;
  return [
    ...(repeated ? ["Several brokers list the same transaction; pulsar-admin ack-recovery find-hanging combines their facts."] : []),
    ...(count > transactions.length ? ["Only the oldest are listed."] : []),
    ...notExamined(report),
  ].join(" ");
}

/** @param access headers() returns the headers of a request */
export async function watchHanging(access) {
  let drawn = "";
  for (;;) {
    const {ok, status, body} = await request(access, "GET", reportUrl("hanging"));
    if (ok) {
      const ended = checkResult(body.count, notExamined(body));
      byId("hanging").hidden = ended === "clear";
      const where = !body.missing ? "this broker" : body.complete ? "all brokers" : "the brokers that answered";
      byId("hanging-title").textContent = ended === "not examined" ? NOT_KNOWN
        : `${plural(body.count, "hanging transaction", "hanging transactions")} on ${where}`;
      byId("hanging-note").textContent = notes(body);
      // A redraw would drop the selection of a command.
      const text = JSON.stringify(body.transactions, (name, value) => name === "ageInMillis" ? 0 : value);
      if (text !== drawn) {
        drawn = text;
        const items = [];
        const numbered = body.transactions.map((each, index) => ({...each, index}));
        for (const same of groups(numbered, ({facts, decision, pending}) => [facts, decision, pending])) {
          items.push(await causeItem(access, same));
        }
        byId("hanging-list").replaceChildren(...items);
      }
      byId("hanging-list").querySelectorAll("span").forEach((age) => {
        age.textContent = `, open for ${ageText(body.transactions[age.dataset.index])}`;
      });
    } else {
      // A hidden section says that none hang.
      if (IS_BROKER && isUncertain(status)) {
        byId("hanging").hidden = false;
      }
      byId("hanging-title").textContent = byId("hanging-list").hasChildNodes() ? "Hanging transactions, not up to date" : NOT_KNOWN;
      byId("hanging-note").textContent = body.error;
    }
    await new Promise((resolve) => setTimeout(resolve, POLL_MILLIS));
  }
}
