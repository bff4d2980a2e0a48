// One attempt at a step: the call of its function, with its key, its signal and its asks.
import { inEmptyContext, invalid, traceHandler } from '@actorlog/runtime/actors'
import type { TraceHeaders } from '../cluster/tracing.ts'
import { type Asker, HandlerAsks } from '../entity/handler/asks.ts'
import type { ExtensionHost } from '../entity/handler/extension.ts'
import type { Mail } from '../entity/mailbox/mail.ts'
import { isRetried } from '../handlers/retry.ts'
import { pauseMsOf } from '../handlers/retry-pauses.ts'
import type { AskLog } from '../messages/ask-log.ts'
import { refOf, type Sender, type Target } from '../messages/ref.ts'
import { decodeValue, encodeValue } from '../state/values.ts'
import type { WorkflowStepContext } from './context.ts'
import type { StepWork } from './execution.ts'
import type { EndedAttempt } from './kind.ts'
import { checkValue } from './limits.ts'
import { type Entry, RunKeys, thrownOutcome, valueOutcome } from './records.ts'
import { keyOf } from './turn.ts'

/** A step that is to be attempted. */
export interface RunnableStep {
  readonly id: string
  readonly token: string
  readonly entry: Entry
  readonly work: StepWork
  readonly trace: TraceHeaders | undefined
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
      entity: (definition, its) => refOf(this, definition, its),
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
    let result: unknown
    try {
      const perform = (): unknown => work.work.call(undefined, context)
      const call = operation ? (): unknown => operation.run(perform) : perform
      const returned = inEmptyContext(() => traceHandler(task.thread, origin, call))
      result = await Promise.race([returned, interrupted])
      // Even if the step has caught it.
      if (this.#asks?.mismatch !== undefined) throw this.#asks.mismatch
    } catch (error) {
      operation?.fail(error)
      return this.#failed(error)
    }
    operation?.end()
    this.status = 'succeeded'
    try {
      checkValue(result, `The result of the step '${entry.name}'`)
      // A copy, as the step's code may go on to change it.
      return { outcome: decodeValue(encodeValue(valueOutcome(result))), pauseMs: null }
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
    if (this.status !== 'running')
      throw invalid(`The step '${this.step.entry.name}' has ended. Await what it starts.`)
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

  async #failed(error: unknown): Promise<AttemptEnd> {
    const { kind, task } = this.#host
    const { id, entry, work } = this.step
    this.#asks?.abandon()
    this.#saveAskLog()
    this.status = 'failed'
    this.signal(error)
    const attempts = this.mail.attempts + 1 - (entry.attemptsBefore ?? 0)
    const failed = { name: kind.name, id, handler: entry.name, attempts, error }
    const retries = !this.isAborted && (await isRetried(task.thread, work.retry, failed))
    const pauseMs = retries ? pauseMsOf(work.retry, attempts) : null
    return { outcome: thrownOutcome(error), pauseMs }
  }

  #createAsks(): HandlerAsks {
    const { id, token, entry } = this.step
    const stored = this.#host.task.store.get(new RunKeys(id).askLog(entry.number))
    this.mail.askLog = stored
      ? decodeValue<AskLog>(stored.value)
      : { scope: keyOf(token, entry), attempts: 0, made: [], sent: {} }
    const host = { ...this.#host, mailboxes: { changed: () => this.#saveAskLog() } }
    return new HandlerAsks(host, this, { mailbox: { openAsks: undefined }, invocation: {} })
  }

  /** Afterwards the log may be that of the next attempt, or the run deleted. The asked entity still knows the key. */
  #saveAskLog(): void {
    const { task } = this.#host
    const { id, askLog } = this.mail
    if (askLog === undefined || this.status !== 'running' || this.isAborted) return
    task.store.put(new RunKeys(id).askLog(this.step.entry.number), { value: encodeValue(askLog) })
    task.requestCommit()
  }
}
