// Shows what is wrong in the Pulsar cluster, and on request why the consumers of a topic get nothing.

import {element, groups, IS_BROKER, link, MORE, paragraphs, step} from "./finding.js";
import {request} from "./requests.js";

const POLL_MILLIS = 10_000;

const byId = (id) => document.getElementById(id);

const withoutLink = (details) => details.filter((line) => !line.startsWith(MORE));

/** What findings with the same cause and steps have in common. */
function explanation(same, details) {
  const commands = (index) => same.map((found) => found.steps[index].command).filter((command) => command !== null);
  const links = new Set(same.flatMap((found) => found.details).filter((line) => line.startsWith(MORE)));
  return [...paragraphs(withoutLink(details)),
    element("ul", ...same[0].steps.map(({text}, index) => step(text, commands(index)))),
    ...[...links].map((line) => link(line.slice(MORE.length)))];
}

function block(same) {
  const where = same[0].scope === "cluster" ? "In the Pulsar cluster: " : "";
  const shared = same[0].details.filter((line) => same.every((found) => found.details.includes(line)));
  const own = groups(same, (found) => found.summary).flatMap((alike) => [element("h3", where + alike[0].summary),
    ...paragraphs(alike.flatMap((found) => withoutLink(found.details)).filter((line) => !shared.includes(line)))]);
  return element("article", ...own, ...explanation(same, same.length > 1 ? ["For each of these:", ...shared] : shared));
}

/** A button for the skip that a finding about the Pulsar cluster advises. Its steps are those for its first example. */
function skipButtons({topics, details, steps}, previewSkip) {
  const command = steps.find((each) => each.command?.includes(" ack-recovery skip "))?.command;
  if (!command) {
    return [];
  }
  const isExample = ({topic, subscription}) => topic === topics[0]
    && (subscription ? details[1].startsWith(`${topic}, subscription ${subscription}: `) : !command.includes(" --subscription"));
  const button = element("button", "Preview the skip …");
  button.type = "button";
  button.addEventListener("click", () => {
    if (!previewSkip(isExample)) {
      button.replaceWith("The table does not list this recovery. Show the recoveries of all nodes, or use the command.");
    }
  });
  return [element("p", button)];
}

function result({findings, checked}) {
  return findings.length > 0
    ? groups(findings, ({scope, cause, steps}) => [scope, cause, steps.map(({text}) => text)]).map(block)
    : [element("article", element("h3", "Found nothing that holds back its consumers in what was examined:"), ...paragraphs(checked))];
}

/** @param access headers() returns the headers of a request */
export function offerDiagnosis(access) {
  byId("diagnose").hidden = !IS_BROKER;
  let latest = null;
  byId("diagnose").addEventListener("click", () => byId("diagnose-dialog").showModal());
  byId("diagnose-form").addEventListener("submit", async (event) => {
    event.preventDefault();
    const query = new URLSearchParams({topic: byId("diagnose-topic").value.trim(), subscription: byId("diagnose-subscription").value});
    latest = query;
    byId("diagnose-status").textContent = "Asking the brokers …";
    byId("diagnose-error").textContent = "";
    byId("diagnose-result").replaceChildren();
    const {ok, body} = await request(access, "GET", `api/v1/diagnosis?${query}`);
    if (latest === query) {
      byId("diagnose-status").textContent = ok ? `${body.topic} at ${body.checkedAt}` : "";
      byId("diagnose-error").textContent = ok ? body.incomplete.join(" ") : body.error;
      byId("diagnose-result").replaceChildren(...(ok ? result(body) : []));
    }
  });
}

/** One line for each finding, which opens to its details. The first is open at first, and each then stays as it was. */
function healthLines({findings, checked, incomplete}, open, previewSkip) {
  const line = (key, summary, content) => {
    const details = element("details", element("summary", summary), ...content);
    details.dataset.key = key;
    details.open = open.get(key) ?? key === findings[0]?.cause;
    return details;
  };
  if (findings.length + incomplete.length === 0) {
    return [line("healthy", "Found nothing wrong in what was examined.", paragraphs(checked))];
  }
  const content = (found) => [...explanation([found], found.details), ...skipButtons(found, previewSkip)];
  return [...findings.map((found) => line(found.cause, found.summary, content(found))), ...paragraphs(incomplete)];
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
    const selection = getSelection();
    // A redraw would drop the selection of a command.
    if (!selection.isCollapsed && section.contains(selection.anchorNode)) {
      return;
    }
    const lines = [...section.querySelectorAll("details")];
    const open = new Map(groups(lines, (each) => each.dataset.key).map((same) => [same[0].dataset.key, same.some((each) => each.open)]));
    const focused = lines.findIndex((each) => each.contains(document.activeElement));
    // The page asks for a token.
    section.hidden = status === 401;
    section.dataset.state = ok && body.findings.length + body.incomplete.length === 0 ? "healthy" : "unhealthy";
    section.replaceChildren(...(ok ? healthLines(body, open, previewSkip) : paragraphs([`The health of the Pulsar cluster is not known: ${body.error}`])));
    section.querySelectorAll("summary")[focused]?.focus({preventScroll: true});
  }
  if (!IS_BROKER) {
    return () => {};
  }
  poll();
  return poll;
}
