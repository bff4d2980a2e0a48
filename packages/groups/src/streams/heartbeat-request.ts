// The checks of a StreamsGroupHeartbeat that need no group. Any broker makes them, coordinator or not.
import type { KafkaVersion } from '@actorlog/config'
import { errorCodes } from '@actorlog/protocol'
import type { StreamsGroupHeartbeatRequest } from '@actorlog/protocol/client'
import { JOIN_EPOCH, STATIC_LEAVE_EPOCH } from '../member-epochs.ts'
import type { Fault } from '../modern-group.ts'
import { invalidTopology } from './internal-topics.ts'
import { ROLES, taskId } from './tasks.ts'
import { internalTopics, type Subtopology, type Topology, topicsOfSubtopology } from './topology.ts'

/** Subtopologies and names of topics in one topology; fitting it to the cluster takes time quadratic in them. */
const TOPOLOGY_ENTRIES_MAX = 10_000

/** Why the request is invalid; undefined if it is valid. */
export function streamsHeartbeatRequestFault(
  request: StreamsGroupHeartbeatRequest,
  kafkaVersion?: KafkaVersion,
): Fault | undefined {
  const errorMessage =
    (kafkaVersion === '4.4' ? undefined : whyNeedsKafka44(request)) ??
    whyUnsupported(request) ??
    whyInvalid(request) ??
    whyInvalidOffsets(request)
  if (errorMessage !== undefined) return { errorCode: errorCodes.INVALID_REQUEST, errorMessage }
  const why = request.topology === null ? undefined : whyInvalidTopology(request.topology)
  return why === undefined ? undefined : invalidTopology(why)
}

/** The parts of the protocol that Apache Kafka 4.3 refuses too. */
function whyNeedsKafka44(request: StreamsGroupHeartbeatRequest): string | undefined {
  if (request.instanceId !== null)
    return 'Static membership is not yet supported. It needs --kafka-version 4.4.'
  if (request.taskOffsets !== null) return 'TaskOffsets are not supported yet.'
  if (request.taskEndOffsets !== null) return 'TaskEndOffsets are not supported yet.'
  return request.warmupTasks?.length ? 'WarmupTasks are not supported yet.' : undefined
}

function whyUnsupported(request: StreamsGroupHeartbeatRequest): string | undefined {
  return request.topology?.subtopologies.some((it) => it.sourceTopicRegex.length > 0)
    ? 'Regular expressions for source topics are not supported yet.'
    : undefined
}

function whyInvalid(request: StreamsGroupHeartbeatRequest): string | undefined {
  const { memberEpoch, topology } = request
  if (request.memberId.trim() === '') return "MemberId can't be empty."
  if (request.groupId.trim() === '') return "GroupId can't be empty."
  if (request.instanceId?.trim() === '') return "InstanceId can't be empty."
  if (request.rackId?.trim() === '') return "RackId can't be empty."
  if (memberEpoch === JOIN_EPOCH) return whyInvalidJoin(request)
  if (memberEpoch === STATIC_LEAVE_EPOCH && request.instanceId === null)
    return "InstanceId can't be null."
  if (memberEpoch < STATIC_LEAVE_EPOCH) {
    return `MemberEpoch is ${memberEpoch}, but must be greater than or equal to -2.`
  }
  if (new Set(ROLES.map((role) => request[role] === null)).size > 1) {
    return 'If one task-type is non-null, all must be non-null.'
  }
  return topology === null ? undefined : 'Topology can only be provided when (re-)joining.'
}

function whyInvalidJoin(request: StreamsGroupHeartbeatRequest): string | undefined {
  if (request.rebalanceTimeoutMs === -1) {
    return 'RebalanceTimeoutMs must be provided in first request.'
  }
  if (request.activeTasks?.length !== 0) return 'ActiveTasks must be empty when (re-)joining.'
  if (request.standbyTasks?.length !== 0) return 'StandbyTasks must be empty when (re-)joining.'
  if (request.warmupTasks?.length !== 0) return 'WarmupTasks must be empty when (re-)joining.'
  return request.topology === null ? 'Topology must be non-null when (re-)joining.' : undefined
}

function whyInvalidOffsets({
  taskOffsets,
  taskEndOffsets,
}: StreamsGroupHeartbeatRequest): string | undefined {
  for (const offsets of [taskOffsets, taskEndOffsets]) {
    const seen = new Set<string>()
    for (const { subtopologyId, partition } of offsets ?? []) {
      if (seen.has(taskId(subtopologyId, partition))) {
        return `Task offsets contain a duplicate entry for subtopology ${subtopologyId.slice(0, 1000)} and partition ${partition}.`
      }
      seen.add(taskId(subtopologyId, partition))
    }
  }
  return undefined
}

/** Kafka has a message only for the changelog's partitions, and answers most of the rest with UNKNOWN_SERVER_ERROR. */
function whyInvalidTopology({ epoch, subtopologies }: Topology): string | undefined {
  const sized = subtopologies.flatMap((it) => it.stateChangelogTopics).find((it) => it.partitions)
  if (sized !== undefined) {
    return `Changelog topic ${sized.name} must have an undefined partition count, but it is set to ${sized.partitions}.`
  }
  if (epoch < 0) return `The topology epoch is ${epoch}, but must not be negative.`
  const entries = subtopologies.length + subtopologies.flatMap(topicsOfSubtopology).length
  if (entries > TOPOLOGY_ENTRIES_MAX) {
    return `The topology has ${entries} subtopologies and topic names; the maximum is ${TOPOLOGY_ENTRIES_MAX}.`
  }
  if (new Set(subtopologies.map((it) => it.subtopologyId)).size < subtopologies.length) {
    return 'Two subtopologies have the same id.'
  }
  const negative = subtopologies.flatMap(internalTopics).find(({ partitions }) => partitions < 0)
  if (negative !== undefined) return `Topic ${negative.name} has a negative partition count.`
  const broken = subtopologies.find(hasUnknownIndex)
  return broken === undefined
    ? undefined
    : `A copartition group of subtopology ${broken.subtopologyId} refers to a topic that it does not read.`
}

function hasUnknownIndex(subtopology: Subtopology): boolean {
  return subtopology.copartitionGroups.some(
    (group) =>
      group.sourceTopics.some((at) => subtopology.sourceTopics[at] === undefined) ||
      group.repartitionSourceTopics.some(
        (at) => subtopology.repartitionSourceTopics[at] === undefined,
      ),
  )
}
