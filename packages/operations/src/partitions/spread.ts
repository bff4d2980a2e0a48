// Assigns replicas to a set of brokers: evenly, across racks, and with as few copies as possible. Pure: takes the
// current placement and returns the desired one.
import type { TopicPartition } from '@actorlog/client'

/** A partition and its current replicas, the preferred leader first. */
export interface Placed extends TopicPartition {
  readonly replicas: readonly number[]
}

/** A broker that may hold replicas. */
export interface Place {
  readonly id: number
  readonly rack: string | null
}

/** The new replicas of each partition, in the order of `partitions`. `replicas`: how many of each; default: as now. */
export function spread(
  partitions: readonly Placed[],
  brokers: readonly Place[],
  replicas?: number,
): number[][] {
  const ids = brokers.map(({ id }) => id)
  const goals = partitions.map((each) => {
    return each.replicas.filter((id) => ids.includes(id)).slice(0, replicas ?? each.replicas.length)
  })
  const load = new Map(ids.map((id) => [id, goals.filter((goal) => goal.includes(id)).length]))
  for (const [at, goal] of goals.entries()) {
    const count = replicas ?? (partitions[at] as Placed).replicas.length
    while (goal.length < count && goal.length < ids.length) {
      const next = leastLoaded(brokers, goal, load)
      goal.push(next)
      load.set(next, (load.get(next) ?? 0) + 1)
    }
  }
  levelReplicas(goals, brokers, load)
  levelLeaders(goals)
  return goals
}

/** The replicas of each partition with that on `leaving` replaced, the others in place; fewer if no broker is left. */
export function withoutBroker(
  partitions: readonly Placed[],
  brokers: readonly Place[],
  leaving: number,
): number[][] {
  const load = new Map<number, number>()
  const count = (id: number): void => void load.set(id, (load.get(id) ?? 0) + 1)
  for (const { replicas } of partitions) replicas.forEach(count)
  return partitions.map(({ replicas }) => {
    const staying = replicas.filter((id) => id !== leaving)
    const hasPlace = brokers.some(({ id }) => !replicas.includes(id))
    if (staying.length === replicas.length || !hasPlace) return staying
    const next = leastLoaded(brokers, staying, load)
    count(next)
    return replicas.map((id) => (id === leaving ? next : id))
  })
}

/** Like `spread`, but first within each topic: otherwise one large topic might make up a broker's whole share. */
export function rebalanced(partitions: readonly Placed[], brokers: readonly Place[]): number[][] {
  const byTopic = new Map<string, Placed[]>(partitions.map(({ topic }) => [topic, []]))
  for (const partition of partitions) byTopic.get(partition.topic)?.push(partition)
  const goals = new Map<Placed, readonly number[]>()
  for (const its of byTopic.values()) {
    const spreadOut = spread(its, brokers)
    for (const [at, partition] of its.entries()) goals.set(partition, spreadOut[at] ?? [])
  }
  return spread(
    partitions.map((partition) => ({ ...partition, replicas: goals.get(partition) ?? [] })),
    brokers,
  )
}

/** The broker for one more replica: preferably on a rack without one, then the one with the fewest replicas. */
function leastLoaded(
  brokers: readonly Place[],
  goal: readonly number[],
  load: ReadonlyMap<number, number>,
): number {
  const racks = racksOf(brokers, goal)
  const worth = ({ id, rack }: Place) => [Number(racks.includes(rack)), load.get(id) ?? 0, id]
  const free = brokers.filter(({ id }) => !goal.includes(id))
  const [best] = free.sort((a, b) => compare(worth(a), worth(b)))
  return (best as Place).id
}

/** Moves replicas until no broker has two more than another, without reducing the number of racks. */
function levelReplicas(
  goals: number[][],
  brokers: readonly Place[],
  load: Map<number, number>,
): void {
  const countOf = (id: number) => load.get(id) ?? 0
  for (let isMoving = true; isMoving;) {
    isMoving = false
    const sorted = brokers.map(({ id }) => id).sort((a, b) => countOf(b) - countOf(a) || a - b)
    const pairs = sorted.flatMap((from) => sorted.toReversed().map((to) => [from, to] as const))
    for (const [from, to] of pairs) {
      if (countOf(from) - countOf(to) < 2) continue
      const goal = goals.find((it) => {
        if (!it.includes(from) || it.includes(to)) return false
        const moved = it.map((id) => (id === from ? to : id))
        return new Set(racksOf(brokers, moved)).size >= new Set(racksOf(brokers, it)).size
      })
      if (goal === undefined) continue
      goal[goal.indexOf(from)] = to
      load.set(from, countOf(from) - 1)
      load.set(to, countOf(to) + 1)
      isMoving = true
      break
    }
  }
}

/** Swaps a partition's leader with another replica while it leads two or more partitions more than that one. */
function levelLeaders(goals: number[][]): void {
  const leads = new Map<number, number>()
  const countOf = (id: number) => leads.get(id) ?? 0
  for (const [first] of goals) if (first !== undefined) leads.set(first, countOf(first) + 1)
  for (let isMoving = true; isMoving;) {
    isMoving = false
    for (const goal of goals) {
      const [first, ...others] = goal
      const [least] = others.sort((a, b) => countOf(a) - countOf(b))
      if (first === undefined || least === undefined || countOf(first) - countOf(least) < 2)
        continue
      const at = goal.indexOf(least)
      goal[0] = least
      goal[at] = first
      leads.set(first, countOf(first) - 1)
      leads.set(least, countOf(least) + 1)
      isMoving = true
    }
  }
}

function racksOf(brokers: readonly Place[], ids: readonly number[]): (string | null)[] {
  return ids.map((id) => brokers.find((broker) => broker.id === id)?.rack ?? `broker ${id}`)
}

function compare(a: readonly number[], b: readonly number[]): number {
  const at = a.findIndex((value, index) => value !== b[index])
  return at === -1 ? 0 : (a[at] as number) - (b[at] as number)
}
