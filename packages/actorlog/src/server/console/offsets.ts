// Looks up the offsets for a page. A broker that is down hides only its own partitions.

import type { Admin, PartialOptions, TopicDescription, TopicPartition } from '@actorlog/client'
import { partitionName } from '../../library/partitions/partition-name.ts'

/** A partition with its leader; -1 if it has none. */
export interface LedPartition extends TopicPartition {
  readonly leader: number
}

/** A leader gets half of it. */
const TIMEOUT_MS = 4_000

export function partitionsOf({ name, partitions }: TopicDescription): LedPartition[] {
  return partitions.map(({ partition, leader }) => ({ topic: name, partition, leader }))
}

/** By partition name. Missing: the leader did not respond. Undefined: no record is that late. */
export async function availableOffsets(
  admin: Admin,
  partitions: readonly LedPartition[],
  at: Parameters<Admin['listOffsets']>[1],
  call: PartialOptions & Required<Pick<PartialOptions, 'onUnavailable'>>,
): Promise<Map<string, bigint | undefined>> {
  const timeout = TIMEOUT_MS + 2 * partitions.length
  const found = await admin.listOffsets(partitions, at, { ...call, timeout })
  return new Map(found.map((each) => [partitionName(each), each.offset]))
}
