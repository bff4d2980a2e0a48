// The lag of groups, as commands, the console and the metrics show it.

import {
  ActorlogError,
  type Admin,
  type DescribeGroupsOptions,
  type GroupDescription,
  type GroupOffset,
  type PartialOptions,
} from '@actorlog/client'
import { someOf } from '@actorlog/user-io/text'
import { partitionName } from '../partitions/partition-name.ts'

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

/** A lag: null if it is unknown. */
export interface Lag {
  readonly lag: bigint | null
  readonly isLagUpperBound?: true
}

/** Partitions without a commit count with all their records, or a group that has not begun would have no lag. */
export const WHOLE_LAG = { lag: 'records', allPartitions: true } as const

/** The sum for offsets that were described with `WHOLE_LAG`. Without any, nothing says which topics the group reads. */
export function lagOf(offsets: readonly GroupOffset[]): Lag {
  if (offsets.length === 0 || offsets.some(({ lag }) => lag === undefined)) return { lag: null }
  const lag = offsets.reduce((sum, it) => sum + (it.lag ?? 0n), 0n)
  return offsets.some((it) => it.isLagUpperBound) ? { lag, isLagUpperBound: true } : { lag }
}

/** As `lagOf`, for JSON. A group without members and offsets keeps a number there, and has a flag. */
export function groupLagFields({
  members,
  offsets,
}: GroupDescription): Lag & { readonly isLagUnknown?: true } {
  return members.length + offsets.length === 0 ? { lag: 0n, isLagUnknown: true } : lagOf(offsets)
}

/** The records in a group's topics that it has yet to process; while that is unknown, words that say why. */
export async function groupLag(
  admin: Admin,
  group: string,
  call: PartialOptions,
): Promise<bigint | string> {
  const found = await findGroup(admin, group, { ...call, ...WHOLE_LAG })
  if (found === undefined || found.offsets.length === 0) return 'reads no topic'
  const unknown = found.offsets.filter(({ lag }) => lag === undefined).map(partitionName)
  return lagOf(found.offsets).lag ?? `has an unknown lag in ${someOf(unknown)}`
}
