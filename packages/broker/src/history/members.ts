// Follows the members of all groups: how they join, what they are assigned, and how they go.
import type { AssignedTopic, ClientEventOf } from '@actorlog/actors'
import { errorCodes } from '@actorlog/protocol'
import type { Departure, GroupMember } from './activity.ts'
import type { Connection } from './connections.ts'
import type { Happening, MemberRemoval, Tell } from './history-event.ts'
import { keyOf, RecentMap } from './tables.ts'

/** Of one assignment in the history. */
const PARTITIONS_SHOWN_MAX = 100

/** A member, from its first request. The facts keep it after it has gone. */
export interface Member extends GroupMember {
  /** While it has no id, that of its connection. */
  id: string | number
  /** Among the members of its group that have its client id. */
  readonly number: number
  /** The mark during which its consumer began. */
  readonly since: number
  connection: Connection
  /** Undefined: it has joined before the history began. */
  join: ClientEventOf<'joining'> | undefined
  /** Its first request to join was refused. */
  isRefused?: boolean
  assignment?: readonly AssignedTopic[] | undefined
  assignedAt?: number
  /** When it first got partitions. */
  servedAt?: number
  /** When it was last sent records. */
  sentAt?: number
}

interface MemberEvent {
  readonly group: string
  readonly memberId: string
  readonly client: string
  readonly at: number
}

/** The members of one cluster's groups. A method returns the member that its event is about. */
export class Members {
  readonly #tell: Tell
  readonly #all: RecentMap<Member>
  readonly #byGroup = new Map<string, Set<Member>>()
  /** The last member of each group on a connection. */
  readonly #byConnection = new WeakMap<Connection, RecentMap<Member>>()
  readonly #numbers = new RecentMap<number>()
  readonly #removals = new RecentMap<MemberRemoval>()
  readonly #departures = new RecentMap<Departure & { readonly life: number }>()
  /** How often a group was deleted. */
  readonly #lives = new RecentMap<number>()
  mark = 0

  constructor(tell: Tell, onLimit: () => void) {
    this.#tell = tell
    this.#all = new RecentMap((member) => {
      this.#forget(member)
      onLimit()
    })
  }

  get all(): Iterable<Member> {
    return this.#all.values()
  }

  get departures(): Departure[] {
    return [...this.#departures.values()].filter((it) => it.life === this.lifeOf(it.group))
  }

  of(group: string): Member[] {
    return [...(this.#byGroup.get(group) ?? [])]
  }

  find({ group, memberId }: Pick<MemberEvent, 'group' | 'memberId'>): Member | undefined {
    return this.#all.get(keyOf(group, memberId))
  }

  /** It may have gone since. */
  lastOn(connection: Connection, group: string): Member | undefined {
    return this.#byConnection.get(connection)?.get(group)
  }

  removalOf(group: string | undefined, memberId: string | undefined): MemberRemoval | undefined {
    return this.#removals.get(keyOf(group, memberId))
  }

  lifeOf(group: string): number {
    return this.#lives.get(group) ?? 0
  }

  joining(event: ClientEventOf<'joining'>, connection: Connection): Member {
    for (const away of this.#withInstance(event.group, event.instanceId))
      if (isGone(away)) this.#forget(away)
    const member = this.#heard(event, connection)
    const isRepeated = member.join !== undefined && !member.hasJoined
    member.join = event
    if (event.protocol !== 'classic' && event.protocol !== 'other') this.#accept(member, event.at)
    else {
      member.joiningSince ??= event.at
      const isAgain = member.hasJoined === true
      // Java gives a reason for every first join too.
      const reason = isAgain ? event.reason : undefined
      if (!isRepeated) this.#tell({ kind: 'joining', ...namesOf(member), isAgain, reason })
    }
    return member
  }

  subscribed(event: ClientEventOf<'subscribed'>, connection: Connection): Member {
    const member = this.#heard(event, connection)
    if (event.topics !== undefined) member.subscription = event.topics ?? undefined
    if (event.pattern !== undefined) member.pattern = event.pattern || undefined
    return member
  }

  joinAnswered(event: ClientEventOf<'joinAnswered'>, connection: Connection): Member | undefined {
    const { group, memberId, newMemberId, errorCode, at } = event
    const member = this.#all.get(keyOf(group, memberId || connection.id))
    if (member === undefined) return undefined
    member.joiningSince = undefined
    // A consumer that is told its id may never come back with it.
    if (errorCode === 0 || errorCode === errorCodes.MEMBER_ID_REQUIRED) {
      this.#all.delete(keyOf(group, member.id))
      member.id = newMemberId
      this.#all.set(keyOf(group, newMemberId), member)
      if (errorCode === 0) this.#accept(member, at)
    } else if (!member.hasJoined) {
      member.isRefused = true
      this.#forget(member)
    }
    return member
  }

  assigned(event: ClientEventOf<'assigned'>, connection: Connection): Member | undefined {
    // A response may wait for its write while the member is removed.
    const member = this.find(event)
    if (member === undefined) return undefined
    this.#heard(event, connection)
    const protocol = member.join?.protocol
    const assignment = protocol === 'other' ? undefined : event.assignment
    const isFirst = member.assignedAt === undefined && member.join !== undefined
    // The heartbeats of the newer protocols repeat an assignment, while SyncGroup always ends a rebalance.
    const isRebalance = protocol === 'classic' || protocol === 'other'
    if (!isFirst && !isRebalance && keyOf(assignment) === keyOf(member.assignment)) return member
    member.assignment = assignment
    member.assignedAt = event.at
    if (assignment !== undefined) noteTopics(member, assignment, event.at)
    const { subscription = [], topics = subscription } = member
    this.#tell({
      kind: isFirst ? 'joined' : 'assigned',
      ...namesOf(member),
      ...(!isFirst && { reason: member.join?.reason }),
      assignment: assignment && member.partitions,
      partitionCount: assignment?.reduce((sum, it) => sum + it.partitions.length, 0) ?? 0,
      unassignedTopics: subscription.filter((topic) => !topics.includes(topic)),
    })
    return member
  }

  /** If the member's join was not seen, its subscription stays unknown. */
  heartbeat(event: ClientEventOf<'heartbeat'>, connection: Connection): Member {
    const member = this.#heard(event, connection)
    member.hasJoined = true
    return member
  }

  left(event: ClientEventOf<'left'>): Member | undefined {
    const { group, instanceId, reason, client, at, isTemporary } = event
    const member = this.find(event) ?? this.#withInstance(group, instanceId)[0]
    const byClient = member === undefined || member.client === client ? undefined : client
    this.#tell({
      kind: 'left',
      client,
      group,
      ...(member && namesOf(member)),
      reason,
      byClient,
      isTemporary,
      ...(member && (reason ?? byClient) === undefined && overrunOf(member, at)),
    })
    if (member === undefined) return undefined
    member.leftAt = at
    // Its coordinator may still remove it, and that event needs its name.
    if (isTemporary) member.assignment = undefined
    else this.#forget(member)
    const { subscription: topics, since } = member
    if (since < this.mark && topics !== undefined) {
      const departure = { group, client: member.client, topics, life: this.lifeOf(group) }
      this.#departures.set(keyOf(group, member.client), departure)
    }
    return member
  }

  removed(event: ClientEventOf<'memberRemoved'>): Member | undefined {
    const { group, cause, timeoutMs, at } = event
    const member = this.find(event)
    if (member === undefined) this.#tell({ kind: 'removed', group, cause, timeoutMs })
    else this.#remove(member, { cause, timeoutMs }, at)
    return member
  }

  groupDeleted({ group, client, at }: ClientEventOf<'groupDeleted'>): void {
    for (const member of this.of(group)) {
      member.leftAt = at
      this.#forget(member)
    }
    this.#lives.set(group, this.lifeOf(group) + 1)
    this.#tell({ kind: 'group-deleted', client, group })
  }

  disconnected({ by, at }: ClientEventOf<'disconnected'>, connection: Connection): void {
    for (const group of this.#byConnection.get(connection)?.keys() ?? []) {
      for (const member of this.#byGroup.get(group) ?? []) {
        if (member.connection !== connection || isGone(member)) continue
        if (by === 'client') {
          member.disconnectedAt = at
          this.#tell({
            kind: 'disconnected',
            ...namesOf(member),
            timeoutMs: member.join?.sessionTimeoutMs,
          })
        }
        // No coordinator will report the end of a member that it does not have under this id.
        const isWaiting = typeof member.id === 'string' && member.joiningSince !== undefined
        if (!member.hasJoined && !isWaiting) this.#forget(member)
      }
    }
    this.#byConnection.delete(connection)
  }

  #accept(member: Member, at: number): void {
    member.hasJoined = true
    for (const other of this.#withInstance(member.group, member.join?.instanceId ?? null))
      if (other !== member && other.hasJoined) this.#remove(other, { cause: 'replaced' }, at)
  }

  #withInstance(group: string, instanceId: string | null): Member[] {
    return instanceId === null
      ? []
      : this.of(group).filter((it) => it.join?.instanceId === instanceId)
  }

  #remove(member: Member, removal: MemberRemoval, at: number): void {
    member.removedAt = at
    this.#forget(member)
    this.#removals.set(keyOf(member.group, member.id), removal)
    this.#tell({ kind: 'removed', ...namesOf(member), ...removal })
  }

  #forget(member: Member): void {
    const others = this.#byGroup.get(member.group)
    others?.delete(member)
    if (others?.size === 0) this.#byGroup.delete(member.group)
    this.#all.delete(keyOf(member.group, member.id))
    member.assignment = undefined
  }

  #heard(event: MemberEvent, connection: Connection): Member {
    const { group, memberId } = event
    const member =
      this.#all.get(keyOf(group, memberId || connection.id)) ?? this.#add(event, connection)
    // The response has come after the connection's end.
    if (!connection.isOpen) return member
    member.connection = connection
    member.disconnectedAt = undefined
    const onConnection = this.#byConnection.get(connection) ?? new RecentMap<Member>()
    this.#byConnection.set(connection, onConnection.set(group, member))
    return member
  }

  #add({ group, memberId, client }: MemberEvent, connection: Connection): Member {
    const before = this.lastOn(connection, group)
    // A consumer that joins again after an error, a removal or its poll timeout gets a new id,
    // but stays on its connection.
    const isSame = before?.client === client && (before.isRefused || isGone(before))
    const numberKey = keyOf(group, this.lifeOf(group), client)
    const number = isSame ? before.number : (this.#numbers.get(numberKey) ?? 0) + 1
    if (!isSame) this.#numbers.set(numberKey, number)
    const [id, since] = [memberId || connection.id, connection.consumesSince ?? this.mark]
    const member: Member = { id, number, since, group, client, connection, join: undefined }
    this.#all.set(keyOf(group, id), member)
    this.#byGroup.set(group, (this.#byGroup.get(group) ?? new Set()).add(member))
    return member
  }
}

function namesOf({
  client,
  number,
  group,
  subscription,
}: Member): Pick<Happening, 'client' | 'member' | 'subscription'> & { group: string } {
  return { client, member: number, group, subscription }
}

/** librdkafka and the newer protocols give no reason when a handler is too slow. These times are the evidence. */
function overrunOf(
  { join, sentAt }: Member,
  at: number,
): { sinceSentMs: number; timeoutMs: number } | undefined {
  const timeoutMs = join?.rebalanceTimeoutMs
  if (sentAt === undefined || timeoutMs === undefined) return undefined
  const sinceSentMs = Math.round(at - sentAt)
  return sinceSentMs >= timeoutMs && sinceSentMs < 2 * timeoutMs
    ? { sinceSentMs, timeoutMs }
    : undefined
}

export function isGone({ leftAt, removedAt }: Member): boolean {
  return (leftAt ?? removedAt) !== undefined
}

function noteTopics(member: Member, assignment: readonly AssignedTopic[], at: number): void {
  const wasIdle = member.topics?.length === 0
  if (assignment.length > 0) {
    member.servedAt ??= at
    if (wasIdle) member.idleUntil = at
  } else if (!wasIdle) {
    member.idleSince = at
    member.idleUntil = undefined
  }
  member.topics = assignment.slice(0, PARTITIONS_SHOWN_MAX).map(({ topic }) => topic)
  member.partitions = firstPartitions(assignment)
}

function firstPartitions(assignment: readonly AssignedTopic[]): AssignedTopic[] {
  let room = PARTITIONS_SHOWN_MAX
  return assignment.flatMap(({ topic, partitions: all }) => {
    const partitions = all.toSorted((a, b) => a - b).slice(0, room)
    room -= partitions.length
    return partitions.length === 0 ? [] : [{ topic, partitions }]
  })
}
