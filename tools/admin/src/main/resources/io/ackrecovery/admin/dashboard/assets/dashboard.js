// Connects the parts of the page, and redraws changes at most once per frame.

import {Access} from "./access.js";
import {Address} from "./address.js";
import {Changes} from "./changes.js";
import {ignoreSecondClicks} from "./clicks.js";
import {Connection} from "./connection.js";
import {Details} from "./details.js";
import {byId, keepFocus, setText, showText} from "./elements.js";
import {Feed} from "./feed.js";
import {fullName, number, PHASES, plural, span} from "./format.js";
import {offerDecisions} from "./decision.js";
import {offerDiagnosis} from "./diagnose.js";
import {HangingTransactions} from "./hanging.js";
import {Health} from "./health.js";
import {offerHistory} from "./history.js";
import {offerLegends} from "./legend.js";
import {Nodes} from "./nodes.js";
import {offerJumpToRecoveries} from "./reach.js";
import {Recoveries} from "./recoveries.js";
import {offerSkipInTopic} from "./loss.js";
import {offerRepairPreview} from "./repair.js";
import {RetryAll} from "./retry.js";
import {missingText, scope} from "./scope.js";
import {drawSparkline} from "./sparkline.js";
import {Table} from "./table.js";

/** More would push the findings out of view. The table of nodes lists them all. */
const MAX_MISSING = 3;

// Another site could show the page in a frame and trick users into clicking a command. A broker sends no header that prevents it.
if (window.top !== window.self) {
  throw new Error("The dashboard does not run in a frame");
}

ignoreSecondClicks();

const changes = new Changes();
const recoveries = new Recoveries(changes);
const address = new Address();
// Before the dialogs, which read the filter.
address.watch(showFilter);
const access = new Access(() => {
  connection.show("connecting", "", new Date());
  feed.restart();
  health.poll();
  hanging.poll();
});
const connection = new Connection(access);
const nodes = new Nodes(byId("nodes"), {access, address}, () => {
  byId("table").dataset.scope = scope.name === "node" ? "node" : "cluster";
  setText(byId("rate-label"), scope.name === "node" ? "Replay rate" : "Replay rate of this node");
  recoveries.reset(nodes.here);
  draw();
  feed.restart();
  hanging.poll();
});
const hanging = new HangingTransactions({access, address, connection}, () => {
  changes.report();
  health.draw();
  health.poll();
});
const page = {access, address, changes, connection, hanging, nodes, recoveries};
const health = new Health(page);
const feed = new Feed(access, {
  hello: ({node}) => {
    byId("node").textContent = node;
    access.loadRights().then(() => {
      health.draw();
      draw();
    });
    nodes.connect(node);
    recoveries.beginLoading();
  },
  page: (received) => {
    recoveries.addPage(received);
    draw();
  },
  loaded: (missing) => {
    showText(byId("incomplete"), missingText(missing, MAX_MISSING));
    recoveries.endLoading(missing);
    draw();
    performance.mark("all-loaded");
  },
  reload: () => recoveries.beginLoading(),
  changes: (received) => {
    recoveries.here = nodes.here;
    const stopped = recoveries.apply(received);
    if (stopped.length > 0) {
      announce(stopped.length === 1 ? `The recovery of ${fullName(stopped[0])} has stopped` : `${stopped.length} recoveries have stopped`);
    }
    draw();
  },
  state: (state, reason, heardAt) => {
    connection.show(state, reason, heardAt);
    if (state === "locked") {
      access.askOnce();
    }
    draw();
  },
});
const table = new Table(byId("table"), (recovery) => details.open(recovery));
const details = new Details(page, (recovery) => {
  // After a preview from a finding, the browser has returned the focus there.
  if (!byId("health").contains(document.activeElement)) {
    table.focus(recoveries.locate(recovery)?.key);
  }
  keepFocus(byId("history"));
  // The next step of an incident must not wait for the next poll.
  health.poll();
});
const retryAll = new RetryAll(page);
const drawDecision = offerDecisions(page);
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
  details.update();
  retryAll.update(shown);
  hanging.draw();
  drawDecision();
  const summary = recoveries.summary;
  if (summary !== null) {
    drawSummary(summary, recoveries.byPhase);
    drawOutage(summary);
  }
  const filtered = recoveries.filter.phase !== null || recoveries.filter.text !== "";
  const total = plural(recoveries.size, "recovery", "recoveries");
  setText(byId("count"), summary === null ? "" : filtered ? `${number(shown.length)} of ${total}` : total);
  byId("empty").hidden = shown.length > 0 || summary === null;
  setText(byId("empty"), filtered ? "No recovery matches the filter." : "No recoveries yet. In a broker, a subscription appears when a client uses it.");
}

function drawSummary({total, permits}, byPhase) {
  phaseButtons.get(null).lastChild.textContent = number(total);
  for (const {name} of PHASES) {
    const button = phaseButtons.get(name);
    button.lastChild.textContent = number(byPhase[name] ?? 0);
    button.classList.toggle("none", !byPhase[name]);
  }
  setText(byId("permits"), `${number(permits.inUse)} of ${number(permits.limit)}`);
  byId("permits-meter").max = Math.max(1, permits.limit);
  byId("permits-meter").value = permits.inUse;
  setText(byId("retry-permits"), `${number(permits.retriesInUse)} of ${number(permits.retryLimit)}`);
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
  setText(byId("outage-title"), outage === "open" ? "Outage" : "Outage ending");
  const waiting = `${plural(byPhase.backing_off, "recovery is", "recoveries are")} backing off`;
  setText(byId("outage-text"), outage === "open"
    ? `Many recoveries fail at the same time. Their retries are slowed down until one succeeds. ${waiting}.`
    : `A retry has succeeded. Up to ${plural(permits.retryLimit, "retry", "retries")} can run at the same time. ${waiting}.`);
  banner.hidden = false;
}

function announce(text) {
  byId("announcer").textContent = text;
}

function showFilter({search, phase}) {
  recoveries.filter = {phase: phaseButtons.has(phase) ? phase : null, text: search};
  phaseButtons.forEach((button, name) => button.setAttribute("aria-pressed", name === recoveries.filter.phase));
  if (byId("search").value.trim() !== search) {
    byId("search").value = search;
  }
  draw();
}

function newPhaseButton(name, label, mark, meaning) {
  const button = document.createElement("button");
  button.type = "button";
  button.className = "phase-filter";
  button.dataset.phase = name ?? "all";
  const text = button.appendChild(document.createElement("span"));
  text.className = "label";
  text.dataset.mark = mark;
  text.textContent = label;
  text.title = meaning;
  button.appendChild(document.createElement("b")).textContent = "–";
  button.addEventListener("click", () => address.set({phase: name === null || name === recoveries.filter.phase ? "" : name}));
  phaseButtons.set(name, button);
  byId("phases").append(button);
}

newPhaseButton(null, "All", "", "A recovery replays one log, to learn which transactions are open.");
PHASES.forEach(({name, label, mark, meaning}) => newPhaseButton(name, label, mark, meaning));
offerLegends(byId("explain"));

byId("search").addEventListener("input", (event) => address.set({search: event.target.value.trim()}));
document.addEventListener("keydown", (event) => {
  if (event.key === "/" && !["INPUT", "TEXTAREA"].includes(event.target.tagName) && !document.querySelector("dialog[open]")) {
    event.preventDefault();
    byId("search").focus();
  }
});
offerDiagnosis(page);
offerHistory(page);
offerRepairPreview(page);
offerSkipInTopic(page);
offerJumpToRecoveries();
address.announce();
setInterval(() => {
  recoveries.measureRate();
  setText(byId("rate-value"), number(Math.round(recoveries.rates.at(-1))));
  drawSparkline(byId("sparkline"), recoveries.rates);
  byId("outage-title").title = outageSince === null ? "" : `for ${span(performance.now() - outageSince)}`;
  table.tick();
  details.update();
  retryAll.draw();
}, 1000);
feed.run();
nodes.run();
health.poll();
hanging.poll();
