// The epochs of a consumer group, which only a verbose description shows.

import { consumerGroupDescribeApi, offsetFetchApi } from '@actorlog/protocol/client'
import { expectNone } from '../wire/refused.ts'
import type { GroupDescription, GroupEpochs } from './admin.ts'
import type { Calls } from './calls.ts'
import { partitionsIn } from './group-descriptions.ts'

/** The last version of OffsetFetch that asks for one group. Every broker has it. */
const versionForOneGroup = 7
const classicMember = 0

export async function describeGroupEpochs(
  calls: Calls,
  { group, type }: Pick<GroupDescription, 'group' | 'type'>,
): Promise<GroupEpochs> {
  const fetched = await calls.coordinator(
    group,
    offsetFetchApi,
    () => ({ groupId: group, topics: null }),
    {
      codeOf: ({ errorCode }) => errorCode,
      maxVersion: versionForOneGroup,
    },
  )
  expectNone(fetched.errorCode, { group })
  const offsets = fetched.topics.flatMap(({ name: topic, partitions }) =>
    partitions
      .filter((it) => it.committedLeaderEpoch >= 0)
      .map((it) => ({ topic, partition: it.partitionIndex, leaderEpoch: it.committedLeaderEpoch })),
  )
  const found = type === 'consumer' ? await described(calls, group) : undefined
  const members = (found?.members ?? []).map((it) => ({
    memberId: it.memberId,
    epoch: it.memberEpoch,
    target: partitionsIn(it.targetAssignment),
    isUpgraded: it.memberType !== classicMember,
  }))
  return {
    groupEpoch: found?.groupEpoch,
    assignmentEpoch: found?.assignmentEpoch,
    members,
    offsets,
  }
}

async function described(calls: Calls, group: string) {
  const request = () => ({ groupIds: [group], includeAuthorizedOperations: false })
  const { groups } = await calls.coordinator(group, consumerGroupDescribeApi, request, {
    codeOf: (answer) => answer.groups[0]?.errorCode ?? 0,
  })
  for (const { errorCode, errorMessage } of groups) expectNone(errorCode, { group }, errorMessage)
  return groups[0]
}
