// Turns a lag in records into one in seconds, by remembering when scrapes saw each partition's end move.

const POINTS_MAX = 64

interface Point {
  readonly end: bigint
  readonly at: number
}

/** When the ends of partitions were first seen. */
export class LagClock {
  #points = new Map<string, readonly Point[]>()

  /** Partitions that are left out are forgotten. */
  record(ends: ReadonlyMap<string, bigint>, at: number): void {
    const next = new Map<string, readonly Point[]>()
    for (const [name, end] of ends) {
      const before = this.#points.get(name) ?? []
      const last = before.at(-1)?.end ?? -1n
      // An end that went back belongs to a topic that was made anew.
      const points = end === last ? before : [...(end > last ? before : []), { end, at }]
      // Thinning keeps the old points, which are the ones that a group far behind needs.
      next.set(
        name,
        points.length > POINTS_MAX ? points.filter((_, index) => index % 2 === 0) : points,
      )
    }
    this.#points = next
  }

  /** At least this long has the record at `offset` existed; 0 if it does not yet. */
  secondsBehind(name: string, offset: bigint, now: number): number {
    const first = this.#points.get(name)?.find(({ end }) => end > offset)
    return first === undefined ? 0 : (now - first.at) / 1000
  }
}
