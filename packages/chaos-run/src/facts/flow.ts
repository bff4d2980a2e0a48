// Concludes from what stands still while an application is frozen which application writes each output, and which one
// comes before it.

/** An application, and the outputs that got nothing while it was frozen. */
export interface Frozen {
  readonly name: string
  readonly stopped: readonly string[]
}

/** Who writes what. */
export interface Flow {
  writerOf(output: string): string | undefined
  /** The nearest application without which this one has no output. */
  predecessorOf(name: string): string | undefined
}

/**
 * An application stops every output that a later one stops. So the writer of an output is the application that stops
 * it and the fewest others; among equals, the last in `all`. `senders` has the outputs whose writers are known.
 */
export function flowOf(all: readonly Frozen[], senders: ReadonlyMap<string, string>): Flow {
  const order = all.toSorted((a, b) => b.stopped.length - a.stopped.length)
  const writerOf = (output: string): string | undefined =>
    senders.get(output) ?? order.findLast(({ stopped }) => stopped.includes(output))?.name
  const predecessorOf = (name: string): string | undefined => {
    const at = order.findIndex((each) => each.name === name)
    const isOwn = (output: string): boolean => writerOf(output) === name
    return order.slice(0, at).findLast(({ stopped }) => stopped.some(isOwn))?.name
  }
  return { writerOf, predecessorOf }
}
