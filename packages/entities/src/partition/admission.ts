// Decides about a record of the inbox: a message goes into its entity's mailbox, or is answered or refused at once.

import { latin1, textIn } from '@actorlog/io-node/byte-strings'
import { ActorError, invalid } from '@actorlog/runtime/actors'
import type { RawRecord } from '@actorlog/stateful-engine/cluster'
import { traceIn } from '@actorlog/stateful-engine/cluster'
import { holdReasonOf } from '@actorlog/stateful-engine/handlers'
import {
  type Command,
  checkName,
  checkSize,
  DELETION,
  type Deadlock,
  decodeEnvelope,
  errorOutcome,
  ID_BYTES_MAX,
  type Invocation,
  labelOf,
  MAILBOX_MAX,
  partitionOf,
} from '@actorlog/stateful-engine/messages'
import type { Task } from '@actorlog/stateful-engine/program'
import { decodeValue, encodeValue } from '@actorlog/stateful-engine/state'
import type { Holds } from '../mailbox/holds.ts'
import type { Lineages } from '../mailbox/lineages.ts'
import { type Mail, requestOf } from '../mailbox/mail.ts'
import type { Mailbox, Mailboxes } from '../mailbox/mailboxes.ts'
import type { EntitySettings } from '../settings.ts'
import { type Idempotency, type KeyedCall, keyedCallOf } from '../store/idempotency.ts'
import type { Sequences } from '../store/sequences.ts'
import type { States } from '../store/states.ts'
import type { TimerGrace } from '../time/timer-grace.ts'
import { deadlockError, followProbe } from './deadlocks.ts'
import type { Outcomes } from './outcomes.ts'

/** What admission uses. */
export interface AdmissionParts {
  readonly task: Task
  readonly settings: EntitySettings
  readonly sequences: Sequences
  readonly mailboxes: Mailboxes
  readonly holds: Pick<Holds, 'deliver'>
  readonly grace: Pick<TimerGrace, 'has' | 'resume'>
  readonly states: Pick<States, 'isUsable'>
  readonly idempotency: Idempotency
  readonly lineages: Lineages
  readonly outcomes: Outcomes
  readonly listener: AdmissionListener
}

/** Who else is concerned with what arrives. */
export interface AdmissionListener {
  command(id: string, command: Command, offset: bigint): void
  /** The message has been added to a mailbox. */
  added(mail: Mail, invocation: Invocation): void
}

/** One for each partition. */
export class Admission {
  readonly #parts: AdmissionParts

  constructor(parts: AdmissionParts) {
    this.#parts = parts
  }

  accept(record: RawRecord, time: number): void {
    const { key, value, headers } = record
    const { task, settings, sequences, mailboxes, holds, outcomes, listener } = this.#parts
    const id = key === null ? '' : textIn(latin1(key))
    const envelope = value === null ? '' : latin1(value)
    const trace = traceIn(headers)
    let mail: Mail = { id, sequence: sequences.next(), envelope, trace, time, attempts: 0 }
    let decoded: ReturnType<typeof decodeEnvelope> | undefined
    try {
      decoded = decodedIfKnown(envelope, decodeEnvelope)
      if (decoded !== undefined && 'askLog' in decoded) {
        // It is stored beside the message from now on, and is no part of its size.
        const { askLog, ...invocation } = decoded
        mail = { ...mail, envelope: encodeValue(invocation), askLog }
        decoded = invocation
      }
      checkName(id, 'The id', ID_BYTES_MAX)
      checkSize(mail.envelope.length, 'The message')
      if (partitionOf(id, task.inputs[0]?.topic.partitions ?? 1) !== task.partition)
        throw invalid(`The message is in partition ${task.partition}, which is not that of its id.`)
    } catch (error) {
      const invocation = decoded !== undefined && 'message' in decoded ? decoded : undefined
      return outcomes.giveUp(mail, invocation, error)
    }
    if (decoded === undefined) holds.deliver(mail, false)
    else if ('message' in decoded) this.#acceptMessage(mail, decoded)
    else if ('command' in decoded) listener.command(id, decoded, record.offset)
    else if ('deadlock' in decoded) this.#endDeadlock(id, decoded)
    else {
      const { followed } = decoded
      const mailbox = followed === undefined ? mailboxes.of(id) : mailboxes.ofAsk(id, followed)
      if (mailbox !== undefined) followProbe(task, settings.kind.name, mailbox, decoded)
    }
  }

  #acceptMessage(mail: Mail, invocation: Invocation): void {
    const { task, mailboxes, holds, grace, lineages, listener } = this.#parts
    const { chain, causedAt, reply } = invocation
    const mailbox = mailboxes.of(mail.id)
    if (chain !== undefined) mail.awaitedAs = reply
    if (this.#readsBeside(mail, invocation)) mail.isRead = true
    else if (mailbox !== undefined && !this.#mayWait(mailbox, mail, invocation)) return
    else if (causedAt !== undefined) mail.causedAt = causedAt
    if (invocation.lineage !== undefined)
      lineages.take(mail, invocation, task.client.doors.clock.timestamp())
    const resumes = mail.causedAt !== undefined && mailbox !== undefined && grace.has(mailbox)
    holds.deliver(mail, resumes || (chain !== undefined && mailbox === undefined))
    if (resumes) grace.resume(mailbox)
    listener.added(mail, invocation)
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
    const { task, settings, idempotency, outcomes } = this.#parts
    const { kind } = settings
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
    const isFull = mailbox.count >= MAILBOX_MAX && invocation.message !== DELETION
    // The refusal of a handler's ask would make its tell a dead letter.
    if (outcome === undefined && chain === undefined && isFull) {
      const text = `${mailbox.count} messages wait for ${label}.`
      this.#refuse(
        mail,
        invocation,
        new ActorError('ACTOR_OVERLOADED', text, { outcome: 'not-written' }),
      )
      return false
    }
    if (outcome !== undefined) outcomes.reply(invocation, outcome, () => requestOf(mail))
    else if (chain !== undefined) {
      const probe = { kind: kind.name, id, partition: task.partition, sequence }
      followProbe(task, kind.name, mailbox, { probe, chain, visited: [], waiting: reply })
    }
    return outcome === undefined
  }

  /** A handler that runs again repeats its ask, while the first one may still wait here, run, or be done. */
  #refuse({ id, sequence, time }: Mail, invocation: Invocation, error: ActorError): void {
    const { task, idempotency, mailboxes, outcomes } = this.#parts
    const keyed = invocation.attempt === undefined ? undefined : keyedCallOf(id, invocation)
    if (keyed === undefined) return outcomes.reply(invocation, errorOutcome(error))
    const now = task.client.doors.clock.timestamp()
    const known = idempotency.recall(keyed, time ?? now)
    if (known !== undefined) return outcomes.reply(invocation, known)
    const isRunning = mailboxes.of(id)?.key === keyed.key
    const outcome = errorOutcome(
      isRunning ? new ActorError(error.code, error.message, { outcome: 'unknown' }) : error,
      idempotency.askLogOf(keyed, now),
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
    if (holdReasonOf(error) !== undefined) return undefined
    throw error
  }
}
