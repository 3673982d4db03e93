// Draws the report of a command for transactions: in full for one, and as a table for many.

import {element, headedList, paragraphs, withClass} from "./finding.js";
import {effect, evidenceText, originTexts, participantText} from "./transaction.js";

function ofOne({detail: {participants, notes, firstMessage, ruling}}) {
  return [
    ...(participants.length > 0 ? [element("p", element("b", effect(participants)))] : []),
    ...paragraphs(originTexts(firstMessage)),
    ...headedList("Topics and subscriptions", participants.map(participantText)),
    ...paragraphs(notes),
    ...(ruling ? [element("h3", "Evidence"), ...paragraphs([evidenceText(ruling), ...ruling.advice.notes])] : []),
  ];
}

/** Transactions with the same reason share a numbered note. The notes come first, because the table can be long. */
function ofMany({transactions}) {
  const reasons = [...new Set(transactions.map(({reason}) => reason))];
  const row = (tag, cells) => element("tr", ...cells.map((cell) => element(tag, cell)));
  return transactions.length === 0 ? [] : [
    element("ol", ...reasons.map((reason) => element("li", reason))),
    withClass("ends", element("table",
      element("thead", row("th", ["Transaction", "State", "Note", "Participants"])),
      element("tbody", ...transactions.map(({transaction, label, reason, holds}) =>
        row("td", [transaction, label, String(reasons.indexOf(reason) + 1), holds]))))),
  ];
}

/** Whether nothing is left to do with the only transaction. */
export const isOver = ({detail, transactions}) => Boolean(detail) && ["ended", "ended_in_part", "not_open"].includes(transactions[0].state);

export function reportElements(report) {
  return [
    ...paragraphs(report.paragraphs),
    ...headedList("Not searched", report.search?.unreadable ?? []),
    ...headedList("The search passed over lost entries", report.search?.withGaps ?? []),
    ...(isOver(report) ? [] : report.detail ? ofOne(report) : ofMany(report)),
  ];
}
