// The runs of one partition. For each message it has a turn taken, and performs its changes with the handler's commit.

import type {
  Extension,
  ExtensionFigures,
  ExtensionHost,
  HandlerCall,
} from '@actorlog/entities/extension'
import { firstDelayMs, stateKey } from '@actorlog/entities/extension'
import { recordPartOf, textIn } from '@actorlog/io-node/byte-strings'
import { withoutCredentials } from '@actorlog/io-node/credentials'
import {
  ActorError,
  type ActorEvent,
  codeOf,
  invalid,
  traceHandler,
} from '@actorlog/runtime/actors'
import { isKilledByTest, sleep } from '@actorlog/stateful-engine/cluster'
import { checkNotRefused, hasRefusals } from '@actorlog/stateful-engine/engine'
import { holdError, holdReasonOf } from '@actorlog/stateful-engine/handlers'
import {
  type Acceptance,
  inboxRecordOf,
  labelOf,
  partitionOf,
  resultOutcome,
  summaryOf,
} from '@actorlog/stateful-engine/messages'
import { decodeValue, encodeValue } from '@actorlog/stateful-engine/state'
import { Changes, CONTINUATION, EXPIRY, type RunInput } from '../decisions/changes.ts'
import { answerParent } from '../decisions/children.ts'
import { hasWaitingRun } from '../decisions/lifecycle.ts'
import {
  SCHEDULE_ID,
  SCHEDULE_STATE,
  type ScheduleState,
  scheduledRunEnded,
  tick,
} from '../decisions/schedule.ts'
import { afterMicrotasks, CONTINUED } from '../function/execution.ts'
import { checkVariables } from '../mistakes/determinism.ts'
import { LateVariables } from '../mistakes/late-variables.ts'
import { findingOf, type Probed, unfit } from '../replay/findings.ts'
import { checkReplayable, type LiveRun } from '../replay/replay.ts'
import type { WorkflowSettings } from '../settings.ts'
import { StepQueue } from '../steps/step-queue.ts'
import type { RunMessage } from '../store/kind.ts'
import { WAITERS_MAX } from '../store/limits.ts'
import {
  CONFIRMATION,
  newRunState,
  type Outcome,
  type Request,
  type ResultAnswer,
  RUNNABLE,
  RunKeys,
  type RunState,
  thrownOutcome,
  type Waiter,
} from '../store/records.ts'
import { describeRun, type WorkflowRun } from '../tools/descriptions.ts'
import { Acceptances } from './acceptances.ts'
import { AwaitedFailures } from './awaited-failures.ts'
import { KeptFunctions } from './kept-functions.ts'
import { count, reportMistake, reportTurn } from './reports.ts'
import { type TestChecks, type Turn, takeTurn } from './turn.ts'

const SCHEDULE_KEY = `${new RunKeys(SCHEDULE_ID).prefix}t`

/** The extension of a workflow's partition. */
export class Runs implements Extension {
  settling: Promise<unknown> | undefined
  readonly #host: ExtensionHost
  readonly #settings: WorkflowSettings
  readonly #steps: StepQueue
  readonly #kept: KeptFunctions
  readonly #failures: AwaitedFailures
  readonly #acceptances: Acceptances
  /** Tells this owner of the partition from earlier ones. */
  readonly #owner: number
  /** The messages that the partition owes itself, by id. */
  readonly #owed = new Map<string, 'resume' | 'schedule'>()
  /** By the ids of the runs that are in a turn: the warnings of rejections that nothing has handled. */
  readonly #strays = new Map<string, string[]>()
  /**
   * The functions that have gone on by themselves. One that was dropped counts too, as a replay would not show that.
   */
  readonly #strayed = new Map<string, { token: string; live: LiveRun }>()
  /** Where the search for runs with steps that are not queued goes on, and whether it must begin again then. */
  #search: { from: string; isRepeated: boolean } | undefined = { from: RUNNABLE, isRepeated: false }

  constructor(host: ExtensionHost, settings: WorkflowSettings) {
    const { store, partition, inputs } = host.task
    const partitions = inputs[0]?.topic.partitions ?? 1
    this.#host = host
    this.#settings = settings
    this.#owner = Math.floor(host.task.client.doors.clock.timestamp())
    this.#steps = new StepQueue(host, settings)
    this.#kept = new KeptFunctions(partitions)
    this.#failures = new AwaitedFailures(host)
    this.#acceptances = new Acceptances(host, settings)
    const isScheduled = settings.schedule !== undefined || store.get(SCHEDULE_KEY) !== undefined
    if (isScheduled && partitionOf(SCHEDULE_ID, partitions) === partition)
      this.#owed.set(SCHEDULE_ID, 'schedule')
  }

  get figures(): ExtensionFigures {
    const { waiting, hasWork, nextAt } = this.#steps.figures
    const own = this.#owed.size + Number(this.#search !== undefined && this.#steps.hasRoom)
    return { waiting: waiting + own, hasWork: hasWork || own > 0, nextAt }
  }

  get isDrained(): boolean {
    return this.#steps.isDrained
  }

  step(isStopping: boolean): boolean | Promise<boolean> {
    this.#failures.reportDue(isStopping)
    const hasOwed = this.#owed.size > 0
    if (hasOwed) for (const [id, message] of this.#owed) this.#host.deliver(id, message, [])
    if (hasOwed) this.#owed.clear()
    const hasFound = (!isStopping && this.#searchNext()) || hasOwed
    const stepped = this.#steps.step(isStopping)
    return typeof stepped === 'boolean' ? stepped || hasFound : stepped
  }

  deleted(id: string): void {
    const { task } = this.#host
    const state = stateIn(task.store.get(stateKey(id))?.value)
    const changes = new Changes(this.#inputOf(id, state, undefined))
    const { keys } = changes
    const { parents } = state
    const asks = changes.keysOf(keys.requests).flatMap((key) => changes.read<Request>(key).replies)
    const replies = [...asks, ...this.#waitersOf(keys).map(({ reply }) => reply)]
    if (parents.length + replies.length > 0) {
      const outcome = thrownOutcome(this.#notStartedError(id))
      for (const reply of replies) this.#reply(reply, outcome)
      for (const parent of parents) answerParent(changes, parent, outcome)
    }
    // The handler has ended, so they go to the task itself.
    for (const [at, { message, args, ...target }] of changes.tells.entries()) {
      const told = { target, envelope: encodeValue({ message, args }), trace: undefined }
      task.send(...inboxRecordOf(told, parents[at]?.partition ?? 0))
    }
    const left = hasWaitingRun(changes)
      ? state.signals
      : (changes.read<RunState['signals'] | undefined>(keys.leftSignals) ?? [])
    const kept = new Set(left.map(({ serial }) => keys.signal(serial)))
    for (const key of [...changes.keysOf(keys.prefix), keys.runnable])
      if (!kept.has(key)) task.store.delete(key)
    if (left.length > 0) {
      task.store.put(keys.leftSignals, { value: encodeValue(left) })
      this.#host.deliver(id, 'resume', [])
    }
    this.#kept.take(id)
    this.#acceptances.take(id)
    this.#steps.abort(id, () => this.#abortError(id, 'was deleted'))
  }

  accept(id: string, fingerprint: number): void {
    const { store } = this.#host.task
    if (store.get(stateKey(id)) !== undefined)
      store.put(new RunKeys(id).acceptance, { value: encodeValue(fingerprint) })
  }

  acceptAhead(id: string, acceptance: Acceptance): void {
    this.#acceptances.add(id, acceptance)
  }

  /** The handler of each message that changes a run. A start resolves with whether it is the first. */
  handle(call: HandlerCall, state: RunState, message: RunMessage): Promise<boolean> | undefined {
    const { id } = call.mail
    if (message.type === 'childEnded' && message.args[0] === '' && id === SCHEDULE_ID)
      return this.schedule(call, state, (to, its) => scheduledRunEnded(to, its, message.args[1]))
    const handled = this.#handle(call, state, message).catch((error: unknown) => {
      // Those become dead letters or errors. Without any other message, a finished step could run again.
      const isMalformed = message.type === 'start' && error instanceof TypeError
      const mayGo = isMalformed || message.type === 'signal' || message.type === 'request'
      const mustStay = isPermanent(error) && !mayGo
      if (!mustStay && holdReasonOf(error) === undefined) throw error
      this.#steps.abort(id, () => this.#abortError(id, 'is held'))
      count(this.#host, 'runsHeld')
      throw holdError('journal', error)
    })
    return this.#settle(handled)
  }

  /** Replays the run only to tell how this code differs from it. */
  probe(call: HandlerCall, state: RunState): Probed | Promise<Probed> {
    if (state.status === 'notStarted' || state.endedAt !== null) return { finding: null }
    if (call.isRefused) return { finding: unfit(fatalError().message) }
    const changes = new Changes(this.#inputOf(call.mail.id, state, undefined))
    return this.#settle(findingOf(changes).then((finding) => ({ finding })))
  }

  /** The handler of the schedule's messages. Each brings its timer in line with this code. */
  schedule(
    call: HandlerCall,
    asRun: RunState,
    decide?: (changes: Changes, state: ScheduleState) => void,
  ): undefined {
    const changes = new Changes(this.#inputOf(SCHEDULE_ID, newRunState(), undefined))
    const state = changes.read<ScheduleState | undefined>(SCHEDULE_KEY) ?? { queued: [] }
    const { repetition } = this.#settings.schedule ?? {}
    const { now } = changes.run
    const timer = JSON.stringify(repetition)
    decide?.(changes, state)
    Object.assign(asRun, SCHEDULE_STATE)
    if (repetition === undefined) call.delete()
    else if (timer !== state.timer) {
      const request = { name: 'schedule', message: 'tick', args: [], ...repetition }
      call.setTimer({ ...request, delayMs: firstDelayMs(repetition, now) }, now)
    }
    changes.writes.set(SCHEDULE_KEY, repetition ? encodeValue({ ...state, timer }) : null)
    this.#perform(call, { changes, live: undefined })
    return undefined
  }

  tick(call: HandlerCall, asRun: RunState): void {
    this.schedule(call, asRun, (changes, state) => tick(changes, state, call.mail.time ?? call.now))
  }

  status({ mail: { id } }: HandlerCall, state: RunState): WorkflowRun {
    return describeRun(this.#settings.name, id, state, this.#host.holdOf(id))
  }

  /** Undefined if the reply is deferred. The caller asks again after `timeoutMs`. */
  result(call: HandlerCall, state: RunState, timeoutMs: number): Outcome | undefined {
    const { store, client } = this.#host.task
    const { id, isRead } = call.mail
    const { reply = '' } = call.attempt.invocation
    if (timeoutMs === CONFIRMATION) {
      this.#failures.confirm(id)
      return {}
    }
    const keys = new RunKeys(id)
    if (state.endedAt !== null) return decodeValue(store.get(keys.result)?.value ?? '')
    // A read may have passed the start.
    if (state.status === 'notStarted' && !(isRead === true && this.#host.isBusy(id)))
      return thrownOutcome(this.#notStartedError(id))
    const now = client.doors.clock.timestamp()
    // From the ask's own time: after a downtime, most asks are of callers that have asked again since.
    const until = (call.mail.time ?? now) + timeoutMs
    const waiters = this.#waitersOf(keys).filter((waiter) => waiter.until > now)
    if (until > now && waiters.length >= WAITERS_MAX) {
      const text = `${WAITERS_MAX} callers wait for the result of ${this.#labelOf(id)} already.`
      return thrownOutcome(new ActorError('ACTOR_OVERLOADED', text, { outcome: 'not-written' }))
    }
    call.applied = () => {
      call.isReplyDeferred = true
      if (until > now)
        store.put(keys.waiters, {
          value: encodeValue([...waiters, { reply, until, owner: this.#owner }]),
        })
    }
    return undefined
  }

  /** Nothing else changes the store until the handler has ended. */
  #settle<Result>(handled: Promise<Result>): Promise<Result> {
    const settled = async (): Promise<void> => {
      await afterMicrotasks()
      this.settling = undefined
    }
    this.settling = handled.then(settled, settled)
    return handled
  }

  async #handle(call: HandlerCall, state: RunState, message: RunMessage): Promise<boolean> {
    const { task } = this.#host
    const { id } = call.mail
    // It comes back only if the turn is applied, as it is ahead of the store until then.
    const kept = this.#kept.take(id)
    const strayed = this.#strayed.get(id)
    this.#strayed.delete(id)
    if (strayed?.token === state.token && state.endedAt === null) checkReplayable(strayed.live)
    const input = this.#inputOf(
      id,
      state,
      call.attempt.invocation.reply,
      this.#acceptances.take(id),
    )
    const refusal = call.isRefused ? fatalError() : undefined
    const test = isKilledByTest(task.thread) ? this.#testChecksOf(id) : undefined
    const strays: string[] = []
    this.#strays.set(id, strays)
    const origin = { name: this.#host.kind.name, id, handler: message.type, input: '' }
    const report = (event: ActorEvent): void => this.#strayError(id, state, event)
    const pause = (): Promise<void> => sleep(task.client.doors, 0)
    let turn: Turn
    try {
      const take = (): Promise<Turn> => takeTurn(input, message, kept, pause, refusal, test)
      turn = await (traceHandler(
        { report, table: task.thread.table },
        origin,
        take,
      ) as Promise<Turn>)
      // Node announces a rejection that nothing handles only afterwards, and its warning belongs in this commit.
      if (turn.hasFailure) await pause()
    } finally {
      this.#strays.delete(id)
    }
    const { changes } = turn
    for (const text of strays) if (!state.warnings?.includes(text)) changes.warn(text)
    const isEmpty =
      state.status === 'notStarted' && state.serial === 0 && state.cancellation === 'none'
    if (changes.isDeleted || isEmpty) call.delete()
    this.#perform(call, turn, kept)
    return changes.hasStarted
  }

  #testChecksOf(id: string): TestChecks {
    return {
      newObserver: () => new LateVariables(),
      advanced: async (changes, live) => {
        const error = await checkVariables(changes, live)
        if (error !== undefined) reportMistake(this.#host, id, error)
      },
    }
  }

  /** A promise of the function's own has been rejected, and nothing waits for it. Each replay does that again. */
  #strayError(id: string, state: RunState, event: ActorEvent): void {
    const { task } = this.#host
    const { error } = Object(event)
    if (error === CONTINUED) return
    task.thread.report(event)
    const text = `An async function of its own has failed while nothing awaited it: ${summaryOf(withoutCredentials(error))}. Await it, as in Promise.all(items.map(…)) in place of forEach().`
    const isOwnCancellation = codeOf(error) === 'ACTOR_CANCELLED' && state.cancellation !== 'none'
    if (!isOwnCancellation) this.#strays.get(id)?.push(text)
  }

  #inputOf(
    id: string,
    state: RunState,
    reply: string | undefined,
    accepts?: RunInput['accepts'],
  ): RunInput {
    const { task, sequences } = this.#host
    const { store, partition } = task
    return {
      ...{ settings: this.#settings, id, state, store, partition, reply, accepts },
      now: Math.floor(task.client.doors.clock.timestamp()),
      isAttempting: () => this.#steps.isRunning(id),
      nextSequence: () => sequences.next(),
    }
  }

  #perform(call: HandlerCall, turn: Turn, kept?: LiveRun): void {
    const { task } = this.#host
    const { writes, timers, tells } = turn.changes
    // Or a lowered limit of the topic would fail the whole partition.
    if (hasRefusals(task.client))
      for (const [key, value] of writes)
        checkNotRefused(task.client, task.changelog.name, key.length + (value?.length ?? 0))
    for (const [number, dueAt] of timers) {
      const name = `${number}`
      if (dueAt === null || dueAt === Number.POSITIVE_INFINITY) call.cancelTimer(name)
      else {
        const message = number === EXPIRY ? 'expire' : number === CONTINUATION ? 'resume' : 'due'
        const delayMs = Math.max(0, dueAt - call.now)
        call.setTimer({
          name,
          delayMs,
          intervalMs: null,
          message,
          args: number > 0 ? [number] : [],
        })
      }
    }
    for (const { kind, id, message, args } of tells) void call.tell({ kind, id }, message, args)
    call.applied = () => this.#apply(call, turn, kept)
  }

  #apply(call: HandlerCall, turn: Turn, kept: LiveRun | undefined): void {
    const { changes, live } = turn
    const { task } = this.#host
    const { store } = task
    const { keys, result, run, hasSteps } = changes
    const { id, state } = run
    const { message } = call.attempt.invocation
    for (const [key, value] of changes.writes) {
      if (value === null) store.delete(key)
      else store.put(key, { value })
    }
    call.isReplyDeferred = message === 'request'
    for (const [reply, outcome] of changes.replies) this.#reply(reply, outcome)
    const waiters = result === undefined ? [] : this.#waitersOf(keys)
    // A caller that has asked an earlier owner may have ended with that process.
    const isAwaited = waiters.some(({ until, owner }) => until > run.now && owner === this.#owner)
    if (result !== undefined) {
      const mustConfirm = isAwaited && state.status === 'failed' && 'error' in result
      if (mustConfirm) this.#failures.add(id, result.error)
      for (const { reply } of waiters)
        this.#reply(reply, mustConfirm ? { ...result, mustConfirm } : result)
      store.delete(keys.waiters)
    }
    reportTurn(this.#host, turn, isAwaited)
    if (changes.isFunctionOver) {
      store.delete(keys.runnable)
      return this.#steps.abort(id, () => this.#abortError(id, 'has ended'))
    }
    if (live === undefined) {
      if (kept !== undefined) this.#kept.keep(id, kept, state, this.#steps.has(id))
      return
    }
    // A cancellation waits for the running steps, which end with their process.
    if (!hasSteps && state.cancellation !== 'requested') store.delete(keys.runnable)
    else if (store.get(keys.runnable) === undefined) store.put(keys.runnable, { value: '-' })
    if (hasSteps && message !== 'resume' && !this.#steps.hasRoom && !this.#steps.has(id)) {
      this.#search = { from: this.#search?.from ?? RUNNABLE, isRepeated: true }
      return
    }
    const { token } = state
    const common = { id, token, trace: call.mail.trace, isAtStart: changes.isAtStart }
    const why = state.endedAfter === undefined ? 'was cancelled' : 'has ended'
    for (const [number, attempt] of changes.attempts) {
      if (attempt !== null) this.#steps.add({ ...common, ...attempt })
      else this.#steps.abort(id, () => this.#abortError(id, why), { token, number })
    }
    this.#kept.keep(id, live, state, hasSteps)
    if (live !== kept) this.#watch(id, token, live)
  }

  #watch(id: string, token: string, live: LiveRun): void {
    live.execution.onChange = () => {
      if (this.#host.holdOf(id) !== undefined) return
      if (live.execution.strayed !== undefined) this.#strayed.set(id, { token, live })
      this.#owed.set(id, 'resume')
      this.#host.task.wake()
    }
  }

  /** After a take-over, and after the queue was full. */
  #searchNext(): boolean {
    const search = this.#search
    if (search === undefined || !this.#steps.hasRoom) return false
    const { task, holdOf, deliver } = this.#host
    const key = task.store.range(RUNNABLE, 1, search.from)[0]?.[0]
    if (key === undefined) {
      this.#search = search.isRepeated ? { from: RUNNABLE, isRepeated: false } : undefined
      return true
    }
    search.from = `${key}\0`
    const id = textIn(key.slice(RUNNABLE.length))
    if (!this.#steps.has(id) && holdOf(id) === undefined) deliver(id, 'resume', [])
    return true
  }

  #waitersOf({ waiters }: RunKeys): Waiter[] {
    return decodeValue(this.#host.task.store.get(waiters)?.value ?? '[]')
  }

  #reply(key: string, outcome: ResultAnswer): void {
    const { task } = this.#host
    task.reply({ partition: task.partition, key, value: recordPartOf(resultOutcome(outcome)) })
  }

  #labelOf(id: string): string {
    return labelOf(this.#settings.name, id)
  }

  #abortError(id: string, what: string): ActorError {
    return new ActorError('ACTOR_CANCELLED', `${this.#labelOf(id)} ${what}.`)
  }

  #notStartedError(id: string): Error {
    return invalid(`${this.#labelOf(id)} was not started, or has been deleted since. See 'keep'.`)
  }
}

/** Whether another attempt at the message would fail in the same way. */
export function isPermanent(error: unknown): boolean {
  return codeOf(error) === 'ACTOR_OVERLOADED' || error instanceof TypeError
}

function fatalError(): ActorError {
  const text =
    "The function is not called again, as it has ended its thread or process several times. Look for a loop that awaits no method of 'this', or for process.exit()."
  return new ActorError('ACTOR_FAILED', text)
}

function stateIn(stored = '{}'): RunState {
  try {
    return { ...newRunState(), ...decodeValue<Partial<RunState>>(stored) }
  } catch {
    // A state that cannot be read must still be deleted.
    return newRunState()
  }
}
