// The dialog that shows why the consumers of a topic get nothing.

import {stepButtons} from "./actions.js";
import {keepLoading} from "./changes.js";
import {byId, redraw, setText} from "./elements.js";
import {element, explanation, groups, IS_BROKER, paragraphs, resultOf, step} from "./finding.js";

/** A diagnosis can read a whole snapshot topic. */
const PAUSES = {quietMillis: 60_000, leastMillis: 10_000};

const has = (items, {text}) => items.some((each) => each.text === text);

const ownParagraphs = (found, shared) => found.paragraphs.filter((each) => !has(shared, each));

/** Each transaction has its own commands after the explanation, so that no block of them ends several. */
function transactions(same, shared, buttonsFor) {
  const headlines = [...new Set(same.map((found) => found.summary))].map((summary) => element("h3", summary));
  const common = same.map((found) => ({...found, steps: found.steps.filter(({command}) => !command)}));
  const own = (found) => [element("h4", `Transaction ${found.transaction}`),
    ...paragraphs(ownParagraphs(found, shared)),
    element("ul", ...found.steps.filter(({command}) => command).map((each) => step(each.paragraphs, [{...each, topics: found.topics}], buttonsFor)))];
  return element("article", ...headlines, ...explanation(common, [`For each of the ${same.length} transactions below:`, ...shared]),
    ...same.flatMap(own));
}

function block(same, buttonsFor) {
  const where = same[0].scope === "cluster" ? "In the Pulsar cluster: " : "";
  const shared = same[0].paragraphs.filter((each) => same.every((found) => has(found.paragraphs, each)));
  if (same.length > 1 && same[0].transaction && same[0].steps.some(({command}) => command)) {
    return transactions(same, shared, buttonsFor);
  }
  const own = groups(same, (found) => found.summary).flatMap((alike) => [element("h3", where + alike[0].summary),
    ...paragraphs(alike.flatMap((found) => ownParagraphs(found, shared)))]);
  return element("article", ...own, ...explanation(same, same.length > 1 ? ["For each of these:", ...shared] : shared, buttonsFor));
}

function result(diagnosis, buttonsFor) {
  if (resultOf(diagnosis) === "finding") {
    return groups(diagnosis.findings, ({scope, cause, steps}) => [scope, cause, steps.map(({text}) => text)]).map((same) => block(same, buttonsFor));
  }
  const headline = resultOf(diagnosis) === "clear" ? "Found nothing that holds back its consumers in what was examined:"
    : "Whether anything holds back its consumers is not known, because some checks could not run. The others have no finding:";
  return [element("article", element("h3", headline), ...paragraphs(diagnosis.checked))];
}

export function offerDiagnosis(page) {
  const {address} = page;
  byId("diagnose").hidden = !IS_BROKER;
  const open = () => address.open("diagnose", {topic: byId("diagnose-topic").value.trim(), subscription: byId("diagnose-subscription").value.trim()});
  byId("diagnose").addEventListener("click", open);
  byId("diagnose-form").addEventListener("submit", (event) => {
    event.preventDefault();
    open();
  });
  const draw = (status, error, children) => {
    setText(byId("diagnose-status"), status);
    setText(byId("diagnose-error"), error);
    redraw(byId("diagnose-result"), children);
  };
  address.showDialog("diagnose", byId("diagnose-dialog"), ({topic, subscription}, signal) => {
    byId("diagnose-topic").value = topic;
    byId("diagnose-subscription").value = subscription;
    draw(topic && "Asking the brokers …", "", []);
    if (topic) {
      keepLoading(page, signal, PAUSES, `api/v1/diagnosis?${new URLSearchParams({topic, subscription})}`,
        ({ok, body}) => (ok ? draw(`${body.topic} at ${body.checkedAt}`, body.incomplete.join(" "), result(body, stepButtons(page))) : draw("", body.error, [])));
    }
  });
}
