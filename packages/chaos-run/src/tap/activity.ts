// How many records the application fetched and sent in each second of a run.

/** The records of a span of time. */
export type Throughput = Record<'fetched' | 'sent', number>

/** Unlike the history's details, it forgets nothing. */
export class Activity {
  readonly #seconds = new Map<number, Throughput>()

  add(atMs: number, what: keyof Throughput, records: number): void {
    const second = Math.floor(atMs / 1000)
    const counts = this.#seconds.get(second) ?? { fetched: 0, sent: 0 }
    counts[what] += records
    this.#seconds.set(second, counts)
  }

  /** The sum of the seconds that the span touches; `toMs` is outside it. */
  between(fromMs: number, toMs: number): Throughput {
    const sum = { fetched: 0, sent: 0 }
    for (let second = Math.floor(fromMs / 1000); second * 1000 < toMs; second++) {
      sum.fetched += this.#seconds.get(second)?.fetched ?? 0
      sum.sent += this.#seconds.get(second)?.sent ?? 0
    }
    return sum
  }
}
