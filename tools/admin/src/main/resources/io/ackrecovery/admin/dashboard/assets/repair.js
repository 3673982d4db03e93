// The dialog with the preview of a repair. The repair itself needs stopped clients and a saved output, so it stays a command.

import {byId, setText} from "./elements.js";
import {element, headedList, link, paragraphs, step} from "./finding.js";
import {plural, topicName} from "./format.js";
import {requestForUser} from "./requests.js";

const MAX_TOPICS = 20;

const COUNTS = [
  ["entries", "entry", "entries"],
  ["ends", "open ledger's end", "open ledgers' ends"],
  ["cursors", "cursor", "cursors"],
  ["schemas", "version of a schema", "versions of schemas"],
  ["compacted", "compacted ledger", "compacted ledgers"],
];

function lossText(loss) {
  const counts = COUNTS.filter(([field]) => loss[field] > 0).map(([field, one, many]) => plural(loss[field], one, many));
  return `${loss.kind.replaceAll("_", " ")}${loss.topic ? ` ${topicName(loss)}` : ""}: ${[plural(loss.logs, "log", "logs"), ...counts].join(", ")}`;
}

function preview({logs, totals, losses, mayBeCut, repairedEarlier, candidates, consequences, steps, unrepaired, next, problems}) {
  const more = losses.length - MAX_TOPICS;
  return [
    ...headedList("Before the repair", problems),
    ...paragraphs([`Examined ${plural(logs, "log", "logs")}.${totals.length + unrepaired.length === 0 ? " Found no further loss." : ""}`]),
    ...headedList("Found without a copy", totals.map(lossText)),
    ...headedList("By topic", [...losses.slice(0, MAX_TOPICS).map(lossText), ...(more > 0 ? [`And ${more} more, which the command lists with --json.`] : [])]),
    ...headedList("Topics with a ledger that may have been cut", mayBeCut),
    ...headedList("An earlier repair has given up entries of", repairedEarlier),
    ...headedList("Topics with compacted ledgers to choose from, which the command lists", [...new Set(candidates.map(topicName))]),
    ...headedList("Consequences", consequences),
    ...headedList("Steps, in this order", steps),
    ...headedList("The repair will not be complete", unrepaired),
    ...(next.length > 0 ? [element("h3", "Left to you"), element("ul", ...next.map((each) => step(each.paragraphs, each.command ? [each] : [])))] : []),
    link("docs/repair.md"),
  ];
}

function conclusion({state, problems, steps}) {
  if (state !== "previewed") {
    return `Nothing was changed. ${problems.join(" ")}`;
  }
  return `Nothing was changed.${steps.length > 0 ? " If the data of these bookies is gone for good, run the finding's command with --yes." : ""}`;
}

/** The same broker as for pulsar-admin runs it, and so refuses a preview during a repair. */
async function follow(access, bookies, signal) {
  const send = (method, path) => requestForUser(access, method, `api/v1/${path}`, null, () => !signal.aborted);
  const listed = await send("GET", "brokers");
  if (!listed.ok) {
    return listed;
  }
  const repairs = `brokers/${encodeURIComponent(listed.body.brokers.sort()[0])}/repairs`;
  let answer = await send("POST", `${repairs}?${new URLSearchParams({bookies, confirmed: false})}`);
  while (answer.ok && answer.body.state === "running" && !signal.aborted) {
    setText(byId("repair-message"), `${answer.body.progress} …`);
    answer = await send("GET", `${repairs}/${answer.body.id}`);
  }
  return answer;
}

export function offerRepairPreview({access, address}) {
  address.showDialog("repair", byId("repair-dialog"), async ({id: bookies}, signal) => {
    setText(byId("repair-bookies"), `Bookies: ${bookies.replaceAll(",", ", ")}. If one still has its data, start it instead.`);
    setText(byId("repair-message"), "Starting …");
    byId("repair-preview").replaceChildren();
    const {ok, body} = await follow(access, bookies, signal);
    if (!signal.aborted) {
      setText(byId("repair-message"), ok ? conclusion(body) : `There is no preview: ${body.error}`);
      byId("repair-preview").replaceChildren(...(ok && body.state === "previewed" ? preview(body) : []));
    }
  });
}
