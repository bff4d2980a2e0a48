// The times in which the hooks of a suite ran: before the first test, and between the tests of two `describe` blocks.
import type { History } from '@actorlog/broker'

/** An older set-up says little about a test. */
const SPANS_MAX = 100

/** Of one call of `useCluster`. The times are those of the wall clock. */
export class SetUpTimes {
  #spans: { readonly from: number; readonly to: number }[] = []
  /** Undefined while a test runs. */
  #idleSince: number | undefined = 0
  /** Of the last test. */
  #suite: unknown = Symbol('no suite')

  /** Between two tests of one suite there is only the clean-up of the first, which would mislead. */
  testBegan(suite: unknown, at: number): void {
    if (this.#idleSince !== undefined && suite !== this.#suite)
      this.#spans = [...this.#spans, { from: this.#idleSince, to: at }].slice(-SPANS_MAX)
    this.#suite = suite
    this.#idleSince = undefined
  }

  testEnded(at: number): void {
    this.#idleSince = at
  }

  /** The cluster was emptied. */
  clear(): void {
    this.#spans = []
    this.#idleSince = undefined
  }

  /** The events of these times. While no test runs, they include the time since the last test. */
  of(run: History): History {
    const isInSetUp = (at: number): boolean =>
      at >= (this.#idleSince ?? Number.POSITIVE_INFINITY) ||
      this.#spans.some(({ from, to }) => from <= at && at < to)
    const events = run.events.filter((it) => isInSetUp(it.timestamp))
    return { ...run, events, dropped: events.length > 0 ? run.dropped : 0 }
  }
}
