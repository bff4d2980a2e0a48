// One client of one cluster; the producers, consumers and the admin created from it share its connections.

import type { Address } from '@actorlog/io-interfaces'
import { tlsClientSockets } from '@actorlog/io-node'
import { messageOf } from '@actorlog/io-node/errors'
import type { Api } from '@actorlog/protocol'
import type { Admin } from './admin/admin.ts'
import { expectFields } from './admin/arguments.ts'
import { callsFor } from './admin/calls.ts'
import { committedOffsetsOf, type NextOffset } from './admin/committed-offsets.ts'
import { KafkaAdmin } from './admin/kafka-admin.ts'
import {
  type Bootstrap,
  type ClientOptions,
  clientOptionNames,
  isTraced,
  tlsOptionNames,
} from './client-options.ts'
import type { Consumer, ConsumerOptions } from './consumer/consumer.ts'
import { KafkaConsumer } from './consumer/kafka-consumer.ts'
import { Deadline } from './deadline.ts'
import type { ClientDoors } from './doors.ts'
import { type CallOptions, durationMs } from './duration.ts'
import { ActorlogError } from './errors.ts'
import type { ClientEvent } from './events.ts'
import { nodeDoors } from './node-doors.ts'
import { KafkaProducer } from './producer/kafka-producer.ts'
import type { Producer, ProducerOptions } from './producer/producer.ts'
import { checkedSasl } from './security/sasl-options.ts'
import { KafkaShareConsumer } from './share/kafka-share-consumer.ts'
import type { ShareConsumer, ShareConsumerOptions } from './share/share-consumer.ts'
import type { SpanClient } from './telemetry/operation.ts'
import type { AnyTopic, KeyOf, ValueOf } from './topic.ts'
import { TransactionalProducer } from './transactions/transactional-producer.ts'
import { refuseUnknownOptions } from './unknown-options.ts'
import { Cluster } from './wire/cluster.ts'
import type { FetchLimits } from './wire/fetch-window.ts'
import { wireMs } from './wire-number.ts'

const defaultClientId = 'actorlog'
const defaultRequestTimeoutMs = 30_000
const defaultConnectTimeoutMs = 10_000
const defaultPort = 9092

interface Closable {
  close(): Promise<void>
  /** Fails all unfinished work. */
  abandon?(error: ActorlogError): void
}

/** The arguments of `Client.connect`. */
interface ClientConnection {
  /** The addresses of the brokers to try first. */
  readonly bootstrap: Bootstrap
  /** The options of the client. */
  readonly options: ClientOptions
}

/** A connected client. Leaving an `await using` block closes it and everything created from it. */
export class Client implements AsyncDisposable {
  /** Administers topics, groups and settings, over the connections of this client. */
  readonly admin: Admin
  readonly #cluster: Cluster
  readonly #connection: ClientConnection
  readonly #made = new Set<Closable>()
  #closing: Promise<void> | undefined
  #allClosed: (() => void) | undefined

  private constructor(cluster: Cluster, connection: ClientConnection) {
    this.#connection = connection
    this.#cluster = cluster
    this.admin = new KafkaAdmin(cluster)
  }

  /**
   * Connects to the first broker that answers; otherwise fails with the cause: BROKER_UNREACHABLE, TIMED_OUT, …
   *
   * @example
   * ```ts
   * await using client = await Client.connect('localhost:9092')
   * console.log(await client.admin.listTopics())
   * ```
   */
  static async connect(bootstrap: Bootstrap, options: ClientOptions = {}): Promise<Client> {
    refuseUnknownOptions('connect', options, clientOptionNames)
    const connectMs = Math.max(defaultConnectTimeoutMs, durationMs(options.requestTimeout ?? 0))
    const cluster = new Cluster(addressesOf(bootstrap), {
      doors: { ...nodeDoors(), ...options.doors, ...tlsSockets(bootstrap, options) },
      sasl: options.sasl ? checkedSasl(options.sasl) : undefined,
      onEvent: options.onEvent,
      onRequest: options.onRequest,
      softwareName: options.softwareName,
      isTraced: isTraced(options),
      clientId: options.clientId ?? defaultClientId,
      requestTimeoutMs: wireMs(options.requestTimeout ?? defaultRequestTimeoutMs),
      connectMs: durationMs(options.timeout ?? connectMs),
    })
    const deadline = new Deadline(cluster.doors, options, connectMs)
    try {
      await cluster.refreshWithin(deadline)
    } catch (error) {
      cluster.close(closedError())
      throw error
    }
    return new Client(cluster, { bootstrap, options })
  }

  /** The arguments of `connect`, with which another thread can connect in the same way. */
  get connection(): ClientConnection {
    return this.#connection
  }

  /** The client's clock, timers and randomness, for code that builds on it and must run in a simulation too. */
  get doors(): ClientDoors {
    return this.#cluster.doors
  }

  /** What spans say of a client of that connection, before it has connected. @internal */
  static spanClientOf({ bootstrap, options }: ClientConnection): SpanClient {
    const [first] = addressesOf(bootstrap)
    return { clientId: options.clientId ?? defaultClientId, addressOf: () => first }
  }

  /** The id by which its consumers now fetch from a topic. It sends no request. @internal */
  knownTopicId(topic: string): string | undefined {
    return this.#cluster.view.topic(topic)?.id
  }

  /** What spans say of this client. @internal */
  get spanClient(): SpanClient {
    return this.#cluster
  }

  /** Sends a request for which `admin` has no method, to any broker. @internal */
  request<Q, QI, R, RI>(api: Api<Q, QI, R, RI>, request: QI): Promise<R> {
    return callsFor(this.#cluster, {}).any(api, () => request)
  }

  /** The offsets that a group has committed; none if it does not exist. @internal */
  committedOffsets(group: string): Promise<NextOffset[]> {
    return committedOffsetsOf(callsFor(this.#cluster, {}), group)
  }

  /** Until when a quota has last held back any of its writes, by the monotonic clock. @internal */
  get writesThrottledUntil(): number {
    return this.#cluster.writesThrottledUntil
  }

  /** Has its consumers fetch less at once where other responses would wait too long behind theirs. @internal */
  limitFetches(limits: FetchLimits): void {
    this.#cluster.fetchWindows.limit(limits)
  }

  /** Reports an event of code that builds on the client, like the client's own: to `onEvent`, or as a warning. */
  emit(event: ClientEvent): void {
    expectFields('emit', event, ['type'])
    this.#cluster.events.emit(event)
  }

  /** Creates a producer, which writes records. It is closed with the client. */
  producer(options: ProducerOptions = {}): Producer {
    this.#check()
    const Kind = options?.transactionalId === undefined ? KafkaProducer : TransactionalProducer
    const { allowExpiredTimestamps } = this.#connection.options
    const filled = allowExpiredTimestamps ? { allowExpiredTimestamps, ...options } : options
    return this.#keep((closed) => new Kind(this.#cluster, filled, closed))
  }

  /**
   * Creates a consumer, which reads records. With `group`, it shares the partitions with the other members and commits
   * its offsets.
   */
  consumer<T extends AnyTopic | string | RegExp>(
    options: ConsumerOptions<T>,
  ): Consumer<KeyOf<T>, ValueOf<T>> {
    this.#check()
    const consumer = this.#keep((closed) => new KafkaConsumer(this.#cluster, options, closed))
    // The element types follow from the topics' codecs, which the compiler cannot see here.
    return consumer as Consumer<unknown, unknown> as Consumer<KeyOf<T>, ValueOf<T>>
  }

  /** A member of a share group (KIP-932), which reads topics as a queue. */
  shareConsumer<T extends AnyTopic | string>(
    options: ShareConsumerOptions<T>,
  ): ShareConsumer<KeyOf<T>, ValueOf<T>> {
    this.#check()
    const consumer = this.#keep((closed) => new KafkaShareConsumer(this.#cluster, options, closed))
    return consumer as ShareConsumer<unknown, unknown> as ShareConsumer<KeyOf<T>, ValueOf<T>>
  }

  /**
   * Closes everything created from the client, then its connections. Work unfinished after `timeout` fails with
   * CLOSED; by default each record keeps its full `deliveryTimeout`.
   */
  async close(options: Pick<CallOptions, 'timeout'> = {}): Promise<void> {
    refuseUnknownOptions('close', options, { timeout: true })
    const { timeout } = options
    const timeoutMs = timeout === undefined ? undefined : durationMs(timeout)
    this.#closing ??= this.#close(timeoutMs)
    await this.#closing
  }

  /** Closes the consumers created from the client, whatever errors they have met; the rest stays usable. */
  async closeConsumers(): Promise<void> {
    const consumers = [...this.#made].filter((made) => Symbol.asyncIterator in made)
    await Promise.allSettled(consumers.map((consumer) => consumer.close()))
  }

  /** Closes the client at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  #check(): void {
    if (this.#closing !== undefined) throw closedError()
  }

  #keep<T extends Closable>(make: (closed: () => void) => T): T {
    const made = make(() => {
      this.#made.delete(made)
      if (this.#made.size === 0) this.#allClosed?.()
    })
    this.#made.add(made)
    return made
  }

  async #close(timeoutMs: number | undefined): Promise<void> {
    const cancel =
      timeoutMs === undefined
        ? undefined
        : this.#cluster.doors.timer(timeoutMs, () => this.#abandon())
    const outcomes = await Promise.allSettled([...this.#made].map((made) => made.close()))
    const end = (): void => {
      cancel?.()
      this.#cluster.close(closedError())
    }
    // A consumer closed in its own callback commits and leaves the group only after that callback returns.
    if (this.#made.size === 0) end()
    else this.#allClosed = end
    for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason
  }

  #abandon(): void {
    this.#cluster.close(closedError())
    for (const made of [...this.#made]) made.abandon?.(closedError())
  }
}

/** As `SSL://`, `SASL_SSL://` and `kafka+ssl://`. */
const TLS_SCHEME = /(?:^|[,\s_+.-])(?:ssl|tls):\/\//i

function tlsSockets(
  bootstrap: Bootstrap,
  { tls: given, doors }: ClientOptions,
): Partial<Pick<ClientDoors, 'sockets'>> {
  const isInAddress = [bootstrap].flat().some((it) => typeof it === 'string' && TLS_SCHEME.test(it))
  if (isInAddress && given === false)
    throw new ActorlogError('INVALID_ARGUMENT', 'the address asks for TLS, but tls is false')
  const tls = given || isInAddress
  if (!tls) return {}
  if (doors?.sockets !== undefined) {
    throw new ActorlogError('INVALID_ARGUMENT', 'tls needs TCP, not sockets of another kind')
  }
  const options = tls === true ? {} : tls
  refuseUnknownOptions('tls', options, tlsOptionNames)
  try {
    return { sockets: tlsClientSockets(options) }
  } catch (cause) {
    const why = messageOf(cause)
    throw new ActorlogError('INVALID_ARGUMENT', `a certificate or key cannot be used: ${why}`, {
      cause,
      hint: 'check that key and certificate belong together, and the passphrase',
    })
  }
}

function closedError(): ActorlogError {
  return new ActorlogError('CLOSED', 'the client is closed')
}

/** Parses addresses such as `'host:port,[::1]:port,host,PLAINTEXT://host:port'`. */
function addressesOf(bootstrap: Bootstrap): readonly Address[] {
  const given = [bootstrap].flat()
  const addresses = given.flatMap((each) => (typeof each === 'string' ? parsed(each) : [each]))
  // An unset environment variable arrives as undefined.
  if (typeof addresses[0]?.host !== 'string') throw badAddress(String(bootstrap))
  return addresses
}

function parsed(text: string): Address[] {
  return text
    .split(',')
    .map((each) => each.trim())
    .filter((each) => each !== '')
    .map((each) => {
      // A scheme, as in a broker's `listeners`, decides only on TLS.
      const match = /^(?:[\w.%+-]+:\/\/)?(?:\[([^\]]+)\]|([^:/]+))(?::(\d{1,5}))?$/.exec(each)
      const port = Number(match?.[3] ?? defaultPort)
      const host = match?.[1] ?? match?.[2]
      if (host === undefined || port < 1 || port > 65_535) throw badAddress(each)
      return { host, port }
    })
}

function badAddress(text: string): ActorlogError {
  return new ActorlogError('INVALID_ARGUMENT', `invalid broker address '${text}'`, {
    hint: 'use host:port, with commas between several',
  })
}
