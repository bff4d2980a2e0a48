// Finds the groups that read a topic: those with offsets in it, or with a member that is assigned a part of it.

import type { Admin, DescribeGroupsOptions, GroupDescription } from '@actorlog/client'
import type { PartialAnswer } from '../operations/unavailable.ts'

/** A group, with figures for that topic alone. */
export interface TopicReader
  extends Pick<GroupDescription, 'group' | 'type' | 'state' | 'protocolType'> {
  readonly members: number
  /** Undefined if nothing is committed; null if that of a partition is unknown. */
  readonly lag: bigint | undefined | null
  readonly isLagUpperBound?: true
}

/** A group that cannot be described may read the topic too, and is reported as a missing item. */
export async function readersOf(
  admin: Admin,
  topic: string,
  partial: PartialAnswer,
): Promise<TopicReader[]> {
  await admin.describeTopics([topic], { ...partial.items(), offsets: false })
  const options = (): DescribeGroupsOptions => {
    const [values, items] = [partial.values(), partial.items()]
    return {
      ...values,
      onUnavailable(error) {
        if (error.group !== undefined) items.onUnavailable(error)
        else if (error.topic === topic) values.onUnavailable(error)
      },
      onError(_group, error) {
        if (error.code !== 'GROUP_ID_NOT_FOUND') items.onUnavailable(error)
      },
    }
  }
  const isOfTopic = (it: { readonly topic: string }): boolean => it.topic === topic
  const all = (await admin.listGroups(partial.items())).map(({ group }) => group)
  // Counting a lag reads records, so it is done only for the groups that remain.
  const names = (await admin.describeGroups(all, { ...options(), lag: 'offsets' }))
    .filter(({ offsets }) => offsets.some(isOfTopic))
    .map(({ group }) => group)
  return (await admin.describeGroups(names, options())).map(
    ({ group, type, state, protocolType, members, offsets, isLagPartial }): TopicReader => {
      const own = offsets.filter(isOfTopic)
      const known = own.flatMap(({ lag }) => lag ?? [])
      const sum = known.length === 0 ? undefined : known.reduce((a, b) => a + b)
      return {
        ...{ group, type, state, protocolType },
        members: members.filter(({ assignment }) => assignment.some(isOfTopic)).length,
        lag: isLagPartial && known.length < own.length ? null : sum,
        ...(own.some((it) => it.isLagUpperBound) && { isLagUpperBound: true }),
      }
    },
  )
}
