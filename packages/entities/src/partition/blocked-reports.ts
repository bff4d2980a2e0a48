// Tells others that a message blocks its entity: the system's listeners, and the askers that wait behind it.

import { recordPartOf } from '@actorlog/io-node/byte-strings'
import { ActorError, type Thread } from '@actorlog/runtime/actors'
import { labelOf, WORKFLOW_PREFIX } from '@actorlog/stateful-engine/messages'
import type { Task } from '@actorlog/stateful-engine/program'
import { encodeValue } from '@actorlog/stateful-engine/state'
import { type Blocker, commandFor, NOTICE_PREFIX, sentenceOf } from '../calls/blockers.ts'
import type { Holds } from '../mailbox/holds.ts'
import type { Mail } from '../mailbox/mail.ts'
import type { Mailbox, Mailboxes } from '../mailbox/mailboxes.ts'
import type { SpilledMail } from '../mailbox/spilled-mail.ts'
import type { Hold } from '../store/records.ts'

/** What the reports use. */
export interface BlockedReportsParts {
  readonly task: Task
  readonly kind: string
  readonly mailboxes: Pick<Mailboxes, 'of'>
  readonly spilled: Pick<SpilledMail, 'has'>
  readonly holds: Pick<Holds, 'of'>
}

/** An outage fails all entities together, so a thread reports only so many retries of a kind in a minute. */
const REPORTS_MAX = 10
const MINUTE_MS = 60_000

/** By thread and kind. */
const minutes = new WeakMap<Thread, Map<string, { readonly beganAt: number; reports: number }>>()

/** One for each partition. */
export class BlockedReports {
  readonly #parts: BlockedReportsParts

  constructor(parts: BlockedReportsParts) {
    this.#parts = parts
  }

  /** The first message has failed with `cause`, and will be tried again. */
  retrying(mailbox: Mailbox, cause: unknown): void {
    const { id, attempts } = mailbox.first
    if (this.#hasFollowers(mailbox)) this.#notify(id, blockerOf(mailbox.first))
    // Ever more seldom: the attempts 1, 2, 4, 8 and so on.
    if ((attempts & (attempts - 1)) === 0) this.#report(mailbox.first, cause)
  }

  held({ id, message, error }: Hold): void {
    this.#notify(id, { message, error, isHeld: true })
  }

  /** An ask has been added to the entity's messages. */
  asked(id: string): void {
    const hold = this.#parts.holds.of(id)
    if (hold !== undefined) return this.held(hold)
    const first = this.#parts.mailboxes.of(id)?.first
    if (first?.failing !== undefined) this.#notify(id, blockerOf(first))
  }

  /** The first message is about to be done. */
  ended(mailbox: Mailbox): void {
    const { id, failing, heldSince } = mailbox.first
    if (heldSince !== undefined || (failing !== undefined && this.#hasFollowers(mailbox)))
      this.#notify(id, undefined)
  }

  #hasFollowers({ first, count, highest }: Mailbox): boolean {
    return count > 1 || this.#parts.spilled.has(first.id, highest)
  }

  #notify(id: string, blocker: Blocker | undefined): void {
    const { task } = this.#parts
    const value = recordPartOf(encodeValue(blocker))
    task.reply({ partition: task.partition, key: NOTICE_PREFIX + id, value })
  }

  #report(mail: Mail, cause: unknown): void {
    const { task, kind } = this.#parts
    const reports = this.#countReport()
    if (reports > REPORTS_MAX) return
    const { id, attempts } = mail
    const { message, error: summary } = blockerOf(mail)
    const lines = [
      `Attempt ${attempts} at '${message}' of ${labelOf(kind, id)} has failed: ${sentenceOf(summary)} It is tried again, and the entity's later messages wait.`,
    ]
    if (attempts === 1 && !kind.startsWith(WORKFLOW_PREFIX))
      lines.push('To reject a message for good, throw a RefusalError.')
    lines.push(commandFor(kind, id))
    if (reports === REPORTS_MAX)
      lines.push(
        `Further retries within this minute are not reported. To list all: actorlog entity dead-letters ${kind}`,
      )
    const error = new ActorError('ACTOR_FAILED', lines.join('\n'), { cause })
    const origin = { name: kind, id, handler: message }
    task.afterCommit(() =>
      task.thread.report({ type: 'actorFailed', ...origin, error, isAsk: false }),
    )
  }

  /** Returns the number of this one in its minute. */
  #countReport(): number {
    const { task, kind } = this.#parts
    const now = task.client.doors.clock.timestamp()
    const known = minutes.get(task.thread)?.get(kind)
    if (known !== undefined && Math.abs(now - known.beganAt) < MINUTE_MS) return ++known.reports
    const byKind = minutes.get(task.thread) ?? new Map()
    minutes.set(task.thread, byKind.set(kind, { beganAt: now, reports: 1 }))
    return 1
  }
}

function blockerOf({ failing, error = '' }: Mail): Blocker {
  return { message: failing?.message ?? '', error, isHeld: false }
}
