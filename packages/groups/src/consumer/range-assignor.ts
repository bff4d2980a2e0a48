// The `range` assignor: each topic is cut into consecutive ranges, one for each subscriber. Members with the same
// subscription get the same partition numbers of topics of equal size, which joins need.
import type { Uuid } from '@actorlog/bytes'
import type { Subscriber } from './assignor.ts'
import type { Partitions, TopicPartitions } from './partitions.ts'

export function rangeAssignor(
  members: readonly Subscriber[],
  partitionCounts: ReadonlyMap<Uuid, number>,
): Map<string, Partitions> {
  const targets = new Map<string, TopicPartitions[]>(members.map(({ id }) => [id, []]))
  // Static members are ordered by instance id, so that they keep their ranges under a new member id.
  const rank = ({ id, instanceId }: Subscriber): string =>
    instanceId === null ? `1${id}` : `0${instanceId}`
  const ordered = members.toSorted((left, right) => (rank(left) < rank(right) ? -1 : 1))
  for (const [topicId, count] of partitionCounts) {
    const subscribers = ordered.filter(({ topicIds }) => topicIds.has(topicId))
    let next = 0
    for (const [index, { id }] of subscribers.entries()) {
      const length = Math.ceil((count - next) / (subscribers.length - index))
      if (length === 0) break
      targets.get(id)?.push({ topicId, partitions: Array.from({ length }, (_, at) => next + at) })
      next += length
    }
  }
  return targets
}
