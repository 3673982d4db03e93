// Asks why the consumers of a topic get nothing, and shows the answer with its commands.

import {request} from "./requests.js";

const byId = (id) => document.getElementById(id);

function element(tag, ...children) {
  const created = document.createElement(tag);
  created.append(...children);
  return created;
}

const paragraphs = (lines) => lines.map((line) => element("p", line));

function finding({summary, details, steps}) {
  return element("article", element("h3", summary), ...paragraphs(details),
    element("ul", ...steps.map(({text, command}) => element("li", text, ...(command === null ? [] : [element("code", command)])))));
}

function result({findings, checked}) {
  return findings.length > 0
    ? findings.map(finding)
    : [element("article", element("h3", "Found nothing that holds back its consumers."), ...paragraphs(checked))];
}

/** @param access headers() returns the headers of a request */
export function offerDiagnosis(access) {
  // A node has no topics, and serves its dashboard at the root.
  byId("diagnose").hidden = !location.pathname.includes("/admin/v3/");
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
