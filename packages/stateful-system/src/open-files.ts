// How many files a state directory keeps open, against the limit of the process.
import { descriptorLimit, descriptorRemedy } from '@actorlog/io-node'

/** LMDB opens the data file twice and the lock file once, and `FileWatch` each of them once more. */
const FILES_PER_PARTITION = 5
/** Node's own, those of a few threads, and the connections to a small cluster. */
const OTHERS_MIN = 100
const LIMIT_AMPLE = 4096

/** Undefined if the limit is high enough. Half of it is kept for the application and for a cluster in its process. */
export function openFilesWarning(
  partitions: number,
  limit: number = descriptorLimit(),
): string | undefined {
  const files = FILES_PER_PARTITION * partitions
  const needed = files + Math.max(files, OTHERS_MIN)
  if (needed <= limit) return undefined
  const ample = Math.max(LIMIT_AMPLE, 2 ** Math.ceil(Math.log2(needed)))
  return `the hard limit of ${limit} open files (ulimit -Hn) is low for 'stateDir', which keeps ${files} open if this system gets all ${partitions} partitions: ${descriptorRemedy(ample)}`
}
