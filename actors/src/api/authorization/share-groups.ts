// The rules of the APIs of share groups, and of those between brokers and share coordinators.

import { type Uuid, ZERO_UUID } from '@actorlog/bytes'
import { shareHeartbeatRefused, undescribedShareGroup } from '@actorlog/groups'
import { errorCodes } from '@actorlog/protocol'
import { errorResponse, stateResult } from '@actorlog/share-groups'
import type { Outcome } from '../api.ts'
import { limitRepeats } from '../repeats.ts'
import { HIDDEN_TOPICS, subscriptionError, withOperations } from './groups.ts'
import {
  CLUSTER_DENIAL,
  CLUSTER_DENIED,
  GROUP_DENIAL,
  GROUP_DENIED,
  type Permissions,
  type Rules,
  split,
  TOPIC_DENIAL,
  TOPIC_DENIED,
} from './rule.ts'

const NO_LEADER = { leaderId: 0, leaderEpoch: 0 }
const STATE_DENIED = { ...stateResult(CLUSTER_DENIED), ...CLUSTER_DENIAL }

export const SHARE_GROUP_RULES: Rules<
  | 'shareGroupHeartbeat'
  | 'shareGroupDescribe'
  | 'shareFetch'
  | 'shareAcknowledge'
  | 'describeShareGroupOffsets'
  | 'alterShareGroupOffsets'
  | 'deleteShareGroupOffsets'
  | 'initializeShareGroupState'
  | 'readShareGroupState'
  | 'writeShareGroupState'
  | 'deleteShareGroupState'
  | 'readShareGroupStateSummary'
> = {
  shareGroupHeartbeat(request, may, serve) {
    const errorCode = subscriptionError(request, may)
    return errorCode === errorCodes.NONE
      ? serve(request)
      : { answer: shareHeartbeatRefused({ errorCode }) }
  },

  shareGroupDescribe(request, may, serve) {
    const [groupIds, denied] = split(request.groupIds, (groupId) => may.group('describe', groupId))
    const errors = denied.map((id) => undescribedShareGroup(id, { errorCode: GROUP_DENIED }))
    return serve({ ...request, groupIds }, (response) => {
      const shown = response.groups.map((group) => {
        const isVisible = group.members
          .flatMap(({ assignment }) => assignment.topicPartitions)
          .every(({ topicName }) => may.topic('describe', topicName))
        const hidden = { errorCode: TOPIC_DENIED, errorMessage: HIDDEN_TOPICS }
        return isVisible ? withOperations(group, may) : undescribedShareGroup(group.groupId, hidden)
      })
      return { ...response, groups: [...shown, ...errors] }
    })
  },

  // A session reads partitions that the request does not name, so each read and acknowledgement is checked.
  shareFetch: (request, may, serve) =>
    may.group('read', request.groupId ?? '')
      ? serve(request, undefined, (name) => may.topic('read', name))
      : { answer: errorResponse({ errorCode: GROUP_DENIED, errorMessage: null }) },

  shareAcknowledge(request, may, serve) {
    if (!may.group('read', request.groupId ?? ''))
      return {
        answer: { throttleTimeMs: 0, errorCode: GROUP_DENIED, responses: [], nodeEndpoints: [] },
      }
    const [topics, denied] = split(request.topics, ({ topicId }) =>
      may.topicByIdOrName('read', { name: '', topicId }),
    )
    const errors = denied.map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map(({ partitionIndex }) => {
        return { partitionIndex, ...TOPIC_DENIAL, currentLeader: NO_LEADER }
      }),
    }))
    return serve({ ...request, topics }, (it) =>
      it.errorCode === errorCodes.NONE ? { ...it, responses: [...it.responses, ...errors] } : it,
    )
  },

  describeShareGroupOffsets(request, may, serve) {
    const [groups, denied] = split(request.groups, ({ groupId }) => may.group('describe', groupId))
    const errors = denied.map(({ groupId }) => ({ groupId, topics: [], errorCode: GROUP_DENIED }))
    // The handler answers in this order.
    const asked = limitRepeats(groups, ({ groupId }) => groupId)
    return serve({ groups }, (response) => {
      const shown = response.groups.map((group, at) => ({
        ...group,
        topics: group.topics.flatMap((topic) => {
          if (may.topic('describe', topic.topicName)) return [topic]
          const partitions = topic.partitions.map(({ partitionIndex }) => {
            return { partitionIndex, startOffset: -1, leaderEpoch: 0, ...TOPIC_DENIAL }
          })
          return asked[at]?.topics === null ? [] : [{ ...topic, topicId: ZERO_UUID, partitions }]
        }),
      }))
      return { ...response, groups: [...shown, ...errors] }
    })
  },

  alterShareGroupOffsets(request, may, serve) {
    if (!may.group('read', request.groupId))
      return { answer: { throttleTimeMs: 0, ...GROUP_DENIAL, responses: [] } }
    const [topics, denied] = split(request.topics, ({ topicName }) => may.topic('read', topicName))
    const errors = denied.map(({ topicName, partitions }) => ({
      topicName,
      topicId: ZERO_UUID,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, ...TOPIC_DENIAL })),
    }))
    return serve({ ...request, topics }, (it) =>
      it.errorCode === errorCodes.NONE ? { ...it, responses: [...it.responses, ...errors] } : it,
    )
  },

  deleteShareGroupOffsets(request, may, serve) {
    if (!may.group('delete', request.groupId))
      return { answer: { throttleTimeMs: 0, ...GROUP_DENIAL, responses: [] } }
    const [topics, denied] = split(request.topics, ({ topicName }) => may.topic('read', topicName))
    const errors = denied.map(({ topicName }) => ({
      topicName,
      topicId: ZERO_UUID,
      ...TOPIC_DENIAL,
    }))
    return serve({ ...request, topics }, (it) =>
      it.errorCode === errorCodes.NONE ? { ...it, responses: [...it.responses, ...errors] } : it,
    )
  },

  initializeShareGroupState: (request, may, serve) => stateError(request, may) ?? serve(request),
  readShareGroupState: (request, may, serve) => stateError(request, may) ?? serve(request),
  writeShareGroupState: (request, may, serve) => stateError(request, may) ?? serve(request),
  deleteShareGroupState: (request, may, serve) => stateError(request, may) ?? serve(request),
  readShareGroupStateSummary: (request, may, serve) => stateError(request, may) ?? serve(request),
}

interface StateTopic<Partition> {
  readonly topicId: Uuid
  readonly partitions: readonly (Partition & { readonly partition: number })[]
}

/** Only brokers may read and write the state of share partitions. */
function stateError(
  { topics }: { readonly topics: readonly StateTopic<object>[] },
  may: Permissions,
): Outcome<{ readonly results: readonly StateTopic<typeof STATE_DENIED>[] }> | undefined {
  if (may.cluster('clusterAction')) return undefined
  const results = topics.map(({ topicId, partitions }) => ({
    topicId,
    partitions: partitions.map(({ partition }) => ({ ...STATE_DENIED, partition })),
  }))
  return { answer: { results } }
}
