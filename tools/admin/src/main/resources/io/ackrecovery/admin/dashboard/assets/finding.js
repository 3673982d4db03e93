// The form that all findings share: the effect on users, the cause, the steps with their costs, and a link.

export const MORE = "More: ";

// A node has no topics or clients, and serves its dashboard at the root.
export const IS_BROKER = location.pathname.includes("/admin/v3/");

export function element(tag, ...children) {
  const created = document.createElement(tag);
  created.append(...children);
  return created;
}

export const paragraphs = (lines) => lines.map((line) => element("p", line));

/** The text has the cost of the commands, so nothing comes between them. */
export const step = (text, commands) => element("li", text, ...[...new Set(commands)].map((command) => element("code", command)));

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
