// A connection to any Kafka cluster, with the API of an in-process cluster except for fault injection.

import type {
  Admin,
  AnyTopic,
  CallOptions,
  Client,
  Consumer,
  ConsumerOptions,
  KeyOf,
  Producer,
  ProducerOptions,
  ShareConsumer,
  ShareConsumerOptions,
  ValueOf,
} from '@actorlog/client'
import { addressVariables } from './address-variables.ts'
import { consumerAllowingBreakpoints, producerAllowingBreakpoints } from './breakpoint-defaults.ts'
import { type DrainOptions, runBrokerChange } from './broker-change-options.ts'
import { movesOf } from './broker-changes.ts'
import type { DrainedBroker } from './broker-moves.ts'
import { AdminUntil, type Until } from './until.ts'

/** A connected cluster. Leaving an `await using` block closes everything created from it. */
export class ConnectedCluster implements AsyncDisposable {
  /**
   * Waits for a condition of the cluster, so that a test needs no sleep.
   *
   * @example
   * ```ts
   * await cluster.until.leader('orders', 0)
   * ```
   */
  readonly until: Until
  readonly #client: Client
  readonly #bootstrapServers: string

  constructor(client: Client, bootstrapServers: string, until?: Until) {
    this.#client = client
    this.#bootstrapServers = bootstrapServers
    const onChange = () => () => {}
    this.until = until ?? new AdminUntil({ client, brokers: undefined, onChange })
  }

  /** A string of the form `'host:port,host:port'`. */
  get bootstrapServers(): string {
    return this.#bootstrapServers
  }

  /** Environment variables that tell other programs where the cluster is. */
  get env(): Readonly<
    Record<
      | 'KAFKA_BROKERS'
      | 'KAFKA_BOOTSTRAP_SERVERS'
      | 'SPRING_KAFKA_BOOTSTRAP_SERVERS'
      | 'Quix__Broker__Address',
      string
    >
  > {
    return addressVariables(this.bootstrapServers)
  }

  /** How `System.start({ cluster })` connects its threads. */
  get connection(): Client['connection'] {
    const marked = { ...this.#client.connection, isTransient: this.isTransient }
    return this.isTransient ? marked : this.#client.connection
  }

  /** Whether the cluster ends with this process, and keeps nothing. @internal */
  protected get isTransient(): boolean {
    return false
  }

  /**
   * Administers topics, groups, settings and access. It needs no closing.
   *
   * @example
   * ```ts
   * await cluster.admin.createTopics({ name: 'orders', partitions: 6 })
   * console.log(await cluster.admin.listTopics())
   * ```
   */
  get admin(): Admin {
    return this.#client.admin
  }

  /**
   * Creates a producer, which writes records. It is closed with the cluster.
   *
   * @example
   * ```ts
   * const producer = cluster.producer()
   * const { partition, offset } = await producer.send('orders', { key: 'cart-1', value: 'paid' })
   * ```
   */
  producer(options: ProducerOptions = {}): Producer {
    return this.#client.producer(this.isTransient ? producerAllowingBreakpoints(options) : options)
  }

  /**
   * Creates a consumer, which reads records. With `group`, it shares the partitions with the other members and commits
   * its offsets. It is closed with the cluster.
   *
   * @example
   * ```ts
   * const orders = topic('orders', { key: codec.string, value: codec.string })
   * for await (const record of cluster.consumer({ topics: orders, group: 'billing' })) {
   *   console.log(record.key, record.value)
   * }
   * ```
   */
  consumer<T extends AnyTopic | string | RegExp>(
    options: ConsumerOptions<T>,
  ): Consumer<KeyOf<T>, ValueOf<T>> {
    return this.#client.consumer(this.isTransient ? consumerAllowingBreakpoints(options) : options)
  }

  /**
   * A member of a share group (KIP-932), which reads topics as a queue.
   *
   * @example
   * ```ts
   * for await (const record of cluster.shareConsumer({ topics: 'jobs', group: 'workers' })) {
   *   console.log(record.offset)
   * }
   * ```
   */
  shareConsumer<T extends AnyTopic | string>(
    options: ShareConsumerOptions<T>,
  ): ShareConsumer<KeyOf<T>, ValueOf<T>> {
    return this.#client.shareConsumer(options)
  }

  /**
   * Moves all partitions off a broker, and keeps new ones away from it. Rejects with INVALID_REPLICATION_FACTOR, before
   * anything moves, if the other brokers cannot hold them.
   */
  drainBroker(id: number, options: DrainOptions = {}): Promise<DrainedBroker> {
    return runBrokerChange('drainBroker', this.admin, options, (it) => movesOf(it, id).drain(id))
  }

  /** Lets a drained broker get new partitions again. */
  undrainBroker(id: number, options: CallOptions = {}): Promise<void> {
    return runBrokerChange('undrainBroker', this.admin, options, (it) =>
      movesOf(it, id).undrain(id),
    )
  }

  /** Closes producers and consumers, then the connections; what is unfinished after `timeout` fails. Idempotent. */
  close(options: Pick<CallOptions, 'timeout'> = {}): Promise<void> {
    return this.#client.close(options)
  }

  /** Calls `close` at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }
}
