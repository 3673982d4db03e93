// Asks a broker to preview or end transactions on all brokers. The brokers judge the facts; the page only shows their report.

import {groups} from "./finding.js";
import {isUncertain, requestForUser} from "./requests.js";

export const ENDS = ["commit", "abort"];

/** In the address, in place of a transaction's id. */
export const ALL_DECIDED = "all-decided";

export const rulingUrl = (facts) => `api/v1/ruling?${new URLSearchParams({facts: [...new Set(facts)].sort().join(",")})}`;

/** The ends that may be right, and that the brokers accept or may accept after their search. */
export const acceptedEnds = (ruling, maySearch) =>
  ENDS.filter((end) => (ruling.decision ?? end) === end && !ruling[end].withheld && (!ruling[end].refusal || maySearch));

/** Several brokers can list a participant. Its own one knows what it holds. */
export const distinct = (participants) =>
  groups(participants, ({topic, subscription}) => [topic, subscription]).map((same) => same.find(({holds}) => holds) ?? same[0]);

/** Each broker shows the first message in its own topics. */
export const earliest = (messages) => messages.filter(Boolean).sort((one, other) => other.ageInMillis - one.ageInMillis)[0];

const onBroker = (broker, path) => `api/v1/${broker ? `brokers/${encodeURIComponent(broker)}/` : ""}${path}`;

/**
 * Resolves to the report, or fails with an Error that has words for the user.
 *
 * @param broker the one that has made the preview, and so has its search; empty for any
 * @param isWanted whether the user still waits. A confirmed command is followed to its end in any case
 * @param progress called with a sentence
 */
export async function runCommand(access, command, {broker = "", isWanted, progress}) {
  let {ok, status, body} = await requestForUser(access, "POST", onBroker(broker, "ends"), command, isWanted);
  const mayHaveBegun = command.confirmed && (ok || isUncertain(status));
  while (ok && !body.done && (command.confirmed || isWanted())) {
    progress(`${body.summary} …`);
    ({ok, body} = await requestForUser(access, "GET", onBroker(body.broker, `ends/${encodeURIComponent(body.id)}`), null, isWanted));
  }
  if (ok && body.done) {
    return body;
  }
  const outcome = !command.confirmed ? "There is no preview."
    : mayHaveBegun ? "It may have ended only in part. The preview shows what is left." : "Nothing was ended.";
  throw new Error(`${outcome} ${body.error ?? ""}`);
}
