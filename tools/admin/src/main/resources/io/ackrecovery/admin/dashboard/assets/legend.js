// Shows what the counters and columns mean, also without a mouse. Their titles have the texts.

import {element} from "./finding.js";

/** Fills each legend from the elements that its data-of selects, and lets the button show them all. */
export function offerLegends(button) {
  const legends = [...document.querySelectorAll(".legend")];
  for (const legend of legends) {
    legend.append(...[...document.querySelectorAll(legend.dataset.of)]
      .map((term) => element("div", element("dt", term.textContent), element("dd", term.title))));
  }
  button.addEventListener("click", () => {
    const show = button.getAttribute("aria-pressed") !== "true";
    button.setAttribute("aria-pressed", show);
    legends.forEach((legend) => { legend.hidden = !show; });
  });
}
