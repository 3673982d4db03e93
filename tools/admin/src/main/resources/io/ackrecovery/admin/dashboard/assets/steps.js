// What a step for a recovery will do: the preview of a skip, and the question before a retry or close.

import {byId} from "./elements.js";
import {element, IS_BROKER, paragraphs} from "./finding.js";
import {gapText, item, number, plural} from "./format.js";

const EFFECTS = {
  may_stay_pending: "may stay pending: it began before the gap, and its end may be in the gap",
  in_doubt: "is open before the gap, and stays open unless it ends after the gap",
  acknowledgements_lost: "loses acknowledgements: its messages are delivered again if it was committed",
};

export function drawPreview(preview, {kind}) {
  const {gap, lastCause, complete, reading, transactions, transactionCount} = preview;
  byId("preview-title").textContent = complete ? "What a skip leaves out" : "Incomplete preview of what a skip leaves out";
  byId("preview-more").hidden = complete;
  byId("preview-reading").hidden = !reading;
  byId("preview-gap").textContent = gap === null ? lastCause : gapText(gap);
  byId("preview-notes").replaceChildren(...preview.paragraphs.map((note) => element("li", ...paragraphs([note]))));
  // A program's own log has no kind, and no transactions.
  const isOwnLog = !kind && complete && transactionCount === 0;
  byId("preview-transactions-section").hidden = isOwnLog || gap?.where === "snapshot";
  byId("preview-transactions-title").textContent = transactionsTitle(preview);
  byId("preview-transactions").hidden = transactionCount === 0;
  byId("preview-transactions").replaceChildren(...transactions.map(transactionItem));
  if (transactionCount > transactions.length) {
    byId("preview-transactions").append(item(`and ${number(transactionCount - transactions.length)} more`));
  }
  byId("consent").checked = false;
}

/** Lost data can hold whole transactions, so finding none never means that none is affected. */
function transactionsTitle({complete, transactionCount}) {
  const count = plural(transactionCount, "transaction", "transactions");
  return transactionCount === 0 ? "It is not known which transactions are affected"
    : `${complete ? "Found" : "Incomplete: so far found"} ${count} that may be affected`;
}

function transactionItem({transaction, effect, positions, positionCount}) {
  const held = positionCount === 0 ? "" : `; holds ${plural(positionCount, "position", "positions")}: ${positions.join(", ")}`;
  const more = positionCount > positions.length ? " …" : "";
  return item(`${transaction} ${EFFECTS[effect] ?? effect}${held}${more}`);
}

export function drawQuestion(step, recovery) {
  const {action, texts} = question(step, recovery);
  byId("question-title").textContent = `${action}?`;
  byId("question-text").replaceChildren(...paragraphs(texts));
  byId("confirm").textContent = action;
  byId("confirm").classList.toggle("danger", step.name !== "retry");
}

function question({name}, {kind}) {
  if (name === "close") {
    return {
      action: "Close and remove this recovery",
      texts: ["The recovery ends, and leaves the list and the metrics. Its log is neither changed nor repaired, and lost data stays lost.",
        "You cannot bring it back from this page. A node replays the log again only after a restart."],
    };
  }
  return {
    action: "Retry this recovery",
    texts: ["A retry helps only after you have removed the cause. It gives up no data.",
      ...(IS_BROKER && kind === "subscription" ? ["It reloads the topic, whose clients reconnect."] : [])],
  };
}
