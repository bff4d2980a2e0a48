// The `uniform` assignor: members get equal numbers of partitions as far as their subscriptions allow, and keep what
// they have unless the balance needs it.
import { assert } from '@actorlog/assert'
import type { Uuid } from '@actorlog/bytes'
import type { Subscriber } from './assignor.ts'
import { type Partitions, union } from './partitions.ts'

interface Load {
  readonly member: Subscriber
  readonly held: Map<Uuid, number[]>
  count: number
  /** Its position in the order by count. */
  at: number
}

export function uniformAssignor(
  members: readonly Subscriber[],
  partitionCounts: ReadonlyMap<Uuid, number>,
): Map<string, Partitions> {
  const loads = new Loads(members)
  const isTaken = new Map(Array.from(partitionCounts, ([id, count]) => [id, new Uint8Array(count)]))
  for (const load of [...loads.order]) {
    for (const { topicId, partitions } of load.member.previous) {
      const taken = load.member.topicIds.has(topicId) ? isTaken.get(topicId) : undefined
      for (const partition of partitions) {
        if (taken?.[partition] !== 0) continue
        taken[partition] = 1
        loads.give(load, topicId, partition)
      }
    }
  }
  // Topics with few subscribers go first: the others can still even out the counts.
  const subscribers = new Map<Uuid, number>()
  for (const { topicIds } of members) {
    for (const topicId of topicIds) subscribers.set(topicId, (subscribers.get(topicId) ?? 0) + 1)
  }
  for (const [topicId] of [...subscribers].sort((left, right) => left[1] - right[1])) {
    for (const [partition, taken] of isTaken.get(topicId)?.entries() ?? []) {
      if (taken === 1) continue
      const lightest = loads.order.find(({ member }) => member.topicIds.has(topicId))
      if (lightest !== undefined) loads.give(lightest, topicId, partition)
    }
  }
  balance(loads)
  return new Map(
    loads.order.map(({ member, held }) => {
      const listed = Array.from(held, ([topicId, partitions]) => ({ topicId, partitions }))
      return [member.id, union(listed, [])]
    }),
  )
}

/** Each move lowers the sum of the squared counts, so this ends. */
function balance(loads: Loads): void {
  for (let hasMoved = true; hasMoved;) {
    hasMoved = false
    for (let at = loads.order.length - 1; at > 0;) {
      const heavy = loads.order[at]
      if (heavy !== undefined && moveOne(loads, heavy)) hasMoved = true
      else at -= 1
    }
  }
}

/** Moves one partition to the lightest member that can take it, if that improves the balance. */
function moveOne(loads: Loads, heavy: Load): boolean {
  for (const light of loads.order) {
    if (light.count + 1 >= heavy.count) return false
    for (const topicId of heavy.held.keys()) {
      if (!light.member.topicIds.has(topicId)) continue
      loads.give(light, topicId, loads.take(heavy, topicId))
      return true
    }
  }
  return false
}

/** The members, always ordered by how many partitions they hold. */
class Loads {
  readonly order: Load[]

  constructor(members: readonly Subscriber[]) {
    this.order = members.map((member, at) => ({ member, held: new Map(), count: 0, at }))
  }

  give(load: Load, topicId: Uuid, partition: number): void {
    const partitions = load.held.get(topicId) ?? []
    partitions.push(partition)
    load.held.set(topicId, partitions)
    this.#swap(load, this.#firstWith(load.count + 1) - 1)
    load.count += 1
  }

  take(load: Load, topicId: Uuid): number {
    const partitions = load.held.get(topicId)
    const partition = partitions?.pop()
    assert(partition !== undefined, 'a partition is taken from its holder')
    if (partitions?.length === 0) load.held.delete(topicId)
    this.#swap(load, this.#firstWith(load.count))
    load.count -= 1
    return partition
  }

  /** The first position with at least that count. */
  #firstWith(count: number): number {
    let low = 0
    for (let high = this.order.length; low < high;) {
      const middle = (low + high) >>> 1
      if ((this.order[middle]?.count ?? count) < count) low = middle + 1
      else high = middle
    }
    return low
  }

  #swap(load: Load, at: number): void {
    const other = this.order[at] ?? load
    this.order[load.at] = other
    this.order[at] = load
    other.at = load.at
    load.at = at
  }
}
