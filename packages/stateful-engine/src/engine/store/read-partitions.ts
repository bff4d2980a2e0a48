// Reads the partitions of a changelog side by side, since one after another they would cost several round trips each.
// Large partitions do not fit into memory together. Those are given up, and read again in a later turn.
import { onAbort } from '@actorlog/client'

/** What the reading of one partition gets. */
export interface PartitionRead {
  readonly partition: number
  /** Also aborts when the partition is given up for this turn. */
  readonly signal: AbortSignal | undefined
  /** Says how much memory the result takes so far. */
  resize(sizeBytes: number): void
}

/** How many partitions are read at once at most. */
const PARTITIONS_MAX = 32
/** The results of several partitions take at most so much. A single result has its own limit. */
const SIZE_BYTES_MAX = 32 * 1024 * 1024
const GIVEN_UP = Symbol('given up')

/** Gives the results in the order of the partitions. Nothing is being read while the caller has a result. */
export async function* readPartitions<Result>(
  partitions: readonly number[],
  signal: AbortSignal | undefined,
  read: (each: PartitionRead) => Promise<Result>,
): AsyncGenerator<Result> {
  for (let [done, count] = [0, PARTITIONS_MAX]; done < partitions.length;) {
    signal?.throwIfAborted()
    const { results, sizeBytes } = await readTogether(
      partitions.slice(done, done + count),
      signal,
      read,
    )
    done += results.length
    const fitting = Math.floor((results.length * SIZE_BYTES_MAX) / Math.max(1, sizeBytes))
    count = Math.min(PARTITIONS_MAX, Math.max(1, fitting))
    // Shifted, so that a result can be collected once the caller is done with it.
    for (let next = results.shift(); next !== undefined; next = results.shift()) yield next.result
  }
}

/** The results of as many of the first partitions as fit, and at least of one. */
async function readTogether<Result>(
  partitions: readonly number[],
  signal: AbortSignal | undefined,
  read: (each: PartitionRead) => Promise<Result>,
): Promise<{ results: { result: Result }[]; sizeBytes: number }> {
  const reads = partitions.map((partition) => {
    const results: { result: Result }[] = []
    return { partition, sizeBytes: 0, results, ended: new AbortController() }
  })
  const kept = [...reads]
  let sizeBytes = 0
  const endAll = (reason: unknown): void => {
    for (const { ended } of reads) ended.abort(reason)
  }
  const run = async (each: (typeof reads)[number]): Promise<void> => {
    const { partition, ended } = each
    const resize = (now: number): void => {
      if (ended.signal.aborted) return
      sizeBytes += now - each.sizeBytes
      each.sizeBytes = now
      while (sizeBytes > SIZE_BYTES_MAX && kept.length > 1)
        for (const last of kept.splice(-1)) {
          sizeBytes -= last.sizeBytes
          last.results.length = 0
          last.ended.abort(GIVEN_UP)
        }
    }
    try {
      const result = await read({ partition, signal: ended.signal, resize })
      if (ended.signal.reason !== GIVEN_UP) each.results.push({ result })
    } catch (error) {
      if (ended.signal.reason !== GIVEN_UP) throw error
    }
  }
  const unlisten = onAbort(signal, () => endAll(signal?.reason))
  try {
    await Promise.all(reads.map(run))
  } catch (error) {
    endAll(error)
    throw error
  } finally {
    unlisten()
  }
  return { results: kept.flatMap(({ results }) => results.splice(0)), sizeBytes }
}

/** About what V8 needs for an entry of a map, beside its text. */
const ENTRY_BYTES = 100

/** The entries that the reading of a partition keeps, of which it tells the size. */
export class KeptEntries<Value> {
  readonly values: Map<string, Value> = new Map()
  readonly #read: Pick<PartitionRead, 'resize'>
  readonly #lengthOf: (value: Value) => number
  #sizeBytes = 0

  constructor(read: Pick<PartitionRead, 'resize'>, lengthOf: (value: Value) => number) {
    this.#read = read
    this.#lengthOf = lengthOf
  }

  /** Undefined deletes the key. */
  set(key: string, value: Value | undefined): void {
    const sizeOf = (it: Value | undefined): number =>
      it === undefined ? 0 : ENTRY_BYTES + key.length + this.#lengthOf(it)
    this.#sizeBytes += sizeOf(value) - sizeOf(this.values.get(key))
    if (value === undefined) this.values.delete(key)
    else this.values.set(key, value)
    this.#read.resize(this.#sizeBytes)
  }
}
