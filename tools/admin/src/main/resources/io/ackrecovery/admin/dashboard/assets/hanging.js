// The hanging transactions of all brokers. Each is one item, with the facts of every broker that lists it.

import {byId, setChildren, setText, showText} from "./elements.js";
import {acceptedEnds, distinct, earliest, rulingUrl} from "./ends.js";
import {groups, IS_BROKER} from "./finding.js";
import {checkResult, plural} from "./format.js";
import {isUncertain, request} from "./requests.js";
import {addMissing, missingText, scope} from "./scope.js";
import {cautionItem, cautionsOf, drawTransactions, effect} from "./transaction.js";

const POLL_MILLIS = 5_000;

const NOT_KNOWN = "Whether transactions hang is not known";

/** The command of one broker finds the topics of the others. */
function commandsFor(end, reports) {
  const offering = reports.filter(({commandParts}) => commandParts.decisions.includes(end));
  const report = offering.find(({commandParts}) => commandParts.topics.length > 0) ?? offering[0];
  const at = report?.commandParts.decisions.indexOf(end);
  return report ? [{end, command: report.commands[at], preview: report.commandParts.previews[at]}] : [];
}

/**
 * One broker may have the marker of a transaction that another holds, or have yet to search its logs.
 *
 * @param rule resolves to the ruling for some facts, or to null
 */
async function combined(reports, rule) {
  const facts = reports.flatMap((each) => [...each.facts, ...each.hints ?? []]);
  const pending = reports.some((each) => each.pending);
  const ruling = pending ? null : await rule(facts);
  return {
    transaction: reports[0].transaction,
    // Only the broker of its coordinator knows about a doubt.
    kind: (reports.find(({kind}) => kind === "in_doubt") ?? reports[0]).kind,
    nodes: reports.map(({node}) => node).filter(Boolean),
    ageInMillis: Math.max(...reports.map((each) => each.ageInMillis)),
    firstMessage: earliest(reports.map((each) => each.firstMessage)),
    participants: distinct(reports.flatMap((each) => each.participants)),
    commands: ruling ? acceptedEnds(ruling, true).flatMap((end) => commandsFor(end, reports)) : [],
    facts,
    pending,
    ruling,
  };
}

/** What the checks have left out. A check that is off is no failure, so it counts only beside other results. */
function notExamined(report) {
  const checks = report.checks ? Object.entries(report.checks) : [["this broker", report]];
  const failed = [
    ...[missingText(addMissing({missing: report.missing}))].filter(Boolean),
    ...(report.incomplete ? ["Not all transactions were checked; raise ackRecoveryHangingMaxTransactions."] : []),
    ...report.notKnown.map((each) =>
      `Not known${each.node ? ` on ${each.node}` : ""}: ${plural(each.transactions, "old transaction", "old transactions")} of coordinator ${each.coordinator}: ${each.reason}.`),
    ...checks.flatMap(([broker, check]) => (check.notExamined ?? []).map((what) => `Not examined on ${broker}: ${what}.`)),
  ];
  const off = checks.filter(([, check]) => check.off).length;
  return off > 0 && report.count + failed.length > 0 ? [...failed, `The check is off on ${plural(off, "broker", "brokers")}.`] : failed;
}

export class HangingTransactions {
  #page;
  #changed;
  #timer = null;
  #latest = 0;
  #drawn = {};
  /** The oldest first. */
  list = [];

  /**
   * @param page {access, address, connection}
   * @param changed called when transactions have come or gone
   */
  constructor(page, changed) {
    this.#page = page;
    this.#changed = changed;
  }

  find(id) {
    return this.list.find(({transaction}) => transaction === id);
  }

  get #canEnd() {
    return this.#page.access.commandsRefused === "" && !this.#page.connection.isStale;
  }

  /**
   * Draws transactions with their buttons, here or in a dialog.
   *
   * @param topic one that they all have used, which their previews then load
   */
  drawIn(container, transactions, topic = "") {
    const open = (transaction, step) => this.#page.address.open("transaction", {transaction, step, topic});
    drawTransactions(container, transactions, this.#canEnd ? open : null);
  }

  /** Does nothing unless the list, the user's rights or the connection have changed. */
  draw() {
    if (this.#drawn.list !== this.list || this.#drawn.canEnd !== this.#canEnd) {
      this.#drawn = {list: this.list, canEnd: this.#canEnd};
      byId("hanging-actions").hidden = !this.#canEnd || this.list.length < 2;
      this.drawIn(byId("hanging-list"), this.list);
    }
  }

  /** Asks now, and then repeatedly. */
  async poll() {
    clearTimeout(this.#timer);
    const mine = ++this.#latest;
    const answer = await request(this.#page.access, "GET", `api/v1/hanging${scope.broker === null ? "" : "?scope=brokers"}`);
    const list = answer.ok ? await this.#combine(answer.body.transactions) : this.list;
    if (mine !== this.#latest) {
      return;
    }
    this.#timer = setTimeout(() => this.poll(), POLL_MILLIS);
    const hasChanged = list.length !== this.list.length || list.some(({transaction}) => !this.find(transaction));
    this.list = list;
    this.#drawReport(answer);
    this.draw();
    if (hasChanged) {
      this.#changed();
    }
  }

  /** The same clients serve all transactions, so one that needs them stopped changes the advice for the others. */
  async #combine(reports) {
    const list = await this.#withRulings(reports, []);
    const stops = new Set(list.filter(({ruling}) => ruling).map(({ruling}) => ruling.stopsClients));
    return stops.has(true) && stops.has(false) ? this.#withRulings(reports, ["others_at_risk"]) : list;
  }

  #withRulings(reports, ofAll) {
    const rulings = new Map();
    const rule = (facts) => {
      const url = rulingUrl([...facts, ...ofAll]);
      if (!rulings.has(url)) {
        rulings.set(url, request(this.#page.access, "GET", url).then(({ok, body}) => (ok ? body : null)));
      }
      return rulings.get(url);
    };
    return Promise.all(groups(reports, ({transaction}) => transaction)
      .map((same) => combined(same.sort((one, other) => one.node.localeCompare(other.node)), rule)));
  }

  #drawReport({ok, status, body}) {
    const {list} = this;
    if (!ok) {
      // A hidden section says that none hang.
      byId("hanging").hidden &&= !(IS_BROKER && isUncertain(status));
      setText(byId("hanging-title"), list.length > 0 ? "Hanging transactions, not up to date" : NOT_KNOWN);
      setText(byId("hanging-note"), body.error);
      return;
    }
    const ended = checkResult(body.count, notExamined(body));
    const isCut = body.count > body.transactions.length;
    const where = !body.missing ? "this broker" : body.complete ? "all brokers" : "the brokers that answered";
    byId("hanging").hidden = ended === "clear";
    setText(byId("hanging-title"), ended === "not examined" ? NOT_KNOWN
      : `${isCut ? "At least " : ""}${plural(list.length, "hanging transaction", "hanging transactions")} on ${where}`);
    showText(byId("hanging-effect"), list.length > 0 ? effect(list.flatMap((each) => each.participants)) : "");
    setChildren(byId("hanging-cautions"), cautionsOf(list), cautionItem);
    setText(byId("hanging-note"), [...(isCut ? ["Only the oldest are listed."] : []), ...notExamined(body)].join(" "));
  }
}
