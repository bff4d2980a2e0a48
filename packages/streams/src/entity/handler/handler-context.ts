// `this` in one call of a handler. It collects the handler's effects, which are applied only if it succeeds.
import { type AnyTopic, checkedRecord, type Duration, type ProducerRecord } from '@actorlog/client'
import { ActorError, invalid } from '@actorlog/runtime/actors'
import { activeTrace, type TraceHeaders } from '../../cluster/tracing.ts'
import type { Task } from '../../engine/program/program.ts'
import type { Destinations, SizedRecord } from '../../handlers/destinations.ts'
import { Outputs } from '../../handlers/outputs.ts'
import { timerDelayMs } from '../../handlers/timers.ts'
import { type AskNumber, AskNumbers, isNumberRefusal } from '../../messages/ask-numbers.ts'
import {
  CHAIN_MAX,
  checkName,
  EFFECT_BYTES_MAX,
  EFFECTS_MAX,
  NAME_BYTES_MAX,
} from '../../messages/limits.ts'
import { type EntityRef, refOf, type Sender, type Target } from '../../messages/ref.ts'
import { envelopeOf, type Told } from '../../messages/tells.ts'
import type { Kind } from '../../messages/topics.ts'
import { hashOf, utf8Of } from '../../state/byte-strings.ts'
import { checkSize, decodeValue, encodeValue, fingerprintOf } from '../../state/values.ts'
import { Caller } from '../calls/caller.ts'
import type { EntityContext, EntityDefinition, EntityTimer, EntityTimers } from '../definition.ts'
import type { Mail } from '../mailbox/mail.ts'
import type { Mailboxes } from '../mailbox/mailboxes.ts'
import type { OpenAsks } from '../partition/backpressure.ts'
import {
  type EntityPlace,
  type Firing,
  type Invocation,
  labelOf,
  type StoredTimer,
} from '../store/records.ts'

/** What the calls of one partition share. */
export interface HandlerHost {
  readonly task: Task
  readonly kind: Kind
  readonly destinations: Destinations
  readonly origin: string
  readonly openAsks: OpenAsks
  readonly mailboxes: Pick<Mailboxes, 'changed'>
  readonly settings: { readonly graceMs: number }
  nextSequence(): number
  now(): number
}

const DONE = Promise.resolve()
/** A handler that begins later than this after its time is late. So is a message that took longer to be stored. */
const LATE_MS = 250

/** One attempt of a handler, and what it has done so far. */
export class HandlerCall implements Sender {
  readonly host: HandlerHost
  readonly handled: Mail
  readonly tells: Told[] = []
  /** By name; null cancels. They follow a deletion. */
  timers: Map<string, StoredTimer | null> | undefined
  isDeleted = false
  /** The entities that it waits for. */
  asked: Set<EntityPlace> | undefined
  hasAsked = false
  readonly #invocation: Invocation
  readonly #isReadOnly: boolean
  readonly #isOfTimer: boolean
  /** By the wall clock. */
  readonly #beganAt: number
  #isClockRunning = false
  #outputs: Outputs | undefined
  #askNumbers: AskNumbers | undefined
  #effects = 0
  #effectBytes = 0
  #status: 'running' | 'succeeded' | 'failed' = 'running'
  #aborter: AbortController | undefined

  constructor(
    host: HandlerHost,
    handled: Mail,
    invocation: Invocation,
    isReadOnly: boolean,
    now: number,
    firing: Firing | undefined,
  ) {
    this.host = host
    this.handled = handled
    this.#invocation = invocation
    this.#isReadOnly = isReadOnly
    this.#isOfTimer = firing !== undefined
    this.#beganAt = now
  }

  /** How long this attempt has taken. */
  get elapsedMs(): number {
    return Math.max(0, this.host.now() - this.#beganAt)
  }

  /** The message's time, and then the time that the handler has awaited: what it would see if it were not late. */
  get now(): number {
    return this.#time + (this.#isClockRunning ? this.elapsedMs : 0)
  }

  get #time(): number {
    return this.handled.time ?? this.#beganAt
  }

  /** A chain of messages keeps the time of its first only while it is behind. */
  get #causedAt(): number {
    const behindMs = this.#time - (this.handled.causedAt ?? this.#time)
    return this.now - (behindMs > LATE_MS ? behindMs : 0)
  }

  /** The handler has returned a promise. */
  startClock(): void {
    this.#isClockRunning = true
  }

  /** A late handler's tells leave late, so its timer leaves their answers a little time. */
  withGrace(timer: StoredTimer): StoredTimer {
    const isLate = this.#beganAt - this.#time > LATE_MS
    // A timer that sets the next one would never catch up.
    if (!isLate || this.tells.length === 0 || this.#isOfTimer) return timer
    const notBefore = this.host.now() + Math.min(timer.delayMs ?? 0, this.host.settings.graceMs)
    return notBefore > timer.dueAt ? { ...timer, notBefore } : timer
  }

  get signal(): AbortSignal {
    this.#aborter ??= new AbortController()
    if (this.#status === 'failed') this.#aborter.abort()
    return this.#aborter.signal
  }

  /** Whether it has failed only because its asks were mixed up, which the next attempt avoids. */
  get hasMismatch(): boolean {
    return this.#askNumbers?.mismatch !== undefined
  }

  end(status: 'succeeded' | 'failed'): void {
    this.#status = status
    if (status === 'failed') this.#aborter?.abort()
  }

  /** Undefined if the effects can be applied now. Throws if they must not be. */
  prepare(): Promise<unknown> | undefined {
    if (this.#effects === 0) return undefined
    // Even if the handler has caught it.
    if (this.#askNumbers?.mismatch !== undefined) throw this.#askNumbers.mismatch
    const { destinations } = this.host
    const outputs = this.#outputs
    const waits = new Set([outputs?.isComplete === false ? outputs.complete() : undefined])
    for (const { target } of this.tells) waits.add(destinations.prepareKind(target.kind))
    for (const [, , topic] of outputs?.records ?? []) waits.add(destinations.prepareTopic(topic))
    waits.delete(undefined)
    return waits.size === 0 ? undefined : Promise.all(waits)
  }

  /** After `prepare`; throws if a topic would refuse one. */
  records(): SizedRecord[] {
    return (this.#outputs?.records ?? []).map(([topic, given]) => {
      const sized = { topic, ...checkedRecord(topic, given) }
      checkSize(sized.sizeBytes, `A record for '${topic}'`)
      this.#count(0, sized.sizeBytes)
      this.host.destinations.check(sized)
      return sized
    })
  }

  send(topic: AnyTopic | string, record: ProducerRecord<unknown, unknown>): void {
    this.#change(0)
    this.#outputs ??= new Outputs(this.host.task.signal)
    this.#outputs.add(topic, record, undefined, this.#trace())
  }

  tell(target: Target, message: string, args: unknown[]): Promise<void> {
    const envelope = envelopeOf(target, { message, args, causedAt: this.#causedAt })
    this.#change(envelope.length)
    this.tells.push({ target, envelope, trace: this.#trace() })
    return DONE
  }

  async ask(target: Target, message: string, args: unknown[]): Promise<unknown> {
    const { host } = this
    const { id, sequence, attempts: attempt } = this.handled
    this.#add(0)
    this.hasAsked = true
    const chain = [...(this.#invocation.chain ?? []), labelOf(host.kind.name, id)]
    const label = labelOf(target.kind.name, target.id)
    if (chain.includes(label)) throw deadlockError([...chain.slice(chain.indexOf(label)), label])
    if (chain.length > CHAIN_MAX) throw invalid(`Asks within asks go at most ${CHAIN_MAX} deep.`)
    if (target.idempotencyKey !== undefined) return this.#ask(target, { message, args, chain })
    const encoded = encodeValue(args)
    const hashes = [hashOf(utf8Of(`${label} ${message}`)), fingerprintOf(args)] as const
    const askAs = ({ number, isGuess }: AskNumber, given: unknown[]): Promise<unknown> => {
      // The same if this handler runs again, so the other entity applies the message once.
      const idempotencyKey = `${host.origin}/${sequence}/${hashOf(utf8Of(message))}/${number}`
      const invocation = { message, args: given, chain, idempotencyKey, attempt }
      return this.#ask(target, isGuess ? { ...invocation, isGuess } : invocation)
    }
    const first = this.#numbers().numberOf(...hashes)
    try {
      return await askAs(first, args)
    } catch (error) {
      if (!isNumberRefusal(error) || this.#status !== 'running') throw error
      return askAs(this.#numbers().replace(...hashes, first), decodeValue(encoded))
    }
  }

  async #ask(target: Target, invocation: Invocation): Promise<unknown> {
    const { task, destinations, kind, openAsks } = this.host
    const caller = Caller.of(task.thread)
    invocation.causedAt = this.#causedAt
    const request = caller.encode(target, invocation, true, this.#trace())
    await destinations.prepareKind(target.kind)
    // The state that it has seen, and its place in the mailbox, must not be lost once another entity acts on them.
    await new Promise<void>((resolve) =>
      task.afterCommit((outcome) => outcome === 'committed' && resolve()),
    )
    // Nobody waits for the answer of a handler that has failed.
    if (this.#status === 'failed') return new Promise(() => {})
    const partition = destinations.partitionOf(target.kind.name, target.id)
    const place = { kind: target.kind.name, id: target.id, partition }
    this.asked ??= new Set()
    this.asked.add(place)
    const ofOwnKind = Number(place.kind === kind.name)
    openAsks.all++
    openAsks.ofOwnKind += ofOwnKind
    task.wake()
    try {
      return await caller.send(request)
    } finally {
      this.asked.delete(place)
      openAsks.all--
      openAsks.ofOwnKind -= ofOwnKind
    }
  }

  setTimer(
    given: string | undefined,
    delay: Duration,
    repeats: boolean,
    message: string,
    args: unknown[],
  ): EntityTimer {
    const { kind } = this.host
    const delayMs = timerDelayMs(delay, repeats)
    if (!kind.messages.includes(message))
      throw invalid(`The entity '${kind.name}' has no handler '${message}'.`)
    const serial = this.host.nextSequence()
    // Timers that set each other must let the entity's time move on, or its messages would never have their turn.
    const earliest = this.#isOfTimer ? this.#time + Math.max(1, this.elapsedMs) : 0
    const encoded = encodeValue({
      message,
      args,
      dueAt: Math.ceil(Math.max(this.now + delayMs, earliest)),
      delayMs,
      intervalMs: repeats ? delayMs : null,
      serial,
      // A trace would otherwise never end.
      trace: repeats ? null : (this.#trace() ?? null),
    } satisfies StoredTimer)
    checkSize(encoded.length, `The message '${message}'`)
    this.#change(encoded.length)
    const name = given ?? `#${serial}`
    this.timers ??= new Map()
    // A copy, as the handler may go on to change the arguments.
    this.timers.set(name, decodeValue<StoredTimer>(encoded))
    return { name, cancel: () => this.cancelTimer(name) }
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

  /** What is changed through it at once is stored with the next commit. */
  #numbers(): AskNumbers {
    this.host.mailboxes.changed(this.handled)
    this.handled.asks ??= []
    this.#askNumbers ??= new AskNumbers(this.handled.asks)
    return this.#askNumbers
  }

  #trace(): TraceHeaders | undefined {
    return activeTrace() ?? this.handled.trace
  }

  #change(bytes: number): void {
    if (this.#isReadOnly) {
      const { message } = this.#invocation
      throw invalid(
        `The handler '${message}' is read-only, so it cannot tell, send, delete or change a timer.`,
      )
    }
    this.#add(bytes)
  }

  #add(bytes: number): void {
    if (this.#status !== 'running') {
      const label = labelOf(this.host.kind.name, this.handled.id)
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
    throw new ActorError('ACTOR_OVERLOADED', text)
  }
}

/** The part of a call that the user's code sees. */
export class HandlerContext implements EntityContext {
  readonly id: string
  readonly #call: HandlerCall

  constructor(call: HandlerCall) {
    this.id = call.handled.id
    this.#call = call
  }

  get now(): number {
    return this.#call.now
  }

  get attempt(): number {
    return this.#call.handled.attempts + 1
  }

  get signal(): AbortSignal {
    return this.#call.signal
  }

  entity<Messages>(definition: EntityDefinition<Messages>, id: string): EntityRef<Messages> {
    return refOf(this.#call, definition, id)
  }

  send(topic: AnyTopic | string, record: ProducerRecord<unknown, unknown>): void {
    this.#call.send(topic, record)
  }

  after(delay: Duration, message: string, ...args: unknown[]): EntityTimer {
    return this.#call.setTimer(undefined, delay, false, message, args)
  }

  every(interval: Duration, message: string, ...args: unknown[]): EntityTimer {
    return this.#call.setTimer(undefined, interval, true, message, args)
  }

  timer(name: string): EntityTimer & EntityTimers {
    checkName(name, 'The name of a timer', NAME_BYTES_MAX)
    const call = this.#call
    return {
      name,
      after: (delay, message, ...args) => call.setTimer(name, delay, false, message, args),
      every: (interval, message, ...args) => call.setTimer(name, interval, true, message, args),
      cancel: () => call.cancelTimer(name),
    }
  }

  delete(): void {
    this.#call.delete()
  }
}

/** `cycle` has the entities that would wait for each other. */
export function deadlockError(cycle: readonly string[]): ActorError {
  const text = `The ask is refused, as these entities would wait for each other: ${cycle.join(' → ')}. Use a tell.`
  return new ActorError('ACTOR_DEADLOCK', text, { outcome: 'not-written' })
}
