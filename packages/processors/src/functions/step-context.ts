// `this` in a processor's functions.
import type { AnyTopic, FetchedRecord, ProducerRecord } from '@actorlog/client'
import {
  type ActorDefinition,
  type Broadcast,
  type HeldMessages,
  invalid,
  isThenable,
  type Ref,
  type ServiceDefinition,
  type Tells,
} from '@actorlog/runtime/actors'
import { randomId, type TraceHeaders, traceIn } from '@actorlog/stateful-engine/cluster'
import {
  sendAfterCommit,
  TimerContext,
  type TimerHost,
  type TimerRequest,
} from '@actorlog/stateful-engine/handlers'
import type { Kind } from '@actorlog/stateful-engine/messages'
import {
  envelopeOf,
  refOf,
  type Sender,
  TOKEN_LENGTH,
  toldWorkflowOf,
  type WorkflowDefinition,
} from '@actorlog/stateful-engine/messages'
import type { Task } from '@actorlog/stateful-engine/program'
import { ORIGIN } from '../records/origin.ts'
import type { Step } from '../records/steps.ts'
import type { TimeWindow } from '../records/windows.ts'
import type { KeyTimers } from '../store/key-timers.ts'
import type { Table, TableReader } from '../tables/table-reader.ts'
import type { EventTimes } from '../time/event-times.ts'
import type { Cause, StepEffects } from './step-effects.ts'

/** What the contexts of a task share. */
export interface ContextHost {
  readonly task: Task
  readonly tables: readonly TableReader[]
  readonly eventTimes: EventTimes
  readonly effects: StepEffects
  readonly timers: KeyTimers | undefined
}

type Tables = Readonly<Record<string, Table<unknown, unknown>>>
type Next<Given> = (context: StepContext, given: Given, value: unknown) => unknown

/** The default of a topic's message.timestamp.after.max.ms. */
const AHEAD_MS_MAX = 3_600_000
const DONE = Promise.resolve()
/** Keeps the literal in `tables` from being pretenured, as in `FetchedRecord`. */
const TABLE_TEMPLATE = { get: null }

/** One for each attempt, since work that a function has not awaited must not act on the next key. */
export class StepContext extends TimerContext implements Cause {
  readonly partition: number
  key: unknown
  window: TimeWindow | undefined
  attempt = 1
  /** Undefined once it has succeeded. */
  step: Step | undefined
  raw: FetchedRecord | undefined
  /** In a join: the record that the step's own is being joined with. */
  pair: Pick<FetchedRecord, 'topic' | 'partition' | 'offset'> | undefined
  isClosing = false
  time: number = Number.NaN
  /** The time at which tables without `history` are looked up. */
  lookupTime: number = Number.NEGATIVE_INFINITY
  /** The default timestamp of outputs, if a topic would accept it. */
  timestamp: number = Number.NaN
  /** The trace context of the current record. */
  trace: TraceHeaders | undefined
  /** Whether its sends get spans. */
  isTraced = false
  isDeleted = false
  hasFailed = false
  /** The objects that its lookups have given. */
  found: unknown[] | undefined
  readonly #host: ContextHost
  #now: number | undefined
  #tables: Tables | undefined
  #actorMessages: HeldMessages | undefined
  /** When the running timer began, by the wall clock. */
  #beganAt = 0

  /** A step without a record has the times of the attempt before. */
  constructor(host: ContextHost, before?: StepContext) {
    super()
    this.partition = host.task.partition
    this.#host = host
    if (before === undefined) return
    this.timestamp = before.timestamp
    this.lookupTime = before.lookupTime
  }

  get tables(): Tables {
    if (this.#tables !== undefined) return this.#tables
    const tables: Record<string, Table<unknown, unknown>> = {}
    for (const table of this.#host.tables)
      tables[table.settings.name] = {
        ...TABLE_TEMPLATE,
        get: (key) => this.#lookUp(table, key),
      }
    this.#tables = tables
    return tables
  }

  get now(): number {
    if (this.#now !== undefined) return this.#now
    const { step, raw } = this
    const clock = this.#host.task.client.doors.clock.timestamp()
    const stamped = raw?.timestampMs ?? -1
    this.#now = stamped >= 0 ? Math.min(stamped, clock) : clock
    if (step?.kind === 'timer') this.#now = step.at
    if (step?.kind === 'record') this.#now = Math.max(this.#now, step.at)
    return this.#now
  }

  /** How long the running timer has taken. */
  get busyMs(): number {
    return Math.max(0, Math.floor(this.#host.task.client.doors.clock.timestamp() - this.#beganAt))
  }

  begin(step: Step, attempt: number): void {
    this.step = step
    this.attempt = attempt
    this.isClosing = step.kind === 'closed'
    // A result does not belong to the record that happens to close its window.
    if (step.kind === 'closed') return
    this.time = this.timestamp = step.at
    if (step.kind === 'timer') {
      this.time = this.#host.eventTimes.ofTimer(step.at, this.#host.effects.frontier)
      // The attempt before may have been that of a record that has waited for long.
      this.lookupTime = Math.max(this.lookupTime, this.#host.effects.frontier)
      this.#beganAt = this.#host.task.client.doors.clock.timestamp()
      return
    }
    const { raw } = step
    // A record that is repeated after a failure has been read anew.
    this.#host.eventTimes.restamp(raw)
    this.raw = raw
    this.time = step.time
    this.lookupTime = step.lookupTime
    this.timestamp = raw.timestampMs
    if (raw.headers.size > 1 || (raw.headers.size === 1 && raw.headers.getAll(ORIGIN).length === 0))
      this.trace = traceIn(raw.headers)
  }

  /**
   * Calls `next` with the value: at once, since a promise for each record would cost more than the record, or when it
   * resolves. What follows a function that has failed by its timeout is left out.
   */
  next(value: unknown, next: (value: unknown) => unknown): unknown {
    if (!isThenable(value)) return next(value)
    return Promise.resolve(value).then((result) => (this.hasFailed ? undefined : next(result)))
  }

  /** As `next`, for what every record passes: it needs no closure. */
  nextWith<Given>(value: unknown, next: Next<Given>, given: Given): unknown {
    return isThenable(value) ? this.#later(value, next, given) : next(this, given, value)
  }

  send(topic: AnyTopic | string, record: ProducerRecord<unknown, unknown>): void {
    this.#check()
    const { timestamp } = this
    const { task, effects } = this.#host
    const isAccepted =
      timestamp >= 0 &&
      (timestamp < effects.now + AHEAD_MS_MAX || timestamp < effects.readClock() + AHEAD_MS_MAX)
    const byDefault = isAccepted ? Math.floor(timestamp) : undefined
    const isPlain = this.step !== undefined && !this.isTraced && this.trace === undefined
    if (isPlain && effects.write(topic, record, byDefault, this)) return
    effects.send(topic, record, byDefault, this.#trace(), this)
    // A function that has returned may have left work behind, which the next step hands over.
    if (this.step === undefined) task.wake()
  }

  entity(definition: { readonly entity: Kind }, id: string): unknown {
    return refOf(this.#sender(), definition, id)
  }

  workflow(definition: WorkflowDefinition, id: string): unknown {
    return toldWorkflowOf(definition, id, {
      tell: (message, args) => this.#sender().tell({ kind: definition.entity, id }, message, args),
      newToken: () => randomId(this.#host.task.client.doors.random, TOKEN_LENGTH),
    })
  }

  actor<Messages>(definition: ActorDefinition<Messages>, key: string): Ref<Messages> {
    return this.#openActorMessages().actor(definition, key)
  }

  publish<Messages>(broadcast: Broadcast<Messages>, key?: string): Tells<Messages> {
    return this.#openActorMessages().publish(broadcast, key)
  }

  service<Value, Settings>(definition: ServiceDefinition<Value, Settings>): Value {
    const { thread, program } = this.#host.task
    return thread.userServices.get(program, definition)
  }

  #lookUp(table: TableReader, key: unknown): unknown {
    const [time, timestampMs] = [this.#timeIn(table), this.raw?.timestampMs ?? -1]
    const value = table.get(key, time, this.lookupTime, timestampMs, this.#host.effects)
    if (typeof value !== 'object' || value === null) return value
    this.found ??= []
    this.found.push(value)
    return value
  }

  /** Reports a lookup that the table's history does not reach. A timer has no event time of its own. */
  #timeIn(table: TableReader): number {
    const { raw, time, lookupTime } = this
    if (table.settings.historyMs === undefined || (raw === undefined && !this.isClosing))
      return lookupTime
    if (!table.hasHistoryAt(time, lookupTime)) this.#host.effects.lookedUpLate(table.settings, this)
    return time
  }

  #openActorMessages(): HeldMessages {
    const { task, effects } = this.#host
    this.#actorMessages ??= task.thread.holdMessages(() => {
      this.#check()
      if (this.step === undefined)
        throw invalid('The function has returned, so it can reach no actor. Await what it starts.')
      const held = this.#actorMessages
      if (held?.count === 0) effects.whenSettled(() => sendAfterCommit(task, held))
    })
    return this.#actorMessages
  }

  #sender(): Sender {
    return {
      tell: (target, message, args) => {
        this.#check()
        const lineage = this.#host.effects.lineageOf(this, this.timestamp)
        const envelope = envelopeOf(target, { message, args, causedAt: this.now }, lineage)
        this.#host.effects.tell({ target, envelope, trace: this.#trace() }, message)
        if (this.step === undefined) this.#host.task.wake()
        return DONE
      },
      ask: () => {
        throw invalid(
          'A processor cannot ask an entity, since that is no part of its commit. Use a tell.',
        )
      },
    }
  }

  delete(): void {
    this.#check()
    if (this.step === undefined)
      throw invalid('The function has returned, so it can delete nothing. Await what it starts.')
    this.isDeleted = true
    if (this.step.kind !== 'keyBy') this.#host.timers?.cancelAll(this.step.key)
  }

  protected timerHost(): TimerHost {
    return { setTimer: (it) => this.#setTimer(it), cancelTimer: (it) => this.#cancelTimer(it) }
  }

  #later<Given>(value: unknown, next: Next<Given>, given: Given): unknown {
    return this.next(value, (result) => next(this, given, result))
  }

  #setTimer(request: TimerRequest): string {
    const [timers, key] = this.#timers()
    const { step } = this
    const setter =
      step?.kind === 'timer'
        ? { message: step.timer?.message, beganAt: this.#beganAt, busyMs: this.busyMs }
        : undefined
    return timers.set(key, this.now, request, setter)
  }

  #cancelTimer(name: string): void {
    const [timers, key] = this.#timers()
    timers.cancel(key, name)
  }

  #timers(): [KeyTimers, key: string | null] {
    this.#check()
    const { timers } = this.#host
    if (timers !== undefined && this.step !== undefined && this.step.kind !== 'keyBy')
      return [timers, this.step.key]
    throw invalid(
      "Timers need a processor with handlers in 'on' and without 'window', and are set while 'process' or such a handler runs.",
    )
  }

  #trace(): TraceHeaders | undefined {
    return this.#host.task.telemetry?.activeTrace ?? this.trace
  }

  #check(): void {
    if (this.hasFailed)
      throw invalid(
        "The function has failed, so its 'this' can no longer be used. Await what it starts.",
      )
  }
}
