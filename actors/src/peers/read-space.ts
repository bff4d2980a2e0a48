// The records that a broker holds for its fetches. They stay in the arena where a partition has put them, so that they
// cost no garbage collection and no copy; but slow consumers must not fill it.
import type { Block, Memory } from '@actorlog/runtime'
import type { PartitionFetched } from '../protocols/partition-protocol.ts'

/** Held for all consumers together; beyond it their records are copied to the heap. */
const READ_BYTES_MAX = 16 * 1024 * 1024

const NO_BYTES = new Uint8Array(0)

/** A partition's reply that is kept beyond its message. */
export interface HeldRead extends PartitionFetched {
  records: readonly Uint8Array[]
  region?: PartitionFetched['region']
  /** The memory or the region of the records: each block is released once. */
  blocks?: readonly Block[]
}

/** Holds blocks, and counts them until their last holder has released them. */
export class ReadSpace {
  #leftBytes = READ_BYTES_MAX

  /** Makes the records of a reply outlive its message. Those for followers are passed on at once, and do not count. */
  hold(read: HeldRead, arena: Memory, isForFollower: boolean): void {
    const { region } = read
    if (region !== undefined)
      read.blocks = [
        { bytes: NO_BYTES, retain: () => region.retain(), release: () => region.release() },
      ]
    if (read.isLent !== true || read.records.length === 0) return
    const blocks: Block[] = []
    read.blocks = blocks
    const records: Uint8Array[] = []
    for (const view of read.records) {
      const block = arena.blockOf(view)
      const isCopied = block !== undefined && !isForFollower && view.length > this.#leftBytes
      records.push(isCopied ? Buffer.from(view) : view)
      if (block === undefined || isCopied) continue
      block.retain()
      if (!isForFollower) this.#leftBytes -= view.length
      blocks.push(isForFollower ? block : new CountedBlock(this, block, view))
    }
    read.records = records
  }

  /** A block of that size was released by its last holder. */
  released(sizeBytes: number): void {
    this.#leftBytes += sizeBytes
  }
}

class CountedBlock implements Block {
  readonly bytes: Uint8Array
  readonly #space: ReadSpace
  readonly #block: Block
  #holders = 1

  constructor(space: ReadSpace, block: Block, bytes: Uint8Array) {
    this.bytes = bytes
    this.#space = space
    this.#block = block
  }

  retain(): void {
    this.#holders++
    this.#block.retain()
  }

  release(): void {
    if (--this.#holders === 0) this.#space.released(this.bytes.length)
    this.#block.release()
  }
}
