// Admin calls for groups: listing and deleting them, and changing their members and offsets.

import { errorCodes } from '@actorlog/protocol'
import {
  deleteGroupsApi,
  type ListGroupsResponse,
  leaveGroupApi,
  listGroupsApi,
  offsetDeleteApi,
  streamsGroupHeartbeatApi,
} from '@actorlog/protocol/client'
import type { TopicPartition } from '../consumer/consumer.ts'
import { GroupOffsets } from '../consumer/group-offsets.ts'
import { ActorlogError } from '../errors.ts'
import type { Cluster } from '../wire/cluster.ts'
import { expectNone, refused } from '../wire/refused.ts'
import type { GroupListing, GroupPosition } from './admin.ts'
import type { Calls } from './calls.ts'
import { askCoordinators } from './coordinator-calls.ts'
import { memberships } from './group-descriptions.ts'
import { fromCoordinators } from './partial-results.ts'
import { alterShareGroupOffsets } from './share-group-calls.ts'

const groupIdNotFound = errorCodes.GROUP_ID_NOT_FOUND

/** The groups of all brokers, sorted by name. */
export async function listGroups(calls: Calls): Promise<GroupListing[]> {
  const answers = await fromCoordinators(calls, '__consumer_offsets', (id) =>
    groupsOf(calls.cluster, id),
  )
  const groups = new Map<string, GroupListing>()
  for (const answer of answers) {
    for (const { groupId, protocolType, groupState, groupType } of answer.groups) {
      groups.set(groupId, { group: groupId, protocolType, state: groupState, type: groupType })
    }
  }
  return [...groups.values()].sort((a, b) => (a.group < b.group ? -1 : 1))
}

async function groupsOf(cluster: Cluster, broker: number): Promise<ListGroupsResponse> {
  const link = cluster.link(broker)
  if (link === undefined) throw refused(errorCodes.COORDINATOR_NOT_AVAILABLE, {})
  const answer = await link.call(listGroupsApi, () => ({}))
  expectNone(answer.errorCode, {})
  return answer
}

/** Commits without a member id, which coordinators refuse while the group has members. */
export async function alterGroupOffsets(
  calls: Calls,
  group: string,
  offsets: readonly GroupPosition[],
): Promise<void> {
  const { cluster, coordinators, deadline } = calls
  await calls.find(offsets)
  const positions = offsets.map((each) => ({
    ...each,
    offset: Number(each.offset),
    leaderEpoch: -1,
  }))
  const nobody = { generation: -1, memberId: '', groupInstanceId: null }
  try {
    await new GroupOffsets(group, cluster, coordinators, 'main').commit(positions, nobody, deadline)
  } catch (error) {
    // Only a share group exists and has no committed offsets.
    if ((error as ActorlogError).errno === groupIdNotFound)
      return await alterShareGroupOffsets(calls, group, offsets)
    const isRead = (error as ActorlogError).errno === errorCodes.UNKNOWN_MEMBER_ID
    throw isRead ? refused(errorCodes.NON_EMPTY_GROUP, { group }) : error
  }
}

/** Removes all members of a classic, consumer or streams group; those that have left meanwhile are no error. */
export async function removeGroupMembers(calls: Calls, group: string): Promise<void> {
  const results = await askCoordinators(calls.cluster, [group], calls.deadline, memberships)
  const found = results.get(group)
  if (found instanceof ActorlogError) throw found
  if (found === undefined || found.type === 'share') throw refused(groupIdNotFound, { group })
  const members = found.members.map(({ memberId, groupInstanceId }) => ({
    memberId,
    groupInstanceId,
  }))
  if (members.length === 0) return
  if (found.type === 'streams') {
    for (const { memberId } of members) await leaveStreamsGroup(calls, group, memberId)
    return
  }
  const answer = await calls.coordinator(
    group,
    leaveGroupApi,
    () => ({ groupId: group, members }),
    {
      codeOf: ({ errorCode }) => errorCode,
    },
  )
  for (const { errorCode } of [answer, ...answer.members]) {
    if (errorCode !== errorCodes.UNKNOWN_MEMBER_ID) expectNone(errorCode, { group })
  }
}

/** LeaveGroup does not find the members of a streams group, so this sends the member's own last heartbeat. */
async function leaveStreamsGroup(calls: Calls, group: string, memberId: string): Promise<void> {
  const request = { groupId: group, memberId, memberEpoch: -1, endpointInformationEpoch: 0 }
  const answer = await calls.coordinator(group, streamsGroupHeartbeatApi, () => request, {
    codeOf: ({ errorCode }) => errorCode,
  })
  if (answer.errorCode === errorCodes.UNKNOWN_MEMBER_ID) return
  expectNone(answer.errorCode, { group }, answer.errorMessage)
}

/** Deletes a group that has no members. */
export async function deleteGroup(calls: Calls, group: string): Promise<void> {
  calls.isRepeated = false
  const answer = await calls.coordinator(group, deleteGroupsApi, () => ({ groupsNames: [group] }), {
    codeOf: ({ results }) => results[0]?.errorCode ?? 0,
  })
  for (const { errorCode, errorMessage } of answer.results) {
    if (errorCode === groupIdNotFound && calls.isRepeated) continue
    expectNone(errorCode, { group }, errorMessage)
  }
}

/** Deletes committed offsets of topics that no member subscribes to. */
export async function deleteGroupOffsets(
  calls: Calls,
  group: string,
  partitions: readonly TopicPartition[],
): Promise<void> {
  await calls.find(partitions)
  const topics = Array.from(
    Map.groupBy(partitions, ({ topic }) => topic),
    ([name, its]) => ({
      name,
      partitions: its.map(({ partition }) => ({ partitionIndex: partition })),
    }),
  )
  const response = await calls.coordinator(
    group,
    offsetDeleteApi,
    () => ({ groupId: group, topics }),
    {
      codeOf: ({ errorCode }) => errorCode,
    },
  )
  expectNone(response.errorCode, { group })
  for (const { name: topic, partitions: results } of response.topics) {
    for (const { partitionIndex: partition, errorCode } of results) {
      const isRead = errorCode === errorCodes.GROUP_SUBSCRIBED_TO_TOPIC
      expectNone(
        errorCode,
        { topic, partition },
        isRead ? `a member of ${group} subscribes to the topic` : null,
      )
    }
  }
}
