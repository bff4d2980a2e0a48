// Adds up the events of one span for its counts and facts. The history drops old events, and these totals do not, so
// the facts of a long run are as good as those of a short run.
import type { ClientEvent, ClientEventOf, ConnectionEvent } from '@actorlog/actors'
import { errorCodes, errorOf } from '@actorlog/protocol'
import type {
  Activity,
  Closing,
  EarlyRemoval,
  GroupMember,
  Inquiry,
  KnownTopic,
  MissedPartition,
  Refusal,
  Seeker,
  Success,
} from './activity.ts'
import type { Clients, Parties } from './clients.ts'
import type { Connection } from './connections.ts'
import { closingCauseOf } from './event-runs.ts'
import type { HistoryEvent } from './history-event.ts'
import type { Member } from './members.ts'
import { RecordTotals } from './record-totals.ts'
import { keyOf, Names, RecentMap, Table } from './tables.ts'
import type { Correction } from './topics.ts'

const GROUP_IS_GONE: ReadonlySet<number> = new Set([
  errorCodes.UNKNOWN_MEMBER_ID,
  errorCodes.GROUP_ID_NOT_FOUND,
])

/** Of a whole run, or since one mark. */
export class Totals {
  readonly #mark: number
  readonly #ignored: ReadonlySet<string>
  readonly #known: Clients
  readonly #records = new RecordTotals()
  readonly #tables = {
    clients: new Names(),
    groups: new Names(),
    topics: new Names(),
    deletedTopics: new Names(),
    committedTopics: new Names(),
    otherWrites: new Names(),
    topicAskers: new Names(),
    knownTopics: new Table<KnownTopic>(),
    autoCreations: new Table<Activity['autoCreations'][number]>(),
    earlyRemovals: new Table<EarlyRemoval>(),
    listers: new Table<Connection, Connection>(),
    lookups: new Table<Inquiry>(),
    missedPartitions: new Table<MissedPartition>(),
    seekers: new Table<Seeker>(),
    members: new Table<Member, Member>(),
    refusals: new Table<Refusal>(),
    successes: new Table<Success>(),
    closings: new Table<Closing>(),
  }
  /** These only add a name to a fact, so their limit leaves no gap. */
  readonly #metadataRequests = new RecentMap<Inquiry>()
  /** By the key of a refusal: the only connection that Metadata has told that its topic is missing. */
  readonly #missedOn = new RecentMap<Connection | 'several'>()
  #gap: Activity['gap']

  /** It begins with what lasts beyond a mark: the topics, the open connections, and the members of groups. */
  constructor(mark: number, ignored: ReadonlySet<string>, known: Clients) {
    this.#mark = mark
    this.#ignored = ignored
    this.#known = known
    const { members, listers } = this.#tables
    for (const topic of known.topics.names) this.#exists(topic, 0)
    for (const it of known.members.all) if (!ignored.has(it.client)) members.add(it, it)
    for (const it of known.connections.open) if (it.listedAt !== undefined) listers.add(it, it)
  }

  apply(event: ClientEvent, parties: Parties): void {
    const { connection, member, shareReader, reader = shareReader } = parties
    if (event.type === 'topicsFound') for (const { topic } of event.topics) this.#exists(topic, 0)
    else if (event.type === 'transactionEnded') this.#records.transactionEnded(event)
    else if (event.type === 'deadLettered' && event.failure === undefined)
      this.#tables.otherWrites.note(event.deadLetterTopicId ?? '')
    else if (event.type === 'shareStarted' && shareReader && !this.#ignored.has(shareReader.client))
      this.#records.shareStarted(shareReader, this.#isEarlier(shareReader.connection))
    if (!('connection' in event) || connection === undefined) return
    if (this.#ignored.has(event.client)) {
      if (event.type === 'wrote') this.#tables.otherWrites.note(event.topicId)
      return
    }
    if (member !== undefined && event.type !== 'left') {
      this.#tables.members.add(member, member)
      if (event.type === 'joining' || member.join?.protocol !== 'classic')
        this.#tables.groups.note(member.group)
    }
    const isOfFetch =
      event.type === 'positioned' ||
      event.type === 'polled' ||
      event.type === 'sharePolled' ||
      event.type === 'sent'
    if (isOfFetch && reader !== undefined) {
      this.#tables.topics.note(event.topic)
      this.#records.fetched(event, reader, this.#isEarlier(connection))
    } else this.#ofClient(event, connection)
  }

  /** Takes what the history has made of an event. */
  told(event: HistoryEvent): void {
    const { client, timestamp: at } = event
    const { autoCreations, earlyRemovals, closings } = this.#tables
    const isOfClient = client !== undefined && !this.#ignored.has(client)
    if (event.kind === 'topic-created') {
      const { topic, topicId, isAutoCreated, isAgain } = event
      this.#exists(topic, at)
      if (isAutoCreated && isOfClient)
        autoCreations.add(topic, { client, topic, topicId, isAgain, at })
    } else if (event.kind === 'records-deleted') {
      const { topic, cause, lastOffset, isEarly } = event
      if (cause !== 'compaction') this.#records.startsAt(event, lastOffset + 1, cause === 'request')
      if (isEarly && cause !== 'request')
        earlyRemovals.add(keyOf(cause, topic), { cause, topic, at })
    } else if (event.kind === 'removed' && event.cause === 'disconnected' && isOfClient) {
      const { cause, group } = event
      earlyRemovals.add(keyOf(cause, group, client), { cause, group, client, at })
    } else if (event.kind === 'sent') {
      if ((event.isAgain || event.isRefetch) && isOfClient) this.#records.sentAgain(event)
    } else if (event.kind === 'acknowledged') {
      if (event.outcome === 'rejected' && isOfClient) this.#records.archived(event, 'rejected')
    } else if (event.kind === 'archived') {
      if (isOfClient) this.#records.archived(event, 'delivery-limit')
    } else if (event.kind === 'connection-closed' && (isOfClient || client === undefined)) {
      const { fault, reason } = event
      const key = keyOf(client, closingCauseOf(event))
      const closing =
        closings.get(key) ?? closings.add(key, { client, fault, reason, times: 0, lastAt: 0 })
      closing.times += 1
      closing.lastAt = at
    } else if (event.kind === 'gap' && event.cause !== 'limit')
      this.#gap = event.cause === 'overflow' ? 'limit' : (this.#gap ?? 'broker-down')
  }

  correct({ kind, topic }: Correction): void {
    if (kind === 'topic-created') this.#tables.autoCreations.delete(topic)
  }

  /** Later events do not change the result. */
  read(readAt: number): Activity {
    const [tables, records] = [this.#tables, this.#records]
    const isTruncated = [records, ...Object.values(tables)].some((it) => it.isTruncated)
    const copies = <Entry>(table: { values(): Entry[] }): Entry[] =>
      table.values().map((it) => ({ ...it }))
    return {
      mark: this.#mark,
      readAt,
      gap: isTruncated ? 'limit' : this.#gap,
      records: records.records,
      clients: tables.clients.values(),
      topics: tables.topics.values(),
      groups: tables.groups.values(),
      knownTopics: tables.knownTopics.values(),
      deletedTopics: tables.deletedTopics.values(),
      committedTopics: tables.committedTopics.values(),
      existingTopics: this.#known.topics.names,
      autoCreations: tables.autoCreations.values(),
      earlyRemovals: tables.earlyRemovals.values(),
      otherWrites: tables.otherWrites.values(),
      writings: copies(records.writings),
      // Anybody may look up the offsets of a group that nobody uses.
      readings: records.readings
        .values()
        .map((it) =>
          it.group === undefined || tables.groups.get(it.group) !== undefined
            ? { ...it }
            : { ...it, group: undefined, origin: it.origin === 'end' ? 'end' : undefined },
        ),
      repeats: records.repeats.values(),
      archivings: records.archivings.values(),
      lookups: tables.lookups.values(),
      missedPartitions: tables.missedPartitions
        .values()
        .filter((it) => !this.#known.topics.hasPartition(it)),
      metadataRequests: [...this.#metadataRequests.values()],
      topicAskers: tables.topicAskers.values(),
      logStarts: copies(records.logStarts),
      transactions: copies(records.transactions),
      // Producers and admin clients list the topics too, and may share their client id with a consumer.
      listings: tables.listers
        .values()
        .flatMap(({ client, listedAt: at = 0, hasWritten }) =>
          hasWritten ? [] : [{ client, at }],
        ),
      seekers: tables.seekers.values(),
      members: tables.members.values().flatMap((it) => this.#shown(it)),
      departures: this.#known.members.departures,
      refusals: copies(tables.refusals),
      successes: tables.successes.values(),
      closings: copies(tables.closings),
    }
  }

  #ofClient(event: ConnectionEvent, connection: Connection): void {
    const tables = this.#tables
    const { client } = event
    switch (event.type) {
      case 'asked':
        return tables.clients.note(client)
      case 'served': {
        const key = `${event.api} ${client}`
        const lastAt = Math.max(event.lastAt, tables.successes.get(key)?.lastAt ?? 0)
        return void tables.successes.add(key, { client, api: event.api, lastAt })
      }
      case 'refused':
        return this.#refused(event, connection)
      case 'wrote':
        tables.topics.note(event.topic)
        return this.#records.wrote(event)
      case 'committed':
        tables.committedTopics.note(event.topic)
        return tables.groups.note(event.group)
      case 'askedForTopics':
        if (event.topics === undefined && !connection.hasWritten)
          tables.listers.add(connection, connection)
        if (event.topics?.length) tables.topicAskers.note(client)
        for (const topic of this.#isEarlier(connection) ? [] : (event.topics ?? []))
          this.#metadataRequests.set(keyOf(client, topic), { client, topic })
        return
      case 'lookedUp': {
        const { topic } = event
        // A consumer asks for its group's commit, and then for an offset of the log.
        const before = tables.lookups.get(topic)
        const group = event.group ?? (before?.client === client ? before.group : undefined)
        return void tables.lookups.add(topic, { client, topic, group })
      }
      case 'missedPartition':
        return this.#isEarlier(connection) ? undefined : this.#missed(event)
      case 'topicOrdered':
        if (event.isConfirmed && event.order === 'create') this.#created(event, connection)
        if (event.isConfirmed && event.order === 'delete') tables.deletedTopics.note(event.topic)
        return
      case 'soughtGroup':
        if (!this.#isEarlier(connection))
          tables.seekers.add(keyOf(client, event.group), { client, group: event.group })
        return
      default:
        return
    }
  }

  #missed(event: ClientEventOf<'missedPartition'>): void {
    const { client, topic, topicId, partition, partitionCount, lastAt: at } = event
    const { missedPartitions } = this.#tables
    const key = keyOf(client, topicId)
    // Only the question for a commit names the group.
    const group = event.group ?? missedPartitions.get(key)?.group
    missedPartitions.add(key, { client, group, topic, topicId, partition, partitionCount, at })
  }

  #refused(event: ClientEventOf<'refused'>, connection: Connection): void {
    const { client, api, errorCode, reason, topic, group, transactionalId, memberId } = event
    const { refusals, groups } = this.#tables
    if (group !== undefined && /(OffsetCommit|GroupHeartbeat)$/.test(api)) groups.note(group)
    if (this.#isLeftOver(event, connection)) return
    const key = keyOf(client, api, errorCode, topic, group, transactionalId)
    if (key === missKeyOf(client, topic)) {
      const isOnly = (this.#missedOn.get(key) ?? connection) === connection
      this.#missedOn.set(key, isOnly ? connection : 'several')
    }
    const subject = { topic, group, transactionalId }
    const refusal =
      refusals.get(key) ??
      refusals.add(key, { client, api, errorCode, reason, ...subject, times: 0, lastAt: 0 })
    refusal.times += event.times
    if (event.lastAt >= refusal.lastAt) refusal.reason = reason
    refusal.lastAt = Math.max(refusal.lastAt, event.lastAt)
    refusal.removal = this.#known.members.removalOf(group, memberId)
  }

  /** A connection that creates the topic has only looked whether it exists. A consumer may share its client id. */
  #created({ client, topic }: ClientEventOf<'topicOrdered'>, connection: Connection): void {
    const key = missKeyOf(client, topic)
    if (this.#missedOn.get(key) === connection) this.#tables.refusals.delete(key)
    this.#tables.topics.note(topic)
  }

  /** What a client from before the mark meets only because its topics and its group are gone. */
  #isLeftOver(
    { api, errorCode, topic = '' }: ClientEventOf<'refused'>,
    connection: Connection,
  ): boolean {
    if (this.#isEarlier(connection))
      return errorOf(errorCode).retriable || GROUP_IS_GONE.has(errorCode)
    return api === 'Metadata' && (connection.topics?.get(topic) ?? this.#mark) < this.#mark
  }

  #isEarlier({ consumesSince = this.#mark }: Connection): boolean {
    return consumesSince < this.#mark
  }

  #exists(topic: string, firstAt: number): void {
    const { knownTopics } = this.#tables
    if (knownTopics.get(topic) === undefined) knownTopics.add(topic, { topic, firstAt })
  }

  /** The topics of a streams group are not known. The members of a share group take no partition from each other. */
  #shown(member: Member): GroupMember[] {
    const { connection: _, join, isRefused, since, ...fields } = member
    const { group, client, leftAt, removedAt, disconnectedAt } = member
    const isConsumer =
      join === undefined || join.protocol === 'classic' || join.protocol === 'consumer'
    const { subscription, topics } = member
    const ofShare = join?.protocol === 'share' && { subscription, ...(topics && { topics }) }
    const shown = isConsumer
      ? fields
      : { group, client, leftAt, removedAt, disconnectedAt, ...ofShare }
    return isRefused ? [] : [{ ...shown, isEarlier: since < this.#mark }]
  }
}

/** The key of the refusals that say that a topic is missing. */
function missKeyOf(client: string, topic: string | undefined): string {
  const errorCode = errorCodes.UNKNOWN_TOPIC_OR_PARTITION
  return keyOf(client, 'Metadata', errorCode, topic, undefined, undefined)
}
