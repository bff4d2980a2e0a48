// Asks a coordinator what its groups are: their members, and their committed or start offsets.

import { errorCodes } from '@actorlog/protocol'
import {
  consumerGroupDescribeApi,
  describeGroupsApi,
  describeShareGroupOffsetsApi,
  metadataApi,
  offsetFetchApi,
  type StreamsGroupDescribeResponseDescribedGroup,
  shareGroupDescribeApi,
  streamsGroupDescribeApi,
} from '@actorlog/protocol/client'
import type { TopicPartition } from '../consumer/consumer.ts'
import { assignedPartitions, userDataIn } from '../consumer/group-exchange.ts'
import { ActorlogError } from '../errors.ts'
import type { BrokerLink } from '../wire/broker-link.ts'
import { refused } from '../wire/refused.ts'
import type { GroupDescription, MemberDescription } from './admin.ts'
import { batchesOf, type GroupResults } from './coordinator-calls.ts'

const { NONE, GROUP_ID_NOT_FOUND, UNSUPPORTED_VERSION } = errorCodes
/** From version 10 on topics are identified by id, so offsets of deleted topics could not be named. */
const lastVersionWithNames = 9
const firstVersionWithGroups = 8

/** Kept apart from the descriptions, which commands print as JSON. */
const subscriptions = new WeakMap<MemberDescription, Uint8Array>()

/** A group without its offsets. */
export type Membership = Pick<
  GroupDescription,
  'type' | 'state' | 'protocolType' | 'protocol' | 'members'
>

/** Where a group continues in one partition. */
export interface StoredOffset extends TopicPartition {
  readonly offset: number | undefined
  readonly metadata?: string | null
  /** Of a share group: the offsets from there to the end that are not finished, if the broker reports it. */
  readonly unfinished?: number | undefined
  /** Of a share group: why its start offset could not be read. */
  readonly failure?: ActorlogError | undefined
}

/** All that a group's coordinator knows. */
export interface StoredGroup extends Membership {
  readonly coordinator: number
  readonly stored: readonly StoredOffset[]
}

type Ask<Found> = (link: BrokerLink, groups: readonly string[]) => Promise<GroupResults<Found>>

/**
 * The members and offsets of groups of any type. The offsets of share groups wait for the leaders of their partitions;
 * with `apart`, the other groups are reported before that, and the wait is on a connection of its own.
 */
export async function storedGroups(
  link: BrokerLink,
  groups: readonly string[],
  coordinator: number,
  apart?: (others: GroupResults<StoredGroup>) => BrokerLink,
): Promise<GroupResults<StoredGroup>> {
  const results: GroupResults<StoredGroup> = new Map()
  const found = new Map<string, Membership>()
  for (const [group, result] of await memberships(link, groups)) {
    if (result instanceof ActorlogError) results.set(group, result)
    else found.set(group, result)
  }
  for (const ask of [committedOffsets, startOffsets]) {
    const its = [...found].filter(([, { type }]) => (type === 'share') === (ask === startOffsets))
    if (its.length === 0) continue
    const offsets = await ask(
      ask === startOffsets && apart !== undefined ? apart(results) : link,
      its.map(([group]) => group),
    )
    for (const [group, membership] of its) {
      const stored = offsets.get(group) ?? refused(GROUP_ID_NOT_FOUND, { group })
      results.set(
        group,
        stored instanceof ActorlogError ? stored : { ...membership, coordinator, stored },
      )
    }
  }
  return results
}

/** Each type of group has its own request, which does not find groups of the others. */
export async function memberships(
  link: BrokerLink,
  groups: readonly string[],
): Promise<GroupResults<Membership>> {
  const results: GroupResults<Membership> = new Map()
  const asks: readonly Ask<Membership>[] = [
    consumerGroups,
    shareGroups,
    classicGroups,
    streamsGroups,
  ]
  let left = groups
  for (const ask of asks) {
    if (left.length === 0) break
    try {
      for (const [group, result] of await ask(link, left)) results.set(group, result)
    } catch (error) {
      if (!(error instanceof ActorlogError && error.errno === UNSUPPORTED_VERSION)) throw error
    }
    left = left.filter((group) => !results.has(group))
  }
  for (const group of left) results.set(group, refused(GROUP_ID_NOT_FOUND, { group }))
  return results
}

interface GroupResponse {
  readonly groupId: string
  readonly errorCode: number
  readonly errorMessage?: string | null
}

/** Leaves out the groups that the request does not know. */
function resultsOf<Response extends GroupResponse, Found>(
  responses: readonly Response[],
  foundIn: (response: Response) => Found,
): GroupResults<Found> {
  const results: GroupResults<Found> = new Map()
  for (const response of responses) {
    const { groupId: group, errorCode, errorMessage } = response
    if (errorCode === GROUP_ID_NOT_FOUND || errorCode === UNSUPPORTED_VERSION) continue
    results.set(
      group,
      errorCode === NONE ? foundIn(response) : refused(errorCode, { group }, errorMessage),
    )
  }
  return results
}

export function partitionsIn(assignment: {
  readonly topicPartitions: readonly { topicName: string; partitions: readonly number[] }[]
}): TopicPartition[] {
  return assignment.topicPartitions.flatMap(({ topicName: topic, partitions }) =>
    partitions.map((partition) => ({ topic, partition })),
  )
}

const consumerGroups: Ask<Membership> = async (link, groupIds) => {
  const request = () => ({ groupIds, includeAuthorizedOperations: false })
  return resultsOf((await link.call(consumerGroupDescribeApi, request)).groups, (found) => ({
    type: 'consumer',
    state: found.groupState,
    protocolType: 'consumer',
    protocol: found.assignorName,
    members: found.members.map(({ memberId, instanceId, clientId, clientHost, assignment }) => ({
      memberId,
      groupInstanceId: instanceId,
      clientId,
      clientHost,
      assignment: partitionsIn(assignment),
    })),
  }))
}

const shareGroups: Ask<Membership> = async (link, groupIds) => {
  const request = () => ({ groupIds, includeAuthorizedOperations: false })
  return resultsOf((await link.call(shareGroupDescribeApi, request)).groups, (found) => ({
    type: 'share',
    state: found.groupState,
    protocolType: 'share',
    protocol: found.assignorName,
    members: found.members.map(({ memberId, clientId, clientHost, assignment }) => ({
      memberId,
      groupInstanceId: null,
      clientId,
      clientHost,
      assignment: partitionsIn(assignment),
    })),
  }))
}

const classicGroups: Ask<Membership> = async (link, groups) => {
  const response = await link.call(describeGroupsApi, () => ({ groups }))
  const alive = response.groups.filter((it) => it.errorCode !== NONE || it.groupState !== 'Dead')
  return resultsOf(alive, ({ groupState, protocolType, protocolData, members }) => ({
    type: 'classic',
    state: groupState,
    protocolType,
    protocol: protocolData,
    members: members.map((found) => {
      const { memberId, groupInstanceId, clientId, clientHost, memberAssignment } = found
      const assignment = protocolType === 'consumer' ? assignedPartitions(memberAssignment) : []
      const member = { memberId, groupInstanceId, clientId, clientHost, assignment }
      if (protocolType === 'consumer') subscriptions.set(member, found.memberMetadata)
      return member
    }),
  }))
}

/** The user data with which a member of a classic group has subscribed. Brokers tell it only in a stable group. */
export function userDataOf(member: MemberDescription): Uint8Array | undefined {
  const subscription = subscriptions.get(member)
  return subscription && userDataIn(subscription)
}

/** A member's assignment is the partitions that its active tasks read. */
const streamsGroups: Ask<Membership> = async (link, groupIds) => {
  const request = () => ({ groupIds, includeAuthorizedOperations: false })
  const { groups } = await link.call(streamsGroupDescribeApi, request)
  // A subtopology has as many tasks as its widest input has partitions, so a task may not read the others.
  const names = new Set(groups.flatMap((group) => [...inputsOf(group).values()].flat()))
  const topics = [...names].map((name) => ({ name }))
  const sizes = new Map<string | null, number>()
  if (topics.length > 0) {
    const known = await link.call(metadataApi, () => ({ topics, allowAutoTopicCreation: false }))
    for (const { name, partitions } of known.topics) sizes.set(name, partitions.length)
  }
  return resultsOf(groups, (found) => {
    const inputs = inputsOf(found)
    return {
      type: 'streams',
      state: found.groupState,
      protocolType: 'streams',
      protocol: found.assignorName ?? 'sticky',
      members: found.members.map(({ memberId, instanceId, clientId, clientHost, assignment }) => {
        const topicPartitions = assignment.activeTasks.flatMap(({ subtopologyId, partitions }) =>
          (inputs.get(subtopologyId) ?? []).map((topicName) => {
            const size = sizes.get(topicName) ?? 0
            return { topicName, partitions: partitions.filter((partition) => partition < size) }
          }),
        )
        const read = partitionsIn({ topicPartitions })
        return { memberId, groupInstanceId: instanceId, clientId, clientHost, assignment: read }
      }),
    }
  })
}

/** The topics that each subtopology reads. */
function inputsOf({ topology }: StreamsGroupDescribeResponseDescribedGroup): Map<string, string[]> {
  return new Map(
    topology?.subtopologies?.map(({ subtopologyId, sourceTopics, repartitionSourceTopics }) => [
      subtopologyId,
      [...sourceTopics, ...repartitionSourceTopics.map(({ name }) => name)],
    ]),
  )
}

/** Of groups that are no share groups. */
export const committedOffsets: Ask<StoredOffset[]> = async (link, groups) => {
  const options = { maxVersion: lastVersionWithNames }
  const { versions } = await link.connection()
  const hasLists = versions.choose(offsetFetchApi, lastVersionWithNames) >= firstVersionWithGroups
  const responses = await Promise.all(
    batchesOf(groups, hasLists ? groups.length : 1).map(async (batch) => {
      const [groupId = ''] = batch
      const request = hasLists
        ? { groups: batch.map((groupId) => ({ groupId, topics: null })) }
        : { groupId, topics: null }
      const response = await link.call(offsetFetchApi, () => request, options)
      return hasLists ? response.groups : [{ ...response, groupId }]
    }),
  )
  return resultsOf(responses.flat(), ({ topics }) =>
    topics.flatMap(({ name: topic, partitions }) =>
      partitions
        .filter(({ committedOffset }) => committedOffset >= 0)
        .map((it) => ({
          topic,
          partition: it.partitionIndex,
          offset: it.committedOffset,
          metadata: it.metadata,
        })),
    ),
  )
}

const startOffsets: Ask<StoredOffset[]> = async (link, groups) => {
  const request = () => ({ groups: groups.map((groupId) => ({ groupId, topics: null })) })
  return resultsOf((await link.call(describeShareGroupOffsetsApi, request)).groups, ({ topics }) =>
    topics.flatMap(({ topicName: topic, partitions }) =>
      partitions.map(({ partitionIndex: partition, errorCode, startOffset, lag }) => ({
        topic,
        partition,
        offset: errorCode === NONE && startOffset >= 0 ? startOffset : undefined,
        unfinished: lag < 0 ? undefined : lag,
        failure: errorCode === NONE ? undefined : refused(errorCode, { topic, partition }),
      })),
    ),
  )
}
