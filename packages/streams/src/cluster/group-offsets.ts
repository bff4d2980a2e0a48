// The committed offsets of a consumer group.
import type { Client } from '@actorlog/client'
import { codeOf } from '@actorlog/runtime/actors'

/** The next record that a group reads from a partition. */
export interface GroupOffset {
  readonly topic: string
  readonly partition: number
  readonly offset: bigint
}

/** None if the group does not exist. */
export async function groupOffsetsOf(client: Client, group: string): Promise<GroupOffset[]> {
  try {
    const [description] = await client.admin.describeGroups([group], { lag: 'offsets' })
    return (description?.offsets ?? []).flatMap(({ topic, partition, committed }) =>
      committed === undefined ? [] : [{ topic, partition, offset: committed }],
    )
  } catch (error) {
    if (codeOf(error) === 'GROUP_ID_NOT_FOUND') return []
    throw error
  }
}
