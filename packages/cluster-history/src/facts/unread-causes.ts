// Finds out why records reached no consumer, from what consumers have asked the brokers, and what they have not.
import type { Activity } from '@actorlog/broker'
import { errorCodes, errorOf } from '@actorlog/protocol'
import { type Explanation, groupBy, keyOf, largest, type UnreadCause } from './fact.ts'
import { JOINING_API, OUTSIDER_APIS } from './group-apis.ts'
import { goneAtOf } from './member-facts.ts'

type Start = Activity['readings'][number]
type Writing = Activity['writings'][number]
type GroupMember = Activity['members'][number]
type Seeker = Activity['seekers'][number]

/** What one client has written to the partitions of one topic, where some of it is unread. */
export interface Unread {
  readonly writings: readonly [Writing, ...Writing[]]
  /** Whether a writing has unread records below an offset. */
  readonly hasBelow: (writing: Writing, offset: number) => boolean
}

/** Every client sends these when it connects. */
const CONNECTING_APIS: ReadonlySet<string> = new Set([
  'ApiVersions',
  'SaslHandshake',
  'SaslAuthenticate',
  'Metadata',
  'GetTelemetrySubscriptions',
])

/** The consumers of all brokers, arranged for questions about one topic. */
export class UnreadCauses {
  readonly #starts: ReadonlyMap<string, readonly Start[]>
  readonly #logStarts: ReadonlyMap<string, Activity['logStarts']>
  readonly #createdAt: ReadonlyMap<string, number>
  readonly #committedTopics: ReadonlySet<string>
  /** The next seven by topic. */
  readonly #subscribers: ReadonlyMap<string, readonly GroupMember[]>
  readonly #owners: ReadonlyMap<string, readonly GroupMember[]>
  readonly #departures: ReadonlyMap<string, Activity['departures']>
  readonly #misses: ReadonlyMap<string, Activity['refusals']>
  readonly #missedPartitions: ReadonlyMap<string, Activity['missedPartitions']>
  readonly #lookups: ReadonlyMap<string, Activity['lookups']>
  /** Without those of clients that write or create topics. */
  readonly #metadataRequests: ReadonlyMap<string, Activity['metadataRequests']>
  /** By client id: its last member, or the group that it has sought. */
  readonly #consumers: ReadonlyMap<string, Seeker>
  /** The consumers that have listed all topics, from the last to the first, and only if earlier than all later ones. */
  readonly #listers: { readonly consumer: Seeker; readonly at: number }[] = []
  /** A member whose subscription is too long, or whose join the brokers have not seen, may have any topic. */
  readonly #areSubscriptionsKnown: boolean
  readonly #withPattern: GroupMember | undefined
  readonly #withoutTopics: GroupMember | undefined
  /** The last client that has looked for a group that nobody has used, and has done nothing else with it. */
  readonly #seeker: Seeker | undefined
  /** The last client whose every request to join a group was refused. */
  readonly #refusedJoiner: Seeker | undefined
  /** A client whose connection was closed, or that was refused a coordinator, may have come for any topic. */
  readonly #hasUnknownClient: boolean
  /** The last client that has only connected, as a consumer has if its first poll was too short. */
  readonly #idleClient: string | undefined

  constructor(activity: Activity) {
    const { readings, members } = activity
    this.#starts = groupBy(readings, (it) => [it.topic])
    this.#logStarts = groupBy(activity.logStarts, (it) => [it.topicId, it.partition])
    this.#createdAt = new Map(activity.knownTopics.map((it) => [it.topic, it.firstAt]))
    this.#committedTopics = new Set(activity.committedTopics)
    this.#subscribers = byTopic(members, (it) => it.subscription)
    this.#owners = byTopic(members, (it) => it.topics)
    this.#departures = byTopic(activity.departures, (it) => it.topics)
    this.#misses = byTopic(activity.refusals, ({ api, errorCode, topic = '' }) =>
      api === 'Metadata' && errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION ? [topic] : [],
    )
    this.#missedPartitions = byTopic(activity.missedPartitions, (it) => [it.topic])
    const refusedLookups = activity.refusals.flatMap(({ api, client, group, topic }) =>
      topic && (api === 'ListOffsets' || api === 'OffsetFetch') ? { client, group, topic } : [],
    )
    this.#lookups = byTopic([...refusedLookups, ...activity.lookups], (it) => [it.topic])
    const writers = new Set([
      ...activity.writings.map((it) => it.client),
      ...activity.successes.flatMap((it) => (it.api === 'CreateTopics' ? it.client : [])),
    ])
    this.#metadataRequests = byTopic(activity.metadataRequests, (it) =>
      writers.has(it.client) ? [] : [it.topic],
    )
    const seekers = wouldBeMembers(activity)
    const consumers = [...members, ...seekers]
    this.#consumers = new Map(consumers.map((it) => [it.client, it]))
    const listings = activity.listings.toSorted((a, b) => a.at - b.at)
    const listedAt = new Map(listings.map((it) => [it.client, it.at]))
    for (const consumer of consumers.toReversed()) {
      const at = listedAt.get(consumer.client)
      if (at !== undefined && at < (this.#listers.at(-1)?.at ?? Number.POSITIVE_INFINITY))
        this.#listers.push({ consumer, at })
    }
    this.#areSubscriptionsKnown = members.every((it) => it.subscription !== undefined)
    this.#withPattern = members.findLast((it) => it.pattern !== undefined)
    this.#withoutTopics = members.findLast((it) => it.subscription?.length === 0)
    this.#seeker = seekers.at(-1)
    const joined = new Set(members.map((it) => keyOf(it.client, it.group)))
    this.#refusedJoiner = activity.refusals
      .flatMap(({ api, client, group }) =>
        JOINING_API.test(api) && group ? { client, group } : [],
      )
      .findLast((it) => !joined.has(keyOf(it.client, it.group)))
    this.#hasUnknownClient =
      activity.closings.length > 0 || activity.refusals.some(isCoordinatorDenied)
    const askers = new Set(activity.topicAskers)
    const active = new Set(
      [
        ...activity.successes.filter((it) => !CONNECTING_APIS.has(it.api)),
        ...activity.refusals,
        ...activity.writings,
        ...activity.seekers,
        ...readings,
        ...members,
      ].map((it) => it.client),
    )
    this.#idleClient = activity.clients.findLast((it) => !active.has(it) && !askers.has(it))
  }

  /** Undefined if the brokers cannot tell. */
  explain(unread: Unread): Explanation | undefined {
    const [{ topic, topicId }] = unread.writings
    const ofName = this.#starts.get(keyOf(topic)) ?? []
    const starts = ofName.filter((it) => it.topicId === topicId)
    const found = this.#deletion(unread) ?? this.#waitingMember(topic, starts)
    if (found !== undefined) return found
    const misser = this.#missedPartitions.get(topic)?.findLast((it) => it.topicId === topicId)
    if (misser !== undefined && starts.length === 0) return about('missing-partition', misser)
    if (starts.length > 0) return whyNotFetched(unread, starts, this.#owners.get(topic) ?? [])
    const wroteAt = largest(unread.writings, (it) => it.lastAt)
    const ofNextLife = ofName.find((it) => it.firstAt >= wroteAt)
    return ofNextLife ? about('topic-deleted', ofNextLife) : this.#whyNobodyFetched(topic)
  }

  /** The first offset that the partition still has, if records were deleted. */
  logStartOf({ topicId, partition }: Writing | Start): number {
    return largest(this.#logStarts.get(keyOf(topicId, partition)) ?? [], (it) => it.offset)
  }

  #deletion({ writings, hasBelow }: Unread): Explanation | undefined {
    for (const writing of writings) {
      if (!hasBelow(writing, this.logStartOf(writing))) continue
      const starts = this.#logStarts.get(keyOf(writing.topicId, writing.partition)) ?? []
      const requestedOffset = largest(starts, (it) => it.requestedOffset)
      return { cause: hasBelow(writing, requestedOffset) ? 'delete-records' : 'retention' }
    }
    return undefined
  }

  /** A member that wanted the topic and did not get it, after the last fetch of any other consumer. */
  #waitingMember(topic: string, starts: readonly Start[]): Explanation | undefined {
    const fetchedAt = largest(starts, (it) => it.lastAt)
    const member = this.#subscribers.get(topic)?.findLast(
      (it) =>
        !it.topics?.includes(topic) &&
        (it.leftAt ?? it.disconnectedAt ?? fetchedAt) >= fetchedAt &&
        // A member gives its partitions up when it leaves.
        !starts.some(
          (start) => start.client === it.client && start.group === it.group && it.leftAt,
        ),
    )
    if (member === undefined) return undefined
    if (member.topics === undefined) return about('still-joining', member)
    const isTooEarly =
      starts.length === 0 && this.#misses.get(topic)?.some((it) => it.client === member.client)
    return about(isTooEarly ? 'topic-came-later' : 'no-partition', member)
  }

  #whyNobodyFetched(topic: string): Explanation | undefined {
    const isKnown = this.#areSubscriptionsKnown
    const createdAt = this.#createdAt.get(topic) ?? 0
    const askers = this.#misses.get(topic)?.flatMap((it) => this.#consumers.get(it.client) ?? [])
    const withOldList = this.#listers.find(({ at }) => at < createdAt)?.consumer
    const candidates: readonly (readonly [UnreadCause, Seeker | undefined])[] = [
      ['never-fetched', this.#owners.get(topic)?.at(-1)],
      ['topic-came-later', askers?.at(-1)],
      ['pattern', isKnown ? (this.#withPattern ?? withOldList) : undefined],
      ['no-subscription', this.#withoutTopics],
      ['never-joined', this.#seeker],
      ['left-group', this.#departures.get(topic)?.at(-1)],
      ['never-joined', this.#refusedJoiner],
    ]
    for (const [cause, consumer] of candidates) if (consumer) return about(cause, consumer)
    // A commit may come from a tool, or from a consumer with assigned partitions that closed before its first Fetch.
    if (!isKnown || this.#committedTopics.has(topic)) return undefined
    const lookup = this.#lookups.get(topic)?.at(-1)
    if (lookup !== undefined) return about('only-looked-up', lookup)
    if (this.#hasUnknownClient) return undefined
    const request = this.#metadataRequests.get(topic)?.at(-1)
    if (request !== undefined) return { cause: 'no-consumer', otherClient: request.client }
    const idleClient = this.#idleClient
    return { cause: 'no-consumer', ...(idleClient !== undefined && { idleClient }) }
  }
}

/** The clients that have looked for a group that nobody has used, for no other purpose that the brokers have seen. */
function wouldBeMembers({ seekers, groups, successes, refusals, readings }: Activity): Seeker[] {
  const used = new Set(groups)
  // A success does not name its group.
  const served = successes.filter((it) => OUTSIDER_APIS.has(it.api))
  const busy = new Set([...served, ...readings].map((it) => it.client))
  const refused = new Set(
    refusals
      .filter((it) => OUTSIDER_APIS.has(it.api) || isCoordinatorDenied(it))
      .map((it) => keyOf(it.client, it.group)),
  )
  return seekers.filter(
    ({ client, group }) =>
      !used.has(group) &&
      !busy.has(client) &&
      !refused.has(keyOf(client, group)) &&
      !refused.has(keyOf(client, undefined)),
  )
}

/** Such a client could not show whether it is a consumer or an admin client. */
function isCoordinatorDenied({ api, errorCode, group }: Activity['refusals'][number]): boolean {
  return api === 'FindCoordinator' && group !== undefined && !errorOf(errorCode).retriable
}

function byTopic<Item>(
  items: readonly Item[],
  topicsOf: (item: Item) => readonly string[] | undefined,
): Map<string, Item[]> {
  const found = new Map<string, Item[]>()
  for (const item of items) {
    for (const topic of topicsOf(item) ?? []) {
      const same = found.get(topic) ?? []
      same.push(item)
      found.set(topic, same)
    }
  }
  return found
}

/** `starts` and `owners` are those of the records' topic. */
function whyNotFetched(
  { writings, hasBelow }: Unread,
  starts: readonly Start[],
  owners: readonly GroupMember[],
): Explanation | undefined {
  const byPartition = groupBy(starts, (it) => [it.partition])
  const fetched = writings.flatMap((writing) => {
    const same = byPartition.get(keyOf(writing.partition))
    return same === undefined ? [] : [{ writing, same }]
  })
  if (fetched.length === 0) return { cause: 'other-partitions' }
  for (const { writing, same } of fetched) {
    // Of a share group's members, only the first has the group's start.
    const startedGroups = new Set(
      same.flatMap((it) => (it.firstOffset < 0 ? [] : (it.group ?? []))),
    )
    const first = same
      .filter((it) => it.firstOffset >= 0 || it.group === undefined || !startedGroups.has(it.group))
      .reduce((a, b) => (b.firstOffset < a.firstOffset ? b : a))
    const last = same.reduce((a, b) => (b.lastAt > a.lastAt ? b : a))
    if (hasBelow(writing, first.firstOffset)) return about('later-offset', first)
    if (last.isHeldBack) return about('open-transaction', last)
    if (last.lastAt > writing.lastAt) continue
    const nextOwner = owners.findLast(
      (it) => hasTakenOver(it, last) && goneAtOf(it) >= writing.lastAt,
    )
    return nextOwner ? about('never-fetched', nextOwner) : about('stopped-fetching', last)
  }
  return undefined
}

/** A rebalance has given the partition to this member, so its last reader was right to stop. */
function hasTakenOver(member: GroupMember, last: Start): boolean {
  const { group, client, partitions: assignment = [] } = member
  return (
    group === last.group &&
    client !== last.client &&
    assignment.some((it) => it.topic === last.topic && it.partitions.includes(last.partition))
  )
}

function about(
  cause: UnreadCause,
  { client, group }: { readonly client: string; readonly group?: string | undefined },
): Explanation {
  return { cause, otherClient: client, group }
}
