// Finds the groups that read a topic: those with offsets in it, or with a member that is assigned a part of it.

import type { Admin, DescribeGroupsOptions, GroupDescription } from '@actorlog/client'
import type { PartialAnswer } from '../unavailable.ts'
import { type Lag, lagOf, WHOLE_LAG } from './lag.ts'

/** A group, with figures for that topic alone. */
export interface TopicReader
  extends Lag,
    Pick<GroupDescription, 'group' | 'type' | 'state' | 'protocolType'> {
  readonly members: number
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
  return (await admin.describeGroups(names, { ...options(), ...WHOLE_LAG })).map(
    ({ group, type, state, protocolType, members, offsets }): TopicReader => ({
      ...{ group, type, state, protocolType },
      members: members.filter(({ assignment }) => assignment.some(isOfTopic)).length,
      ...lagOf(offsets.filter(isOfTopic)),
    }),
  )
}
