// The actors of one thread whose parents are on other threads.
//
// A third thread may have a child's ref, and send to it, before the order to spawn the child has been read here. So
// what arrives for an unknown child waits until the parent's thread has answered a ping, which follows that order.

import { assert } from '@actorlog/assert'
import { ActorError } from '../../../errors.ts'
import { labelOf } from '../../api/address.ts'
import { isDefinition } from '../../definitions/definition.ts'
import { STOPPED } from '../../delivery/dropped-messages.ts'
import { drop } from '../../delivery/handler-call.ts'
import type { Envelope } from '../../delivery/mailbox.ts'
import { STOP } from '../../transport/frames.ts'
import { lowestThreadOf } from '../../transport/job-queue.ts'
import { packThrown } from '../../values/thrown.ts'
import type { Cell } from '../cell.ts'
import type { Host } from '../host.ts'
import { finish } from '../stopping.ts'
import { endForSibling } from '../supervision.ts'
import { type ChildOrder, type SentReason, unpackReason } from './child-order.ts'
import { parentThreadOf } from './placed-keys.ts'
import { orderOfSibling, type Sibling } from './sibling-orders.ts'

/** Does what has arrived for a child. `cell` is undefined if there is no such child. */
type Arrival = (cell: Cell | undefined) => void

/** One for each thread that has had such a child. */
export class RemoteParents {
  readonly #host: Host
  readonly #children = new Set<Cell>()
  /** By key. The senders' windows bound them. */
  readonly #early = new Map<string, Arrival[]>()
  /** The children whose parents know that a descendant has the hook `stop`. */
  readonly #hooked = new WeakSet<Cell>()
  /** The children that have ended for a sibling's failure, and wait for `resumeChild`. */
  readonly #paused = new WeakSet<Cell>()
  /** The subscribers from before this thread's death whose parents have not asked for them yet. */
  readonly #unclaimed = new Set<Cell>()
  /** By key: the children that have stopped, until their descendants on other threads have ended. */
  readonly #ending = new Map<string, Promise<unknown>>()
  /** By the thread that has sent it, the last whole order without its input. */
  readonly #lastOrders: (ChildOrder | undefined)[] = []

  constructor(host: Host) {
    this.#host = host
    const { endpoint, actors } = host
    endpoint.serve('spawnSibling', (from, ...sibling: Sibling) => {
      const last = this.#lastOrders[from]
      assert(last !== undefined, 'a whole order comes before that of a sibling')
      this.#spawn(orderOfSibling(last, endpoint.index, sibling))
    })
    endpoint.serve('startChild', (_, key: string, failures: number) => {
      const cell = actors.get(key)
      if (cell?.order === undefined || cell.definition !== undefined) return
      cell.continueFailures(failures)
      this.#load(cell, cell.order)
    })
    endpoint.serve('endChild', (_, key: string, reason: SentReason): boolean => {
      const cell = actors.get(key)
      const ended = cell && endForSibling(cell, unpackReason(reason, endpoint.refs).error)
      if (ended !== undefined) this.#paused.add(ended.cell)
      return ended !== undefined
    })
    endpoint.serve('resumeChild', (_, key: string) => {
      const cell = actors.get(key)
      if (cell?.definition !== undefined && this.#paused.delete(cell)) cell.start(cell.definition)
    })
    endpoint.serve('killChild', async (_, key: string, reason: SentReason) => {
      const cell = actors.get(key)
      if (cell !== undefined) finish(cell, unpackReason(reason, endpoint.refs))
      await this.#ending.get(key)
    })
    endpoint.serve('descendantsEnded', async (_, key: string) => void (await this.#ending.get(key)))
    endpoint.onThreadDied((thread, reason) => this.#parentsDied(thread, reason))
  }

  /** Its siblings may follow in a short form. */
  spawnFirst(from: number, order: ChildOrder): void {
    this.#lastOrders[from] = { ...order, input: undefined }
    this.#spawn(order)
  }

  #spawn(order: ChildOrder): void {
    const known = this.#host.actors.get(order.key)
    const isSame = order.hasRun === 'yes' && known?.order?.spawnedAt === order.spawnedAt
    const isClaimed = known !== undefined && isSame && this.#unclaimed.delete(known)
    if (known !== undefined && !isClaimed) this.#giveUp(known)
    const cell = isClaimed ? known : this.#add(order)
    if (order.hasRun !== 'yes') this.#load(cell, order)
    const arrivals = this.#early.get(order.key) ?? []
    this.#early.delete(order.key)
    for (const arrival of arrivals) arrival(cell)
  }

  /** A child that had subscriptions when this thread died. It keeps them if its parent restarts it. */
  restore(order: ChildOrder): void {
    const cell = this.#add({ ...order, hasRun: 'yes' })
    this.#unclaimed.add(cell)
    void this.#ping(order.key).then(() => {
      if (this.#unclaimed.has(cell)) this.#giveUp(cell)
    })
  }

  /** A message for a child that this thread does not know. */
  deliver(key: string, envelope: Envelope): void {
    // The parent's stop follows its order, so it is for a child that has ended, and not for the next with that key.
    if (envelope.message === STOP && envelope.from?.index === parentThreadOf(key)) return
    this.awaitOrder(key, (cell) => (cell ? cell.enqueue(envelope) : drop(envelope, STOPPED)))
  }

  /** Something has arrived for a child that this thread does not know. */
  awaitOrder(key: string, arrival: Arrival): void {
    const arrivals = this.#early.getOrInsertComputed(key, () => [])
    if (arrivals.push(arrival) === 1) this.#giveUpAfterPing(key, arrivals)
  }

  /** The child has stopped for good. */
  remove(cell: Cell): void {
    this.#children.delete(cell)
    this.#unclaimed.delete(cell)
    const { order, childrenEnded } = cell
    if (order === undefined || childrenEnded === undefined) return
    this.#ending.set(order.key, childrenEnded)
    void childrenEnded.then(
      () => this.#ending.get(order.key) === childrenEnded && this.#ending.delete(order.key),
    )
  }

  /** The child restarts. Resolves when its siblings have ended, and is undefined if none restarts with it. */
  failed(cell: Cell, order: ChildOrder, error: unknown): Promise<unknown> | undefined {
    const { endpoint } = this.#host
    const thread = parentThreadOf(order.key)
    const news = [order.key, cell.restarts?.failures.count, packThrown(error, endpoint.refs)]
    if (!order.hasStrategy) return void endpoint.notify(thread, 'childFailed', ...news)
    // If the parent's thread dies, the child ends.
    return endpoint.call(thread, labelOf(order.parent), 'childFailed', ...news).catch(() => {})
  }

  escalated({ key }: ChildOrder, error: unknown): void {
    const { endpoint } = this.#host
    endpoint.notify(parentThreadOf(key), 'childEscalated', key, packThrown(error, endpoint.refs))
  }

  /** This actor or a child of it has the hook `stop`, which decides when `close` stops its tree. */
  noteHooksBelow(cell: Cell): void {
    let top = cell
    while (top.parent !== undefined) top = top.parent
    if (top.order === undefined || this.#hooked.has(top)) return
    this.#hooked.add(top)
    this.#host.endpoint.notify(parentThreadOf(top.order.key), 'childHasHooks', top.order.key)
  }

  /** What has waited at an unclaimed child may be for a new child with its key, whose order is still on its way. */
  #giveUp(cell: Cell): void {
    if (!this.#unclaimed.has(cell)) return finish(cell, { type: 'worker-died' })
    const host = this.#host
    const { parts, mailbox, subscriber, watchers, restartWatchers } = cell
    const mail = mailbox.remove(({ from }) => from !== undefined && from !== subscriber)
    cell.forgetOtherThreads()
    finish(cell, { type: 'worker-died' })
    for (let left = watchers & ~cell.watchers; left !== 0; left &= left - 1)
      host.watch(host.endpoint.peers.at(lowestThreadOf(left)), parts.key)
    for (let left = restartWatchers & ~cell.watchers; left !== 0; left &= left - 1)
      host.watchRestarts(host.endpoint.peers.at(lowestThreadOf(left)), parts.key, false)
    for (const envelope of mail) host.deliver(parts.key, envelope)
  }

  #add(order: ChildOrder): Cell {
    const { key, address, settings, input, hasRun } = order
    const cell = this.#host.add({ key, address, settings, input, order }, { hasRun })
    this.#children.add(cell)
    return cell
  }

  #load(cell: Cell, order: ChildOrder): void {
    const { definitions, endpoint } = this.#host
    const { key } = order
    cell.awaitDefinition()
    const loading = definitions.load({ ...order, isPlainModule: false })
    if (isDefinition(loading)) return cell.start(loading)
    loading.then(
      (definition) => cell.start(definition),
      (error: unknown) => {
        if (cell.phase === 'gone') return
        cell.cannotLoad(error)
        endpoint.notify(
          parentThreadOf(key),
          'childUnloadable',
          key,
          packThrown(error, endpoint.refs),
        )
      },
    )
  }

  /** What arrives after a ping was sent may be for a later child, and waits for a further ping. */
  #giveUpAfterPing(key: string, arrivals: Arrival[]): void {
    const { length } = arrivals
    void this.#ping(key).then(() => {
      if (this.#early.get(key) !== arrivals) return
      for (const arrival of arrivals.splice(0, length)) arrival(undefined)
      if (arrivals.length > 0) this.#giveUpAfterPing(key, arrivals)
      else this.#early.delete(key)
    })
  }

  /** Also resolves if that thread dies, since its children end with it. */
  #ping(key: string): Promise<unknown> {
    return this.#host.endpoint.call(parentThreadOf(key), 'the system', 'ping').catch(() => {})
  }

  #parentsDied(thread: number, reason: string): void {
    for (const cell of [...this.#children].reverse()) {
      const { order } = cell
      if (order === undefined || parentThreadOf(order.key) !== thread) continue
      const text = `The worker thread of ${labelOf(order.parent)} has died: ${reason}`
      finish(cell, { type: 'parent-failed', error: new ActorError('ACTOR_DEAD', text) })
    }
  }
}
