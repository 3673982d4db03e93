// The form that all findings share: the effect on users, the cause, the steps with their costs, and a link.

export const MORE = "More: ";

// A node has no topics or clients, and serves its dashboard at the root.
export const IS_BROKER = location.pathname.includes("/admin/v3/");

export function element(tag, ...children) {
  const created = document.createElement(tag);
  created.append(...children);
  return created;
}

const CAUTION = /(Lasting caution:|Caution:)(?= )/;

/** The texts that still hold after their step, and that its result repeats. */
export const lasting = (texts) => texts.filter((text) => text.startsWith("Lasting caution: "));

/** Each caution begins a paragraph, with its label in bold. */
export const paragraphs = (lines) => lines.flatMap((line) => {
  const [first, ...cautions] = line.split(CAUTION);
  const created = first === "" ? [] : [element("p", first)];
  for (let i = 0; i < cautions.length; i += 2) {
    created.push(element("p", element("b", cautions[i]), cautions[i + 1]));
  }
  return created;
});

const CONFIRMATION = / --yes$/;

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

/** A command that ends with --yes follows its preview, which is the same command without that option. */
export const commandLines = (command) => (CONFIRMATION.test(command)
  ? [commandLine(command.replace(CONFIRMATION, ""), "Preview"), commandLine(command, "Act")]
  : [commandLine(command)]);

/**
 * The text has the cost of the commands, so it comes first.
 *
 * @param buttons for a preview in the page
 */
export const step = (text, commands, buttons = []) =>
  element("li", ...paragraphs([text.replace(" Omit --yes for a preview.", "")]), ...buttons, ...[...new Set(commands)].flatMap(commandLines));

/** The server does not have the manual. */
export const link = (section) => element("p", `${MORE}${section}, in the unpacked release`);

/** Lists of the items with equal keys, in the order of their first items. */
export function groups(items, key) {
  const byKey = new Map();
  for (const item of items) {
    const text = JSON.stringify(key(item));
    byKey.set(text, [...(byKey.get(text) ?? []), item]);
  }
  return [...byKey.values()];
}
