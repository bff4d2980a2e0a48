// One share session: the fetches and acknowledgements that a member exchanges with one broker over one connection.
// It ends with its first failure, and the broker then releases its records; the consumer opens another.

import { errorCodes } from '@actorlog/protocol'
import {
  type ShareFetchResponse,
  shareAcknowledgeApi,
  shareFetchApi,
} from '@actorlog/protocol/client'
import { ActorlogError } from '../errors.ts'
import type { BrokerLink } from '../wire/broker-link.ts'
import { expectNone, refused } from '../wire/refused.ts'
import {
  AcknowledgementQueue,
  type AcknowledgeType,
  type PartitionAcknowledgements,
  partitionId,
  type SharePartition,
} from './acknowledgement-queue.ts'

const closeEpoch = -1
const largestEpoch = 0x7fff_ffff
const maxBytes = 16 * 1024 * 1024
const firstVersionWithRenew = 2
/** Acknowledgements wait this long for a fetch to take them along. */
const lingerMs = 10

/** What a session needs from its consumer. */
export interface ShareSessionOptions {
  readonly group: string
  readonly memberId: string
  readonly maxRecords: number
  /** Whether `maxRecords` cuts through record batches. */
  readonly isStrict: boolean
  readonly maxWaitMs: number
  readonly requestTimeoutMs: number
  timer(afterMs: number, due: () => void): () => void
  acknowledged(acknowledgements: PartitionAcknowledgements, error: ActorlogError | undefined): void
  /** Called once, unless the session is closed. */
  lost(error: unknown): void
}

/** A member's session with one broker. */
export class ShareSession {
  readonly #link: BrokerLink
  readonly #options: ShareSessionOptions
  /** The partitions that the broker has in the session. */
  #partitions: ReadonlyMap<string, SharePartition> = new Map()
  #epoch = 0
  #queued = new AcknowledgementQueue()
  #renewals = new AcknowledgementQueue()
  readonly #inFlight = new Set<AcknowledgementQueue>()
  #isAcknowledging = false
  #cancelLinger: (() => void) | undefined
  #error: ActorlogError | undefined

  constructor(link: BrokerLink, options: ShareSessionOptions) {
    this.#link = link
    this.#options = options
  }

  /** Why the session is over; undefined while it lasts. */
  get error(): ActorlogError | undefined {
    return this.#error
  }

  /** Fetches these partitions, and takes queued acknowledgements along. Undefined if the session has ended. */
  async fetch(
    wanted: ReadonlyMap<string, SharePartition>,
    maxWaitMs: number,
  ): Promise<ShareFetchResponse | undefined> {
    const { maxRecords, isStrict, requestTimeoutMs } = this.#options
    // A record's renewal must not be overtaken by its acknowledgement.
    const queue = this.#renewals.isEmpty ? this.#takeQueued() : new AcknowledgementQueue()
    const before = this.#partitions
    this.#partitions = wanted
    const isSame = wanted === before
    const listed = new Map(isSame ? [] : [...wanted].filter(([id]) => !before.has(id)))
    for (const [id, { partition }] of queue.partitions) listed.set(id, partition)
    const known = isSame ? listed : new Map([...before, ...listed])
    const forgotten = [...known.values()].filter(({ id }) => !wanted.has(id))
    const request = {
      ...this.#header(),
      maxWaitMs,
      minBytes: 1,
      maxBytes,
      maxRecords,
      batchSize: maxRecords,
      shareAcquireMode: isStrict ? 1 : 0,
      topics: topicsOf([...listed.values()], queue),
      forgottenTopicsData: Array.from(
        Map.groupBy(forgotten, (it) => it.topicId),
        ([topicId, its]) => ({ topicId, partitions: its.map((it) => it.partition) }),
      ),
    }
    const timeoutMs = maxWaitMs + requestTimeoutMs
    const response = await this.#exchange(
      queue,
      this.#link.call(shareFetchApi, () => request, { timeoutMs }),
    )
    const results = (response?.responses ?? []).flatMap(({ topicId, partitions }) =>
      partitions.map((it) => ({
        id: partitionId(topicId, it.partitionIndex),
        errorCode: it.acknowledgeErrorCode,
        errorMessage: it.acknowledgeErrorMessage,
      })),
    )
    this.#settle(queue, results)
    return response
  }

  acknowledge(
    partition: SharePartition,
    type: AcknowledgeType,
    firstOffset: number,
    lastOffset: number,
  ): void {
    this.#queued.add(partition, type, firstOffset, lastOffset)
    this.#cancelLinger ??= this.#options.timer(lingerMs, () => void this.#flush())
  }

  async renew(partition: SharePartition, offset: number): Promise<void> {
    const renewals = this.#renewals
    renewals.add(partition, 'renew', offset, offset)
    void this.#flush()
    await renewals.ended
    if (renewals.errors.has(partition.id)) throw renewals.errors.get(partition.id)
  }

  /** Resolves when all acknowledgements so far have succeeded or failed. */
  async commit(): Promise<void> {
    const queues = [...this.#inFlight, this.#queued].filter((queue) => !queue.isEmpty)
    void this.#flush()
    await Promise.all(queues.map((queue) => queue.ended))
  }

  /** Sends the last acknowledgements; the broker releases all other records. */
  async close(): Promise<void> {
    if (this.#error !== undefined) return
    const earlier = [...this.#inFlight].filter((queue) => !queue.isEmpty)
    const queue = this.#takeQueued()
    const closing = this.#epoch > 0 && this.#link.isOpen ? this.#send(queue, closeEpoch) : undefined
    this.#end(new ActorlogError('CLOSED', 'the share consumer is closed'))
    if (closing === undefined) this.#settle(queue, [])
    await Promise.all([closing, ...earlier.map(({ ended }) => ended)])
  }

  /** One ShareAcknowledge is in flight at a time. It does not wait for a fetch, which may be waiting for it. */
  async #flush(): Promise<void> {
    if (this.#isAcknowledging) return
    this.#isAcknowledging = true
    while (this.#error === undefined && !(this.#renewals.isEmpty && this.#queued.isEmpty)) {
      const renewals = this.#renewals
      if (renewals.isEmpty) await this.#send(this.#takeQueued())
      else {
        this.#renewals = new AcknowledgementQueue()
        await this.#send(renewals, undefined, true)
      }
    }
    this.#isAcknowledging = false
  }

  async #send(queue: AcknowledgementQueue, epoch?: number, isRenewAck = false): Promise<void> {
    const partitions = Array.from(queue.partitions.values(), (it) => it.partition)
    const header = { ...this.#header(), ...(epoch !== undefined && { shareSessionEpoch: epoch }) }
    const request = (version: number) => {
      if (isRenewAck && version < firstVersionWithRenew) {
        throw refused(errorCodes.UNSUPPORTED_VERSION, {}, 'the broker cannot renew locks')
      }
      return { ...header, isRenewAck, topics: topicsOf(partitions, queue) }
    }
    const timeoutMs = this.#options.maxWaitMs + this.#options.requestTimeoutMs
    const response = await this.#exchange(
      queue,
      this.#link.call(shareAcknowledgeApi, request, { timeoutMs }),
    )
    const results = (response?.responses ?? []).flatMap(({ topicId, partitions }) =>
      partitions.map((it) => ({ ...it, id: partitionId(topicId, it.partitionIndex) })),
    )
    this.#settle(queue, results)
  }

  #header(): { groupId: string; memberId: string; shareSessionEpoch: number } {
    const shareSessionEpoch = this.#epoch
    this.#epoch = shareSessionEpoch === largestEpoch ? 1 : shareSessionEpoch + 1
    return { groupId: this.#options.group, memberId: this.#options.memberId, shareSessionEpoch }
  }

  #takeQueued(): AcknowledgementQueue {
    const queue = this.#queued
    this.#queued = new AcknowledgementQueue()
    this.#cancelLinger?.()
    this.#cancelLinger = undefined
    return queue
  }

  async #exchange<R extends Result>(
    queue: AcknowledgementQueue,
    call: Promise<R>,
  ): Promise<R | undefined> {
    this.#inFlight.add(queue)
    try {
      const response = await call
      expectNone(response.errorCode, { group: this.#options.group }, response.errorMessage)
      return response
    } catch (cause) {
      const error =
        cause instanceof ActorlogError
          ? cause
          : new ActorlogError('INTERNAL', 'internal error in the share consumer', { cause })
      for (const id of queue.partitions.keys()) queue.errors.set(id, error)
      if (this.#error === undefined) {
        this.#end(error)
        this.#options.lost(error)
      }
      return undefined
    }
  }

  #end(error: ActorlogError): void {
    this.#error = error
    this.#settle(this.#takeQueued(), [])
    this.#settle(this.#renewals, [])
  }

  #settle(
    queue: AcknowledgementQueue,
    results: readonly (Result & { readonly id: string })[],
  ): void {
    this.#inFlight.delete(queue)
    const byId = new Map(results.map((result) => [result.id, result]))
    for (const [id, acknowledgements] of queue.partitions) {
      const { topic, partition } = acknowledgements.partition
      const { errorCode, errorMessage } = byId.get(id) ?? unanswered
      let error = queue.errors.get(id) ?? (byId.has(id) ? undefined : this.#error)
      if (errorCode !== errorCodes.NONE)
        error ??= refused(errorCode, { topic, partition }, errorMessage)
      if (error !== undefined) queue.errors.set(id, error)
      this.#options.acknowledged(acknowledgements, error)
    }
    queue.end()
  }
}

interface Result {
  readonly errorCode: number
  readonly errorMessage: string | null
}

const unanswered: Result = {
  errorCode: errorCodes.INVALID_RECORD_STATE,
  errorMessage: 'the response does not mention the partition',
}

function topicsOf(partitions: readonly SharePartition[], queue: AcknowledgementQueue) {
  return Array.from(
    Map.groupBy(partitions, (it) => it.topicId),
    ([topicId, its]) => ({
      topicId,
      partitions: its.map(({ id, partition }) => ({
        partitionIndex: partition,
        acknowledgementBatches: queue.batchesOf(id),
      })),
    }),
  )
}
