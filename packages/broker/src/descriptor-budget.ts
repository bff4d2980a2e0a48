// Shares the descriptors of the process (`ulimit -n`) between files and connections, so that neither many partitions
// nor many clients use them up. Logs beyond the budget are served too: their files are closed and reopened.
import { descriptorLimit } from '@actorlog/io-node'

/** What the threads of a cluster may keep open. */
export interface DescriptorBudget {
  /** The files of each thread. */
  readonly filesMax: number
  /** A client is turned away once the process has this many descriptors that are no log files. */
  readonly acceptsBelow: number
}

/** For locks, listings, background syncs, and threads that start. */
const SPARE = 48
const FILES_MIN = 4
const FILES_MAX = 4_096

/** The budget for `threads` users of the disk, 0 for a cluster in memory: a third of the limit goes to files. */
export function descriptorBudget(
  threads: number,
  limit: number = descriptorLimit(),
): DescriptorBudget {
  const share = Math.floor(limit / 3 / Math.max(1, threads))
  const filesMax = Math.min(FILES_MAX, Math.max(FILES_MIN, share))
  return { filesMax, acceptsBelow: limit - filesMax * threads - SPARE }
}

/** How many log files are open, in shared memory. Each thread has a place, as its files are closed when it dies. */
export function newOpenFiles(places: number): Int32Array {
  return new Int32Array(new SharedArrayBuffer(places * Int32Array.BYTES_PER_ELEMENT))
}
