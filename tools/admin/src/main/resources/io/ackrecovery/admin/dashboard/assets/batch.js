// One retry of several stopped recoveries: sends their commands, and keeps what has become of each.

import {IS_BROKER} from "./finding.js";
import {fullName, number, plural} from "./format.js";
import {command, isUncertain} from "./requests.js";
import {missingText, recoveryUrl} from "./scope.js";

/** A browser has six connections to a server, and the page needs some for itself. */
const AT_ONCE = 3;

const NOT_STOPPED = "It is no longer stopped.";

export class Batch {
  #access;
  #recoveries;
  #listed;
  #incomplete;
  #taken = 0;
  #sent = [];
  #failed = [];
  #reloads = new Set();
  /** After a failure that a node's other recoveries would share, they are not sent: each could wait for a timeout. */
  #silent = new Set();
  /** asking, sending, cancelling or ended */
  state = "asking";
  title;
  action;

  constructor(listed, {access, recoveries}) {
    this.#access = access;
    this.#recoveries = recoveries;
    this.#listed = listed;
    this.#incomplete = missingText(recoveries.missing);
    this.action = `Retry ${plural(listed.length, "stopped recovery", "stopped recoveries")}`;
    this.title = `${this.action}${recoveries.filter.text ? ` with “${recoveries.filter.text}”` : ""}?`;
  }

  get isRunning() {
    return this.state === "sending" || this.state === "cancelling";
  }

  get message() {
    switch (this.state) {
      case "asking":
        return this.#incomplete;
      case "sending":
        return `Sending ${number(this.#taken)} of ${number(this.#listed.length)} …`;
      case "cancelling":
        return "Cancelled the rest. Waiting for the retries that were sent …";
      default: {
        const failed = this.#notRetried().length;
        const retried = plural(this.#listed.length - failed, "recovery", "recoveries");
        const again = this.#sent.filter((recovery) => this.#isStopped(recovery)).length;
        return [`${retried} retried${failed > 0 ? `, ${number(failed)} not` : ""}.`, this.#incomplete,
          again > 0 && `Of those retried, ${plural(again, "is", "are")} stopped now.`].filter(Boolean).join(" ");
      }
    }
  }

  /** Up to max names: of the listed recoveries, and at the end of those that were not retried, with the reason. */
  lines(max) {
    const all = this.state === "ended" ? this.#notRetried()
      : this.#listed.map((recovery) => ({recovery, reason: this.state === "asking" && !this.#isStopped(recovery) && NOT_STOPPED}));
    const lines = all.slice(0, max)
      .map(({recovery, reason}) => fullName(recovery) + (recovery.node ? ` on ${recovery.node}` : "") + (reason ? `: ${reason}` : ""));
    return all.length > max ? [...lines, `and ${number(all.length - max)} more`] : lines;
  }

  /** @param changed called after each change of the message */
  async run(changed) {
    this.state = "sending";
    const send = async () => {
      while (this.#taken < this.#listed.length && this.state === "sending") {
        const recovery = this.#listed[this.#taken++];
        changed();
        await this.#retry(recovery);
      }
    };
    await Promise.all(Array.from({length: AT_ONCE}, send));
    this.#listed.slice(this.#taken).forEach((recovery) => this.#failed.push({recovery, reason: "Not sent, because you have cancelled."}));
    this.state = "ended";
    changed();
  }

  cancelRest() {
    if (this.state === "sending") {
      this.state = "cancelling";
    }
  }

  async #retry(recovery) {
    const fail = (reason) => this.#failed.push({recovery, reason});
    if (!this.#isStopped(recovery)) {
      fail(NOT_STOPPED);
    } else if (this.#silent.has(recovery.node)) {
      fail("Not sent, because another request to its node has failed.");
    } else {
      const {ok, status, body} = await command(this.#access, recoveryUrl(recovery, "/retry"), () => this.state === "sending");
      if (ok) {
        this.#sent.push(recovery);
        this.#reloads.add(reloadOf(recovery));
      } else {
        fail(body.error);
      }
      if (isUncertain(status) || status === 401 || status === 403) {
        this.#silent.add(recovery.node);
      }
    }
  }

  #isStopped({key}) {
    return this.#recoveries.get(key)?.phase === "stopped";
  }

  #notRetried() {
    return this.#failed.filter(({recovery}) => !this.#reloads.has(reloadOf(recovery)));
  }
}

/** A broker retries a stopped recovery by reloading its topic. That retries the topic's others, which then refuse their own retry. */
const reloadOf = ({key, node, topic}) => (IS_BROKER && topic ? JSON.stringify([node, topic]) : key);
