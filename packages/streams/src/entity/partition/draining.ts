// Decides what a partition still does when it is to stop. It begins only what a running handler may wait for: an ask
// from a handler, and the messages ahead of that. The asker may be in another partition of the same stop.
import type { HandlerCall } from '../handler/handler-context.ts'
import type { Mail } from '../mailbox/mail.ts'
import type { Mailbox, Mailboxes } from '../mailbox/mailboxes.ts'
import { isAskOfHandler } from '../store/records.ts'

/** The async handlers of one partition, and its stop. */
export class Draining {
  /** 'ending': the handlers that ran when the stop began have finished, in all its partitions. */
  phase: 'running' | 'draining' | 'ending' = 'running'
  readonly #mailboxes: Mailboxes
  /** With whether each was begun before the stop. */
  readonly #running = new Map<HandlerCall, boolean>()
  /** The sequence of the last ask from a handler. Noted before a stop too, since the ask may be spilled. */
  readonly #asked = new WeakMap<Mailbox, number>()
  /** Ready, but not begun. */
  readonly #deferred = new Set<Mailbox>()

  constructor(mailboxes: Mailboxes) {
    this.#mailboxes = mailboxes
  }

  get isDone(): boolean {
    if (this.phase === 'ending') return this.#running.size === 0
    // The asks of other processes never cease, so their handlers count only if they need other partitions too.
    for (const [call, isFromBefore] of this.#running)
      if (isFromBefore || call.hasAsked) return false
    return true
  }

  begin(): void {
    this.phase = 'draining'
    for (const { first } of this.#mailboxes.all)
      for (let mail: Mail | undefined = first; mail !== undefined; mail = mail.next)
        if (isAskOfHandler(mail.envelope)) this.asked(mail)
  }

  began(call: HandlerCall): void {
    this.#running.set(call, this.phase === 'running')
  }

  ended(call: HandlerCall): void {
    this.#running.delete(call)
  }

  asked({ id, sequence, isRead }: Mail): void {
    const mailbox = this.#mailboxes.of(id)
    if (mailbox === undefined || isRead === true) return
    this.#asked.set(mailbox, Math.max(sequence, this.#asked.get(mailbox) ?? 0))
    if (this.#deferred.delete(mailbox)) this.#mailboxes.makeReady(mailbox)
  }

  /** Returns whether the first message of a ready mailbox is left to the next owner, unless its entity is asked. */
  defers(mailbox: Mailbox): boolean {
    const { first } = mailbox
    if (this.phase === 'running' || (first.isRead === true && isAskOfHandler(first.envelope)))
      return false
    const asked = this.#asked.get(mailbox) ?? 0
    for (let mail: Mail | undefined = first; mail !== undefined; mail = mail.next)
      if (mail.sequence <= asked) return false
    this.#deferred.add(mailbox)
    return true
  }
}
