// A producer that speaks the protocol by hand: it sends batches in order, retries failed ones with the same sequence,
// and in the end knows of each whether it was written, was not, or may have been.
//
//   queued ──▶ numbered ──▶ under way ──▶ ok
//                 ▲            │ a retriable error: again, later
//                 └────────────┴──▶ out of time, or refused ──▶ fail, or info when an attempt may have been executed

import type { CallEnd, ClientParts } from '@actorlog/chaos/clients'
import { produceOf, SURELY_NOT } from '@actorlog/chaos/clients'
import { errorCodes, errorOf } from '@actorlog/protocol'
import { type ProduceResponse, produceApi } from '@actorlog/protocol/client'
import type { CodecName } from '@actorlog/records'
import type { History, SendOperation } from '@actorlog/simulator-checkers/history'
import { LateBatches } from './late-batches.ts'
import { type Session, Sessions } from './producer-session.ts'
import { type BatchIdentity, batchOf } from './producer-values.ts'

/** The options of a producer. */
export interface ProducerOptions {
  readonly workload: string
  readonly acks: -1 | 0 | 1
  readonly isIdempotent: boolean
  /** Some batches are sent again long after they were acknowledged. Only with idempotence; default false. */
  readonly isHeedless?: boolean
  readonly codec: CodecName
  /** Batches in flight per partition. */
  readonly inFlightMax: number
  readonly valueBytes: number
  /** Timestamps are event times, up to 30 s old. Default: the time of the send. */
  readonly isOfEvents?: boolean
  readonly requestMs: number
  /** From the call to the last attempt. */
  readonly deliveryMs: number
  readonly retryMs: number
}

/** The maximum age of an event at its send. */
const EVENT_AGE_MS_MAX = 30_000

interface Batch {
  readonly operation: SendOperation
  readonly deadlineMs: number
  bytes: Uint8Array | undefined
  identity: BatchIdentity | undefined
  isUnderWay: boolean
  /** An attempt may have been executed without an answer. */
  isUncertain: boolean
  retryAtMs: number
}

interface Lane {
  readonly topic: string
  readonly partition: number
  batches: Batch[]
  nextSequence: number
  /**
   * Whether a broker has a batch of this session. Until then it accepts any number as the first, so that a second batch
   * must not overtake the first.
   */
  isSessionKnown: boolean
}

/** One producer. */
export class Producer {
  readonly #parts: ClientParts
  readonly #history: History
  readonly #options: ProducerOptions
  readonly #sessions: Sessions
  readonly #late: LateBatches | undefined
  readonly #lanes = new Map<string, Lane>()
  /** By the powers of ten of batch sizes. */
  readonly #shapes: string[] = []
  #open = 0
  #isClosed = false
  #cancelTimer: (() => void) | undefined
  #timerAtMs = Number.POSITIVE_INFINITY

  constructor(parts: ClientParts, history: History, options: ProducerOptions) {
    this.#parts = parts
    this.#history = history
    this.#options = options
    this.#sessions = new Sessions(parts, options.requestMs, options.retryMs, () => {
      for (const lane of this.#lanes.values())
        Object.assign(lane, { nextSequence: 0, isSessionKnown: false })
      this.#pumpAll()
    })
    const { isHeedless = false, isIdempotent } = options
    this.#late = isHeedless && isIdempotent ? new LateBatches(parts, options) : undefined
    parts.caller.onMetadata(() => this.#pumpAll())
    parts.caller.refresh()
  }

  /** True when nothing is queued or in flight. */
  get isQuiet(): boolean {
    return this.#open === 0
  }

  /** Sends values as one batch. */
  send(ordinal: number, topic: string, partition: number, values: readonly string[]): void {
    const { workload, acks, isIdempotent, deliveryMs } = this.#options
    const operation = this.#history.called<SendOperation>({
      f: 'send',
      client: this.#parts.client,
      workload,
      ordinal,
      topic,
      partition,
      acks,
      session: isIdempotent ? this.#sessions.name : undefined,
      values,
      timestamp: -1,
      baseOffset: -1,
      leaderEpoch: -1,
    })
    const deadlineMs = this.#nowMs + deliveryMs
    const lane = this.#laneOf(topic, partition)
    lane.batches.push({
      operation,
      deadlineMs,
      bytes: undefined,
      identity: undefined,
      isUnderWay: false,
      isUncertain: false,
      retryAtMs: 0,
    })
    this.#open++
    this.#pump(lane)
  }

  close(): void {
    this.#isClosed = true
    this.#cancelTimer?.()
    this.#sessions.close()
    this.#late?.close()
    this.#parts.caller.close()
  }

  get #nowMs(): number {
    return this.#parts.doors.clock.now()
  }

  #laneOf(topic: string, partition: number): Lane {
    const name = `${topic}-${partition}`
    const known = this.#lanes.get(name)
    if (known !== undefined) return known
    const lane = { topic, partition, batches: [], nextSequence: 0, isSessionKnown: false }
    this.#lanes.set(name, lane)
    return lane
  }

  #pumpAll(): void {
    if (this.#isClosed) return
    for (const lane of this.#lanes.values()) this.#pump(lane)
    this.#renewWhenDrained()
  }

  /** Sends what can be sent, in order: no batch overtakes one that waits for its next attempt. */
  #pump(lane: Lane): void {
    if (this.#isClosed) return
    const { isIdempotent } = this.#options
    const inFlightMax = isIdempotent && !lane.isSessionKnown ? 1 : this.#options.inFlightMax
    let inFlight = 0
    for (const batch of [...lane.batches]) {
      if (inFlight >= inFlightMax) return
      // An attempt that ended immediately has called `#pump` meanwhile.
      if (batch.operation.outcome !== 'open') continue
      inFlight++
      if (batch.isUnderWay) continue
      if (this.#nowMs >= batch.deadlineMs) {
        const error = 'REQUEST_TIMED_OUT'
        this.#settle(lane, batch, batch.isUncertain ? 'info' : 'fail', { error })
        inFlight--
        continue
      }
      if (batch.retryAtMs > this.#nowMs) return this.#wakeAt(batch.retryAtMs)
      const leader = this.#parts.caller.leaderOf(lane.topic, lane.partition)
      if (leader < 0 || !this.#number(lane, batch)) {
        if (leader < 0) this.#parts.caller.refresh()
        return this.#wakeAt(this.#nowMs + this.#options.retryMs)
      }
      this.#attempt(lane, batch, leader)
    }
  }

  /** Assigns a batch its sequence numbers; false while there is no session. */
  #number(lane: Lane, batch: Batch): boolean {
    if (batch.bytes !== undefined) return true
    const { isIdempotent, valueBytes, codec, isOfEvents = false } = this.#options
    const { operation } = batch
    const { clock, random } = this.#parts.doors
    const timestamp = clock.timestamp() - (isOfEvents ? random.below(EVENT_AGE_MS_MAX) : 0)
    const options = { valueBytes, codec, timestamp }
    operation.timestamp = timestamp
    if (!isIdempotent) {
      batch.bytes = batchOf(operation.values, options, undefined)
      return true
    }
    const session: Session | undefined = this.#sessions.current()
    if (session === undefined) return false
    const { producerId, producerEpoch, name } = session
    const baseSequence = lane.nextSequence
    lane.nextSequence += operation.values.length
    Object.assign(operation, { session: name })
    batch.identity = { producerId, producerEpoch, baseSequence }
    batch.bytes = batchOf(operation.values, options, batch.identity)
    return true
  }

  #attempt(lane: Lane, batch: Batch, leader: number): void {
    const { acks, requestMs } = this.#options
    const { caller } = this.#parts
    const epoch = caller.leaderEpochOf(lane.topic, lane.partition)
    batch.isUnderWay = true
    const bytes = batch.bytes as Uint8Array
    const body = produceOf(caller, lane, { acks, timeoutMs: requestMs }, bytes)
    const options = {
      timeoutMs: requestMs,
      isUnanswered: acks === 0,
      shape: this.#shapeOf(bytes),
    }
    caller.call(leader, produceApi, body, options, (end) => {
      batch.isUnderWay = false
      if (this.#isClosed) return
      this.#answered(lane, batch, end, epoch)
      this.#pump(lane)
    })
  }

  /** Sizes by powers of ten, so that one more byte is not a new shape. */
  #shapeOf({ length }: Uint8Array): string {
    const power = Math.floor(Math.log10(length))
    const known = this.#shapes[power]
    if (known !== undefined) return known
    const { acks, codec, isIdempotent } = this.#options
    const kind = isIdempotent ? 'idempotent' : 'plain'
    const shape = `acks=${acks} ${codec} ${kind} 1e${power} bytes`
    this.#shapes[power] = shape
    return shape
  }

  #answered(lane: Lane, batch: Batch, end: CallEnd<ProduceResponse>, epoch: number): void {
    if ('failure' in end) {
      if (end.failure !== 'unsent') batch.isUncertain = true
      this.#parts.caller.refresh()
      this.#later(batch)
      return
    }
    // With acks=0 there is no answer.
    const answer = end.response?.responses[0]?.partitionResponses[0]
    if (answer === undefined || answer.errorCode === errorCodes.NONE) {
      const known = { baseOffset: answer?.baseOffset ?? -1, leaderEpoch: epoch }
      lane.isSessionKnown ||= answer !== undefined
      this.#settle(lane, batch, 'ok', known)
      if (batch.identity !== undefined) this.#late?.acknowledged(batch.operation, batch.identity)
      return
    }
    const { errorCode } = answer
    if (errorCode === errorCodes.DUPLICATE_SEQUENCE_NUMBER) {
      this.#settle(lane, batch, 'ok', { leaderEpoch: epoch })
      return
    }
    if (!SURELY_NOT.has(errorCode)) batch.isUncertain = true
    const { name, retriable, refreshMetadata } = errorOf(errorCode)
    if (refreshMetadata) this.#parts.caller.refresh()
    // An out-of-order batch waits for the one before it; if there is none, the gap is permanent.
    const isBehind =
      errorCode === errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER && lane.batches[0] !== batch
    if (retriable || isBehind) this.#later(batch)
    else this.#settle(lane, batch, batch.isUncertain ? 'info' : 'fail', { error: name })
  }

  #later(batch: Batch): void {
    batch.retryAtMs = this.#nowMs + this.#options.retryMs
    this.#wakeAt(batch.retryAtMs)
  }

  #settle(
    lane: Lane,
    batch: Batch,
    outcome: 'ok' | 'fail' | 'info',
    known: Partial<SendOperation>,
  ): void {
    lane.batches.splice(lane.batches.indexOf(batch), 1)
    this.#open--
    this.#history.end(batch.operation, outcome, known)
    // Its sequence numbers are used up or in doubt: the session cannot continue after them.
    if (outcome !== 'ok' && batch.bytes !== undefined) this.#sessions.retire()
    this.#renewWhenDrained()
  }

  /** Batches that were numbered in a retired session are finished before a new one begins. */
  #renewWhenDrained(): void {
    if (!this.#options.isIdempotent || !this.#sessions.isWanted) return
    for (const { batches } of this.#lanes.values())
      if (batches.some(({ bytes }) => bytes !== undefined)) return
    this.#sessions.begin()
  }

  #wakeAt(ms: number): void {
    if (ms >= this.#timerAtMs || this.#isClosed) return
    this.#cancelTimer?.()
    this.#timerAtMs = ms
    this.#cancelTimer = this.#parts.doors.timer(Math.max(0, ms - this.#nowMs), () => {
      this.#timerAtMs = Number.POSITIVE_INFINITY
      this.#pumpAll()
    })
  }
}
