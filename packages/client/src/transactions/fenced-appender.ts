// Appends single batches under a transactional producer's id and epoch, but outside a transaction. A batch is atomic by
// itself, and a partition refuses it once it has a marker of a later epoch, as from a successor's `fenceAndMark`.
//
// The coordinator is not asked, so this fences only while the successor has the same producer id, and the partition
// remembers it. Hence appends follow a committed transaction closely, and not where the epochs of an id run out.

import { errorCodes } from '@actorlog/protocol'
import { produceApi } from '@actorlog/protocol/client'
import { BatchBuilder, RecordBatch } from '@actorlog/records'
import type { TopicPartition } from '../consumer/consumer.ts'
import { Deadline } from '../deadline.ts'
import { ActorlogError } from '../errors.ts'
import type { ProducerIdentity } from '../producer/outgoing-batch.ts'
import {
  produceRequest,
  topicIdsOf,
  type Verdict,
  verdictsOf,
} from '../producer/produce-exchange.ts'
import type { RecordParts } from '../producer/record-writer.ts'
import type { Cluster } from '../wire/cluster.ts'
import { movesLeader, refused } from '../wire/refused.ts'

/** How long after the begin of a committed transaction batches are sent. */
const leaseMs = 60_000
/** A commit leaves epoch 0 only with a new producer id, which a coordinator may forget if it fails just then. */
const epochMin = 1
/** At 32,767 a successor gets another producer id. It may use up many epochs before it writes its marker. */
const epochMax = 32_767 - 1024
const batchesPerRequest = 32
const lastVersionWithNames = 12

/** A time by both clocks: the monotonic one may stand still while the machine sleeps, and the other may be set back. */
export interface ClockReading {
  readonly now: number
  readonly timestamp: number
}

interface Waiting extends TopicPartition {
  readonly bytes: Uint8Array
  readonly leader: number
  readonly timeoutMs: number
  /** Throws if the batch may no longer be sent. */
  check(): void
  resolve(verdict: Verdict): void
  reject(error: unknown): void
}

/** The batches of all producers that share the next requests. */
const waiting = new WeakMap<Cluster, Waiting[]>()

/** Writes to one partition, in an epoch that is used for nothing else. */
export class FencedAppender {
  /** Whether the producer's next transaction needs a new epoch. That also fences a batch that is still on its way. */
  isUsed = false
  readonly #cluster: Cluster
  readonly #identity: ProducerIdentity
  readonly #confirmedAt: ClockReading
  #sequence = 0
  #isReady = true

  /** At `confirmedAt` the producer had not been fenced yet. */
  constructor(cluster: Cluster, identity: ProducerIdentity, confirmedAt: ClockReading) {
    this.#cluster = cluster
    this.#identity = identity
    this.#confirmedAt = confirmedAt
  }

  /** False during an append, and for good after one has failed. */
  get isOpen(): boolean {
    const { producerEpoch } = this.#identity
    return this.#isReady && producerEpoch >= epochMin && producerEpoch <= epochMax && this.#hasLease
  }

  get #hasLease(): boolean {
    const { clock } = this.#cluster.doors
    const { now, timestamp } = this.#confirmedAt
    return clock.now() - now < leaseMs && Math.abs(clock.timestamp() - timestamp) < leaseMs
  }

  /**
   * Resolves with the offset of the last record. After a rejection the batch may or may not be written. The partition
   * refuses it until it has the marker of the last transaction.
   */
  async append(
    { topic, partition }: TopicPartition,
    topicId: string,
    records: readonly RecordParts[],
    timeoutMs: number,
  ): Promise<bigint> {
    const cluster = this.#cluster
    if (!this.isOpen) throw notSent('the epoch takes no more batches')
    this.#isReady = false
    this.isUsed = true
    const deadline = new Deadline(cluster.doors, {}, timeoutMs)
    const bytes = this.#batchOf(records)
    const check = (): void => {
      deadline.check()
      if (!this.#hasLease) throw notSent('the last transaction is too long ago')
      if (cluster.view.topic(topic)?.id !== topicId) throw notSent(`${topic} has another id`)
    }
    const leader = cluster.view.leader(topic, partition)
    const { errorCode, errorMessage, baseOffset, currentLeader } = await deadline.race(
      () =>
        new Promise<Verdict>((resolve, reject) =>
          sendSoon(cluster, { topic, partition, bytes, leader, timeoutMs, check, resolve, reject }),
        ),
    )
    if (movesLeader(errorCode)) cluster.leaderMoved(topic, partition, currentLeader)
    if (errorCode !== errorCodes.NONE) throw refused(errorCode, { topic, partition }, errorMessage)
    this.#sequence = RecordBatch.advanceSequence(this.#sequence, records.length)
    this.#isReady = true
    return BigInt(baseOffset + records.length - 1)
  }

  #batchOf(records: readonly RecordParts[]): Uint8Array {
    const timestamp = this.#cluster.doors.clock.timestamp()
    builder.reset()
    for (const { key, value, headers } of records) builder.append(timestamp, key, value, headers)
    return builder.build({ ...this.#identity, baseSequence: this.#sequence })
  }
}

const builder = new BatchBuilder()

function sendSoon(cluster: Cluster, batch: Waiting): void {
  const batches = waiting.get(cluster)
  if (batches !== undefined) return void batches.push(batch)
  const first = [batch]
  waiting.set(cluster, first)
  cluster.doors.timer(0, () => {
    waiting.delete(cluster)
    for (const [leader, its] of Map.groupBy(first, (each) => each.leader)) {
      const request: Waiting[] = []
      for (const each of its) {
        // A response could not tell two batches of one partition apart.
        const fits =
          request.length < batchesPerRequest &&
          !request.some(
            ({ topic, partition }) => topic === each.topic && partition === each.partition,
          )
        if (fits) request.push(each)
        else sendSoon(cluster, each)
      }
      void send(cluster, leader, request)
    }
  })
}

async function send(cluster: Cluster, leader: number, batches: readonly Waiting[]): Promise<void> {
  try {
    const link = cluster.link(leader)
    if (link === undefined) throw notSent('the partition has no leader')
    const ids = topicIdsOf(batches, cluster.view)
    const timeoutMs = Math.ceil(Math.min(...batches.map((each) => each.timeoutMs)))
    const response = await link.call(
      produceApi,
      (version) => {
        // The connection may open much later.
        for (const batch of batches) batch.check()
        return produceRequest(batches, ids, { acks: -1, version, timeoutMs })
      },
      ids === undefined ? { maxVersion: lastVersionWithNames } : {},
    )
    cluster.view.applyEndpoints(response.nodeEndpoints)
    for (const [batch, verdict] of verdictsOf(batches, response, ids)) batch.resolve(verdict)
  } catch (error) {
    for (const batch of batches) batch.reject(error)
  }
}

function notSent(why: string): ActorlogError {
  return new ActorlogError('INVALID_TXN_STATE', `the batch was not sent: ${why}`)
}
