// The shared memory of one thread's arena: its bytes, and a count of ended leases for each reader thread and block.
// Each count has one writer, the reader. The owner counts the leases it granted in private memory; a block is free
// when both counts agree. When a reader dies, the owner ends its leases alone.

/** What all threads share of one thread's arena; allocated anew for every incarnation of the owner. */
export interface ArenaMemory {
  readonly bytes: SharedArrayBuffer
  /** The size of the reserve, which is the end of `bytes`. */
  readonly reserveBytes: number
  /** `readersMax` rows of `blocksMax` words. */
  readonly ended: Int32Array
  readonly blocksMax: number
}

/** The size of an arena. */
export interface ArenaOptions {
  /** Default 64 MiB. The operating system allocates pages on first access. */
  readonly sizeBytes?: number
  /** Further memory, only for large blocks that find no room in the rest. Default 0. */
  readonly reserveBytes?: number
  /** The most blocks at a time. Default 4096. */
  readonly blocksMax?: number
  /** The number of threads that may hold leases; their indexes are below this. Default 1. */
  readonly readersMax?: number
}

export function createArenaMemory(options: ArenaOptions = {}): ArenaMemory {
  const { sizeBytes = 64 * 1024 * 1024, reserveBytes = 0 } = options
  const { blocksMax = 4096, readersMax = 1 } = options
  return {
    bytes: new SharedArrayBuffer(sizeBytes + reserveBytes),
    reserveBytes,
    ended: new Int32Array(new SharedArrayBuffer(readersMax * blocksMax * 4)),
    blocksMax,
  }
}
