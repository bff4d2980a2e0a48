// Runs the handler of a mailbox's first message, and applies what comes of it.
import { checkedRecord } from '@actorlog/client'
import {
  ActorError,
  codeOf,
  inEmptyContext,
  isThenable,
  messageOf,
  traceHandler,
} from '@actorlog/runtime/actors'
import { inTrace } from '../../cluster/tracing.ts'
import { checkNotRefused, hasRefusals } from '../../engine/commit/refusals.ts'
import { numberRefusal } from '../../messages/ask-numbers.ts'
import { inboxRecordOf } from '../../messages/tells.ts'
import { namesOf } from '../../messages/topics.ts'
import { isFromNewerCode } from '../../state/deserialize-value.ts'
import { checkSize, decodeValue, encodeValue } from '../../state/values.ts'
import { HandlerCall, HandlerContext } from '../handler/handler-context.ts'
import type { Mailbox } from '../mailbox/mailboxes.ts'
import type { Handler, Retry } from '../settings.ts'
import { type KeyedCall, keyedCallOf } from '../store/idempotency.ts'
import {
  decodeOutcome,
  type EntityProgress,
  errorOutcome,
  type Firing,
  type Invocation,
  isFailure,
  labelOf,
  resultOutcome,
  summaryOf,
  timerKey,
} from '../store/records.ts'
import type { LoadedState } from '../store/states.ts'
import type { Draining } from './draining.ts'
import type { Intake } from './intake.ts'
import type { PartitionParts } from './partition-parts.ts'
import { Unhandled } from './unhandled.ts'

/** One attempt at the first message of a mailbox. */
interface Attempt {
  readonly mailbox: Mailbox
  readonly invocation: Invocation
  readonly firing: Firing | undefined
  readonly handler: Handler
  readonly call: HandlerCall
  readonly keyed: KeyedCall | undefined
}

/** It is stored beside a message of any size. */
const ERROR_LENGTH_MAX = 300
/** At most so much is stored beside the outcome of an idempotency key. */
const KEY_OVERHEAD_BYTES = 100

/** The attempts of one partition. */
export class Attempts {
  handled: number
  failed: number
  readonly unhandled: Unhandled
  readonly #parts: PartitionParts
  readonly #intake: Intake
  readonly #draining: Draining
  /** The async attempts that have ended while the transaction was full, oldest first. Their entities are still busy. */
  readonly #ended = new Map<HandlerCall, () => void>()

  constructor(
    parts: PartitionParts,
    intake: Intake,
    draining: Draining,
    progress: Partial<EntityProgress>,
  ) {
    this.handled = progress.handled ?? 0
    this.failed = progress.failed ?? 0
    this.unhandled = new Unhandled(parts, intake)
    this.#parts = parts
    this.#intake = intake
    this.#draining = draining
  }

  /** Applies the outcome that has waited longest for room. Returns whether there was one. */
  applyNext(): boolean {
    if (this.#ended.size === 0) return false
    for (const [call, apply] of this.#ended) {
      this.#ended.delete(call)
      apply()
      this.#draining.ended(call)
      break
    }
    return true
  }

  /** For a mailbox that was ready. */
  begin(mailbox: Mailbox): void {
    const parts = this.#parts
    const { order, decoded } = parts
    parts.decoded = undefined
    order.moveTimerAhead(mailbox)
    const mail = mailbox.first
    if (decoded?.mail === mail) return this.#beginWith(mailbox, decoded.invocation, undefined)
    let envelope: Invocation | Firing
    let timer: ReturnType<typeof parts.timers.current>
    try {
      envelope = decodeValue<Invocation | Firing>(mail.envelope)
      if (!('message' in envelope)) timer = parts.timers.current(mail.id, envelope)
    } catch (error) {
      if (isFromNewerCode(error)) return this.unhandled.hold(mailbox, 'encoding', '', error, true)
      return this.unhandled.giveUp(mailbox, error, true)
    }
    if ('message' in envelope) return this.#beginWith(mailbox, envelope, undefined)
    if (timer === undefined) {
      order.forgetTimer(mail)
      return parts.mailboxes.finish(mailbox)
    }
    mail.time ??= timer.dueAt
    if (mail.attempts === 0 && !mail.asks?.length) {
      if (order.moveMessageAhead(mailbox, timer.dueAt)) return this.begin(mailbox)
      if (parts.grace.delays(mailbox, timer)) return
    }
    this.#beginWith(mailbox, timer, envelope)
  }

  #beginWith(mailbox: Mailbox, invocation: Invocation, firing: Firing | undefined): void {
    const parts = this.#parts
    const { outcomes, kind } = parts
    const mail = mailbox.first
    const { message } = invocation
    const handler = parts.settings.handlers.get(message)
    const now = parts.now()
    mail.time ??= now
    let keyed: KeyedCall | undefined
    try {
      // To read again does no harm, and two reads beside each other could not share a key.
      if (handler?.isReadOnly !== true) keyed = keyedCallOf(mail.id, invocation)
    } catch (error) {
      return this.unhandled.giveUp(mailbox, error, false)
    }
    const known = keyed && parts.idempotency.recall(keyed, mail.time)
    if (known !== undefined) {
      // A tell has nobody to learn of a failure, so it takes the way to the dead letters.
      if (isFailure(known) && invocation.reply === undefined)
        outcomes.giveUp(mail, invocation, decodeOutcome(known))
      else outcomes.reply(invocation, known)
      return parts.mailboxes.finish(mailbox)
    }
    if (handler === undefined || (mail.isRead === true && !handler.isReadOnly)) {
      const what = handler === undefined ? 'handler' : 'read-only handler'
      const text = `The entity '${kind.name}' has no ${what} '${message}'.`
      const error = new ActorError('ACTOR_INVALID_ARGUMENT', text)
      // The code that can use its state is waited for without end, and may have the handler too.
      return this.unhandled.hold(mailbox, 'handler', message, error, parts.states.isUsable(mail.id))
    }
    mail.begunAt ??= now
    const call = new HandlerCall(parts, mail, invocation, handler.isReadOnly, now, firing)
    const attempt: Attempt = { mailbox, invocation, firing, handler, call, keyed }
    if (invocation.isGuess === true && keyed !== undefined)
      return this.#finish(attempt, errorOutcome(numberRefusal()))
    this.#run(attempt)
  }

  #run(attempt: Attempt): void {
    const { mailbox, invocation, handler, call, keyed } = attempt
    const { task, kind, states, guard } = this.#parts
    const { id, trace, envelope } = mailbox.first
    const { message, args } = invocation
    const origin = { name: kind.name, id, handler: message, input: envelope }
    let apply: () => void
    try {
      const found = states.find(id)
      if ('reason' in found)
        return this.unhandled.hold(mailbox, found.reason, message, found.error, false)
      const refusal = guard.refusal(mailbox, kind.name, message)
      if (refusal !== undefined) return this.unhandled.giveUp(mailbox, refusal, false)
      if (!guard.admits(mailbox, invocation.chain !== undefined)) return
      mailbox.call = call
      mailbox.key = keyed?.key
      const context = new HandlerContext(call)
      const result = inEmptyContext(() =>
        traceHandler(task.thread, origin, () => {
          states.prepare(found, message, handler.isReadOnly)
          return inTrace(trace, () => handler.handle.call(context, found.state, ...args))
        }),
      )
      if (isThenable(result)) {
        call.startClock()
        const running = this.#prepared(call, found, task.thread.inTime(message, result))
        return void this.#await(attempt, found, running)
      }
      found.watch?.stop()
      call.end('succeeded')
      const preparing = call.prepare()
      if (preparing !== undefined)
        return void this.#await(
          attempt,
          found,
          preparing.then(() => result),
        )
      apply = this.#succeeded(attempt, found, result)
    } catch (error) {
      return this.#threw(attempt, error)
    }
    apply()
  }

  async #prepared(
    call: HandlerCall,
    loaded: LoadedState,
    running: Promise<unknown>,
  ): Promise<unknown> {
    const result = await running
    loaded.watch?.stop()
    call.end('succeeded')
    await call.prepare()
    return result
  }

  async #await(attempt: Attempt, loaded: LoadedState, result: Promise<unknown>): Promise<void> {
    const { task, mailboxes } = this.#parts
    let apply: () => void
    this.#draining.began(attempt.call)
    try {
      apply = this.#succeeded(attempt, loaded, await result)
    } catch (error) {
      apply = () => {
        this.#threw(attempt, error)
        // Outside a step nothing else has the count of attempts committed.
        task.afterCommit(() => {})
      }
    }
    // The next owner of the partition handles the message again.
    if (task.signal.aborted) return
    try {
      // Thousands may end at once, and a transaction with the effects of all might never commit in time.
      if (this.#ended.size > 0 || task.roomBytes <= mailboxes.unparkedBytes)
        this.#ended.set(attempt.call, apply)
      else {
        apply()
        this.#draining.ended(attempt.call)
      }
      task.wake()
    } catch (error) {
      task.fail(error)
    }
  }

  /** Throws if an effect cannot be stored. Otherwise returns the function that applies them all. */
  #succeeded(attempt: Attempt, loaded: LoadedState, result: unknown): () => void {
    const { invocation, handler, call, keyed } = attempt
    const { task, states, timers, destinations } = this.#parts
    const { id } = loaded
    if (handler.isReadOnly) states.checkUnchanged(loaded, invocation.message)
    const changed =
      handler.isReadOnly || call.isDeleted ? undefined : states.encode(loaded, invocation.message)
    const state = call.isDeleted ? null : changed
    const outcome = resultOutcome(
      invocation.reply === undefined && keyed === undefined ? undefined : result,
    )
    checkSize(outcome.length, 'The result')
    const records = call.records()
    if (hasRefusals(task.client))
      this.#checkOwnRecords(
        attempt,
        changed === undefined ? 0 : states.bytesOf(loaded, changed),
        outcome,
      )
    return () => {
      if (state !== undefined) states.save(loaded, state)
      if (call.isDeleted) timers.cancelAll(id)
      for (const [name, timer] of call.timers ?? []) {
        if (timer === null) timers.cancel(id, name)
        else timers.set(id, name, call.withGrace(timer))
      }
      for (const told of call.tells) {
        const { kind, id } = told.target
        const [inbox, record] = inboxRecordOf(told, destinations.partitionOf(kind.name, id))
        task.send(inbox, record)
      }
      for (const { topic, record } of records) task.send(topic, record)
      this.handled++
      this.#finish(attempt, outcome)
    }
  }

  /** The topics of a kind take any value within our limit, unless somebody has given them a lower one. */
  #checkOwnRecords(attempt: Attempt, stateBytes: number, outcome: string): void {
    const { invocation, call, keyed } = attempt
    const { task, kind } = this.#parts
    const { changelog, replies } = namesOf(kind.name)
    const check = (topic: string, bytes: number): void => checkNotRefused(task.client, topic, bytes)
    check(changelog, stateBytes)
    if (keyed !== undefined)
      check(changelog, keyed.key.length + KEY_OVERHEAD_BYTES + outcome.length)
    if (invocation.reply !== undefined)
      check(replies, Buffer.byteLength(invocation.reply) + outcome.length)
    for (const [name, timer] of call.timers ?? []) {
      const value = timer === null ? '' : encodeValue(call.withGrace(timer))
      check(changelog, timerKey(call.handled.id, name).length + value.length)
    }
    for (const told of call.tells) {
      const [inbox, record] = inboxRecordOf(told, 0)
      check(inbox, checkedRecord(inbox, record).sizeBytes)
    }
  }

  #threw(attempt: Attempt, cause: unknown): void {
    const { mailbox, invocation, handler, call } = attempt
    const { task, kind, mailboxes, budget, pauses } = this.#parts
    const { retry } = handler
    const mail = mailbox.first
    call.end('failed')
    this.failed++
    this.#parts.guard.ended(mail.sequence)
    if (isAskDeadline(cause) && mailboxes.isFull && budget.isSpent)
      return task.fail(budget.error(kind.name, task.partition))
    const isLast = mail.attempts + 1 >= retry.attempts || mail.isSkipped === true
    if (invocation.reply !== undefined && (isLast || !call.hasMismatch)) {
      const text = `${labelOf(kind.name, mail.id)} failed in '${invocation.message}': ${messageOf(cause)}`
      return this.#finish(
        attempt,
        errorOutcome(new ActorError('ACTOR_FAILED', text, { cause, outcome: 'not-written' })),
      )
    }
    mail.error = summaryOf(cause).slice(0, ERROR_LENGTH_MAX)
    mailboxes.countAttempt(mailbox)
    if (isLast || !(call.hasMismatch || this.#isRetried(attempt, retry, cause)))
      this.unhandled.giveUp(mailbox, cause, false)
    else pauses.begin(mailbox, retry)
  }

  #isRetried({ mailbox, invocation }: Attempt, { isRetried }: Retry, cause: unknown): boolean {
    const { task, kind } = this.#parts
    try {
      return Boolean(isRetried(cause))
    } catch (error) {
      const origin = { name: kind.name, id: mailbox.first.id, handler: invocation.message }
      task.thread.report({ type: 'actorFailed', ...origin, error, isAsk: false })
      return true
    }
  }

  #finish({ mailbox, invocation, firing, call, keyed }: Attempt, outcome: string): void {
    const parts = this.#parts
    const { id, sequence } = mailbox.first
    parts.guard.ended(sequence)
    if (keyed !== undefined) parts.idempotency.remember(keyed, outcome, parts.now(), sequence)
    if (firing !== undefined) {
      parts.timers.finish(id, firing, call.elapsedMs)
      parts.order.forgetTimer(mailbox.first)
    }
    if (firing !== undefined || call.timers !== undefined) this.#intake.takeOverdue(mailbox)
    parts.outcomes.reply(invocation, outcome)
    parts.mailboxes.finish(mailbox)
  }
}

/** Also that of an ask within the ask. */
function isAskDeadline(error: unknown): boolean {
  if (codeOf(error) === 'ACTOR_ASK_DEADLINE') return true
  return error instanceof ActorError && error.code === 'ACTOR_FAILED' && isAskDeadline(error.cause)
}
