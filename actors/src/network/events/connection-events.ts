// Turns the requests and responses of one connection, which it has decoded anyway, into events.

import type { TopicImage } from '@actorlog/metadata'
import type {
  FetchRequest,
  MetadataRequest,
  MetadataResponseInput,
} from '@actorlog/protocol/client'
import { type ProduceResponseInput, produceApi } from '@actorlog/protocol/client'
import type { CallerEvents } from '../../api/api.ts'
import { type ClientEventOf, shortened, shortMemberId } from '../../protocols/client-events.ts'
import type { WaitingRecords } from '../../protocols/fetch-protocol.ts'
import type { AppendAnswer } from '../../protocols/partition-protocol.ts'
import type { BrokerView } from '../../view/broker-view.ts'
import type { Call } from '../call.ts'
import { type Arrival, unprovenAddress } from './advertised-address.ts'
import type { ClientEventQueue } from './client-event-queue.ts'
import { MemberEvents } from './member-events.ts'
import { OffsetEvents } from './offset-events.ts'
import { RecordEvents } from './record-events.ts'
import { OpenRuns, Reporter } from './reporter.ts'
import { responseErrors } from './response-errors.ts'
import { ShareEvents } from './share-events.ts'
import { reportAskedTopics, reportTopicOrders, type TopicOrder } from './topic-events.ts'
import { unsentReason } from './unsent-reasons.ts'

const TOPIC_ORDERS: ReadonlyMap<string, TopicOrder> = new Map([
  ['CreateTopics', 'create'],
  ['DeleteTopics', 'delete'],
  ['CreatePartitions', 'add-partitions'],
])

/** What these requests have changed stays changed, also if their client is gone before the response. */
const CHANGING_APIS: ReadonlySet<string> = new Set([
  'Produce',
  'OffsetCommit',
  'TxnOffsetCommit',
  'AlterShareGroupOffsets',
  'OffsetDelete',
  'DeleteShareGroupOffsets',
  'DeleteRecords',
  'DeleteGroups',
  'LeaveGroup',
  'ConsumerGroupHeartbeat',
  'ShareGroupHeartbeat',
  'StreamsGroupHeartbeat',
])

/** Of one connection. */
export class ConnectionEvents implements CallerEvents {
  readonly #reporter: Reporter
  readonly #records: RecordEvents
  readonly #shares: ShareEvents
  readonly #offsets: OffsetEvents
  readonly #members: MemberEvents
  readonly #asked: OpenRuns<ClientEventOf<'asked'>>
  readonly #served: OpenRuns<ClientEventOf<'served'>>
  readonly #refused: OpenRuns<ClientEventOf<'refused'>>
  readonly #arrival: Arrival | undefined
  #isGone = false

  constructor(
    queue: ClientEventQueue,
    connection: number,
    view: BrokerView,
    arrival: Arrival | undefined,
  ) {
    this.#arrival = arrival
    const reporter = new Reporter(queue, connection, view)
    this.#reporter = reporter
    this.#records = new RecordEvents(reporter)
    this.#shares = new ShareEvents(reporter)
    this.#offsets = new OffsetEvents(reporter)
    this.#members = new MemberEvents(reporter)
    this.#asked = new OpenRuns(reporter, 'batch')
    this.#served = new OpenRuns(reporter, 'batch')
    this.#refused = new OpenRuns(reporter, 'epoch')
  }

  // Here and in `answered`, the API's name says which codec has decoded the request and encodes the response.
  arrived(call: Call): void {
    const reporter = this.#reporter
    const { name: api, key } = call.handler.api
    const request = call.request as never
    reporter.client = shortened(call.header.clientId ?? '')
    reporter.at = call.arrivedAt
    if (!this.#asked.touch(key))
      this.#asked.set(key, reporter.add('background', { type: 'asked', api }))
    if (api === 'Produce') return
    const order = TOPIC_ORDERS.get(api)
    if (order !== undefined) reportTopicOrders(reporter, order, request)
    else if (api === 'Fetch') this.#records.fetching(request)
    else if (api === 'ShareFetch') this.#shares.fetching(request)
    else if (api === 'Metadata') reportAskedTopics(reporter, request, call.header.apiVersion)
    else if (api === 'FindCoordinator') this.#members.seeking(request)
    else if (api === 'JoinGroup') this.#members.joining(request)
  }

  /**
   * The handler is about to see the replies to this call. What it reports gets the time of the request, because a
   * consumer may be sent a record before its producer has the response.
   */
  gathering(call: Call): void {
    this.#reporter.client = shortened(call.header.clientId ?? '')
    this.#reporter.at = call.arrivedAt
  }

  appended(
    topic: TopicImage,
    partition: number,
    answer: AppendAnswer,
    transactionalId?: string,
  ): void {
    this.#records.appended(topic, partition, answer, transactionalId)
  }

  autoCreating(topicNames: readonly string[]): void {
    reportTopicOrders(this.#reporter, 'auto-create', { topicNames })
  }

  belowMinimum(request: FetchRequest, reads: readonly WaitingRecords[]): void {
    if (this.#isGone) return
    this.#reporter.at = this.#reporter.queue.clock.now()
    this.#records.belowMinimum(request, reads)
  }

  /** `response` is null for acks=0. */
  answered(call: Call, response: unknown): void {
    const reporter = this.#reporter
    if (this.#isGone && !CHANGING_APIS.has(call.handler.api.name)) return
    reporter.client = shortened(call.header.clientId ?? '')
    // The handler has reported the offsets. A sound write pays neither for the clock nor for a search for errors.
    if (
      call.header.apiKey === produceApi.key &&
      isAllWritten(response as ProduceResponseInput | null)
    ) {
      reporter.at = Math.max(call.arrivedAt, reporter.view.now)
      return this.#reportServed(call)
    }
    reporter.at = reporter.queue.clock.now()
    this.#reportResponse(call, response as never)
    if (typeof response === 'object' && response !== null) this.#reportErrors(call, response)
  }

  /** The replies to a call have come after its connection had closed. */
  abandoned(call: Call): void {
    if (!CHANGING_APIS.has(call.handler.api.name)) return
    const outcome = call.scatter.gather(call.replies)
    if ('answer' in outcome) this.answered(call, outcome.answer)
  }

  /** The client has closed its end, or the connection is closed. The client gets nothing from a later response. */
  disconnected(by: ClientEventOf<'disconnected'>['by']): void {
    if (this.#isGone) return
    this.#isGone = true
    const reporter = this.#reporter
    reporter.at = reporter.queue.clock.now()
    const last = this.#records.emptyFetch
    const emptyFetch = last && { ms: last.to - last.from, agoMs: reporter.at - last.to }
    reporter.add('run', { type: 'disconnected', by, emptyFetch })
  }

  #reportResponse(call: Call, response: never): void {
    const request = call.request as never
    const { name } = call.handler.api
    switch (name) {
      case 'Produce':
        return
      case 'Fetch':
        return this.#records.fetched(request, response, call.arrivedAt)
      case 'ShareFetch':
        return this.#shares.fetched(request, response)
      case 'Metadata':
        return this.#reportAdvertised(request, response)
      case 'ListOffsets':
        return this.#offsets.listed(request, response)
      case 'OffsetFetch':
        return this.#offsets.offsetsFetched(request, response)
      case 'OffsetCommit':
      case 'TxnOffsetCommit':
      case 'AlterShareGroupOffsets':
        return this.#offsets.committed(request, response)
      case 'OffsetDelete':
        return this.#offsets.offsetsDeleted(request, response)
      case 'DeleteShareGroupOffsets':
        return this.#offsets.shareOffsetsDeleted(request, response)
      case 'DeleteRecords':
        return this.#offsets.recordsDeleted(response)
      case 'JoinGroup':
        return this.#members.joined(request, response)
      case 'SyncGroup':
        return this.#members.synced(request, response)
      case 'Heartbeat':
        return this.#members.beat(request, response)
      case 'ConsumerGroupHeartbeat':
        return this.#members.epochBeat('consumer', request, response)
      case 'ShareGroupHeartbeat':
        return this.#members.epochBeat('share', request, response)
      case 'StreamsGroupHeartbeat':
        return this.#members.epochBeat('streams', request, response)
      case 'LeaveGroup':
        return this.#members.left(request, response)
      case 'DeleteGroups':
        return this.#members.groupsDeleted(response)
      default: {
        const order = TOPIC_ORDERS.get(name)
        if (order !== undefined) reportTopicOrders(this.#reporter, order, request, response)
      }
    }
  }

  #reportAdvertised({ topics }: MetadataRequest, { brokers }: MetadataResponseInput): void {
    const own = brokers.find(({ nodeId }) => nodeId === this.#reporter.view.brokerId)
    const address = own && this.#arrival && unprovenAddress(own, this.#arrival)
    if (address === undefined) return
    const isForTopics = topics !== null && topics.length > 0
    this.#reporter.addQuestion({
      type: 'advertised',
      address: shortened(address),
      peerHost: this.#arrival?.peerHost,
      isForTopics,
    })
  }

  #reportServed(call: Call): void {
    const { name: api, key } = call.handler.api
    if (!this.#served.touch(key))
      this.#served.set(key, this.#reporter.add('background', { type: 'served', api }))
  }

  #reportErrors(call: Call, response: object): void {
    const reporter = this.#reporter
    const { name: api, key } = call.handler.api
    const request: { readonly memberId?: string | null } = call.request as object
    const errors = responseErrors(request, response, reporter.view.image)
    if (errors.length === 0) return this.#reportServed(call)
    if (this.#isGone && api !== 'Produce') return
    const memberId = request.memberId ? shortMemberId(request.memberId) : undefined
    // A response counts once, however many partitions have the error.
    const distinct = errors.map(
      (it) =>
        [JSON.stringify([key, it.errorCode, it.topic, it.group, it.transactionalId]), it] as const,
    )
    for (const [subject, error] of new Map(distinct)) {
      const { partition: _, ...refusal } = error
      const reason = error.reason ?? unsentReason(error, call.request as object, reporter.view)
      const run = this.#refused.touch(subject)
      if (run !== undefined) {
        run.times += 1
        run.reason = reason
      } else {
        const fields = { ...refusal, reason, api, memberId, times: 1 }
        this.#refused.set(subject, reporter.add('run', { type: 'refused', ...fields }))
      }
    }
  }
}

function isAllWritten(response: ProduceResponseInput | null): boolean {
  for (const { partitionResponses } of response?.responses ?? [])
    for (const { errorCode } of partitionResponses) if (errorCode !== 0) return false
  return true
}
