// Which member has the state of which partitions, so that an application can route interactive queries.
import type { StreamsGroupHeartbeatResponseEndpointToPartitions as Endpoint } from '@actorlog/protocol/client'
import type { TopicDirectory } from '../call.ts'
import type { ConfiguredTopology } from './internal-topics.ts'
import type { StreamsGroup } from './streams-group.ts'
import type { SubtopologyTasks } from './tasks.ts'
import { inputTopics } from './topology.ts'

/** One entry for each member that has declared an endpoint. */
export function partitionsByEndpoint(
  group: StreamsGroup,
  { subtopologies }: ConfiguredTopology,
  topics: TopicDirectory,
): Endpoint[] {
  const partitionsOf = (tasks: readonly SubtopologyTasks[]): Endpoint['activePartitions'] =>
    tasks.flatMap(({ subtopologyId, partitions }) => {
      const subtopology = subtopologies.get(subtopologyId)
      return (subtopology === undefined ? [] : inputTopics(subtopology)).map((topic) => {
        // The inputs of a subtopology that does not join them may differ in size.
        const count = topics.partitionCount(topic)
        return { topic, partitions: partitions.filter((partition) => partition < count) }
      })
    })
  return [...group.members.values()].flatMap(({ metadata: { userEndpoint }, current }) => {
    if (userEndpoint === null) return []
    const activePartitions = partitionsOf(current.activeTasks)
    return { userEndpoint, activePartitions, standbyPartitions: partitionsOf(current.standbyTasks) }
  })
}
