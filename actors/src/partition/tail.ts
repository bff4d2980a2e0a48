// The newest batches of a leader, in the memory where they arrived: followers and waiting consumers are served from
// here without reading the file. A batch leaves once it is replicated, or when a slow follower holds back too much.
import type { Block } from '@actorlog/runtime'

/** Beyond it the oldest batches are dropped: later reads go to the file. */
const TAIL_BYTES_MAX = 16 * 1024 * 1024
/** The share that may lie outside the arena: thousands of partitions have a tail, and nothing else bounds the heap. */
const HEAP_BYTES_MAX = 1024 * 1024

interface TailBatch {
  readonly baseOffset: number
  readonly endOffset: number
  readonly bytes: Uint8Array
  readonly block: Block | undefined
}

/** Whole batches, one view each; valid while they are in the tail. */
export interface TailSlice {
  readonly views: readonly Uint8Array[]
  readonly sizeBytes: number
  /** The offset after the last of them; -1 without any. */
  readonly endOffset: number
}

const NOTHING: TailSlice = { views: [], sizeBytes: 0, endOffset: -1 }

/** Invariant: the batches follow one another without a gap, and the last one ends where the log ends. */
export class Tail {
  #batches: TailBatch[] = []
  #sizeBytes = 0
  #heapBytes = 0

  /** Adds a batch just written at the log's end, and holds its memory until it leaves. */
  push(baseOffset: number, endOffset: number, bytes: Uint8Array, block: Block | undefined): void {
    block?.retain()
    this.#batches.push({ baseOffset, endOffset, bytes, block })
    this.#sizeBytes += bytes.length
    if (block === undefined) this.#heapBytes += bytes.length
    while (this.#sizeBytes > TAIL_BYTES_MAX || this.#heapBytes > HEAP_BYTES_MAX) this.#drop(1)
  }

  /**
   * Batches from exactly `offset` up to the end or `upTo`, at most `maxBytes` but at least one; undefined when no batch
   * here begins at `offset`.
   */
  from(offset: number, upTo: number, maxBytes: number): TailSlice | undefined {
    const first = this.#indexOf(offset)
    if (first < 0) return undefined
    let sizeBytes = 0
    let end = -1
    const views: Uint8Array[] = []
    for (let at = first; at < this.#batches.length; at++) {
      const { bytes, endOffset } = this.#batches[at] as TailBatch
      if (endOffset > upTo || (views.length > 0 && sizeBytes + bytes.length > maxBytes)) break
      views.push(bytes)
      sizeBytes += bytes.length
      end = endOffset
    }
    return views.length === 0 ? NOTHING : { views, sizeBytes, endOffset: end }
  }

  /** Everything below `offset` is replicated. */
  dropBelow(offset: number): void {
    let count = 0
    while (
      count < this.#batches.length &&
      (this.#batches[count] as TailBatch).endOffset <= offset
    ) {
      count++
    }
    if (count > 0) this.#drop(count)
  }

  clear(): void {
    this.#drop(this.#batches.length)
  }

  #drop(count: number): void {
    for (const { bytes, block } of this.#batches.splice(0, count)) {
      this.#sizeBytes -= bytes.length
      if (block === undefined) this.#heapBytes -= bytes.length
      else block.release()
    }
  }

  #indexOf(offset: number): number {
    // The wanted batch is nearly always the last one or the one before it.
    for (let at = this.#batches.length - 1; at >= 0; at--) {
      const { baseOffset } = this.#batches[at] as TailBatch
      if (baseOffset === offset) return at
      if (baseOffset < offset) return -1
    }
    return -1
  }
}
