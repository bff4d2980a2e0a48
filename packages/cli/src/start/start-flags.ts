// Converts the flags of `start` to the options of a cluster, and validates them first.

import { basename, resolve } from 'node:path'
import {
  areRacks,
  chosenKafkaVersion,
  chosenTiming,
  limitWarnings,
  RACKS_FORM,
  variableSource,
} from '@actorlog/cluster-api/start'
import type { Warn } from '@actorlog/user-io'
import { lengthFault, TOPIC_LENGTH_MAX } from '@actorlog/user-io/input'
import { checkedName, dataFolder, homesIn } from '@actorlog/user-io/state-folder'
import { usageError } from '../command-error.ts'
import { wholeNumber } from '../globals.ts'
import type { Io } from '../io.ts'
import { warnAlways } from '../output/warning.ts'
import { checkoutOfFile } from '../project/checkout.ts'
import { type FileOfStart, fileOfStart } from '../project/project-file.ts'
import { isInPackage } from '../project/project-folder.ts'
import { schemaRegistryPorts } from '../schemas/registry-flags.ts'
import type { ConfigFile } from './config-file.ts'
import { warnOfMisspelledFile } from './config-file-path.ts'
import type { GatheredSettings, SettingFlags } from './gathered-settings.ts'
import { withListeners } from './listener-flags.ts'
import type { AskedTopic, StartOptions, StartTopic } from './start-options.ts'
import { versionOfFolders } from './stored-version.ts'

const firstPort = 9092
const brokersByDefault = 3
const brokersMax = 100
/** More voters would only slow the quorum down. */
const controllersMax = 9
/** Of brokers and controllers together. */
const threadsMax = 29
const NOBODY = { brokers: 0, controllers: 0 }
/** The name on which brokers listen, and which they advertise to clients. */
const host = 'localhost'
const STORAGE_FLAGS = { memory: '--memory', dir: '--dir', useLogDirs: '--use-log-dirs' }
const fsyncModes = ['os', 'group', 'always'] as const

type Flags = Readonly<Record<string, unknown>>

/**
 * Validates all flags and fills in the defaults; `warn` hears what is not taken from the properties file. With
 * `isExec`, the ports are free ones unless a flag, the file or a listener names one, and the variables are also those
 * of an application. `file` is given if the caller has looked for it already.
 */
export async function startOptions(
  io: Io,
  typedFlags: Flags,
  warn: Warn = () => {},
  { isExec = false, file }: { readonly isExec?: boolean; readonly file?: FileOfStart } = {},
): Promise<StartOptions> {
  const { used: configFile } =
    file ?? (await fileOfStart({ ...typedFlags, name: undefined }, io.env, warn))
  if (configFile === undefined && typedFlags['config'] !== false) warnOfMisspelledFile(warn)
  const config =
    configFile === undefined
      ? undefined
      : await (await import('./config-file.ts')).readConfigFile(configFile, io.env, warn)
  let flags = withDefaults(typedFlags, config)
  const text = (key: string): string | undefined => flags[key] as string | undefined
  const name = checkedName(text('name') ?? 'default')
  const storages = storageFlagsIn(flags)
  if (storages.length > 1) throw usageError(`${storages.join(' and ')} cannot be combined`)
  const chosenVersion = chosenKafkaVersion(
    [
      ['--kafka-version', typedFlags['kafkaVersion']],
      variableSource(io.env, 'ACTORLOG_KAFKA_VERSION'),
      ['kafkaVersion', flags['kafkaVersion']],
    ],
    usageError,
  )
  // The version decides which settings exist.
  const earlyVersion =
    chosenVersion ?? (await versionOfFolders(await storedFolders(io, flags, name, config)))
  const settings = await settingsOf(
    io,
    { ...flags, kafkaVersion: earlyVersion },
    config,
    warn,
    isExec,
  )
  const { properties, origins, variables, image, users } = settings
  const hasListeners = 'listeners' in properties || 'advertised.listeners' in properties
  const mayYield =
    isExec ||
    (isRootFile(config, flags) && name !== config?.flags['name'] && !config?.isPerCheckout)
  if (
    mayYield &&
    typedFlags['port'] === undefined &&
    (await yieldsPort(io, flags, config, isExec))
  ) {
    const { port: _, ...others } = flags
    flags = others
  }
  if (mayYield && (await yieldsRegistryPort(io, typedFlags, flags, config)))
    flags = { ...flags, schemaRegistryPort: 'auto' }
  if (isExec && !hasListeners) flags = { port: 'auto', ...flags }
  if (flags['useLogDirs'] === true && !settings.logDirs)
    throw usageError('--use-log-dirs needs KAFKA_LOG_DIRS, or the setting log.dirs')
  const folders = settings.logDirs?.split(',').map((it) => it.trim()) ?? text('dir')?.split(',')
  const [given, ...others] = folders ?? []
  if (folders?.includes('')) throw usageError(`${storages[0]} contains an empty path`)
  const isKept = flags['memory'] !== true
  const folder = given === undefined ? dataFolder(io.env, name) : resolve(given)
  const { brokers: found, controllers: apart } = isKept ? homesIn(folder) : NOBODY
  const kafkaVersion =
    earlyVersion ?? (settings.logDirs ? await versionOfFolders(folders ?? []) : undefined)
  if (config !== undefined && kafkaVersion !== '4.4')
    (await import('./config-file.ts')).expectDefaultKafkaVersion(config)
  const typed = text('brokers') ?? String(found || (image.brokers ?? brokersByDefault))
  const count = wholeNumber(typed, '--brokers', { min: 1, max: brokersMax }) as number
  const controllers = wholeNumber(text('controllers') ?? String(apart), '--controllers', {
    min: 0,
    max: controllersMax,
  }) as number
  if (config?.isPerCheckout && !isExec && !hasListeners && typedFlags['port'] === undefined)
    flags = await withCheckoutPorts(io, flags, { name, file: config.path, brokers: count })
  const consolePort = text('consolePort')
  const topicWords = (flags['topic'] ?? []) as readonly string[]
  const timing = chosenTiming(
    [
      ['--timing', typedFlags['timing']],
      variableSource(io.env, 'ACTORLOG_TIMING'),
      ['timing', flags['timing']],
    ],
    usageError,
  )
  const plain: StartOptions = {
    name,
    brokers: count,
    controllers,
    ...threadsFor(io, text('threadsPerBroker'), count, controllers),
    host,
    ports: portsFor(text('port'), count),
    folder: isKept ? folder : undefined,
    ...(others.length === 0 ? {} : { moreFolders: others.map((each) => resolve(each)) }),
    fsync: fsyncFor(text('fsync') ?? 'os'),
    ...(timing && { timing }),
    ...(kafkaVersion && { kafkaVersion }),
    properties,
    ...(flags['racks'] === undefined ? {} : { racks: racksFor(String(flags['racks'])) }),
    ...(text('properties') !== undefined && { hasServerProperties: true }),
    ...(flags['unprotected'] === true && { isUnprotected: true }),
    warnings: settings.warnings,
    topics: topicWords.map((word) => topicFor(word, count, properties)),
    ...(found === 0 ? {} : { askedTopics: askedTopics(topicWords, config, settings) }),
    ...schemaRegistryPorts(flags),
    ...(consolePort === undefined ? {} : { consolePort }),
    ...(configFile === undefined ? {} : { configFile }),
    ...provisionFor(config, settings, count),
    ...(variables.length === 0 ? {} : { variables }),
    ...(settings.unapplied.length === 0 ? {} : { unapplied: settings.unapplied }),
    ...(Object.keys(origins).length === 0 ? {} : { origins }),
  }
  const threads = count * (plain.threadsPerBroker ?? 1) + controllers
  for (const message of limitWarnings({ threads, folder: plain.folder })) warn(message)
  const context = {
    plain,
    users: [...users, ...image.defaultUsers],
    providers: settings.providers,
    propertiesFile: text('properties') && resolve(text('properties') ?? ''),
    isNodeBlock: image.brokers !== undefined,
    isCountGiven: text('brokers') !== undefined,
    needsSuperUser: users.length > 0 || Boolean(properties['authorizer.class.name']?.trim()),
  }
  return await withListeners(io, flags, context, warn)
}

/**
 * The options of a cluster in memory whose brokers and settings a scenario gives. Only the flags for ports, TLS and
 * SASL count: no configuration file, and no variable of a container.
 */
export function scenarioStartOptions(
  io: Io,
  flags: Flags,
  { brokers, properties }: Pick<StartOptions, 'brokers' | 'properties'>,
  warn: Warn,
): Promise<StartOptions> {
  const port = String(flags['port'] ?? 'auto')
  const plain: StartOptions = {
    ...{ name: 'default', brokers, controllers: 0, host, ports: portsFor(port, brokers) },
    ...{ folder: undefined, fsync: 'os', properties, topics: [] },
  }
  const context = {
    ...{ plain, users: [], providers: undefined, propertiesFile: undefined },
    ...{ isNodeBlock: false, isCountGiven: true },
    needsSuperUser: Boolean(properties['authorizer.class.name']?.trim()),
  }
  return withListeners(io, { ...flags, port }, context, warn)
}

/**
 * Whether `exec` leaves the file's port to the cluster of `start`. A plain command may have that port written into it,
 * and would reach the wrong cluster, so it gets an error. A fixture always hands its addresses on. In a package, a
 * `start` of another name leaves the port too.
 */
async function yieldsPort(
  io: Io,
  flags: Flags,
  config: ConfigFile | undefined,
  isExec: boolean,
): Promise<boolean> {
  if (config?.isPerCheckout) return true
  if (flags['port'] === undefined || !(flags['fixture'] === true || isRootFile(config, flags)))
    return false
  const { clusterAt } = await import('./port-owner.ts')
  const holder = await clusterAt(io.env, Number(flags['port']))
  if (!isExec && holder?.name === flags['name']) return false
  if (holder !== undefined && flags['fixture'] !== true)
    warnAlways(
      io,
      `cluster "${holder.name}" has the file's port ${flags['port']}: ${isExec ? 'using --port auto' : 'starting without it'}`,
    )
  return holder !== undefined
}

/** The same for the file's port of the schema registry. With `--port auto`, a command reads its addresses too. */
async function yieldsRegistryPort(
  io: Io,
  typed: Flags,
  flags: Flags,
  config: ConfigFile | undefined,
): Promise<boolean> {
  const port = flags['schemaRegistryPort']
  if (port === undefined || typed['schemaRegistryPort'] !== undefined) return false
  if (typed['fixture'] !== true && typed['port'] !== 'auto' && !isRootFile(config, typed))
    return false
  const { clusterAt } = await import('./port-owner.ts')
  return (await clusterAt(io.env, Number(port))) !== undefined
}

/** Whether the file was found above the current package. */
function isRootFile(config: ConfigFile | undefined, flags: Flags): boolean {
  return config !== undefined && typeof flags['config'] !== 'string' && isInPackage(config.path)
}

/** The file's `port` is then where the search for a block of ports begins. */
async function withCheckoutPorts(
  io: Io,
  flags: Flags,
  { name, file, brokers }: { name: string; file: string; brokers: number },
): Promise<Flags> {
  const [from = 0] = portsFor(
    flags['port'] === undefined ? undefined : String(flags['port']),
    brokers,
  )
  if (from === 0) return flags
  const { reservedPorts } = await import('../project/checkout-ports.ts')
  const wanted = { name, checkout: checkoutOfFile(file), from }
  const { port, consolePort, schemaRegistryPort } = await reservedPorts(io.env, wanted, brokers)
  const registry = flags['schemaRegistry'] === true && { schemaRegistryPort }
  return { consolePort, ...registry, ...flags, port }
}

/** The data directories, as far as they are known before the settings are gathered. */
async function storedFolders(
  io: Io,
  flags: Flags & SettingFlags,
  name: string,
  config: ConfigFile | undefined,
): Promise<string[]> {
  if (flags['memory'] === true) return []
  if (flags.useLogDirs)
    return (await import('./gathered-settings.ts')).writtenLogDirs(io, flags, config)
  return flags['dir'] === undefined ? [dataFolder(io.env, name)] : String(flags['dir']).split(',')
}

/** The catalogue of settings is loaded only if there are any. */
async function settingsOf(
  io: Io,
  flags: Flags & SettingFlags,
  config: ConfigFile | undefined,
  warn: Warn,
  isShared: boolean,
): Promise<GatheredSettings> {
  const hasFlags =
    (flags.properties ?? flags.sasl ?? flags.container) !== undefined ||
    flags.acl ||
    flags.set?.length
  if (hasFlags || config || Object.keys(io.env).some((name) => name.startsWith('KAFKA_')))
    return (await import('./gathered-settings.ts')).gatherSettings(
      io,
      flags,
      config,
      warn,
      isShared,
    )
  const image = { topics: [], users: [], defaultUsers: [], brokers: undefined }
  const none = { variables: [], warnings: [], users: [], providers: undefined, logDirs: undefined }
  return { properties: {}, origins: {}, unapplied: [], image, ...none }
}

/** A topic or user of the configuration file wins over one of the variables. */
function provisionFor(
  config: ConfigFile | undefined,
  { image, users }: GatheredSettings,
  brokers: number,
): Pick<StartOptions, 'provision'> {
  if (config === undefined && image.topics.length + image.users.length === 0) return {}
  const { topics = [], acls = [] } = config?.provision ?? {}
  const more = image.topics.filter(({ name }) => !topics.some((it) => it.name === name))
  const tooMany = more.find(({ replicas = 1 }) => replicas > brokers)
  if (tooMany !== undefined)
    throw usageError(`KAFKA_CREATE_TOPICS: ${tooMany.name} needs --brokers ${tooMany.replicas}`)
  return {
    provision: {
      ...config?.provision,
      topics: [...topics, ...more],
      users: [...image.users, ...users],
      acls,
    },
  }
}

/** A topic of the flags wins over one of the file, and that over one of the variables. */
function askedTopics(
  words: readonly string[],
  config: ConfigFile | undefined,
  { image }: GatheredSettings,
): AskedTopic[] {
  const ofFlags = words.map((word) => {
    const [name = '', ...counts] = word.split(':')
    const [partitions, replicas] = counts.map(Number)
    return { name, partitions, replicas, config: {}, source: '--topic' }
  })
  const source = basename(config?.path ?? '')
  const all = [
    ...image.topics.map((it) => ({ ...it, source: 'KAFKA_CREATE_TOPICS' })),
    ...(config?.provision.topics ?? []).map((it) => ({ ...it, source })),
    ...ofFlags,
  ]
  return [...new Map(all.map((it) => [it.name, it])).values()]
}

function racksFor(typed: string): string[] {
  const racks = typed.split(',').map((rack) => rack.trim())
  if (areRacks(racks)) return racks
  throw usageError(`--racks must be ${RACKS_FORM}`, 'actorlog start --racks a,b,c')
}

/** A flag overrides the file; any flag about storage overrides all that the file says about it. */
function withDefaults(flags: Flags, config: ConfigFile | undefined): Flags {
  const { memory, dir, ...others } = config?.flags ?? {}
  const hasStorage = storageFlagsIn(flags).length > 0
  const typed = Object.entries(flags).filter(([, value]) => value !== undefined)
  return { ...others, ...(hasStorage ? {} : { memory, dir }), ...Object.fromEntries(typed) }
}

function storageFlagsIn(flags: Flags): string[] {
  return Object.entries(STORAGE_FLAGS).flatMap(([key, flag]) =>
    flags[key] === undefined ? [] : flag,
  )
}

function threadsFor(
  { env }: Io,
  typed: string | undefined,
  brokers: number,
  controllers: number,
): Pick<StartOptions, 'threadsPerBroker'> {
  const variable = 'ACTORLOG_THREADS_PER_BROKER'
  const name = typed === undefined ? variable : '--threads-per-broker'
  const given = wholeNumber(typed ?? (env[variable] || undefined), name, {
    min: 1,
    max: threadsMax,
  })
  const threads = brokers * (given ?? 1) + controllers
  if (threads > threadsMax) {
    throw usageError(
      `a cluster has at most ${threadsMax} threads, and this one needs ${threads}: lower --brokers or --threads-per-broker`,
    )
  }
  return given === undefined ? {} : { threadsPerBroker: given }
}

function portsFor(typed: string | undefined, brokers: number): number[] {
  if (typed === 'auto') return Array.from({ length: brokers }, () => 0)
  const highest = 65_536 - brokers
  const first = wholeNumber(typed ?? String(firstPort), '--port', { min: 1, max: highest })
  return Array.from({ length: brokers }, (_, index) => (first as number) + index)
}

function fsyncFor(typed: string): StartOptions['fsync'] {
  const mode = fsyncModes.find((each) => each === typed)
  if (mode !== undefined) return mode
  throw usageError(`--fsync must be os, group or always, not '${typed}'`)
}

/** Parses `name:partitions:replicas`; the brokers' settings give a count that is left out. */
function topicFor(
  word: string,
  brokers: number,
  properties: Readonly<Record<string, string>>,
): StartTopic {
  const match = /^([A-Za-z0-9._-]{1,249})(?::(\d+))?(?::(\d+))?$/.exec(word)
  if (match === null) {
    const fault =
      lengthFault(word.replace(/:.*/s, ''), TOPIC_LENGTH_MAX) ??
      "expected name:partitions:replicas, with a name of letters, digits, '.', '-' and '_'"
    throw usageError(`invalid topic '${word}': ${fault}`)
  }
  const partitions = wholeNumber(match[2], '--topic partitions', { min: 1, max: 10_000 })
  const replicas = wholeNumber(match[3], '--topic replicas', { min: 1, max: brokers })
  const setting = (key: string, max: number): number | undefined =>
    wholeNumber(properties[key]?.trim(), `${key}, which --topic ${word} uses,`, { min: 1, max })
  return {
    name: match[1] as string,
    partitions: partitions ?? setting('num.partitions', 10_000) ?? 1,
    // The settings of a larger cluster must not keep a single broker from starting.
    replicas: replicas ?? Math.min(setting('default.replication.factor', 32_767) ?? 3, brokers),
  }
}
