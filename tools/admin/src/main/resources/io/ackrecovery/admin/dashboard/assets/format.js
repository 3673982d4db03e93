// Formats numbers, durations, names, phases and responses.

const NUMBER = new Intl.NumberFormat("en");
const SUFFIX = "__transaction_pending_ack";
const COORDINATOR_PREFIX = "pulsar/system/persistent/__transaction_log_";
const BUFFER_SUFFIX = "__transaction_buffer";

/** The most urgent phase first; also the order of the filters. The server counts a partial recovery as recovered. */
export const PHASES = [
  {name: "stopped", label: "Stopped", mark: "✕", meaning: "Failed, and waits for you. Open its row for the next step."},
  {name: "backing_off", label: "Backing off", mark: "↻", meaning: "Failed, and retries by itself after a delay."},
  {name: "opening", label: "Opening", mark: "◔", meaning: "Opens its log."},
  {name: "recovering", label: "Recovering", mark: "▸", meaning: "Replays its log, or waits for Pulsar to take the result."},
  {name: "awaiting_permit", label: "Waiting", mark: "…", meaning: "Waits for a permit, because only so many attempts run at once."},
  {name: "closing", label: "Closing", mark: "–", meaning: "Closes its log, as when the topic is unloaded."},
  {name: "partial", label: "Partial", longLabel: "Recovered partially", mark: "!", meaning: "Has ended without some of its log, which was skipped or left out."},
  {name: "recovered", label: "Recovered", mark: "✓", meaning: "Has replayed all of its log."},
];

const BY_NAME = new Map(PHASES.map((phase, rank) => [phase.name, {longLabel: phase.label, ...phase, rank}]));

/** Whether the replay has ended without some of its log. Only then does a recovered one keep a cause or gaps. */
const isPartial = ({phase: name, gapCount, lastCause}) => name === "recovered" && (gapCount > 0 || Boolean(lastCause));

/** The phase as it is shown: missing data must not look like success. */
export function badge(recovery) {
  const name = isPartial(recovery) ? "partial" : recovery.phase;
  return BY_NAME.get(name) ?? {name, label: name, longLabel: name, mark: "?", rank: PHASES.length};
}

export function number(value) {
  return NUMBER.format(value);
}

export function plural(count, one, many) {
  return `${number(count)} ${count === 1 ? one : many}`;
}

/** The topic without its domain; the id without its common parts if the topic is unknown. */
export function topicName({id, topic}) {
  return topic?.replace("persistent://", "") ?? (id.endsWith(SUFFIX) ? id.slice(0, -SUFFIX.length) : id).replace("/persistent/", "/");
}

/** For a narrow column, which would cut off the number of a coordinator. */
export function shortTopicName(recovery) {
  return recovery.kind === "transaction_coordinator" ? `coordinator ${recovery.id.replace(/.*_/, "")}` : topicName(recovery);
}

/** For an event of the history, which has only the name of the log. */
export function kindOf(id) {
  return id.startsWith(COORDINATOR_PREFIX) ? "transaction_coordinator" : id.endsWith(BUFFER_SUFFIX) ? "transaction_buffer" : undefined;
}

const KINDS = {transaction_coordinator: "transaction coordinator", transaction_buffer: "transaction buffer"};

/** The subscription, or what else of the topic is recovered. */
export function subscriptionName({kind, subscription}) {
  return subscription ?? KINDS[kind] ?? "";
}

/** For a narrow column, which would cut off the word that distinguishes the kinds. */
export function shortSubscriptionName(recovery) {
  return recovery.subscription ?? subscriptionName(recovery).replace(/^transaction (.*)/, "($1)");
}

/** A subscription or topic in the first line of a finding. */
export function shortName(named) {
  return (named.subscription ? `${named.subscription} on ` : "") + topicName(named);
}

export function fullName(recovery) {
  if (recovery.kind === "transaction_coordinator") {
    return `transaction ${shortTopicName(recovery)}`;
  }
  const {subscription} = recovery;
  const name = subscription ? `subscription ${subscription}` : subscriptionName(recovery);
  return name ? `${topicName(recovery)}, ${name}` : topicName(recovery);
}

/** The last cause without the log name, which the page already shows. */
export function shortCause({id, lastCause}) {
  return (lastCause ?? "").replaceAll(` of log ${id}`, "").replaceAll(`log ${id}: `, "").replaceAll(id, "the log");
}

/** In the form that findings and the command line have, such as 2027-01-08T09:13:02Z. */
export const utc = (date) => date.toISOString().replace(/\.\d+Z$/, "Z");

/** A duration such as 0.4 s, 12 s, 3 min 20 s or 2 h 5 min. */
export function span(millis) {
  const seconds = Math.max(0, millis) / 1000;
  if (seconds < 10) {
    return `${seconds.toFixed(1)} s`;
  }
  if (seconds < 90) {
    return `${Math.round(seconds)} s`;
  }
  const minutes = Math.floor(seconds / 60);
  return minutes < 90
    ? `${minutes} min ${Math.floor(seconds % 60)} s`
    : `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}

/** A gap of unknown size, such as a lost last ledger, is not among the expected entries. */
const isSizeUnknown = ({progress: {applied, expected}, gapCount}) => gapCount > 0 && applied >= expected;

/** The replayed part of the log, from 0 to 1; null if the size of the log is unknown. */
export function share(recovery) {
  const {applied, expected} = recovery.progress;
  return expected > 0 && !isSizeUnknown(recovery) ? Math.min(1, applied / expected) : null;
}

/** An estimate such as "3 min 20 s left"; empty if it is unknown. */
export function timeLeft({timeLeftInMillis}) {
  return timeLeftInMillis === null ? "" : `${span(timeLeftInMillis)} left`;
}

/** The bookie that a slow read waits for; empty if there is none. */
export function waiting({waitingFor}) {
  return waitingFor ? `waits for ${waitingFor}` : "";
}

export function progressText(recovery) {
  const {applied, expected} = recovery.progress;
  return isSizeUnknown(recovery) ? `${number(applied)} of ?` : expected > 0 ? `${number(applied)} of ${number(expected)}` : "";
}

/** The texts of a recovery's row, without the countdown, which changes by itself. */
export function rowTexts(recovery) {
  return {
    phase: badge(recovery).label,
    topic: shortTopicName(recovery),
    subscription: shortSubscriptionName(recovery),
    node: recovery.node ?? "",
    progress: timeLeft(recovery) || progressText(recovery),
    attempts: number(recovery.attempts),
    gaps: recovery.gapCount === 0 ? "" : number(recovery.gapCount),
    cause: waiting(recovery) || shortCause(recovery),
  };
}

export function gapText({where, entries}) {
  return `${where}: ${entries === null ? "an unknown number of entries" : plural(entries, "entry", "entries")}`;
}

/** A list item. */
export function item(text) {
  const element = document.createElement("li");
  element.textContent = text;
  return element;
}

/** The body of a response. A broker answers some requests itself, with a page instead of JSON. */
export async function json(response) {
  const type = response.headers.get("Content-Type") ?? "";
  return type.startsWith("application/json") ? response.json() : {error: `The server answered ${response.status} ${response.statusText}`};
}

/** How a check has ended, as the tools' CheckResult. Only "clear" may give an all-clear. */
export function checkResult(findings, notExamined) {
  return findings > 0 ? "finding" : notExamined.length > 0 ? "not examined" : "clear";
}
