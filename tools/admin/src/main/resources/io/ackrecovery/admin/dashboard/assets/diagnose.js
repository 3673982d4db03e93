// Shows what is wrong in the Pulsar cluster, and on request why the consumers of a topic get nothing.

import {byId, redraw, setText} from "./elements.js";
import {element, groups, IS_BROKER, link, paragraphs, step} from "./finding.js";
import {checkResult, plural} from "./format.js";
import {keepLoading, request} from "./requests.js";

const POLL_MILLIS = 10_000;

const resultOf = ({findings, incomplete}) => checkResult(findings.length, incomplete);

const has = (items, {text}) => items.some((each) => each.text === text);

const ownParagraphs = (found, shared) => found.paragraphs.filter((each) => !has(shared, each));

/**
 * What findings with the same cause and steps have in common.
 *
 * @param buttons returns the buttons for a step
 */
function explanation(same, details, buttons = () => []) {
  const commands = (index) => same.map((found) => found.steps[index]).filter(({command}) => command);
  return [...paragraphs(details),
    element("ul", ...same[0].steps.map((each, index) => step(each.paragraphs, commands(index), buttons(each)))),
    ...[...new Set(same.map((found) => found.section))].map(link)];
}

/** Each transaction has its own commands after the explanation, so that no block of them ends several. */
function transactions(same, shared) {
  const headlines = [...new Set(same.map((found) => found.summary))].map((summary) => element("h3", summary));
  const common = same.map((found) => ({...found, steps: found.steps.filter(({command}) => !command)}));
  const own = (found) => [element("h4", `Transaction ${found.transaction}`),
    ...paragraphs(ownParagraphs(found, shared)),
    element("ul", ...found.steps.filter(({command}) => command).map((each) => step(each.paragraphs, [each])))];
  return element("article", ...headlines, ...explanation(common, [`For each of the ${same.length} transactions below:`, ...shared]),
    ...same.flatMap(own));
}

function block(same) {
  const where = same[0].scope === "cluster" ? "In the Pulsar cluster: " : "";
  const shared = same[0].paragraphs.filter((each) => same.every((found) => has(found.paragraphs, each)));
  if (same.length > 1 && same[0].transaction && same[0].steps.some(({command}) => command)) {
    return transactions(same, shared);
  }
  const own = groups(same, (found) => found.summary).flatMap((alike) => [element("h3", where + alike[0].summary),
    ...paragraphs(alike.flatMap((found) => ownParagraphs(found, shared)))]);
  return element("article", ...own, ...explanation(same, same.length > 1 ? ["For each of these:", ...shared] : shared));
}

/** A button for a step that is a skip. */
function skipButtons({skips}, previewSkip) {
  if (!skips) {
    return [];
  }
  const isSkipped = ({topic, subscription}) => topic === skips.topic && (subscription ?? null) === skips.subscription;
  const button = element("button", "Preview the skip …");
  button.type = "button";
  button.addEventListener("click", () => {
    if (!previewSkip(isSkipped)) {
      button.replaceWith("The table does not list this recovery. Show the recoveries of all nodes, or use the command.");
    }
  });
  return [element("p", button)];
}

function result(diagnosis) {
  if (resultOf(diagnosis) === "finding") {
    return groups(diagnosis.findings, ({scope, cause, steps}) => [scope, cause, steps.map(({text}) => text)]).map(block);
  }
  const headline = resultOf(diagnosis) === "clear" ? "Found nothing that holds back its consumers in what was examined:"
    : "Whether anything holds back its consumers is not known, because some checks could not run. The others have no finding:";
  return [element("article", element("h3", headline), ...paragraphs(diagnosis.checked))];
}

export function offerDiagnosis({access, address}) {
  byId("diagnose").hidden = !IS_BROKER;
  const open = () => address.open("diagnose", {topic: byId("diagnose-topic").value.trim(), subscription: byId("diagnose-subscription").value});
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
      keepLoading(access, signal, POLL_MILLIS, `api/v1/diagnosis?${new URLSearchParams({topic, subscription})}`,
        ({ok, body}) => (ok ? draw(`${body.topic} at ${body.checkedAt}`, body.incomplete.join(" "), result(body)) : draw("", body.error, [])));
    }
  });
}

/**
 * A count, and a headline for each finding, which opens to its details. An open finding would push the next headline out
 * of view, so only a single one is open at first. Each then stays as it was.
 */
function healthLines({findings, checked, incomplete}, open, previewSkip) {
  const line = (key, headline, content) => {
    const details = element("details", element("summary", ...headline), ...content);
    details.dataset.key = key;
    details.open = open.get(key) ?? findings.length === 1;
    return details;
  };
  const ended = resultOf({findings, incomplete});
  if (ended === "clear") {
    return [line("healthy", [element("b", "Found nothing wrong in what was examined.")], paragraphs(checked))];
  }
  const lines = findings.map((found, index) => {
    const [cause, ...details] = found.paragraphs;
    const earlier = findings.slice(0, index).filter((each) => each.cause === found.cause);
    return line(`${found.cause} ${earlier.length}`, [element("b", found.summary), " ", cause.text],
      explanation([found], details, (each) => skipButtons(each, previewSkip)));
  });
  const title = ended === "finding" ? `${plural(findings.length, "finding", "findings")} in the Pulsar cluster`
    : "Whether anything is wrong in the Pulsar cluster is not known";
  return [element("h2", title), ...lines, ...paragraphs(incomplete)];
}

/**
 * Polls the diagnosis of the Pulsar cluster. Returns a function that asks at once, for example with another token.
 *
 * @param previewSkip opens the preview for the recovery that a predicate selects, and returns whether there is one
 */
export function watchHealth(access, previewSkip) {
  const section = byId("health");
  let timer = null;
  let latest = 0;
  async function poll() {
    clearTimeout(timer);
    const mine = ++latest;
    const {ok, status, body} = await request(access, "GET", "api/v1/diagnosis/cluster?search=false");
    if (mine !== latest) {
      return;
    }
    timer = setTimeout(poll, POLL_MILLIS);
    // The notice about the connection says what to do.
    section.hidden = status === 401 || status === 403;
    section.dataset.state = ok && resultOf(body) === "clear" ? "healthy" : "unhealthy";
    const open = new Map([...section.querySelectorAll("details")].map((each) => [each.dataset.key, each.open]));
    const lines = ok ? healthLines(body, open, previewSkip) : paragraphs([`The health of the Pulsar cluster is not known: ${body.error}`]);
    redraw(section, lines);
  }
  if (!IS_BROKER) {
    return () => {};
  }
  poll();
  return poll;
}
