// Converts the flags of `start` to the options of a cluster, and validates them first.

import { resolve } from 'node:path'
import { usageError } from '../command-error.ts'
import { wholeNumber } from '../globals.ts'
import type { Io } from '../io.ts'
import type { Warn } from '../output/warning.ts'
import type { StartOptions, StartTopic } from '../running-cluster.ts'
import { checkedName, dataFolder, homesIn, isMadeByKafka } from '../state-folder.ts'
import type { ConfigFile } from './config-file.ts'
import { withListeners } from './listener-flags.ts'
import type { ServerProperties } from './server-properties.ts'
import { configFilePath, settingVariables } from './setting-sources.ts'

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
const STANDARD_AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'
const fsyncModes = ['os', 'group', 'always'] as const

/** The default of 7 days could delete data, as the folder does not contain the settings of its former broker. */
const KEEPS_ALL = `Apache Kafka created this data directory, which does not contain its retention settings: no record expires.
  --properties server.properties   uses Kafka's settings
  --set log.retention.hours=168    deletes records after 7 days
`

type Flags = Readonly<Record<string, unknown>>

/** Validates all flags and fills in the defaults; `warn` hears what is not taken from the properties file. */
export async function startOptions(
  io: Io,
  typedFlags: Flags,
  warn: Warn = () => {},
): Promise<StartOptions> {
  const configFile = configFilePath(typedFlags['config'], warn)
  const config =
    configFile === undefined
      ? undefined
      : await (await import('./config-file.ts')).readConfigFile(configFile, io.env, warn)
  const flags = withDefaults(typedFlags, config)
  const text = (key: string): string | undefined => flags[key] as string | undefined
  const name = checkedName(text('name') ?? 'default')
  if (flags['memory'] === true && flags['dir'] !== undefined) {
    throw usageError('--memory and --dir cannot be combined')
  }
  const [given, ...others] = text('dir')?.split(',') ?? []
  if ([given, ...others].includes('')) throw usageError('--dir contains an empty path')
  const isKept = flags['memory'] !== true
  const folder = given === undefined ? dataFolder(io.env, name) : resolve(given)
  const { brokers: found, controllers: apart } = isKept ? homesIn(folder) : NOBODY
  const typed = text('brokers') ?? String(found === 0 ? brokersByDefault : found)
  const count = wholeNumber(typed, '--brokers', { min: 1, max: brokersMax }) as number
  const controllers = wholeNumber(text('controllers') ?? String(apart), '--controllers', {
    min: 0,
    max: controllersMax,
  }) as number
  const file = await fileProperties(text('properties'), warn)
  const set = await propertiesFor(io, (flags['set'] ?? []) as readonly string[])
  const project = await projectProperties(configFile, config, warn)
  const written = { ...project.properties, ...file.properties, ...set.properties }
  const variables = await settingVariables(io.env, 'listeners' in written, warn)
  const properties: Record<string, string> = {}
  const origins: Record<string, string> = {}
  const take = (origin: string, settings: Readonly<Record<string, string>>): void => {
    for (const [key, value] of Object.entries(settings))
      [properties[key], origins[key]] = [value, origin]
  }
  const provision = config?.provision
  if (provision?.acls.length)
    take(configFile ?? '', { 'authorizer.class.name': STANDARD_AUTHORIZER })
  take(configFile ?? '', project.properties)
  const filePath = resolve(text('properties') ?? '')
  take(filePath, file.properties)
  for (const [key, { variable, value }] of variables) take(variable, { [key]: value })
  take('--set', set.properties)
  if (flags['acl'] === true && !properties['authorizer.class.name']?.trim())
    take('--acl', { 'authorizer.class.name': STANDARD_AUTHORIZER })
  const applied = [...variables].flatMap(([key, { variable }]) =>
    origins[key] === variable ? variable : [],
  )
  await checkTogether(properties)
  const hasSettings = text('properties') !== undefined || isRetentionSet(properties)
  if (isKept && !hasSettings && isMadeByKafka(folder)) {
    properties['log.retention.ms'] = '-1'
    io.stderr.write(KEEPS_ALL)
  }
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
    properties,
    warnings: await missingProtection(properties),
    topics: ((flags['topic'] ?? []) as readonly string[]).map((word) => topicFor(word, count)),
    ...(configFile === undefined ? {} : { configFile }),
    ...(provision === undefined ? {} : { provision }),
    ...(applied.length === 0 ? {} : { variables: applied }),
    ...(Object.keys(origins).length === 0 ? {} : { origins }),
  }
  const users = provision?.users ?? []
  const context = {
    plain,
    users,
    isAdvertisedForeign: origins['advertised.listeners'] === filePath,
    needsSuperUser: users.length > 0 || Boolean(properties['authorizer.class.name']?.trim()),
  }
  return await withListeners(io, flags, context, warn)
}

/** A flag overrides the file; either of `--memory` and `--dir` overrides both. */
function withDefaults(flags: Flags, config: ConfigFile | undefined): Flags {
  const { memory, dir, ...others } = config?.flags ?? {}
  const hasStorage = flags['memory'] !== undefined || flags['dir'] !== undefined
  const typed = Object.entries(flags).filter(([, value]) => value !== undefined)
  return { ...others, ...(hasStorage ? {} : { memory, dir }), ...Object.fromEntries(typed) }
}

async function projectProperties(
  path: string | undefined,
  config: ConfigFile | undefined,
  warn: Warn,
): Promise<ServerProperties> {
  if (path === undefined || config === undefined) return { properties: {}, securityWarnings: [] }
  const { applicableSettings } = await import('./server-properties.ts')
  return applicableSettings(path, new Map(Object.entries(config.properties)), warn)
}

async function missingProtection(properties: Readonly<Record<string, string>>): Promise<string[]> {
  if (Object.keys(properties).length === 0) return []
  const { securityWarnings } = await import('@actorlog/config')
  return securityWarnings(new Map(Object.entries(properties)))
}

function isRetentionSet(properties: Readonly<Record<string, string>>): boolean {
  return Object.keys(properties).some((name) => /^log\.retention\.(ms|minutes|hours)$/.test(name))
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

async function fileProperties(path: string | undefined, warn: Warn): Promise<ServerProperties> {
  if (path === undefined) return { properties: {}, securityWarnings: [] }
  const { serverProperties } = await import('./server-properties.ts')
  return serverProperties(resolve(path), warn)
}

async function propertiesFor(io: Io, words: readonly string[]): Promise<ServerProperties> {
  const properties: Record<string, string> = {}
  if (words.length === 0) return { properties, securityWarnings: [] }
  const { BROKER_KEYS, isListenerSetting, securityWarnings, whyIgnored } = await import(
    '@actorlog/config'
  )
  for (const word of words) {
    const at = word.indexOf('=')
    if (at < 1) throw usageError(`invalid setting '${word}': expected --set key=value`)
    const name = word.slice(0, at)
    const value = word.slice(at + 1)
    properties[name] = value
    // These are checked together, once the other flags are known.
    if (isListenerSetting(name)) continue
    const fault = BROKER_KEYS.fault(name, value)
    const meant = BROKER_KEYS.get(name) === undefined ? BROKER_KEYS.closest(name) : undefined
    if (fault !== undefined) {
      throw usageError(fault, ...(meant === undefined ? [] : [`--set ${meant}=${value}`]))
    }
    const why = whyIgnored('broker', name, value)
    if (why !== undefined) io.stderr.write(`${name} has no effect here: ${why}\n`)
  }
  return { properties, securityWarnings: securityWarnings(new Map(Object.entries(properties))) }
}

/** Checks settings that are valid individually but may conflict. */
async function checkTogether(properties: Readonly<Record<string, string>>): Promise<void> {
  if (Object.keys(properties).length === 0) return
  const { faultOfBrokerLayers, NO_LAYERS } = await import('@actorlog/config')
  const fixed = new Map(Object.entries(properties))
  const fault = faultOfBrokerLayers({ ...NO_LAYERS, fixed })
  if (fault !== undefined) throw usageError(fault)
}

/** Parses `name:partitions:replicas`; the last two may be omitted. */
function topicFor(word: string, brokers: number): StartTopic {
  const match = /^([A-Za-z0-9._-]{1,249})(?::(\d+))?(?::(\d+))?$/.exec(word)
  if (match === null) throw usageError(`invalid topic '${word}': expected name:partitions:replicas`)
  const partitions = wholeNumber(match[2] ?? '1', '--topic partitions', { min: 1, max: 10_000 })
  const replicas = wholeNumber(match[3] ?? String(Math.min(3, brokers)), '--topic replicas', {
    min: 1,
    max: brokers,
  })
  return {
    name: match[1] as string,
    partitions: partitions as number,
    replicas: replicas as number,
  }
}
