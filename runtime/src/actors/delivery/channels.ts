// The channels of one thread, one for each address that it sends to, and what they share.

import type { Clock, Millis } from '@actorlog/io-interfaces'
import type { ActorDoors } from '../../actor-doors.ts'
import type { Target } from '../api/address.ts'
import type { SelfAsker } from '../inference/index.ts'
import { type Loss, STOP } from '../transport/frames.ts'
import { FreeQueues, queueOfWindow, slotOfWindow } from '../transport/job-queue.ts'
import { JobValues } from '../transport/job-values.ts'
import type { Peers } from '../transport/peers.ts'
import type { ThreadTable } from '../transport/thread-table.ts'
import type { Packed } from '../values/packed.ts'
import type { RefTable } from '../values/thread-ref.ts'
import type { DropRecipients } from './dropped-messages.ts'
import type { MailboxChannel } from './mailbox-channel.ts'
import type { PoolChannel } from './pools/pool-channel.ts'
import type { Watches } from './watches.ts'

/** What the channels of a thread use of it. */
export interface ChannelOwner extends DropRecipients {
  readonly index: number
  readonly peers: Peers
  readonly watches: Watches
  readonly refs: RefTable
  readonly doors: ActorDoors
  readonly clock: Clock
  readonly table: ThreadTable
  readonly askTimeoutMs: Millis
  readonly isAskTimeoutSet: boolean
  readonly receiver: { selfAskerOf(key: string): SelfAsker | undefined } | undefined
  readonly isClosed: boolean
  /** Throws if the thread no longer sends. */
  checkOpen(): void
  notify(thread: number, name: string, ...args: unknown[]): void
  /** A pool has a job for this thread, which may be one of its own that is not running. */
  requestThread(thread: number, pool: string): void
  readonly options: { readonly workers: number }
  /** Settles an ask with its result. */
  answered(ask: number, value: Packed, offset?: number): void
}

/** Messages in flight to one actor. */
export interface Window {
  readonly target: Target
  /** With 0 tells, it is one ask that was handled. */
  handled(tells: number): void
  dropped(message: string, ask: number, loss: Loss): void
  threadDied(reason: string): void
  putAside?(ask: number, newWindow: number, isSurplus: boolean): void
}

/** Messages of this thread to one definition, which `close` may wait for. */
export interface Unfinished {
  readonly definition: string
  readonly counts: { readonly unfinished: number; readonly ended: number }
  /** Whether it is one message that its actor has put aside. */
  readonly isAside: boolean
  /** Each message so far is progress when it finishes. Later messages are no such progress. */
  markAccepted(): void
}

/** Learns which definition sends to which. */
export interface SendObserver {
  /** Runs a handler or a hook of that definition. */
  within(definition: string, work: () => unknown): unknown
  sent(definition: string): void
}

const WINDOWS_KEPT = 65_536

/** The channels of one thread. */
export class Channels {
  readonly owner: ChannelOwner
  /** The messages that their actors have put aside, by the number that the actor has chosen. */
  readonly aside: Map<number, Window & Unfinished> = new Map()
  /** The channels to pools, by the number of their queue. Members know the queue, so it lasts as long as the pool. */
  readonly pools: Map<number, PoolChannel> = new Map()
  /** The channels to actors with a full stash, by key. */
  readonly slowed: Map<string, MailboxChannel> = new Map()
  /** The channels to actors whose messages wait on this thread, by key. */
  readonly backlogs: Map<string, MailboxChannel> = new Map()
  /** The promises of tells that `close` has dropped. Their loops would send more, so they go on waiting. */
  readonly parked: (() => void)[] = []
  readonly freeQueues: FreeQueues = new FreeQueues()
  /** Undefined until the system closes. */
  observer: SendObserver | undefined
  /** The subscribers of this thread with published messages that they have not finished. */
  busySubscribers: (() => Unfinished[]) | undefined
  lastQueue = 0
  /** How many channels have messages in flight. */
  busy = 0
  waiting = 0
  sent = 0
  /** The channels to actors that have messages in flight, by the number of their window. */
  readonly #windows: (MailboxChannel | undefined)[] = [undefined]
  readonly #freeWindows: number[] = []
  #jobValues: JobValues | undefined

  constructor(owner: ChannelOwner) {
    this.owner = owner
  }

  get jobValues(): JobValues {
    this.#jobValues ??= new JobValues()
    return this.#jobValues
  }

  /** The actors, and the members of each pool, that have not finished a message of this thread. */
  get receivers(): (readonly Target[])[] {
    const channels = [...this.#windows, ...this.pools.values()]
    return channels.flatMap((channel) => (channel?.isBusy ? [channel.targets] : []))
  }

  /** The channels to actors that have messages in flight. */
  get busyMailboxes(): MailboxChannel[] {
    return this.#windows.filter((channel) => channel !== undefined)
  }

  /** Returns the number by which credits reach the channel, until it has no message in flight. */
  openWindow(channel: MailboxChannel): number {
    const window = this.#freeWindows.pop() ?? this.#windows.length
    this.#windows[window] = channel
    this.busy++
    return window
  }

  closeWindow(window: number): void {
    this.#windows[window] = undefined
    this.#freeWindows.push(window)
    this.busy--
    // A burst to a million actors would otherwise leave both lists at that size.
    if (this.busy > 0 || this.#windows.length < WINDOWS_KEPT) return
    this.#windows.length = 1
    this.#freeWindows.length = 0
  }

  windowAt(window: number): Window | undefined {
    return window < this.#windows.length ? this.#windows[window] : this.aside.get(window)
  }

  /** A stop takes no credit. */
  sendStop({ worker, key }: Target): void {
    this.sent++
    this.owner.peers.at(worker).deliver(key, 0, 0, 0, STOP, undefined)
  }

  /** An ask of this window, or so many tells, have been handled. Window 0 is that of the calls of services. */
  handled(window: number, tells: number): void {
    if (window >= 0) this.windowAt(window)?.handled(tells)
    else this.pools.get(queueOfWindow(window))?.handled(slotOfWindow(window))
  }

  /** The receiver has dropped a message. */
  dropped(window: number, ask: number, message: string, loss: Loss): void {
    if (window >= 0) this.windowAt(window)?.dropped(message, ask, loss)
    else this.pools.get(queueOfWindow(window))?.dropped(slotOfWindow(window), loss)
  }

  /** A member has taken a job whose arguments are still here. */
  deliverJob(window: number, member: Target): void {
    this.pools.get(queueOfWindow(window))?.deliver(slotOfWindow(window), member)
  }

  /** The messages at a dead thread are lost; those that wait here go to its next start, or to other members. */
  threadDied(worker: number, reason: string, areMessagesKept: boolean): void {
    for (const channel of areMessagesKept ? [] : [...this.#windows, ...this.aside.values()])
      if (channel?.target.worker === worker) channel.threadDied(reason)
    for (const channel of this.slowed.values())
      if (channel.target.worker === worker) channel.stashHasRoom()
    for (const pool of [...this.pools.values()]) pool.threadDied(worker, reason)
  }

  get unfinished(): Unfinished[] {
    const pools = [...this.pools.values()].filter(({ isBusy }) => isBusy)
    const subscribers = this.busySubscribers?.() ?? []
    return [...this.busyMailboxes, ...this.aside.values(), ...pools, ...subscribers]
  }

  /** A message from before `markAccepted` has finished. */
  progressed(): void {
    this.owner.table.noteProgress(this.owner.clock.now())
  }

  endWaiting(): void {
    for (const channel of [...this.#windows, ...this.pools.values()]) channel?.endWaiting()
  }

  releaseParked(): void {
    for (const accept of this.parked.splice(0)) accept()
  }

  close(): void {
    this.releaseParked()
    for (const channel of [...this.#windows, ...this.slowed.values(), ...this.pools.values()])
      channel?.close()
  }
}
