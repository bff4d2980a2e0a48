// The sending side of one actor's mailbox. A thread may have `capacity` messages at the actor (its window); further
// ones wait here, in order, until the actor returns credits.
import { assert } from '@actorlog/assert'
import { Fifo } from '../../core/fifo.ts'
import { type Address, labelOf, type Target } from '../api/address.ts'
import { askUnlessAwaited, type SelfAsker } from '../inference/index.ts'
import { ABORT, type Loss, STOP } from '../transport/frames.ts'
import { discard, isParcel, type Packed, packArguments, sizeOf } from '../values/packed.ts'
import { AsideWindow } from './aside-window.ts'
import { BacklogWatch } from './backlog-watch.ts'
import { ACCEPTED, type AskSettings, Channel } from './channel.ts'
import type { Channels, Window } from './channels.ts'
import { CLOSED } from './dropped-messages.ts'
import { type AskRoute, deadlineOf, type OpenAsk } from './open-asks.ts'

interface Outgoing {
  readonly message: string | typeof STOP
  readonly args: Packed
  readonly ask: OpenAsk | undefined
  readonly accepted: (() => void) | undefined
}

/** The route of an ask that still waits for the window. It is skipped when its turn comes. */
const NOT_SENT: AskRoute = { withdraw: () => true }

/** The messages of one thread to one actor. */
export class MailboxChannel extends Channel implements AskRoute, Window {
  readonly target: Target
  readonly #isLocal: boolean
  /**
   * After the timeout of `close`, the promises of tells wait for their credits. So a loop that goes on does not fill
   * the mailbox again, ahead of the messages of the hooks.
   */
  #areTellsLate = false
  /** What waits until so many messages have returned their credits. */
  #afterCredits: Fifo<{ readonly number: number; readonly accept: () => void }> | undefined
  #window = 0
  #waiting: Fifo<Outgoing> | undefined
  #backlogWatch: BacklogWatch | undefined
  #sent = 0
  #credited = 0
  #skipped = 0
  /** The number of the last message before `markAccepted`. */
  #marked = 0
  /** The names of the tells in flight, for the dead letters if the actor's thread dies and this thread lives. */
  #tells: Fifo<string> | undefined
  /** The large messages in flight. An actor returns its credits in the order of the messages. */
  #large: { readonly number: number; readonly sizeBytes: number }[] | undefined

  constructor(address: Address, all: Channels) {
    super(address, all)
    this.target = address.targets[0] as Target
    this.#isLocal = this.target.worker === all.owner.index
  }

  override ask(message: string, given: unknown[], limits: AskSettings): Promise<unknown> {
    const { owner } = this.all
    const { worker, key } = this.target
    const actor = worker === owner.index ? owner.receiver?.selfAskerOf(key) : undefined
    if (actor === undefined || limits.items !== undefined) return super.ask(message, given, limits)
    return this.#askOwnActor(actor, message, given, limits)
  }

  #askOwnActor(
    actor: SelfAsker,
    message: string,
    given: unknown[],
    limits: AskSettings,
  ): Promise<unknown> {
    return askUnlessAwaited(this.all.owner.doors, actor, (opened) =>
      super.ask(message, given, {
        ...limits,
        onOpen: (ask, { asks }) =>
          opened({
            label: ask.label,
            message,
            isOpen: () => asks.isOpen(ask),
            withdraw: () => asks.withdraw(ask),
          }),
      }),
    )
  }

  get counts(): { readonly unfinished: number; readonly ended: number } {
    const unfinished = this.#sent - this.#credited + (this.#waiting?.count ?? 0)
    return { unfinished, ended: this.#credited + this.#skipped }
  }

  /** How many messages wait on this thread. */
  get backlog(): number {
    return this.#waiting?.count ?? 0
  }

  get isBusy(): boolean {
    return this.#sent > this.#credited
  }

  protected get isFull(): boolean {
    return this.#sent - this.#credited >= this.address.capacity
  }

  protected prepare(given: unknown[]): Packed {
    return packArguments(given, this.all.owner.refs, this.#isLocal)
  }

  protected keep(args: Packed): Packed {
    return args
  }

  protected send(message: string, args: Packed, ask?: OpenAsk): Promise<void> {
    this.all.owner.table.countUnfinished(1)
    if (isParcel(args)) this.openPace().add(sizeOf(args))
    if (ask !== undefined) {
      ask.worker = this.target.worker
      ask.route = NOT_SENT
    }
    if (!this.isFull) this.#transmit(message, args, ask)
    else if (ask !== undefined) this.#wait({ message, args, ask, accepted: undefined })
    else return new Promise((accepted) => this.#wait({ message, args, ask, accepted }))
    if (!this.#areTellsLate || ask !== undefined) return ACCEPTED
    return new Promise((accept) => this.#acceptAt(this.#sent, accept))
  }

  protected sendStop(): void {
    if (this.#waiting === undefined) this.all.sendStop(this.target)
    else this.#wait({ message: STOP, args: undefined, ask: undefined, accepted: undefined })
  }

  handled(tells: number): void {
    for (let left = tells; left > 0; left--) this.#tells?.shift()
    this.#credit(Math.max(1, tells))
  }

  dropped(message: string, ask: number, loss: Loss): void {
    if (ask === 0) this.#tells?.shift()
    this.recordDropped(message, ask, loss)
    this.#credit(1)
  }

  putAside(ask: number, newWindow: number, isSurplus: boolean): void {
    const { all, address, target } = this
    const tell = ask === 0 ? this.#tells?.shift() : undefined
    const aside = new AsideWindow(all, newWindow, address, target, tell)
    if (this.#credited < this.#marked) aside.markAccepted()
    all.aside.set(newWindow, aside)
    if (isSurplus) {
      all.slowed.set(target.key, this)
      this.openPace().stashIsFull({
        label: labelOf(address),
        isBehind: () => this.#sent > this.#credited,
      })
    }
    this.#credit(1)
  }

  stashHasRoom(): void {
    this.all.slowed.delete(this.target.key)
    this.pace?.stashHasRoom()
  }

  /** `OpenAsks` has rejected the asks already. */
  threadDied(detail: string): void {
    const loss: Loss = { reason: 'worker-died', outcome: 'unknown', detail }
    for (const message of this.#tells ?? []) this.recordDropped(message, 0, loss)
    this.#tells = undefined
    this.#credit(this.#sent - this.#credited)
  }

  withdraw(ask: OpenAsk): boolean {
    this.all.owner.peers.at(this.target.worker).sendNow([ABORT, this.target.key, ask.number])
    return false
  }

  /**
   * Sends the waiting messages beyond the capacity, so that news can follow them without waiting for any handler. Each
   * still holds back its sender, and counts as waiting, until the mailbox would have had room.
   */
  sendBacklog(): void {
    for (const outgoing of this.#waiting ?? []) {
      this.#sendOutgoing(outgoing)
      this.#acceptAt(Math.max(this.#credited + 1, this.#sent - this.address.capacity), () => {
        this.all.waiting--
        outgoing.accepted?.()
      })
    }
    this.#endBacklog()
  }

  markAccepted(): void {
    this.#marked = this.#sent + (this.#waiting?.count ?? 0)
  }

  endWaiting(): void {
    this.#areTellsLate ||= this.#waiting !== undefined
    for (const { message, args, ask, accepted } of this.#waiting ?? []) {
      this.all.waiting--
      if (accepted !== undefined) this.all.parked.push(accepted)
      if (message === STOP) this.all.sendStop(this.target)
      else {
        this.recordDropped(message, ask?.number ?? 0, CLOSED)
        this.#skip(args)
      }
    }
    this.#endBacklog()
  }

  close(): void {
    for (let next = this.#waiting?.shift(); next !== undefined; next = this.#waiting?.shift()) {
      discard(next.args)
      next.accepted?.()
    }
    for (const { accept } of this.#afterCredits ?? []) accept()
    this.pace?.close()
    this.#backlogWatch?.close()
  }

  #credit(count: number): void {
    if (this.#credited < this.#marked) this.all.progressed()
    this.#credited += count
    assert(this.#credited <= this.#sent, 'each message returns one credit')
    this.all.owner.table.countUnfinished(-count)
    const late = this.#afterCredits
    while (late?.first !== undefined && late.first.number <= this.#credited) late.shift()?.accept()
    const large = this.#large
    while (large?.[0] !== undefined && large[0].number <= this.#credited)
      this.pace?.remove(large.shift()?.sizeBytes ?? 0)
    if (this.#waiting !== undefined) this.#sendWaiting(this.#waiting)
    if (this.#sent > this.#credited) return
    this.all.closeWindow(this.#window)
    this.#window = 0
  }

  #sendWaiting(waiting: Fifo<Outgoing>): void {
    while (waiting.count > 0) {
      if (this.isFull) return
      const outgoing = waiting.shift() as Outgoing
      this.all.waiting--
      this.#sendOutgoing(outgoing)
      outgoing.accepted?.()
    }
    this.#endBacklog()
  }

  #sendOutgoing({ message, args, ask }: Outgoing): void {
    if (message === STOP) this.all.sendStop(this.target)
    else if (ask === undefined || this.all.owner.asks.isOpen(ask))
      this.#transmit(message, args, ask)
    else this.#skip(args)
  }

  #endBacklog(): void {
    this.#backlogWatch?.close()
    this.#waiting = this.#backlogWatch = undefined
    this.all.backlogs.delete(this.target.key)
  }

  #acceptAt(number: number, accept: () => void): void {
    this.#afterCredits ??= new Fifo()
    this.#afterCredits.push({ number, accept })
  }

  /** The arguments of a message that has ended while it waited. */
  #skip(args: Packed): void {
    this.#skipped++
    this.all.owner.table.countUnfinished(-1)
    if (isParcel(args)) this.pace?.remove(sizeOf(args))
    discard(args)
  }

  #transmit(message: string, args: Packed, ask: OpenAsk | undefined): void {
    const { all, target } = this
    this.#window ||= all.openWindow(this)
    this.#sent++
    all.sent++
    if (ask !== undefined) ask.route = this
    else if (!this.#isLocal) {
      this.#tells ??= new Fifo()
      this.#tells.push(message)
    }
    const isLarge = isParcel(args)
    if (isLarge) {
      this.#large ??= []
      this.#large.push({ number: this.#sent, sizeBytes: sizeOf(args) })
    }
    const peer = all.owner.peers.at(target.worker)
    peer.deliver(target.key, this.#window, ask?.number ?? 0, deadlineOf(ask), message, args)
    // The actor then works on a large value while its sender copies the next one. And a timeout that the user has set
    // runs even if this thread blocks next, so the actor must not get its ask late.
    if (isLarge || ask?.isTimeoutSet === true) all.owner.peers.flush(peer)
  }

  #wait(outgoing: Outgoing): void {
    if (this.#waiting === undefined) {
      this.#waiting = new Fifo()
      this.all.backlogs.set(this.target.key, this)
    }
    this.#waiting.push(outgoing)
    this.all.waiting++
    if (!BacklogWatch.isNeededAt(this.#waiting.count)) return
    this.#backlogWatch ??= new BacklogWatch(this.all.owner, this.address, () => ({
      atSender: this.backlog,
      message: this.#waiting?.first?.message ?? '',
      unfinished: this.counts.unfinished,
    }))
    this.#backlogWatch.grew(this.backlog)
  }
}
