// The messages of one partition that were taken from the inbox and are not done. Those that are left at a commit are
// parked in the store, so the inbox's offset moves on past a slow entity, and the next owner finds them.
//
// An entity's messages are, in this order: those of its mailbox, and those that are spilled.
import type { Store } from '../engine/program.ts'
import type { MadeAsk } from './ask-numbers.ts'
import type { Handled, HandlerCall } from './handler-context.ts'
import { WAITING_BYTES_MAX, WAITING_MAX } from './limits.ts'
import { decodeParked, encodeParked, numberedKey, numberIn, PARKED } from './records.ts'
import type { SpilledMail } from './spilled-mail.ts'

/** A message for an entity. */
export interface Mail extends Handled {
  readonly envelope: string
  attempts: number
  asks?: MadeAsk[] | undefined
  isParked?: boolean
  next?: Mail | undefined
}

/** The messages of an entity that is not idle. The first is being handled, is ready, or waits for its next attempt. */
export interface Mailbox {
  first: Mail
  last: Mail
  count: number
  call: HandlerCall | undefined
  /** The idempotency key of the message whose handler has begun last. */
  key: string | undefined
}

/** Mailboxes by id. */
export class Mailboxes {
  /** The messages that are done since this owner began. */
  finished = 0
  readonly #store: Store
  readonly #spilled: SpilledMail
  readonly #concurrency: number
  readonly #byId = new Map<string, Mailbox>()
  /** Those whose first message can be handled, in two lists so that taking one moves no other. */
  #ready: Mailbox[] = []
  #readyLater: Mailbox[] = []
  readonly #toPark = new Set<Mail>()
  #count = 0
  #bytes = 0

  constructor(store: Store, spilled: SpilledMail, concurrency: number) {
    this.#store = store
    this.#spilled = spilled
    this.#concurrency = concurrency
    for (const [key, { value }] of store.range(PARKED, Number.POSITIVE_INFINITY)) {
      const [{ id, attempts, trace, asks }, envelope] = decodeParked(value)
      this.#hold({
        id,
        attempts,
        asks,
        trace: trace ?? undefined,
        envelope,
        sequence: numberIn(key, PARKED),
        isParked: true,
      })
    }
    this.#toPark.clear()
  }

  /** With those that are spilled. */
  get count(): number {
    return this.#count + this.#spilled.count
  }

  get isFull(): boolean {
    return this.count >= WAITING_MAX || this.#bytes + this.#spilled.bytes >= WAITING_BYTES_MAX
  }

  get #hasRoom(): boolean {
    return this.#count < WAITING_MAX && this.#bytes < WAITING_BYTES_MAX
  }

  get #canBegin(): boolean {
    return this.#byId.size < this.#concurrency && this.#hasRoom
  }

  get all(): Iterable<Mailbox> {
    return this.#byId.values()
  }

  of(id: string): Mailbox | undefined {
    return this.#byId.get(id)
  }

  /** A handler may be waiting for it, and holding the room that it lacks, so then its entity begins regardless. */
  add(mail: Mail, isFromHandler: boolean): void {
    const mailbox = this.#byId.get(mail.id)
    const followsSpilled = this.#spilled.has(mail.id, mailbox?.last.sequence ?? 0)
    const fits = mailbox === undefined ? isFromHandler || this.#canBegin : this.#hasRoom
    if (fits && !followsSpilled) return this.#hold(mail)
    this.#spilled.add(mail, mailbox === undefined && !followsSpilled)
    if (isFromHandler && mailbox === undefined) this.#hold(this.#spilled.takeQueued(mail.id))
  }

  makeReady(mailbox: Mailbox): void {
    this.#readyLater.push(mailbox)
  }

  takeReady(): Mailbox | undefined {
    const isIdle = this.#ready.length + this.#readyLater.length === 0
    if (isIdle && this.#spilled.count > 0 && this.#canBegin) this.#hold(this.#spilled.takeQueued())
    if (this.#ready.length === 0 && this.#readyLater.length > 0)
      [this.#ready, this.#readyLater] = [this.#readyLater.reverse(), this.#ready]
    return this.#ready.pop()
  }

  /** The first message is done. */
  finish(mailbox: Mailbox): void {
    const { first } = mailbox
    if (first.next === undefined) this.#hold(this.#spilled.takeNext(first.id, first.sequence))
    this.finished++
    this.#forget(mailbox, first)
    mailbox.call = undefined
    if (first.next === undefined) return void this.#byId.delete(first.id)
    mailbox.first = first.next
    this.makeReady(mailbox)
  }

  /** The first message stays, with one attempt more. */
  countAttempt(mailbox: Mailbox): void {
    mailbox.call = undefined
    mailbox.first.attempts++
    this.#toPark.add(mailbox.first)
  }

  /** Those of the entity's first message, to be added to before the next commit. */
  asksOf(id: string): MadeAsk[] {
    const mail = this.#byId.get(id)?.first
    if (mail === undefined) return []
    this.#toPark.add(mail)
    mail.asks ??= []
    return mail.asks
  }

  /** Removes a message, if it still waits behind another. */
  remove(id: string, sequence: number): Mail | undefined {
    const mailbox = this.#byId.get(id)
    if (mailbox === undefined) return undefined
    let before = mailbox.first
    while (before.next !== undefined && before.next.sequence !== sequence) before = before.next
    const mail = before.next
    if (mail === undefined) return this.#spilled.remove(id, sequence)
    before.next = mail.next
    if (mailbox.last === mail) mailbox.last = before
    this.#forget(mailbox, mail)
    return mail
  }

  /** Before a commit. */
  park(): void {
    for (const mail of this.#toPark) {
      const { id, attempts, trace = null, asks = [], sequence, envelope } = mail
      this.#store.put(numberedKey(PARKED, sequence), {
        value: encodeParked({ id, attempts, trace, asks }, envelope),
      })
      mail.isParked = true
    }
    this.#toPark.clear()
  }

  #hold(mail: Mail | undefined): void {
    if (mail === undefined) return
    const mailbox = this.#byId.get(mail.id)
    this.#count++
    this.#bytes += mail.envelope.length
    this.#toPark.add(mail)
    if (mailbox === undefined) {
      const added = { first: mail, last: mail, count: 1, call: undefined, key: undefined }
      this.#byId.set(mail.id, added)
      return this.makeReady(added)
    }
    mailbox.last.next = mail
    mailbox.last = mail
    mailbox.count++
  }

  #forget(mailbox: Mailbox, mail: Mail): void {
    mailbox.count--
    this.#count--
    this.#bytes -= mail.envelope.length
    this.#toPark.delete(mail)
    if (mail.isParked === true) this.#store.delete(numberedKey(PARKED, mail.sequence))
  }
}
