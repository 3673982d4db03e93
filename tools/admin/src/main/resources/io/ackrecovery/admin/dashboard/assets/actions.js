// The buttons for the steps of findings. None acts at once: each opens the dialog with the preview, or shows a list.

import {asList} from "./address.js";
import {byId} from "./elements.js";
import {button, element} from "./finding.js";
import {fullName, shortName} from "./format.js";
import {jumpTo} from "./reach.js";
import {endButton} from "./transaction.js";

const NOT_LISTED = " The table has no such recovery that waits for this. Show the recoveries of all nodes, or diagnose again.";

const UNFILTERED = {search: "", phase: "", nodes: "all"};

/** A user who can only read gets the others, and the preview of a skip. */
const COMMANDS = ["retry", "retry_all", "commit", "abort", "repair"];

const isNamed = (recovery, {topic, subscription}) => recovery.topic === topic && (recovery.subscription ?? null) === subscription;

/** The topic of a coordinator ends with its number, as its log does. */
const nameOf = (action) => fullName({...action, id: action.topic.replace(/.*-/, "_")});

/** An action that this page does not know has no button. */
function buttonFor({address, recoveries}, action, topics) {
  const {name, kind, topic, transaction, bookies} = action;
  const ofRecovery = (label, step, isWanted) => button(`${label}${step === "skip" && topic ? `: ${nameOf(action)}` : ""} …`, (clicked) => {
    const recovery = recoveries.find((each) => (step !== "skip" || each.skippable) && isWanted(each));
    clicked.nextSibling?.remove();
    if (recovery) {
      address.open("recovery", {id: recovery.id, node: recovery.node ?? "", step});
    } else {
      clicked.after(NOT_LISTED);
    }
  }, topic && `${label}: ${nameOf(action)}`);
  const show = (id, view) => {
    address.open("", view);
    jumpTo(byId(id));
  };
  switch (name) {
    case "retry":
      return ofRecovery("Retry", "retry", (each) => isNamed(each, action));
    case "skip":
      return ofRecovery("Preview the skip", "skip", (each) => isNamed(each, action));
    case "skip_in_topic":
      return button(`Preview the skip: ${shortName({topic})} …`, () => address.open("loss", {topic}));
    case "skip_all":
      return ofRecovery("Preview the next skip", "skip", (each) => each.kind === kind && each.phase === "stopped");
    case "retry_all":
      return button("Retry all stopped …", () => address.open("retry", UNFILTERED));
    case "commit":
    case "abort":
      return endButton(transaction, name, () => address.open("transaction", {transaction, step: name, topics: asList(topics)}));
    case "repair":
      return button("Preview the repair …", () => address.open("repair", {id: bookies.join(",")}));
    case "diagnose":
      return button("Diagnose", () => address.open("diagnose", {topic}), `Diagnose ${shortName({topic})}`);
    case "find_hanging":
      return button("Show the transactions", () => show("hanging"));
    case "list":
      return button("Show the recoveries", () => show("recoveries", UNFILTERED));
    default:
      return null;
  }
}

/**
 * Returns a function from a step, with the topics of its finding, to its buttons.
 *
 * @param page {access, address, recoveries}
 */
export const stepButtons = (page) => ({runs: action, topics = []}) => {
  const created = action && !(page.access.commandsRefused && COMMANDS.includes(action.name)) && buttonFor(page, action, topics);
  return created ? [element("p", created)] : [];
};
