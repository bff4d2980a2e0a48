// What becomes of a first message that no handler has finished: it waits for its next attempt or for other code, is
// given up, or a person decides about it.
import { ActorError, messageOf } from '@actorlog/runtime/actors'
import type { Retry } from '@actorlog/stateful-engine/handlers'
import { holdFingerprintOf, holdReasonOf, RetryPauses } from '@actorlog/stateful-engine/handlers'
import {
  type Command,
  ID_BYTES_MAX,
  type Invocation,
  labelOf,
  summaryOf,
} from '@actorlog/stateful-engine/messages'
import type { Task } from '@actorlog/stateful-engine/program'
import { decodeValue, encodeValue } from '@actorlog/stateful-engine/state'
import type { Holds } from '../mailbox/holds.ts'
import type { Mail } from '../mailbox/mail.ts'
import type { Mailbox, Mailboxes } from '../mailbox/mailboxes.ts'
import { pauseLeftMs } from '../mailbox/retry-limits.ts'
import type { EntitySettings } from '../settings.ts'
import { decodeTimer, type Firing } from '../store/records.ts'
import type { Timers } from '../store/timers.ts'
import type { DueTimers } from '../time/due-timers.ts'
import type { BlockedReports } from './blocked-reports.ts'
import type { CrashGuard } from './crash-guard.ts'
import type { Deletions } from './deletions.ts'
import type { Outcomes } from './outcomes.ts'

/** What failures use. */
export interface FailuresParts {
  readonly task: Task
  readonly settings: EntitySettings
  readonly mailboxes: Mailboxes
  readonly holds: Holds
  readonly timers: Pick<Timers, 'storedOf'>
  readonly dueTimers: Pick<DueTimers, 'finish'>
  readonly guard: Pick<CrashGuard, 'ended'>
  readonly outcomes: Outcomes
  readonly deletions: Deletions
  readonly reports: BlockedReports
}

/** For the mailboxes of one partition, while they are neither ready nor running. */
export class Failures {
  readonly pauses: RetryPauses<Mailbox> = new RetryPauses()
  readonly #parts: FailuresParts
  /** So that the messages behind one that was given up do not each begin a new wait. */
  readonly #heldSince = new WeakMap<Mailbox, number>()

  constructor(parts: FailuresParts) {
    this.#parts = parts
  }

  /** After a failed attempt, which is counted. */
  pause(mailbox: Mailbox, retry: Retry, error: unknown): void {
    if (this.#parts.deletions.isBehind(mailbox.first))
      return this.giveUp(mailbox, deletedError(mailbox.first.error), false)
    this.#parts.mailboxes.suspend(mailbox)
    this.pauses.begin(mailbox, retry, mailbox.first.attempts, this.#now())
    this.#parts.reports.retrying(mailbox, error)
  }

  /** Before an attempt. Returns whether the mailbox waits for the rest of an earlier owner's pause instead. */
  continuePause(mailbox: Mailbox, retry: Retry, now: number): boolean {
    const leftMs = pauseLeftMs(mailbox.first, retry, now)
    if (leftMs <= 0 || this.#parts.deletions.isBehind(mailbox.first)) return false
    mailbox.first.isSearched = false
    this.#parts.mailboxes.suspend(mailbox)
    this.pauses.beginFor(mailbox, leftMs, now)
    return true
  }

  /** Gives up a first message that a person has skipped. */
  skip(mailbox: Mailbox): void {
    this.giveUp(mailbox, skippedError(mailbox.first.error), false)
  }

  /** Ends the pauses and some of the holds whose time is up. Returns whether there were any holds. */
  endDue(now: number): boolean {
    const { mailboxes, holds } = this.#parts
    for (let due = this.pauses.takeDue(now); due !== undefined; due = this.pauses.takeDue(now)) {
      endPause(due.first)
      mailboxes.resume(due)
    }
    return holds.expire(now)
  }

  /**
   * For an error before the handler is called: it is held if other code would not have it, and otherwise given up.
   * `isOfMessage`: the cause is the message, which is given up after `waitForHandler`. A state is waited
   * for without end.
   */
  holdOrGiveUp(mailbox: Mailbox, name: string, cause: unknown, isOfMessage: boolean): void {
    const { task, settings, holds } = this.#parts
    const { kind, waitForHandlerMs } = settings
    const mail = mailbox.first
    const { id, sequence } = mail
    const reason = holdReasonOf(cause)
    if (reason === undefined) return this.giveUp(mailbox, cause, isOfMessage)
    if (mail.isSkipped === true)
      return this.giveUp(mailbox, skippedError(summaryOf(cause)), isOfMessage)
    if (this.#parts.deletions.isBehind(mail))
      return this.giveUp(mailbox, deletedError(summaryOf(cause)), true)
    const now = this.#now()
    const since = mail.heldSince ?? this.#heldSince.get(mailbox) ?? now
    const until = isOfMessage
      ? Math.ceil(Math.max(since, mail.time ?? since) + waitForHandlerMs)
      : null
    // A read has no place in the entity's order to wait in.
    if (mail.isRead === true || (until !== null && until <= now)) {
      this.#heldSince.set(mailbox, since)
      return this.giveUp(mailbox, cause, true)
    }
    const message = name.slice(0, ID_BYTES_MAX)
    mail.heldSince = since
    const hold = { id, reason, sequence, message, error: summaryOf(cause), since, until }
    const fingerprint = holdFingerprintOf(cause)
    holds.add(mailbox, fingerprint === undefined ? hold : { ...hold, fingerprint })
    this.#parts.reports.held(hold)
    const limit = until === null ? '' : `, for ${Math.ceil((until - now) / 1000)} s at most`
    const text = `${labelOf(kind.name, id)} waits for other code${limit}: ${summaryOf(messageOf(cause))}`
    const error = new ActorError('ACTOR_FAILED', text, { cause })
    const origin = { name: kind.name, id, handler: message }
    task.afterCommit(() =>
      task.thread.report({ type: 'actorFailed', ...origin, error, isAsk: false }),
    )
  }

  /** `endsTimer`: even one that repeats, as each of its messages would block the entity again. */
  giveUp(mailbox: Mailbox, error: unknown, endsTimer: boolean): void {
    const { timers, dueTimers, guard, outcomes, mailboxes } = this.#parts
    const mail = mailbox.first
    guard.ended(mail.sequence)
    this.#parts.reports.ended(mailbox)
    // Decoded anew, as the handler may have changed the arguments that it got.
    const envelope = decodedOrUndefined(mail.envelope, decodeValue<Invocation | Firing | undefined>)
    if (envelope === undefined || 'message' in envelope) outcomes.giveUp(mail, envelope, error)
    else {
      const stored = timers.storedOf(mail.id, envelope.timer)
      const timer = decodedOrUndefined(stored, decodeTimer)
      // As a tell that can be sent again.
      const told = timer && { message: timer.message, args: timer.args }
      outcomes.giveUp({ ...mail, envelope: told ? encodeValue(told) : stored }, told, error)
      // The ticks of that time are left out, or a timer that always fails would never let another message through.
      const busyMs = Math.max(this.#now() - (mail.begunAt ?? this.#now()), mail.failing?.forMs ?? 0)
      dueTimers.finish(mailbox, envelope, endsTimer || told === undefined ? undefined : busyMs)
    }
    mailboxes.finish(mailbox)
  }

  /** A deletion has been added to the entity's messages. The one that blocks it, if any, is given up. */
  unblock(deletion: Mail): void {
    const { holds, mailboxes, deletions } = this.#parts
    const mailbox = mailboxes.of(deletion.id)
    if (mailbox?.first === deletion) return
    deletions.add(deletion)
    const hold = holds.of(deletion.id)
    if (hold !== undefined) holds.release(hold)
    else if (mailbox !== undefined && this.pauses.has(mailbox)) {
      this.pauses.remove(mailbox)
      this.giveUp(mailbox, deletedError(mailbox.first.error), false)
    }
  }

  /** Does nothing unless that message is what the entity waits with, so a command can be sent twice. */
  obey(id: string, { command, sequence }: Command): void {
    const { holds, mailboxes } = this.#parts
    if (command === 'retry') mailboxes.update(id, sequence, endPause)
    const hold = holds.of(id)
    if (hold?.sequence === sequence) {
      holds.release(hold, command === 'retry')
      const opened = command === 'skip' ? mailboxes.open(id) : undefined
      if (opened === undefined) return
      mailboxes.moveToFront(opened, sequence)
      return this.giveUp(opened, skippedError(hold.error), hold.until !== null)
    }
    const mailbox = mailboxes.of(id)
    if (mailbox?.first.sequence !== sequence || !this.pauses.has(mailbox)) {
      // Its attempt is under way, or about to begin.
      if (command === 'skip') mailboxes.update(id, sequence, markSkipped)
      return
    }
    this.pauses.remove(mailbox)
    if (command === 'retry') mailboxes.resume(mailbox)
    else this.skip(mailbox)
  }

  #now(): number {
    return this.#parts.task.client.doors.clock.timestamp()
  }
}

function endPause(mail: Mail): void {
  mail.failing &&= { ...mail.failing, isPauseOver: true }
}

function markSkipped(mail: Mail): void {
  mail.isSkipped = true
}

function skippedError(cause = ''): ActorError {
  return new ActorError('ACTOR_FAILED', `The message was skipped. ${cause}`.trim())
}

function deletedError(cause = ''): ActorError {
  return new ActorError('ACTOR_FAILED', `The entity was deleted. ${cause}`.trim())
}

function decodedOrUndefined<Decoded>(
  value: string,
  decode: (value: string) => Decoded,
): Decoded | undefined {
  try {
    return decode(value)
  } catch {
    // Its bytes are the dead letter.
    return undefined
  }
}
