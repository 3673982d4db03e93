// Keeps the table of recoveries within reach, however long the findings above it are.

import {byId} from "./elements.js";

/** The table counts as in view when it begins this far above the bottom of the window. */
const MARGIN = "0px 0px -160px 0px";

/** The Tab key continues there. */
export function jumpTo(section) {
  section.scrollIntoView();
  section.focus({preventScroll: true});
}

export function offerJumpToRecoveries() {
  const section = byId("recoveries");
  new IntersectionObserver((entries) => {
    byId("to-recoveries").hidden = entries.at(-1).isIntersecting;
  }, {rootMargin: MARGIN}).observe(section);
  byId("to-recoveries").addEventListener("click", () => jumpTo(section));
}
