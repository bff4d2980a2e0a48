// The offsets of a share partition between its start offset and the first one never read, as ranges that are split
// when only a part of one changes.
import type { Millis } from '@actorlog/io-interfaces'
import { deliveryStates, isTerminal } from './state-batches.ts'

/** Consecutive offsets in the same state. */
export interface InFlightRange {
  firstOffset: number
  lastOffset: number
  state: number
  deliveryCount: number
  /** The holder of the lock, while acquired. */
  memberId: string
  lockedUntil: Millis
  /** The state that is being written. Until the write ends, the range stays acquired and is not split. */
  nextState: number | undefined
  /** How many offsets were first acquired together with these. */
  originalSize: number
}

/** Ranges in order, without gaps, from `startOffset` up to `endOffset`. */
export class InFlightRecords {
  readonly ranges: InFlightRange[] = []
  #startOffset: number
  #endOffset: number

  constructor(startOffset: number) {
    this.#startOffset = startOffset
    this.#endOffset = startOffset
  }

  get startOffset(): number {
    return this.#startOffset
  }

  /** The offset after the last range. */
  get endOffset(): number {
    return this.#endOffset
  }

  /** The ranges that overlap these offsets, unchanged. */
  overlapping(firstOffset: number, lastOffset: number): InFlightRange[] {
    if (lastOffset < this.#startOffset) return []
    return this.ranges.slice(this.#indexOf(firstOffset), this.#indexOf(lastOffset) + 1)
  }

  /** Like `overlapping`, after splitting ranges at both ends. Offsets beyond the end are added as available. */
  isolate(firstOffset: number, lastOffset: number): InFlightRange[] {
    if (lastOffset < Math.max(firstOffset, this.#startOffset)) return []
    this.#extendTo(firstOffset - 1)
    this.#extendTo(lastOffset)
    this.splitBefore(firstOffset)
    this.splitBefore(lastOffset + 1)
    return this.overlapping(firstOffset, lastOffset)
  }

  /** Lets a range begin at `offset`. */
  splitBefore(offset: number): void {
    const index = this.#indexOf(offset)
    const range = this.ranges[index]
    if (range === undefined || range.firstOffset >= offset || range.nextState !== undefined) return
    this.ranges.splice(index + 1, 0, { ...range, firstOffset: offset })
    range.lastOffset = offset - 1
  }

  /** Extends a range over the one that follows it. */
  absorbNext(range: InFlightRange): void {
    const [next] = this.ranges.splice(this.#indexOf(range.firstOffset) + 1, 1)
    range.lastOffset = next?.lastOffset ?? range.lastOffset
  }

  /** Moves the start offset over finished ranges. */
  dropFinished(): void {
    const index = this.ranges.findIndex((range) => !isTerminal(range.state))
    this.ranges.splice(0, index < 0 ? this.ranges.length : index)
    this.#startOffset = this.ranges[0]?.firstOffset ?? this.#endOffset
  }

  /** Moves the start offset to `offset`, whatever the state of the records before it. */
  dropBefore(offset: number): void {
    if (offset <= this.#startOffset) return
    this.ranges.splice(0, this.#indexOf(offset))
    const [first] = this.ranges
    if (first !== undefined) first.firstOffset = offset
    this.#startOffset = offset
    this.#endOffset = Math.max(this.#endOffset, offset)
  }

  #extendTo(lastOffset: number): void {
    if (lastOffset < this.#endOffset) return
    this.ranges.push({
      firstOffset: this.#endOffset,
      lastOffset,
      state: deliveryStates.available,
      deliveryCount: 0,
      memberId: '',
      lockedUntil: 0,
      nextState: undefined,
      originalSize: lastOffset - this.#endOffset + 1,
    })
    this.#endOffset = lastOffset + 1
  }

  /** The first range that ends at or after `offset`; the number of ranges if there is none. */
  #indexOf(offset: number): number {
    let low = 0
    let high = this.ranges.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if ((this.ranges[middle] as InFlightRange).lastOffset < offset) low = middle + 1
      else high = middle
    }
    return low
  }
}

/** The number of offsets in a range. */
export function sizeOf(range: {
  readonly firstOffset: number
  readonly lastOffset: number
}): number {
  return range.lastOffset - range.firstOffset + 1
}
