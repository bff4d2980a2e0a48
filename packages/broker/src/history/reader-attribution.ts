// Decides which member a Fetch is from. A Fetch names no group, but the same client has asked for a group's committed
// offset just before.
//
// Consumers of several groups may share a client id. Where more than one of their lookups fits a Fetch, the reader's
// group stays unknown.
import type { ClientEventOf, Place } from '@actorlog/actors'
import type { Connection } from './connections.ts'
import { isGone, type Member, type Members } from './members.ts'
import { type Lookup, type ReadEvent, type Reader, type Use, withLatest } from './partition-use.ts'
import { keyOf, RecentMap } from './tables.ts'

/** Knows which members of one cluster use each client id. */
export class ReaderAttribution {
  readonly #members: Members
  /** By client id: the member that has this id to itself, as far as the brokers have seen. */
  readonly #users = new RecentMap<Member | 'others'>()
  /** By client id and topic: the latest members that were assigned some of its partitions. */
  readonly #owners = new RecentMap<Member[]>()

  constructor(members: Members) {
    this.#members = members
  }

  /** 'others' stands for any client that is no member. */
  usedBy(client: string, user: Member | 'others'): void {
    const before = this.#users.get(client)
    if (before === user || before === 'others') return
    this.#users.set(client, before === undefined || isGone(before) ? user : 'others')
  }

  assigned(member: Member): void {
    this.usedBy(member.client, member)
    if (member.join?.protocol === 'share') return
    for (const { topic } of member.assignment ?? []) {
      const key = keyOf(member.client, topic)
      this.#owners.set(
        key,
        withLatest(this.#owners.get(key) ?? [], member, (it) => it === member || isGone(it)),
      )
    }
  }

  /** The only fitting lookup, unless its member may be reading already, or the Fetch may be another member's. */
  certain(
    [lookup, ...others]: readonly Lookup[],
    event: ReadEvent,
    use: Use,
    connection: Connection,
  ): Lookup | undefined {
    if (lookup === undefined || others.length > 0) return undefined
    const { otherReaderAt = Number.NEGATIVE_INFINITY } = use
    const mayBeReading = otherReaderAt >= (lookup.member?.servedAt ?? Number.POSITIVE_INFINITY)
    return mayBeReading || this.hasRival(lookup.member, event, use, connection) ? undefined : lookup
  }

  /** Another member with this client id has yet to fetch the partition here, and may do so without a lookup. */
  hasRival(
    member: Member | undefined,
    event: ReadEvent,
    use: Use,
    connection: Connection,
  ): boolean {
    return (this.#owners.get(keyOf(event.client, event.topic)) ?? []).some(
      (it) =>
        it !== member &&
        it.disconnectedAt === undefined &&
        owns(it, event) &&
        !readsElsewhere(it, use, connection) &&
        !use.lookups.some((lookup) => lookup.member === it),
    )
  }

  /** A member that seeks has no lookup that fits. It is still known if nobody else has its client id. */
  onlyUser(
    event: ReadEvent,
    use: Use,
    connection: Connection,
  ): Pick<Reader, 'group' | 'member'> | undefined {
    const member = this.#users.get(event.client)
    if (member === undefined || member === 'others' || member.join?.protocol === 'share')
      return undefined
    const isReader =
      member.connection.isOpen && owns(member, event) && !readsElsewhere(member, use, connection)
    return isReader ? { group: member.group, member } : undefined
  }

  /** The member that is the partition's only consumer with this client id. */
  onlyOwner(event: ReadEvent, { recent }: Use): Member | undefined {
    const owners = this.#owners.get(keyOf(event.client, event.topic)) ?? []
    const [owner, other] = owners.filter((it) => owns(it, event))
    const hasUntied = recent.some((it) => !it.isExtra && !it.member && it.connection.isOpen)
    return other === undefined && !hasUntied ? owner : undefined
  }

  /** A member goes on over an extra connection, or has begun there and goes on over its own. */
  switched(
    event: ClientEventOf<'positioned'>,
    use: Use,
    connection: Connection,
  ): Pick<Reader, 'group' | 'member'> | undefined {
    const member = this.onlyOwner(event, use)
    if (member === undefined || !use.readers.some((it) => it.member === member)) return undefined
    return event.isExtra || !readsElsewhere(member, use, connection)
      ? { group: member.group, member }
      : undefined
  }

  ownerOf(
    event: ClientEventOf<'lookedUp'>,
    group: string,
    connection: Connection,
  ): Member | undefined {
    const isOwner = (member: Member | undefined): boolean =>
      member?.client === event.client && owns(member, event)
    const near = this.#members.lastOn(connection, group)
    return isOwner(near) ? near : this.#members.of(group).findLast(isOwner)
  }
}

function owns({ assignment = [] }: Member, { topic, partition }: Place): boolean {
  return assignment.some((it) => it.topic === topic && it.partitions.includes(partition))
}

function readsElsewhere(member: Member, { readers }: Use, connection: Connection): boolean {
  return readers.some(
    ({ member: own, connection: its, isExtra }) =>
      own === member &&
      !isExtra &&
      its !== connection &&
      its.isOpen &&
      its.broker === connection.broker,
  )
}

/** The lookups that may have led to a Fetch at this offset. Those of members rule out those of other clients. */
export function fittingLookups(use: Use, offset: number, connection: Connection): Lookup[] {
  const fitting = use.lookups.filter(
    (it) =>
      (it.offset < 0 || it.offset === offset) &&
      (it.member === undefined ||
        !(isGone(it.member) || readsElsewhere(it.member, use, connection))),
  )
  const ofMembers = fitting.filter((it) => it.member !== undefined)
  return ofMembers.length > 0 ? ofMembers : fitting
}

/** The reader of a member that goes on at this offset, after a lost connection or at a new leader. */
export function movedReader(
  { readers, otherReaderAt }: Use,
  offset: number,
  connection: Connection,
): Reader | undefined {
  if (otherReaderAt !== undefined) return undefined
  const latest = new Map(readers.map((it) => [it.member, it]))
  const found = [...latest.values()].filter(
    ({ member, position, connection: its, ...place }) =>
      member !== undefined &&
      !isGone(member) &&
      member.disconnectedAt === undefined &&
      owns(member, place) &&
      position === offset &&
      (!its.isOpen || its.broker !== connection.broker),
  )
  return found.length === 1 ? found[0] : undefined
}
