// How far a group has come, for those who wait for it.

import {
  ActorlogError,
  type Admin,
  type DescribeGroupsOptions,
  type GroupDescription,
  type PartialOptions,
} from '@actorlog/client'
import { partitionName } from '../partitions/partition-name.ts'
import { someOf } from '../text/plural.ts'

/** A group's description, by default without reading records for its lag; undefined if it does not exist yet. */
export async function findGroup(
  admin: Admin,
  group: string,
  call: DescribeGroupsOptions,
): Promise<GroupDescription | undefined> {
  try {
    return (await admin.describeGroups([group], { lag: 'offsets', ...call }))[0]
  } catch (error) {
    if (error instanceof ActorlogError && error.code === 'GROUP_ID_NOT_FOUND') return undefined
    throw error
  }
}

/**
 * The records in a group's topics that it has yet to process; while that is unknown, words that say why.
 * Partitions without a commit count too, or a group that has not begun would have none.
 */
export async function groupLag(
  admin: Admin,
  group: string,
  call: PartialOptions,
): Promise<bigint | string> {
  const found = await findGroup(admin, group, { ...call, lag: 'records', allPartitions: true })
  if (found === undefined || found.offsets.length === 0) return 'reads no topic'
  const unknown = found.offsets.filter(({ lag }) => lag === undefined).map(partitionName)
  return unknown.length === 0 ? found.lag : `has an unknown lag in ${someOf(unknown)}`
}
