// The delivery state of one share partition on its leader: who holds which records, and how often they were delivered.
//
//   available ──acquire──▶ acquired ──accept──▶ acknowledged
//       ▲                    │  └──reject, gap, or the last attempt failed──▶ archived
//       └──release, timeout──┘
//
// In a group with dead letters, a rejected record and one whose last attempt has failed are first archiving. They are
// archived once their dead letters are written or given up.
//
// An acknowledgement takes effect only once it is written, so the start offset never passes a record that another
// leader could deliver again. Acquisitions are not written: after a change of leader those records are available.
import type { Millis } from '@actorlog/io-interfaces'
import { errorCodes } from '@actorlog/protocol'
import { type AcknowledgementBatch, acknowledgeTypes, runsOf } from './acknowledgements.ts'
import type { DeadLetterCause, DeadLetterRun } from './dead-letter-batch.ts'
import { type InFlightRange, InFlightRecords, sizeOf } from './in-flight-records.ts'
import type { LogBatch } from './log-batches.ts'
import { appendBatch, deliveryStates, isTerminal, type StateBatch } from './state-batches.ts'

const { available, acquired, acknowledged, archiving, archived } = deliveryStates

/** The group's settings that apply to each of its partitions. */
export interface DeliverySettings {
  readonly lockDurationMs: number
  readonly deliveryCountLimit: number
  /** The most offsets between the start offset and the last one delivered. */
  readonly recordLocksMax: number
  readonly mayRenew: boolean
  readonly hasDeadLetters: boolean
  /** Somebody keeps a history, and wants the group's start and the ends of its deliveries. */
  readonly isReported?: boolean
}

/** How a member's hold on these offsets has ended. 'delivery-limit' follows the end of their last delivery. */
export interface DeliveryEnd extends AcquiredRecords {
  readonly memberId: string
  readonly outcome:
    | 'accepted'
    | 'released'
    | 'rejected'
    | 'lock-expired'
    | 'session-closed'
    | 'delivery-limit'
}

const OUTCOMES: Readonly<Record<number, DeliveryEnd['outcome']>> = {
  [acknowledgeTypes.accept]: 'accepted',
  [acknowledgeTypes.release]: 'released',
  [acknowledgeTypes.reject]: 'rejected',
}

/** What one member asks of one read. */
export interface AcquireRequest {
  readonly memberId: string
  /** Where the read began. */
  readonly fetchOffset: number
  readonly maxRecords: number
  /** Whether `maxRecords` also cuts through a record batch (acquire mode `record_limit`). */
  readonly isStrict: boolean
  /** The preferred number of offsets in one acquired range. */
  readonly batchSize: number
}

/** Offsets that a member now holds. */
export interface AcquiredRecords {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly deliveryCount: number
}

/** The result of `acquire`. */
export interface Acquisition {
  readonly acquiredRecords: readonly AcquiredRecords[]
  readonly count: number
  /** The batches that contain them. */
  readonly batches: readonly LogBatch[]
}

/** An error for one partition of a request. */
export interface ShareError {
  readonly errorCode: number
  readonly errorMessage: string | null
}

/** Changes to be written together, and then passed to `endWrite`. */
export interface PendingWrite {
  readonly startOffset: number
  readonly deliveryCompleteCount: number
  readonly stateBatches: readonly StateBatch[]
  readonly ranges: readonly InFlightRange[]
  /** Due once the write has succeeded. */
  readonly deadLetters: readonly DeadLetterRun[]
  /** These have happened once the write has succeeded. */
  readonly ends: readonly DeliveryEnd[] | undefined
}

/** The decisions about the records of one share partition. */
export class SharePartition {
  readonly #records: InFlightRecords
  #unwritten: StateBatch[] = []
  #changing: InFlightRange[] = []
  #deadLetters: DeadLetterRun[] = []
  #unwrittenEnds: DeliveryEnd[] | undefined
  #lostLocks: DeliveryEnd[] | undefined
  #isDirty = false
  #nextExpiry: Millis = Number.POSITIVE_INFINITY

  constructor(startOffset: number, stateBatches: readonly StateBatch[]) {
    this.#records = new InFlightRecords(startOffset)
    for (const { firstOffset, lastOffset, deliveryState, deliveryCount } of stateBatches) {
      for (const range of this.#records.isolate(firstOffset, lastOffset)) {
        const isKept = isTerminal(deliveryState) || deliveryState === archiving
        range.state = isKept ? deliveryState : available
        range.deliveryCount = deliveryCount
      }
    }
    this.#records.dropFinished()
  }

  get startOffset(): number {
    return this.#records.startOffset
  }

  get ranges(): readonly Readonly<InFlightRange>[] {
    return this.#records.ranges
  }

  /** No lock expires before this time. */
  get nextExpiry(): Millis {
    return this.#nextExpiry
  }

  /** Whether there are changes for `beginWrite`. */
  get isDirty(): boolean {
    return this.#isDirty
  }

  get hasLocks(): boolean {
    return this.#records.ranges.some((range) => range.state === acquired)
  }

  /** The dead letters that an earlier leader has left. Their cause is not stored, so Kafka infers it like this. */
  unfinishedDeadLetters({ deliveryCountLimit }: DeliverySettings): DeadLetterRun[] {
    return this.#records.ranges
      .filter(({ state }) => state === archiving)
      .map((it) => runOf(it, it.deliveryCount < deliveryCountLimit ? 'rejected' : 'delivery-limit'))
  }

  /** Where to read next; undefined while too many records are in flight. */
  nextFetchOffset({ recordLocksMax }: DeliverySettings): number | undefined {
    const { ranges, startOffset, endOffset } = this.#records
    const again = ranges.find((range) => range.state === available)
    if (again !== undefined) return again.firstOffset
    return endOffset - startOffset < recordLocksMax ? endOffset : undefined
  }

  /** Locks available records of these batches for a member. Offsets without a deliverable record are archived. */
  acquire(
    request: AcquireRequest,
    batches: readonly LogBatch[],
    settings: DeliverySettings,
    now: Millis,
  ): Acquisition {
    const records = this.#records
    const free = settings.recordLocksMax - (records.endOffset - records.startOffset)
    const lastAllowed = free > 0 ? Number.POSITIVE_INFINITY : records.endOffset - 1
    let limit = free > 0 ? Math.min(request.maxRecords, free) : request.maxRecords
    let isStrict = request.isStrict
    const taken: InFlightRange[] = []
    const used: LogBatch[] = []
    let count = 0
    let offset = request.fetchOffset
    for (const batch of batches) {
      if (count >= limit || offset > lastAllowed) break
      const lastOffset = Math.min(batch.lastOffset, lastAllowed)
      this.#archive(
        offset,
        batch.isSkipped ? lastOffset : Math.min(batch.baseOffset - 1, lastOffset),
      )
      const countBefore = count
      for (const range of records.isolate(Math.max(offset, batch.baseOffset), lastOffset)) {
        if (range.state !== available || (isStrict && count >= limit)) continue
        const retryLimit = retryLimitOf(range, settings)
        if (retryLimit < Number.POSITIVE_INFINITY) {
          // Records that failed repeatedly are not mixed with others, which would share their fate.
          const isMixed = count > 0 && taken.at(-1)?.deliveryCount !== range.deliveryCount + 1
          limit = isMixed ? count : Math.min(limit, retryLimit)
          isStrict = true
          if (count >= limit) break
        }
        if (isStrict) records.splitBefore(range.firstOffset + limit - count)
        count += sizeOf(range)
        this.#lock(range, request.memberId, now + settings.lockDurationMs)
        this.#join(taken, range, request.batchSize)
      }
      if (count > countBefore) used.push(batch)
      offset = Math.max(offset, lastOffset + 1)
    }
    records.dropFinished()
    const acquiredRecords = taken.map(({ firstOffset, lastOffset, deliveryCount }) => {
      return { firstOffset, lastOffset, deliveryCount }
    })
    return { acquiredRecords, count, batches: used }
  }

  /**
   * Applies all of a member's acknowledgements, or none and returns the error. True if they wait for the next write.
   * As in Kafka, offsets below the start offset are ignored.
   */
  acknowledge(
    memberId: string,
    batches: readonly AcknowledgementBatch[],
    settings: DeliverySettings,
    now: Millis,
  ): ShareError | boolean {
    const error = this.#refusal(memberId, batches, settings)
    if (error !== undefined) return error
    const changingBefore = this.#changing.length
    for (const { firstOffset, lastOffset, type } of batches.flatMap(runsOf)) {
      for (const range of this.#records.isolate(firstOffset, lastOffset)) {
        if (settings.isReported) this.#noteEnd(range, OUTCOMES[type])
        if (type === acknowledgeTypes.renew) this.#lockUntil(range, now + settings.lockDurationMs)
        else if (type === acknowledgeTypes.accept) this.#change(range, acknowledged)
        else if (type === acknowledgeTypes.reject) this.#giveUp(range, 'rejected', settings)
        else if (type === acknowledgeTypes.gap) this.#change(range, archived)
        else if (isAtLimit(range, settings)) this.#giveUp(range, 'delivery-limit', settings)
        else this.#change(range, available)
      }
    }
    return this.#changing.length > changingBefore
  }

  /** Ends the locks that have run out. */
  expireLocks(settings: DeliverySettings, now: Millis, closedMemberId?: string): void {
    this.#nextExpiry = Number.POSITIVE_INFINITY
    for (const range of this.#records.ranges) {
      if (range.state !== acquired || range.nextState !== undefined) continue
      if (settings.isReported && range.lockedUntil <= now) {
        this.#lostLocks ??= []
        this.#lostLocks.push(
          endOf(range, range.memberId === closedMemberId ? 'session-closed' : 'lock-expired'),
        )
      }
      if (range.lockedUntil > now) this.#lockUntil(range, range.lockedUntil)
      else if (isAtLimit(range, settings)) this.#giveUp(range, 'delivery-limit', settings)
      else this.#set(range, available)
    }
  }

  /** Ends the locks of a member whose session is over. */
  releaseMember(memberId: string, settings: DeliverySettings, now: Millis): void {
    for (const range of this.#records.ranges) {
      if (range.memberId === memberId) range.lockedUntil = now
    }
    this.expireLocks(settings, now, memberId)
  }

  /** The locks that have ended without an acknowledgement since the last call. They wait for no write. */
  takeLostLocks(): DeliveryEnd[] | undefined {
    const lost = this.#lostLocks
    this.#lostLocks = undefined
    return lost
  }

  /** Archives the records whose dead letters are written or given up. */
  deadLettersFinished({ firstOffset, lastOffset }: DeadLetterRun): void {
    for (const range of this.#records.isolate(firstOffset, lastOffset)) {
      if (range.state === archiving) this.#change(range, archived)
    }
  }

  /** The log now starts at this offset: earlier records are gone, even if they are locked. */
  logStartMoved(logStartOffset: number): void {
    if (logStartOffset <= this.startOffset) return
    this.#records.dropBefore(logStartOffset)
    this.#records.dropFinished()
    this.#isDirty = true
  }

  /** Takes the changes since the last call. One write is in flight at a time. */
  beginWrite(): PendingWrite {
    const { startOffset, ranges: all } = this.#records
    let deliveryCompleteCount = 0
    for (const range of all) {
      if (isTerminal(range.nextState ?? range.state)) deliveryCompleteCount += sizeOf(range)
    }
    // The field is an int32, and one gap of a compacted log can be larger.
    deliveryCompleteCount = Math.min(deliveryCompleteCount, 0x7fff_ffff)
    const write = {
      startOffset,
      deliveryCompleteCount,
      stateBatches: this.#unwritten,
      ranges: this.#changing,
      deadLetters: this.#deadLetters,
      ends: this.#unwrittenEnds,
    }
    this.#unwrittenEnds = undefined
    this.#unwritten = []
    this.#changing = []
    this.#deadLetters = []
    this.#isDirty = false
    return write
  }

  /** After a failed write the members hold their records as before, until their locks run out. */
  endWrite({ ranges }: PendingWrite, isWritten: boolean): void {
    for (const range of ranges) {
      if (!isWritten && range.state === archiving) {
        // No member and no lock would lead to another write, and the next leader would repeat the dead letter.
        this.#change(range, archived)
        continue
      }
      if (isWritten) {
        range.state = range.nextState ?? range.state
        range.memberId = ''
      } else this.#lockUntil(range, range.lockedUntil)
      range.nextState = undefined
    }
    this.#records.dropFinished()
  }

  #refusal(
    memberId: string,
    batches: readonly AcknowledgementBatch[],
    { mayRenew }: DeliverySettings,
  ): ShareError | undefined {
    const records = this.#records
    let previous = -1
    for (const { firstOffset, lastOffset, acknowledgeTypes: types } of batches) {
      if (lastOffset < records.startOffset) continue
      if (records.ranges.length === 0)
        return invalidState('No record of the partition is acquired.')
      if (lastOffset >= records.endOffset) {
        const errorMessage = `Offset ${lastOffset} is past the acquired records.`
        return { errorCode: errorCodes.INVALID_REQUEST, errorMessage }
      }
      if (firstOffset === previous) return invalidState(`Offset ${previous} is acknowledged twice.`)
      for (const range of records.overlapping(firstOffset, lastOffset)) {
        const offset = Math.max(firstOffset, range.firstOffset)
        if (range.state !== acquired || range.nextState !== undefined) {
          return invalidState(`Offset ${offset} is not acquired; its lock may have expired.`)
        }
        if (range.memberId !== memberId) {
          return invalidState(`Offset ${offset} is acquired by another member.`)
        }
      }
      if (!mayRenew && types.includes(acknowledgeTypes.renew)) {
        return invalidState('Renewing acquisition locks is not enabled for the group.')
      }
      previous = lastOffset
    }
    return undefined
  }

  #archive(firstOffset: number, lastOffset: number): void {
    for (const range of this.#records.isolate(firstOffset, lastOffset)) {
      if (range.state === available) this.#set(range, archived)
    }
  }

  #lock(range: InFlightRange, memberId: string, until: Millis): void {
    range.state = acquired
    range.memberId = memberId
    range.deliveryCount += 1
    this.#lockUntil(range, until)
  }

  #lockUntil(range: InFlightRange, until: Millis): void {
    range.lockedUntil = until
    this.#nextExpiry = Math.min(this.#nextExpiry, until)
  }

  /** Adds a range to those of one acquisition; neighbors become one range. */
  #join(taken: InFlightRange[], range: InFlightRange, batchSize: number): void {
    const last = taken.at(-1)
    const continues =
      last?.lastOffset === range.firstOffset - 1 && last.deliveryCount === range.deliveryCount
    if (!continues || sizeOf(last) >= batchSize) return void taken.push(range)
    this.#records.absorbNext(last)
    last.originalSize = Math.max(last.originalSize, sizeOf(last))
  }

  /** The record is not delivered again. */
  #giveUp(range: InFlightRange, cause: DeadLetterCause, settings: DeliverySettings): void {
    if (settings.isReported && cause === 'delivery-limit') this.#noteEnd(range, cause)
    if (!settings.hasDeadLetters) return this.#change(range, archived)
    this.#change(range, archiving)
    this.#deadLetters.push(runOf(range, cause))
  }

  /** A renewal and a gap have no outcome. */
  #noteEnd(range: InFlightRange, outcome: DeliveryEnd['outcome'] | undefined): void {
    if (outcome === undefined) return
    this.#unwrittenEnds ??= []
    this.#unwrittenEnds.push(endOf(range, outcome))
  }

  /** A change that takes effect when it is written. */
  #change(range: InFlightRange, state: number): void {
    range.nextState = state
    this.#changing.push(range)
    this.#record(range, state)
  }

  /** A change that takes effect now, because losing it does no harm: the next leader would decide the same. */
  #set(range: InFlightRange, state: number): void {
    range.state = state
    range.memberId = ''
    this.#record(range, state)
  }

  #record({ firstOffset, lastOffset, deliveryCount }: InFlightRange, deliveryState: number): void {
    appendBatch(this.#unwritten, { firstOffset, lastOffset, deliveryState, deliveryCount })
    this.#isDirty = true
  }
}

function isAtLimit(range: InFlightRange, settings: DeliverySettings): boolean {
  return range.deliveryCount >= settings.deliveryCountLimit
}

function endOf(range: InFlightRange, outcome: DeliveryEnd['outcome']): DeliveryEnd {
  const { firstOffset, lastOffset, deliveryCount, memberId } = range
  return { firstOffset, lastOffset, deliveryCount, memberId, outcome }
}

function runOf(range: InFlightRange, cause: DeadLetterCause): DeadLetterRun {
  const { firstOffset, lastOffset, deliveryCount } = range
  return { firstOffset, lastOffset, deliveryCount, cause }
}

/**
 * How many records of this range one fetch may take. From half the delivery limit on, each attempt gets half as many,
 * and the last one a single record, so that a record that crashes its consumer is archived alone.
 */
function retryLimitOf(range: InFlightRange, { deliveryCountLimit }: DeliverySettings): number {
  const threshold = Math.max(2, Math.ceil(deliveryCountLimit / 2))
  if (range.deliveryCount < threshold) return Number.POSITIVE_INFINITY
  if (range.deliveryCount >= deliveryCountLimit - 1) return 1
  return Math.max(1, Math.floor(range.originalSize / 2 ** (range.deliveryCount - threshold + 1)))
}

function invalidState(errorMessage: string): ShareError {
  return { errorCode: errorCodes.INVALID_RECORD_STATE, errorMessage }
}
