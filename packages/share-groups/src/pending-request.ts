// One ShareFetch or ShareAcknowledge from its arrival to its response: what it still waits for, and what it has so far.
import type { Uuid } from '@actorlog/bytes'
import { errorCodes } from '@actorlog/protocol'
import type {
  ShareFetchResponseInput,
  ShareFetchResponsePartitionDataInput,
} from '@actorlog/protocol/client'
import type { ShareBroker } from './leader-effects.ts'
import { viewsOf } from './log-batches.ts'
import type { AcquiredRecords, Acquisition, ShareError } from './share-partition.ts'
import { partitionId, type ShareSession, type TopicIdPartition } from './share-sessions.ts'

/** The limits of a fetch. */
export interface FetchLimits {
  readonly maxRecords: number
  readonly maxBytes: number
  readonly minBytes: number
  readonly batchSize: number
  readonly isStrict: boolean
}

interface PartitionResult extends TopicIdPartition {
  error: ShareError
  acknowledgeError: ShareError
  records: readonly Uint8Array[]
  acquiredRecords: readonly AcquiredRecords[]
}

export const NO_ERROR: ShareError = { errorCode: errorCodes.NONE, errorMessage: null }

/** What Kafka sends where the leader has not changed. */
const NO_LEADER_HINT = { leaderId: 0, leaderEpoch: 0 }

/** The response to a request that fails as a whole. */
export function errorResponse({ errorCode, errorMessage }: ShareError): ShareFetchResponseInput {
  return {
    throttleTimeMs: 0,
    errorCode,
    errorMessage,
    acquisitionLockTimeoutMs: 0,
    responses: [],
    nodeEndpoints: [],
  }
}

/** A request in progress. */
export class PendingRequest<Waiter> {
  /** Undefined if the member may read every topic. */
  mayRead: ((topicId: Uuid) => boolean) | undefined
  readonly waiter: Waiter
  readonly session: ShareSession
  readonly limits: FetchLimits
  /** Whether it may still acquire records. */
  isFetching = false
  /** Its maximum wait is over, or enough bytes were found: it takes what there is and waits for nothing more. */
  isDue = false
  /** A read of the log is in flight for it. */
  isReading = false
  /** Partitions whose acknowledgements are being written. */
  writesAwaited = 0
  /** Partitions to try, by `partitionId`, in order. */
  readonly candidates: Set<string> = new Set()
  /** Bytes found but not acquired, by `partitionId`, while there are fewer than `minBytes`. */
  readonly bytesFound: Map<string, number> = new Map()
  recordsLeft: number
  bytesLeft: number
  readonly #results = new Map<string, PartitionResult>()

  constructor(waiter: Waiter, session: ShareSession, limits: FetchLimits) {
    this.waiter = waiter
    this.session = session
    this.limits = limits
    this.recordsLeft = limits.maxRecords
    this.bytesLeft = limits.maxBytes
  }

  get hasRecords(): boolean {
    return this.recordsLeft < this.limits.maxRecords
  }

  /** Stops waiting for more bytes. */
  becomeDue(): void {
    this.isDue = true
    for (const id of this.bytesFound.keys()) this.candidates.add(id)
    this.bytesFound.clear()
  }

  /** Whether this partition has already given records or an error. */
  isDoneWith(id: string): boolean {
    const result = this.#results.get(id)
    return result !== undefined && (result.records.length > 0 || result.error !== NO_ERROR)
  }

  acquired(partition: TopicIdPartition, { acquiredRecords, count, batches }: Acquisition): void {
    const result = this.#resultOf(partition)
    result.acquiredRecords = acquiredRecords
    result.records = viewsOf(batches)
    this.recordsLeft -= count
    for (const view of result.records) this.bytesLeft -= view.length
    this.becomeDue()
  }

  fetchFailed(partition: TopicIdPartition, error: ShareError): void {
    this.#resultOf(partition).error = error
  }

  acknowledged(partition: TopicIdPartition, error: ShareError): void {
    this.#resultOf(partition).acknowledgeError = error
  }

  /** Lists the session's partitions that the member has no current news of. */
  endFetch(): void {
    this.isFetching = false
    for (const [id, partition] of this.session.partitions) {
      if (partition.mustRespond) this.#resultOf(partition)
      partition.mustRespond = (this.#results.get(id)?.error ?? NO_ERROR) !== NO_ERROR
    }
  }

  response(broker: ShareBroker): ShareFetchResponseInput {
    const topics = new Map<Uuid, ShareFetchResponsePartitionDataInput[]>()
    for (const result of this.#results.values()) {
      const { topicId, partition, error, acknowledgeError } = result
      const hasMoved = isLeaderError(error) || isLeaderError(acknowledgeError)
      const partitions = topics.get(topicId) ?? []
      topics.set(topicId, partitions)
      partitions.push({
        partitionIndex: partition,
        errorCode: error.errorCode,
        errorMessage: error.errorMessage,
        acknowledgeErrorCode: acknowledgeError.errorCode,
        acknowledgeErrorMessage: acknowledgeError.errorMessage,
        currentLeader: hasMoved ? broker.leadership(topicId, partition) : NO_LEADER_HINT,
        records: result.records,
        acquiredRecords: result.acquiredRecords,
      })
    }
    return {
      ...errorResponse(NO_ERROR),
      acquisitionLockTimeoutMs: broker.settings(this.session.groupId).lockDurationMs,
      responses: Array.from(topics, ([topicId, partitions]) => ({ topicId, partitions })),
    }
  }

  #resultOf({ topicId, partition }: TopicIdPartition): PartitionResult {
    const id = partitionId({ topicId, partition })
    let result = this.#results.get(id)
    if (result === undefined) {
      result = {
        topicId,
        partition,
        error: NO_ERROR,
        acknowledgeError: NO_ERROR,
        records: [],
        acquiredRecords: [],
      }
      this.#results.set(id, result)
    }
    return result
  }
}

function isLeaderError({ errorCode }: ShareError): boolean {
  return (
    errorCode === errorCodes.NOT_LEADER_OR_FOLLOWER || errorCode === errorCodes.FENCED_LEADER_EPOCH
  )
}
