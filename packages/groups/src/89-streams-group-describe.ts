// StreamsGroupDescribe: epochs, topology and members of streams groups, with the tasks that each runs and should run.
//   v1  the assignor's name · the description of the topology, which only a plug-in of Kafka stores
import type {
  StreamsGroupDescribeResponseDescribedGroupInput as Described,
  StreamsGroupDescribeResponseTopologyInput,
} from '@actorlog/protocol/client'
import type { CallOf } from './call.ts'
import type { Fault } from './modern-group.ts'
import type { Shard } from './shard.ts'
import { noStreamsGroup, type StreamsGroup, streamsGroupOf } from './streams/streams-group.ts'
import { NO_TASK_OFFSETS } from './streams/task-offsets.ts'
import { sortedTasks } from './streams/tasks.ts'
import { type InternalTopic, sortedSubtopologies } from './streams/topology.ts'

/** Kafka's numbers for the status of a topology's description. */
const NOT_REQUESTED = 0
const NOT_STORED = 1

export function streamsGroupDescribe<W>(
  shard: Shard<W>,
  { request, apiVersion }: CallOf<'streamsGroupDescribe'>,
  waiter: W,
): void {
  const topologyDescriptionStatus = request.includeTopologyDescription ? NOT_STORED : NOT_REQUESTED
  const groups = request.groupIds.map((groupId) => {
    const group = describe(shard, groupId)
    if (apiVersion < 1 || group.errorCode !== 0) return group
    return { ...group, assignorName: 'sticky', topologyDescriptionStatus }
  })
  shard.reply(waiter, { throttleTimeMs: 0, groups })
}

/** The entry of a group that cannot be described. */
export function undescribedStreamsGroup(
  groupId: string,
  { errorCode, errorMessage }: Partial<Fault> & Pick<Fault, 'errorCode'>,
): Described {
  return {
    errorCode,
    errorMessage,
    groupId,
    groupState: '',
    groupEpoch: 0,
    assignmentEpoch: 0,
    members: [],
  }
}

function describe<W>(shard: Shard<W>, groupId: string): Described {
  const group = streamsGroupOf(shard, groupId)
  if (group === undefined) return undescribedStreamsGroup(groupId, noStreamsGroup(shard, groupId))
  return {
    errorCode: 0,
    groupId,
    groupState: group.state,
    groupEpoch: group.metadata.epoch,
    assignmentEpoch: group.assignmentEpoch,
    topology: topologyOf(shard, group),
    members: Array.from(group.members.values(), ({ id, metadata, current, target }) => ({
      ...metadata,
      memberId: id,
      memberEpoch: current.memberEpoch,
      ...(group.taskOffsets.get(id) ?? NO_TASK_OFFSETS),
      assignment: sortedTasks(current),
      targetAssignment: sortedTasks(target),
      isClassic: false,
    })),
  }
}

/** With the partitions of the internal topics once they all exist; until then, as the members declared it. */
function topologyOf<W>(
  shard: Shard<W>,
  group: StreamsGroup,
): StreamsGroupDescribeResponseTopologyInput | null {
  const { topology } = group
  if (topology === undefined) return null
  const configured = group.configured(topology, shard.topics)
  const byName = (topics: readonly InternalTopic[]): InternalTopic[] =>
    topics.toSorted((one, other) => (one.name < other.name ? -1 : 1))
  const subtopologies = sortedSubtopologies(topology).map((declared) => {
    const { subtopologyId } = declared
    const ready =
      'errorCode' in configured ? undefined : configured.subtopologies.get(subtopologyId)
    const it = ready ?? declared
    return {
      subtopologyId,
      sourceTopics: it.sourceTopics.toSorted(),
      repartitionSinkTopics: it.repartitionSinkTopics.toSorted(),
      stateChangelogTopics: byName(it.stateChangelogTopics),
      repartitionSourceTopics: byName(it.repartitionSourceTopics),
    }
  })
  return { epoch: topology.epoch, subtopologies }
}
