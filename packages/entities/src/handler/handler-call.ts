// One attempt at a message. It collects the handler's effects, which are applied only if it succeeds.

import {
  type AnyTopic,
  checkedRecord,
  type Operation,
  type ProducerRecord,
  type RawRecord as RawOutput,
} from '@actorlog/client'
import { ActorError, checkNoHiddenData, type HeldMessages, invalid } from '@actorlog/runtime/actors'
import type { TraceHeaders } from '@actorlog/stateful-engine/cluster'
import { randomId } from '@actorlog/stateful-engine/cluster'
import {
  earliestAfter,
  Outputs,
  type TimerHost,
  type TimerRequest,
  type TimerSchedule,
} from '@actorlog/stateful-engine/handlers'
import type { Sender, Target } from '@actorlog/stateful-engine/messages'
import {
  asMistake,
  checkSize,
  EFFECT_BYTES_MAX,
  EFFECTS_MAX,
  envelopeOf,
  type Invocation,
  type Lineage,
  labelOf,
  lostIn,
  TOKEN_LENGTH,
} from '@actorlog/stateful-engine/messages'
import { decodeValue, encodeValue } from '@actorlog/stateful-engine/state'
import type { Mail } from '../mailbox/mail.ts'
import type { Mailbox } from '../mailbox/mailboxes.ts'
import type { Handler } from '../settings.ts'
import type { KeyedCall } from '../store/idempotency.ts'
import { type Firing, isRepeating, type StoredTimer } from '../store/records.ts'
import { firstDelayMs, type Repetition, repetitionOf } from '../store/ticks.ts'
import { type Asker, type AskHost, HandlerAsks } from './asks.ts'
import type { Extension } from './extension.ts'

/** What the calls of one partition share. */
export interface HandlerHost extends AskHost {
  readonly graceMs: number
  readonly extension?: Extension | undefined
}

/** What is to be handled. */
export interface Attempt {
  readonly mailbox: Mailbox
  readonly invocation: Invocation
  /** If it is a timer's message. */
  readonly firing: Firing | undefined
  readonly handler: Handler
  readonly keyed: KeyedCall | undefined
}

type Output = [topic: string, record: RawOutput]

const DONE = Promise.resolve()
/** A handler that begins later than this after its time is late. So is a message that took longer to be stored. */
const LATE_MS = 250

/** One attempt of a handler, and what it has done so far. */
export class HandlerCall implements Sender, TimerHost, Asker {
  readonly isInCommit = true
  readonly attempt: Attempt
  readonly mail: Mail
  /** By name; null cancels. They follow a deletion. */
  timers: Map<string, StoredTimer | null> | undefined
  isDeleted = false
  /** What it has sent to plain actors. */
  actorMessages: HeldMessages | undefined
  /** An extension's own effects, which are applied with the others. */
  applied: (() => void) | undefined
  /** An extension sends the reply later. */
  isReplyDeferred = false
  /** The message keeps ending its thread or process, so an extension must not run the user's code for it. */
  isRefused = false
  status: Asker['status'] = 'running'
  /** From the call of the handler on, if it is traced. */
  operation: Operation | undefined
  readonly #host: HandlerHost
  /** By the wall clock. */
  readonly #beganAt: number
  #isClockRunning = false
  #outputs: Outputs | undefined
  #asks: HandlerAsks | undefined
  #effects = 0
  #effectBytes = 0
  #aborter: AbortController | undefined

  constructor(host: HandlerHost, attempt: Attempt, now: number) {
    this.attempt = attempt
    this.mail = attempt.mailbox.first
    this.#host = host
    this.#beganAt = now
  }

  get task(): HandlerHost['task'] {
    return this.#host.task
  }

  get extension(): Extension | undefined {
    return this.#host.extension
  }

  /** Whether it has asked, told, sent, deleted or touched a timer. */
  get hasEffects(): boolean {
    return this.#effects > 0
  }

  get hasAsked(): boolean {
    return this.#asks !== undefined
  }

  /** How long this attempt has taken. */
  get elapsedMs(): number {
    return Math.max(0, this.#host.task.client.doors.clock.timestamp() - this.#beganAt)
  }

  /** The message's time, and then the time that the handler has awaited: what it would see if it were not late. */
  get now(): number {
    return this.#time + (this.#isClockRunning ? this.elapsedMs : 0)
  }

  get #time(): number {
    return this.mail.time ?? this.#beganAt
  }

  /** A chain of messages keeps the time of its first only while it is behind. */
  get causedAt(): number {
    const behindMs = this.#time - (this.mail.causedAt ?? this.#time)
    return this.now - (behindMs > LATE_MS ? behindMs : 0)
  }

  get lineage(): Lineage | undefined {
    return this.#host.lineages.of(this.attempt.invocation)
  }

  get trace(): TraceHeaders | undefined {
    return this.#host.task.telemetry?.activeTrace ?? this.mail.trace
  }

  /** The handler has returned a promise. */
  startClock(): void {
    this.#isClockRunning = true
  }

  /** For a handler with tells. If it is late they leave late, so its timer leaves their answers a little time. */
  withGrace(timer: StoredTimer): StoredTimer {
    const isLate = this.#beganAt - this.#time > LATE_MS
    // A timer that sets the next one would never catch up.
    if (!isLate || this.attempt.firing !== undefined) return timer
    const notBefore =
      this.#host.task.client.doors.clock.timestamp() +
      Math.min(timer.delayMs ?? 0, this.#host.graceMs)
    return notBefore > timer.dueAt ? { ...timer, notBefore } : timer
  }

  get signal(): AbortSignal {
    this.#aborter ??= new AbortController()
    if (this.status === 'failed') this.#aborter.abort()
    return this.#aborter.signal
  }

  end(status: 'succeeded' | 'failed'): void {
    this.status = status
    if (status !== 'failed') return
    this.#asks?.abandon()
    this.#aborter?.abort()
  }

  /** Undefined if the effects can be applied now. */
  prepare(): Promise<unknown> | undefined {
    return this.#outputs?.prepare()
  }

  /** After `prepare`, as the arguments of `Task.send`. Throws if a topic would refuse one. */
  takeOutputs(): { readonly tells: Output[]; readonly records: Output[] } | undefined {
    const records = this.#outputs?.records.map(([topic, given]): Output => {
      const sized = { topic, ...checkedRecord(topic, given) }
      checkSize(sized.sizeBytes, `A record for '${topic}'`)
      this.#count(0, sized.sizeBytes)
      this.#host.destinations.check(sized)
      return [topic, sized.record]
    })
    return records && { records, tells: this.#outputs?.takeTells() ?? [] }
  }

  send(topic: AnyTopic | string, record: ProducerRecord<unknown, unknown>): void {
    this.#change(0)
    this.#outputs ??= new Outputs(this.#host.task, this.#host.destinations)
    try {
      this.#outputs.add(topic, record, undefined, this.trace, this.lineage)
    } catch (error) {
      throw asMistake(error)
    }
  }

  tell(target: Target, message: string, args: unknown[]): Promise<void> {
    const envelope = envelopeOf(target, { message, args, causedAt: this.causedAt }, this.lineage)
    this.#change(envelope.length)
    this.#outputs ??= new Outputs(this.#host.task, this.#host.destinations)
    this.#outputs.tell({ target, envelope, trace: this.trace }, message)
    return DONE
  }

  openActorMessages(): HeldMessages {
    this.actorMessages ??= this.#host.task.thread.holdMessages(() => this.#change(0))
    return this.actorMessages
  }

  newToken(): string {
    return randomId(this.#host.task.client.doors.random, TOKEN_LENGTH)
  }

  async ask(target: Target, message: string, args: unknown[]): Promise<unknown> {
    this.#add(0)
    if (this.mail.isRepeat === true) throw lostReplyError()
    this.#asks ??= new HandlerAsks(this.#host, this, this.attempt)
    return this.#asks.ask(target, message, args)
  }

  setSchedule(
    schedule: TimerSchedule,
    request: Omit<TimerRequest, 'delayMs' | 'intervalMs'>,
  ): string {
    const repetition = repetitionOf(schedule)
    const { now } = this
    return this.setTimer({ ...request, ...repetition, delayMs: firstDelayMs(repetition, now) }, now)
  }

  setTimer(request: TimerRequest & Repetition, now: number = this.now): string {
    const { name: given, delayMs, message, args, ...repetition } = request
    const { kind } = this.#host
    if (!kind.messages.includes(message))
      throw invalid(`The entity '${kind.name}' has no handler '${message}'.`)
    checkNoHiddenData(args, `The timer '${message}'`)
    const serial = this.#host.sequences.next()
    const earliest = this.attempt.firing ? earliestAfter(this.#time, this.elapsedMs) : 0
    const lineage = this.lineage && lostIn(kind.name, this.lineage, now)
    const encoded = encodeValue({
      message,
      args,
      dueAt: Math.ceil(Math.max(now + delayMs, earliest)),
      delayMs,
      ...repetition,
      ...(lineage && !isRepeating(repetition) && { lineage }),
      serial,
      // A trace would otherwise never end.
      trace: isRepeating(repetition) ? null : (this.trace ?? null),
    } satisfies StoredTimer)
    checkSize(encoded.length, `The message '${message}'`)
    this.#change(encoded.length)
    const name = given ?? `#${serial}`
    this.timers ??= new Map()
    // A copy, as the handler may go on to change the arguments.
    this.timers.set(name, decodeValue<StoredTimer>(encoded))
    return name
  }

  cancelTimer(name: string): void {
    this.#change(0)
    this.timers ??= new Map()
    this.timers.set(name, null)
  }

  delete(): void {
    this.#change(0)
    this.isDeleted = true
    this.timers = undefined
  }

  #change(bytes: number): void {
    if (this.attempt.handler.isReadOnly) {
      const { message } = this.attempt.invocation
      throw invalid(
        `The handler '${message}' is read-only, so it cannot tell, send, delete or change a timer.`,
      )
    }
    this.#add(bytes)
  }

  #add(bytes: number): void {
    if (this.status !== 'running') {
      const label = labelOf(this.#host.kind.name, this.mail.id)
      throw invalid(
        `The handler of ${label} has ended, so its 'this' can no longer be used. Await what it starts.`,
      )
    }
    this.#count(1, bytes)
  }

  #count(effects: number, bytes: number): void {
    this.#effects += effects
    this.#effectBytes += bytes
    if (this.#effects <= EFFECTS_MAX && this.#effectBytes <= EFFECT_BYTES_MAX) return
    const text = `A handler may make ${EFFECTS_MAX} messages, records and timers, with ${EFFECT_BYTES_MAX} bytes in all.`
    throw asMistake(new ActorError('ACTOR_OVERLOADED', text))
  }
}

/** For a handler that runs again only to make its reply, and would now change something. */
export function lostReplyError(): ActorError {
  return invalid(
    'It changed nothing, but its reply was lost when the partition moved, and running it again would change something. Repeat the call.',
  )
}
