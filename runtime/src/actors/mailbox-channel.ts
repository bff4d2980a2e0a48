// The sending side of one actor's mailbox. A thread may have `capacity` messages at the actor (its window); further
// ones wait here, in order, until the actor returns credits.
import { Fifo } from '../core/fifo.ts'
import { ACCEPTED, Channel } from './channel.ts'
import type { Channels } from './channels.ts'
import { MESSAGE, STOP } from './frames.ts'
import type { AskRoute, OpenAsk } from './open-asks.ts'
import type { Address, Target } from './ref.ts'
import { discard, isParcel, type Packed, packArguments, sizeOf } from './values/packed.ts'

interface Outgoing {
  readonly message: string | typeof STOP
  readonly args: Packed
  readonly ask: OpenAsk | undefined
  readonly accepted: (() => void) | undefined
}

/** The messages of one thread to one actor. */
export class MailboxChannel extends Channel<Packed> implements AskRoute {
  readonly target: Target
  readonly #window: number
  #waiting: Fifo<Outgoing> | undefined
  #sent = 0
  #credited = 0
  /** The large messages in flight. An actor returns its credits in the order of the messages. */
  #large: { readonly number: number; readonly sizeBytes: number }[] | undefined

  constructor(address: Address, all: Channels) {
    super(address, all)
    this.target = address.targets[0] as Target
    this.#window = ++all.lastWindow
  }

  protected get isFull(): boolean {
    return this.#sent - this.#credited >= this.address.capacity
  }

  protected prepare(given: unknown[]): Packed {
    return packArguments(given, this.all.owner.refs)
  }

  protected send(message: string, args: Packed, ask?: OpenAsk): Promise<void> {
    this.all.countUnfinished(1)
    if (isParcel(args)) this.unhandled.add(sizeOf(args))
    if (ask !== undefined) ask.worker = this.target.worker
    if (!this.isFull) this.#transmit(message, args, ask)
    else if (ask !== undefined) this.#wait({ message, args, ask, accepted: undefined })
    else return new Promise((accepted) => this.#wait({ message, args, ask, accepted }))
    return ACCEPTED
  }

  protected sendStop(): void {
    if (this.#waiting === undefined) this.all.sendStop(this.target)
    else this.#wait({ message: STOP, args: undefined, ask: undefined, accepted: undefined })
  }

  credit(count: number = this.#sent - this.#credited): void {
    this.#credited += count
    this.all.countUnfinished(-count)
    const large = this.#large
    while (large?.[0] !== undefined && large[0].number <= this.#credited)
      this.unhandled.remove(large.shift()?.sizeBytes ?? 0)
    if (this.#waiting !== undefined) this.#sendWaiting(this.#waiting)
    if (this.#sent > this.#credited) return
    this.all.windows.delete(this.#window)
    this.all.active.delete(this.key)
  }

  withdraw(ask: OpenAsk): boolean {
    this.all.owner.peers.at(this.target.worker).abort(this.target.key, ask.number)
    return false
  }

  close(): void {
    for (let next = this.#waiting?.shift(); next !== undefined; next = this.#waiting?.shift()) {
      discard(next.args)
      next.accepted?.()
    }
    this.unhandled.release()
  }

  #sendWaiting(waiting: Fifo<Outgoing>): void {
    while (waiting.count > 0) {
      if (this.isFull) return
      const { message, args, ask, accepted } = waiting.shift() as Outgoing
      this.all.waiting--
      if (message === STOP) this.all.sendStop(this.target)
      else if (ask === undefined || this.all.owner.asks.isOpen(ask))
        this.#transmit(message, args, ask)
      else this.#drop(args)
      accepted?.()
    }
    this.#waiting = undefined
  }

  #drop(args: Packed): void {
    this.all.countUnfinished(-1)
    if (isParcel(args)) this.unhandled.remove(sizeOf(args))
    discard(args)
  }

  #transmit(message: string, args: Packed, ask: OpenAsk | undefined): void {
    const { all, target } = this
    if (this.#sent++ === this.#credited) {
      all.windows.set(this.#window, this)
      all.active.set(this.key, this)
    }
    all.sent++
    if (ask !== undefined) ask.route = this
    const { peers } = all.owner
    const deadline = ask?.due.dueAt ?? 0
    peers
      .at(target.worker)
      .send([MESSAGE, target.key, this.#window, ask?.number ?? 0, deadline, message, args])
    if (!isParcel(args)) return
    this.#large ??= []
    this.#large.push({ number: this.#sent, sizeBytes: sizeOf(args) })
    // The actor then works on this value while its sender copies the next one.
    peers.flush()
  }

  #wait(outgoing: Outgoing): void {
    this.#waiting ??= new Fifo()
    this.#waiting.push(outgoing)
    this.all.waiting++
  }
}
