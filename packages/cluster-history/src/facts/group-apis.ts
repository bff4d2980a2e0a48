// What a request to a group's coordinator says about its client.

/** Only a member sends these, or a client that wants to become a member. */
export const JOINING_API: RegExp = /^(JoinGroup|\w+GroupHeartbeat)$/

/** A client that sends these needs a group's coordinator without joining the group. */
export const OUTSIDER_APIS: ReadonlySet<string> = new Set([
  'OffsetFetch',
  'OffsetDelete',
  'DescribeGroups',
  'DeleteGroups',
  // An admin client removes members with it.
  'LeaveGroup',
  'ConsumerGroupDescribe',
  'ShareGroupDescribe',
  'StreamsGroupDescribe',
  'DescribeShareGroupOffsets',
  'AlterShareGroupOffsets',
  'DeleteShareGroupOffsets',
])
