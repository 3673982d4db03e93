// The form that all findings share: the effect on users, the cause, the steps with their costs, and a link.

// A node has no topics or clients, and serves its dashboard at the root.
export const IS_BROKER = location.pathname.includes("/admin/v3/");

export function element(tag, ...children) {
  const created = document.createElement(tag);
  created.append(...children);
  return created;
}

const CAUTIONS = ["caution", "lasting_caution"];

export const caution = (text) => ({kind: "caution", text});

/** @param items strings, or paragraphs of the admin API */
export const paragraphs = (items) => items.map((item) => {
  const created = element("p", item.text ?? item);
  created.classList.toggle("caution", CAUTIONS.includes(item.kind));
  return created;
});

/** A command with a button that copies it alone. */
export function commandLine(command, label = "") {
  const code = element("code", command);
  const button = element("button", "Copy");
  button.type = "button";
  button.className = "quiet";
  button.addEventListener("click", () => {
    // A page that is served without TLS has no navigator.clipboard. If the browser refuses, the command stays selected.
    getSelection().selectAllChildren(code);
    if (document.execCommand("copy")) {
      getSelection().removeAllRanges();
      button.textContent = "Copied";
    }
  });
  button.addEventListener("blur", () => { button.textContent = "Copy"; });
  const line = element("div", ...(label ? [element("small", label)] : []), code, button);
  line.className = "command";
  return line;
}

/** A command follows its preview. */
const commandLines = ({command, preview}) => (preview && preview !== command
  ? [commandLine(preview, "Preview"), commandLine(command, "Act")]
  : [commandLine(command)]);

/**
 * The texts have the cost of the commands, so they come first.
 *
 * @param commands each is {command, preview}
 * @param buttons for a preview in the page
 */
export const step = (texts, commands, buttons = []) =>
  element("li", ...paragraphs(texts), ...buttons, ...groups(commands, ({command}) => command).flatMap(([first]) => commandLines(first)));

/** The server does not have the manual. */
export const link = (section) => element("p", `More: ${section}, in the full release, which also has audit and inspect`);

/** Lists of the items with equal keys, in the order of their first items. */
export function groups(items, key) {
  const byKey = new Map();
  for (const item of items) {
    const text = JSON.stringify(key(item));
    byKey.set(text, [...(byKey.get(text) ?? []), item]);
  }
  return [...byKey.values()];
}
