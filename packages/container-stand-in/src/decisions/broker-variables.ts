// Prepares a container's variables for the code that reads those of Kafka's images.
import { EXEC_DOCKER, Refusal } from './errors.ts'
import { type Image, KAFKA_KINDS } from './images.ts'
import { boundEndpoints, isLocalHost } from './listeners.ts'
import type { Texts } from './requests.ts'

/** The modules set these to make one node a whole cluster, which it is here anyway. */
const ROUTINE =
  /^(KAFKA_(CFG_)?(PROCESS_ROLES|CONTROLLER_QUORUM_VOTERS|INTER_BROKER_LISTENER_NAME|REST_BOOTSTRAP_SERVERS|CONFLUENT_SUPPORT_METRICS_ENABLE|ENABLE_KRAFT)|ALLOW_PLAINTEXT_LISTENER)$/
const CLUSTER_IDS = ['CLUSTER_ID', 'KAFKA_CLUSTER_ID', 'KAFKA_KRAFT_CLUSTER_ID']

/** The variables of a broker. */
export interface BrokerVariables {
  readonly env: Texts
  /** The variables that need no warning if they become no setting. */
  readonly routine: readonly string[]
  readonly clusterId: string | undefined
}

/** The value in the variables, or else in the properties file. */
export function settingOf(
  name: string,
  env: Texts,
  file?: ReadonlyMap<string, string>,
): string | undefined {
  const suffix = name.toUpperCase().replaceAll('.', '_')
  return env[`KAFKA_${suffix}`] || env[`KAFKA_CFG_${suffix}`] || file?.get(name) || undefined
}

/** The images' spelling of a setting. */
export function variableOfSetting(name: string): string {
  return `KAFKA_${name.replaceAll('_', '__').replaceAll('-', '___').replaceAll('.', '_').toUpperCase()}`
}

export function controllerPorts(env: Texts): number[] {
  const names = ['listeners', 'controller.listener.names']
  const settings = Object.fromEntries(names.map((name) => [name, settingOf(name, env) ?? '']))
  return boundEndpoints(settings).controllers.map(({ port }) => port)
}

/** Where Apache Kafka would keep its data, in any of its images. */
export function kafkaDataFolders(env: Texts, file?: ReadonlyMap<string, string>): string[] {
  const named = settingOf('log.dirs', env, file) ?? settingOf('log.dir', env, file)
  const folders = named?.split(',') ?? KAFKA_KINDS.flatMap(({ dataFolders }) => dataFolders)
  return [...new Set(folders.map((it) => it.trim()))]
}

/** The address of a ZooKeeper in another container. */
export function outerZooKeeper(env: Texts): string | undefined {
  const connect = settingOf('zookeeper.connect', env)
  // Set-up containers of Confluent's image give that variable a word without a port.
  return isLocalHost(/^(.*?):\d/.exec(connect ?? '')?.[1] ?? '') ? undefined : connect
}

/** Whether the settings of a KRaft node speak of other nodes. */
export function isPartOfCluster(env: Texts, file: ReadonlyMap<string, string>): boolean {
  const roles = settingOf('process.roles', env, file) ?? 'broker,controller'
  const quorum =
    settingOf('controller.quorum.voters', env, file) ??
    settingOf('controller.quorum.bootstrap.servers', env, file)
  return quorum?.includes(',') || !roles.includes('broker') || !roles.includes('controller')
}

/** Refuses a node that would be only a part of its cluster. */
export function expectWholeCluster(
  env: Texts,
  file: ReadonlyMap<string, string>,
  sharesZooKeeper: boolean,
): void {
  if (sharesZooKeeper || isPartOfCluster(env, file)) refuseSeveralContainers()
}

export function refuseSeveralContainers(): never {
  throw new Refusal(
    'a cluster of several containers',
    `use one container, or the KAFKA_BROKERS of exec --brokers 3, or ${EXEC_DOCKER}`,
  )
}

/** `hasZooKeeper`: the start script has asked for a ZooKeeper in the same container. */
export function brokerVariables(
  given: Texts,
  image: Pick<Image, 'defaults'>,
  hasZooKeeper: boolean,
): BrokerVariables {
  // The images keep the hyphens of a name such as KAFKA_LISTENER_NAME_A_SCRAM-SHA-512_SASL_JAAS_CONFIG.
  const spelled = Object.entries(given).map(([name, value]) => [name.replaceAll('-', '___'), value])
  const env: Texts = { ...image.defaults, ...Object.fromEntries(spelled) }
  return {
    env,
    routine: [
      ...Object.keys(env).filter((name) => ROUTINE.test(name)),
      ...CLUSTER_IDS,
      ...(hasZooKeeper ? ['KAFKA_ZOOKEEPER_CONNECT'] : []),
    ],
    clusterId: CLUSTER_IDS.map((name) => given[name]).find(Boolean),
  }
}

/** A user of `kafka-storage format --add-scram`. */
export interface ScramUser {
  readonly name: string
  readonly password: string
  readonly mechanism: 'SCRAM-SHA-256' | 'SCRAM-SHA-512'
}

export function scramUserOf(word: string): ScramUser {
  const [, bits, name, password] =
    /^SCRAM-SHA-(256|512)=\[name="?([^,"]+)"?,password="?([^,"]+)"?\]$/.exec(word) ?? []
  if (name === undefined || password === undefined)
    throw new Refusal(
      'this form of --add-scram',
      'write SCRAM-SHA-512=[name=NAME,password=PASSWORD]',
    )
  return { name, password, mechanism: bits === '256' ? 'SCRAM-SHA-256' : 'SCRAM-SHA-512' }
}
