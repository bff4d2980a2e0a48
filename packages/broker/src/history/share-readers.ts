// Follows what the members of share groups read. A ShareFetch names its member, so nothing needs to be inferred.
import type { ClientEventOf, Place } from '@actorlog/actors'
import type { Connection } from './connections.ts'
import { placeOf } from './group-offsets.ts'
import type { Happening, Tell } from './history-event.ts'
import type { LogStarts } from './log-starts.ts'
import type { Members } from './members.ts'
import type { Reader } from './partition-use.ts'
import { keyOf, RecentMap } from './tables.ts'

/** What one member of a share group fetches of one partition. */
export interface ShareReader extends Place {
  readonly group: string
  readonly client: string
  connection: Connection
  /** The number of its member, which outlasts that member: a lock may end after it has left. */
  member: number | undefined
  /** These three are those of its group's start, if its request has led to that start. */
  origin: Reader['origin']
  beganAt: number
  position: number
  /** The history has its start or that of its group, or records that it was sent. */
  hasBegun: boolean
}

type MemberPlace = Place & { readonly group: string; readonly memberId: string }

/** The share consumers of one cluster. A method returns the reader that its event is about. */
export class ShareReaders {
  readonly #tell: Tell
  readonly #members: Members
  readonly #logStarts: LogStarts
  readonly #all: RecentMap<ShareReader>

  constructor(
    tell: Tell,
    members: Members,
    logStarts: LogStarts,
    onLimit: (dropped: ShareReader) => void,
  ) {
    this.#tell = tell
    this.#members = members
    this.#logStarts = logStarts
    this.#all = new RecentMap(onLimit)
  }

  polled(event: MemberPlace & { client: string; at: number }, connection: Connection): ShareReader {
    const { group, client, at } = event
    const key = readerKey(event)
    const reader = this.#all.get(key) ?? {
      ...{ ...placeOf(event), group, client, connection, member: undefined },
      ...{ origin: undefined, beganAt: at, position: -1, hasBegun: false },
    }
    reader.connection = connection
    reader.member ??= this.#members.find(event)?.number
    this.#all.set(key, reader)
    return reader
  }

  /** Undefined if the start means nothing to a member: a new leader or session also loads the stored start. */
  started(event: ClientEventOf<'shareStarted'>): ShareReader | undefined {
    const { at } = event
    const reader = this.#all.get(readerKey(event))
    if (event.origin === 'commit') {
      if (reader?.hasBegun !== false) return undefined
      reader.hasBegun = this.#isGroupReading(event)
      if (reader.hasBegun) return undefined
    }
    const logStart = this.#logStarts.of(event)
    // Records may have been deleted since the start was stored.
    const offset = event.origin === 'commit' ? Math.max(event.offset, logStart) : event.offset
    const firstOffset = event.origin === 'end' || offset > event.offset ? logStart : 0
    const origin = offset > firstOffset ? event.origin : undefined
    const names = { ...this.#namesOf(event), ...placeOf(event) }
    this.#tell({ kind: 'positioned', ...names, offset, origin, isFirst: true })
    if (reader === undefined) return undefined
    return Object.assign(reader, { origin, beganAt: at, position: offset, hasBegun: true })
  }

  sent(
    event: ClientEventOf<'sent'>,
    delivery: NonNullable<ClientEventOf<'sent'>['delivery']>,
    connection: Connection,
  ): ShareReader {
    const { client, from, to } = event
    const reader = this.polled({ ...event, ...delivery }, connection)
    reader.hasBegun = true
    this.#tell({
      kind: 'sent',
      ...{ client, group: delivery.group, member: reader.member, ...placeOf(event) },
      ...{ firstOffset: from, lastOffset: to - 1, afterOffset: from - 1 },
      ...{ isAgain: delivery.count > 1, isRefetch: false, hasAborted: false },
    })
    return reader
  }

  deliveryEnded(event: ClientEventOf<'deliveryEnded'>): void {
    const { outcome, from, to, records, deliveryCount } = event
    const offsets = { ...placeOf(event), firstOffset: from, lastOffset: to - 1, records }
    const fields = { ...this.#namesOf(event), ...offsets }
    if (outcome === 'delivery-limit') this.#tell({ kind: 'archived', ...fields, deliveryCount })
    else if (outcome === 'lock-expired' || outcome === 'session-closed')
      this.#tell({ kind: 'unacknowledged', ...fields, cause: outcome })
    else this.#tell({ kind: 'acknowledged', ...fields, outcome })
  }

  #isGroupReading(place: MemberPlace): boolean {
    return this.#members.of(place.group).some(({ id, disconnectedAt }) => {
      const reader = this.#all.get(readerKey({ ...place, memberId: String(id) }))
      return reader?.hasBegun === true && disconnectedAt === undefined
    })
  }

  /** The history may have begun after the member's last ShareFetch. */
  #namesOf(event: MemberPlace): Pick<Happening, 'client' | 'member'> & { group: string } {
    const reader = this.#all.get(readerKey(event))
    const member = this.#members.find(event)
    return {
      client: reader?.client ?? member?.client,
      member: reader?.member ?? member?.number,
      group: event.group,
    }
  }
}

function readerKey({ group, memberId, topicId, partition }: MemberPlace): string {
  return keyOf(group, memberId, topicId, partition)
}
