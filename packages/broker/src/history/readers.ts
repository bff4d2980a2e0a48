// Follows who reads each partition, and from where. A Fetch does not name the reason for its offset. But the same
// client has asked for a group's committed offset, or for the end, just before.
import { type ClientEventOf, type Place, withoutMarkers } from '@actorlog/actors'
import type { Connection } from './connections.ts'
import { Deliveries, type Delivery } from './deliveries.ts'
import { type GroupOffsets, placeOf } from './group-offsets.ts'
import type { Happening, Tell } from './history-event.ts'
import type { LogStarts } from './log-starts.ts'
import { isGone, type Members } from './members.ts'
import { OffsetRanges } from './offset-ranges.ts'
import { Overlaps } from './overlaps.ts'
import { type Lookup, type ReadEvent, type Reader, type Use, withLatest } from './partition-use.ts'
import { fittingLookups, movedReader, ReaderAttribution } from './reader-attribution.ts'
import { keyOf, RecentMap } from './tables.ts'

/** The readers of one cluster. A method returns the reader that its event is about. */
export class Readers {
  readonly attribution: ReaderAttribution
  readonly #tell: Tell
  readonly #offsets: GroupOffsets
  readonly #logStarts: LogStarts
  readonly #topicsWithMarkers = new RecentMap<true>()
  readonly #uses: RecentMap<Use>
  readonly #byConnection = new WeakMap<Connection, RecentMap<Reader>>()

  constructor(
    tell: Tell,
    members: Members,
    offsets: GroupOffsets,
    logStarts: LogStarts,
    onLimit: (dropped: { readonly topicId: string }) => void,
  ) {
    this.attribution = new ReaderAttribution(members)
    this.#tell = tell
    this.#offsets = offsets
    this.#logStarts = logStarts
    this.#uses = new RecentMap<Use>(onLimit)
  }

  wrote({ client, topicId, transactionalId }: ClientEventOf<'wrote'>): void {
    this.attribution.usedBy(client, 'others')
    if (transactionalId !== undefined) this.#topicsWithMarkers.set(topicId, true)
  }

  lookedUp(event: ClientEventOf<'lookedUp'>, connection: Connection): void {
    const { group, offset, at } = event
    // Nobody can miss a record by beginning at offset 0.
    if (group === undefined && (event.query !== 'end' || offset <= 0)) return
    const use = this.#useOf(event)
    if (group === undefined) {
      use.ends = withLatest(use.ends, { offset, at }, (it) => it.offset === offset)
      return
    }
    const member = this.attribution.ownerOf(event, group, connection)
    const isReplaced = (it: Lookup): boolean => it.group === group
    use.lookups = withLatest(use.lookups, { group, member, offset, at }, isReplaced)
    if (offset >= 0) this.#offsets.of(group, event).committed ??= offset
  }

  positioned(event: ClientEventOf<'positioned'>, connection: Connection): Reader {
    const { client, offset, at } = event
    const use = this.#useOf(event)
    const known = this.#find(event, connection)
    const fitting = fittingLookups(use, offset, connection)
    if (
      known !== undefined &&
      fitting.every((it) => it.member === known.member) &&
      isUnmovedOnce(known, event)
    ) {
      known.routine = { from: offset, to: known.position }
      known.hadRoutine = true
      known.position = offset
      return known
    }
    const hasExtra = event.isExtra || use.recent.some((it) => it.isExtra && it.connection.isOpen)
    const isSwitch = hasExtra && this.#mayFollow(event, use)
    const own = fitting.find((it) => it.group === known?.group)
    const lookup = own ?? this.attribution.certain(fitting, event, use, connection)
    const isCommitted = (own ? [own] : fitting).some((it) => it.offset >= 0)
    const isAtStart = offset <= this.#logStarts.of(event)
    // A consumer that has looked at the end may as well have read up to there, on its other connection.
    const hasRead = isSwitch && fitting.length === 0 && (known !== undefined || event.isExtra)
    const end =
      isCommitted || isAtStart || hasRead ? undefined : use.ends.find((it) => it.offset === offset)
    // If this Fetch may follow either a commit or the end, so may the next.
    use.ends = use.ends.filter((it) => (lookup === undefined ? it.offset !== offset : it !== end))
    const goesOn = known !== undefined && known.member?.leftAt === undefined
    // Members also look up the end, for their lag. So a lookup of the end suggests a new consumer only on a connection
    // that already has a reader without a member.
    const mayBeNew = fitting.length > 0 || (end !== undefined && this.#hasUnknownReader(connection))
    const earlier = goesOn || mayBeNew ? undefined : movedReader(use, offset, connection)
    const moved =
      earlier && !this.attribution.hasRival(earlier.member, event, use, connection)
        ? earlier
        : undefined
    const isFromEnd = end !== undefined && moved === undefined
    const origin =
      lookup !== undefined && lookup.offset > 0 ? 'commit' : isFromEnd ? 'end' : undefined
    const source =
      lookup ??
      moved ??
      (hasExtra && !goesOn && fitting.length === 0
        ? this.attribution.switched(event, use, connection)
        : undefined) ??
      (goesOn || fitting.length > 0 ? undefined : this.attribution.onlyUser(event, use, connection))
    const reader = goesOn
      ? known
      : this.#add(event, connection, { origin, beganAt: lookup?.at ?? (isFromEnd ? end.at : at) })
    const isBack = goesOn && offset <= reader.position
    // Another connection may have got the offsets between.
    const passed = { from: goesOn ? reader.position : offset - 1, to: offset }
    const mayContinue = hasExtra ? isSwitch : use.sent.hasAnyOf(passed)
    reader.routine = isBack ? { from: offset, to: offset } : undefined
    reader.position = offset
    use.position = offset
    if (!goesOn || own !== undefined) {
      reader.group = source?.group
      reader.member = source?.member
      if (reader.member === undefined && !reader.isExtra) {
        use.otherReaderAt = at
        this.attribution.usedBy(client, 'others')
      }
      use.lookups = use.lookups.filter((it) => (own ? it !== own : !fitting.includes(it)))
    } else if (
      !reader.isExtra &&
      reader.member !== undefined &&
      fitting.some((it) => it.member !== undefined)
    ) {
      reader.isShared = true
    }
    // The other lines show where a member begins at the beginning, and where a consumer goes back.
    const isObvious = isBack || moved !== undefined || (offset === 0 && reader.member !== undefined)
    if (reader.isExtra) this.#tieExtra(reader, event)
    if (this.#hasGoneBack(reader, use, at)) use.overlaps.reset()
    const names = { ...this.#namesOf(reader, client), ...placeOf(event) }
    const isUnproven = goesOn
      ? mayContinue || names.group === undefined
      : mayContinue && fitting.length === 0
    if (origin === 'end' || !(isObvious || (isUnproven && origin === undefined)))
      this.#tell({ kind: 'positioned', ...names, offset, origin, isFirst: !goesOn })
    return reader
  }

  polled(event: ClientEventOf<'polled'>, connection: Connection): Reader {
    const reader = this.#continued(event, connection)
    const { client, heldBackAt: offset } = event
    if (offset >= 0 && offset !== reader.heldBackAt)
      this.#tell({ kind: 'held-back', ...this.#namesOf(reader, client), ...placeOf(event), offset })
    reader.heldBackAt = offset
    // After a rebalance, a member may go on where it was. Its lookup must not wait for the Fetch of another consumer.
    const { member, position } = reader
    if (member !== undefined) {
      const use = this.#useOf(event)
      use.lookups = use.lookups.filter(
        (it) => it.member !== member || (it.offset >= 0 && it.offset !== position),
      )
    }
    return reader
  }

  belowMinimum(event: ClientEventOf<'belowMinimum'>, connection: Connection): void {
    const { client, offset, bytes, minBytes, maxWaitMs } = event
    const reader = this.#continued(event, connection)
    // No event would end the wait for a response that the history leaves out.
    if (offset < (reader.routine?.to ?? 0)) return
    const names = { ...this.#namesOf(reader, client), ...placeOf(event) }
    this.#tell({ kind: 'below-minimum', ...names, offset, bytes, minBytes, maxWaitMs })
  }

  sent(event: ClientEventOf<'sent'>, connection: Connection): Reader {
    const { client, from, hasAborted } = event
    const reader = this.#continued(event, connection)
    let afterOffset = (reader.position >= 0 ? reader.position : from) - 1
    const names = this.#namesOf(reader, client)
    const parts = this.#noteSent(reader, event, names.group !== undefined)
    // The offsets before the first part have their line already.
    if (parts[0] !== undefined && parts[0].from > from) afterOffset = parts[0].from - 1
    for (const whole of parts) {
      const part = { ...whole, ...withoutMarkers(whole, new Set(event.markers)) }
      if (part.from >= part.to) continue
      if ((part.isRefetch || part.isAgain) && part.to <= (reader.routine?.to ?? 0)) {
        afterOffset = part.to - 1
        continue
      }
      const offsets = { ...placeOf(event), firstOffset: part.from, lastOffset: part.to - 1 }
      this.#tell({
        kind: 'sent',
        ...names,
        ...offsets,
        isAgain: part.isAgain,
        isRefetch: part.isRefetch,
        hasAborted,
        isReadUncommitted: event.isReadUncommitted,
        afterOffset,
      })
      afterOffset = offsets.lastOffset
    }
    return reader
  }

  disconnected(connection: Connection): void {
    this.#byConnection.delete(connection)
  }

  #noteSent(reader: Reader, event: ClientEventOf<'sent'>, isOfGroup: boolean): Delivery[] {
    const { group, member, position, isShared, connection } = reader
    const { from, to } = event
    // No record lies between the position and the first that was sent, so transactions leave no holes in the ranges.
    const range = { from: position < 0 ? from : Math.min(position, from), to }
    const use = this.#useOf(event)
    use.sent.add(range)
    use.position = to
    reader.previousPosition = position
    reader.position = to
    if (member !== undefined) member.sentAt = event.lastAt
    const ofGroup =
      group === undefined || isShared ? undefined : this.#offsets.of(group, reader).sent
    const parts = isShared
      ? [{ from, to, isAgain: false, isRefetch: false }]
      : ((isOfGroup && ofGroup) || reader.sent).split({ from, to }, event.at)
    reader.sent.add(range)
    ofGroup?.add(range, member ?? connection)
    // Members of several groups get the same offsets, so each can only be compared with itself.
    const isOneOfSeveral =
      member !== undefined && reader.hasPeer && this.attribution.onlyOwner(event, use) !== member
    const fresh = isOneOfSeveral
      ? parts.filter((it) => !it.isRefetch)
      : use.overlaps.add(parts, range.from, member)
    return hasTwoLanes(use) ? fresh : parts
  }

  /** Anybody may look up a group's offsets. A client reads for the group if it is a member, or commits for it. */
  #namesOf(
    reader: Reader,
    client: string,
  ): Pick<Happening, 'client' | 'group' | 'member' | 'connection'> {
    const { group, member, isShared, hasPeer, connection } = reader
    if (group !== undefined && !isShared) {
      if (member !== undefined) return { client, group, member: member.number }
      if (this.#offsets.of(group, reader).committedBy === client) return { client, group }
    }
    return hasPeer && !hasTwoLanes(this.#useOf({ ...placeOf(reader), client }))
      ? { client, connection: connection.id }
      : { client }
  }

  /** A consumer that has joined again may go on where it was, and then no event says that it has begun. */
  #continued(event: ReadEvent, connection: Connection): Reader {
    const reader = this.#find(event, connection)
    if (reader === undefined)
      return this.#add(event, connection, { origin: undefined, beganAt: event.at })
    if (reader.isExtra) this.#tieExtra(reader, event)
    const { member, group } = reader
    if (member === undefined || !isGone(member)) return reader
    const use = this.#useOf(event)
    const next = use.lookups.find(
      (it) => it.group === group && it.member?.connection === member.connection,
    )
    reader.member = next?.member ?? member
    return reader
  }

  /** No overlap of two fetches explains the reader's new position. */
  #hasGoneBack(reader: Reader, { overlaps }: Use, at: number): boolean {
    const { group, position, isExtra, hasPeer } = reader
    if (group !== undefined && position < this.#offsets.of(group, reader).sent.committedAt(at))
      return true
    return !isExtra && !hasPeer && position < overlaps.asked
  }

  /** Whether the client may have come to this offset without passing a record. */
  #mayFollow({ offset, topicId }: ClientEventOf<'positioned'>, { position, sent }: Use): boolean {
    if (position < 0) return false
    return (
      offset <= position ||
      sent.hasAnyOf({ from: offset - 1, to: offset }) ||
      this.#topicsWithMarkers.has(topicId)
    )
  }

  /** Each Fetch on an extra connection may be for another consumer. */
  #tieExtra(reader: Reader, event: ReadEvent): void {
    const use = this.#useOf(event)
    const member = this.attribution.onlyOwner(event, use)
    if ((member ?? reader.member) !== undefined) reader.group = member?.group
    reader.member = member
    reader.isShared = member === undefined && use.recent.length > 1
  }

  /** Whether the connection reads a partition, but not for a known member. */
  #hasUnknownReader(connection: Connection): boolean {
    const readers = this.#byConnection.get(connection)?.values()
    return readers?.some(({ member }) => member === undefined) === true
  }

  #find({ topicId, partition }: Place, connection: Connection): Reader | undefined {
    return this.#byConnection.get(connection)?.get(`${topicId} ${partition}`)
  }

  #add(
    event: ReadEvent,
    connection: Connection,
    start: Pick<Reader, 'origin' | 'beganAt'>,
  ): Reader {
    const reader: Reader = {
      connection,
      ...placeOf(event),
      ...start,
      group: undefined,
      member: undefined,
      isShared: false,
      maxWaitMs: event.type === 'positioned' ? event.maxWaitMs : 0,
      position: -1,
      heldBackAt: -1,
      sent: new Deliveries(),
      isExtra: event.type === 'positioned' && event.isExtra,
      hasPeer: false,
    }
    const readers = this.#byConnection.get(connection) ?? new RecentMap<Reader>()
    this.#byConnection.set(connection, readers.set(`${event.topicId} ${event.partition}`, reader))
    const use = this.#useOf(event)
    if (!reader.isExtra && use.recent.some((it) => !it.isExtra)) use.overlaps.reset()
    use.recent = withLatest(
      use.recent,
      reader,
      (it) => !it.connection.isOpen || it.connection === connection,
    )
    const peers = use.recent.filter(
      (it) => !it.isExtra && it.connection.broker === connection.broker,
    )
    if (peers.length > 1) for (const peer of peers) peer.hasPeer = true
    use.readers = withLatest(
      use.readers,
      reader,
      (it) => it.member === undefined || isGone(it.member),
    )
    return reader
  }

  #useOf({ topicId, partition, client }: Place & { readonly client: string }): Use {
    const key = keyOf(topicId, partition, client)
    const use = this.#uses.get(key) ?? {
      topicId,
      lookups: [],
      ends: [],
      readers: [],
      recent: [],
      overlaps: new Overlaps(),
      sent: new OffsetRanges(),
      position: -1,
    }
    this.#uses.set(key, use)
    return use
  }
}

/**
 * With the consumer or streams protocol, Java's client may send its next Fetch before it has moved its position, and
 * then drops the response. If that response had further records, it comes back for those. A retry after a handler's
 * error looks the same, so only a reader's first repeat counts as that race.
 */
function isUnmovedOnce(
  { routine, position, previousPosition, member, hadRoutine, isExtra }: Reader,
  { offset, isUnmoved }: ClientEventOf<'positioned'>,
): boolean {
  const protocol = member?.join?.protocol
  if ((protocol !== 'consumer' && protocol !== 'streams') || isExtra || offset >= position)
    return false
  if (offset === routine?.from) return false
  return (isUnmoved && !hadRoutine) || (offset === routine?.to && previousPosition === routine.from)
}

/** The client reads the partition both on an extra connection and on a usual connection. */
function hasTwoLanes({ recent }: Use): boolean {
  return recent.some((it) => it.isExtra && it.connection.isOpen) && recent.some((it) => !it.isExtra)
}
