// The group of a program, and the member that has each partition.
import type { Client, GroupDescription, PartialOptions, TopicPartition } from '@actorlog/client'
import { codeOf } from '@actorlog/runtime/actors'

const MEMBERS_MS = 2000

/** Undefined if no process runs the partition; null if the group's coordinator is unavailable. */
export type PartitionOwner =
  { readonly memberId: string; readonly clientId: string; readonly host: string } | undefined | null

/** Undefined if no process has run the program yet; null if its coordinator is unavailable. */
export async function describeGroup(
  client: Client,
  group: string,
  options: PartialOptions,
): Promise<GroupDescription | undefined | null> {
  const rethrow = (_group: string, error: Error): void => {
    throw error
  }
  const partly = options.onUnavailable && { onError: rethrow }
  try {
    const all = { ...options, ...partly, allPartitions: true }
    return (await client.admin.describeGroups([group], all))[0] ?? null
  } catch (error) {
    if (codeOf(error) === 'GROUP_ID_NOT_FOUND') return undefined
    throw error
  }
}

/** Undefined if the group cannot be described soon. It never rejects, as it only adds to the result of a change. */
export async function hasMembers(
  { admin }: Client,
  group: string,
  signal: AbortSignal,
): Promise<boolean | undefined> {
  try {
    const options = { signal, timeout: MEMBERS_MS, lag: 'offsets' } as const
    const [found] = await admin.describeGroups([group], options)
    return found && found.members.length > 0
  } catch (error) {
    return codeOf(error) === 'GROUP_ID_NOT_FOUND' ? false : undefined
  }
}

export function ownerOf(
  group: GroupDescription | undefined | null,
  isHere: (place: TopicPartition) => boolean,
): PartitionOwner {
  if (group === null) return null
  const member = group?.members.find(({ assignment }) => assignment.some(isHere))
  return member && { memberId: member.memberId, clientId: member.clientId, host: member.clientHost }
}
