// A click can put another button under the pointer, or move the focus to one. So the page ignores the second of two clicks.

/** The usual limit for a double click. */
const DOUBLE_MILLIS = 500;
const NEAR_PIXELS = 24;

/** A click by a key has no count, and no place. */
const isNear = (one, other) => (one.detail === 0 && other.detail === 0) || Math.hypot(one.clientX - other.clientX, one.clientY - other.clientY) < NEAR_PIXELS;

/** Browsers count only the clicks of a mouse reliably. */
function isSecond(click, first) {
  if (click.detail > 1) {
    return true;
  }
  // A label passes its click on to its input.
  const isPassedOn = first?.target.closest("label")?.control === click.target;
  return first !== null && click.isTrusted && click.pointerType !== "mouse" && !isPassedOn
    && click.timeStamp - first.timeStamp < DOUBLE_MILLIS && isNear(click, first);
}

function ignore(event) {
  event.preventDefault();
  event.stopImmediatePropagation();
}

/** Covers every element of the page, also those that are added later. */
export function ignoreSecondClicks() {
  let first = null;
  addEventListener("click", (click) => {
    if (isSecond(click, first)) {
      ignore(click);
    } else {
      first = click;
    }
  }, {capture: true});
  addEventListener("keydown", (press) => {
    if (press.key === "Enter" && press.repeat) {
      ignore(press);
    } else if (press.key !== "Enter" && press.key !== " ") {
      // After the Tab key, for example, the next click is deliberate.
      first = null;
    }
  }, {capture: true});
}
