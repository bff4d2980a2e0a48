// Calls the handler of a message, waits for it, and decides whether one that has thrown gets another attempt.
import { explainBigint, type OperationStart } from '@actorlog/client'
import {
  ActorError,
  codeOf,
  inEmptyContext,
  intercept,
  interceptorsOf,
  isInstance,
  isThenable,
  traceHandler,
} from '@actorlog/runtime/actors'
import { holdReasonOf, isRetried } from '@actorlog/stateful-engine/handlers'
import {
  asMistake,
  DELETION,
  errorOutcome,
  namesOf,
  numberRefusal,
  summaryWithCauses,
} from '@actorlog/stateful-engine/messages'
import { HandlerContext } from '../handler/context.ts'
import { type Attempt, HandlerCall, type HandlerHost } from '../handler/handler-call.ts'
import type { Mailboxes } from '../mailbox/mailboxes.ts'
import { failingAfter, retryFor } from '../mailbox/retry-limits.ts'
import type { SpillBudget } from '../mailbox/spill-budget.ts'
import type { LoadedState, States } from '../store/states.ts'
import type { CommandsAhead } from './commands-ahead.ts'
import type { CrashGuard } from './crash-guard.ts'
import type { Failures } from './failures.ts'
import type { Results } from './results.ts'
import type { RunningCalls } from './running-calls.ts'

/** What attempts use. */
export interface AttemptsParts {
  readonly host: HandlerHost
  readonly mailboxes: Pick<Mailboxes, 'countAttempt' | 'isFull'>
  readonly budget: SpillBudget
  readonly states: Pick<States, 'find' | 'findUnread' | 'prepare' | 'guard'>
  readonly commands: Pick<CommandsAhead, 'admits'>
  readonly guard: CrashGuard
  readonly running: RunningCalls
  readonly results: Results
  readonly failures: Failures
}

/** What an attempt has come to: the function that applies it. */
type Ending = (() => void) | Promise<() => void>

/** It is stored beside a message of any size. */
const ERROR_LENGTH_MAX = 300

/** The attempts of one partition. */
export class Attempts {
  failed: number
  readonly #parts: AttemptsParts

  constructor(parts: AttemptsParts, failed: number) {
    this.failed = failed
    this.#parts = parts
  }

  begin(attempt: Attempt, now: number): void {
    const { host, states, commands, guard, running, results, failures } = this.#parts
    const { mailbox, invocation, keyed } = attempt
    const call = new HandlerCall(host, attempt, now)
    if (invocation.isGuess === true && keyed !== undefined)
      return results.finish(call, errorOutcome(numberRefusal(), call.mail.askLog))
    let loaded: LoadedState | undefined
    let ending: Ending
    try {
      const { id } = call.mail
      loaded = invocation.message === DELETION ? states.findUnread(id) : states.find(id)
      if (call.mail.isSkipped === true) return failures.skip(mailbox)
      if (!commands.admits(mailbox)) return
      if (failures.continuePause(mailbox, attempt.handler.retry, now)) return
      const refusal = guard.refusal(mailbox, host.kind.name, invocation.message)
      call.isRefused = refusal !== undefined
      if (call.isRefused && !call.extension) return failures.giveUp(mailbox, refusal, false)
      if (!call.isRefused && !guard.admits(mailbox, invocation.chain !== undefined)) return
      mailbox.key = keyed?.key
      ending = this.#run(call, loaded)
    } catch (error) {
      if (loaded === undefined && holdReasonOf(error) !== undefined)
        return failures.holdOrGiveUp(mailbox, invocation.message, error, false)
      ending = this.#threw(call, loaded, error)
    }
    if (typeof ending === 'function') ending()
    else void running.add(call, ending)
  }

  #run(call: HandlerCall, loaded: LoadedState): Ending {
    const { host, states, results } = this.#parts
    const { thread, telemetry } = host.task
    const { invocation, handler } = call.attempt
    const { id, envelope } = call.mail
    const { message } = invocation
    const context = new HandlerContext(call)
    const origin = { name: host.kind.name, id, handler: message, input: envelope }
    if (telemetry !== undefined && host.kind.untraced?.includes(message) !== true)
      call.operation = telemetry.begin(this.#startOf(call))
    let isCalled = false
    const work = (): unknown => {
      isCalled = true
      states.prepare(loaded, handler.isReadOnly, !handler.isReadOnly && !call.extension)
      states.guard.nextContext(context)
      // A workflow's function has no services; its steps wait by themselves.
      const reopened = call.extension ? undefined : thread.userServices.briefWait(host.task.program)
      const handleNow = (): unknown => this.#handle(call, context, loaded.state)
      const handle =
        reopened === undefined
          ? handleNow
          : (): unknown =>
              reopened.then(() => {
                if (call.status === 'failed')
                  throw new Error('The call has ended while it waited for a service.')
                return handleNow()
              })
      if (call.operation !== undefined) return call.operation.run(handle)
      return telemetry === undefined ? handle() : telemetry.within(call.mail.trace, handle)
    }
    let result: unknown
    try {
      result = inEmptyContext(() => traceHandler(thread, origin, work))
    } catch (error) {
      if (isCalled || call.extension === undefined) throw error
      // Threads have died in this call.
      call.isRefused = true
      result = work()
    }
    const returned = (value: unknown): Ending => {
      loaded.watch?.stop()
      const { state, before } = loaded
      const resultIs = invocation.reply === undefined ? 'tolerated' : 'reply'
      const hasAwaited = isThenable(result)
      if (before)
        states.guard.after({
          handler: message,
          state,
          before,
          result: value,
          resultIs,
          holder: id,
          hasAwaited,
        })
      call.end('succeeded')
      const succeeded = (): (() => void) => {
        try {
          const apply = results.succeeded(call, loaded, value)
          call.operation?.end()
          return apply
        } catch (error) {
          throw asMistake(error)
        }
      }
      return call.prepare()?.then(succeeded) ?? succeeded()
    }
    if (isThenable(result)) call.startClock()
    const ending = isThenable(result)
      ? thread.inTime(message, result).then(returned)
      : returned(result)
    if (typeof ending === 'function') return ending
    return ending.catch((error: unknown) => this.#threw(call, loaded, error))
  }

  /** The handlers of a workflow and that of a deletion are the library's own, and so are not intercepted. */
  #handle(call: HandlerCall, context: HandlerContext, state: unknown): unknown {
    const { kind, task } = this.#parts.host
    const { handler, invocation } = call.attempt
    const { message, args } = invocation
    const interceptors = interceptorsOf(task.thread, task.program)
    if (interceptors === undefined || call.extension !== undefined || message === DELETION)
      return handler.handle.call(context, state, ...args)
    return intercept(
      interceptors,
      {
        kind: 'entity',
        name: kind.name,
        id: call.mail.id,
        message,
        args,
        state,
        service: (definition) => task.thread.userServices.get(task.program, definition),
      },
      () => handler.handle.call(context, state, ...args),
    )
  }

  #startOf({ attempt, mail }: HandlerCall): OperationStart {
    const { kind, task } = this.#parts.host
    const { message } = attempt.invocation
    return {
      type: 'process',
      name: attempt.firing === undefined ? 'process' : 'timer',
      topic: namesOf(kind.name).inbox,
      template: `${kind.name}.${message}`,
      group: task.program.name,
      partition: task.partition,
      handler: message,
      key: mail.id,
      attempt: mail.attempts + 1,
      trace: mail.trace,
    }
  }

  #threw(call: HandlerCall, loaded: LoadedState | undefined, error: unknown): Ending {
    const { host, mailboxes, budget, guard, results, failures } = this.#parts
    const { task, kind } = host
    const { mailbox, invocation, handler } = call.attempt
    const { mail } = call
    call.end('failed')
    explainBigint(error)
    call.operation?.fail(error)
    const attempts = mail.attempts + 1
    if (task.signal.aborted) return () => {}
    if (holdReasonOf(error) === 'journal')
      return () => {
        guard.ended(mail.sequence)
        failures.holdOrGiveUp(mailbox, invocation.message, error, false)
      }
    if (isAskDeadline(error) && mailboxes.isFull && budget.isSpent)
      return () => task.fail(budget.error(kind.name, task.partition))
    const { message } = invocation
    const failed = { name: kind.name, id: mail.id, handler: message, attempts, error }
    const now = task.client.doors.clock.timestamp()
    const failure = { message, error, tookMs: call.elapsedMs, now }
    const failing = failingAfter(mail, handler.retry, failure)
    const ended = (retries: boolean) => (): void => {
      this.failed++
      guard.ended(mail.sequence)
      const isLast = !retries || mail.isSkipped === true
      if (isLast && invocation.reply !== undefined) return results.failed(call, loaded, error)
      mail.error = summaryWithCauses(error).slice(0, ERROR_LENGTH_MAX)
      mail.failing = failing
      mailboxes.countAttempt(mailbox)
      if (isLast) failures.giveUp(mailbox, error, false)
      else failures.pause(mailbox, handler.retry, error)
    }
    if (invocation.reply !== undefined) return ended(false)
    const retries = isRetried(task.thread, retryFor(handler.retry, failing), failed)
    return typeof retries === 'boolean' ? ended(retries) : retries.then(ended)
  }
}

/** Also that of an ask within the ask. */
function isAskDeadline(error: unknown): boolean {
  if (codeOf(error) === 'ACTOR_ASK_DEADLINE') return true
  return (
    isInstance(error, ActorError) && error.code === 'ACTOR_FAILED' && isAskDeadline(error.cause)
  )
}
