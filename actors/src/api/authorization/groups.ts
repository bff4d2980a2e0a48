// The rules of the APIs of classic and consumer groups, and of their offsets.

import { ZERO_UUID } from '@actorlog/bytes'
import { heartbeatRefused, undescribedGroup } from '@actorlog/groups'
import { errorCodes } from '@actorlog/protocol'
import type {
  OffsetFetchRequest,
  OffsetFetchResponseInput,
  OffsetFetchResponsePartitionInput,
} from '@actorlog/protocol/client'
import type { Outcome } from '../api.ts'
import { limitRepeats } from '../repeats.ts'
import {
  CLUSTER_DENIED,
  GROUP_DENIED,
  type Permissions,
  partitionErrors,
  type Rules,
  type Serve,
  split,
  TOPIC_DENIED,
  TRANSACTION_DENIED,
} from './rule.ts'

const KeyType = { group: 0, transaction: 1, share: 2 } as const
/** The first versions that ask about several keys or groups. */
const COORDINATOR_KEYS_FROM = 4
const OFFSET_GROUPS_FROM = 8
const SHARE_KEYS_FROM = 6

/** The text for a group whose members have partitions of topics that the client may not see. */
export const HIDDEN_TOPICS =
  'The group has described topic(s) that the client is not authorized to describe.'

export const GROUP_RULES: Rules<
  | 'findCoordinator'
  | 'joinGroup'
  | 'syncGroup'
  | 'heartbeat'
  | 'leaveGroup'
  | 'describeGroups'
  | 'listGroups'
  | 'deleteGroups'
  | 'offsetCommit'
  | 'offsetFetch'
  | 'offsetDelete'
  | 'consumerGroupHeartbeat'
  | 'consumerGroupDescribe'
> = {
  findCoordinator(request, may, serve) {
    const errorOf = (key: string): number => coordinatorError(request.keyType, key, may)
    const nowhere = { nodeId: -1, host: '', port: -1 }
    if (may.caller.apiVersion < COORDINATOR_KEYS_FROM) {
      const errorCode = errorOf(request.key)
      if (errorCode === errorCodes.NONE) return serve(request)
      return { answer: { errorCode, errorMessage: 'Authorization failed.', ...nowhere } }
    }
    const [coordinatorKeys, denied] = split(
      request.coordinatorKeys,
      (key) => errorOf(key) === errorCodes.NONE,
    )
    const errors = denied.map((key) => ({ key, errorCode: errorOf(key), ...nowhere }))
    return serve({ ...request, coordinatorKeys }, (response) => {
      return { ...response, coordinators: [...(response.coordinators ?? []), ...errors] }
    })
  },

  joinGroup(request, may, serve) {
    if (may.group('read', request.groupId)) return serve(request)
    const nothing = { generationId: -1, protocolName: '', leader: '', memberId: '', members: [] }
    return { answer: { errorCode: GROUP_DENIED, ...nothing } }
  },

  syncGroup: (request, may, serve) =>
    may.group('read', request.groupId)
      ? serve(request)
      : { answer: { errorCode: GROUP_DENIED, assignment: new Uint8Array(0) } },

  heartbeat: (request, may, serve) =>
    may.group('read', request.groupId) ? serve(request) : { answer: { errorCode: GROUP_DENIED } },

  leaveGroup: (request, may, serve) =>
    may.group('read', request.groupId)
      ? serve(request)
      : { answer: { errorCode: GROUP_DENIED, members: [] } },

  describeGroups(request, may, serve) {
    const [groups, denied] = split(request.groups, (groupId) => may.group('describe', groupId))
    const nothing = { groupState: '', protocolType: '', protocolData: '', members: [] }
    const errors = denied.map((groupId) => ({ groupId, errorCode: GROUP_DENIED, ...nothing }))
    return serve({ ...request, groups }, (response) => {
      const shown = response.groups.map((group) => withOperations(group, may))
      return { ...response, groups: [...shown, ...errors] }
    })
  },

  listGroups(request, may, serve) {
    if (may.cluster('describe')) return serve(request)
    return serve(request, (response) => ({
      ...response,
      groups: response.groups.filter(({ groupId }) => may.group('describe', groupId)),
    }))
  },

  deleteGroups(request, may, serve) {
    const [groupsNames, denied] = split(request.groupsNames, (id) => may.group('delete', id))
    const errors = [...new Set(denied)].map((groupId) => ({ groupId, errorCode: GROUP_DENIED }))
    return serve({ groupsNames }, (it) => ({ ...it, results: [...it.results, ...errors] }))
  },

  offsetCommit(request, may, serve) {
    const isMember = may.group('read', request.groupId)
    const [topics, denied] = split(
      request.topics,
      (it) => isMember && may.topicByIdOrName('read', it),
    )
    const errors = denied.map(({ name, topicId, partitions }) => {
      const errorCode = isMember ? TOPIC_DENIED : GROUP_DENIED
      return { name, topicId, partitions: partitionErrors(partitions, errorCode) }
    })
    if (!isMember) return { answer: { topics: errors } }
    return serve({ ...request, topics }, (it) => ({ ...it, topics: [...it.topics, ...errors] }))
  },

  offsetFetch: (request, may, serve) =>
    may.caller.apiVersion < OFFSET_GROUPS_FROM
      ? offsetsOfGroup(request, may, serve)
      : offsetsOfGroups(request, may, serve),

  offsetDelete(request, may, serve) {
    if (!may.group('delete', request.groupId))
      return { answer: { errorCode: GROUP_DENIED, topics: [] } }
    const [topics, denied] = split(request.topics, ({ name }) => may.topic('read', name))
    const errors = denied.map(({ name, partitions }) => {
      return { name, partitions: partitionErrors(partitions, TOPIC_DENIED) }
    })
    return serve({ ...request, topics }, (it) =>
      it.errorCode === errorCodes.NONE ? { ...it, topics: [...it.topics, ...errors] } : it,
    )
  },

  // The coordinator matches regular expressions only against topics that the subscriber may describe.
  consumerGroupHeartbeat(request, may, serve) {
    const errorCode = subscriptionError(request, may)
    return errorCode === errorCodes.NONE
      ? serve(request)
      : { answer: heartbeatRefused({ errorCode }) }
  },

  consumerGroupDescribe(request, may, serve) {
    const [groupIds, denied] = split(request.groupIds, (groupId) => may.group('describe', groupId))
    const errors = denied.map((groupId) => undescribedGroup(groupId, GROUP_DENIED))
    return serve({ ...request, groupIds }, (response) => {
      const shown = response.groups.map((group) => {
        const isVisible = group.members
          .flatMap((it) => [
            ...it.assignment.topicPartitions,
            ...it.targetAssignment.topicPartitions,
          ])
          .every(({ topicName }) => may.topic('describe', topicName))
        return isVisible
          ? withOperations(group, may)
          : undescribedGroup(group.groupId, TOPIC_DENIED, HIDDEN_TOPICS)
      })
      return { ...response, groups: [...shown, ...errors] }
    })
  },
}

/** The error of a heartbeat of a consumer or share group; NONE if it is allowed. */
export function subscriptionError(
  request: { readonly groupId: string; readonly subscribedTopicNames: readonly string[] | null },
  may: Permissions,
): number {
  if (!may.group('read', request.groupId)) return GROUP_DENIED
  const isAllowed = (request.subscribedTopicNames ?? []).every((name) =>
    may.topic('describe', name),
  )
  return isAllowed ? errorCodes.NONE : TOPIC_DENIED
}

/** A described group with the operations that the client has. */
export function withOperations<
  Group extends { readonly groupId: string; readonly authorizedOperations?: number | undefined },
>(group: Group, may: Permissions): Group {
  const authorizedOperations = may.operations(group.authorizedOperations, 'group', group.groupId)
  return { ...group, authorizedOperations }
}

function coordinatorError(keyType: number, key: string, may: Permissions): number {
  if (keyType === KeyType.group && !may.group('describe', key)) return GROUP_DENIED
  if (keyType === KeyType.transaction && !may.transaction('describe', key))
    return TRANSACTION_DENIED
  // Earlier versions have no such keys, and the handler says so.
  const isShare = keyType === KeyType.share && may.caller.apiVersion >= SHARE_KEYS_FROM
  return isShare && !may.cluster('clusterAction') ? CLUSTER_DENIED : errorCodes.NONE
}

type ServeOffsets = Serve<OffsetFetchRequest, OffsetFetchResponseInput>

function offsetsOfGroup(
  request: OffsetFetchRequest,
  may: Permissions,
  serve: ServeOffsets,
): Outcome<OffsetFetchResponseInput> {
  if (!may.group('describe', request.groupId)) {
    // Version 1 has no error of the whole request.
    if (may.caller.apiVersion >= 2) return { answer: { errorCode: GROUP_DENIED, topics: [] } }
    const topics = (request.topics ?? []).map(({ name, partitionIndexes }) => {
      return { name, partitions: noOffsets(partitionIndexes, GROUP_DENIED) }
    })
    return { answer: { topics } }
  }
  return serve(request, (response) => ({
    ...response,
    topics: visibleOffsets(response.topics ?? [], request.topics === null, may),
  }))
}

function offsetsOfGroups(
  request: OffsetFetchRequest,
  may: Permissions,
  serve: ServeOffsets,
): Outcome<OffsetFetchResponseInput> {
  const [groups, denied] = split(request.groups, ({ groupId }) => may.group('describe', groupId))
  const errors = denied.map(({ groupId }) => ({ groupId, errorCode: GROUP_DENIED, topics: [] }))
  // The handler answers in this order.
  const asked = limitRepeats(groups, ({ groupId }) => groupId)
  return serve({ ...request, groups }, (response) => {
    const shown = (response.groups ?? []).map((group, at) => {
      return { ...group, topics: visibleOffsets(group.topics, asked[at]?.topics === null, may) }
    })
    return { ...response, groups: [...shown, ...errors] }
  })
}

interface TopicOffsets {
  readonly name?: string | undefined
  readonly topicId?: string | undefined
  readonly partitions: readonly OffsetFetchResponsePartitionInput[]
}

/** A denied topic is left out of a listing, and gets an error if it was named. */
function visibleOffsets<Topic extends TopicOffsets>(
  topics: readonly Topic[],
  isListing: boolean,
  may: Permissions,
): Topic[] {
  return topics.flatMap((topic) => {
    const { name = '', topicId = ZERO_UUID } = topic
    if (may.topicByIdOrName('describe', { name, topicId })) return [topic]
    return isListing ? [] : [{ ...topic, partitions: noOffsets(topic.partitions, TOPIC_DENIED) }]
  })
}

function noOffsets(
  partitions: Parameters<typeof partitionErrors>[0],
  errorCode: number,
): OffsetFetchResponsePartitionInput[] {
  return partitionErrors(partitions, errorCode).map((it) => {
    return { ...it, committedOffset: -1, committedLeaderEpoch: -1, metadata: '' }
  })
}
