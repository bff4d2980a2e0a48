// What sending to one actor and sending to a pool have in common: the checks, the asks, and the tells that a durable
// handler holds back.

import { addOutcome } from '@actorlog/io-interfaces'
import { ActorError } from '../../errors.ts'
import { type Address, labelOf, type Target } from '../api/address.ts'
import type { Ref } from '../api/ref.ts'
import type { Loss } from '../transport/frames.ts'
import { discardUnlessResent, discardUnsent } from '../values/handles.ts'
import { discard, type Packed } from '../values/packed.ts'
import type { AskLimits, Outlet } from '../values/thread-ref.ts'
import type { ChannelOwner, Channels } from './channels.ts'
import { closedTell } from './closed-tells.ts'
import { recordDropped } from './dropped-messages.ts'
import type { ItemReceiver, OpenAsk } from './open-asks.ts'
import { Outbox } from './outbox.ts'
import { SenderPace } from './sender-pace.ts'
import { StreamReader } from './stream-reader.ts'

/** The most messages that may wait on one thread for space in mailboxes. */
export const WAITING_MAX = 1_000_000

/** The result of a tell that need not wait. */
export const ACCEPTED: Promise<void> = Promise.resolve()

/** What a stream or an ask to oneself adds to the user's limits. */
export interface AskSettings extends AskLimits {
  readonly items?: ItemReceiver
  /** Gets the ask just before it is sent. */
  readonly onOpen?: (ask: OpenAsk, thread: ChannelOwner) => void
}

/** The messages of one thread to one address. `Args` are arguments that are ready to be sent. */
export abstract class Channel<Args extends Packed = Packed> implements Outlet {
  ref: Ref | undefined
  protected readonly address: Address
  protected readonly all: Channels
  pace: SenderPace | undefined

  constructor(address: Address, all: Channels) {
    this.address = address
    this.all = all
  }

  get targets(): readonly Target[] {
    return this.address.targets
  }

  get definition(): string {
    return this.address.name
  }

  get messages(): readonly string[] {
    return this.address.messages
  }

  get isAside(): boolean {
    return false
  }

  protected openPace(): SenderPace {
    this.pace ??= new SenderPace(this.all.owner.doors)
    return this.pace
  }

  get isClosed(): boolean {
    return this.all.owner.isClosed
  }

  /** Whether it has a message in flight. */
  abstract get isBusy(): boolean

  /** Whether a further message would exceed the capacity. */
  protected abstract get isFull(): boolean

  /** The result may still refer to the sender's memory, and is valid only until the next value is written. */
  protected abstract prepare(given: unknown[]): Args

  /** Prepared arguments that stay valid. */
  protected abstract keep(args: Args): Args

  /** Resolves when a tell is within the capacity. */
  protected abstract send(message: string, args: Args, ask?: OpenAsk): Promise<void>

  protected abstract sendStop(): void

  /** Drops the messages that have not reached an actor, as the timeout of `close` has passed. */
  abstract endWaiting(): void

  /** Releases the senders that still wait. */
  abstract close(): void

  tell(message: string, given: unknown[]): Promise<void> {
    const { owner } = this.all
    if (owner.isClosed) {
      discardUnsent(given)
      return closedTell(owner, this.address, message)
    }
    this.all.observer?.sent(this.address.name)
    const outbox = Outbox.current()
    // The checks come first, so that a refused message leaves its sender the buffers that were to be transferred.
    if (outbox !== undefined) return this.#hold(outbox, message, given)
    if (this.isFull) {
      if (this.address.overflow === 'reject') {
        discardUnlessResent(given, owner.doors)
        return this.#refuseTell(message)
      }
      this.#checkBound()
    }
    const accepted = this.send(message, this.prepare(given))
    return this.pace?.after(accepted) ?? accepted
  }

  ask(message: string, given: unknown[], limits: AskSettings): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const { owner } = this.all
      // Unlike a full mailbox, these are not worth a later attempt.
      if (owner.isClosed) discardUnsent(given)
      else if (limits.signal?.aborted === true) discardUnlessResent(given, owner.doors)
      owner.checkOpen()
      this.all.observer?.sent(this.address.name)
      if (this.address.isPool && limits.signal?.aborted === true) addOutcome(limits.signal.reason)
      limits.signal?.throwIfAborted()
      if (this.isFull) {
        if (this.address.overflow === 'reject') throw this.#fullError()
        this.#checkBound()
      }
      const args = this.prepare(given)
      // For a stream, the system's timeout is that of each item.
      const isSet = owner.isAskTimeoutSet && limits.items === undefined
      const setMs = limits.timeoutMs ?? (isSet ? owner.askTimeoutMs : undefined)
      // The default must not end a job that its pool allows to run, nor one that waits behind such a job.
      const timeoutMs = setMs ?? owner.askTimeoutMs + (this.address.jobTimeoutMs ?? 0)
      const ask = owner.asks.open(this.address, message, timeoutMs, resolve, reject)
      if (setMs === undefined) owner.asks.markAsDefault(ask)
      if (limits.signal !== undefined) owner.asks.listen(ask, limits.signal)
      ask.items = limits.items
      limits.onOpen?.(ask, owner)
      void this.send(message, args, ask)
    })
  }

  stream(message: string, given: unknown[], limits: AskLimits): AsyncIterableIterator<unknown> {
    return new StreamReader(this, message, given, limits)
  }

  stop(): void {
    const outbox = Outbox.current()
    // Behind the handler's tells. A stop is no message, so a dropped one is no dead letter.
    if (outbox === undefined) this.sendStop()
    else outbox.hold({ send: () => this.sendStop(), drop: () => {} })
  }

  /** `ask` is 0 for a tell. */
  protected recordDropped(message: string, ask: number, loss: Loss): void {
    recordDropped(this.all.owner, this.address, message, ask, loss)
  }

  #hold(outbox: Outbox, message: string, given: unknown[]): Promise<void> {
    this.#checkBound(outbox.count)
    const args = this.keep(this.prepare(given))
    outbox.hold({
      send: () => this.#sendHeld(message, args),
      args,
      drop: (reason) => {
        discard(args)
        this.recordDropped(message, 0, { reason, outcome: 'not-written' })
      },
    })
    // The commit follows the handler, so a handler that awaits its tell cannot wait for more.
    return ACCEPTED
  }

  #sendHeld(message: string, args: Args): void {
    if (!this.isFull || this.address.overflow === 'block') return void this.send(message, args)
    discard(args)
    void this.#refuseTell(message)
  }

  #refuseTell(message: string): Promise<void> {
    this.recordDropped(message, 0, { reason: 'full', outcome: 'not-written' })
    const refusal = Promise.reject(this.#fullError())
    // Most tells are not awaited; for those the dead letter is the report.
    refusal.catch(() => {})
    return refusal
  }

  #checkBound(held = 0): void {
    if (this.all.waiting + held < WAITING_MAX) return
    const text = `${WAITING_MAX} messages already wait for space in mailboxes. Await the tells to ${labelOf(this.address)}.`
    throw new ActorError('ACTOR_OVERLOADED', text)
  }

  #fullError(): ActorError {
    const text = `The mailbox of ${labelOf(this.address)} is full: its capacity is ${this.address.capacity}.`
    return new ActorError('ACTOR_OVERLOADED', text)
  }
}
