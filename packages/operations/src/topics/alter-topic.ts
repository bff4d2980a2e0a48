// Changes a topic's settings, and adds partitions.

import type { Admin, CallOptions, ConfigChange } from '@actorlog/client'

/** `assignment` has the replicas of the new partitions. */
export interface TopicChange {
  readonly changes?: readonly ConfigChange[]
  readonly partitions?: number | undefined
  readonly assignment?: readonly (readonly number[])[] | undefined
}

export async function alterTopic(
  admin: Admin,
  name: string,
  { changes = [], partitions, assignment }: TopicChange,
  call: CallOptions = {},
): Promise<void> {
  if (changes.length > 0) await admin.alterConfigs({ type: 'topic', name }, changes, call)
  if (partitions !== undefined)
    await admin.createPartitions(name, partitions, { ...call, ...(assignment && { assignment }) })
}
