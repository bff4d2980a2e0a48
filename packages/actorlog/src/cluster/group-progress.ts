// How far a group has come, for those who wait for it.

import {
  ActorlogError,
  type Admin,
  type CallOptions,
  type GroupDescription,
} from '@actorlog/client'

/** A group's description; undefined if it does not exist yet. */
export async function findGroup(
  admin: Admin,
  group: string,
  call: CallOptions,
): Promise<GroupDescription | undefined> {
  try {
    return (await admin.describeGroups([group], call))[0]
  } catch (error) {
    if (error instanceof ActorlogError && error.code === 'GROUP_ID_NOT_FOUND') return undefined
    throw error
  }
}

/**
 * The records in a group's topics that its commits do not cover; undefined while that is unknown. The `lag` of its
 * description leaves out partitions without a commit, and so is 0 for a group that has not begun.
 */
export async function groupLag(
  admin: Admin,
  group: string,
  call: CallOptions,
): Promise<bigint | undefined> {
  const offsets = (await findGroup(admin, group, call))?.offsets ?? []
  if (offsets.length === 0) return undefined
  const committed = new Map(offsets.map((at) => [`${at.topic}-${at.partition}`, at.committed]))
  const names = [...new Set(offsets.map(({ topic }) => topic))]
  let lag = 0n
  for (const { name, partitions } of await admin.describeTopics(names, call)) {
    for (const { partition, logStartOffset: start, highWatermark: end } of partitions) {
      if (start === undefined || end === undefined) return undefined
      const offset = committed.get(`${name}-${partition}`) ?? start
      if (offset < start) lag += end - start
      else if (offset < end) lag += end - offset
    }
  }
  return lag
}
