// A share group with a dead-letter topic (KIP-1191). The workload creates the topic and names it in the group's
// settings, lets the members of `share-group` work, and reads the topic once the group has finished.

import { readUtf8 } from '@actorlog/bytes'
import type { ClientParts } from '@actorlog/chaos/clients'
import type { TopicPlan } from '@actorlog/chaos/plan'
import { errorCodes } from '@actorlog/protocol'
import {
  createTopicsApi,
  describeConfigsApi,
  incrementalAlterConfigsApi,
} from '@actorlog/protocol/client'
import { forEachBatch, RecordBatch, readRecords } from '@actorlog/records'
import type { DeadLetter, DeadLettersOperation } from '@actorlog/simulator-checkers/history'
import { type DecodeRecords, readTopics } from './read-all.ts'
import { SHARE_GROUP_CALLS, type ShareGroupParams, shareGroup } from './share-group.ts'
import type { RunningWorkload, Stage, WorkloadKind } from './workload.ts'

const REQUEST_MS = 5_000
const RETRY_MS = 100
const LOOK_EVERY_MS = 500
const REPLICAS_MAX = 3
const GROUP_RESOURCE = 32
const SET = 0
const TOPIC_NAME = 'errors.deadletterqueue.topic.name'

/** The parameters of a share group with dead letters. */
export interface DeadLettersParams extends ShareGroupParams {
  readonly copiesRecords: boolean
  /** Of the dead-letter topic. */
  readonly partitions: number
}

/** Rejected records, the delivery limit, and the state between a record and its dead letter. */
export const deadLetters: WorkloadKind<DeadLettersParams> = {
  name: 'dead-letters',
  needsKafka4: () => true,
  needsKafka44: true,
  summary:
    'members of a share group reject and release records, which must reach its dead-letter topic; it needs the Kafka version 4.4',
  params: {
    ...shareGroup.params,
    troublePercent: { type: 'number', min: 10, max: 95, mild: 50 },
    copiesRecords: { type: 'flag', mild: true },
    partitions: { type: 'number', min: 1, max: 3, mild: 1 },
  },
  calls: SHARE_GROUP_CALLS,
  isWriter: true,
  start: (stage, plan) =>
    new DeadLetters(stage, plan.id, plan.params, () => shareGroup.start(stage, plan)),
}

class DeadLetters implements RunningWorkload {
  readonly #stage: Stage
  readonly #id: string
  readonly #params: DeadLettersParams
  readonly #startGroup: () => RunningWorkload
  readonly #group: string
  readonly #topic: TopicPlan
  readonly #parts: ClientParts
  /** Starts when every broker knows the settings, because a broker that does not know them writes no dead letter. */
  #members: RunningWorkload | undefined
  #reading: { close(): void } | undefined
  #phase: 'trouble' | 'calm' | 'held' | 'read' | 'closed' = 'trouble'

  constructor(stage: Stage, id: string, params: DeadLettersParams, start: () => RunningWorkload) {
    this.#stage = stage
    this.#id = id
    this.#params = params
    this.#startGroup = start
    this.#group = `group-${id}`
    this.#topic = {
      name: `dlq.${id}`,
      partitions: params.partitions,
      replicas: Math.min(REPLICAS_MAX, stage.brokers),
      // With a higher minimum, Kafka gives up dead letters as soon as too few replicas are in sync.
      config: { 'errors.deadletterqueue.group.enable': 'true', 'min.insync.replicas': '1' },
    }
    this.#parts = stage.openClient('newest')
    this.#parts.caller.refresh()
    this.#createTopic()
  }

  calm(): void {
    this.#phase = 'calm'
    this.#members?.calm()
  }

  hold(): void {
    this.#phase = 'held'
    this.#members?.hold()
    this.#readWhenFinished()
  }

  unsettled(): readonly string[] {
    if (this.#members === undefined) return []
    const unread = this.#phase === 'read' ? [] : [`${this.#topic.name} is not read to its end`]
    return [...this.#members.unsettled(), ...unread]
  }

  close(): void {
    this.#phase = 'closed'
    this.#members?.close()
    this.#reading?.close()
    this.#parts.caller.close()
  }

  #createTopic(): void {
    const { name, partitions: numPartitions, replicas: replicationFactor, config } = this.#topic
    const configs = Object.entries(config).map(([name, value]) => ({ name, value }))
    const topics = [{ name, numPartitions, replicationFactor, assignments: [], configs }]
    const { caller } = this.#parts
    const body = () => ({ topics, timeoutMs: REQUEST_MS })
    caller.call(caller.anyBroker(), createTopicsApi, body, { timeoutMs: REQUEST_MS }, (end) => {
      const code = 'response' in end ? end.response.topics[0]?.errorCode : undefined
      const exists = code === errorCodes.NONE || code === errorCodes.TOPIC_ALREADY_EXISTS
      this.#next(() => (exists ? this.#configureGroup() : this.#createTopic()))
    })
  }

  #configureGroup(): void {
    const configs = Object.entries({
      [TOPIC_NAME]: this.#topic.name,
      'errors.deadletterqueue.copy.record.enable': String(this.#params.copiesRecords),
    }).map(([name, value]) => ({ name, configOperation: SET, value }))
    const resource = { resourceType: GROUP_RESOURCE, resourceName: this.#group, configs }
    const { caller } = this.#parts
    const body = () => ({ resources: [resource], validateOnly: false })
    const options = { timeoutMs: REQUEST_MS }
    caller.call(caller.anyBroker(), incrementalAlterConfigsApi, body, options, (end) => {
      const isSet = 'response' in end && end.response.responses[0]?.errorCode === errorCodes.NONE
      this.#next(() => (isSet ? this.#confirm(1) : this.#configureGroup()))
    })
  }

  /** Asks the brokers in turn, from this one on, until each has the group's settings. */
  #confirm(broker: number): void {
    if (broker > this.#stage.brokers) {
      this.#members = this.#startGroup()
      if (this.#phase === 'calm') this.#members.calm()
      return
    }
    const resource = { resourceType: GROUP_RESOURCE, resourceName: this.#group }
    const body = () => ({ resources: [{ ...resource, configurationKeys: [TOPIC_NAME] }] })
    this.#parts.caller.call(broker, describeConfigsApi, body, { timeoutMs: REQUEST_MS }, (end) => {
      const value = 'response' in end ? end.response.results[0]?.configs[0]?.value : undefined
      if (value !== this.#topic.name) this.#parts.caller.refresh()
      this.#next(() => this.#confirm(value === this.#topic.name ? broker + 1 : broker))
    })
  }

  /** The next step of the preparation, unless the clients have been told to rest. */
  #next(step: () => void): void {
    this.#stage.later(RETRY_MS, () => {
      if (this.#phase === 'trouble' || this.#phase === 'calm') step()
    })
  }

  #readWhenFinished(): void {
    const stage = this.#stage
    if (this.#phase !== 'held' || this.#members === undefined) return
    if (this.#members.unsettled().length > 0)
      return void stage.later(LOOK_EVERY_MS, () => this.#readWhenFinished())
    const { name: deadLetterTopic, partitions } = this.#topic
    const operation = stage.history.called<DeadLettersOperation>({
      f: 'deadLetters',
      ...{ client: this.#parts.client, workload: this.#id, ordinal: 0, group: this.#group },
      ...{ deadLetterTopic, partitions, copiesRecords: this.#params.copiesRecords, letters: [] },
    })
    const letters: DeadLetter[] = []
    this.#reading = readTopics(stage, [this.#topic], decoderInto(letters), (reads) => {
      if (this.#phase !== 'held') return
      const isWhole = reads.every(({ isComplete }) => isComplete)
      stage.history.end(operation, isWhole ? 'ok' : 'fail', { letters })
      if (isWhole || !stage.areDisksIntact()) this.#phase = 'read'
      else this.#readWhenFinished()
    })
  }
}

/** Adds each record to `letters`. */
function decoderInto(letters: DeadLetter[]): DecodeRecords {
  const textOf = (bytes: Uint8Array | null) => bytes && readUtf8(bytes, 0, bytes.length)
  return (bytes, fromOffset, partition) => {
    let nextOffset = fromOffset
    forEachBatch(bytes, 0, bytes.length, (at) => {
      for (const { offset, key, value, headers } of readRecords(bytes, at).records) {
        if (offset < fromOffset) continue
        const named = Object.fromEntries(headers.map((it) => [it.key, textOf(it.value)]))
        letters.push({ partition, offset, key: textOf(key), value: textOf(value), headers: named })
      }
      nextOffset = Math.max(nextOffset, RecordBatch.nextOffset(bytes, at))
    })
    return { offsets: [], values: [], damaged: [], nextOffset }
  }
}
