// The times that a large table drops while it is read. A new processor's first record may be of today while the table
// begins a year ago. The watermark cannot tell yet that no record will need that year, so the table drops it on
// trial. If a record does come for such a time, the table is read again. No result depends on it. Pure.

/** The times that lie between two others. */
export interface TimeSpan {
  readonly after: number
  readonly before: number
}

const NEVER = Number.NEGATIVE_INFINITY
/** The first records of other partitions are often a little older. */
const SLACK_MS = 60_000

/** One for each table of a task. Its times are those of records, and the watermark. */
export class SkippedTimes {
  /** No record in this span can be processed without reading the table again. */
  span: TimeSpan | undefined
  /** The latest time that steps may look up, without the length of their windows. */
  latest: number
  /** Where the span ended at first. */
  #firstEnd = NEVER
  /** The records of this task do go back, so each further span would cost another reading. */
  #hasFailed = false

  constructor(latest: number) {
    this.latest = latest
  }

  has(time: number): boolean {
    const { span } = this
    return span !== undefined && time > span.after && time < span.before
  }

  /** Steps may look up this time from now on. */
  allow(time: number): void {
    if (time > this.latest) this.latest = time
  }

  /** Skips the times before a waiting record, and returns true; unless `floor` has yet to pass an earlier span. */
  skipTo(time: number, floor: number): boolean {
    const before = time - SLACK_MS
    if (before <= this.latest || this.#hasFailed) return false
    if (this.span !== undefined && floor < this.span.before) return false
    this.span = { after: this.latest, before }
    this.#firstEnd = before
    return true
  }

  /** Shortens the span for a time in it. It gives up twice as much each time, so that few readings are needed. */
  keep(time: number): void {
    this.#hasFailed = true
    if (this.span !== undefined)
      this.span = { after: this.span.after, before: time - (this.#firstEnd - time) - SLACK_MS }
  }
}
