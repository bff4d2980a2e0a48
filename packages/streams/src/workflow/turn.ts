// What one message does to a run. It changes the run's state, lets its function go on, and collects what is to be
// stored, scheduled and sent, which `runs.ts` performs. It has no clock and no I/O.
//
//   notStarted ──start──▶ running ◀──▶ waiting ──▶ completed, failed or cancelled ──expire──▶ notStarted
//                            ▲                                 │
//                            └──────────────retry──────────────┘ (only failed)
import { createHash } from 'node:crypto'
import { ActorError, codeOf, messageOf, unpackThrown } from '@actorlog/runtime/actors'
import type { Store } from '../engine/program/program.ts'
import { labelOf } from '../messages/envelopes.ts'
import { ID_BYTES_MAX } from '../messages/limits.ts'
import { summaryOf } from '../messages/outcomes.ts'
import type { Kind } from '../messages/topics.ts'
import { decodeValue, encodeValue } from '../state/values.ts'
import { type Call, callId, describeCall, type StepWork } from './execution.ts'
import { type EndedAttempt, kindOf, type RunMessages } from './kind.ts'
import { ENTRIES_MAX, JOURNAL_BYTES_MAX, PARENTS_MAX, RESERVE, SIGNALS_MAX } from './limits.ts'
import {
  type Entry,
  type Outcome,
  type Parent,
  type RunAddress,
  RunKeys,
  type RunState,
  thrownOutcome,
} from './records.ts'
import { checkReplayable, type LiveRun, type OpenEntry, replay } from './replay.ts'
import type { WorkflowSettings } from './settings.ts'

/** A message to another run. */
export interface Tell {
  readonly kind: Kind
  readonly id: string
  readonly message: keyof RunMessages
  readonly args: unknown[]
}

/** What a turn is given. */
export interface TurnInput {
  readonly settings: WorkflowSettings
  readonly id: string
  readonly state: RunState
  readonly store: Pick<Store, 'get' | 'range'>
  /** Undefined if the function has to be replayed. */
  readonly live: LiveRun | undefined
  readonly now: number
  readonly partition: number
  /** Whether an attempt at any of the run's steps is running. */
  isAttempting(): boolean
  nextSequence(): number
}

type Messages = { [Name in keyof RunMessages]: (...args: RunMessages[Name]) => unknown }

/** The timer that deletes a run. Those of entries are named by their numbers. */
export const EXPIRY = 0
const OPEN_SHOWN = 10
const ERRORS_KEPT = 5
const KEY_LENGTH = 32
/** A full journal still takes such results: one for each entry fits its reserve. */
const SMALL_RESULT_BYTES = 100

/** The `key` of a step, and the token of a child. */
export function keyOf(token: string, entry: Entry): string {
  return createHash('sha256')
    .update(`${token}\0${callId(entry)}`)
    .digest('hex')
    .slice(0, KEY_LENGTH)
}

/** One message to one run. Its methods are the messages. */
export class Turn implements Messages {
  /** Null deletes a key, or cancels a timer. */
  readonly writes: Map<string, string | null> = new Map()
  readonly timers: Map<number, number | null> = new Map()
  readonly tells: Tell[] = []
  readonly warnings: string[] = []
  /** The numbers of the entries that it has written. */
  readonly changed: Set<number> = new Set()
  readonly keys: RunKeys
  live: LiveRun | undefined
  /** Set if the run has ended in this turn. */
  result: Outcome | undefined
  isExpired = false
  /** The cancellation has come before the start, so no step may begin. */
  #isCancelledAtStart = false
  readonly #input: TurnInput
  readonly #state: RunState

  constructor(input: TurnInput) {
    this.keys = new RunKeys(input.id)
    this.live = input.live
    this.#input = input
    this.#state = input.state
  }

  /** Undefined unless the entry is a step that is to be attempted now. */
  workOf(open: OpenEntry | undefined): StepWork | undefined {
    if (open?.call.type !== 'step' || open.entry.dueAt !== undefined) return undefined
    return this.#awaitsCancellation(open) ? undefined : open.call
  }

  get #open(): OpenEntry[] {
    return [...(this.live?.open.values() ?? [])]
  }

  get #label(): string {
    return labelOf(this.#input.settings.name, this.#input.id)
  }

  get #isActive(): boolean {
    return this.#state.status === 'running' || this.#state.status === 'waiting'
  }

  async start(token: string, input: Outcome, parent: Parent | null): Promise<void> {
    const state = this.#state
    if (parent !== null) this.#addParent({ ...parent, isStarter: state.status === 'notStarted' })
    if (state.status !== 'notStarted') return
    const { settings, now } = this.#input
    Object.assign(state, { status: 'running', token, version: settings.version, startedAt: now })
    state.bytes += this.#write(this.keys.input, input).length
    this.#isCancelledAtStart = state.cancellation === 'requested'
    this.timers.set(EXPIRY, null)
    await this.resume()
  }

  async signal(name: string, value: Outcome): Promise<void> {
    const state = this.#state
    const serial = ++state.serial
    state.bytes += this.#write(this.keys.signal(serial), value).length
    state.signals.push({ name, at: this.#input.now, serial })
    const isLarge = state.bytes > JOURNAL_BYTES_MAX
    // Only one that would have to wait, so that a run can always get what it waits for.
    if (state.signals.length > SIGNALS_MAX || isLarge) {
      const open = this.#isActive ? [...(await this.#load()).open.values()] : []
      if (!open.some(({ call }) => signalsOf(call).includes(name))) {
        const text = `${this.#label} has no room for the signal '${name}'. A run keeps ${SIGNALS_MAX} signals that it has not received, and ${JOURNAL_BYTES_MAX} bytes in all.`
        throw new ActorError('ACTOR_OVERLOADED', text, { outcome: 'not-written' })
      }
    }
    if (state.status === 'notStarted') this.#expireLater()
    await this.resume()
  }

  async cancel(parent: Parent | null): Promise<void> {
    const state = this.#state
    if (state.endedAt !== null) return
    if (parent !== null) {
      const others = state.parents.filter(
        ({ token, number }) => token !== parent.token || number !== parent.number,
      )
      if (others.length > 0 || state.parents[0]?.isStarter !== true) {
        state.parents = others
        return this.#answer(parent, thrownOutcome(this.#cancelledError()))
      }
    }
    if (state.cancellation !== 'none') return
    state.cancellation = 'requested'
    if (state.status === 'notStarted') this.#expireLater()
    await this.resume()
  }

  async retry(): Promise<void> {
    const hasFailed = this.#state.status === 'failed'
    if (hasFailed) this.#reopen()
    if (!this.#isActive) return
    const { execution } = await this.#load()
    for (const open of this.#open) {
      const { entry } = open
      if (entry.type === 'step') this.#setDue(entry, undefined)
      else if (!hasFailed || execution.end !== undefined) continue
      else if (entry.child === undefined || this.#awaitsCancellation(open)) this.#begin(open)
      else {
        // To start it again could repeat its finished steps.
        const text = `When ${this.#label} failed, it gave up ${describeCall(entry)}, which a retry cannot bring back. Start a new id instead.`
        await this.#settle(open, thrownOutcome(new ActorError('ACTOR_CANCELLED', text)))
      }
    }
    await this.resume()
  }

  async childEnded(token: string, number: number, outcome: Outcome): Promise<void> {
    const open = await this.#find(number, token)
    if (open === undefined) return
    if (this.#state.cancellation !== 'requested') await this.#settle(open, outcome)
    else this.#save(Object.assign(open.entry, { cancellation: 'done' }))
    await this.resume()
  }

  async attempted({ token, number, startedAt, outcome, pauseMs }: EndedAttempt): Promise<void> {
    const open = await this.#find(number, token)
    if (open === undefined) return this.resume()
    const { entry } = open
    const { now } = this.#input
    entry.attempts = (entry.attempts ?? 0) + 1
    if ('error' in outcome) {
      const error = summaryOf(unpackThrown(outcome.error))
      const failed = { attempt: entry.attempts, startedAt, endedAt: now, error }
      entry.errors = [...(entry.errors ?? []), failed].slice(-ERRORS_KEPT)
    } else this.writes.set(this.keys.askLog(number), null)
    if (this.#awaitsCancellation(open)) this.#save(entry)
    else if (pauseMs === null) await this.#settle(open, outcome)
    else this.#setDue(entry, now + pauseMs)
    await this.resume()
  }

  async due(number: number): Promise<void> {
    const open = await this.#find(number, this.#state.token)
    if (open?.entry.type === 'step') this.#setDue(open.entry, undefined)
    else if (open !== undefined && !this.#awaitsCancellation(open)) await this.#settle(open, {})
    await this.resume()
  }

  expire(): void {
    const { status, signals } = this.#state
    this.isExpired = !this.#isActive
    if (status === 'notStarted' && signals.length > 0)
      this.warnings.push(
        `${this.#label} was not started within 'keep', so its ${signals.length} signals are deleted.`,
      )
  }

  /** Lets the function go on with all that is at hand. */
  async resume(): Promise<void> {
    if (!this.#isActive) return
    const live = await this.#load()
    for (;;) {
      checkReplayable(live)
      const refused = this.#addEntries(live)
      const share = this.#share()
      if (live.execution.end !== undefined) return this.#finish(live.execution.end)
      if (share > 1 + RESERVE) return this.#finish(thrownOutcome(this.#fullError()))
      if (refused !== undefined) await this.#settle(refused, thrownOutcome(this.#fullError()))
      else if (this.#state.cancellation === 'requested') {
        if (!(await this.#throwCancellation())) break
      } else if (!(await this.#receive())) break
    }
    // Without going through them all, as each of thousands of parallel steps has a turn.
    const state = this.#state
    state.status = 'waiting'
    state.open = []
    for (const { call } of live.open.values()) {
      const { type } = call
      if (type === 'step') state.status = 'running'
      for (const name of type === 'receive' ? signalsOf(call) : [call.name])
        if (state.open.length < OPEN_SHOWN) state.open.push({ type, name })
      if (state.open.length === OPEN_SHOWN && state.status === 'running') break
    }
  }

  async #load(): Promise<LiveRun> {
    if (this.live !== undefined) return this.live
    const { settings, id, store } = this.#input
    const { version, entries: count } = this.#state
    const stored = count === 0 ? [] : store.range(this.keys.entries, Number.POSITIVE_INFINITY)
    const entries = stored.map(([key, { value }]) =>
      decodeValue<Entry>(this.writes.get(key) ?? value),
    )
    this.live = await replay(settings, { id, version, input: this.#read(this.keys.input), entries })
    return this.live
  }

  /** Undefined if the entry has ended, or is that of an earlier run with this id. */
  async #find(number: number, token: string): Promise<OpenEntry | undefined> {
    if (!this.#isActive || token !== this.#state.token) return undefined
    return (await this.#load()).open.get(number)
  }

  /** For the function's new calls. If they would pass a limit, it returns one entry that stands for them all. */
  #addEntries({ execution, open }: LiveRun): OpenEntry | undefined {
    const state = this.#state
    const calls = [...execution.calls.values()]
    const isBeyond = state.size !== 'full' && this.#share(calls) > 1
    for (const call of calls) {
      const { type, name, count } = call
      const [number, after, startedAt] = [++state.entries, state.outcomes, this.#input.now]
      const added = { entry: { number, type, name, count, after, startedAt }, call }
      if (isBeyond) {
        this.#markFull()
        const all = execution.takeFrom(callId(call)) ?? call
        return { entry: { ...added.entry, isRefused: true }, call: all }
      }
      execution.take(callId(call))
      open.set(number, added)
      state.bytes += bytesOf(call)
      this.#begin(added)
      if (this.#share() > 1 + RESERVE) break
    }
    if (state.size === 'small' && this.#share() > 1 / 2) {
      state.size = 'warned'
      this.warnings.push(`The journal of ${this.#label} is half full. ${LIMITS}`)
    }
    return undefined
  }

  #markFull(): void {
    this.#state.size = 'full'
    this.#state.fullAt ??= this.#state.entries
  }

  /** Of the journal's limits, with these calls added. */
  #share(calls: readonly Call[] = []): number {
    const bytes = calls.reduce((sum, call) => sum + bytesOf(call), this.#state.bytes)
    return Math.max((this.#state.entries + calls.length) / ENTRIES_MAX, bytes / JOURNAL_BYTES_MAX)
  }

  #begin(open: OpenEntry): void {
    const { entry, call } = open
    if (call.type === 'step') entry.sequence = this.#input.nextSequence()
    else if (call.type !== 'child') {
      const dueAt = entry.dueAt ?? call.dueAt?.(this.#input.now)
      if (dueAt !== undefined) return this.#setDue(entry, dueAt)
    } else if (this.#awaitsCancellation(open)) entry.cancellation = 'done'
    else if (this.live?.execution.end === undefined) this.#startChild(entry, call)
    this.#save(entry)
  }

  #startChild(entry: Entry, { definition, id, input }: Extract<Call, { type: 'child' }>): void {
    const token = keyOf(this.#state.token, entry)
    const readable = `${this.#input.id}/${entry.name}-${token.slice(0, KEY_LENGTH / 2)}`
    entry.child ??= {
      workflow: definition.workflow,
      id: id ?? (Buffer.byteLength(readable) > ID_BYTES_MAX ? token : readable),
      partitions: definition.entity.partitions,
    }
    const args = [token, input, this.#asParent(entry)]
    this.tells.push({ kind: definition.entity, id: entry.child.id, message: 'start', args })
  }

  #asParent({ number }: Entry): Parent {
    const { settings, id, partition } = this.#input
    const { name: workflow, partitions } = settings
    return { workflow, id, partitions, partition, token: this.#state.token, number }
  }

  #addParent(parent: Parent): void {
    const { parents, endedAt } = this.#state
    if (endedAt !== null) return this.#answer(parent, this.#read(this.keys.result))
    if (parents.length < PARENTS_MAX) return void parents.push(parent)
    const text = `${this.#label} is the child of ${PARENTS_MAX} runs already.`
    this.#answer(parent, thrownOutcome(new ActorError('ACTOR_OVERLOADED', text)))
  }

  #answer(parent: Parent, result: Outcome): void {
    this.#tell(parent, 'childEnded', [parent.token, parent.number, result])
  }

  #tell<Message extends keyof RunMessages>(
    { workflow, id, partitions }: RunAddress,
    message: Message,
    args: RunMessages[Message],
  ): void {
    this.tells.push({ kind: kindOf(workflow, partitions), id, message, args })
  }

  /**
   * Gives the oldest signal that is waited for to its receive. Of several with one name, those of the latest outcome go
   * first, as the others may have lost a race.
   */
  async #receive(): Promise<boolean> {
    const state = this.#state
    if (state.signals.length === 0) return false
    const receives = new Map<string, OpenEntry>()
    for (const open of this.#open) {
      for (const name of signalsOf(open.call))
        if (open.entry.after > (receives.get(name)?.entry.after ?? -1)) receives.set(name, open)
    }
    const signal = state.signals.find(({ name }) => receives.has(name))
    const open = signal && receives.get(signal.name)
    if (signal === undefined || open === undefined) return false
    const key = this.keys.signal(signal.serial)
    const value = this.#read(key)
    state.signals.splice(state.signals.indexOf(signal), 1)
    state.bytes -= encodeValue(value).length
    this.writes.set(key, null)
    this.#setDue(open.entry, undefined)
    const isList = 'names' in open.call
    await this.#settle(open, isList ? { value: { name: signal.name, ...value } } : value)
    return true
  }

  /** Such an entry gets no other outcome. */
  #awaitsCancellation({ call }: OpenEntry): boolean {
    if (this.#state.cancellation !== 'requested') return false
    return call.type !== 'step' || call.isCancellable || this.#isCancelledAtStart
  }

  /** Only once nothing runs any more, so that no compensation overtakes what it undoes. Returns whether it has. */
  async #throwCancellation(): Promise<boolean> {
    const all = this.#open
    for (const { entry } of all) this.#cancelChild(entry)
    const isBusy = (open: OpenEntry): boolean =>
      !this.#awaitsCancellation(open) || open.entry.cancellation === 'sent'
    if (this.#input.isAttempting() || all.some(isBusy)) return false
    this.#state.cancellation = 'thrown'
    for (const open of all) await this.#settle(open, thrownOutcome(this.#cancelledError()))
    return true
  }

  #cancelChild(entry: Entry): void {
    if (entry.child === undefined || entry.cancellation !== undefined) return
    this.#tell(entry.child, 'cancel', [this.#asParent(entry)])
    this.#save(Object.assign(entry, { cancellation: 'sent' }))
  }

  async #settle({ entry, call }: OpenEntry, given: Outcome): Promise<void> {
    const state = this.#state
    let outcome = given
    let encoded = encodeValue(outcome)
    const isResult = (entry.type === 'step' || entry.type === 'child') && entry.isRefused !== true
    // The reserve is for the calls that follow the error, not for those that were open by then.
    const isLate = state.bytes > JOURNAL_BYTES_MAX && entry.number <= (state.fullAt ?? entry.number)
    if (isResult && isLate && encoded.length > SMALL_RESULT_BYTES) {
      this.#markFull()
      outcome = thrownOutcome(this.#fullError(`, so ${describeCall(entry)} has lost its outcome`))
      encoded = encodeValue(outcome)
    } else state.bytes += encoded.length
    if (entry.dueAt !== undefined) this.timers.set(entry.number, null)
    entry.end = { position: ++state.outcomes, at: this.#input.now, outcome }
    this.#save(entry)
    this.live?.open.delete(entry.number)
    // Decoded, so that the function gets now what it gets in a replay.
    await this.live?.execution.deliver(call, decodeValue(encoded))
  }

  #finish(end: Outcome): void {
    const state = this.#state
    for (const { entry } of this.#open) {
      if (entry.dueAt !== undefined) this.timers.set(entry.number, null)
      this.#cancelChild(entry)
    }
    let result = end
    state.status = 'completed'
    if ('error' in end) {
      const cause = unpackThrown(end.error)
      const isCancelled = state.cancellation === 'thrown' && codeOf(cause) === 'ACTOR_CANCELLED'
      const text = `${this.#label} has failed: ${summaryOf(messageOf(cause))}`
      state.status = isCancelled ? 'cancelled' : 'failed'
      state.error = isCancelled ? null : summaryOf(cause)
      result = isCancelled ? end : thrownOutcome(new ActorError('ACTOR_FAILED', text, { cause }))
    }
    this.result = decodeValue<Outcome>(this.#write(this.keys.result, result))
    for (const parent of state.parents.splice(0)) this.#answer(parent, this.result)
    state.endedAt = this.#input.now
    state.open = []
    this.live = undefined
    this.#expireLater()
  }

  /** Only the last outcome can be taken back, as the function has done nothing that depends on it but to fail. */
  #reopen(): void {
    const state = this.#state
    const stored = this.#input.store.range(this.keys.entries, Number.POSITIVE_INFINITY)
    const entries = stored.map(([, { value }]) => decodeValue<Entry>(value))
    const last = entries.find(({ end }) => end?.position === state.outcomes)
    const isLast = last?.isRefused !== true && entries.every(({ after }) => after < state.outcomes)
    if (isLast && last?.type === 'step' && last.end !== undefined && 'error' in last.end.outcome) {
      const { end: _, ...entry } = last
      this.#save({ ...entry, attemptsBefore: entry.attempts ?? 0 })
      state.outcomes--
    }
    Object.assign(state, { status: 'running', endedAt: null, error: null })
    this.writes.set(this.keys.result, null)
    this.timers.set(EXPIRY, null)
  }

  #expireLater(): void {
    this.timers.set(EXPIRY, this.#input.now + this.#input.settings.keepMs)
  }

  #setDue(entry: Entry, dueAt: number | undefined): void {
    if (dueAt === undefined && entry.dueAt === undefined) return
    if (dueAt === undefined) delete entry.dueAt
    else entry.dueAt = dueAt
    this.timers.set(entry.number, dueAt ?? null)
    this.#save(entry)
  }

  #save(entry: Entry): void {
    this.changed.add(entry.number)
    this.#write(this.keys.entry(entry.number), entry)
  }

  #write(key: string, value: Entry | Outcome): string {
    const encoded = encodeValue(value)
    this.writes.set(key, encoded)
    return encoded
  }

  #read(key: string): Outcome {
    return decodeValue(this.writes.get(key) ?? this.#input.store.get(key)?.value ?? '')
  }

  #cancelledError(): ActorError {
    return new ActorError('ACTOR_CANCELLED', `${this.#label} was cancelled.`)
  }

  #fullError(effect = ''): ActorError {
    const text = `The journal of ${this.#label} is full${effect}. ${LIMITS}`
    return new ActorError('ACTOR_OVERLOADED', text)
  }
}

/** The names of the signals that the call waits for. */
function signalsOf(call: Call): readonly string[] {
  return call.type === 'receive' && !call.hasLost() ? (call.names ?? [call.name]) : []
}

/** A child's input counts, which keeps the messages of a turn within what one handler may send. */
function bytesOf(call: Call): number {
  return call.type === 'child' ? call.inputBytes : 0
}

const LIMITS = `A run may have ${ENTRIES_MAX} steps, sleeps, receives and children, with ${JOURNAL_BYTES_MAX} bytes in all. Divide the work among children, or use an entity for work without an end.`
