// The facts about members of groups that could not read: they were still joining, or had no partition.
import type { Activity } from '@actorlog/broker'
import { type Found, groupBy, keyOf } from './fact.ts'

type GroupMember = Activity['members'][number]

/** A join that has lasted less was not held up. */
const WAIT_MS_MIN = 250
/** The latest members of a group that are compared with all its others. */
const MEMBERS_MAX = 100

export function memberFacts(activity: Activity): Found[] {
  const endAt = activity.readAt
  const served = new Set(
    activity.readings.flatMap(({ client, topic, sent }) => (sent ? [keyOf(client, topic)] : [])),
  )
  const groups = groupBy(activity.members, (it) => [it.group])
  return [...groups.values()].flatMap((members) =>
    members
      .filter(({ isEarlier }) => !isEarlier)
      .slice(-MEMBERS_MAX)
      .flatMap((it) => [
        ...unfinishedJoin(it, members, endAt),
        ...noPartition(it, members, served),
        ...onlyUnsubscribed(it, members, endAt),
      ]),
  )
}

function unfinishedJoin(member: GroupMember, all: readonly GroupMember[], endAt: number): Found[] {
  const { client, group, joiningSince: since, topics } = member
  if (since === undefined || topics !== undefined) return []
  const waitedMs = Math.floor((member.leftAt ?? member.disconnectedAt ?? endAt) - since)
  if (waitedMs < WAIT_MS_MIN) return []
  const other = all.findLast(
    (it) =>
      it.joiningSince === undefined &&
      it.leftAt === undefined &&
      it.hasJoined === true &&
      (it.removedAt ?? Number.POSITIVE_INFINITY) > since + waitedMs,
  )
  const isOtherDisconnected = other && (other.disconnectedAt ?? endAt) < since
  const fact = { client, group, waitedMs, otherClient: other?.client, isOtherDisconnected }
  return [{ fact: { kind: 'unfinished-join', ...fact }, at: since }]
}

function noPartition(
  member: GroupMember,
  all: readonly GroupMember[],
  served: ReadonlySet<string>,
): Found[] {
  const { client, group, idleSince, idleUntil } = member
  if (idleSince === undefined) return []
  // While partitions move to a new member, it has none for a moment, and gets them although the other stays.
  const others = all.filter(
    (it) => goneAtOf(it) > idleSince && (idleUntil === undefined || goneAtOf(it) <= idleUntil),
  )
  const goneAt = goneAtOf(member)
  const isIdleToo = (it: GroupMember): boolean =>
    it.idleSince !== undefined && it.idleSince < goneAt && (it.idleUntil ?? goneAt) >= goneAt
  const found = (other: GroupMember, topic?: string): Found[] => [
    {
      fact: { kind: 'no-partition', client, group, topic, otherClient: other.client },
      at: idleSince,
    },
  ]
  for (const other of others) {
    if (other.idleSince === idleSince || isIdleToo(other)) continue
    const topic = other.topics?.find((name) => served.has(keyOf(other.client, name)))
    if (topic !== undefined) return found(other, topic)
  }
  // Of two members without partitions, the later one gets the fact.
  const earlier = others.slice(0, Math.max(0, others.indexOf(member))).findLast(isIdleToo)
  return earlier === undefined ? [] : found(earlier)
}

/** A leader in kafkajs assigns the topics of its own subscription to all members, and they drop what is not theirs. */
function onlyUnsubscribed(
  member: GroupMember,
  all: readonly GroupMember[],
  endAt: number,
): Found[] {
  const { client, group, subscription, topics = [], joiningSince } = member
  const [unsubscribedTopic] = topics
  // During a join, the subscription is newer than the assignment.
  if (unsubscribedTopic === undefined || joiningSince !== undefined) return []
  if (subscription === undefined || topics.some((it) => subscription.includes(it))) return []
  const other = all.findLast((it) => it.subscription?.includes(unsubscribedTopic))
  if (other === undefined) return []
  const fact = { client, group, topic: undefined, unsubscribedTopic, otherClient: other.client }
  return [{ fact: { kind: 'no-partition', ...fact }, at: Math.min(goneAtOf(member), endAt) }]
}

export function goneAtOf({ leftAt, disconnectedAt, removedAt }: GroupMember): number {
  return leftAt ?? disconnectedAt ?? removedAt ?? Number.POSITIVE_INFINITY
}
