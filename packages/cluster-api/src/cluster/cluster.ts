// A cluster inside this process: real brokers, on this thread or on their own, and a client connected to them. Without
// a port the client's frames go through memory; the protocol code is the same as over TCP.

import { ADMIN_LISTENER, type ListenerOptions } from '@actorlog/access'
import {
  awaitMetadata,
  type ClusterOptions as BrokerOptions,
  type Cluster as Brokers,
  HomesError,
  type ListenerAddresses,
  type LocalClusterOptions,
  StartError,
  startThreads,
  unenforcedWarnings,
} from '@actorlog/broker'
import {
  ActorlogError,
  type Admin,
  Client,
  type ClientDoors,
  type ClientOptions,
  callOptionNames,
  refuseUnknownOptions,
} from '@actorlog/client'
import type { HttpAccess, HttpServer } from '@actorlog/http-api'
import { type ClientVariables, clientVariables, ownConnection } from '@actorlog/listeners/clients'
import type { ResetOptions } from '@actorlog/operations'
import type { LogLine } from '@actorlog/telemetry'
import { shutdownFailuresText } from '@actorlog/user-io/text'
import type { OwnRegistry } from '../schemas/own-registry.ts'
import type { ProvidedSchema } from '../schemas/provide.ts'
import { forgetContent } from '../schemas/registry-content.ts'
import { type DataRequest, type OpenData, openData } from '../stored-data/open-data.ts'
import { Actors } from './actors.ts'
import { AuthorityFile } from './authority-file.ts'
import { type AddOptions, type DrainOptions, runBrokerChange } from './broker-change-options.ts'
import { type AddedBroker, addBroker, type RemovedBroker, removeBroker } from './broker-changes.ts'
import { type Chaos, ClusterChaos } from './chaos.ts'
import {
  brokerOptions,
  type ClusterOptions,
  hasThreads,
  warnOfSettings,
} from './cluster-options.ts'
import { ConnectedCluster } from './connected-cluster.ts'
import { type ClusterEvent, type EventOptions, EventStreams } from './event-stream.ts'
import { serveHttp, servesHttp } from './http.ts'
import { type Demand, limitWarnings, whyNoConnection } from './limit-warnings.ts'
import { withListenerCopies } from './listener-copies.ts'
import { type SecuredOptions, withListeners } from './listener-options.ts'
import { nodeIdWarnings } from './node-id-warning.ts'
import { resetCluster, type StoredDefaults, storedDefaults } from './reset.ts'
import { serveSchemaRegistry } from './schema-registry.ts'
import { brokersUntil } from './until.ts'

/** How long producers may take to deliver their records when the cluster closes. */
const clientCloseMsMax = 5_000

/** What commands add to the options. `chaos run` sees the traffic of a cluster on this thread with `wrapSockets`. */
interface CommandOptions extends Pick<LocalClusterOptions, 'wrapSockets'> {
  /** Tells the cluster's own client from others. */
  readonly client?: ClientOptions
  /** Adds listeners that the command has resolved itself. */
  readonly secure?: (plain: BrokerOptions) => SecuredOptions
  /** The names of further listeners like the first. */
  readonly listenerCopies?: readonly string[]
  /** What the flags say of a data directory. */
  readonly data?: DataRequest
  /** An address on which HTTP is served besides loopback. */
  readonly httpHost?: string | undefined
  /** The name by which commands reach the cluster. */
  readonly name?: string | undefined
  /** The folder of the checkout that has started the cluster. */
  readonly checkout?: string | undefined
  /** All brokers know what it has created when the start resolves. It runs again after each reset. */
  readonly prepare?: (admin: Admin) => Promise<void>
  /** Gets the brokers' log lines from the moment that they serve. */
  readonly onLog?: ((line: LogLine) => void) | undefined
  /** They are registered when the start resolves. */
  readonly schemas?: readonly ProvidedSchema[] | undefined
}

interface Started extends Omit<SecuredOptions, 'brokerOptions'> {
  readonly brokers: Brokers
  /** Left out: TCP. */
  readonly sockets?: ClientDoors['sockets']
  readonly isReachable: boolean
  /** The listener of `bootstrapServers`, if any is configured. */
  readonly firstListener: ListenerOptions | undefined
  readonly startOptions: BrokerOptions
  readonly data: OpenData
}

/** Brokers in this process. Leaving an `await using` block stops them and leaves nothing open. */
export class Cluster extends ConnectedCluster {
  /**
   * Injects faults into the brokers, their links and their disks, and heals them.
   *
   * @example
   * ```ts
   * await cluster.chaos.kill(2)
   * await cluster.chaos.restart(2)
   * ```
   */
  readonly chaos: Chaos
  /** The actors that the brokers are made of: lists, inspects, crashes, stalls and traces them. */
  readonly actors: Actors
  readonly #started: Started
  readonly #client: Client
  readonly #defaults: StoredDefaults
  readonly #streams: EventStreams
  readonly #unlisten: () => void
  readonly #isMemory: boolean
  readonly #signal: AbortSignal | undefined
  readonly #caFile: AuthorityFile | undefined
  #server: HttpServer | undefined
  #registry: OwnRegistry | undefined
  #prepare: CommandOptions['prepare']
  #closing: Promise<void> | undefined

  /**
   * Starts a cluster in this process, and resolves when every broker serves requests. Its errors have a `code`, such as
   * START_FAILED or INVALID_CONFIG.
   *
   * @example
   * ```ts
   * await using cluster = await Cluster.start({ brokers: 3 })
   * await cluster.admin.createTopics({ name: 'orders', partitions: 6 })
   * await cluster.producer().send('orders', { key: 'cart-1', value: 'paid' })
   * ```
   */
  static start(options?: ClusterOptions): Promise<Cluster>
  /** @internal */
  static start(options: ClusterOptions, command: CommandOptions): Promise<Cluster>
  static async start(options: ClusterOptions = {}, command?: CommandOptions): Promise<Cluster> {
    options.signal?.throwIfAborted()
    const started = await startBrokers(options, command)
    try {
      const { brokers } = started
      started.data.started()
      options.signal?.throwIfAborted()
      if (command === undefined) warnOfSettings(started.data.notes)
      if (command?.onLog !== undefined) brokers.onLog(command.onLog)
      if (options.storage === 'durable') {
        warnOfSettings(unenforcedWarnings(await brokers.statuses(), brokers.listeners))
        warnOfSettings(nodeIdWarnings(started.startOptions.properties, brokers.brokers))
      }
      const client = await connectTo(started, {
        onEvent: options.onEvent,
        isTraced: command === undefined,
        ...command?.client,
      })
      const call = options.signal === undefined ? {} : { signal: options.signal }
      const prepared = async (): Promise<StoredDefaults> => {
        if (command?.prepare !== undefined) {
          await command.prepare(client.admin)
          await awaitMetadata(brokers)
        }
        return await storedDefaults(client.admin, call)
      }
      const defaults = await prepared().catch(async (error: unknown) => {
        await client.close()
        throw error
      })
      const cluster = new Cluster({ ...started, defaults }, client, options)
      cluster.#prepare = command?.prepare
      await cluster.#serve(options, command)
      return cluster
    } catch (error) {
      await started.brokers.close({ now: true })
      const isHungUp = error instanceof ActorlogError && error.code === 'NETWORK_EXCEPTION'
      const why = isHungUp ? whyNoConnection(demandOf(options, started.startOptions)) : undefined
      throw why === undefined ? error : new ActorlogError('START_FAILED', why, { cause: error })
    }
  }

  /**
   * Connects to a cluster that runs elsewhere: `'host:port'`, or several separated by commas.
   *
   * @example
   * ```ts
   * await using cluster = await Cluster.connect('localhost:9092')
   * console.log(await cluster.admin.listTopics())
   * ```
   */
  static async connect(
    bootstrapServers: string,
    options: ClientOptions = {},
  ): Promise<ConnectedCluster> {
    return new ConnectedCluster(await Client.connect(bootstrapServers, options), bootstrapServers)
  }

  private constructor(
    started: Started & { readonly defaults: StoredDefaults },
    client: Client,
    options: ClusterOptions,
  ) {
    const { brokers } = started
    super(client, brokers.bootstrapServers, brokersUntil(brokers, client))
    this.#started = started
    this.#client = client
    this.#caFile = started.ca === undefined ? undefined : new AuthorityFile(started.ca)
    this.#defaults = started.defaults
    this.#isMemory = (options.storage ?? 'memory') === 'memory'
    this.chaos = new ClusterChaos(brokers, {
      seed: options.seed,
      connect: (clientId) => connectTo(started, { clientId }),
    })
    this.actors = new Actors(brokers.actors)
    const streams = new EventStreams()
    this.#streams = streams
    this.#unlisten = brokers.onDescribedEvent((event) => streams.tell(event))
    this.#signal = options.signal
    this.#signal?.addEventListener('abort', this.#aborted)
  }

  /** The addresses for other programs; throws NO_PORT if the cluster was started without a port. */
  override get bootstrapServers(): string {
    if (this.#started.isReachable) return this.#started.brokers.bootstrapServers
    throw new ActorlogError('NO_PORT', 'the cluster has no port', {
      hint: "start it with port: 'auto'; clients created from the cluster need none",
    })
  }

  /** The addresses of each listener; the first has `bootstrapServers`. */
  get listeners(): readonly ListenerAddresses[] {
    if (!this.#started.isReachable) return []
    return this.#started.brokers.listeners.filter(({ name }) => name !== ADMIN_LISTENER)
  }

  /** The certificate that clients must trust, as PEM, if the cluster has the option `tls`. */
  get ca(): string | undefined {
    return this.#started.ca
  }

  /** The HTTP API; throws NO_PORT if the cluster was started without the option `http`. */
  get http(): HttpAccess {
    if (this.#server !== undefined) return { url: this.#server.url, token: this.#server.token }
    throw new ActorlogError('NO_PORT', 'the cluster serves no HTTP', {
      hint: 'start it with http: true',
    })
  }

  /** The address of the web console, with its token; throws NO_PORT without the option `console`. */
  get consoleUrl(): string {
    if (this.#server?.consoleUrl !== undefined) return this.#server.consoleUrl
    throw new ActorlogError('NO_PORT', 'the cluster serves no console', {
      hint: 'start it with console: true',
    })
  }

  /** @internal */
  get ownBrokers(): Brokers {
    return this.#started.brokers
  }

  /** @internal */
  get dataNotes(): readonly string[] {
    return this.#started.data.notes
  }

  /** @internal */
  get ownRegistry(): OwnRegistry | undefined {
    return this.#registry
  }

  /** @internal */
  summary(): ReturnType<Brokers['status']> {
    return this.#started.brokers.status()
  }

  /** @internal */
  get measures(): Brokers['measures'] {
    return this.#started.brokers.measures
  }

  /** The address of the schema registry; throws NO_PORT without the option `schemaRegistry`. */
  get schemaRegistryUrl(): string {
    if (this.#registry !== undefined) return this.#registry.connection.url
    throw new ActorlogError('NO_PORT', 'the cluster serves no schema registry', {
      hint: 'start it with schemaRegistry: true',
    })
  }

  /**
   * The environment variables that tell other programs where the cluster is. With TLS or SASL they include
   * KAFKA_SECURITY_PROTOCOL, KAFKA_SSL_CA_LOCATION and KAFKA_SASL_MECHANISM, _USERNAME and _PASSWORD.
   */
  override get env(): ConnectedCluster['env'] &
    ClientVariables & {
      /** The URL of the HTTP API, with the option `http`. */
      readonly ACTORLOG_URL?: string
      /** The token of the HTTP API, with the option `http`. */
      readonly ACTORLOG_TOKEN?: string
      /** The URL of the schema registry, with the option `schemaRegistry`. */
      readonly SCHEMA_REGISTRY_URL?: string
    } {
    const { firstListener } = this.#started
    const caFile = this.#closing === undefined ? this.#caFile?.path : undefined
    const env = {
      ...super.env,
      ...(firstListener && clientVariables(firstListener, caFile)),
      ...(this.#registry && { SCHEMA_REGISTRY_URL: this.schemaRegistryUrl }),
    }
    if (this.#server === undefined) return env
    return { ...env, ACTORLOG_URL: this.#server.url, ACTORLOG_TOKEN: this.#server.token }
  }

  /** Starts one more broker, under an id that none has had. A durable cluster has it again at its next start. */
  addBroker(options: AddOptions = {}): Promise<AddedBroker> {
    const { brokers } = this.#started
    const port = options.port === 'auto' ? 0 : options.port
    return runBrokerChange('addBroker', this.admin, options, async (change) => {
      const added = await addBroker(change, brokers, {
        port,
        rebalance: options.rebalance === true,
      })
      await awaitMetadata(brokers)
      return added
    })
  }

  /** Drains a broker, running or not, and takes it out of the cluster for good. */
  removeBroker(id: number, options: DrainOptions = {}): Promise<RemovedBroker> {
    const { brokers } = this.#started
    return runBrokerChange('removeBroker', this.admin, options, async (change) => {
      const removed = await removeBroker(change, brokers, id)
      await awaitMetadata(brokers)
      return removed
    })
  }

  /** The cluster's events from now on, described in words. The loop ends when the cluster closes. */
  events(options: EventOptions = {}): AsyncIterable<ClusterEvent> {
    return this.#streams.open(options)
  }

  /**
   * The counters of each running broker since its start, by broker id: `bad_input.corrupt_message`,
   * `connections.accepted`, `actors.dead_letters`. The names may change between versions.
   */
  counters(): Promise<ReadonlyMap<number, Readonly<Record<string, number>>>> {
    return this.#started.brokers.counters()
  }

  /**
   * Empties the cluster for the next test: heals all faults, closes the consumers created from it, deletes all topics
   * and groups, and restores the brokers' settings. Addresses and producers stay valid. Members of other clients are
   * removed from their groups, but join again if they still run. With `keepTopics`, the topics stay and are emptied.
   */
  async reset(options: ResetOptions = {}): Promise<void> {
    refuseUnknownOptions('reset', options, { ...callOptionNames, keepTopics: true })
    options.signal?.throwIfAborted()
    const provide = async (admin: Admin): Promise<void> => {
      await this.#prepare?.(admin)
      await this.#registry?.provideAgain()
    }
    const { brokers } = this.#started
    const target = { brokers, connect: () => this.#client, defaults: this.#defaults, provide }
    try {
      await resetCluster(target, options)
    } finally {
      if (this.#registry !== undefined) forgetContent(this.#registry.connection.url)
    }
  }

  /** Closes the clients, then the brokers; durable ones are shut down cleanly. Idempotent. */
  override close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  async #serve(options: ClusterOptions, command?: CommandOptions): Promise<void> {
    try {
      this.#registry = await serveSchemaRegistry(this.#started, options, {
        schemas: command?.schemas,
        clientId: command?.client?.clientId,
      })
      this.#server = await serveHttp(this.#started, options, {
        stop: this.#aborted,
        reset: (call) => this.reset(call),
        host: command?.httpHost,
        name: command?.name,
        checkout: command?.checkout,
      })
      this.#signal?.throwIfAborted()
    } catch (error) {
      await this.#server?.close()
      await this.close()
      throw error
    }
  }

  async #close(): Promise<void> {
    this.#signal?.removeEventListener('abort', this.#aborted)
    try {
      await this.#server?.close()
      await this.#registry?.close()
      await within(clientCloseMsMax, super.close({ timeout: clientCloseMsMax }))
    } finally {
      this.#unlisten()
      this.#caFile?.remove()
      this.#streams.close()
      if (this.#isMemory) await this.#started.brokers.history.flush()
      await this.#started.brokers.close({ now: this.#isMemory })
      const { shutdownFailures } = this.#started.brokers
      // Not an error: a test may well end while the disk fault that it has injected still acts.
      if (shutdownFailures.length > 0) {
        const kind = { type: 'ActorlogWarning', code: 'ACTORLOG_UNCLEAN_SHUTDOWN' }
        process.emitWarning(shutdownFailuresText(shutdownFailures), kind)
      }
    }
  }

  protected override get isTransient(): boolean {
    return this.#isMemory
  }

  readonly #aborted = (): void => {
    // The owner sees a failure when it disposes the cluster, which returns the same promise.
    this.close().catch(() => {})
  }
}

function connectTo(
  { brokers, sockets, ownClient }: Started,
  options: ClientOptions = {},
): Promise<Client> {
  const addresses = brokers.brokers.map(({ host, port }) => ({ host, port }))
  const doors = sockets === undefined ? {} : { doors: { sockets } }
  const own = ownClient && ownConnection(ownClient, brokers.listeners)
  return Client.connect(own?.[0] ?? addresses, { ...own?.[1], ...options, ...doors })
}

async function startBrokers(options: ClusterOptions, command?: CommandOptions): Promise<Started> {
  const plain = brokerOptions(options)
  const { brokerOptions: resolved, ...secured } =
    command?.secure?.(plain) ?? (await withListeners(plain, options))
  const request = command?.data ?? { isUnprotected: options.unprotected === true }
  const data = await openData(resolved, request, command ? 'command' : 'library')
  const kept = { ...resolved, properties: data.properties }
  const startOptions = withListenerCopies(kept, command?.listenerCopies)
  const security = { ...secured, startOptions, data, firstListener: resolved.listeners?.[0] }
  const isReachable =
    startOptions.listeners !== undefined ||
    options.port !== undefined ||
    hasThreads(options) ||
    servesHttp(options) ||
    (options.schemaRegistry ?? false) !== false
  // A command has named them in its own way, and a cluster without ports and files meets none.
  if (command === undefined && (isReachable || startOptions.folder !== undefined)) {
    for (const message of limitWarnings(demandOf(options, startOptions)))
      process.emitWarning(message, { type: 'ActorlogWarning', code: 'ACTORLOG_LOW_LIMIT' })
  }
  try {
    if (hasThreads(options))
      return { brokers: await startThreads(startOptions), isReachable, ...security }
    const { startLocal } = await import('./local-brokers.ts')
    const { cluster, sockets } = await startLocal({
      ...startOptions,
      isInternal: !isReachable,
      wrapSockets: command?.wrapSockets,
    })
    return { brokers: cluster, isReachable, ...security, ...(isReachable ? {} : { sockets }) }
  } catch (cause) {
    if (cause instanceof HomesError)
      throw new ActorlogError(cause.code, cause.message, { cause, hint: cause.hint })
    if (!(cause instanceof StartError)) throw cause
    throw new ActorlogError('START_FAILED', cause.message, { cause, hint: hintOf(cause.reason) })
  }
}

function demandOf(
  options: ClusterOptions,
  { brokers, threadsPerBroker = 1, folder }: BrokerOptions,
): Demand {
  return { threads: hasThreads(options) ? brokers * threadsPerBroker : 0, folder }
}

function hintOf(reason: string): string {
  if (reason.includes('EADDRINUSE')) return "the port is in use; port: 'auto' picks free ones"
  if (reason.includes('EBUSY'))
    return 'another cluster uses the data directory; choose another name'
  return 'the reason is from the first broker that failed'
}

/** Waits for `work`, but at most `ms`; a later failure is ignored. */
async function within(ms: number, work: Promise<void>): Promise<void> {
  let timer: NodeJS.Timeout | undefined
  const over = new Promise<void>((resolve) => {
    timer = setTimeout(resolve, ms)
  })
  try {
    await Promise.race([work, over])
  } finally {
    clearTimeout(timer)
    work.catch(() => {})
  }
}
