// The messages of one partition that were taken from the inbox and are not done. Those that are left at a commit are
// parked in the store, so the inbox's offset moves on past a slow entity, and the next owner finds them.
//
// An entity's messages are, in this order: those of its mailbox, and those that are spilled. The store keeps that
// order, by sequence, also when one is moved to the front.
//
// Only an active mailbox has a share of `concurrency`. One that a handler waits for gets it regardless, as that handler
// may have the last one.
//
//   active ──suspend──▶ suspended ──resume──▶ queued ──a share is free, or a handler asks──▶ active

import type { EntityPlace } from '@actorlog/stateful-engine/messages'
import { WAITING_BYTES_MAX, WAITING_MAX } from '@actorlog/stateful-engine/messages'
import type { Store } from '@actorlog/stateful-engine/program'
import { numberedKey, numberIn, PARKED } from '../store/records.ts'
import { decodeMail, encodeMail, type Mail } from './mail.ts'
import { Queue } from './queue.ts'
import type { SpilledMail } from './spilled-mail.ts'

/** The messages of an entity that is not idle. The first is being handled, is ready, or waits for its next attempt. */
export interface Mailbox {
  /** The entity's id, unless the mailbox is that of one read beside it. */
  readonly name: string
  first: Mail
  last: Mail
  count: number
  /** Of these, the ones that handlers have sent. */
  fromHandlers: number
  /** The highest sequence that it has had. Spilled messages have higher ones. */
  highest: number
  /** 'active': ready or running. 'suspended': it waits for a time or an event. 'queued': for a share. */
  status: 'active' | 'suspended' | 'queued'
  /** Those that its running handler waits for. */
  openAsks: Set<OpenAsk> | undefined
  /** The idempotency key of the message whose handler has begun last. */
  key: string | undefined
}

/** An ask that a handler has sent, and that has no answer yet. */
export interface OpenAsk extends EntityPlace {
  readonly reply: string
}

/** So much of the messages that wait for an attempt or a share takes no room from the others. */
const INACTIVE_BYTES_MAX = 256 * 1024 * 1024
/** Messages that wait behind another get this share of the room, so that other entities can still begin. */
const FOLLOWERS_SHARE = 1 / 2
/** About what is stored beside an id and an envelope. */
const PARKED_OVERHEAD_BYTES = 100

/** Mailboxes by id. */
export class Mailboxes {
  /** The messages that are done since this owner began. */
  finished = 0
  /** In a stop only what a handler waits for is begun: its ask, and the messages ahead of that. */
  isStopping = false
  readonly #store: Store
  readonly #spilled: SpilledMail
  readonly #concurrency: number
  readonly #byName = new Map<string, Mailbox>()
  /** Those whose first message can be handled. */
  readonly #ready = new Queue<Mailbox>()
  /** May also have some that have left that status since. */
  readonly #queued = new Queue<Mailbox>()
  /** The number of those that are not active, and the size of their first messages. */
  readonly #inactive = { count: 0, bytes: 0 }
  /** By id and `awaitedAs`: the name of the mailbox that has the ask, or will have it. */
  readonly #awaited = new Map<string, Map<string, string>>()
  /** A free share goes in turn to a queued mailbox and to a spilled entity. */
  #isSpilledTurn = false
  readonly #toPark = new Set<Mail>()
  #toParkBytes = 0
  #count = 0
  #bytes = 0

  constructor(store: Store, spilled: SpilledMail, concurrency: number) {
    this.#store = store
    this.#spilled = spilled
    this.#concurrency = concurrency
    for (const [key, { value }] of store.range(PARKED, Number.POSITIVE_INFINITY))
      this.#keep({ ...decodeMail(value, numberIn(key, PARKED)), storedIn: 'parked' })
    this.#toPark.clear()
    this.#toParkBytes = 0
    // Those that were suspended may be more than have a share.
    while (this.#ready.shift() !== undefined);
    for (const mailbox of this.all) this.suspend(mailbox)
    for (const mailbox of this.all) this.resume(mailbox)
  }

  /** What `park` would add to the next transaction. */
  get unparkedBytes(): number {
    return this.#toParkBytes
  }

  /** With those that are spilled. */
  get count(): number {
    return this.#count + this.#spilled.count
  }

  /** The number of mailboxes. */
  get size(): number {
    return this.#byName.size
  }

  get isFull(): boolean {
    return this.count >= WAITING_MAX || this.#bytes + this.#spilled.bytes >= WAITING_BYTES_MAX
  }

  /** Whether a message for an idle entity would be handled at once. */
  get canBegin(): boolean {
    return this.#hasShare && this.hasRoom()
  }

  /** Whether those that are not active take the room that others need to begin. */
  get isFullOfInactive(): boolean {
    return this.#inactive.count > 0 && this.#hasShare && !this.hasRoom()
  }

  get #hasShare(): boolean {
    return this.#byName.size - this.#inactive.count < this.#concurrency
  }

  /** The first messages that have failed before, also those whose next attempt is running. */
  get retrying(): Mail[] {
    const failed: Mail[] = []
    for (const { first } of this.#byName.values()) if (first.attempts > 0) failed.push(first)
    return failed
  }

  get hasReady(): boolean {
    return this.#ready.length > 0
  }

  get all(): Iterable<Mailbox> {
    return this.#byName.values()
  }

  hasRoom(share = 1): boolean {
    const bytes = this.#bytes - Math.min(this.#inactive.bytes, INACTIVE_BYTES_MAX)
    return this.#count < WAITING_MAX * share && bytes < WAITING_BYTES_MAX * share
  }

  of(id: string): Mailbox | undefined {
    return this.#byName.get(id)
  }

  /** The mailbox that a handler's ask waits in or is handled in; undefined once it is answered. */
  ofAsk(id: string, reply: string): Mailbox | undefined {
    return this.#byName.get(this.#awaited.get(id)?.get(reply) ?? '')
  }

  /** Whether the entity has any message that is not done. */
  has(id: string): boolean {
    return this.#byName.has(id) || this.#spilled.has(id, 0)
  }

  /** `isAwaited`: what waits for this message may have the room that it lacks, so it is taken regardless. */
  add(mail: Mail, isAwaited: boolean): void {
    if (mail.isRead === true) return this.#keep(mail)
    const mailbox = this.#byName.get(mail.id)
    this.#noteAsk(mail)
    if (mailbox?.status === 'queued') this.resume(mailbox)
    const followsSpilled = this.#spilled.has(mail.id, mailbox?.highest ?? 0)
    const fits =
      mailbox === undefined
        ? isAwaited || this.canBegin
        : this.hasRoom(FOLLOWERS_SHARE) || (isAwaited && mailbox.fromHandlers === 0)
    if (fits && !followsSpilled) return this.#keep(mail)
    this.#spilled.add(mail, mailbox === undefined && !followsSpilled)
    if (isAwaited && mailbox === undefined) this.#keep(this.#spilled.takeQueued(mail.id))
  }

  /** For a mailbox that is neither ready nor running. */
  suspend(mailbox: Mailbox): void {
    this.#setStatus(mailbox, 'suspended')
  }

  /** It is ready as soon as it has a share. */
  resume(mailbox: Mailbox): void {
    if ((this.#hasShare && !this.isStopping) || this.#isAwaited(mailbox.first.id, mailbox.name)) {
      this.#setStatus(mailbox, 'active')
      return this.#ready.push(mailbox)
    }
    if (mailbox.status !== 'queued') this.#queued.push(mailbox)
    this.#setStatus(mailbox, 'queued')
  }

  /** Undoes `takeReady`. */
  putBack(mailbox: Mailbox): void {
    this.#ready.unshift(mailbox)
  }

  takeReady(): Mailbox | undefined {
    if (!this.hasReady && !this.isStopping && this.#hasShare) this.#activateNext()
    for (;;) {
      const mailbox = this.#ready.shift()
      if (mailbox === undefined || !this.isStopping) return mailbox
      if (this.#isAwaited(mailbox.first.id, mailbox.name)) return mailbox
      this.#setStatus(mailbox, 'queued')
    }
  }

  /** The first message is done. */
  finish(mailbox: Mailbox): void {
    const { first } = mailbox
    const wasActive = mailbox.status === 'active'
    this.#setStatus(mailbox, 'active')
    this.finished++
    this.#forgetAsk(first)
    this.#forget(mailbox, first)
    if (first.isRead !== true) this.#refill(mailbox, first.next)
    mailbox.openAsks = undefined
    if (first.next === undefined) return void this.#byName.delete(mailbox.name)
    mailbox.first = first.next
    if (wasActive) return this.#ready.push(mailbox)
    this.suspend(mailbox)
    this.resume(mailbox)
  }

  /** The first message stays, with one attempt more. */
  countAttempt(mailbox: Mailbox): void {
    mailbox.openAsks = undefined
    mailbox.first.attempts++
    mailbox.first.isSearched = false
    this.#willPark(mailbox.first)
  }

  /** The message is stored again with the next commit, unless it is done. */
  changed(mail: Mail, logBytes: number = mail.logBytes ?? 0): void {
    const mailbox = this.#byName.get(nameOf(mail))
    if (mailbox?.first !== mail) return
    const grownBytes = logBytes - (mail.logBytes ?? 0)
    mail.logBytes = logBytes
    if (mail.storedIn !== 'spilled') this.#bytes += grownBytes
    if (mailbox.status !== 'active') this.#inactive.bytes += grownBytes
    if (this.#toPark.has(mail)) this.#toParkBytes += grownBytes
    this.#willPark(mail)
  }

  /** Changes a message and stores it again, wherever it waits. Does nothing if it is done. */
  update(id: string, sequence: number, change: (mail: Mail) => void): void {
    let mail = this.#byName.get(id)?.first
    while (mail !== undefined && mail.sequence !== sequence) mail = mail.next
    if (mail !== undefined) {
      change(mail)
      return this.#willPark(mail)
    }
    const spilled = this.#spilled.get(id, sequence)
    if (spilled === undefined) return
    change(spilled)
    this.#spilled.replace(spilled)
  }

  /** Removes a message, if it still waits behind another. */
  remove(id: string, sequence: number): Mail | undefined {
    const mailbox = this.#byName.get(id)
    if (mailbox === undefined || mailbox.first.sequence === sequence) return undefined
    const mail = unlink(mailbox, sequence)
    const removed = mail ?? this.#spilled.remove(id, sequence)
    if (removed !== undefined) this.#forgetAsk(removed)
    if (mail === undefined) return removed
    this.#forget(mailbox, mail)
    this.#refill(mailbox, mailbox.first)
    return mail
  }

  /** Makes a message the first, ahead of one that has not begun. False if the entity has no such message. */
  moveToFront(mailbox: Mailbox, sequence: number): boolean {
    const { first } = mailbox
    if (first.sequence === sequence) return true
    const unlinked = sequence > mailbox.highest ? undefined : unlink(mailbox, sequence)
    // It stays among the spilled ones in the store: a parked message is older than all of those.
    const mail = unlinked ?? this.#spilled.get(first.id, sequence)
    if (mail === undefined) return false
    if (unlinked === undefined) this.#countIn(mailbox, mail, 1)
    mail.next = first
    mailbox.first = mail
    return true
  }

  /** Spills all messages of an entity that is not ready or running. They stay there until it is queued or opened. */
  close(mailbox: Mailbox): void {
    for (let mail: Mail | undefined = mailbox.first; mail !== undefined; mail = mail.next) {
      this.#forget(mailbox, mail)
      this.#spilled.add(mail, false)
    }
    this.#byName.delete(mailbox.name)
  }

  /** For an entity that is closed. */
  spill(mail: Mail): void {
    this.#noteAsk(mail)
    this.#spilled.add(mail, false)
  }

  /** Undoes `close`. A release without holds may have taken its messages up in between. */
  reopen(id: string): void {
    if (this.#byName.has(id)) return
    this.#spilled.queue(id)
    if (this.#isAwaited(id, id)) this.#keep(this.#spilled.takeQueued(id))
  }

  /** The mailbox, not yet ready, of an entity whose messages are all spilled. */
  open(id: string): Mailbox | undefined {
    const mail = this.#spilled.takeQueued(id)
    return mail && this.#create(mail)
  }

  /** Before a commit, or earlier. */
  park(): void {
    for (const mail of this.#toPark) {
      if (mail.storedIn === 'spilled') this.#spilled.replace(mail)
      else this.#store.put(numberedKey(PARKED, mail.sequence), { value: encodeMail(mail) })
      mail.storedIn ??= 'parked'
    }
    this.#toPark.clear()
    this.#toParkBytes = 0
  }

  /** The next owner finds a busy entity by a parked message, so one must be among `left`, if it has any. */
  #refill(mailbox: Mailbox, left: Mail | undefined): void {
    const moved: Mail[] = []
    for (let mail = left; mail !== undefined; mail = mail.next) {
      if (mail.storedIn !== 'spilled') return
      moved.push(mail)
    }
    const next = this.#spilled.takeNext(mailbox.first.id, mailbox.highest)
    const known = moved.find(({ sequence }) => sequence === next?.sequence)
    if (known === undefined) return this.#keep(next)
    this.#countIn(mailbox, known, -1)
    known.storedIn = undefined
    this.#countIn(mailbox, known, 1)
    mailbox.highest = known.sequence
    this.#willPark(known)
  }

  #setStatus(mailbox: Mailbox, status: Mailbox['status']): void {
    const change = Number(status !== 'active') - Number(mailbox.status !== 'active')
    this.#inactive.count += change
    this.#inactive.bytes += change * bytesOf(mailbox.first)
    mailbox.status = status
  }

  /** Gives a free share away. */
  #activateNext(): void {
    this.#isSpilledTurn = !this.#isSpilledTurn
    const hasSpilled = this.#spilled.hasQueued && this.hasRoom()
    while (this.#queued.length > 0 && !(hasSpilled && this.#isSpilledTurn)) {
      const mailbox = this.#queued.shift()
      if (mailbox?.status === 'queued') return this.resume(mailbox)
    }
    if (hasSpilled) this.#keep(this.#spilled.takeQueued())
  }

  #isAwaited(id: string, name: string): boolean {
    for (const its of this.#awaited.get(id)?.values() ?? []) if (its === name) return true
    return false
  }

  #noteAsk(mail: Mail): void {
    const { id, awaitedAs } = mail
    if (awaitedAs !== undefined)
      this.#awaited.set(id, (this.#awaited.get(id) ?? new Map()).set(awaitedAs, nameOf(mail)))
  }

  #forgetAsk({ id, awaitedAs }: Mail): void {
    if (awaitedAs === undefined) return
    const asks = this.#awaited.get(id)
    if (asks?.delete(awaitedAs) && asks.size === 0) this.#awaited.delete(id)
  }

  #willPark(mail: Mail): void {
    if (this.#toPark.size < this.#toPark.add(mail).size) this.#toParkBytes += parkedBytes(mail)
  }

  #keep(mail: Mail | undefined): void {
    if (mail === undefined) return
    this.#noteAsk(mail)
    const mailbox = this.#byName.get(nameOf(mail))
    if (mailbox === undefined) return this.#ready.push(this.#create(mail))
    mailbox.last.next = mail
    mailbox.last = mail
    mailbox.highest = mail.sequence
    this.#countIn(mailbox, mail, 1)
    this.#willPark(mail)
  }

  #create(mail: Mail): Mailbox {
    const mailbox: Mailbox = {
      name: nameOf(mail),
      first: mail,
      last: mail,
      count: 0,
      fromHandlers: 0,
      highest: mail.sequence,
      status: 'active',
      openAsks: undefined,
      key: undefined,
    }
    this.#byName.set(mailbox.name, mailbox)
    this.#countIn(mailbox, mail, 1)
    this.#willPark(mail)
    return mailbox
  }

  #countIn(mailbox: Mailbox, mail: Mail, change: 1 | -1): void {
    mailbox.count += change
    if (mail.causedAt !== undefined) mailbox.fromHandlers += change
    if (mail.storedIn === 'spilled') return
    this.#count += change
    this.#bytes += change * bytesOf(mail)
  }

  #forget(mailbox: Mailbox, mail: Mail): void {
    this.#countIn(mailbox, mail, -1)
    if (this.#toPark.delete(mail)) this.#toParkBytes -= parkedBytes(mail)
    if (mail.storedIn === 'parked') this.#store.delete(numberedKey(PARKED, mail.sequence))
    else if (mail.storedIn === 'spilled') this.#spilled.remove(mail.id, mail.sequence)
  }
}

function bytesOf({ envelope, logBytes = 0 }: Mail): number {
  return envelope.length + logBytes
}

function parkedBytes(mail: Mail): number {
  return mail.id.length + bytesOf(mail) + PARKED_OVERHEAD_BYTES
}

/** No id has a NUL. */
function nameOf({ id, sequence, isRead }: Mail): string {
  return isRead === true ? `${id}\0${sequence}` : id
}

/** Takes a message other than the first out of the list. */
function unlink(mailbox: Mailbox, sequence: number): Mail | undefined {
  let before = mailbox.first
  while (before.next !== undefined && before.next.sequence !== sequence) before = before.next
  const mail = before.next
  if (mail === undefined) return undefined
  before.next = mail.next
  if (mailbox.last === mail) mailbox.last = before
  return mail
}
