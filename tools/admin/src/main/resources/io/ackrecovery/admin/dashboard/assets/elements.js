// Changes elements only where they differ, so that a redraw keeps the focus and the selection.

export const byId = (id) => document.getElementById(id);

export function setText(element, text) {
  if (element.textContent !== text) {
    element.textContent = text;
  }
}

/** Hides the element if the text is empty. */
export function showText(element, text) {
  setText(element, text);
  element.hidden = text === "";
}

const drawn = new WeakMap();

/** @param create returns the child for an item, which must be JSON */
export function setChildren(element, items, create) {
  const text = JSON.stringify(items);
  if (drawn.get(element) !== text) {
    drawn.set(element, text);
    element.replaceChildren(...items.map((each) => create(each)));
  }
}

const CONTROLS = "summary, button";

const withoutTimes = (text = "") => text.replace(/(\d+ (h|min|s)\b ?)+|\d{4}-\d\d-\d\dT[\d:.]+Z/g, "");

const hasSelection = (element) => !getSelection().isCollapsed && element.contains(getSelection().anchorNode);

/** Replaces the children if their text differs, but keeps selected text while only times change. The focus stays at the control with the same number. */
export function redraw(element, children) {
  const text = children.map((child) => child.textContent).join("\n");
  if (drawn.get(element) !== text && !(hasSelection(element) && withoutTimes(drawn.get(element)) === withoutTimes(text))) {
    drawn.set(element, text);
    const focused = [...element.querySelectorAll(CONTROLS)].indexOf(document.activeElement);
    element.replaceChildren(...children);
    element.querySelectorAll(CONTROLS)[focused]?.focus({preventScroll: true});
  }
}

const isUsable = (element) => element && element !== document.body && !element.disabled && element.getClientRects().length > 0;

/** If the element with the focus is gone, hidden or disabled, moves the focus to the first candidate that is not. */
export function keepFocus(...candidates) {
  if (!isUsable(document.activeElement)) {
    candidates.find(isUsable)?.focus({preventScroll: true});
  }
}
