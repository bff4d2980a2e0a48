// The runs of one partition. For each message it has a `Turn` decide, and performs that with the handler's commit.
import { ActorError, codeOf, invalid } from '@actorlog/runtime/actors'
import { warn } from '../cluster/thread-client.ts'
import { checkNotRefused, hasRefusals } from '../engine/commit/refusals.ts'
import type { Extension, ExtensionFigures, ExtensionHost } from '../entity/handler/extension.ts'
import type { HandlerCall } from '../entity/handler/handler-call.ts'
import { stateKey } from '../entity/store/records.ts'
import { holdError, holdReasonOf } from '../handlers/holds.ts'
import { labelOf } from '../messages/envelopes.ts'
import { resultOutcome } from '../messages/outcomes.ts'
import { inboxRecordOf } from '../messages/tells.ts'
import { recordPartOf, textIn } from '../state/byte-strings.ts'
import { decodeValue, encodeValue } from '../state/values.ts'
import { describeRun, type WorkflowRun } from './descriptions.ts'
import { afterMicrotasks } from './execution.ts'
import { kindOf, type RunMessages } from './kind.ts'
import { JOURNAL_BYTES_MAX, WAITERS_MAX } from './limits.ts'
import {
  type Outcome,
  type Parent,
  RUNNABLE,
  RunKeys,
  type RunState,
  thrownOutcome,
  type Waiter,
} from './records.ts'
import { checkReplayable, type LiveRun } from './replay.ts'
import type { WorkflowSettings } from './settings.ts'
import { StepQueue } from './step-queue.ts'
import { EXPIRY, Turn } from './turn.ts'

/** So many waiting runs keep their functions, which spares a loop of short waits its replays. */
const IDLE_MAX = 64

/** The extension of a workflow's partition. */
export class Runs implements Extension {
  settling: Promise<unknown> | undefined
  readonly #host: ExtensionHost
  readonly #settings: WorkflowSettings
  readonly #steps: StepQueue
  /** Each function is as far as the store. `#idle` has the waiting runs, oldest first, with their bytes. */
  readonly #live = new Map<string, LiveRun>()
  readonly #idle = new Map<string, number>()
  #idleBytes = 0
  /** The runs whose functions have gone on by themselves, which a message must bring to their hold. */
  readonly #strayed: string[] = []
  /** Those functions, until that message. One that was dropped counts too, as a replay would not show its fault. */
  readonly #strayedLive = new Map<string, { token: string; live: LiveRun }>()
  /** Where the search for runs with steps that are not queued goes on, and whether it must begin again then. */
  #search: { from: string; isRepeated: boolean } | undefined = { from: RUNNABLE, isRepeated: false }

  constructor(host: ExtensionHost, settings: WorkflowSettings) {
    this.#host = host
    this.#settings = settings
    this.#steps = new StepQueue(host, settings.concurrency)
  }

  get figures(): ExtensionFigures {
    const { waiting, hasWork, nextAt } = this.#steps.figures
    const isSearching = this.#search !== undefined && this.#steps.hasRoom
    return { waiting: waiting + Number(isSearching), hasWork: hasWork || isSearching, nextAt }
  }

  get isDrained(): boolean {
    return this.#steps.isDrained
  }

  step(isStopping: boolean): boolean | Promise<boolean> {
    const strayed = this.#strayed.shift()
    if (strayed !== undefined) this.#host.deliver(strayed, 'resume', [])
    const hasFound = (!isStopping && this.#searchNext()) || strayed !== undefined
    const stepped = this.#steps.step(isStopping)
    return typeof stepped === 'boolean' ? stepped || hasFound : stepped
  }

  deleted(id: string): void {
    const { store } = this.#host.task
    const keys = new RunKeys(id)
    const parents = parentsIn(store.get(stateKey(id))?.value)
    if (parents.length > 0 || store.get(keys.waiters) !== undefined) {
      const outcome = thrownOutcome(this.#notStartedError(id))
      this.#answerWaiters(keys, outcome)
      for (const parent of parents) this.#answerParent(parent, outcome)
    }
    for (const [key] of store.range(keys.prefix, Number.POSITIVE_INFINITY)) store.delete(key)
    store.delete(keys.runnable)
    this.#takeLive(id)
    this.#steps.abort(id, () => this.#abortError(id, 'was deleted'))
  }

  /** The handler of each message that changes a run. */
  handle(call: HandlerCall, state: RunState, decide: (turn: Turn) => unknown): Promise<void> {
    const handled = this.#handle(call, state, decide).catch((error: unknown) => {
      // A signal becomes a dead letter. Without any other message, a finished step could run again.
      const mustStay = isPermanent(error) && call.attempt.invocation.message !== 'signal'
      if (!mustStay && holdReasonOf(error) === undefined) throw error
      const { id } = call.mail
      this.#steps.abort(id, () => this.#abortError(id, 'is held'))
      throw holdError('journal', error)
    })
    const settled = async (): Promise<void> => {
      await afterMicrotasks()
      this.settling = undefined
    }
    this.settling = handled.then(settled, settled)
    return handled
  }

  status({ mail: { id } }: HandlerCall, state: RunState): WorkflowRun {
    return describeRun(this.#settings.name, id, state, this.#host.holdOf(id))
  }

  /** Undefined if the reply is deferred. The caller asks again after `timeoutMs`. */
  result(call: HandlerCall, state: RunState, timeoutMs: number): Outcome | undefined {
    const { store, client } = this.#host.task
    const { id, isRead } = call.mail
    const { reply = '' } = call.attempt.invocation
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
        store.put(keys.waiters, { value: encodeValue([...waiters, { reply, until }]) })
    }
    return undefined
  }

  async #handle(
    call: HandlerCall,
    state: RunState,
    decide: (turn: Turn) => unknown,
  ): Promise<void> {
    const { task, sequences } = this.#host
    const { id } = call.mail
    // It comes back only if the turn is applied, as it is ahead of the store until then.
    const live = this.#takeLive(id)
    const strayed = this.#strayedLive.get(id)
    this.#strayedLive.delete(id)
    if (strayed?.token === state.token && state.endedAt === null) checkReplayable(strayed.live)
    const turn = new Turn({
      settings: this.#settings,
      id,
      state,
      store: task.store,
      partition: task.partition,
      live,
      now: Math.floor(task.client.doors.clock.timestamp()),
      isAttempting: () => this.#steps.isRunning(id),
      nextSequence: () => sequences.next(),
    })
    await decide(turn)
    // Or a lowered limit of the topic would fail the whole partition.
    if (hasRefusals(task.client))
      for (const [key, value] of turn.writes)
        checkNotRefused(task.client, task.changelog.name, key.length + (value?.length ?? 0))
    const isEmpty =
      state.status === 'notStarted' && state.serial === 0 && state.cancellation === 'none'
    if (turn.isExpired || isEmpty) call.delete()
    for (const [number, dueAt] of turn.timers) {
      const name = `${number}`
      if (dueAt === null || dueAt === Number.POSITIVE_INFINITY) call.cancelTimer(name)
      else {
        const sent =
          number === EXPIRY ? { message: 'expire', args: [] } : { message: 'due', args: [number] }
        call.setTimer({ name, delayMs: Math.max(0, dueAt - call.now), intervalMs: null, ...sent })
      }
    }
    for (const { kind, id: to, message, args } of turn.tells)
      void call.tell({ kind, id: to }, message, args)
    call.applied = () => this.#apply(call, state, turn, live === undefined)
  }

  #apply(call: HandlerCall, state: RunState, turn: Turn, isReplayed: boolean): void {
    const { task } = this.#host
    const { store } = task
    const { id, trace } = call.mail
    const { keys, live, result } = turn
    for (const [key, value] of turn.writes) {
      if (value === null) store.delete(key)
      else store.put(key, { value })
    }
    for (const warning of turn.warnings) task.afterCommit(() => warn(warning))
    if (result !== undefined) {
      this.#answerWaiters(keys, result)
      store.delete(keys.runnable)
      this.#steps.abort(id, () => this.#abortError(id, 'has ended'))
    }
    if (live === undefined) return
    const hasSteps = hasRunnableStep(turn, live)
    // A cancellation waits for the running steps, which end with their process.
    const isCancelling = state.cancellation === 'requested'
    if (!hasSteps && !isCancelling) store.delete(keys.runnable)
    else if (store.get(keys.runnable) === undefined) store.put(keys.runnable, { value: '-' })
    const isResumed = call.attempt.invocation.message === 'resume'
    if (hasSteps && !isResumed && !this.#steps.hasRoom && !this.#steps.has(id)) {
      this.#search = { from: this.#search?.from ?? RUNNABLE, isRepeated: true }
      return
    }
    const { token } = state
    const cancelled = (): ActorError => this.#abortError(id, 'was cancelled')
    const others = isReplayed || isResumed || isCancelling ? live.open.keys() : []
    for (const number of [...turn.changed, ...others]) {
      const open = live.open.get(number)
      const work = turn.workOf(open)
      if (open && work) this.#steps.add({ id, token, entry: open.entry, work, trace })
      else this.#steps.abort(id, cancelled, number)
    }
    this.#keepLive(id, token, live, hasSteps ? undefined : state.bytes)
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

  #takeLive(id: string): LiveRun | undefined {
    const live = this.#live.get(id)
    this.#live.delete(id)
    this.#idleBytes -= this.#idle.get(id) ?? 0
    this.#idle.delete(id)
    return live
  }

  /** A function is suspended by dropping it, since a throw would run its compensation. */
  #keepLive(id: string, token: string, live: LiveRun, idleBytes: number | undefined): void {
    this.#live.set(id, live)
    live.execution.onStrayed = () => {
      if (this.#host.holdOf(id) !== undefined) return
      this.#strayedLive.set(id, { token, live })
      this.#strayed.push(id)
      this.#host.task.wake()
    }
    if (idleBytes === undefined) return
    this.#idle.set(id, idleBytes)
    this.#idleBytes += idleBytes
    for (const oldest of this.#idle.keys()) {
      if (this.#idle.size <= IDLE_MAX && this.#idleBytes <= JOURNAL_BYTES_MAX) return
      this.#takeLive(oldest)
    }
  }

  #waitersOf({ waiters }: RunKeys): Waiter[] {
    return decodeValue(this.#host.task.store.get(waiters)?.value ?? '[]')
  }

  #answerWaiters(keys: RunKeys, result: Outcome): void {
    const { task } = this.#host
    const waiters = this.#waitersOf(keys)
    if (waiters.length === 0) return
    const value = recordPartOf(resultOutcome(result))
    for (const { reply } of waiters) task.reply({ partition: task.partition, key: reply, value })
    task.store.delete(keys.waiters)
  }

  #answerParent(
    { workflow, partitions, id, partition, token, number }: Parent,
    outcome: Outcome,
  ): void {
    const args: RunMessages['childEnded'] = [token, number, outcome]
    const target = { kind: kindOf(workflow, partitions), id }
    const envelope = encodeValue({ message: 'childEnded', args })
    this.#host.task.send(...inboxRecordOf({ target, envelope, trace: undefined }, partition))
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

function hasRunnableStep(turn: Turn, { open }: LiveRun): boolean {
  for (const each of open.values()) if (turn.workOf(each) !== undefined) return true
  return false
}

function parentsIn(state = '{}'): readonly Parent[] {
  try {
    return decodeValue<Partial<RunState>>(state).parents ?? []
  } catch {
    // A state that cannot be read must still be deleted.
    return []
  }
}
