// The orders to spawn siblings on one thread differ in a few fields. So a thread gets a whole order only if it differs
// in more from the last one that it has from this thread. The siblings then share the memory of the rest too.
import { isDeepStrictEqual } from 'node:util'
import type { Peer } from '../../transport/peer.ts'
import type { ChildOrder } from './child-order.ts'

/** The fields in which siblings differ. */
export type Sibling = [
  key: string,
  id: string,
  input: ChildOrder['input'],
  spawnedAt: ChildOrder['spawnedAt'],
  hasRun: ChildOrder['hasRun'],
]

/** By the receiver, without their inputs. A peer stands for one start of a thread, so the next gets a whole order. */
const lastOrders = new WeakMap<Peer, ChildOrder>()

/** On the parent's thread. `notify` calls a service of `peer`. */
export function sendOrder(
  peer: Peer,
  order: ChildOrder,
  notify: (service: string, ...args: Sibling | [ChildOrder]) => void,
): void {
  const last = lastOrders.get(peer)
  const { key, address, input, spawnedAt, hasRun } = order
  if (last !== undefined && areSiblings(last, order))
    return notify('spawnSibling', key, address.id, input, spawnedAt, hasRun)
  notify('spawnChild', order)
  lastOrders.set(peer, { ...order, input: undefined })
}

/** On the children's thread. */
export function orderOfSibling(
  last: ChildOrder,
  worker: number,
  [key, id, input, spawnedAt, hasRun]: Sibling,
): ChildOrder {
  const address = { ...last.address, id, targets: [{ worker, key }] }
  return { ...last, key, address, input, spawnedAt, hasRun }
}

/** The rest of an order follows from its parent, its definition's list of messages and its settings. */
function areSiblings(one: ChildOrder, other: ChildOrder): boolean {
  return (
    one.parent === other.parent &&
    one.address.messages === other.address.messages &&
    one.module === other.module &&
    one.signature === other.signature &&
    isDeepStrictEqual(one.settings, other.settings)
  )
}
