// Connects the parts of the page, and redraws changes at most once per frame.

import {Details} from "./details.js";
import {Feed} from "./feed.js";
import {fullName, number, PHASES, plural, span} from "./format.js";
import {offerDiagnosis, watchHealth} from "./diagnose.js";
import {watchHanging} from "./hanging.js";
import {showHistoryOnClick} from "./history.js";
import {offerLegends} from "./legend.js";
import {Nodes} from "./nodes.js";
import {Recoveries} from "./recoveries.js";
import {RetryAll} from "./retry.js";
import {missingText, scope} from "./scope.js";
import {drawSparkline} from "./sparkline.js";
import {Table} from "./table.js";

/** More would push the findings out of view. The table of nodes lists them all. */
const MAX_MISSING = 3;

const byId = (id) => document.getElementById(id);

// Another site could show the page in a frame and trick users into clicking a command. A broker sends no header that prevents it.
if (window.top !== window.self) {
  throw new Error("The dashboard does not run in a frame");
}

const recoveries = new Recoveries();
const access = {
  token: null,
  headers: () => feed.headers(),
  ask: () => askForToken(),
  forget: () => useToken(null),
};
const feed = new Feed({
  hello: ({node}) => {
    byId("node").textContent = node;
    nodes.connect(node);
    recoveries.beginLoading();
  },
  page: (page) => {
    recoveries.addPage(page);
    draw();
  },
  loaded: (missing) => {
    setText("incomplete", missingText(missing, MAX_MISSING));
    byId("incomplete").hidden = missing.size === 0;
    recoveries.endLoading();
    draw();
    performance.mark("all-loaded");
  },
  reload: () => recoveries.beginLoading(),
  changes: (changes) => {
    recoveries.here = nodes.here;
    const stopped = recoveries.apply(changes);
    if (stopped.length > 0) {
      announce(stopped.length === 1 ? `The recovery of ${fullName(stopped[0])} has stopped` : `${stopped.length} recoveries have stopped`);
    }
    draw();
  },
  state: showState,
});
const table = new Table(byId("table"), (recovery) => details.open(recovery));
const details = new Details(access, (recovery) => {
  // After a preview from a finding, the browser has returned the focus there.
  if (!byId("health").contains(document.activeElement)) {
    table.focus(recovery.key);
  }
});
const retryAll = new RetryAll(access);
const nodes = new Nodes(byId("nodes"), () => feed.headers(), () => {
  byId("table").dataset.scope = scope.name === "node" ? "node" : "cluster";
  setText("rate-label", scope.name === "node" ? "Replay rate" : "Replay rate of this node");
  // Its commands would no longer find the node of its recovery.
  byId("details").close();
  recoveries.reset(nodes.here);
  draw();
  feed.restart();
});
const refreshHealth = watchHealth(access, (isWanted) => {
  const recovery = recoveries.find((each) => each.skippable && isWanted(each));
  if (recovery) {
    details.openPreview(recovery);
  }
  return Boolean(recovery);
});
const phaseButtons = new Map();
let outageSince = null;
let drawing = false;
let drawn = false;

function draw() {
  if (!drawing) {
    drawing = true;
    requestAnimationFrame(() => {
      drawing = false;
      const start = performance.now();
      drawNow();
      performance.clearMeasures("update");
      performance.measure("update", {start});
      if (recoveries.size > 0 && !drawn) {
        drawn = true;
        performance.mark("first-rows");
      }
    });
  }
}

function drawNow() {
  const shown = recoveries.shown();
  table.show(shown);
  details.update(recoveries);
  retryAll.update(shown, recoveries.filter.text);
  const summary = recoveries.summary;
  if (summary !== null) {
    drawSummary(summary);
    drawOutage(summary);
  }
  const filtered = recoveries.filter.phase !== null || recoveries.filter.text !== "";
  const total = plural(recoveries.size, "recovery", "recoveries");
  setText("count", filtered ? `${number(shown.length)} of ${total}` : total);
  byId("empty").hidden = shown.length > 0 || summary === null;
  setText("empty", filtered ? "No recovery matches the filter." : "No recoveries yet. In a broker, a subscription appears when a client uses it.");
}

function drawSummary({total, byPhase, permits}) {
  phaseButtons.get(null).lastChild.textContent = number(total);
  for (const {name} of PHASES) {
    const button = phaseButtons.get(name);
    button.lastChild.textContent = number(byPhase[name] ?? 0);
    button.classList.toggle("none", !byPhase[name]);
  }
  setText("permits", `${number(permits.inUse)} of ${number(permits.limit)}`);
  byId("permits-meter").max = Math.max(1, permits.limit);
  byId("permits-meter").value = permits.inUse;
  setText("retry-permits", `${number(permits.retriesInUse)} of ${number(permits.retryLimit)}`);
}

function drawOutage({outage, byPhase, permits}) {
  const banner = byId("outage");
  if (outage === "closed") {
    if (outageSince !== null) {
      announce("The outage has ended");
    }
    outageSince = null;
    banner.hidden = true;
    return;
  }
  outageSince ??= performance.now();
  banner.dataset.state = outage;
  setText("outage-title", outage === "open" ? "Outage" : "Outage ending");
  const waiting = `${plural(byPhase.backing_off, "recovery is", "recoveries are")} backing off`;
  setText("outage-text", outage === "open"
    ? `Many recoveries fail at the same time. Their retries are slowed down until one succeeds. ${waiting}.`
    : `A retry has succeeded. Up to ${plural(permits.retryLimit, "retry", "retries")} can run at the same time. ${waiting}.`);
  banner.hidden = false;
}

function setText(id, text) {
  const element = byId(id);
  if (element.textContent !== text) {
    element.textContent = text;
  }
}

function showState(state, text) {
  byId("live").dataset.state = state;
  byId("live").title = text;
  setText("live", {live: "live", lost: "connection lost", locked: "locked", refused: "not allowed"}[state]);
  if (state === "locked" && !byId("token-dialog").open) {
    askForToken(text);
  }
}

function announce(text) {
  byId("announcer").textContent = text;
}

function useToken(token) {
  access.token = token;
  feed.use(token);
  refreshHealth();
  byId("forget").hidden = token === null;
}

/** Resolves to true if the user has entered a token. */
function askForToken() {
  const dialog = byId("token-dialog");
  return new Promise((resolve) => {
    byId("token").value = "";
    dialog.showModal();
    dialog.addEventListener("close", () => resolve(access.token !== null), {once: true});
  });
}

function newPhaseButton(name, label, mark, meaning) {
  const button = document.createElement("button");
  button.type = "button";
  button.className = "phase-filter";
  button.dataset.phase = name ?? "all";
  button.setAttribute("aria-pressed", name === null);
  const text = button.appendChild(document.createElement("span"));
  text.className = "label";
  text.dataset.mark = mark;
  text.textContent = label;
  text.title = meaning;
  button.appendChild(document.createElement("b")).textContent = "0";
  button.addEventListener("click", () => {
    recoveries.filter.phase = recoveries.filter.phase === name ? null : name;
    phaseButtons.forEach((each, of) => each.setAttribute("aria-pressed", of === recoveries.filter.phase));
    draw();
  });
  phaseButtons.set(name, button);
  byId("phases").append(button);
}

newPhaseButton(null, "All", "", "A recovery replays one log, to learn which transactions are open.");
PHASES.forEach(({name, label, mark, meaning}) => newPhaseButton(name, label, mark, meaning));
offerLegends(byId("explain"));

byId("search").addEventListener("input", (event) => {
  recoveries.filter.text = event.target.value.trim();
  draw();
});
document.addEventListener("keydown", (event) => {
  if (event.key === "/" && !["INPUT", "TEXTAREA"].includes(event.target.tagName) && !document.querySelector("dialog[open]")) {
    event.preventDefault();
    byId("search").focus();
  }
});
offerDiagnosis(access);
byId("forget").addEventListener("click", () => useToken(null));
byId("token-form").addEventListener("submit", (event) => {
  event.preventDefault();
  useToken(byId("token").value);
  byId("token").value = "";
  byId("token-dialog").close();
});
byId("token-cancel").addEventListener("click", () => byId("token-dialog").close());
showHistoryOnClick(access);
setInterval(() => {
  recoveries.measureRate();
  setText("rate-value", number(Math.round(recoveries.rates.at(-1))));
  drawSparkline(byId("sparkline"), recoveries.rates);
  byId("outage-title").title = outageSince === null ? "" : `for ${span(performance.now() - outageSince)}`;
  table.tick();
}, 1000);
feed.run();
nodes.run();
watchHanging(access);
