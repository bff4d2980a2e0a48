// Where the entries of one actor lie in its journal, so that a recovery reads those and not the other actors'. Pure.
//
// The spans are stored in the snapshot topic, in the transaction of an entry. The last one is stored longer than it is,
// by a multiple of the distance between the actor's writes, so only one write in many has to store them again.
//
// A journal that was copied from another cluster has no known spans. Each recovery then reads the whole partition,
// until the actor has written again.

/** The offsets from `from` up to but excluding `to`. */
type Span = [from: number, to: number]

/** All entries of the actor at or after the offset `since` lie in the spans. */
export interface StoredSpans {
  readonly topicId: string
  readonly since: number
  /** The distances between `since` and the spans' bounds, each from the one before. */
  readonly steps: readonly number[]
}

/** Reading a smaller gap costs less than another request. */
const GAP_MIN = 64
const SPANS_MAX = 128
const RESERVE_MIN = 256
const RESERVE_WRITES = 32
const UNBOUNDED = 2 ** 52

/** The spans of a running actor. */
export class EntrySpans {
  readonly #topicId: string
  #since: number
  #spans: Span[] = []
  /** What is stored covers the entries before this offset. */
  #storedTo = 0
  #lastGap = 0

  constructor(topicId: string, since: bigint) {
    this.#topicId = topicId
    this.#since = Number(since)
  }

  /** An entry that a recovery has read. */
  found(offset: bigint): void {
    this.#add(Number(offset), Number(offset) + 1)
  }

  /** Entries were written from `first` to `last`, if that is known. Returns what their transaction must store. */
  written(first: bigint, last: bigint | undefined): StoredSpans | undefined {
    const from = Math.max(Number(first), this.#since)
    const to = last === undefined ? UNBOUNDED : Number(last) + 1
    const gap = Math.max(0, from - (this.#spans.at(-1)?.[1] ?? from))
    const reserve = Math.max(RESERVE_MIN, RESERVE_WRITES * Math.min(gap, this.#lastGap))
    this.#lastGap = gap
    this.#add(from, to)
    if (to <= this.#storedTo && this.#storedTo < UNBOUNDED) return undefined
    this.#storedTo = to + reserve
    const bounds = [this.#since, ...this.#spans.flat().slice(0, -1), this.#storedTo]
    const steps = bounds.slice(1).map((bound, at) => bound - (bounds[at] ?? 0))
    return { topicId: this.#topicId, since: this.#since, steps }
  }

  /** The transaction of the last `written` may not be committed, so the next one must store the spans. */
  notStored(): void {
    this.#storedTo = 0
  }

  /** A snapshot is committed, so no recovery needs the entries before its offset. */
  dropBefore(offset: bigint): void {
    const since = Math.max(this.#since, Number(offset))
    this.#since = since
    this.#spans = this.#spans
      .filter(([, to]) => to > since)
      .map(([from, to]) => [Math.max(from, since), to])
  }

  #add(from: number, to: number): void {
    const spans = this.#spans
    const last = spans.at(-1)
    // Later entries bound those whose offsets were not reported.
    if (last !== undefined && from - last[1] < GAP_MIN) last[1] = to
    else spans.push([from, to])
    if (spans.length <= SPANS_MAX) return
    const gaps = spans.slice(1).map(([start], at) => start - (spans[at]?.[1] ?? 0))
    const at = gaps.indexOf(Math.min(...gaps))
    spans.splice(at, 2, [spans[at]?.[0] ?? from, spans[at + 1]?.[1] ?? to])
  }
}

/** For an offset, the first one from there on that may hold an entry; `end` if there is none. */
export function skipperOf({ since, steps }: StoredSpans, end: bigint): (offset: bigint) => bigint {
  let bound = BigInt(since)
  const bounds = steps.map((step) => {
    bound += BigInt(step)
    return bound
  })
  return (offset) => {
    const at = bounds.findIndex((each) => each > offset)
    const isInSpan = at % 2 === 1 || offset < since
    return isInSpan ? offset : (bounds[at] ?? end)
  }
}
