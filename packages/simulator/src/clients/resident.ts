// A client that uses one topic: it writes there, reads what was written, commits its progress as a group's offset, and
// reads the topic's settings. Anything it finds that does not belong to this topic is from an earlier one with the same
// name.

import type { ClientParts } from '@actorlog/chaos/clients'
import { allTopics, Coordinator, type CoordinatorOptions } from '@actorlog/chaos/clients'
import { errorCodes, errorOf } from '@actorlog/protocol'
import { describeConfigsApi, metadataApi } from '@actorlog/protocol/client'
import type { History, SettingsOperation } from '@actorlog/simulator-checkers/history'
import { GroupOffsets } from './group-offsets.ts'
import { type GroupOptions, NO_MEMBER } from './member-requests.ts'
import type { Position } from './place.ts'
import { Producer } from './producer.ts'
import { Reader } from './reader.ts'
import { type TopicIdentity, TopicLife } from './topic-life.ts'

/** The topic, and the client's options. */
export interface ResidentOptions extends TopicIdentity, CoordinatorOptions, GroupOptions {
  readonly partitions: number
  /** Undefined when several requests may have created it. */
  readonly madeWith: Readonly<Record<string, string>> | undefined
}

const TOPIC_RESOURCE = 2
/** The source of a topic's own settings in DescribeConfigs. */
const OF_TOPIC = 1
const RETRY_MS = 100
const DELIVERY_MS = 20_000
/** Requests to one broker queue behind each other: a fetch must not delay the writes. */
const FETCH_WAIT_MS = 50
const VALUE_BYTES = 64

/** One client. */
export class Resident {
  readonly #parts: ClientParts
  readonly #history: History
  readonly #options: ResidentOptions
  readonly #producer: Producer
  readonly #reader: Reader
  readonly #offsets: GroupOffsets
  #ordinal = 0
  #isAsking = false
  #isClosed = false

  constructor(parts: ClientParts, history: History, options: ResidentOptions) {
    this.#parts = parts
    this.#history = history
    this.#options = options
    const { workload, requestMs, name, partitions } = options
    const own = { ...parts, caller: new TopicLife(parts.caller, options) }
    const common = { workload, requestMs, retryMs: RETRY_MS }
    this.#producer = new Producer(own, history, {
      ...common,
      acks: -1,
      isIdempotent: true,
      codec: 'none',
      inFlightMax: 1,
      valueBytes: VALUE_BYTES,
      deliveryMs: DELIVERY_MS,
    })
    this.#reader = new Reader(own, history, {
      ...common,
      via: 'assign',
      isolation: 'uncommitted',
      usesSessions: false,
      waitMs: FETCH_WAIT_MS,
    })
    this.#reader.assign(
      Array.from({ length: partitions }, (_, partition) => ({ topic: name, partition, offset: 0 })),
    )
    this.#offsets = new GroupOffsets(own, history, new Coordinator(own, options), options)
    this.keepPlace()
  }

  /** True when nothing is queued or in flight. */
  get isQuiet(): boolean {
    return this.#producer.isQuiet
  }

  /** The next offset to read in each partition. */
  get positions(): readonly Position[] {
    return this.#reader.positions
  }

  write(ordinal: number, partition: number, values: readonly string[]): void {
    this.#producer.send(ordinal, this.#options.name, partition, values)
  }

  /** Reads the group's offsets and commits the current ones, but only after a successful read. */
  keepPlace(): void {
    if (this.#isAsking) return
    this.#isAsking = true
    const read: readonly Position[] = this.#reader.positions.map((each) => {
      const { topic, partition, offset } = each
      return { topic, partition, offset }
    })
    this.#offsets.read(read, (found) => {
      this.#isAsking = false
      if (this.#isClosed) return
      if (found !== undefined) this.#offsets.commit(read, NO_MEMBER, () => {})
      else this.#parts.doors.timer(RETRY_MS, () => this.#isClosed || this.keepPlace())
    })
  }

  /** Asks a broker for the topic's own settings, once its metadata shows this topic, and not an earlier one. */
  lookAtSettings(): void {
    const { topic, topicId, requestMs, madeWith } = this.#options
    const { caller } = this.#parts
    if (madeWith === undefined) return
    const broker = caller.anyBroker()
    const options = { timeoutMs: requestMs, dialect: 'newest' } as const
    caller.call(broker, metadataApi, allTopics, options, (end) => {
      const topics = 'response' in end ? end.response.topics : []
      const isKnown = topics.some((each) => each.name === topic && each.topicId === topicId)
      if (isKnown && !this.#isClosed) this.#describe(broker, madeWith)
    })
  }

  close(): void {
    this.#isClosed = true
    this.#reader.close()
    this.#producer.close()
  }

  #describe(broker: number, madeWith: Readonly<Record<string, string>>): void {
    const { workload, topic, name, requestMs } = this.#options
    const { caller, client } = this.#parts
    const operation = this.#history.called<SettingsOperation>({
      f: 'settings',
      client,
      workload,
      ordinal: this.#ordinal++,
      resource: name,
      madeWith,
      values: {},
    })
    const resource = {
      resourceType: TOPIC_RESOURCE,
      resourceName: topic,
      configurationKeys: null,
    }
    const body = () => ({ resources: [resource] })
    caller.call(broker, describeConfigsApi, body, { timeoutMs: requestMs }, (end) => {
      if ('failure' in end) return this.#history.end(operation, 'fail', { error: end.failure })
      const { errorCode = errorCodes.UNKNOWN_SERVER_ERROR, configs = [] } =
        end.response.results[0] ?? {}
      if (errorCode !== errorCodes.NONE)
        return this.#history.end(operation, 'fail', { error: errorOf(errorCode).name })
      const own = configs.filter(({ configSource }) => configSource === OF_TOPIC)
      const values = Object.fromEntries(own.map(({ name, value }) => [name, value]))
      this.#history.end(operation, 'ok', { values })
    })
  }
}
