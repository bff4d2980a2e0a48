// The reads for one Fetch request: which partitions, in which order, and the results. Partitions are read in waves, to
// respect the request's byte limit without reading in vain.
import type { FetchRequest } from '@actorlog/protocol/client'
import type { FetchRead, FetchTarget } from '@actorlog/replication'
import type { PartitionFetch } from '../protocols/partition-protocol.ts'
import type { HeldRead } from './read-space.ts'

/** The request, and its limits. */
export interface FetchPlanOptions {
  readonly apiVersion: number
  readonly replicaId: number
  readonly brokerEpoch: number
  readonly minBytes: number
  readonly readCommitted: boolean
  /** The consumer's rack, if its version supports reading from followers. */
  readonly rack: string | undefined
  /** The request has a session, which need not read a partition again that it has read to the end. */
  readonly watchesEnd: boolean
  readonly maxBytes: number
  /** The response must name every partition, even those without room for records; else they wait for the next one. */
  readonly mustNameAll: boolean
  /** The memory of the results is held: `abandon` releases it, or the recipient does. */
  readonly borrows: boolean
  readonly regionBytesMin?: number | undefined
}

/** A partition that was read, and the result. */
export interface PartitionRead extends FetchRead {
  readonly found: HeldRead
}

/** The progress of the reads for one request. */
export class FetchPlan {
  readonly #targets: readonly FetchTarget[]
  readonly #options: FetchPlanOptions
  readonly #reads: PartitionRead[]
  readonly #regionBytesMin: number | undefined
  #next = 0
  #bytesLeft: number
  #sizeBytes = 0

  /** `reads` are earlier results without records that are still valid. */
  constructor(
    targets: readonly FetchTarget[],
    options: FetchPlanOptions,
    reads: readonly PartitionRead[] = [],
  ) {
    this.#targets = targets
    this.#options = options
    this.#reads = [...reads]
    this.#bytesLeft = options.maxBytes
    const { regionBytesMin } = options
    this.#regionBytesMin =
      regionBytesMin && regionBytesMin * Math.min(targets.length, REGION_FACTOR_MAX)
  }

  get isRead(): boolean {
    if (this.#next >= this.#targets.length) return true
    return this.#next > 0 && this.#bytesLeft <= 0 && !this.#options.mustNameAll
  }

  /** The results, in order of arrival. */
  get reads(): readonly PartitionRead[] {
    return this.#reads
  }

  /** The partitions to read next: as many as are certain to fit by their own limits, at least one. */
  nextWave(): FetchTarget[] {
    const wave: FetchTarget[] = []
    const isFull = this.#bytesLeft <= 0
    let bytes = this.#bytesLeft
    while (this.#next < this.#targets.length && (wave.length === 0 || bytes > 0 || isFull)) {
      const target = this.#targets[this.#next++] as FetchTarget
      bytes -= target.want.partitionMaxBytes
      wave.push(target)
    }
    return wave
  }

  /** The most that a partition may add to the response now. */
  maxBytesOf(want: FetchTarget['want']): number {
    return Math.max(0, Math.min(want.partitionMaxBytes, this.#bytesLeft))
  }

  ask({ want }: FetchTarget): { readonly type: 'fetch' } & PartitionFetch {
    const { replicaId, brokerEpoch, minBytes, readCommitted, rack } = this.#options
    return {
      type: 'fetch',
      replicaId,
      brokerEpoch,
      currentLeaderEpoch: want.currentLeaderEpoch,
      fetchOffset: want.fetchOffset,
      lastFetchedEpoch: want.lastFetchedEpoch,
      logStartOffset: want.logStartOffset,
      maxBytes: this.maxBytesOf(want),
      // The first batch of the first partition that has any is returned whatever the limits say (KIP-74).
      minOneBatch: this.#sizeBytes === 0,
      minBytes,
      watchesEnd: this.#options.watchesEnd,
      readCommitted,
      rack,
      borrows: this.#options.borrows,
      regionBytesMin: this.#regionBytesMin,
    }
  }

  /** Keeps a result; within a wave, only the first may exceed the limits. */
  take(target: FetchTarget, result: HeldRead): void {
    const bytesMax = Math.min(this.#bytesLeft, target.want.partitionMaxBytes)
    const isTooMuch = this.#sizeBytes > 0 && result.sizeBytes > bytesMax
    if (isTooMuch) release(result)
    const found = isTooMuch ? { ...result, ...WITHHELD } : result
    this.#reads.push({ target, found })
    this.#sizeBytes += found.sizeBytes
    this.#bytesLeft = Math.max(0, this.#bytesLeft - found.sizeBytes)
  }

  /** Releases all results: the response will not contain them. */
  abandon(): void {
    for (const { found } of this.#reads) release(found)
  }

  /** A plan that replaces this one and keeps empty results of partitions that have not changed. */
  again(changed: ReadonlySet<FetchTarget>): FetchPlan {
    const kept = new Map<FetchTarget, PartitionRead>()
    for (const read of this.#reads) {
      if (read.found.sizeBytes > 0) release(read.found)
      else if (!changed.has(read.target)) kept.set(read.target, read)
    }
    const all = new Set([...this.#reads.map(({ target }) => target), ...this.#targets])
    const targets = [...all].filter((target) => !kept.has(target))
    return new FetchPlan(targets, this.#options, [...kept.values()])
  }
}

/** The response does not contain the result, or has been sent. */
export function release({ blocks = [] }: HeldRead): void {
  for (const block of blocks) block.release()
}

const WITHHELD = { isWithheld: true, records: [], region: undefined, sizeBytes: 0, blocks: [] }
/** Each region takes system calls of its own, but all copies share one: the more partitions, the larger it must be. */
const REGION_FACTOR_MAX = 32

/** Followers name themselves in a tagged struct from v15 on. */
export function replicaIdOf(request: FetchRequest, apiVersion: number): number {
  return apiVersion >= 15 ? request.replicaState.replicaId : request.replicaId
}
