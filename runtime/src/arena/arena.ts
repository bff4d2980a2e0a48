// The owner's side of an arena: allocates blocks, lends them to other threads, and reclaims them once every holder
// here and every reader elsewhere is done. Only the owner allocates and frees, so there is no lock.
//
//   allocate ──▶ held here ──▶ lent to readers ──▶ all released, all leases ended ──▶ free
import { assert } from '@actorlog/assert'
import type { ArenaMemory } from './arena-memory.ts'
import type { Block } from './block.ts'
import { EXTENT_ALIGN_BYTES, Extents, firstAtLeast } from './extents.ts'

// Lent blocks checked per allocation, so that reclaiming never causes a long pause.
const SWEEP_PER_ALLOCATION = 16
// A smaller block, as a share of the usual part, never goes to the reserve: one that stayed there would split it.
const RESERVE_SHARE_MIN = 1 / 16

/** One thread's own arena. */
export class Arena {
  readonly memory: ArenaMemory
  /** The size of the usual part, which `#extents` hands out. */
  readonly #usualBytes: number
  readonly #extents: Extents
  readonly #reserve: Extents
  // Live blocks by address, for `blockOf`.
  readonly #starts: number[] = []
  readonly #blocks: OwnBlock[] = []
  readonly #freeSlots: number[]
  readonly #lent: OwnBlock[] = []
  // Leases granted so far, in the layout of `memory.ended`.
  readonly #given: Int32Array
  #sweepFrom = 0

  constructor(memory: ArenaMemory) {
    this.memory = memory
    this.#usualBytes = memory.bytes.byteLength - memory.reserveBytes
    this.#extents = new Extents(this.#usualBytes)
    this.#reserve = new Extents(memory.reserveBytes, this.#usualBytes)
    this.#freeSlots = Array.from({ length: memory.blocksMax }, (_, i) => memory.blocksMax - 1 - i)
    // Starts at 0 like `ended`, since this memory is new.
    this.#given = new Int32Array(memory.ended.length)
  }

  /** Bytes neither held nor lent, without the reserve. */
  get freeBytes(): number {
    return this.#extents.freeBytes
  }

  /** The number of live blocks. */
  get blockCount(): number {
    return this.#blocks.length
  }

  /** The number of blocks that other threads may still hold. */
  get lentCount(): number {
    return this.#lent.length
  }

  /**
   * A block held by the caller, or undefined if the arena is full: then apply backpressure. With `shareMax` below 1 it
   * also fails if more than that share of the arena would be in use, and it leaves the reserve alone.
   */
  allocate(sizeBytes: number, shareMax = 1): Block | undefined {
    assert(sizeBytes > 0, 'a block has at least one byte', { sizeBytes })
    this.#sweep(SWEEP_PER_ALLOCATION)
    const reservedBytes = align(sizeBytes)
    let start = this.#take(reservedBytes, shareMax)
    if (start < 0) {
      this.#sweep(this.#lent.length)
      start = this.#take(reservedBytes, shareMax)
    }
    if (start < 0 && shareMax === 1) start = this.#takeFromReserve(reservedBytes)
    if (start < 0) return undefined
    const slot = this.#freeSlots.pop() as number
    const bytes = Buffer.from(this.memory.bytes, start, sizeBytes)
    const block = new OwnBlock(this, { slot, start, reservedBytes }, bytes)
    const at = firstAtLeast(this.#starts, start)
    this.#starts.splice(at, 0, start)
    this.#blocks.splice(at, 0, block)
    return block
  }

  /** The live block that contains `view`; undefined if the view lies elsewhere. */
  blockOf(view: Uint8Array): Block | undefined {
    return this.#find(view)
  }

  /** Lends the block of `view` to another thread and returns its slot; -1 if `view` is not in this arena. */
  lend(view: Uint8Array, reader: number): number {
    const block = this.#find(view)
    if (block === undefined) return -1
    const word = reader * this.memory.blocksMax + block.slot
    assert(word < this.#given.length, 'readers are below readersMax', { reader })
    this.#given[word] = (this.#given[word] as number) + 1
    if (block.readers === 0) this.#lent.push(block)
    block.readers |= 1 << reader
    return block.slot
  }

  /** Revokes a lease that was granted but never sent. */
  unlend(slot: number, reader: number): void {
    const word = reader * this.memory.blocksMax + slot
    this.#given[word] = (this.#given[word] as number) - 1
  }

  /** Ends all leases of a dead thread and reclaims blocks without other holders. */
  endLeasesOf(reader: number): void {
    for (const block of this.#lent) {
      const word = reader * this.memory.blocksMax + block.slot
      this.#given[word] = Atomics.load(this.memory.ended, word)
    }
    this.#sweep(this.#lent.length)
  }

  /** Checks all lent blocks now; allocations check only a few at a time. */
  sweep(): void {
    this.#sweep(this.#lent.length)
  }

  /** Frees a block without holders; called by its last release. */
  free(block: OwnBlock): void {
    if (block.readers !== 0) return
    const at = firstAtLeast(this.#starts, block.start)
    assert(this.#blocks[at] === block, 'a block is freed once')
    this.#starts.splice(at, 1)
    this.#blocks.splice(at, 1)
    this.#freeSlots.push(block.slot)
    const extents = block.start < this.#usualBytes ? this.#extents : this.#reserve
    extents.give(block.start, block.reservedBytes)
  }

  /** The start of a range in the usual part; -1 if there is none, or no slot. */
  #take(sizeBytes: number, shareMax: number): number {
    const keptBytes = this.#usualBytes * (1 - shareMax)
    const hasRoom = this.#freeSlots.length > 0 && this.freeBytes - sizeBytes >= keptBytes
    return hasRoom ? this.#extents.take(sizeBytes) : -1
  }

  #takeFromReserve(sizeBytes: number): number {
    const isLarge = sizeBytes >= this.#usualBytes * RESERVE_SHARE_MIN
    return isLarge && this.#freeSlots.length > 0 ? this.#reserve.take(sizeBytes) : -1
  }

  #find(view: Uint8Array): OwnBlock | undefined {
    if (view.buffer !== this.memory.bytes) return undefined
    const at = firstAtLeast(this.#starts, view.byteOffset + 1) - 1
    const block = this.#blocks[at]
    if (block === undefined) return undefined
    const isInside = view.byteOffset + view.length <= block.start + block.reservedBytes
    return isInside ? block : undefined
  }

  #sweep(limit: number): void {
    for (let looks = Math.min(limit, this.#lent.length); looks > 0; looks--) {
      if (this.#sweepFrom >= this.#lent.length) this.#sweepFrom = 0
      const block = this.#lent[this.#sweepFrom] as OwnBlock
      this.#endReturnedLeases(block)
      if (block.readers !== 0) {
        this.#sweepFrom++
        continue
      }
      const last = this.#lent.pop() as OwnBlock
      if (last !== block) this.#lent[this.#sweepFrom] = last
      if (block.holders === 0) this.free(block)
    }
  }

  #endReturnedLeases(block: OwnBlock): void {
    for (let readers = block.readers; readers !== 0; readers &= readers - 1) {
      const reader = 31 - Math.clz32(readers & -readers)
      const word = reader * this.memory.blocksMax + block.slot
      if (Atomics.load(this.memory.ended, word) === this.#given[word])
        block.readers &= ~(1 << reader)
    }
  }
}

interface Place {
  readonly slot: number
  readonly start: number
  readonly reservedBytes: number
}

class OwnBlock implements Block {
  readonly slot: number
  readonly start: number
  readonly reservedBytes: number
  readonly bytes: Uint8Array
  holders = 1
  /** The threads that may hold leases, one bit each. */
  readers = 0
  readonly #arena: Arena

  constructor(arena: Arena, place: Place, bytes: Uint8Array) {
    this.#arena = arena
    this.slot = place.slot
    this.start = place.start
    this.reservedBytes = place.reservedBytes
    this.bytes = bytes
  }

  retain(): void {
    assert(this.holders > 0, 'only what is held can be retained')
    this.holders++
  }

  release(): void {
    assert(this.holders > 0, 'a block is released once by each holder')
    if (--this.holders === 0) this.#arena.free(this)
  }
}

function align(sizeBytes: number): number {
  return (sizeBytes + EXTENT_ALIGN_BYTES - 1) & -EXTENT_ALIGN_BYTES
}
