// One attempt at a step: the call of its function, with its key, its signal and its asks.
import { explainBigint } from '@actorlog/client'
import type { ExtensionHost, Mail } from '@actorlog/entities/extension'
import { type Asker, HandlerAsks } from '@actorlog/entities/extension'
import {
  inEmptyContext,
  intercept,
  interceptorsOf,
  invalid,
  traceHandler,
} from '@actorlog/runtime/actors'
import type { TraceHeaders } from '@actorlog/stateful-engine/cluster'
import { isKilledByTest } from '@actorlog/stateful-engine/cluster'
import { isRetried, pauseMsOf } from '@actorlog/stateful-engine/handlers'
import type { AskLog } from '@actorlog/stateful-engine/messages'
import { refOf, type Sender, storedValue, type Target } from '@actorlog/stateful-engine/messages'
import { decodeValue, encodeValue } from '@actorlog/stateful-engine/state'
import type { WorkflowStepContext } from '../context.ts'
import { copyOf, keyOf, type StepWork } from '../function/calls.ts'
import { watchVariables } from '../mistakes/determinism.ts'
import { type EndedAttempt, kindOfWorkflow } from '../store/kind.ts'
import { type Checkpoint, type Entry, RunKeys, thrownOutcome } from '../store/records.ts'
import { WATCHED_FROM, withoutExits } from './interruptions.ts'

/** A step that is to be attempted. */
export interface RunnableStep {
  readonly id: string
  readonly token: string
  readonly entry: Entry
  readonly work: StepWork
  readonly trace: TraceHeaders | undefined
  /** The inbox has all that leads to it. */
  readonly isAtStart: boolean
}

/** How an attempt has ended. */
export type AttemptEnd = Pick<EndedAttempt, 'outcome' | 'pauseMs'>

/** From when its step is queued until it has ended. */
export class StepAttempt implements Sender, Asker {
  readonly step: RunnableStep
  /** What the asks and the guard against crashes know of a handler's message. */
  readonly mail: Mail
  status: Asker['status'] = 'running'
  /** By the wall clock; undefined until its function is called. */
  startedAt: number | undefined
  /** Its outcome no longer counts. */
  isAborted = false
  openAsks = 0
  readonly #keys: RunKeys
  /** The error of its call that would have ended the process. */
  #exit: Error | undefined
  readonly #host: ExtensionHost
  readonly #onAsked: () => void
  #aborter: AbortController | undefined
  #asks: HandlerAsks | undefined
  /** A step that is resumed after a take-over begins a trace, which the later steps continue. */
  #ownTrace: TraceHeaders | undefined

  /** `onAsked` is called when one of its asks begins or ends. */
  constructor(host: ExtensionHost, step: RunnableStep, onAsked: () => void) {
    const { id, entry, trace } = step
    const { sequence = 0, attempts = 0 } = entry
    this.step = step
    this.mail = { id, sequence, envelope: '', trace, time: undefined, attempts }
    this.#keys = new RunKeys(id)
    this.#host = host
    this.#onAsked = onAsked
  }

  get first(): Mail {
    return this.mail
  }

  get trace(): TraceHeaders | undefined {
    return this.mail.trace ?? this.#ownTrace
  }

  get causedAt(): number {
    return this.#host.task.client.doors.clock.timestamp()
  }

  /** The long attempts in a row that have not ended. This one is among them once it has run for a while. */
  get interruptions(): number {
    const key = this.#keys.interruptions(this.step.entry.number)
    return Number(this.#host.task.store.get(key)?.value ?? 0)
  }

  set interruptions(count: number) {
    const { store } = this.#host.task
    const key = this.#keys.interruptions(this.step.entry.number)
    // The key may be that of another journal by now.
    if (this.isAborted) return
    if (count === 0) store.delete(key)
    else store.put(key, { value: `${count}` })
  }

  get #checkpoint(): Checkpoint | undefined {
    const key = this.#keys.checkpoint(this.step.entry.number)
    return decodeValue(this.#host.task.store.get(key)?.value ?? '')
  }

  /** Never rejects. `interrupted` ends the wait for the function with an error. */
  async run(interrupted: Promise<never>): Promise<AttemptEnd> {
    const { kind, task } = this.#host
    const { id, token, entry, work } = this.step
    const aborter = (): AbortController => (this.#aborter ??= new AbortController())
    const context: WorkflowStepContext = {
      key: keyOf(token, entry),
      attempt: this.mail.attempts + 1,
      get signal() {
        return aborter().signal
      },
      checkpoint: this.#checkpoint?.value,
      saveCheckpoint: (value) => this.#saveCheckpoint(value),
      entity: (definition, its) => refOf(this, definition, its),
      service: (definition) => task.thread.userServices.get(task.program, definition),
    }
    const origin = { name: kind.name, id, handler: entry.name, input: context.key }
    const operation = task.telemetry?.begin({
      type: 'process',
      name: 'step',
      template: kind.name,
      group: task.program.name,
      partition: task.partition,
      step: entry.name,
      key: id,
      attempt: context.attempt,
      trace: this.trace,
    })
    if (this.mail.trace === undefined) this.#ownTrace = operation?.trace
    const noteVariables = isKilledByTest(task.thread) ? watchVariables(work.work) : undefined
    let result: unknown
    try {
      const reopened = task.thread.userServices.briefWait(task.program)
      if (reopened !== undefined) {
        await Promise.race([reopened, interrupted])
        task.signal.throwIfAborted()
        context.signal.throwIfAborted()
      }
      const own = (): unknown => this.#work(context)
      const watched = (): unknown =>
        withoutExits(own, (error) => {
          this.#exit = error
        })
      const perform = this.interruptions < WATCHED_FROM ? own : watched
      const call = operation ? (): unknown => operation.run(perform) : perform
      const returned = inEmptyContext(() => traceHandler(task.thread, origin, call))
      result = await Promise.race([returned, interrupted])
      // Even if the step has caught it.
      if (this.#exit !== undefined) throw this.#exit
    } catch (error) {
      explainBigint(error)
      operation?.fail(error)
      return this.#failed(error)
    } finally {
      noteVariables?.()
    }
    operation?.end()
    this.status = 'succeeded'
    try {
      const stored = storedValue(result, `The result of the step '${entry.name}'`)
      // A copy, as the step's code may go on to change it.
      return { outcome: copyOf(stored), pauseMs: null }
    } catch (error) {
      // It has done its work, which another attempt would only repeat.
      return { outcome: thrownOutcome(error), pauseMs: null }
    }
  }

  /** Aborts the step's `signal`. */
  signal(reason: unknown): void {
    this.#aborter ??= new AbortController()
    this.#aborter.abort(reason)
  }

  tell(): Promise<void> {
    return Promise.reject(invalid('A step can ask an entity, but not tell it.'))
  }

  async ask(target: Target, message: string, args: unknown[]): Promise<unknown> {
    this.#checkRunning()
    this.#asks ??= this.#createAsks()
    this.openAsks++
    this.#onAsked()
    try {
      return await this.#asks.ask(target, message, args)
    } finally {
      this.openAsks--
      this.#onAsked()
    }
  }

  #work(context: WorkflowStepContext): unknown {
    const { kind, task } = this.#host
    const { id, entry, work } = this.step
    const perform = (): unknown => work.work.call(undefined, context)
    const interceptors = interceptorsOf(task.thread, task.program)
    if (interceptors === undefined) return perform()
    return intercept(
      interceptors,
      {
        kind: 'workflow',
        name: kind.name.slice(kindOfWorkflow('').length),
        id,
        message: entry.name,
        args: [context],
        state: undefined,
        service: context.service,
      },
      perform,
    )
  }

  #checkRunning(): void {
    if (this.status !== 'running')
      throw invalid(`The step '${this.step.entry.name}' has ended. Await what it starts.`)
  }

  /** The asks that follow have a log of their own, unless an earlier attempt had got further. */
  #saveCheckpoint(value: unknown): Promise<void> {
    const { task } = this.#host
    const { number, name } = this.step.entry
    this.#checkRunning()
    this.#aborter?.signal.throwIfAborted()
    if (this.openAsks > 0)
      throw invalid(`The step '${name}' must await its asks before it saves a checkpoint.`)
    const stored = storedValue(value, `The checkpoint of the step '${name}'`)
    const serial = (this.#checkpoint?.serial ?? 0) + 1
    task.store.put(this.#keys.checkpoint(number), { value: encodeValue({ serial, ...stored }) })
    this.#asks ??= this.#createAsks()
    if (this.#asks.retireOwn()) this.#saveAskLog()
    else {
      task.store.delete(this.#keys.askLog(number))
      this.#asks = this.mail.askLog = undefined
    }
    this.interruptions = Math.min(1, this.interruptions)
    const saved = new Promise<void>((resolve, reject) => {
      this.#aborter ??= new AbortController()
      const { signal } = this.#aborter
      const aborted = (): void => reject(signal.reason)
      signal.addEventListener('abort', aborted)
      task.afterCommit((outcome) => {
        if (outcome !== 'committed') return
        signal.removeEventListener('abort', aborted)
        resolve()
      })
    })
    // It need not be awaited.
    saved.catch(() => {})
    return saved
  }

  async #failed(error: unknown): Promise<AttemptEnd> {
    const { kind, task } = this.#host
    const { id, entry, work } = this.step
    this.#asks?.abandon()
    this.#saveAskLog()
    this.status = 'failed'
    this.signal(error)
    const attempts = this.mail.attempts + 1 - (entry.attemptsBefore ?? 0)
    const failed = { name: kind.name, id, handler: entry.name, attempts, error }
    const isOver = this.isAborted || this.#exit !== undefined
    const retries = !isOver && (await isRetried(task.thread, work.retry, failed))
    const pauseMs = retries ? pauseMsOf(work.retry, attempts) : null
    return { outcome: thrownOutcome(this.#exit ?? error), pauseMs }
  }

  #createAsks(): HandlerAsks {
    const { token, entry } = this.step
    const stored = this.#host.task.store.get(this.#keys.askLog(entry.number))
    const serial = this.#checkpoint?.serial
    const scope = keyOf(token, entry) + (serial === undefined ? '' : `.${serial}`)
    this.mail.askLog = stored
      ? decodeValue<AskLog>(stored.value)
      : { scope, attempts: 0, made: [], sent: {} }
    const host = { ...this.#host, mailboxes: { changed: () => this.#saveAskLog() } }
    return new HandlerAsks(host, this, { mailbox: { openAsks: undefined }, invocation: {} })
  }

  /** Afterwards the log may be that of the next attempt, or the run deleted. The asked entity still knows the key. */
  #saveAskLog(): void {
    const { task } = this.#host
    const { askLog } = this.mail
    if (askLog === undefined || this.status !== 'running' || this.isAborted) return
    task.store.put(this.#keys.askLog(this.step.entry.number), { value: encodeValue(askLog) })
    task.requestCommit()
  }
}
