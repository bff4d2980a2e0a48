// Notes what the clients of one broker do, from the requests and responses that its connections have decoded anyway.
// A broker has this meter only if its owner asks for it.
import { type MetadataImage, topicByName } from '@actorlog/metadata'
import type { Clock } from '@actorlog/ports'
import type { BrokerView } from '../../view/broker-view.ts'
import type { Call } from '../call.ts'
import type { Activity, Closing, Refusal, Success } from './activity.ts'
import { GroupActivity } from './group-activity.ts'
import { RecordActivity } from './record-activity.ts'
import { responseErrors } from './response-errors.ts'
import { keyOf, Names, type Sender, shortened, Table } from './tables.ts'

/** The requests by which a client uses a group, and does not only ask about it. */
const GROUP_APIS: ReadonlySet<string> = new Set([
  'JoinGroup',
  'OffsetCommit',
  'TxnOffsetCommit',
  'ConsumerGroupHeartbeat',
  'ShareGroupHeartbeat',
  'StreamsGroupHeartbeat',
])

/** The list of topics in a response of Metadata, CreateTopics or DeleteTopics. */
type TopicResults = readonly { readonly name?: string | null; readonly errorCode: number }[]

/** The notes of one broker, shared by all its connections. */
export class ActivityMeter {
  readonly #ignored: ReadonlySet<string>
  readonly #clock: Clock
  readonly #startedAt: number
  readonly #hungUp = new Set<number>()
  readonly #clients = new Names()
  readonly #groups = new Names()
  readonly #knownTopics = new Names()
  readonly #records = new RecordActivity()
  readonly #members = new GroupActivity()
  readonly #refusals = new Table<Refusal>()
  readonly #successes = new Table<Success>()
  readonly #closings = new Table<Closing>()

  constructor(ignoredClients: readonly string[], clock: Clock) {
    this.#ignored = new Set(ignoredClients)
    this.#clock = clock
    this.#startedAt = clock.timestamp()
  }

  // Here and in `answered`, the API's name says which codec has decoded the request and encodes the response.
  arrived(call: Call, connection: number, view: BrokerView): void {
    const sender = this.#senderOf(call, connection, view)
    const { name } = call.handler.api
    const request = call.request as never
    // A reset removes the members of other clients.
    if (name === 'LeaveGroup') this.#members.leaving(request, sender)
    if (this.#ignored.has(sender.client)) {
      if (name === 'Produce') this.#records.producedOther(request, sender)
      return
    }
    this.#clients.note(sender.client)
    if (name === 'Fetch') this.#records.fetching(request, sender)
    else if (name === 'EndTxn') this.#records.ending(request, sender)
    else if (name === 'JoinGroup') this.#members.joining(request, sender)
    else if (name === 'Heartbeat') this.#members.beating(request, sender)
    if (GROUP_APIS.has(name))
      this.#groups.note(shortened((call.request as { readonly groupId: string }).groupId))
  }

  /** `response` is null for acks=0. */
  answered(call: Call, response: unknown, connection: number, view: BrokerView): void {
    const sender = this.#senderOf(call, connection, view)
    const { name } = call.handler.api
    const isIgnored = this.#ignored.has(sender.client)
    if (name === 'Metadata' || name === 'CreateTopics' || name === 'DeleteTopics') {
      const { topics, responses } = response as { topics?: TopicResults; responses?: TopicResults }
      for (const { name: topic, errorCode } of topics ?? responses ?? []) {
        if (!topic || errorCode !== 0) continue
        this.#knownTopics.note(topic)
        if (name === 'CreateTopics' && !isIgnored) this.#records.topics.note(topic)
      }
    }
    // A client that has hung up gets nothing from a response, but its records are written.
    if (isIgnored || (this.#hungUp.has(connection) && name !== 'Produce')) return
    this.#noteResponse(call, response as never, sender)
    if (response !== null) this.#noteErrors(call, response as object, sender)
  }

  /** The client has closed its end. The broker still answers the requests that are waiting. */
  hungUp(connection: number): void {
    this.#hungUp.add(connection)
    this.#members.disconnected(connection, this.#clock.timestamp())
  }

  closed(connection: number): void {
    if (!this.#hungUp.delete(connection))
      this.#members.disconnected(connection, this.#clock.timestamp())
  }

  /** The broker closes a connection because of a fault of its client. */
  closing(clientId: string | null, fault: string, reason: string): void {
    const client = clientId === null ? undefined : shortened(clientId)
    if (client !== undefined && this.#ignored.has(client)) return
    const key = keyOf(client, fault)
    const closing =
      this.#closings.get(key) ??
      this.#closings.add(key, { client, fault, reason: shortened(reason), times: 0, lastAt: 0 })
    closing.times += 1
    closing.lastAt = this.#clock.timestamp()
  }

  read(image: MetadataImage): Activity {
    const { topics, otherWrites, writings, readings, lookups, transactions } = this.#records
    const { members } = this.#members
    const tables = [
      ...[topics, otherWrites, writings, readings, lookups, transactions, members],
      ...[this.#clients, this.#groups, this.#knownTopics],
      ...[this.#refusals, this.#successes, this.#closings],
    ]
    const refusals = this.#refusals.values()
    return {
      startedAt: this.#startedAt,
      readAt: this.#clock.timestamp(),
      isTruncated: tables.some(({ isTruncated }) => isTruncated),
      clients: this.#clients.values(),
      records: this.#records.records,
      topics: topics.values(),
      knownTopics: this.#knownTopics.values(),
      existingTopics: refusals.flatMap(({ topic }) => topicByName(image, topic ?? '')?.name ?? []),
      otherWrites: otherWrites.values(),
      groups: this.#groups.values(),
      writings: writings.values(),
      readings: readings.values(),
      lookups: lookups.values(),
      members: members.values(),
      transactions: transactions.values(),
      refusals,
      successes: this.#successes.values(),
      closings: this.#closings.values(),
    }
  }

  #senderOf({ header }: Call, connection: number, view: BrokerView): Sender {
    const client = shortened(header.clientId ?? '')
    return { client, connection, at: this.#clock.timestamp(), view }
  }

  #noteResponse(call: Call, response: never, sender: Sender): void {
    const request = call.request as never
    switch (call.handler.api.name) {
      case 'Produce':
        return this.#records.produced(request, call.recordCounts ?? [], response, sender)
      case 'Fetch':
        return this.#records.fetched(request, response, sender)
      case 'ShareFetch':
        return this.#records.shareFetched(response, sender)
      case 'ListOffsets':
        return this.#records.listed(request, response, sender)
      case 'OffsetFetch':
        return this.#records.offsetsFetched(request, response, sender)
      case 'JoinGroup':
        return this.#members.joined(request, response, sender)
      case 'SyncGroup':
        return this.#members.synced(request, response, sender)
      case 'ConsumerGroupHeartbeat':
        return this.#members.consumerBeat(request, response, sender)
      default:
        return
    }
  }

  #noteErrors({ handler, request }: Call, response: object, { client, at, view }: Sender): void {
    const api = handler.api.name
    const errors = responseErrors(request as object, response, view.image)
    if (errors.length === 0) {
      const key = `${api} ${client}`
      const success =
        this.#successes.get(key) ?? this.#successes.add(key, { client, api, lastAt: 0 })
      success.lastAt = at
      return
    }
    // A response counts once, however many partitions have the error.
    const distinct = errors.map(
      (it) =>
        [keyOf(client, api, it.errorCode, it.topic, it.group, it.transactionalId), it] as const,
    )
    for (const [key, error] of new Map(distinct)) {
      const refusal =
        this.#refusals.get(key) ??
        this.#refusals.add(key, { ...error, client, api, times: 0, lastAt: 0 })
      refusal.times += 1
      refusal.lastAt = at
    }
  }
}
