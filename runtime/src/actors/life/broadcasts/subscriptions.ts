// The subscribers of one thread, by their sets. The thread sets its bit in the shared table within `subscribe`, so each
// later `publish` on any thread sees it, without a round of messages.
import { invalid } from '../../api/options.ts'
import type { Broadcast } from '../../definitions/broadcasts/broadcast.ts'
import { identityIn } from '../../definitions/keys.ts'
import type { Envelope } from '../../delivery/mailbox.ts'
import type { Cell } from '../cell.ts'
import type { Host } from '../host.ts'
import type { Instance } from '../instance.ts'
import { type Kept, keep } from '../kept.ts'
import { Publication } from './publication.ts'
import { setKeyOf, slotOf } from './set-keys.ts'
import { Subscriber, type SubscriberLimits } from './subscriber.ts'

/** Of one actor. */
const SUBSCRIPTIONS_MAX = 65_536

/** One for each thread that has had a subscriber. */
export class Subscriptions implements SubscriberLimits {
  /** How many subscriptions this thread has, by the name of the broadcast. */
  readonly counts: Map<string, number> = new Map()
  surplusSeries = 0
  readonly #host: Host
  readonly #sets = new Map<string, Set<Subscriber>>()
  /** How many sets each slot of the table has. */
  readonly #slots = new Map<number, number>()

  constructor(host: Host) {
    this.#host = host
    host.endpoint.channels.busySubscribers = () =>
      [...host.actors.values()].flatMap(({ subscriber }) =>
        subscriber !== undefined && subscriber.counts.unfinished > 0 ? subscriber : [],
      )
  }

  subscribe(instance: Instance, broadcast: Broadcast<unknown>, key: string): void {
    const { cell, definition } = instance
    const set = setKeyOf(broadcast, key)
    const lacking = broadcast.messages.find((it) => !Object.hasOwn(definition.behavior.on, it))
    if (lacking !== undefined)
      throw invalid(
        `To subscribe to the broadcast '${broadcast.name}', the actor '${definition.name}' needs the handler '${lacking}'.`,
      )
    if (instance.isOver || cell.isStopRequested || cell.subscriber?.sets.has(set)) return
    if (cell.subscriber?.sets.size === SUBSCRIPTIONS_MAX)
      throw invalid(`An actor '${definition.name}' has ${SUBSCRIPTIONS_MAX} subscriptions already.`)
    this.#add(cell, set)
    instance.undoLog?.undos.push(() => this.#remove(cell, set))
  }

  unsubscribe(instance: Instance, broadcast: Broadcast<unknown>, key: string): void {
    const { cell } = instance
    const set = setKeyOf(broadcast, key)
    if (instance.isOver || cell.subscriber?.sets.has(set) !== true) return
    this.#remove(cell, set)
    instance.undoLog?.undos.push(() => this.#add(cell, set))
  }

  keysOf({ subscriber }: Cell, broadcast: Broadcast<unknown>): string[] {
    const [name] = identityIn(setKeyOf(broadcast, ''))
    return [...(subscriber?.sets ?? [])]
      .map(identityIn)
      .flatMap(([of, key]) => (of === name ? key : []))
  }

  /** The actor handles no message that arrives from now on. */
  leave(cell: Cell): void {
    for (const set of cell.subscriber?.sets ?? []) this.#remove(cell, set)
  }

  /** A subscription from before the death of this thread. Its actor may not have come back. */
  restore(key: string, set: string): void {
    const cell = this.#host.actors.get(key)
    if (cell === undefined) keep(this.#host.endpoint, key + set, undefined)
    else this.#add(cell, set)
  }

  /** A message has arrived for the set with this key. */
  deliver(set: string, envelope: Envelope): void {
    const { index, channels } = this.#host.endpoint
    const publication = new Publication(envelope, index)
    const subscribers = this.#sets.get(set)
    // The bit may be from before the death of this thread.
    if (subscribers === undefined) this.#countInSlot(set, 0)
    else for (const subscriber of subscribers) subscriber.receive(publication)
    channels.sent++
    channels.observer?.within(identityIn(set)[0], () => {
      for (const { definition } of subscribers ?? []) channels.observer?.sent(definition)
    })
    publication.hasRoom()
  }

  #add(cell: Cell, set: string): void {
    const { endpoint, parts } = cell
    const subscriber = cell.openSubscriber(() => new Subscriber(cell, this))
    if (!this.#sets.has(set)) this.#countInSlot(set, 1)
    this.#sets.getOrInsertComputed(set, () => new Set()).add(subscriber)
    subscriber.sets.add(set)
    this.#count(set, 1)
    // A child on its parent's thread ends with that thread.
    if (cell.parent !== undefined) return
    if (subscriber.sets.size === 1) keep(endpoint, parts.key, recordOf(cell))
    keep(endpoint, parts.key + set, { type: 'subscription', key: parts.key, set })
  }

  #remove(cell: Cell, set: string): void {
    const { endpoint, parts, subscriber } = cell
    if (subscriber?.sets.delete(set) !== true) return
    const subscribers = this.#sets.get(set)
    subscribers?.delete(subscriber)
    if (subscribers?.size === 0 && this.#sets.delete(set)) this.#countInSlot(set, -1)
    this.#count(set, -1)
    // It may go on to await a message to this set, which would wait behind the credits that it holds.
    subscriber.releasePublishers()
    cell.noteActivity()
    if (cell.parent !== undefined) return
    keep(endpoint, parts.key + set, undefined)
    if (subscriber.sets.size === 0) keep(endpoint, parts.key, undefined)
  }

  #count(set: string, by: number): void {
    addTo(this.counts, identityIn(set)[0], by)
  }

  #countInSlot(set: string, by: number): void {
    const { table, index } = this.#host.endpoint
    const slot = slotOf(set, table.subscribed)
    if (addTo(this.#slots, slot, by) > 0) Atomics.or(table.subscribed, slot, 1 << index)
    else Atomics.and(table.subscribed, slot, ~(1 << index))
  }
}

/** What brings a subscriber back after the death of its thread. Undefined for a spawned actor. */
function recordOf({ parts: { address }, order }: Cell): Kept | undefined {
  if (order !== undefined) return { type: 'child', order }
  return address.byKey === undefined ? undefined : { type: 'byKey', address }
}

function addTo<Key>(counts: Map<Key, number>, key: Key, by: number): number {
  const count = (counts.get(key) ?? 0) + by
  if (count === 0) counts.delete(key)
  else counts.set(key, count)
  return count
}
