// The variables of Kafka's container images: which of them name a setting, and why another one is not applied.

import {
  BROKER_KEYS,
  type Catalogue,
  isListenerSetting,
  isPlacementSetting,
  settingOfVariable,
  whyIgnored,
} from '@actorlog/config'
import { isProviderParameter } from '@actorlog/user-io/input'

/** Variables by name. */
export type Variables = ReadonlyMap<string, string>

/** Only the block of a Kafka node has one of these. */
const OF_NODE =
  /^KAFKA_(CFG_)?(NODE_ID|BROKER_ID|PROCESS_ROLES|CONTROLLER_QUORUM_(VOTERS|BOOTSTRAP_SERVERS)|ZOOKEEPER_CONNECT|ADVERTISED_HOST_NAME)$/
/** No client has such a setting. */
const OF_LISTENERS =
  /^KAFKA_(CFG_)?((ADVERTISED_)?LISTENERS$|LISTENER_(NAME|SECURITY)_|SSL_CLIENT_AUTH$|SASL_ENABLED_)/
/** What `exec` and `cluster.env` give to clients. */
const OF_CLIENTS =
  /^KAFKA_(BROKERS|BOOTSTRAP_SERVERS|SECURITY_PROTOCOL|SSL_CA_LOCATION|SASL_(MECHANISM|USERNAME|PASSWORD))$/
/** The broker settings that Java's clients or librdkafka have too, with other values. */
const ALSO_OF_CLIENTS =
  /^(compression\.|socket\.|metrics?\.|(request\.timeout|connections\.max\.idle)\.ms$|(message|fetch)\.max\.bytes$)/
/** The images also read these. */
const WITHOUT_PREFIX =
  /^(CLUSTER_ID|ALLOW_PLAINTEXT_LISTENER|(HOSTNAME|PORT|RACK|BROKER_ID)_COMMAND|CUSTOM_INIT_SCRIPT|JMX_PORT|EXTRA_ARGS|BITNAMI_DEBUG|(CONFLUENT|LOG4J)_.*)$/
/** They are spelled like settings, but the images' scripts turn them into others. */
const OF_SCRIPTS = /^KAFKA_SSL_\w+_(FILENAME|CREDENTIALS)$|_FILE$/

/** Earlier names in Bitnami's image. The other images give them no meaning. */
const BITNAMI_NAMES: ReadonlyMap<string, string> = new Map([
  ['KAFKA_LOGS_DIRS', 'log.dirs'],
  ['KAFKA_SEGMENT_BYTES', 'log.segment.bytes'],
  ['KAFKA_MAX_MESSAGE_BYTES', 'message.max.bytes'],
])
const OF_BITNAMI =
  /^(KAFKA_(CFG_|TLS_|CERTIFICATE_PASSWORD|CLIENT_(USERS|PASSWORDS)|BROKER_(USER|PASSWORD)|INTER_BROKER_(USER|PASSWORD))|ALLOW_PLAINTEXT_LISTENER$)/

const REASONS: readonly (readonly [why: string, variables: RegExp])[] = [
  ['there is no ZooKeeper', /ZOOKEEPER/],
  ['there is no JVM', /_OPTS$|JMX|LOG4J|^EXTRA_ARGS$/],
  ['commands in variables are not run', /_COMMAND$|_SCRIPT$/],
  ["Confluent's additions are not supported", /CONFLUENT_|^KAFKA_REST_/],
  ['the cluster chooses its id', /CLUSTER_ID$/],
  ['the cluster always uses KRaft', /KRAFT/],
  ['no listener needs a file from there', /^KAFKA_MOUNTED_CONF_DIR$/],
  ['the listeners are given by other variables', /_(ADVERTISED_)?(HOST_NAME|PORT)$/],
  ['no listener needs it', /^KAFKA_(SSL|TLS|CERTIFICATE|CLIENT)_|_(USER|PASSWORD)$|^ALLOW_PLAIN/],
]

/** Whether the variables are the block of a Kafka node, and not a few settings in somebody's shell. */
export function isNodeBlock(variables: Variables): boolean {
  return [...variables].some(([name, value]) => value !== '' && OF_NODE.test(name))
}

export function isBitnami(variables: Variables): boolean {
  return [...variables].some(([name, value]) => value !== '' && OF_BITNAMI.test(name))
}

/** Blocks for other images often have a stray variable of Bitnami's, but do not name their node in its way. */
export function isBitnamiNode(variables: Variables): boolean {
  return isNodeBlock(new Map([...variables].filter(([name]) => name.startsWith('KAFKA_CFG_'))))
}

/** The setting that a variable names in a block for Bitnami's image only. */
export function bitnamiSettingOf(variable: string, variables: Variables): string | undefined {
  return BITNAMI_NAMES.has(variable) && isBitnami(variables)
    ? BITNAMI_NAMES.get(variable)
    : undefined
}

/**
 * Whether `KAFKA_SSL_*` and `KAFKA_SASL_*` are for a broker: clients use those names too. Beside an application, a
 * stray KAFKA_BROKER_ID is no proof of that.
 */
export function configuresListeners(variables: Variables, isShared: boolean): boolean {
  if (!isShared && isNodeBlock(variables)) return true
  return [...variables].some(
    ([it, value]) => value && OF_LISTENERS.test(it) && !faultOfListeners(settingNamedBy(it), value),
  )
}

/** For a list without any address, such as an application's KAFKA_LISTENERS=orders,payments. */
export function faultOfListeners(name: string | undefined, value: string): string | undefined {
  const isList = name === 'listeners' || name === 'advertised.listeners'
  return isList && !/:|\$\{/.test(value) ? 'expected NAME://HOST:PORT' : undefined
}

export function isAlsoOfClients(setting: string): boolean {
  return ALSO_OF_CLIENTS.test(setting)
}

/** Whether `exec` gives its command a variable of this name, which is then never one of the brokers. */
export function isGivenToClients(variable: string): boolean {
  return OF_CLIENTS.test(variable)
}

/** The variables that must be applied or named. */
export function imageVariables(variables: Variables): string[] {
  const isBlock = isNodeBlock(variables)
  return [...variables.keys()]
    .filter((name) =>
      name.startsWith('KAFKA_')
        ? isBlock || !OF_CLIENTS.test(name)
        : isBlock && WITHOUT_PREFIX.test(name),
    )
    .sort()
}

/** The broker setting that a variable names; undefined if it names none. */
export function settingNamedBy(
  variable: string,
  keys: Catalogue = BROKER_KEYS,
): string | undefined {
  // In the images' spelling, the underscore of a listener's name is often written as one.
  const name = settingOfVariable(variable)?.replace(
    /^listener\.name\.sasl\.(ssl|plaintext)\.(?=(ssl|sasl|plain|scram|oauthbearer|connections)\b)/,
    'listener.name.sasl_$1.',
  )
  if (name === undefined || OF_SCRIPTS.test(variable)) return undefined
  const isKnown = isListenerSetting(name) || isProviderParameter(name) || keys.get(name)
  return isKnown ? name : undefined
}

/** Why the variable of this setting is not applied; undefined if it is. */
export function whySettingIsIgnored(name: string, value: string): string | undefined {
  if (isListenerSetting(name)) return undefined
  if (/^log\.dirs?$/.test(name)) return 'only --use-log-dirs keeps the data there'
  if (isPlacementSetting(name) || /^controller\.quorum\.(voters|bootstrap)/.test(name))
    return 'this process is the whole cluster; see --brokers and --controllers'
  return whyIgnored('broker', name, value)
}

/** Whether a variable that names no setting is one of an image all the same. */
export function isOfImage(variable: string, variables: Variables): boolean {
  if (variable.startsWith('KAFKA_CFG_')) return true
  return isNodeBlock(variables) && REASONS.some(([, names]) => names.test(variable))
}

/** Whether a variable that names no setting is spelled nearly like one. */
export function isNearMiss(variable: string): boolean {
  const hasReason = REASONS.some(([, names]) => names.test(variable))
  return !hasReason && (needsKafka44(variable) || BROKER_KEYS.closest(variable) !== undefined)
}

function needsKafka44(variable: string): boolean {
  return BROKER_KEYS.needsKafka44(settingOfVariable(variable) ?? '')
}

/** Why a variable that names no setting is not applied. */
export function whyUnknown(variable: string): string {
  const why = REASONS.find(([, variables]) => variables.test(variable))?.[0]
  if (why !== undefined) return why
  if (needsKafka44(variable)) return 'it needs --kafka-version 4.4'
  const meant = BROKER_KEYS.closest(variable)?.toUpperCase().replaceAll('.', '_')
  const prefix = variable.startsWith('KAFKA_CFG_') ? 'KAFKA_CFG_' : 'KAFKA_'
  return `no such setting${meant === undefined ? '' : `; did you mean ${prefix}${meant}?`}`
}
