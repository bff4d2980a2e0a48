// The channels of one thread, one for each address that it sends to, and what they share.
import type { Clock, Millis } from '@actorlog/ports'
import type { Channel } from './channel.ts'
import { MESSAGE, STOP } from './frames.ts'
import { MailboxChannel } from './mailbox-channel.ts'
import type { OpenAsks } from './open-asks.ts'
import type { DropReason } from './outbox.ts'
import type { Peers } from './peers.ts'
import { queueOfWindow, slotOfWindow } from './pools/job-queue.ts'
import { JobValues } from './pools/job-values.ts'
import { PoolChannel } from './pools/pool-channel.ts'
import { type Address, keyOf, type Outlet, type RefTable, type Target } from './ref.ts'
import type { Packed } from './values/packed.ts'

/** Why a tell did not leave its sender's thread. */
export type RejectReason = 'full' | 'stopped' | DropReason

/** What the channels of a thread use of it. */
export interface ChannelOwner {
  readonly peers: Peers
  readonly asks: OpenAsks
  readonly refs: RefTable
  readonly clock: Clock
  readonly askTimeoutMs: Millis
  readonly isAskTimeoutSet: boolean
  /** Throws if the thread no longer sends. */
  checkOpen(): void
  rejected(address: Address, message: string, reason: RejectReason): void
  notify(thread: number, name: string, ...args: unknown[]): void
  /** Settles an ask with its result. */
  answered(ask: number, value: Packed): void
  watch(address: Address, stopped: () => void): void
}

/** The channels of one thread. */
export class Channels {
  readonly owner: ChannelOwner
  /** The channels to actors that have messages in flight, by the number of their window. */
  readonly windows: Map<number, MailboxChannel> = new Map()
  /** The channels to pools, by the number of their queue. Members know the queue, so it lasts as long as the pool. */
  readonly pools: Map<number, PoolChannel> = new Map()
  /** The channels with messages in flight; they outlive their refs, so that a new ref continues in order. */
  readonly active: Map<string, Channel> = new Map()
  lastWindow = 0
  waiting = 0
  sent = 0
  readonly #unfinished: Int32Array
  #jobValues: JobValues | undefined

  /** `unfinished` is one shared word, in which the main thread sees this thread's count even if it is blocked. */
  constructor(owner: ChannelOwner, unfinished: Int32Array) {
    this.owner = owner
    this.#unfinished = unfinished.fill(0)
  }

  get jobValues(): JobValues {
    this.#jobValues ??= new JobValues()
    return this.#jobValues
  }

  outletOf(address: Address): Outlet {
    const key = keyOf(address)
    if (!address.isPool) return this.active.get(key) ?? new MailboxChannel(address, this)
    for (const pool of this.pools.values()) if (pool.hasKey(key)) return pool
    return new PoolChannel(address, this)
  }

  countUnfinished(by: number): void {
    this.#unfinished[0] = (this.#unfinished[0] as number) + by
  }

  /** A stop takes no credit. */
  sendStop({ worker, key }: Target): void {
    this.sent++
    this.owner.peers.at(worker).send([MESSAGE, key, 0, 0, 0, STOP, undefined])
  }

  credit(window: number, count: number): void {
    if (window >= 0) this.windows.get(window)?.credit(count)
    else this.pools.get(queueOfWindow(window))?.finished(slotOfWindow(window))
  }

  /** A member has taken a job whose arguments are still here. */
  deliverJob(window: number, member: Target): void {
    this.pools.get(queueOfWindow(window))?.deliver(slotOfWindow(window), member)
  }

  /** The messages at a dead thread are lost; those that wait here go to its next start, or to other members. */
  threadDied(worker: number, reason: string | undefined): void {
    for (const channel of [...this.windows.values()])
      if (channel.target.worker === worker) channel.credit()
    for (const pool of [...this.pools.values()]) pool.threadDied(worker, reason)
  }

  close(): void {
    for (const channel of [...this.active.values()]) channel.close()
  }
}
