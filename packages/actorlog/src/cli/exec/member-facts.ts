// The facts about members of groups that could not read: they were still joining, or others had all partitions.
import type { Activity } from '@actorlog/broker'
import { type Found, groupBy, keyOf, largest } from './fact.ts'

type GroupMember = Activity['members'][number]

/** A join that has lasted less was not held up. */
const WAIT_MS_MIN = 250
/** The latest members of a group that are compared with all its others. */
const MEMBERS_MAX = 100

export function memberFacts(brokers: readonly Activity[]): Found[] {
  const endAt = largest(brokers, (it) => it.readAt)
  const served = new Set(
    brokers
      .flatMap(({ readings }) => readings)
      .flatMap(({ client, topic, sent }) => (sent ? [keyOf(client, topic)] : [])),
  )
  const groups = groupBy(
    brokers.flatMap(({ members }) => members),
    (it) => [it.group],
  )
  return [...groups.values()].flatMap((members) =>
    members
      .slice(-MEMBERS_MAX)
      .flatMap((it) => [
        ...unfinishedJoin(it, members, endAt),
        ...noPartition(it, members, served),
      ]),
  )
}

function unfinishedJoin(member: GroupMember, all: readonly GroupMember[], endAt: number): Found[] {
  const { client, group, joiningSince: since, topics } = member
  if (since === undefined || topics !== undefined) return []
  const waitedMs = (member.leftAt ?? member.disconnectedAt ?? endAt) - since
  if (waitedMs < WAIT_MS_MIN) return []
  const other = all.findLast(
    (it) =>
      it.joiningSince === undefined && it.leftAt === undefined && it.expiresAt > since + waitedMs,
  )
  const isOtherDisconnected = other && (other.disconnectedAt ?? endAt) < since
  const fact = { client, group, waitedMs, otherClient: other?.client, isOtherDisconnected }
  return [{ fact: { kind: 'unfinished-join', ...fact }, at: since }]
}

function noPartition(
  { client, group, idleSince, idleUntil }: GroupMember,
  all: readonly GroupMember[],
  served: ReadonlySet<string>,
): Found[] {
  if (idleSince === undefined) return []
  for (const other of all) {
    const goneAt = other.leftAt ?? other.disconnectedAt ?? Number.POSITIVE_INFINITY
    // While partitions move to a new member, it has none for a moment, and gets them although the other stays.
    const hasWaited = idleUntil === undefined || goneAt <= idleUntil
    if (goneAt <= idleSince || !hasWaited || other.idleSince === idleSince) continue
    const topic = other.topics?.find((name) => served.has(keyOf(other.client, name)))
    if (topic === undefined) continue
    const fact = { client, group, topic, otherClient: other.client }
    return [{ fact: { kind: 'no-partition', ...fact }, at: idleSince }]
  }
  return []
}
