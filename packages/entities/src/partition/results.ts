// Applies the end of an attempt that is not repeated: its state, timers, tells and records, its key, and its reply.

import { messageOf } from '@actorlog/runtime/actors'
import { checkNotRefused, hasRefusals } from '@actorlog/stateful-engine/engine'
import { sendAfterCommit } from '@actorlog/stateful-engine/handlers'
import {
  checkSize,
  type Kind,
  labelOf,
  namesOf,
  resultOutcome,
} from '@actorlog/stateful-engine/messages'
import type { Task } from '@actorlog/stateful-engine/program'
import { type HandlerCall, lostReplyError } from '../handler/handler-call.ts'
import type { Lineages } from '../mailbox/lineages.ts'
import { hasAsked, requestOf } from '../mailbox/mail.ts'
import type { Mailboxes } from '../mailbox/mailboxes.ts'
import type { Idempotency } from '../store/idempotency.ts'
import { encodeTimer, timerKey } from '../store/records.ts'
import type { LoadedState, States } from '../store/states.ts'
import type { Timers } from '../store/timers.ts'
import type { DueTimers } from '../time/due-timers.ts'
import type { BlockedReports } from './blocked-reports.ts'
import type { CrashGuard } from './crash-guard.ts'
import type { Outcomes } from './outcomes.ts'

/** What results go to. */
export interface ResultsParts {
  readonly task: Task
  readonly kind: Kind
  readonly states: States
  readonly timers: Timers
  readonly dueTimers: DueTimers
  readonly idempotency: Pick<Idempotency, 'remember'>
  readonly mailboxes: Pick<Mailboxes, 'finish'>
  readonly guard: Pick<CrashGuard, 'ended'>
  readonly lineages: Lineages
  readonly outcomes: Outcomes
  readonly reports: Pick<BlockedReports, 'ended'>
}

/** At most so much is stored beside the outcome of an idempotency key. */
const KEY_OVERHEAD_BYTES = 100

/** One for each partition. */
export class Results {
  handled: number
  readonly #parts: ResultsParts

  constructor(parts: ResultsParts, handled: number) {
    this.handled = handled
    this.#parts = parts
  }

  /** Throws if an effect cannot be stored. Otherwise returns the function that applies them all. */
  succeeded(call: HandlerCall, loaded: LoadedState, result: unknown): () => void {
    const { invocation, handler, keyed } = call.attempt
    const { task, states, timers } = this.#parts
    const { id, isRepeat = false } = call.mail
    if (handler.isReadOnly) states.checkUnchanged(loaded, invocation.message)
    const changed = handler.isReadOnly || call.isDeleted ? undefined : states.encode(loaded)
    const state = call.isDeleted ? null : changed
    const hasChanged = state !== undefined || (call.hasEffects && !handler.isReadOnly)
    if (hasChanged && isRepeat) throw lostReplyError()
    const isWanted = invocation.reply !== undefined || keyed !== undefined
    const outcome = resultOutcome(isWanted ? result : undefined)
    checkSize(outcome.length, 'The result')
    const outputs = call.takeOutputs()
    if (hasRefusals(task.client))
      this.#checkOwnRecords(call, changed ? states.bytesOf(loaded, changed) : 0, outcome)
    return () => {
      if (call.isDeleted) call.extension?.deleted(id)
      if (state !== undefined) states.save(loaded, state)
      if (call.isDeleted) timers.cancelAll(id)
      for (const [name, timer] of call.timers ?? []) {
        if (timer === null) timers.cancel(id, name)
        else timers.set(id, name, outputs?.tells.length ? call.withGrace(timer) : timer)
      }
      for (const [inbox, record] of outputs?.tells ?? []) task.send(inbox, record)
      for (const [topic, record] of outputs?.records ?? []) task.send(topic, record)
      if (outputs?.tells.length) this.#parts.lineages.passOn(call.mail)
      if (call.actorMessages !== undefined) sendAfterCommit(task, call.actorMessages)
      call.applied?.()
      if (!isRepeat) this.handled++
      this.finish(call, outcome, hasChanged ? undefined : loaded)
    }
  }

  /** An ask gets the error of its handler. */
  failed(call: HandlerCall, loaded: LoadedState | undefined, cause: unknown): void {
    const { kind, outcomes } = this.#parts
    const { mail, attempt } = call
    const text = `${labelOf(kind.name, mail.id)} failed in '${attempt.invocation.message}': ${messageOf(cause)}`
    this.finish(call, outcomes.failure(mail, attempt.invocation, text, cause), loaded)
  }

  /** `seen` is the state that the handler got, if it has changed nothing. */
  finish(call: HandlerCall, outcome: string, seen?: LoadedState): void {
    const { task, states, dueTimers, idempotency, mailboxes, guard, outcomes } = this.#parts
    const { mailbox, invocation, firing, keyed } = call.attempt
    const { mail } = call
    guard.ended(mail.sequence)
    this.#parts.reports.ended(mailbox)
    if (hasAsked(mail)) this.#parts.lineages.passOn(mail)
    if (keyed !== undefined)
      idempotency.remember(keyed, outcome, task.client.doors.clock.timestamp(), mail.sequence)
    if (firing !== undefined) dueTimers.finish(mailbox, firing, call.elapsedMs)
    else if (call.timers !== undefined) dueTimers.takeOverdue(mailbox)
    if (call.isReplyDeferred) return mailboxes.finish(mailbox)
    if (seen === undefined || keyed !== undefined) outcomes.reply(invocation, outcome)
    else {
      const { key, stored } = seen
      // A next owner can make the reply again only from the same state, and must not make its asks again.
      outcomes.reply(invocation, outcome, () =>
        !hasAsked(mail) && states.isUnchanged({ key, stored }) ? requestOf(mail) : undefined,
      )
    }
    mailboxes.finish(mailbox)
  }

  /** The topics of a kind take any value within our limit, unless somebody has given them a lower one. */
  #checkOwnRecords(call: HandlerCall, stateBytes: number, outcome: string): void {
    const { invocation, keyed } = call.attempt
    const { task, kind } = this.#parts
    const { changelog, replies } = namesOf(kind.name)
    const check = (topic: string, bytes: number): void => checkNotRefused(task.client, topic, bytes)
    check(changelog, stateBytes)
    if (keyed !== undefined)
      check(changelog, keyed.key.length + KEY_OVERHEAD_BYTES + outcome.length)
    if (invocation.reply !== undefined)
      check(replies, Buffer.byteLength(invocation.reply) + outcome.length)
    for (const [name, timer] of call.timers ?? []) {
      const value = timer === null ? '' : encodeTimer(call.withGrace(timer))
      check(changelog, timerKey(call.mail.id, name).length + value.length)
    }
  }
}
