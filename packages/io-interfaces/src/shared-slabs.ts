// The space of a disk in shared memory: slabs of 256 KiB, each divided into chunks of one size. The chunks in use are
// not stored here; the owner that mounts the disk reads them from the journal.
import { assert } from '@actorlog/assert'

/** The largest chunk: a whole slab. */
export const SLAB_BYTES: number = 256 * 1024
/** The smallest chunk and the unit of addresses, so that 32 bits cover more space. */
export const UNIT_BYTES = 512
const UNITS_PER_SLAB = SLAB_BYTES / UNIT_BYTES
/** V8's limit for a growable shared buffer. */
export const BUFFER_BYTES_MAX: number = 4 * 1024 ** 3
const SLABS_PER_BUFFER = BUFFER_BYTES_MAX / SLAB_BYTES
/** Buffers grow by this many slabs. */
const GROWTH_SLABS = 64

/** The position of a chunk. */
export interface Place {
  /** In units from the start of the first buffer. */
  readonly address: number
  readonly sizeBytes: number
}

/** Allocates and frees chunks of shared memory. Allocated chunks are zeroed. */
export class Slabs {
  readonly #buffers: readonly SharedArrayBuffer[]
  /** The addresses of free chunks by size; their content is arbitrary. */
  readonly #free = new Map<number, number[]>()
  readonly #freeSlabs: number[] = []
  /** The first slab this owner has not used, and the first that no owner has ever used. */
  #next: number
  readonly #cleanFrom: number

  /** `live` are the chunks in use; the first `reservedSlabs` are not managed here. */
  constructor(
    buffers: readonly SharedArrayBuffer[],
    reservedSlabs: number,
    live: readonly Place[],
  ) {
    this.#buffers = buffers
    const used = new Map<number, { sizeBytes: number; addresses: Set<number> }>()
    let next = reservedSlabs
    for (const { address, sizeBytes } of live) {
      const slab = Math.floor(address / UNITS_PER_SLAB)
      const known = used.get(slab) ?? { sizeBytes, addresses: new Set() }
      assert(known.sizeBytes === sizeBytes, 'a slab has chunks of one size', { slab, sizeBytes })
      known.addresses.add(address)
      used.set(slab, known)
      next = Math.max(next, slab + 1)
    }
    this.#next = next
    this.#cleanFrom = Math.max(next, grownSlabs(buffers))
    for (let slab = reservedSlabs; slab < next; slab++) {
      const known = used.get(slab)
      if (known === undefined) this.#freeSlabs.push(slab)
      else this.#cut(slab, known.sizeBytes, known.addresses)
    }
  }

  /** Allocates a chunk whose size is a power of two; undefined if the disk is full. */
  allocate(sizeBytes: number): Uint8Array | undefined {
    const free = this.#free.get(sizeBytes)
    const address = free?.pop()
    if (address !== undefined) return this.chunkAt({ address, sizeBytes }).fill(0)
    const used = this.#freeSlabs.pop()
    const slab = used ?? this.#nextSlab()
    if (slab === undefined) return undefined
    this.#cut(slab, sizeBytes, new Set([slab * UNITS_PER_SLAB]))
    const chunk = this.chunkAt({ address: slab * UNITS_PER_SLAB, sizeBytes })
    const isClean = used === undefined && slab >= this.#cleanFrom
    return isClean ? chunk : chunk.fill(0)
  }

  release(chunk: Uint8Array): void {
    const sizeBytes = chunk.length
    if (sizeBytes === SLAB_BYTES) this.#freeSlabs.push(this.addressOf(chunk) / UNITS_PER_SLAB)
    else this.#freeOf(sizeBytes).push(this.addressOf(chunk))
  }

  chunkAt({ address, sizeBytes }: Place): Uint8Array {
    const offset = address * UNIT_BYTES
    const buffer = this.#buffers[Math.floor(offset / BUFFER_BYTES_MAX)]
    assert(buffer !== undefined, 'a chunk lies on its disk', { address })
    return new Uint8Array(buffer, offset % BUFFER_BYTES_MAX, sizeBytes)
  }

  addressOf(chunk: Uint8Array): number {
    const buffer = this.#buffers.indexOf(chunk.buffer as SharedArrayBuffer)
    assert(buffer >= 0, 'a chunk lies on its disk')
    return (buffer * BUFFER_BYTES_MAX + chunk.byteOffset) / UNIT_BYTES
  }

  /** Marks all chunks of a slab except `taken` as free. */
  #cut(slab: number, sizeBytes: number, taken: ReadonlySet<number>): void {
    if (sizeBytes === SLAB_BYTES) return
    const free = this.#freeOf(sizeBytes)
    const first = slab * UNITS_PER_SLAB
    const step = sizeBytes / UNIT_BYTES
    for (let address = first; address < first + UNITS_PER_SLAB; address += step) {
      if (!taken.has(address)) free.push(address)
    }
  }

  #freeOf(sizeBytes: number): number[] {
    let free = this.#free.get(sizeBytes)
    if (free === undefined) {
      free = []
      this.#free.set(sizeBytes, free)
    }
    return free
  }

  #nextSlab(): number | undefined {
    const slab = this.#next
    const buffer = this.#buffers[Math.floor(slab / SLABS_PER_BUFFER)]
    if (buffer === undefined) return undefined
    const end = ((slab % SLABS_PER_BUFFER) + 1) * SLAB_BYTES
    if (end > buffer.byteLength && !hasGrown(buffer, end)) return undefined
    this.#next++
    return slab
  }
}

function hasGrown(buffer: SharedArrayBuffer, end: number): boolean {
  if (end > buffer.maxByteLength) return false
  const wanted = Math.ceil(end / (GROWTH_SLABS * SLAB_BYTES)) * GROWTH_SLABS * SLAB_BYTES
  try {
    buffer.grow(Math.min(buffer.maxByteLength, wanted))
    return true
  } catch {
    // The machine is out of memory.
    return false
  }
}

/** The number of slabs that may have been written to. */
function grownSlabs(buffers: readonly SharedArrayBuffer[]): number {
  const last = buffers.findLastIndex(({ byteLength }) => byteLength > 0)
  const bytes = buffers[last]?.byteLength ?? 0
  return Math.max(0, last) * SLABS_PER_BUFFER + Math.ceil(bytes / SLAB_BYTES)
}
