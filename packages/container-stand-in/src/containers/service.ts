// The broker or the schema registry of a container, from its launch by the start script to the container's removal.

import { posix } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { parseProperties } from '@actorlog/config'
import {
  brokerVariables,
  expectWholeCluster,
  type ScramUser,
  settingOf,
} from '../decisions/broker-variables.ts'
import { EngineError, Refusal } from '../decisions/errors.ts'
import {
  advertisesSame,
  boundEndpoints,
  type Endpoint,
  isProtected,
  listenerSettings,
  type PlannedListener,
  planListeners,
} from '../decisions/listeners.ts'
import { brokerReadyLines, LISTENERS_CONFIRMED, REGISTRY_READY } from '../decisions/ready-lines.ts'
import { isKafkaCredential, registrySettings } from '../decisions/registry-settings.ts'
import type { Texts } from '../decisions/requests.ts'
import { keyFolders, routineNames } from '../decisions/routine-settings.ts'
import type { Container } from './container.ts'
import type { Broker, Route, Service } from './services.ts'

/** Tests may start their containers in parallel. Confluent's registry waits this long for Kafka. */
const BROKER_WAIT_MS = 40_000

/** What describes a broker. */
export interface BrokerSource {
  readonly env: Texts
  readonly propertiesFile?: string
  readonly settings?: Texts
  /** The container's other services: for each of their ports, the loopback port. */
  readonly otherPorts?: ReadonlyMap<number, number>
  /** In place of Kafka's. */
  readonly readyLines?: readonly string[]
}

interface FoundBroker {
  readonly owner: ContainerService
  readonly broker: Broker
  /** The port in the broker's container. */
  readonly port: number
}

/** A broker keeps its data while its container is stopped. */
export class ContainerService {
  /** For each port of the container, the loopback port that serves it. Empty until the service is ready. */
  readonly ports: Map<number, number> = new Map()
  /** What `kafka-storage format` was given. */
  readonly storage: { readonly users: Map<string, ScramUser>; clusterId?: string | undefined } = {
    users: new Map(),
  }
  zooKeeperPort: number | undefined
  readonly #container: Container
  /** Resolves to undefined if the launch has failed. */
  #launched: Promise<Service | undefined> | undefined
  #broker: Broker | undefined
  #zooKeeperConnect: string | undefined
  #firstSettings: Texts | undefined
  #settings: Texts = {}
  #listeners: readonly PlannedListener[] = []

  constructor(container: Container) {
    this.#container = container
  }

  get isLaunched(): boolean {
    return this.#launched !== undefined
  }

  get isPaused(): boolean {
    return this.#container.status === 'paused'
  }

  /** The broker with its listeners, from when it is ready until it stops. */
  get kafka(): { broker: Broker; listeners: readonly PlannedListener[] } | undefined {
    return this.ports.size > 0 && this.#broker
      ? { broker: this.#broker, listeners: this.#listeners }
      : undefined
  }

  /** The container's port of the first listener that tests can reach, also while the broker is stopped. */
  get publishedListenerPort(): number | undefined {
    return this.#broker && this.#listeners.find(({ advertised }) => advertised.port !== 0)?.port
  }

  isProtectedAt(port: number): boolean {
    return this.#listeners.some((it) => it.port === port && isProtected(it.name, this.#settings))
  }

  /** The ports whose checks succeed. The broker does the work of ZooKeeper and the controller, so theirs count too. */
  get checkedPorts(): number[] {
    if (this.ports.size === 0) return []
    const controllers = boundEndpoints(this.#settings).controllers.map(({ port }) => port)
    return [
      ...this.ports.keys(),
      ...controllers,
      ...(this.zooKeeperPort ? [this.zooKeeperPort] : []),
    ]
  }

  /** `start` fills `ports` once its service is ready. */
  async run(start: () => Promise<Service>, signal: AbortSignal): Promise<void> {
    if (this.isLaunched) throw new Refusal('a second server in one container')
    const { spec, engine, log } = this.#container
    log.write(1, `actorlog stands in for ${spec.image.reference}\n`)
    const launched = start()
    this.#launched = launched.catch((error: unknown) => {
      if (error !== signal.reason) this.#container.fail(error)
      return undefined
    })
    await launched
    engine.changes.announce()
  }

  async setPaused(isPaused: boolean): Promise<void> {
    const service = await this.#launched
    await (isPaused ? service?.pause?.() : service?.resume?.())
  }

  async stop(how: 'stop' | 'kill'): Promise<void> {
    const service = await this.#launched
    this.#launched = undefined
    this.ports.clear()
    await service?.stop(how)
  }

  async close(): Promise<void> {
    // Only now is it known that no module corrects the address after the start.
    for (const { name, replaced } of this.#listeners) {
      if (replaced !== undefined)
        this.#container.warn(
          `${name} advertised its published port, not ${replaced}, which your tests could not reach`,
        )
    }
    await this.#broker?.close()
  }

  /** Waits for the broker that this container reaches at one of the addresses. */
  async findBroker(addresses: readonly Endpoint[], signal: AbortSignal): Promise<FoundBroker> {
    const from = this.#container
    const { engine } = from
    const shown = addresses.map(({ host, port }) => `${host}:${port}`).join()
    const refusal = new Refusal(
      `the address ${shown} in a container`,
      'name a listener of a Kafka container on the same network, as ALIAS:PORT with the port inside that container',
    )
    const find = (): FoundBroker | undefined => {
      const reached = addresses.flatMap(({ host, port }) => engine.resolve(from, host, port) ?? [])
      const ready = [...engine.containers].map((it) => it.service).filter((it) => it.kafka)
      for (const { container, port } of reached) {
        const owner = ready.find((it) => it.#isReachedAt(container, port))
        if (owner?.kafka) return { owner, broker: owner.kafka.broker, port }
      }
      const isStarting = reached.some(
        ({ container: { spec, service }, port }) =>
          port === service.zooKeeperPort ||
          (spec.image.service === 'kafka' && service.ports.size === 0),
      )
      const mayCome =
        reached.length === 0 &&
        this.ports.size === 0 &&
        [...from.networks.keys()].some(({ name }) => name !== 'bridge')
      if (isStarting || mayCome) return undefined
      throw refusal
    }
    const found = await engine.changes.until(find, signal, BROKER_WAIT_MS)
    if (found === undefined) throw refusal
    return found
  }

  /** A script that talks to ZooKeeper passes by SASL and ACLs, so it connects as a super user. */
  routeTo(broker: Broker, port: number): Route {
    const listener = this.#listeners.find((it) => it.port === port)
    if (listener === undefined) return broker.ownRoute
    if (!listener.leadsElsewhere) return { servers: `localhost:${broker.portOf(listener.name)}` }
    throw new Refusal(
      `a script on the listener ${listener.name}, which advertises an address outside the container`,
      'use another listener',
    )
  }

  /** Some modules set `advertised.listeners` after the start, to the published ports that are advertised already. */
  confirmAdvertised(advertised: string): void {
    const listeners = this.#listeners.map(({ name, port }) => `${name}://:${port}`).join()
    const wanted = this.#plan({ listeners, ...this.#settings, 'advertised.listeners': advertised })
    if (!advertisesSame(wanted, this.#listeners))
      throw new Refusal(
        'a change of advertised.listeners on a running broker',
        'set KAFKA_ADVERTISED_LISTENERS',
      )
    this.#listeners = wanted
    this.say(LISTENERS_CONFIRMED)
  }

  /** ZooKeeper's port leads to the broker that uses it. */
  #isReachedAt(container: Container, port: number): boolean {
    const isOwn = container === this.#container
    if (port === container.service.zooKeeperPort)
      return isOwn || this.#zooKeeperContainer() === container
    return isOwn && this.#listeners.some((it) => it.port === port)
  }

  #zooKeeperContainer(): Container | undefined {
    const from = this.#container
    const [, host, port = 2181] = /^([^:,/]+)(?::(\d+))?/.exec(this.#zooKeeperConnect ?? '') ?? []
    return host === undefined ? undefined : from.engine.resolve(from, host, Number(port))?.container
  }

  #hasZooKeeper(): boolean {
    const other = this.#zooKeeperContainer() ?? this.#container
    return this.zooKeeperPort !== undefined || other !== this.#container
  }

  /** The same text for all brokers that name one ZooKeeper, by whichever of its container's names. */
  #zooKeeper(): string | undefined {
    const from = this.#container
    return this.#zooKeeperConnect?.replace(
      /^[^:]*/,
      (host) => from.engine.resolve(from, host, 0)?.container.id ?? host,
    )
  }

  #sharesZooKeeper(): boolean {
    const from = this.#container
    const own = this.#zooKeeper()
    const neighbors = [...from.engine.containers].filter(
      (it) => it !== from && it.isUp && it.namesFor(from).length > 0,
    )
    return own !== undefined && neighbors.some((it) => it.service.#zooKeeper() === own)
  }

  async launchBroker(source: BrokerSource): Promise<Broker> {
    const given = { ...source.env, ...source.settings }
    this.#firstSettings ??= given
    if (this.#broker && !isDeepStrictEqual(given, this.#firstSettings))
      this.#container.warn(
        'changed variables have no effect here: a broker restarts with its first settings',
      )
    await this.#broker?.restart()
    this.#broker ??= await this.#startBroker(source)
    for (const { name, port } of this.#listeners) this.ports.set(port, this.#broker.portOf(name))
    for (const [port, served] of source.otherPorts ?? []) this.ports.set(port, served)
    this.say(
      ...(source.readyLines ??
        brokerReadyLines(
          this.#broker.id,
          [...this.ports.keys()],
          this.#hasZooKeeper(),
          Date.now(),
        )),
    )
    return this.#broker
  }

  #startBroker({ env, propertiesFile, settings = {}, otherPorts }: BrokerSource): Promise<Broker> {
    const container = this.#container
    const {
      engine,
      files,
      log,
      spec: { image },
    } = container
    const variables = brokerVariables(env, image, this.zooKeeperPort !== undefined)
    const file = propertiesFile ?? image.propertiesFiles.find((it) => files.read(it) !== undefined)
    const inFile = parseProperties(String((file && files.read(file)) ?? ''))
    this.#zooKeeperConnect = settingOf('zookeeper.connect', env, inFile)
    expectWholeCluster(env, inFile, this.#sharesZooKeeper())
    return engine.services.startBroker({
      ...variables,
      settings,
      routine: [...variables.routine, ...routineNames(variables.env, inFile, this.#hasZooKeeper())],
      clusterId: variables.clusterId ?? this.storage.clusterId,
      container: container.name,
      kafkaVersion: image.kafkaVersion,
      users: [...this.storage.users.values()],
      propertiesFile: file && files.hostPath(file),
      hostPath: (path) => files.hostPath(path),
      placeListeners: async (settings) => {
        const { clients } = boundEndpoints(settings)
        const ports = [...clients.map(({ port }) => port), ...(otherPorts?.keys() ?? [])]
        if (new Set(ports).size < ports.length)
          throw new EngineError(400, 'two listeners have the same port')
        const inner = settingOf('inter.broker.listener.name', env, inFile)?.toUpperCase()
        if (inner !== undefined && !clients.some(({ name }) => name === inner))
          container.warn(
            `inter.broker.listener.name is ${inner}, which is no listener: Apache Kafka would not start`,
          )
        await this.publishOnHostNetwork(ports)
        for (const folder of keyFolders(settings)) files.markFolderUsed(folder)
        this.#settings = settings
        this.#listeners = this.#plan(settings)
        return listenerSettings(this.#listeners)
      },
      warn: (message) => container.warn(message),
      log: (text) => log.write(1, text),
    })
  }

  async launchRegistry(env: Texts, signal: AbortSignal): Promise<Service> {
    const settings = registrySettings(env)
    const { owner, broker, port } = await this.findBroker(settings.kafka, signal)
    const listener = owner.#listeners.find((it) => it.port === port)?.name
    const isSecured = owner.isProtectedAt(port)
    for (const name of settings.ignored) {
      const value = env[name] ?? ''
      // The warning below stands for all credentials and their files.
      const isCovered = isKafkaCredential(name) && (isSecured || value === 'PLAINTEXT')
      if (!isCovered) this.#container.warn(`${name} has no effect here`)
      else if (name.endsWith('_LOCATION'))
        this.#container.files.markFolderUsed(posix.dirname(value))
    }
    if (isSecured)
      this.#container.warn(
        `the registry connects as a super user, so its access to the listener ${listener} is not tested`,
      )
    await this.publishOnHostNetwork(settings.ports)
    const registry = await broker.startRegistry(settings, (text) =>
      this.#container.log.write(2, text),
    )
    for (const port of settings.ports) this.ports.set(port, registry.port)
    this.say(REGISTRY_READY)
    return registry
  }

  async publishOnHostNetwork(ports: readonly number[]): Promise<void> {
    if (this.#container.spec.networkMode === 'host')
      await this.#container.publish(ports.map((port) => ({ port, hostPort: port })))
  }

  #plan(settings: Texts): PlannedListener[] {
    const container = this.#container
    return planListeners(settings, {
      bindings: container.bindings,
      names: container.namesFor(container),
    })
  }

  say(...lines: readonly string[]): void {
    for (const line of lines)
      this.#container.log.write(1, `[${new Date().toISOString()}] INFO ${line}\n`)
  }
}
