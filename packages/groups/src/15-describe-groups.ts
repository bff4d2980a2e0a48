// DescribeGroups: state and members.  v6  GROUP_ID_NOT_FOUND with a message; before, an unknown group is Dead
import { errorCodes } from '@actorlog/protocol'
import type { DescribeGroupsResponseDescribedGroupInput } from '@actorlog/protocol/client'
import type { CallOf } from './call.ts'
import type { Shard } from './shard.ts'

const VERSION_WITH_NOT_FOUND = 6

export function describeGroups<W>(
  shard: Shard<W>,
  { request, apiVersion }: CallOf<'describeGroups'>,
  waiter: W,
): void {
  const groups = request.groups.map((groupId) => describe(shard, groupId, apiVersion))
  shard.reply(waiter, { groups })
}

function describe<W>(
  shard: Shard<W>,
  groupId: string,
  apiVersion: number,
): DescribeGroupsResponseDescribedGroupInput {
  const group = shard.group(groupId)
  if (group === undefined) {
    const dead = { groupId, groupState: 'Dead', protocolType: '', protocolData: '', members: [] }
    if (apiVersion < VERSION_WITH_NOT_FOUND) return { ...dead, errorCode: 0 }
    const isModern = shard.modernGroup(groupId) !== undefined
    const errorMessage = `Group ${groupId} ${isModern ? 'is not a classic group' : 'not found'}.`
    return { ...dead, errorCode: errorCodes.GROUP_ID_NOT_FOUND, errorMessage }
  }
  // Members' metadata and assignments are only meaningful once the group is stable.
  const protocol = group.state === 'Stable' ? group.protocol : null
  return {
    errorCode: 0,
    groupId,
    groupState: group.state,
    protocolType: group.protocolType ?? '',
    protocolData: protocol ?? '',
    members: Array.from(group.members.values(), (member) => member.describe(protocol)),
  }
}
