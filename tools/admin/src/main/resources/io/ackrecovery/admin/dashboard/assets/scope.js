// Whose recoveries the page shows. A balancer may pass each request to another broker, so a request for one broker names it.

export const scope = {
  /** node, cluster or brokers */
  name: "node",
  /** The broker that sends the events, if there are several brokers; otherwise null. */
  broker: null,
};

const base = (broker) => (broker === null ? "api/v1" : `api/v1/brokers/${encodeURIComponent(broker)}`);

/**
 * Yields the pages of the list of recoveries. The first page of all brokers says where each of them continues.
 *
 * @param send resolves to the answer for a URL, or throws
 * @param missing receives the nodes that do not answer
 */
export async function* pages(limit, send, missing) {
  const {name, broker} = scope;
  async function* follow(from, more, start) {
    for (let after = start; typeof after === "string"; ) {
      const page = await send(`${base(from)}/recoveries?${new URLSearchParams({limit, ...more, ...(after && {after})})}`);
      addMissing(page, missing);
      yield page;
      after = page.next;
    }
  }
  if (name !== "brokers") {
    yield* name === "node" ? follow(broker, {}, "") : follow(null, {scope: name}, "");
    return;
  }
  const {value: first} = await follow(null, {scope: name}, "").next();
  yield first;
  for (const [node, after] of Object.entries(first.next ?? {})) {
    try {
      for await (const {recoveries} of follow(node, {}, after)) {
        // The first page has the summary of all brokers.
        yield {...first, recoveries: recoveries.map((recovery) => ({...recovery, node}))};
      }
    } catch (failure) {
      missing.set(node, `${node}: ${failure.message}`);
    }
  }
}

export function recoveryUrl({id, node}, command) {
  const path = `recoveries/${encodeURIComponent(id)}${command}`;
  return scope.name === "cluster" && node ? `api/v1/${path}?${new URLSearchParams({node})}` : `${base(node ?? scope.broker)}/${path}`;
}

/** Adds a sentence for each node that is missing in this answer. */
export function addMissing(answer, missing = new Map()) {
  for (const node of answer.unresponsive ?? Object.keys(answer.missing ?? {})) {
    missing.set(node, missing.get(node) ?? answer.missing?.[node] ?? `${node} did not answer`);
  }
  return missing;
}

export function missingText(missing, max = Infinity) {
  const more = missing.size > max ? `; and ${missing.size - max} more` : "";
  return missing.size === 0 ? "" : `Incomplete: ${[...missing.values()].slice(0, max).join("; ")}${more}.`;
}
