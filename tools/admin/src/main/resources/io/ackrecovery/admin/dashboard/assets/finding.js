// The form that all findings share: the effect on users, the cause, the steps with their costs, and a link.

import {checkResult} from "./format.js";

// A node has no topics or clients, and serves its dashboard at the root.
export const IS_BROKER = location.pathname.includes("/admin/v3/");

export function element(tag, ...children) {
  const created = document.createElement(tag);
  created.append(...children);
  return created;
}

export const withClass = (className, created) => Object.assign(created, {className});

/** @param name for a screen reader, if the label does not say what the button acts on */
export function button(label, onClick, name = null) {
  const created = Object.assign(element("button", label), {type: "button", ariaLabel: name});
  created.addEventListener("click", () => onClick(created));
  return created;
}

export const isCaution = ({kind}) => kind === "caution" || kind === "lasting_caution";

export const caution = (text) => ({kind: "caution", text});

/** @param items strings, or paragraphs of the admin API */
export const paragraphs = (items) => items.map((item) => {
  const created = element("p", item.text ?? item);
  created.classList.toggle("caution", isCaution(item));
  return created;
});

/** A command with a button that copies it alone. */
export function commandLine(command, label = "") {
  const code = element("code", command);
  const copy = withClass("quiet", button("Copy", () => {
    // A page that is served without TLS has no navigator.clipboard. If the browser refuses, the command stays selected.
    getSelection().selectAllChildren(code);
    if (document.execCommand("copy")) {
      getSelection().removeAllRanges();
      copy.textContent = "Copied";
    }
  }));
  copy.addEventListener("blur", () => { copy.textContent = "Copy"; });
  return withClass("command", element("div", ...(label ? [element("small", label)] : []), code, copy));
}

/** A command follows its preview. */
const commandLines = ({command, preview}) => (preview && preview !== command
  ? [commandLine(preview, "Preview"), commandLine(command, "Act")]
  : [commandLine(command)]);

/**
 * The texts have the cost of the commands, so they come first.
 *
 * @param commands each is {command, preview}
 * @param buttonsFor returns the buttons that do the same as a command
 */
export const step = (texts, commands, buttonsFor = () => []) => element("li", ...paragraphs(texts),
  ...groups(commands, ({command}) => command).flatMap(([first]) => [...buttonsFor(first), ...commandLines(first)]));

/** A heading with its list; nothing if the list is empty. */
export const headedList = (heading, texts) => (texts.length > 0 ? [element("h3", heading), element("ul", ...texts.map((text) => element("li", text)))] : []);

/** The server does not have the manual. */
export const link = (section) => element("p", `More: ${section}, in the full release, which also has audit and inspect`);

/** What findings with the same cause and steps have in common. */
export function explanation(same, details, buttonsFor) {
  const commands = (index) => same.map((found) => ({...found.steps[index], topics: found.topics})).filter(({command}) => command);
  return [...paragraphs(details),
    element("ul", ...same[0].steps.map((each, index) => step(each.paragraphs, commands(index), buttonsFor))),
    ...[...new Set(same.map((found) => found.section))].map(link)];
}

export const resultOf = ({findings, incomplete}) => checkResult(findings.length, incomplete);

/** Lists of the items with equal keys, in the order of their first items. */
export function groups(items, key) {
  const byKey = new Map();
  for (const item of items) {
    const text = JSON.stringify(key(item));
    byKey.set(text, [...(byKey.get(text) ?? []), item]);
  }
  return [...byKey.values()];
}
