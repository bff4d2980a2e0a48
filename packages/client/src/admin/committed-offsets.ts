// The offsets of one group, without the five or more round trips that its members and its lag would cost.

import type { TopicPartition } from '../consumer/consumer.ts'
import { ActorlogError } from '../errors.ts'
import type { Calls } from './calls.ts'
import { askCoordinators } from './coordinator-calls.ts'
import { committedOffsets } from './group-descriptions.ts'

/** The next record that a group reads from a partition. */
export interface NextOffset extends TopicPartition {
  readonly offset: bigint
  readonly metadata: string | undefined
}

/** None if the group does not exist. */
export async function committedOffsetsOf(calls: Calls, group: string): Promise<NextOffset[]> {
  const ask: typeof committedOffsets = async (link, groups) => {
    const found = await committedOffsets(link, groups)
    return found.set(group, found.get(group) ?? [])
  }
  const results = await askCoordinators(calls.cluster, [group], calls.deadline, ask)
  const stored = results.get(group) ?? []
  if (stored instanceof ActorlogError) throw stored
  return stored.flatMap(({ topic, partition, offset, metadata }) =>
    offset === undefined
      ? []
      : { topic, partition, offset: BigInt(offset), metadata: metadata ?? undefined },
  )
}
