// Finds out what the first message of a ready mailbox calls for. Mostly that is an attempt; but it may be a timer that
// has to wait or was cancelled, a call whose outcome is known, or one that needs other code.
import { invalid } from '@actorlog/runtime/actors'
import { holdError } from '@actorlog/stateful-engine/handlers'
import {
  DELETION,
  decodeOutcome,
  type Invocation,
  isFailure,
} from '@actorlog/stateful-engine/messages'
import { decodeValue } from '@actorlog/stateful-engine/state'
import type { Attempt } from '../handler/handler-call.ts'
import { hasAsked, type Mail, requestOf } from '../mailbox/mail.ts'
import type { Mailbox, Mailboxes } from '../mailbox/mailboxes.ts'
import type { EntitySettings } from '../settings.ts'
import { type Idempotency, type KeyedCall, keyedCallOf } from '../store/idempotency.ts'
import type { Firing, StoredTimer } from '../store/records.ts'
import type { States } from '../store/states.ts'
import type { Timers } from '../store/timers.ts'
import type { TimeOrder } from '../time/time-order.ts'
import type { TimerGrace } from '../time/timer-grace.ts'
import { DELETION_HANDLER, type Deletions } from './deletions.ts'
import type { Failures } from './failures.ts'
import type { Outcomes } from './outcomes.ts'

/** What the dispatcher uses. */
export interface DispatcherParts {
  readonly settings: EntitySettings
  readonly mailboxes: Pick<Mailboxes, 'finish'>
  readonly timers: Pick<Timers, 'current'>
  readonly order: TimeOrder
  readonly grace: Pick<TimerGrace, 'delays'>
  readonly states: Pick<States, 'isUsable'>
  readonly idempotency: Idempotency
  readonly outcomes: Outcomes
  readonly failures: Failures
  readonly deletions: Pick<Deletions, 'reached'>
}

/** One for each partition. */
export class Dispatcher {
  /** The message that was taken last, as it was decoded then; nearly always the next one to be handled. */
  decoded: { readonly mail: Mail; readonly invocation: Invocation } | undefined
  readonly #parts: DispatcherParts

  constructor(parts: DispatcherParts) {
    this.#parts = parts
  }

  /** Undefined if the message has been dealt with in another way. */
  attemptOf(mailbox: Mailbox, now: number): Attempt | undefined {
    const { order, timers, grace, mailboxes, failures } = this.#parts
    const { decoded } = this
    this.decoded = undefined
    order.moveTimerAhead(mailbox)
    const mail = mailbox.first
    if (decoded?.mail === mail) return this.#attemptOf(mailbox, decoded.invocation, undefined, now)
    let envelope: Invocation | Firing
    let timer: StoredTimer | undefined
    try {
      envelope = decodeValue<Invocation | Firing>(mail.envelope)
      if (!('message' in envelope)) timer = timers.current(mail.id, envelope)
    } catch (error) {
      return void failures.holdOrGiveUp(mailbox, '', error, true)
    }
    if ('message' in envelope) return this.#attemptOf(mailbox, envelope, undefined, now)
    if (timer === undefined) {
      order.forgetTimer(mail)
      return void mailboxes.finish(mailbox)
    }
    mail.time ??= timer.dueAt
    if (mail.attempts === 0 && !hasAsked(mail)) {
      if (order.moveMessageAhead(mailbox, timer.dueAt)) return this.attemptOf(mailbox, now)
      if (grace.delays(mailbox, timer)) return undefined
    }
    return this.#attemptOf(mailbox, timer, envelope, now)
  }

  #attemptOf(
    mailbox: Mailbox,
    invocation: Invocation,
    firing: Firing | undefined,
    now: number,
  ): Attempt | undefined {
    const { settings, states, idempotency, outcomes, mailboxes, failures } = this.#parts
    const mail = mailbox.first
    const { message } = invocation
    const handler = message === DELETION ? DELETION_HANDLER : settings.handlers.get(message)
    if (message === DELETION) this.#parts.deletions.reached(mail)
    mail.time ??= now
    let keyed: KeyedCall | undefined
    try {
      // To read again does no harm, and two reads beside each other could not share a key.
      if (handler?.isReadOnly !== true) keyed = keyedCallOf(mail.id, invocation)
    } catch (error) {
      return void failures.giveUp(mailbox, error, false)
    }
    const known = keyed && idempotency.recall(keyed, mail.time)
    if (known !== undefined) {
      // A tell has nobody to learn of a failure, so it takes the way to the dead letters.
      if (isFailure(known) && invocation.reply === undefined)
        outcomes.giveUp(mail, invocation, decodeOutcome(known))
      else outcomes.reply(invocation, known, () => requestOf(mail))
      return void mailboxes.finish(mailbox)
    }
    // The asker may have missed the last failure, and an earlier release leaves the log in the message.
    for (const log of [invocation.askLog, keyed && idempotency.askLogOf(keyed, mail.time)])
      if (log && log.attempts > (mail.askLog?.attempts ?? 0)) mail.askLog = log
    if (handler === undefined || (mail.isRead && !mail.isRepeat && !handler.isReadOnly)) {
      const what = handler === undefined ? 'handler' : 'read-only handler'
      const error = invalid(`The entity '${settings.kind.name}' has no ${what} '${message}'.`)
      // The code that can use its state is waited for without end, and may have the handler too.
      const isOfMessage = states.isUsable(mail.id)
      return void failures.holdOrGiveUp(mailbox, message, holdError('handler', error), isOfMessage)
    }
    mail.begunAt ??= now
    return { mailbox, invocation, firing, handler, keyed }
  }
}
