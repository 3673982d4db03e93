// One transaction as an item of a list: its topics, its evidence, and a button for each end that the brokers accept.

import {setChildren, setText} from "./elements.js";
import {acceptedEnds} from "./ends.js";
import {button, element, groups, isCaution, link, paragraphs, step, withClass} from "./finding.js";
import {shortName, span, topicName} from "./format.js";

/** More would push the table of recoveries far down. The preview has all participants. */
const MAX_PARTICIPANTS = 4;
const MAX_UNFOLDED = 10;
const MAX_NAMED = 10;
/** Two measurements of one age differ a little, and the text must not alternate between them. */
const SAME_AGE_MILLIS = 2_000;

const KINDS = {
  unknown_to_coordinator: "is unknown to its coordinator",
  overdue: "is open after its timeout",
  in_doubt: "is in doubt, and hangs unless its client ends it",
  unlisted: "is in doubt",
  stuck_committing: "is stuck while committing",
  stuck_aborting: "is stuck while aborting",
};

export const END_LABELS = {commit: "Commit", abort: "Abort"};

const firstOf = (names, max) => names.slice(0, max).join(", ") + (names.length > max ? ` and ${names.length - max} more` : "");

/** A coordinator also lists participants in which the transaction has ended. */
export function effect(participants) {
  const holding = participants.filter(({holds}) => holds);
  const topics = holding.filter(({subscription}) => subscription === null);
  const names = [...new Set((topics.length > 0 ? topics : holding).map(shortName))];
  if (names.length === 0) {
    return "Clients can be waiting for the end.";
  }
  return topics.length > 0 ? `Consumers of ${firstOf(names, 1)} are blocked.` : `Acknowledgements of ${firstOf(names, 1)} stay pending.`;
}

export const participantText = (each) => `${topicName(each)}${each.subscription === null ? "" : `, subscription ${each.subscription}`}: ${each.state}`;

export const originTexts = (firstMessage) => (firstMessage ? [`${firstMessage.text} ${firstMessage.keyText}`] : []);

export const evidenceText = ({outcome, reason}) => `Decision: ${outcome}. Evidence: ${reason}.`;

/** The cautions of these transactions, each once. One that does not concern all names its transactions. */
export function cautionsOf(transactions) {
  const each = transactions.flatMap(({transaction, ruling}) => (ruling?.advice.paragraphs ?? []).filter(isCaution).map((caution) => ({caution, transaction})));
  const ruled = transactions.filter(({ruling}) => ruling).length;
  return groups(each, ({caution}) => caution.text).map((same) => ({
    ...same[0].caution,
    only: same.length < ruled ? firstOf(same.map(({transaction}) => transaction), MAX_NAMED) : "",
  }));
}

export const cautionItem = ({kind, text, only}) => paragraphs([{kind, text: only ? `For ${only}: ${text}` : text}])[0];

/** @param end empty to examine it first */
export function endButton(transaction, end, open) {
  const label = END_LABELS[end] ?? "Examine";
  return button(`${label} …`, () => open(transaction, end), `${label} transaction ${transaction}`);
}

/** For a shell. They are folded, because the buttons do the same. */
function commands({ruling: {advice}, commands: lines}) {
  return element("details", element("summary", "Commands"),
    ...paragraphs(advice.paragraphs.filter((each) => !isCaution(each))),
    element("ul", ...lines.map((line) => step([advice[line.end].action], [line]))),
    link(advice.section));
}

function item(found, open) {
  const {transaction, kind, nodes = [], participants = [], firstMessage, pending, ruling} = found;
  const ends = ruling ? acceptedEnds(ruling, ruling.needsSearch) : [];
  const where = nodes.length > 0 ? ` on ${nodes.join(", ")}` : "";
  const age = element("span");
  age.dataset.transaction = transaction;
  const more = participants.length - MAX_PARTICIPANTS;
  const buttons = !open || pending ? [] : (ends.length > 0 ? ends : [""]).map((end) => endButton(transaction, end, open));
  return withClass("transaction", element("li",
    element("p", element("b", transaction), `${where} ${KINDS[kind] ?? kind}`, age),
    withClass("facts", element("div", ...paragraphs([
      ...participants.slice(0, MAX_PARTICIPANTS).map(participantText),
      ...(more > 0 ? [`And ${more} more, which the preview lists.`] : []),
      ...originTexts(firstMessage),
      ...(ruling ? [evidenceText(ruling)] : pending ? ["End nothing yet: its logs have not been searched."] : []),
    ]))),
    withClass("actions", element("div", ...buttons)),
    ...(ruling && found.commands.length > 0 ? [commands(found)] : [])));
}

/** A broker that has not begun a transaction knows only since when it has seen it. */
function ageText({ageInMillis, firstMessage}) {
  return firstMessage?.ageInMillis > ageInMillis + SAME_AGE_MILLIS ? `${span(firstMessage.ageInMillis)} by its producer's clock` : `at least ${span(ageInMillis)}`;
}

/**
 * Draws the items again only if more than their ages have changed, because that drops the selection of a command.
 *
 * @param transactions as HangingTransactions has them, or only with transaction and kind
 * @param open opens the dialog for a transaction and an end; null if the user can end nothing
 */
export function drawTransactions(container, transactions, open) {
  const ageless = JSON.parse(JSON.stringify(transactions, (name, value) => (name === "ageInMillis" ? 0 : value)));
  const list = (some) => withClass("plain", element("ul", ...some.map((each) => item(each, open))));
  const folded = ageless.slice(MAX_UNFOLDED);
  const wasOpen = container.querySelector(":scope > div > details")?.open ?? false;
  setChildren(container, [[ageless, open !== null]], () => element("div", list(ageless.slice(0, MAX_UNFOLDED)),
    ...(folded.length > 0 ? [Object.assign(element("details", element("summary", `${folded.length} more`), list(folded)), {open: wasOpen})] : [])));
  const byId = new Map(transactions.map((each) => [each.transaction, each]));
  for (const age of container.querySelectorAll("span[data-transaction]")) {
    const found = byId.get(age.dataset.transaction);
    setText(age, found.ageInMillis === undefined ? "" : `, open for ${ageText(found)}`);
  }
}
