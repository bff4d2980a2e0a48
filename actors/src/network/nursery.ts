// Small batches whose memory is about to be reused are moved here: into arena blocks, filled from front to back. A
// block lives until its last batch is released.
import { copyInto } from '@actorlog/bytes'
import type { Block, Memory } from '@actorlog/runtime'

/**
 * The share of the arena that arriving records may fill: followers, and all others who pass records on, need the rest.
 */
export const RECEIVING_SHARE_MAX = 0.4

const BLOCK_BYTES = 256 * 1024
/** Copies into shared memory are fast between word boundaries: batches begin at multiples of this. */
const ALIGNMENT = 8

/** Records in memory that stays valid, and the block to release; undefined when they are on the heap. */
export interface Kept {
  readonly bytes: Uint8Array
  readonly block: Block | undefined
}

/** One thread's memory for small batches. */
export class Nursery {
  readonly #arena: Memory
  #block: Block | undefined
  #used = 0

  constructor(arena: Memory) {
    this.#arena = arena
  }

  /** Copies `bytes` to memory that stays valid, held once for the caller. */
  keep(bytes: Uint8Array): Kept {
    const block = this.#roomFor(bytes.length)
    if (block === undefined) return { bytes: bytes.slice(), block: undefined }
    const target = block.bytes.subarray(this.#used, this.#used + bytes.length)
    copyInto(target, 0, bytes)
    this.#used += Math.ceil(bytes.length / ALIGNMENT) * ALIGNMENT
    block.retain()
    return { bytes: target, block }
  }

  close(): void {
    this.#block?.release()
    this.#block = undefined
  }

  #roomFor(sizeBytes: number): Block | undefined {
    if (this.#block !== undefined && this.#used + sizeBytes <= this.#block.bytes.length) {
      return this.#block
    }
    this.#block?.release()
    this.#block = this.#arena.allocate(Math.max(BLOCK_BYTES, sizeBytes), RECEIVING_SHARE_MAX)
    this.#used = 0
    return this.#block
  }
}
