// The order of topics in the console: those of applications come first.

/** The topics of Kafka, of the schema registry, of other tools, and of entities, workflows and processors. */
const INTERNAL =
  /^_|^entity\..+\.(inbox|changelog|replies|dead-letters(-done)?)$|-(changelog|repartition|unblock|dead-letters-done)$/

export function looksInternal(topic: string): boolean {
  return INTERNAL.test(topic)
}

/** Keeps the order within each of the two parts. */
export function internalLast<Topic extends { readonly name: string }>(
  topics: readonly Topic[],
): Topic[] {
  return topics.toSorted((a, b) => Number(looksInternal(a.name)) - Number(looksInternal(b.name)))
}
