// The steps of one partition, outside its mailboxes: a run takes signals and answers while they run.
//
//   queued ──a share is free──▶ committing ──▶ ready ──▶ running ──▶ ended ──▶ a message to its run
//
// A step begins only when all that has led to it is committed, so a crash repeats only steps that have not finished.

import type { ExtensionFigures, ExtensionHost, GuardedQueue } from '@actorlog/entities/extension'
import { Queue } from '@actorlog/entities/extension'
import { ActorError } from '@actorlog/runtime/actors'
import { isKilledByTest } from '@actorlog/stateful-engine/cluster'
import { DueKeys, wakeAt } from '@actorlog/stateful-engine/handlers'
import { afterMicrotasks } from '../function/execution.ts'
import type { WorkflowSettings } from '../settings.ts'
import type { RunMessages } from '../store/kind.ts'
import { thrownOutcome } from '../store/records.ts'
import { INTERRUPTIONS_MAX } from './interruptions.ts'
import { ownedMs } from './owned-time.ts'
import { type AttemptEnd, type RunnableStep, StepAttempt } from './step-attempt.ts'

/** Steps that run for longer are no backlog, and a test's clock does not wait for them. Nor do they look fatal. */
const SLOW_MS = 1000
/** Beyond this, runs wait in the store. */
const QUEUED_MAX = 5000

/** Attempts by run and entry. */
export class StepQueue implements GuardedQueue<StepAttempt> {
  readonly #host: ExtensionHost
  readonly #settings: WorkflowSettings
  readonly #concurrency: number
  /** By id, and then by `placeOf`. */
  readonly #byRun = new Map<string, Map<string, StepAttempt>>()
  /** Both may also have some that were aborted since. */
  readonly #queued = new Queue<StepAttempt>()
  readonly #ready = new Queue<StepAttempt>()
  /** Those that are ready but for the messages of their run, by its id. */
  readonly #behindMessages = new Map<string, StepAttempt[]>()
  /** With the function that interrupts each. */
  readonly #running = new Map<StepAttempt, (error: unknown) => void>()
  readonly #deadlines = new DueKeys<StepAttempt>()
  /** The running ones that are not slow yet, the oldest first, with when they will be by the monotonic clock. */
  readonly #young = new Map<StepAttempt, number>()
  #isStopping = false
  readonly #ended = new Queue<[StepAttempt, AttemptEnd | undefined]>()
  /** Those beyond the queue. */
  #shares = 0
  /** By the monotonic clock: when the last commit for a step began, and when a step last began or asked. */
  #ownedAt = Number.NEGATIVE_INFINITY
  #activeAt: number | undefined

  constructor(host: ExtensionHost, settings: WorkflowSettings) {
    this.#host = host
    this.#settings = settings
    this.#concurrency = settings.concurrency
    const { signal } = host.task
    signal.addEventListener('abort', () => {
      for (const id of this.#byRun.keys()) this.abort(id, () => signal.reason)
    })
  }

  get hasRoom(): boolean {
    return this.#queued.length < QUEUED_MAX
  }

  get isDrained(): boolean {
    return this.#running.size + this.#ended.length === 0
  }

  get figures(): ExtensionFigures {
    const canBegin = this.#queued.length > 0 && this.#shares < this.#concurrency
    const hasWork = canBegin || this.#shares > this.#running.size || this.#activeAt !== undefined
    return { waiting: this.#shares + this.#queued.length, hasWork, nextAt: this.#deadlines.nextAt }
  }

  /** Whether the run has an attempt, at whatever stage. */
  has(id: string): boolean {
    return this.#byRun.has(id)
  }

  isRunning(id: string): boolean {
    for (const attempt of this.#byRun.get(id)?.values() ?? [])
      if (this.#running.has(attempt)) return true
    return false
  }

  /** Does nothing if the step has an attempt. */
  add(step: RunnableStep): void {
    const attempts = this.#byRun.get(step.id) ?? new Map<string, StepAttempt>()
    const place = placeOf(step.token, step.entry.number)
    if (attempts.has(place)) return
    const attempt = new StepAttempt(this.#host, step, () => this.#noteActivity())
    this.#byRun.set(step.id, attempts.set(place, attempt))
    this.#queued.push(attempt)
  }

  /** The attempts of a run, or that of one entry. One that has begun keeps its place until it ends. */
  abort(id: string, reason: () => unknown, only?: { token: string; number: number }): void {
    const attempts = this.#byRun.get(id)
    if (attempts === undefined) return
    for (const place of only ? [placeOf(only.token, only.number)] : attempts.keys()) {
      const attempt = attempts.get(place)
      if (attempt === undefined || attempt.isAborted) continue
      attempt.isAborted = true
      if (attempt.startedAt === undefined) attempts.delete(place)
      else attempt.signal(reason())
    }
    if (attempts.size === 0) this.#byRun.delete(id)
  }

  /** Returns whether there is something to commit. To begin a step is not, or each would cost two commits. */
  step(isStopping: boolean): boolean | Promise<boolean> {
    if (isStopping && !this.#isStopping) this.#stop()
    const begun = isStopping ? undefined : this.#beginNext()
    const ended = this.#ended.shift()
    if (ended !== undefined) this.#report(...ended)
    if (this.#watchClocks() || ended !== undefined) return true
    if (begun === undefined) return false
    // If it ends at once, it shares the commit of its run's start.
    return afterMicrotasks().then(() => {
      if (this.#ready.length > 0) this.#host.task.wake()
      return this.#ended.length > 0
    })
  }

  putBack(attempt: StepAttempt): void {
    this.#ready.unshift(attempt)
  }

  suspend(): void {}

  resume(attempt: StepAttempt): void {
    this.#ready.push(attempt)
  }

  /** A clean stop interrupts nothing. */
  #stop(): void {
    this.#isStopping = true
    this.#young.clear()
    for (const attempt of this.#running.keys()) attempt.interruptions = 0
    if (this.#running.size > 0) this.#host.task.requestCommit()
  }

  #beginNext(): StepAttempt | undefined {
    const { task, isBusy } = this.#host
    const { clock } = task.client.doors
    for (const [id, attempts] of this.#behindMessages) {
      if (isBusy(id) && this.has(id)) continue
      this.#behindMessages.delete(id)
      for (const attempt of attempts) this.#ready.push(attempt)
    }
    while (this.#shares < this.#concurrency) {
      const attempt = this.#queued.shift()
      if (attempt === undefined) break
      if (attempt.isAborted) continue
      this.#shares++
      const { isAtStart, entry } = attempt.step
      // The inbox has all that leads to a run's first steps. But a former owner must not begin what another finishes.
      if (isAtStart && entry.attempts === undefined && clock.now() < this.#ownedAt + this.#ownedMs)
        this.#ready.push(attempt)
      else this.#commitFirst(attempt, true)
    }
    const ready = this.#ready.shift()
    if (ready !== undefined) this.#begin(ready)
    return ready
  }

  get #ownedMs(): number {
    const { pace, program } = this.#host.task
    return ownedMs(pace.usualMs, program.sessionTimeoutMs)
  }

  /** `mayRepeat`: a commit that is confirmed late, as after a pause of the process, may be that of a former owner. */
  #commitFirst(attempt: StepAttempt, mayRepeat: boolean): void {
    const { task } = this.#host
    const { clock } = task.client.doors
    const at = clock.now()
    task.afterCommit((outcome) => {
      if (outcome !== 'committed') return
      this.#ownedAt = at
      if (mayRepeat && clock.now() >= at + this.#ownedMs) this.#commitFirst(attempt, false)
      else this.#ready.push(attempt)
    })
  }

  #begin(attempt: StepAttempt): void {
    const { task, guard, isBusy } = this.#host
    const { id, work } = attempt.step
    if (attempt.isAborted) return this.#ended.push([attempt, undefined])
    // A message that waits for the run may have the outcome of this very step, from the last owner.
    if (isBusy(id)) {
      const attempts = this.#behindMessages.get(id) ?? []
      attempts.push(attempt)
      return void this.#behindMessages.set(id, attempts)
    }
    const refusal = this.#refusalOf(attempt)
    if (refusal !== undefined)
      return this.#ended.push([attempt, { outcome: thrownOutcome(refusal), pauseMs: null }])
    if (!guard.admitsFrom(this, attempt)) return
    attempt.startedAt = task.client.doors.clock.timestamp()
    this.#deadlines.set(attempt, attempt.startedAt + work.timeoutMs)
    this.#young.set(attempt, task.client.doors.clock.now() + SLOW_MS)
    this.#noteActivity()
    const interrupted = new Promise<never>((_, reject) => this.#running.set(attempt, reject))
    // The function may have thrown at once.
    interrupted.catch(() => {})
    attempt.run(interrupted).then(
      (end) => {
        this.#deadlines.set(attempt, Number.POSITIVE_INFINITY)
        this.#running.delete(attempt)
        this.#young.delete(attempt)
        this.#ended.push([attempt, end])
        task.wake()
      },
      (error: unknown) => task.fail(error),
    )
  }

  #refusalOf(attempt: StepAttempt): ActorError | undefined {
    const { id, entry, work } = attempt.step
    const { name } = this.#settings
    const step = `The step '${entry.name}' of ${name}/${id} is not attempted again`
    if (this.#host.guard.refusal(attempt, name, entry.name) !== undefined) {
      const text = `${step}, as its process has ended several times in a row within ${SLOW_MS} ms of its beginning.`
      return new ActorError('ACTOR_FAILED', text)
    }
    if (attempt.interruptions < INTERRUPTIONS_MAX || !Number.isFinite(work.retry.attempts))
      return undefined
    const text = `${step}, as its process has ended during ${INTERRUPTIONS_MAX} attempts in a row. If it does not run out of memory, let it save checkpoints, or give it 'attempts: Infinity'.`
    return new ActorError('ACTOR_FAILED', text)
  }

  /** Without an outcome that counts, the run only learns that the attempt is over. */
  #report(attempt: StepAttempt, end: AttemptEnd | undefined): void {
    const { task, guard, deliver } = this.#host
    const { id, token, entry } = attempt.step
    const { startedAt = task.client.doors.clock.timestamp(), isAborted } = attempt
    const attempts = this.#byRun.get(id)
    this.#shares--
    guard.ended(attempt.mail.sequence)
    if (this.#running.size === 0) this.#activeAt = undefined
    attempt.interruptions = 0
    const place = placeOf(token, entry.number)
    if (attempts?.get(place) !== attempt) return
    attempts.delete(place)
    if (attempts.size === 0) this.#byRun.delete(id)
    if (end === undefined || isAborted) return deliver(id, 'resume', [])
    const args: RunMessages['attempted'] = [{ token, number: entry.number, startedAt, ...end }]
    deliver(id, 'attempted', args, attempt.trace)
  }

  #noteActivity(): void {
    this.#activeAt = this.#host.task.client.doors.clock.now()
  }

  /** Returns whether there is something new to commit. */
  #watchClocks(): boolean {
    if (this.#running.size === 0) return false
    const { task } = this.#host
    const { clock } = task.client.doors
    const now = clock.timestamp()
    while (this.#deadlines.nextAt <= now) {
      const late = this.#deadlines.take()
      if (late !== undefined) this.#running.get(late)?.(timeoutError(late.step))
    }
    wakeAt(task, this.#deadlines.nextAt, now)
    for (const [attempt, slowAt] of this.#young) {
      if (clock.now() < slowAt) {
        task.wake(slowAt - clock.now())
        break
      }
      this.#young.delete(attempt)
      this.#host.guard.ended(attempt.mail.sequence)
      if (!isKilledByTest(task.thread)) attempt.interruptions++
      task.requestCommit()
    }
    if (this.#activeAt === undefined || clock.now() < this.#activeAt + SLOW_MS) return false
    const isAsking = [...this.#running.keys()].some(({ openAsks }) => openAsks > 0)
    this.#activeAt = isAsking ? clock.now() : undefined
    return !isAsking
  }
}

/** After `continueAsNew`, an aborted attempt may still run beside an entry with its number. */
function placeOf(token: string, number: number): string {
  return `${number} ${token}`
}

function timeoutError({ entry, work }: RunnableStep): ActorError {
  const text = `The step '${entry.name}' did not settle within ${work.timeoutMs} ms. If it needs longer, raise its 'timeout'.`
  return new ActorError('ACTOR_HANDLER_TIMEOUT', text, { outcome: 'unknown' })
}
