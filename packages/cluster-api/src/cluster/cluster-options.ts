// Validates the options of `Cluster.start` and fills in defaults that suit tests.

import { resolve } from 'node:path'
import { env } from 'node:process'
import type { ThreadsOptions } from '@actorlog/broker'
import { storedKafkaVersion } from '@actorlog/broker/stored-release'
import {
  ActorlogError,
  type ClientOptions,
  type OptionNames,
  refuseUnknownOptions,
} from '@actorlog/client'
import {
  brokerKeysOf,
  type Catalogue,
  faultOfBrokerLayers,
  ignoredWarnings,
  isListenerSetting,
  NO_LAYERS,
  STANDARD_AUTHORIZER,
  securityWarnings,
  settingText,
  type Timing,
} from '@actorlog/config'
import { ExplainedError } from '@actorlog/user-io'
import { ConfigProviders, isProviderParameter } from '@actorlog/user-io/input'
import { checkedName, dataFolder } from '@actorlog/user-io/state-folder'
import { chosenKafkaVersion, chosenTiming, variableSource } from './choices.ts'
import { areRacks, RACKS_FORM } from './racks.ts'

const host = '127.0.0.1'
const brokersMax = 100
const threadsMax = 29
const invalidConfig = 40

/** Options of `Cluster.start`. Default: one broker, in memory, without a port, on this thread. */
export interface ClusterOptions {
  /** The number of brokers, from 1 to 100. The default is 1. */
  readonly brokers?: number
  /** 'durable' keeps the data on disk, under `name` or in `dir`, and reuses what is there. Default 'memory'. */
  readonly storage?: 'memory' | 'durable'
  /** The name of the data folder, like `--name` on the command line. It needs `storage: 'durable'`. */
  readonly name?: string
  /** The path of the data folder. */
  readonly dir?: string
  /** Makes the cluster reachable for other programs: on free ports, or on this port and those after it. */
  readonly port?: number | 'auto'
  /** Runs each broker on its own thread. The cluster then always listens on ports. */
  readonly threads?: boolean
  /** Spreads the partitions of each broker over this many threads; more than 1 implies `threads`. Default 1. */
  readonly threadsPerBroker?: number
  /** The brokers get these racks in turn, and replicas are spread over them. Default: none. */
  readonly racks?: readonly string[]
  /** 'fast' removes the waits of tests, and 'kafka' has Apache Kafka's. Default: `ACTORLOG_TIMING`, or 'default'. */
  readonly timing?: 'fast' | 'kafka' | 'default'
  /**
   * The release of Kafka to serve: '3.9' for old clients, '4.4' for its new features. Default:
   * `ACTORLOG_KAFKA_VERSION`, or '4.3'; '4.4' for a data directory at the feature levels of that release.
   */
  readonly kafkaVersion?: '3.9' | '4.3' | '4.4'
  /** Kafka's broker settings, under Kafka's names. */
  readonly config?: Readonly<Record<string, string | number | boolean>>
  /** The address to listen on, such as '0.0.0.0'. Default: loopback only. */
  readonly host?: string
  /** `host` or `host:port`: what clients are told to connect to. */
  readonly advertise?: string
  /** Uses TLS, with a new authority whose certificate is in `cluster.ca`. */
  readonly tls?: boolean
  /** Requires SASL, and makes this user a super user, by PLAIN and SCRAM. */
  readonly sasl?: {
    /** The name of the user. */
    readonly username: string
    /** The password of the user. */
    readonly password: string
  }
  /** Allows clients only what ACLs allow. The cluster's own clients are super users. */
  readonly acl?: boolean
  /** Starts on durable data without the authentication or the ACLs that it has had. Otherwise that is refused. */
  readonly unprotected?: boolean
  /** Serves the HTTP API on loopback: on a free port, or on this one. The brokers then listen on ports too. */
  readonly http?: boolean | number
  /** Serves the web console, at `cluster.consoleUrl`. Implies `http`. */
  readonly console?: boolean
  /** Serves a schema registry at `cluster.schemaRegistryUrl`: on a free port, or on this one. Implies ports. */
  readonly schemaRegistry?: boolean | number
  /** Makes the random targets and parameters of `chaos.inject` repeatable. Default: a random one. */
  readonly seed?: string | number
  /** Receives the events of the cluster's own producers and consumers: retries, failed commits, offset resets. */
  readonly onEvent?: ClientOptions['onEvent']
  /** Aborting stops the cluster. */
  readonly signal?: AbortSignal
}

const optionNames: OptionNames<ClusterOptions> = {
  brokers: true,
  storage: true,
  name: true,
  dir: true,
  port: true,
  threads: true,
  threadsPerBroker: true,
  racks: true,
  timing: true,
  kafkaVersion: true,
  config: true,
  host: true,
  advertise: true,
  tls: true,
  sasl: true,
  acl: true,
  unprotected: true,
  http: true,
  console: true,
  schemaRegistry: true,
  seed: true,
  onEvent: true,
  signal: true,
}

/** Few partitions, because each needs a log and a leader before the first group can be served. */
const defaults: Readonly<Record<string, string>> = {
  'offsets.topic.num.partitions': '3',
  'transaction.state.log.num.partitions': '3',
}

/** The options in the form that the broker package expects. */
export function brokerOptions(options: ClusterOptions): ThreadsOptions {
  refuseUnknownOptions('Cluster.start', options, optionNames)
  const brokers = options.brokers ?? 1
  if (!Number.isInteger(brokers) || brokers < 1 || brokers > brokersMax) {
    throw invalid(`brokers must be an integer from 1 to ${brokersMax}, not ${brokers}`)
  }
  const ports = Array.from({ length: brokers }, (_, at) => portAt(options.port, at, brokers))
  const threadsPerBroker = threadsOf(options, brokers)
  const { racks } = options
  if (racks !== undefined && !areRacks(racks))
    throw invalid(`racks must be ${RACKS_FORM}`, "racks: ['a', 'b', 'c']")
  if (racks !== undefined && options.config?.['broker.rack'] !== undefined)
    warnOfSettings(['broker.rack has no effect here: racks gives each broker its rack'])
  const chosenVersion = chosenKafkaVersion(
    [['kafkaVersion', options.kafkaVersion], variableSource(env, 'ACTORLOG_KAFKA_VERSION')],
    invalid,
  )
  const timing = chosenTiming(
    [['timing', options.timing], variableSource(env, 'ACTORLOG_TIMING')],
    invalid,
  )
  const folder = folderOf(options)
  const kafkaVersion =
    chosenVersion ?? (folder === undefined ? undefined : storedKafkaVersion(folder))
  return {
    brokers,
    timing,
    kafkaVersion,
    ...(racks && { racks }),
    threadsPerBroker,
    host,
    ports,
    folder,
    properties: propertiesOf(options, timing, brokerKeysOf(kafkaVersion)),
  }
}

/** Whether the brokers run on threads of their own. */
export function hasThreads({ threads, threadsPerBroker = 1 }: ClusterOptions): boolean {
  return threads === true || threadsPerBroker > 1
}

function threadsOf(options: ClusterOptions, brokers: number): number | undefined {
  const { threadsPerBroker: count = 1 } = options
  if (!Number.isInteger(count) || count < 1) {
    throw invalid(`threadsPerBroker must be an integer from 1, not ${count}`)
  }
  if (count > 1 && options.threads === false) {
    throw invalid(`threadsPerBroker ${count} cannot be combined with threads: false`)
  }
  if (hasThreads(options) && brokers * count > threadsMax) {
    const text = `a cluster has at most ${threadsMax} threads, and this one needs ${brokers * count}`
    throw invalid(text, 'fewer brokers, or a lower threadsPerBroker')
  }
  return options.threadsPerBroker
}

function portAt(port: ClusterOptions['port'], at: number, brokers: number): number {
  if (port === undefined || port === 'auto' || port === 0) return 0
  const isPort = Number.isInteger(port) && port > 0 && port + brokers <= 65_536
  if (!isPort) throw invalid(`port ${port} leaves no room for ${brokers} brokers`)
  return port + at
}

function folderOf({ storage = 'memory', name, dir }: ClusterOptions): string | undefined {
  if (storage === 'memory') {
    if (dir === undefined && name === undefined) return undefined
    const option = dir === undefined ? 'name' : 'dir'
    throw invalid(`${option} cannot be combined with storage 'memory'`, "storage: 'durable'")
  }
  if (dir !== undefined) return resolve(dir)
  if (name !== undefined) return dataFolder(env, checkedName(name))
  throw invalid("storage 'durable' needs a name or a dir", "name: 'my-app', or dir: './data'")
}

function propertiesOf(
  { config = {}, acl }: ClusterOptions,
  timing: Timing | undefined,
  keys: Catalogue,
): Record<string, string> {
  const properties: Record<string, string> = timing === 'kafka' ? {} : { ...defaults }
  for (const [name, value] of resolved(config)) {
    if (isProviderParameter(name)) continue
    const fault = isListenerSetting(name) ? undefined : keys.fault(name, value)
    if (fault !== undefined) {
      const meant = keys.get(name) === undefined ? keys.closest(name) : undefined
      const hint = meant === undefined ? {} : { hint: `did you mean ${meant}?` }
      throw new ActorlogError('INVALID_CONFIG', fault, { errno: invalidConfig, ...hint })
    }
    properties[name] = value
  }
  if (acl) properties['authorizer.class.name'] ||= STANDARD_AUTHORIZER
  const fixed = new Map(Object.entries(properties))
  const fault = faultOfBrokerLayers({ ...NO_LAYERS, fixed })
  if (fault !== undefined)
    throw new ActorlogError('INVALID_CONFIG', fault, { errno: invalidConfig })
  warnOfSettings([
    ...ignoredWarnings(
      'broker',
      [...fixed].filter(([name]) => !isListenerSetting(name)),
    ),
    ...securityWarnings(fixed),
  ])
  return properties
}

/** The settings as text, with their placeholders filled in. */
function resolved(config: NonNullable<ClusterOptions['config']>): Map<string, string> {
  return withProviders(config, (providers, texts) => providers.resolveAll(texts, 'config'))
}

/** Calls `use` with the providers that the settings declare, and with the settings as text. */
export function withProviders<T>(
  config: ClusterOptions['config'],
  use: (providers: ConfigProviders, texts: readonly (readonly [string, string])[]) => T,
): T {
  const texts = Object.entries(config ?? {}).map(
    ([name, it]) => [name, settingText(name, it)] as const,
  )
  try {
    return use(new ConfigProviders(texts, env), texts)
  } catch (cause) {
    if (!(cause instanceof ExplainedError)) throw cause
    throw new ActorlogError('INVALID_CONFIG', cause.message, { errno: invalidConfig, cause })
  }
}

/** Emits an ActorlogWarning for each message about settings that do nothing. */
export function warnOfSettings(messages: readonly string[]): void {
  for (const message of messages) {
    process.emitWarning(message, {
      type: 'ActorlogWarning',
      code: 'ACTORLOG_SETTING_WITHOUT_EFFECT',
    })
  }
}

function invalid(message: string, hint?: string): ActorlogError {
  const detail = hint === undefined ? {} : { hint: `pass ${hint}` }
  return new ActorlogError('INVALID_ARGUMENT', message, detail)
}
