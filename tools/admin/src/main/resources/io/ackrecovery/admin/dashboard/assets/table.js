// The table of recoveries. It scrolls with the page, and only creates the rows that are visible.

import {setText} from "./elements.js";
import {badge, progressText, rowTexts, share, span, subscriptionName} from "./format.js";

const OVERSCAN = 6;

export class Table {
  #grid;
  #scroll;
  #spacer;
  #open;
  #rows = [];
  #shown = [];
  #selected = null;
  #height;
  #fit;
  /** The pixels of the rows that lie above the window; negative if the rows begin further down. */
  #above;

  /** @param open called with a recovery when its row is clicked or Enter is pressed */
  constructor(grid, open) {
    this.#grid = grid;
    this.#scroll = grid.querySelector(".scroll");
    this.#spacer = grid.querySelector(".spacer");
    this.#open = open;
    addEventListener("scroll", () => this.#measure(), {passive: true});
    addEventListener("resize", () => this.#measure());
    this.#scroll.addEventListener("click", (event) => this.#onClick(event));
    this.#scroll.addEventListener("keydown", (event) => this.#onKey(event));
    this.#measure();
    new ResizeObserver(() => this.#measure()).observe(document.body);
  }

  /** @param shown entries with a recovery each, in display order */
  show(shown) {
    if (shown.length !== this.#shown.length) {
      this.#grid.setAttribute("aria-rowcount", shown.length + 1);
      this.#spacer.style.height = `${shown.length * this.#height}px`;
    }
    this.#shown = shown;
    this.#draw();
  }

  /** Reading sizes forces a layout, so this only runs when they may have changed. */
  #measure() {
    this.#height = parseFloat(getComputedStyle(this.#grid).getPropertyValue("--row-height"));
    this.#spacer.style.height = `${this.#shown.length * this.#height}px`;
    this.#fit = document.documentElement.clientHeight;
    this.#above = -this.#scroll.getBoundingClientRect().top;
    this.#draw();
  }

  /** Focuses the row of a recovery or, if it has none, the row that the Tab key reaches. */
  focus(key) {
    const at = this.#shown.findIndex(({recovery}) => recovery.key === key);
    if (at >= 0) {
      this.#focus(at);
    }
    this.#rows.find(({element}) => element.tabIndex === 0)?.element.focus({preventScroll: true});
  }

  /** Updates the countdowns. */
  tick() {
    const now = performance.now();
    for (const row of this.#rows) {
      if (!row.element.hidden && row.recovery.retryAt !== null) {
        setText(row.cells.retry, countdown(row.recovery, now));
      }
    }
  }

  #draw() {
    const first = Math.max(0, Math.floor(this.#above / this.#height) - OVERSCAN);
    const fit = Math.ceil(this.#fit / this.#height) + 2 * OVERSCAN;
    const visible = this.#shown.slice(first, first + fit).map(({recovery}) => recovery);
    const count = visible.length;
    while (this.#rows.length < count) {
      this.#rows.push(this.#newRow());
    }
    const now = performance.now();
    const focusable = visible.some((recovery) => recovery.key === this.#selected) ? this.#selected : visible[0]?.key;
    this.#rows.forEach((row, i) => {
      row.element.hidden = i >= count;
      if (i < count) {
        fill(row, visible[i], first + i, this.#height, now);
      }
      row.element.tabIndex = i < count && row.recovery.key === focusable ? 0 : -1;
    });
    this.#keepFocus();
  }

  /** Moves the focus if its recovery is now in another row, or its row is gone. */
  #keepFocus() {
    if (this.#scroll.contains(document.activeElement)) {
      const row = this.#rows.find(({element}) => element.tabIndex === 0);
      if (row && (row.recovery.key === this.#selected || document.activeElement.hidden) && row.element !== document.activeElement) {
        row.element.focus({preventScroll: true});
      }
    }
  }

  #newRow() {
    const element = document.createElement("div");
    element.className = "row";
    element.setAttribute("role", "row");
    const cells = {};
    for (const name of ["state", "topic", "subscription", "address", "progress", "attempts", "retry", "gaps", "cause"]) {
      const cell = element.appendChild(document.createElement("span"));
      cell.setAttribute("role", "gridcell");
      cell.className = name;
      cells[name] = cell;
    }
    cells.badge = cells.state.appendChild(document.createElement("span"));
    cells.name = cells.topic.appendChild(document.createElement("bdi"));
    cells.name.dir = "ltr";
    cells.bar = cells.progress.appendChild(document.createElement("span"));
    cells.bar.className = "track";
    cells.fill = cells.bar.appendChild(document.createElement("span"));
    cells.done = cells.progress.appendChild(document.createElement("span"));
    const row = {element, cells, recovery: null};
    element.addEventListener("focus", () => { this.#selected = row.recovery.key; });
    this.#scroll.append(element);
    return row;
  }

  #onClick(event) {
    const row = this.#rows.find(({element}) => element.contains(event.target));
    if (row) {
      this.#selected = row.recovery.key;
      this.#open(row.recovery);
    }
  }

  #onKey(event) {
    const at = this.#shown.findIndex(({recovery}) => recovery.key === this.#selected);
    const page = Math.max(1, Math.floor(this.#fit / this.#height) - 2);
    const last = this.#shown.length - 1;
    const target = {
      ArrowDown: at + 1, ArrowUp: at - 1, PageDown: at + page, PageUp: at - page, Home: 0, End: last,
    }[event.key];
    if (target !== undefined) {
      event.preventDefault();
      this.#focus(Math.max(0, Math.min(last, target)));
    } else if (event.key === "Enter" && at >= 0) {
      event.preventDefault();
      this.#open(this.#shown[at].recovery);
    }
  }

  #focus(index) {
    this.#selected = this.#shown[index]?.recovery.key ?? null;
    const top = this.#scroll.getBoundingClientRect().top + index * this.#height;
    // The headings stay at the top of the window, and are lower than a row.
    if (top < this.#height) {
      scrollBy(0, top - this.#height);
    } else if (top + this.#height > this.#fit) {
      scrollBy(0, top + this.#height - this.#fit);
    }
    this.#measure();
  }
}

function fill(row, recovery, index, height, now) {
  const {element, cells} = row;
  row.recovery = recovery;
  const top = `translateY(${index * height}px)`;
  if (element.style.transform !== top) {
    element.style.transform = top;
    element.setAttribute("aria-rowindex", index + 2);
  }
  const texts = rowTexts(recovery);
  const {name, mark} = badge(recovery);
  if (cells.badge.dataset.phase !== name) {
    cells.badge.className = "phase";
    cells.badge.dataset.phase = name;
    element.dataset.phase = name;
    cells.badge.dataset.mark = mark;
    setText(cells.badge, texts.phase);
  }
  setText(cells.name, texts.topic);
  cells.topic.title = recovery.id;
  setText(cells.subscription, texts.subscription);
  cells.subscription.title = subscriptionName(recovery);
  setText(cells.address, texts.node);
  const done = share(recovery);
  cells.bar.hidden = done === null;
  cells.fill.style.transform = `scaleX(${done ?? 0})`;
  setText(cells.done, texts.progress);
  cells.progress.title = progressText(recovery);
  setText(cells.attempts, texts.attempts);
  setText(cells.retry, countdown(recovery, now));
  setText(cells.gaps, texts.gaps);
  setText(cells.cause, texts.cause);
  cells.cause.title = recovery.lastCause ?? "";
}

function countdown(recovery, now) {
  return recovery.retryAt === null ? "" : recovery.retryAt <= now ? "due" : span(recovery.retryAt - now);
}
