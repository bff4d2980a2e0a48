// Takes the records of the inbox and the timers that are due into the mailboxes, in the order of their times. A timer
// waits until all that was stored before its time is taken, so it overtakes nothing after a downtime or in a backlog.
import { ActorError, invalid } from '@actorlog/runtime/actors'
import type { RawRecord } from '../../cluster/read-up-to.ts'
import { warn } from '../../cluster/thread-client.ts'
import { traceIn } from '../../cluster/tracing.ts'
import { checkName, ID_BYTES_MAX, MAILBOX_MAX } from '../../messages/limits.ts'
import { latin1, textIn } from '../../state/byte-strings.ts'
import { isFromNewerCode } from '../../state/deserialize-value.ts'
import { checkSize, decodeValue, encodeValue } from '../../state/values.ts'
import { deadlockError } from '../handler/handler-context.ts'
import type { Mail } from '../mailbox/mail.ts'
import type { Mailbox } from '../mailbox/mailboxes.ts'
import { type KeyedCall, keyedCallOf } from '../store/idempotency.ts'
import {
  type Command,
  type Deadlock,
  decodeEnvelope,
  errorOutcome,
  type Invocation,
  labelOf,
} from '../store/records.ts'
import { Backpressure } from './backpressure.ts'
import { followProbe } from './deadlocks.ts'
import type { PartitionParts } from './partition-parts.ts'

/** Who else is concerned with what arrives. */
export interface IntakeListener {
  command(id: string, command: Command): void
  /** A handler waits for the answer to this message, which has been added. */
  asked(mail: Mail): void
}

/** Timers are due by the wall clock, which may jump. */
const CLOCK_CHECK_MS = 1000
/** Idempotency keys are deleted in steps, as each may need a request to the cluster. */
const EXPIRY_STEP_MS = 1000

/** The way into the mailboxes of one partition. */
export class Intake {
  readonly #parts: PartitionParts
  readonly #listener: IntakeListener
  readonly #backpressure = new Backpressure()
  #hasWarned = false

  constructor(parts: PartitionParts, listener: IntakeListener) {
    this.#parts = parts
    this.#listener = listener
  }

  /** Returns whether it has done anything. If not, the task is woken when there may be more. */
  step(): boolean {
    const { task, mailboxes, timers, idempotency, holds, pauses, grace } = this.#parts
    const now = this.#parts.now()
    const isReading = this.#isReading()
    pauses.endDue(now)
    grace.endDue(now, isReading)
    const hasExpired = holds.expire(now) || (isReading && this.#expireKeys(now))
    if ((isReading && this.#take(now)) || hasExpired || mailboxes.hasReady) return true
    // What is due already waits for the inbox, which wakes the task.
    for (const at of [timers.nextAt, this.#expiryAt(), holds.nextAt])
      if (at > now && Number.isFinite(at)) task.wake(Math.min(at - now, CLOCK_CHECK_MS))
    if (pauses.count > 0 || Math.min(timers.nextAt, idempotency.nextAt) <= now)
      task.wake(CLOCK_CHECK_MS)
    return false
  }

  /** After a handler has set timers, and before its message is done: adds those that the partition has passed. */
  takeOverdue(mailbox: Mailbox): void {
    const { timers, order } = this.#parts
    const time = Math.min(order.time, this.#parts.now())
    while (timers.nextAt <= time) this.#fire(time, mailbox)
  }

  #take(now: number): boolean {
    const { task, timers, order, inboxClock } = this.#parts
    const [input] = task.inputs
    if (input === undefined) return false
    const record = input.peek()
    const time = record && inboxClock.timeOf(record, input, order.time, now)
    if (record === undefined) inboxClock.idle(input, now)
    const { nextAt } = timers
    if (time !== undefined && nextAt <= time) this.#fire(time)
    else if (nextAt <= now && input.hasReachedTime(nextAt)) this.#fire(nextAt)
    else if (record === undefined || time === undefined) return false
    else {
      input.take()
      order.time = time
      this.#accept(record, time)
    }
    return true
  }

  #fire(time: number, setter?: Mailbox): void {
    const parts = this.#parts
    const { timers, order, spilled } = parts
    for (const { id, firing, dueAt, trace } of timers.fire(time)) {
      const envelope = encodeValue(firing)
      const mail = { id, sequence: parts.nextSequence(), envelope, trace, time: dueAt, attempts: 0 }
      if (id === setter?.name && (setter.count > 1 || spilled.has(id, setter.highest)))
        order.noteTimer(mail, dueAt)
      order.time = Math.max(order.time, dueAt)
      this.#add(mail, false)
    }
  }

  #expiryAt(): number {
    return Math.ceil(this.#parts.idempotency.nextAt / EXPIRY_STEP_MS) * EXPIRY_STEP_MS
  }

  /** A call that repeats a key in time must find it, however late it is handled. */
  #expireKeys(now: number): boolean {
    const { task, idempotency, mailboxes, order } = this.#parts
    const at = this.#expiryAt()
    if (at > now || (at > order.time && task.inputs[0]?.hasReachedTime(at) === false)) return false
    return idempotency.expire(at, (id) => (mailboxes.has(id) ? now : undefined))
  }

  #isReading(): boolean {
    const { task, kind, mailboxes, budget, grace, openAsks } = this.#parts
    if (!mailboxes.isFull) {
      this.#backpressure.release()
      return true
    }
    // The waiting messages are those of a few entities, which must not hold up the others.
    const hasIdleRoom = mailboxes.canBegin || grace.count > 0
    const now = task.client.doors.clock.now()
    const pauseMs = hasIdleRoom ? 0 : this.#backpressure.pauseMs(openAsks, mailboxes.finished, now)
    if (pauseMs === 0 && !budget.isSpent) return true
    if (hasIdleRoom && openAsks.all === 0 && !this.#hasWarned) {
      this.#hasWarned = true
      warn(budget.warning(kind.name, task.partition))
    }
    // Also because other partitions may give some of the budget back.
    if (Number.isFinite(pauseMs)) task.wake(pauseMs || CLOCK_CHECK_MS)
    return false
  }

  #accept({ key, value, headers }: RawRecord, time: number): void {
    const parts = this.#parts
    const { task, kind, mailboxes } = parts
    const id = key === null ? '' : textIn(latin1(key))
    const envelope = value === null ? '' : latin1(value)
    const mail: Mail = {
      id,
      sequence: parts.nextSequence(),
      envelope,
      trace: traceIn(headers),
      time,
      attempts: 0,
    }
    let decoded: ReturnType<typeof decodeEnvelope> | undefined
    try {
      decoded = decodedIfKnown(envelope, decodeEnvelope)
      checkName(id, 'The id', ID_BYTES_MAX)
      checkSize(envelope.length, 'The message')
      if (parts.destinations.partitionOf(kind.name, id) !== task.partition)
        throw invalid(`The message is in partition ${task.partition}, which is not that of its id.`)
    } catch (error) {
      const invocation = decoded !== undefined && 'message' in decoded ? decoded : undefined
      return parts.outcomes.giveUp(mail, invocation, error)
    }
    if (decoded === undefined) this.#add(mail, false)
    else if ('message' in decoded) this.#acceptMessage(mail, decoded)
    else if ('command' in decoded) this.#listener.command(id, decoded)
    else if ('probe' in decoded)
      followProbe(task, labelOf(kind.name, id), mailboxes.of(id), decoded)
    else this.#endDeadlock(id, decoded)
  }

  #acceptMessage(mail: Mail, invocation: Invocation): void {
    const parts = this.#parts
    const { mailboxes, grace } = parts
    const { chain, causedAt } = invocation
    const mailbox = mailboxes.of(mail.id)
    if (chain !== undefined) this.#backpressure.foundAsk()
    if (this.#readsBeside(mail, invocation)) mail.isRead = true
    else if (mailbox !== undefined && !this.#mayWait(mailbox, mail, invocation)) return
    else if (causedAt !== undefined) mail.causedAt = causedAt
    const resumes = mail.causedAt !== undefined && mailbox !== undefined && grace.has(mailbox)
    this.#add(mail, resumes || (chain !== undefined && mailbox === undefined))
    parts.decoded = { mail, invocation }
    if (resumes) grace.resume(mailbox)
    if (chain !== undefined) this.#listener.asked(mail)
  }

  #add(mail: Mail, isAwaited: boolean): void {
    const { holds, spilled, mailboxes } = this.#parts
    if (mail.isRead !== true && holds.of(mail.id) !== undefined) spilled.add(mail, false)
    else mailboxes.add(mail, isAwaited)
  }

  #readsBeside({ id }: Mail, { message, reply }: Invocation): boolean {
    const { settings, mailboxes, states } = this.#parts
    if (reply === undefined || settings.handlers.get(message)?.isReadOnly !== true) return false
    // An idle entity has no queue to pass.
    if (mailboxes.canBegin && !mailboxes.has(id)) return false
    return mailboxes.hasRoom() && states.isUsable(id)
  }

  #endDeadlock(id: string, { deadlock, cycle }: Deadlock): void {
    const { mailboxes } = this.#parts
    const refused = mailboxes.remove(id, deadlock)
    if (refused === undefined) return
    const invocation = decodedIfKnown(refused.envelope, decodeValue<Invocation | object>)
    if (invocation !== undefined && 'reply' in invocation)
      return this.#refuse(refused, invocation, deadlockError(cycle))
    // Only a record that no entity has written names anything but an ask.
    this.#parts.outcomes.giveUp(refused, undefined, deadlockError(cycle))
  }

  /** For a message to a busy entity. An ask that need not wait, or must not, is answered. */
  #mayWait(mailbox: Mailbox, mail: Mail, invocation: Invocation): boolean {
    const { task, kind, idempotency, outcomes } = this.#parts
    const { id, sequence, time = 0 } = mail
    const { reply, chain } = invocation
    if (reply === undefined) return true
    const label = labelOf(kind.name, id)
    let keyed: KeyedCall | undefined
    try {
      keyed = keyedCallOf(id, invocation)
    } catch (error) {
      outcomes.giveUp(mail, invocation, error)
      return false
    }
    const outcome = keyed && idempotency.recall(keyed, time)
    // The refusal of a handler's ask would make its tell a dead letter.
    if (outcome === undefined && chain === undefined && mailbox.count >= MAILBOX_MAX) {
      const text = `${mailbox.count} messages wait for ${label}.`
      this.#refuse(
        mail,
        invocation,
        new ActorError('ACTOR_OVERLOADED', text, { outcome: 'not-written' }),
      )
      return false
    }
    if (outcome !== undefined) outcomes.reply(invocation, outcome)
    else if (chain !== undefined) {
      const probe = { kind: kind.name, id, partition: task.partition, sequence }
      followProbe(task, label, mailbox, { probe, chain, visited: [] })
    }
    return outcome === undefined
  }

  /** A handler that runs again repeats its ask, while the first one may still wait here, run, or be done. */
  #refuse({ id, sequence, time }: Mail, invocation: Invocation, error: ActorError): void {
    const { idempotency, mailboxes, outcomes } = this.#parts
    const keyed = invocation.attempt === undefined ? undefined : keyedCallOf(id, invocation)
    if (keyed === undefined) return outcomes.reply(invocation, errorOutcome(error))
    const now = this.#parts.now()
    const known = idempotency.recall(keyed, time ?? now)
    if (known !== undefined) return outcomes.reply(invocation, known)
    const isRunning = mailboxes.of(id)?.key === keyed.key
    const outcome = errorOutcome(
      isRunning ? new ActorError(error.code, error.message, { outcome: 'unknown' }) : error,
    )
    if (!isRunning) idempotency.remember(keyed, outcome, now, sequence)
    outcomes.reply(invocation, outcome)
  }
}

/** Undefined if only newer code can decode it. */
function decodedIfKnown<Decoded>(
  envelope: string,
  decode: (envelope: string) => Decoded,
): Decoded | undefined {
  try {
    return decode(envelope)
  } catch (error) {
    if (isFromNewerCode(error)) return undefined
    throw error
  }
}
