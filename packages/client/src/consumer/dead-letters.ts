// The dead-letter topic of a run: records that could not be handled are copied there, with their origin and the error.

import { textWithoutCredentials, withoutCredentials } from '@actorlog/io-node/credentials'
import { inspected, isError, stackOf, textOf } from '@actorlog/io-node/errors'
import { KafkaAdmin } from '../admin/kafka-admin.ts'
import { ActorlogError } from '../errors.ts'
import { KafkaProducer } from '../producer/kafka-producer.ts'
import { traceIn } from '../telemetry/trace-headers.ts'
import { type AnyTopic, rawTopic } from '../topic.ts'
import type { Cluster } from '../wire/cluster.ts'
import { type StoredRecord, storedHeaders } from './delivery.ts'
import type { Subscription } from './subscription.ts'

const prefix = 'dead-letter.'
const errorCharactersMax = 1000
/** A dead letter is the only trace of its record's failure, so the brokers' defaults must not remove it. */
const keepsRecords = { 'cleanup.policy': 'delete', 'retention.ms': -1, 'retention.bytes': -1 }

/** Writes to one dead-letter topic. */
export class DeadLetters {
  readonly #cluster: Cluster
  /** As it was declared, but without its codecs: a dead letter has the bytes of its record. */
  readonly #topic: AnyTopic
  readonly #group: string | undefined
  readonly #producer: KafkaProducer

  /** `read` are the topics of the consumer. */
  constructor(
    cluster: Cluster,
    topic: AnyTopic | string,
    consumer: { readonly read: Subscription; readonly group: string | undefined },
  ) {
    const declared = typeof topic === 'string' ? rawTopic(topic) : topic
    const name = declared?.name
    if (typeof name !== 'string' || consumer.read.includes(name)) {
      const message = 'run: deadLetter must name a topic that this consumer does not read'
      throw new ActorlogError('INVALID_ARGUMENT', message)
    }
    const config = { ...keepsRecords, ...declared.config }
    this.#topic = { ...declared, ...rawTopic(name), config }
    this.#cluster = cluster
    this.#group = consumer.group
    this.#producer = new KafkaProducer(cluster, {}, () => {})
  }

  /** Creates the topic if it is missing, so that a wrong name fails now and not at the first bad record. */
  async open(): Promise<void> {
    const admin = new KafkaAdmin(this.#cluster)
    // Asked first: an application may have the right to write the topic, but not to create it.
    const known = await admin.listTopics()
    if (known.some(({ name }) => name === this.#topic.name)) return
    await admin.createTopics(this.#topic, { ifNotExists: true })
  }

  /** Resolves when all in-sync replicas have the copy. */
  async send(record: StoredRecord, error: unknown, attempts: number): Promise<void> {
    const { topic, partition, offset, timestamp, key, value } = record
    const text = typeof error === 'string' ? error : errorText(error)
    const origin = {
      topic,
      partition,
      offset,
      timestamp,
      ...(this.#group === undefined ? {} : { group: this.#group }),
      attempts,
      error: textWithoutCredentials(text, errorCharactersMax),
    }
    const headers = [
      ...record.headers
        .filter((header) => !header.key.startsWith(prefix))
        .map((header) => [header.key, header.value] as const),
      ...Object.entries(origin).map(([name, each]) => [prefix + name, String(each)] as const),
    ]
    const send = (): Promise<unknown> => this.#producer.send(this.#topic, { key, value, headers })
    const { telemetry } = this.#cluster
    const trace = telemetry && traceIn(storedHeaders(record))
    await (telemetry?.within(trace, send) ?? send())
    telemetry?.count('deadLetters', {
      'messaging.consumer.group.name': this.#group,
      'messaging.destination.partition.id': `${partition}`,
      'messaging.destination.name': topic,
    })
  }

  /** Fails what is unsent: those records are not done. */
  close(): void {
    this.#producer.abandon(new ActorlogError('CLOSED', 'the run has ended'))
  }
}

function errorText(error: unknown): string {
  const isErrorLike = isError(error) || stackOf(error) !== undefined
  return isErrorLike ? textOf(error) : inspected(withoutCredentials(error))
}
