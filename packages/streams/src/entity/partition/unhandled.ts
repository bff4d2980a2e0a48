// What becomes of a first message that no handler has finished: it waits for other code, is given up, or a person
// decides about it.
import { ActorError, messageOf } from '@actorlog/runtime/actors'
import { ID_BYTES_MAX } from '../../messages/limits.ts'
import { decodeValue, encodeValue } from '../../state/values.ts'
import type { Mailbox } from '../mailbox/mailboxes.ts'
import {
  type Command,
  type Firing,
  type Hold,
  type Invocation,
  labelOf,
  summaryOf,
} from '../store/records.ts'
import type { Intake } from './intake.ts'
import type { PartitionParts } from './partition-parts.ts'

/** For the mailboxes of one partition, while they are neither ready nor running. */
export class Unhandled {
  readonly #parts: PartitionParts
  readonly #intake: Intake
  /** So that the messages behind one that was given up do not each begin a new wait. */
  readonly #heldSince = new WeakMap<Mailbox, number>()

  constructor(parts: PartitionParts, intake: Intake) {
    this.#parts = parts
    this.#intake = intake
  }

  /** `ends`: the cause is the message, which is given up after `waitForHandler`. A state is waited for without end. */
  hold(
    mailbox: Mailbox,
    reason: Hold['reason'],
    name: string,
    cause: unknown,
    ends: boolean,
  ): void {
    const { task, kind, settings, holds } = this.#parts
    const mail = mailbox.first
    const { id, sequence } = mail
    if (mail.isSkipped === true) return this.giveUp(mailbox, cause, ends)
    const now = this.#parts.now()
    const since = mail.heldSince ?? this.#heldSince.get(mailbox) ?? now
    const until = ends
      ? Math.ceil(Math.max(since, mail.time ?? since) + settings.waitForHandlerMs)
      : null
    // A read has no place in the entity's order to wait in.
    if (mail.isRead === true || (until !== null && until <= now)) {
      this.#heldSince.set(mailbox, since)
      return this.giveUp(mailbox, cause, true)
    }
    const message = name.slice(0, ID_BYTES_MAX)
    mail.heldSince = since
    holds.add(mailbox, { id, reason, sequence, message, error: summaryOf(cause), since, until })
    const limit = until === null ? '' : `, for ${Math.ceil((until - now) / 1000)} s at most`
    const text = `${labelOf(kind.name, id)} waits for other code${limit}: ${summaryOf(messageOf(cause))}`
    const error = new ActorError('ACTOR_FAILED', text, { cause })
    const origin = { name: kind.name, id, handler: message }
    task.afterCommit(() =>
      task.thread.report({ type: 'actorFailed', ...origin, error, isAsk: false }),
    )
  }

  /** `endsTimer`: even one that repeats, as each of its messages would hold the entity up again. */
  giveUp(mailbox: Mailbox, error: unknown, endsTimer: boolean): void {
    const { timers, order, outcomes, mailboxes } = this.#parts
    const mail = mailbox.first
    const { id, begunAt } = mail
    this.#parts.guard.ended(mail.sequence)
    // Decoded anew, as the handler may have changed the arguments that it got.
    const envelope = decodedOrUndefined(mail.envelope)
    if (envelope === undefined || 'message' in envelope) outcomes.giveUp(mail, envelope, error)
    else {
      const stored = timers.storedOf(id, envelope.timer)
      const timer = decodedOrUndefined(stored)
      const told = timer && 'message' in timer ? timer : undefined
      // As a tell that can be sent again.
      const value = told ? encodeValue({ message: told.message, args: told.args }) : stored
      outcomes.giveUp({ ...mail, envelope: value }, told, error)
      if (endsTimer || told === undefined) timers.cancel(id, envelope.timer)
      else timers.finish(id, envelope, begunAt === undefined ? 0 : this.#parts.now() - begunAt)
      order.forgetTimer(mail)
      this.#intake.takeOverdue(mailbox)
    }
    mailboxes.finish(mailbox)
  }

  /** Does nothing unless that message is what the entity waits with, so a command can be sent twice. */
  obey(id: string, { command, sequence }: Command): void {
    const { holds, mailboxes, pauses, spilled } = this.#parts
    const hold = holds.of(id)
    const skipped = (): ActorError =>
      new ActorError('ACTOR_FAILED', `The message was skipped. ${hold?.error ?? ''}`.trim())
    if (hold?.sequence === sequence) {
      holds.release(hold)
      const opened = command === 'skip' ? mailboxes.open(id) : undefined
      if (opened === undefined) return
      mailboxes.moveToFront(opened, sequence)
      return this.giveUp(opened, skipped(), hold.until !== null)
    }
    const mailbox = mailboxes.of(id)
    if (mailbox === undefined && command === 'skip') {
      // A new owner has released the hold, and has yet to make its attempt.
      const mail = spilled.get(id, sequence)
      if (mail?.heldSince !== undefined) spilled.replace({ ...mail, isSkipped: true })
    }
    if (mailbox?.first.sequence !== sequence) return
    if (command === 'retry') pauses.end(mailbox)
    else if (pauses.remove(mailbox)) this.giveUp(mailbox, skipped(), false)
    else {
      mailbox.first.isSkipped = true
      mailboxes.changed(mailbox.first)
    }
  }
}

function decodedOrUndefined(envelope: string): Invocation | Firing | undefined {
  try {
    return decodeValue<Invocation | Firing | undefined>(envelope)
  } catch {
    // Its bytes are the dead letter.
    return undefined
  }
}
