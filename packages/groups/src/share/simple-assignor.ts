// The assignor `simple` of share groups: every partition gets a member and every member a partition, so partitions are
// shared when there are more members. Members keep what they have as far as the balance allows.
import type { Uuid } from '@actorlog/bytes'
import type { Assignment } from './share-group.ts'

/** A member as the assignor sees it. */
export interface Subscriber {
  readonly id: string
  readonly topicIds: ReadonlySet<Uuid>
  readonly target: Assignment
}

interface Load {
  readonly before: ReadonlyMap<Uuid, ReadonlySet<number>>
  readonly after: Map<Uuid, number[]>
  /** Partitions of all topics. */
  total: number
}

/** The new target of each member, by member id. Only the partitions in `topics` are assigned. */
export function assignSimple(
  members: readonly Subscriber[],
  topics: Assignment,
): Map<string, Assignment> {
  const loads = members.map(({ id, topicIds, target }) => {
    const before = new Map(target.map(({ topicId, partitions }) => [topicId, new Set(partitions)]))
    return { id, topicIds, before, after: new Map<Uuid, number[]>(), total: 0 }
  })
  // Topics with the same subscribers are balanced together.
  const pools = new Map<string, { members: Load[]; topics: Assignment[number][] }>()
  for (const topic of topics) {
    const subscribes = loads.map(({ topicIds }) => topicIds.has(topic.topicId))
    const pool = pools.get(subscribes.join()) ?? {
      members: loads.filter((_, at) => subscribes[at]),
      topics: [],
    }
    pool.topics.push(topic)
    if (pool.members.length > 0) pools.set(subscribes.join(), pool)
  }
  for (const pool of pools.values()) spread(pool.members, pool.topics)
  return new Map(
    loads.map(({ id, after }) => {
      const target = Array.from(after, ([topicId, partitions]) => ({
        topicId,
        partitions: partitions.sort((a, b) => a - b),
      }))
      return [id, target]
    }),
  )
}

function spread(members: readonly Load[], topics: Assignment): void {
  const partitions = topics.flatMap(({ topicId, partitions }) =>
    partitions.map((partition) => ({ topicId, partition, holders: new Set<Load>() })),
  )
  const sharing = Math.ceil(members.length / partitions.length)
  const share = Math.floor((partitions.length * sharing) / members.length)
  const counts = new Map(members.map((member) => [member, 0]))
  const countOf = (member: Load): number => counts.get(member) ?? 0
  const had = (member: Load, { topicId, partition }: (typeof partitions)[number]): boolean =>
    member.before.get(topicId)?.has(partition) ?? false
  const give = (
    member: Load,
    { topicId, partition, holders }: (typeof partitions)[number],
  ): void => {
    holders.add(member)
    counts.set(member, countOf(member) + 1)
    member.total += 1
    const own = member.after.get(topicId) ?? []
    member.after.set(topicId, own)
    own.push(partition)
  }
  for (const each of partitions) {
    for (const member of members) {
      if (each.holders.size < sharing && countOf(member) < share && had(member, each))
        give(member, each)
    }
  }
  for (const each of partitions) {
    const rank = (a: Load, b: Load): number =>
      countOf(a) - countOf(b) || Number(had(b, each)) - Number(had(a, each)) || a.total - b.total
    while (each.holders.size < sharing) {
      const free = members.filter((member) => !each.holders.has(member))
      give(
        free.reduce((best, member) => (rank(member, best) < 0 ? member : best)),
        each,
      )
    }
  }
}
