// Shows what is wrong in the Pulsar cluster.

import {stepButtons} from "./actions.js";
import {byId, redraw} from "./elements.js";
import {element, explanation, IS_BROKER, paragraphs, resultOf} from "./finding.js";
import {plural} from "./format.js";
import {request} from "./requests.js";
import {cautionsOf} from "./transaction.js";

const POLL_MILLIS = 10_000;

/** The list of hanging transactions follows the findings, and has the details of this one. */
const HANGING = "transaction_hanging";

/**
 * A count, and a headline for each finding, which opens to its details. An open finding would push the next headline out
 * of view, so only a single one is open at first. Each then stays as it was.
 */
function lines({findings, checked, incomplete}, open, page) {
  const line = (key, headline, content, isOpenAtFirst = false) => {
    const details = element("details", element("summary", ...headline), ...content);
    details.dataset.key = key;
    details.open = open.get(key) ?? isOpenAtFirst;
    return details;
  };
  const {list} = page.hanging;
  const ended = resultOf({findings, incomplete});
  if (ended === "clear") {
    // The diagnosis and the list are polled separately, so either can be the older one.
    const headline = list.length === 0 ? "Found nothing wrong in what was examined." : "Transactions hang, as listed below.";
    return [line("healthy", [element("b", headline)], paragraphs(checked))];
  }
  const below = cautionsOf(list).map(({text}) => text);
  const found = findings.map((each, index) => {
    const [cause, ...details] = each.paragraphs;
    const earlier = findings.slice(0, index).filter((other) => other.cause === each.cause);
    return line(`${each.cause} ${earlier.length}`, [element("b", each.summary), " ", cause.text],
      explanation([each], details.filter(({text}) => !below.includes(text)), stepButtons(page)), findings.length === 1 && each.cause !== HANGING);
  });
  const title = ended === "finding" ? `${plural(findings.length, "finding", "findings")} in the Pulsar cluster`
    : "Whether anything is wrong in the Pulsar cluster is not known";
  return [element("h2", title), ...found, ...paragraphs(incomplete)];
}

export class Health {
  #section = byId("health");
  #page;
  #timer = null;
  #latest = 0;
  #answer = null;

  /** @param page {access, address, hanging, recoveries} */
  constructor(page) {
    this.#page = page;
  }

  /** Asks now, and then repeatedly. */
  async poll() {
    if (!IS_BROKER) {
      return;
    }
    clearTimeout(this.#timer);
    const mine = ++this.#latest;
    const answer = await request(this.#page.access, "GET", "api/v1/diagnosis/cluster?search=false");
    if (mine === this.#latest) {
      this.#timer = setTimeout(() => this.poll(), POLL_MILLIS);
      this.#answer = answer;
      this.draw();
    }
  }

  /** Also after a change of the hanging transactions, or of the user's rights. */
  draw() {
    if (this.#answer === null) {
      return;
    }
    const {ok, status, body} = this.#answer;
    const section = this.#section;
    // The notice about the connection says what to do.
    section.hidden = status === 401 || status === 403;
    section.dataset.state = ok && resultOf(body) === "clear" && this.#page.hanging.list.length === 0 ? "healthy" : "unhealthy";
    const open = new Map([...section.querySelectorAll("details")].map((each) => [each.dataset.key, each.open]));
    redraw(section, ok ? lines(body, open, this.#page) : paragraphs([`The health of the Pulsar cluster is not known: ${body.error}`]));
  }
}
