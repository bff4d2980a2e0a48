// What the engine needs from actorlog: brokers, schema registries and Kafka's scripts.
import type { Readable } from 'node:stream'
import type { BrokerVariables, ScramUser } from '../decisions/broker-variables.ts'
import type { RegistrySettings } from '../decisions/registry-settings.ts'
import type { Texts } from '../decisions/requests.ts'

/** The broker that a container asks for. */
export interface BrokerRequest extends BrokerVariables {
  /** The name of the container. */
  readonly container: string
  /** The version that the image's tag selects; undefined for the default. */
  readonly kafkaVersion: '3.9' | '4.4' | undefined
  readonly users: readonly ScramUser[]
  /** The path on this machine of a file with further settings. */
  readonly propertiesFile: string | undefined
  /** Settings under Kafka's names, which win over the variables and the file. */
  readonly settings: Texts
  /** Where a file of the container is on this machine. */
  hostPath(path: string): string
  /** Gets all settings, and returns the listener settings that replace theirs. */
  placeListeners(settings: Texts): Promise<Texts>
  warn(message: string): void
  /** Adds to the container's log. */
  log(text: string): void
}

/** One run of one of Kafka's scripts. */
export interface ScriptCall {
  readonly name: string
  readonly isBeforeKafka4: boolean
  /** The release whose script the real image has. Undefined: the newest. */
  readonly kafkaRelease: string | undefined
  readonly args: readonly string[]
  readonly env: Texts
  readonly stdin: Readable
  readonly signal: AbortSignal
  stdout(data: string | Uint8Array): void
  stderr(data: string | Uint8Array): void
  hostPath(path: string): string
  /** Where the script connects in place of these addresses. */
  route(servers: string): Promise<Route>
  /** Reports a flag that actorlog's script lacks. */
  unsupported(flag: string): void
}

/** Addresses on this machine, with the client properties that they need. */
export interface Route {
  readonly servers: string
  readonly properties?: Texts | undefined
}

/** What runs in a container. */
export interface Service {
  pause?(): Promise<void>
  resume?(): Promise<void>
  stop(how: 'stop' | 'kill'): Promise<void>
}

/** The part of actorlog's admin client that `rpk` needs. */
export interface BrokerAdmin {
  createTopics(
    topic: { name: string; partitions?: number; replicas?: number; config: Texts },
    options: { signal: AbortSignal; ifNotExists: boolean },
  ): Promise<readonly unknown[]>
  listTopics(options: { signal: AbortSignal }): Promise<readonly { name: string }[]>
  describeTopics(
    names: readonly string[],
    options: { signal: AbortSignal; offsets: false },
  ): Promise<
    readonly { name: string; partitions: readonly { partition: number; leader: number }[] }[]
  >
}

/** A cluster of one broker. It keeps its data until it is closed. */
export interface Broker extends Service {
  readonly id: number
  readonly admin: BrokerAdmin
  /** The way in for a super user. */
  readonly ownRoute: Route
  /** The loopback port of a listener. */
  portOf(listener: string): number
  restart(): Promise<void>
  close(): Promise<void>
  startRegistry(settings: RegistrySettings, log: (text: string) => void): Promise<Registry>
}

/** A schema registry on a loopback port. */
export interface Registry extends Service {
  readonly port: number
}

/** Each start resolves when the service answers requests. */
export interface Services {
  readonly scriptNames: readonly string[]
  startBroker(request: BrokerRequest): Promise<Broker>
  runScript(call: ScriptCall): Promise<number>
}
