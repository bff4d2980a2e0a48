// The batches of one partition, and the decision which one to send next. Pure: time and identities are arguments.
//
//   queue (retries first, by sequence; then new) ──take──▶ in flight ──settled──▶ done
//         ▲                                                    │
//         └──────────────────────── retry ◀────────────────────┘
//
// An idempotent producer's batches keep their sequence numbers through all retries. Only the lowest unresolved batch
// may be retried, so nothing is reordered. If a broker refuses the sequence of the lowest one, sequences restart under
// a higher epoch. A broker that has forgotten the producer takes any sequence for the first, so one batch's success
// proves nothing about another: before the restart, each that may be written is sent once more with its old numbers.
// In a transaction, batches that were certainly not written may be retried together.

import { assert } from '@actorlog/assert'
import type { Millis } from '@actorlog/io-interfaces'
import type { BatchBuilder } from '@actorlog/records'
import {
  type Delivery,
  type Numbering,
  OutgoingBatch,
  type OutgoingRecord,
  type ProducerIdentity,
} from './outgoing-batch.ts'
import type { Compression } from './producer.ts'

/** The broker remembers a producer's last 5 batches, so no more may be sent from an unresolved one on. */
const unresolvedMax = 5
/** After this long without an acknowledgement, expiry or retention may have made the broker forget the producer. */
const rememberedMs = 500
/** How long a broker is trusted to know a transactional producer id. Its `producer.id.expiration.ms` is a day. */
const transactionalIdKnownMs = 60_000
/** A record larger than this part of `batchBytes` gains little from company, and a broker may refuse it. */
const smallPart = 1 / 8

/** What a partition's queue needs to know about its producer. */
export interface QueueOptions {
  readonly idempotent: boolean
  readonly transactional?: boolean
  /** If not, a transaction's first batch leaves alone: a broker would find those behind it out of order. */
  readonly isLastTransactionComplete?: () => boolean
  /** Whether brokers respond, which shows that the socket is done with a batch's bytes. */
  readonly isAcknowledged: boolean
  readonly batchBytes: number
  /** Up to this size a full batch takes further small records until it is sent. */
  readonly grownBytes: number
  /** The most batches in flight, including those still pending at a former leader. */
  readonly inFlight: number
  readonly lingerMs: number
  readonly codec: Compression
  /** `expectedBytes`: how large the batch will probably become, if that is known. */
  acquireBuilder(expectedBytes?: number): BatchBuilder
  releaseBuilder(builder: BatchBuilder): void
}

/** The unsent and unresolved batches of one partition. */
export class PartitionQueue {
  readonly topic: string
  readonly partition: number
  readonly #options: QueueOptions
  #queued: OutgoingBatch[] = []
  #inFlight: OutgoingBatch[] = []
  #identity: ProducerIdentity = { producerId: -1, producerEpoch: -1 }
  #nextSequence = 0
  /**
   * Whether the broker is known to have the producer's sequence. If not, it may accept any as the first, so a second
   * batch in flight could overtake the first.
   */
  #isRemembered = false
  /** Undefined if the broker may not know the producer id at all. */
  #writtenAt: Millis | undefined
  /** A broker reported a gap: sequences restart once nothing is in flight. */
  #wantsNewEpoch = false
  /** False once a broker has found a batch too large. */
  #mayGrow = true

  constructor(topic: string, partition: number, options: QueueOptions) {
    this.topic = topic
    this.partition = partition
    this.#options = options
  }

  get isEmpty(): boolean {
    return this.#queued.length === 0 && this.#inFlight.length === 0
  }

  get hasQueued(): boolean {
    return this.#queued.length > 0
  }

  /** The batch to send next. */
  get head(): OutgoingBatch | undefined {
    if (!this.#wantsNewEpoch) return this.#queued[0]
    return this.#queued.find((batch) => batch.mayBeWritten && !batch.isOutOfSequence)
  }

  /** Whether the queue needs a higher epoch and nothing is left to learn in the old one. */
  get isReadyForNewEpoch(): boolean {
    return this.#wantsNewEpoch && this.#inFlight.length === 0 && this.head === undefined
  }

  /** All unsettled batches, in order. */
  unsettled(): OutgoingBatch[] {
    return [...this.#inFlight, ...this.#queued].filter((batch) => !batch.isSettled)
  }

  /** Returns whether the record began a batch or filled one, which may change when to send. */
  append(record: OutgoingRecord): boolean {
    if (record.builder !== undefined) {
      this.#begin(record, record.builder).adopt(record, record.builder.recordCount)
      return true
    }
    const { batchBytes, grownBytes } = this.#options
    const last = this.#queued.at(-1)
    if (last?.tryAppend(record, batchBytes) === true) return false
    const mayGrow = this.#mayGrow && record.sizeBytes <= batchBytes * smallPart
    if (mayGrow && last?.tryAppend(record, grownBytes) === true) {
      const wasFull = last.isFull
      last.isFull = true
      return !wasFull
    }
    const expected = last?.isOpen === true ? Math.min(batchBytes, 2 * last.sizeBytes) : undefined
    this.#begin(record, this.#options.acquireBuilder(expected)).tryAppend(record, batchBytes)
    return true
  }

  /** Takes back what a call has just appended. Returns the bytes of the buffer that this frees. */
  withdraw(delivery: Delivery): number {
    let freedBytes = 0
    for (const batch of this.#queued.filter((it) => it.has(delivery))) {
      freedBytes += batch.bufferedBytes
      batch.withdraw(delivery)
      freedBytes -= batch.bufferedBytes
      batch.isFull &&= batch.sizeBytes > this.#options.batchBytes
    }
    this.#queued = this.#queued.filter((batch) => batch.recordCount > 0)
    return freedBytes
  }

  #begin({ sentAt: createdAt }: OutgoingRecord, builder: BatchBuilder): OutgoingBatch {
    const { topic, partition } = this
    const batch = new OutgoingBatch({ topic, partition, createdAt }, builder)
    this.#queued.push(batch)
    return batch
  }

  /** When the next batch may be sent; undefined: not before one in flight is settled. */
  readyAt(isFlushing: boolean): Millis | undefined {
    const { head } = this
    if (head === undefined) return undefined
    if (this.#wantsNewEpoch) return this.#inFlight.length === 0 ? head.retryAt : undefined
    const { idempotent, inFlight, transactional = false } = this.#options
    // A broker that has had a transaction expects sequence 0 in the next. If it has forgotten that and takes a later
    // batch first, it refuses the earlier one, which aborts the transaction.
    const isOrdered =
      this.#isRemembered ||
      (this.#writtenAt !== undefined && this.#options.isLastTransactionComplete?.() === true)
    const inFlightMax = idempotent && !isOrdered ? 1 : Math.min(unresolvedMax, inFlight)
    if (this.#inFlight.length >= inFlightMax) return undefined
    if (head.attempts > 0 && this.#mayRepeat(head)) return head.retryAt
    const sinceOldest = this.#inFlight.length + (this.#inFlight[0]?.laterWritten ?? 0)
    if (sinceOldest >= unresolvedMax) return undefined
    // While a coordinator ends the last transaction, all first batches of the next are refused. Once the broker has
    // taken one, and so checks the sequence, the others are like new batches and need no round trip each.
    if (head.attempts > 0)
      return transactional && this.#isRemembered && !head.mayBeWritten ? head.retryAt : undefined
    const isFull = head.isFull || !head.isOpen || this.#queued.length > 1
    return isFlushing || isFull ? 0 : head.createdAt + this.#options.lingerMs
  }

  /** The batch to send now, sealed and numbered; undefined if none is due. */
  take(now: Millis, identity: ProducerIdentity, isFlushing: boolean): OutgoingBatch | undefined {
    const readyAt = this.readyAt(isFlushing)
    if (readyAt === undefined || readyAt > now) return undefined
    const batch = this.head as OutgoingBatch
    if (this.#options.idempotent && batch.sequence < 0 && !this.isNumberedBy(identity)) {
      // A new epoch starts at 0 and must not overlap with batches of the old one in flight.
      if (this.#inFlight.length > 0) return undefined
      this.#setIdentity(identity)
    }
    if (this.#inFlight.length === 0 && now - (this.#writtenAt ?? 0) > rememberedMs) {
      this.#isRemembered = false
      if (now - (this.#writtenAt ?? 0) > transactionalIdKnownMs) this.#writtenAt = undefined
    }
    this.#queued.splice(this.#queued.indexOf(batch), 1)
    if (batch.isOpen) {
      this.#seal(batch, this.#nextSequence)
      if (this.#options.idempotent) this.#nextSequence = batch.nextSequence
    }
    batch.attempts += 1
    this.#insertInFlight(batch)
    return batch
  }

  /** The batch is written. */
  written(batch: OutgoingBatch, now: Millis): void {
    this.#land(batch)
    this.#release(batch.takeBuilder())
    this.#isRemembered = true
    this.#writtenAt = now
    if (batch.sequence < 0) return
    for (const batches of [this.#inFlight, this.#queued]) {
      for (const other of batches) {
        if (other.sequence < 0) break
        if (isBefore(other.sequence, batch.sequence)) other.laterWritten += 1
        // A broker that had forgotten the producer now expects a batch that is done, and knows none behind it.
        else if (batch.laterWritten > 0) other.isUnrecognizable = true
        else break
      }
    }
  }

  /** The batch has failed permanently. */
  refused(batch: OutgoingBatch): void {
    this.#land(batch)
  }

  /** Requeues the batch in its original place. */
  retry(batch: OutgoingBatch, retryAt: Millis): void {
    this.#land(batch)
    batch.retryAt = retryAt
    if (!batch.isSettled) this.#putBack(batch, [batch])
  }

  /** Replaces a batch that was too large by its halves, which share its sequence numbers. */
  replace(batch: OutgoingBatch, halves: readonly OutgoingBatch[]): void {
    this.#land(batch)
    this.#mayGrow = false
    let { sequence } = batch
    for (const half of halves) {
      this.#seal(half, sequence)
      half.attempts = 1
      if (sequence >= 0) sequence = half.nextSequence
    }
    this.#putBack(batch, halves)
  }

  /** A broker expected another sequence number. */
  outOfSequence(batch: OutgoingBatch): void {
    if (!this.#wantsNewEpoch && this.followsUnresolved(batch)) return
    this.#wantsNewEpoch = true
    batch.isOutOfSequence = true
  }

  /** Whether an earlier batch has yet to be written. */
  followsUnresolved(batch: OutgoingBatch): boolean {
    return this.#lowestUnresolved() !== batch.sequence
  }

  /**
   * Renumbers the queued batches from 0 under the new epoch. Returns, and dequeues, those that this might write twice:
   * a broker that took a later batch without knowing this one may have forgotten it.
   */
  beginEpoch(identity: ProducerIdentity): OutgoingBatch[] {
    assert(this.#inFlight.length === 0, 'nothing of the old epoch is on its way')
    this.#wantsNewEpoch = false
    this.#setIdentity(identity)
    const doubtful = this.#queued.filter(
      (batch) => batch.mayBeWritten && (batch.isUnrecognizable || batch.laterWritten > 0),
    )
    this.#queued = this.#queued.filter((batch) => !doubtful.includes(batch))
    for (const batch of this.#queued) {
      if (batch.sequence < 0) continue
      batch.renumber(identity, this.#nextSequence)
      this.#nextSequence = batch.nextSequence
    }
    return doubtful
  }

  /** Returns unsettled batches as old as `createdBefore` and dequeues them; those in flight stay until answered. */
  expired(createdBefore: Millis): OutgoingBatch[] {
    const late = this.unsettled().filter((batch) => batch.createdAt <= createdBefore)
    if (late.length > 0) this.#queued = this.#queued.filter((batch) => !late.includes(batch))
    return late
  }

  /** Numbering a batch while it is sealed saves computing its checksum twice. */
  #seal(batch: OutgoingBatch, baseSequence: number): void {
    const { codec, idempotent, isAcknowledged, transactional = false } = this.#options
    const { producerId, producerEpoch } = this.#identity
    const numbering: Numbering = { producerId, producerEpoch, baseSequence, transactional }
    this.#release(batch.seal(codec, idempotent ? numbering : undefined, isAcknowledged))
  }

  #release(builder: BatchBuilder | undefined): void {
    if (builder === undefined) return
    builder.reset()
    this.#options.releaseBuilder(builder)
  }

  #setIdentity(identity: ProducerIdentity): void {
    if (identity.producerId !== this.#identity.producerId) this.#writtenAt = undefined
    this.#identity = identity
    this.#nextSequence = 0
    this.#isRemembered = false
  }

  /** Whether its sequence numbers belong to this id and epoch. */
  isNumberedBy(identity: ProducerIdentity): boolean {
    return (
      identity.producerId === this.#identity.producerId &&
      identity.producerEpoch === this.#identity.producerEpoch
    )
  }

  #mayRepeat(batch: OutgoingBatch): boolean {
    return batch.sequence < 0 || batch.sequence === this.#lowestUnresolved()
  }

  #lowestUnresolved(): number {
    const flying = this.#inFlight[0]
    const waiting = this.#queued[0]
    if (flying === undefined) return waiting?.sequence ?? -1
    if (waiting === undefined || waiting.sequence < 0) return flying.sequence
    return comesBefore(waiting, flying) ? waiting.sequence : flying.sequence
  }

  /** Inserts batches where `batch` would be if it had never been sent. */
  #putBack(batch: OutgoingBatch, what: readonly OutgoingBatch[]): void {
    const at = this.#queued.findIndex((other) => !comesBefore(other, batch))
    this.#queued.splice(at < 0 ? this.#queued.length : at, 0, ...what)
  }

  #insertInFlight(batch: OutgoingBatch): void {
    batch.isInFlight = true
    const at = this.#inFlight.findIndex((other) => comesBefore(batch, other))
    this.#inFlight.splice(at < 0 ? this.#inFlight.length : at, 0, batch)
  }

  #land(batch: OutgoingBatch): void {
    const at = this.#inFlight.indexOf(batch)
    assert(at >= 0, 'a batch lands once')
    this.#inFlight.splice(at, 1)
    batch.isInFlight = false
  }
}

/** By sequence; without sequences, sent batches come before unsent ones, then older ones first. */
function comesBefore(one: OutgoingBatch, other: OutgoingBatch): boolean {
  if (one.sequence < 0 || other.sequence < 0) {
    if (one.attempts > 0 !== other.attempts > 0) return one.attempts > 0
    return one.createdAt < other.createdAt
  }
  return isBefore(one.sequence, other.sequence)
}

/** Sequences wrap from 2^31 - 1 to 0. */
function isBefore(one: number, other: number): boolean {
  const ahead = (other - one) & 0x7fff_ffff
  return ahead > 0 && ahead < 0x4000_0000
}
