// Shows what is wrong in the Pulsar cluster, and on request why the consumers of a topic get nothing.

import {request} from "./requests.js";

const POLL_MILLIS = 10_000;

// A node has no topics, and serves its dashboard at the root.
const IS_BROKER = location.pathname.includes("/admin/v3/");

const byId = (id) => document.getElementById(id);

function element(tag, ...children) {
  const created = document.createElement(tag);
  created.append(...children);
  return created;
}

const paragraphs = (lines) => lines.map((line) => element("p", line));

function explanation({details, steps}) {
  return [...paragraphs(details),
    element("ul", ...steps.map(({text, command}) => element("li", text, ...(command === null ? [] : [element("code", command)]))))];
}

function finding(found) {
  const where = found.scope === "cluster" ? "In the Pulsar cluster: " : "";
  return element("article", element("h3", where + found.summary), ...explanation(found));
}

function result({findings, checked}) {
  return findings.length > 0
    ? findings.map(finding)
    : [element("article", element("h3", "Found nothing that holds back its consumers."), ...paragraphs(checked))];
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

/** One line for each finding, which opens to its details. Those that were open stay so. */
function healthLines({findings, checked, incomplete}, open) {
  const line = (key, summary, content) => {
    const details = element("details", element("summary", summary), ...content);
    details.dataset.key = key;
    details.open = open.has(key);
    return details;
  };
  if (findings.length + incomplete.length === 0) {
    return [line("healthy", "Found nothing wrong in the Pulsar cluster.", paragraphs(checked))];
  }
  return [...findings.map((found) => line(found.cause, found.summary, explanation(found))), ...paragraphs(incomplete)];
}

/** Polls the diagnosis of the Pulsar cluster. Returns a function that asks at once, for example with another token. */
export function watchHealth(access) {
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
    const open = new Set(lines.filter((each) => each.open).map((each) => each.dataset.key));
    const focused = lines.findIndex((each) => each.contains(document.activeElement));
    // The page asks for a token.
    section.hidden = status === 401;
    section.dataset.state = ok && body.findings.length + body.incomplete.length === 0 ? "healthy" : "unhealthy";
    section.replaceChildren(...(ok ? healthLines(body, open) : paragraphs([`The health of the Pulsar cluster is not known: ${body.error}`])));
    section.querySelectorAll("summary")[focused]?.focus({preventScroll: true});
  }
  if (!IS_BROKER) {
    return () => {};
  }
  poll();
  return poll;
}
