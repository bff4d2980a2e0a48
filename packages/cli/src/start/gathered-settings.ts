// Gathers a cluster's settings from the configuration file, a properties file, variables and `--set`; a later source
// overrides an earlier one. Each setting and variable is applied, refused, or named in a warning.

import { statSync } from 'node:fs'
import { resolve } from 'node:path'
import {
  brokerKeysOf,
  type Catalogue,
  faultOfBrokerLayers,
  isListenerSetting,
  type KafkaVersion,
  NO_LAYERS,
  STANDARD_AUTHORIZER,
  securityWarnings,
  unescapeValue,
  whyIgnored,
} from '@actorlog/config'
import { isLoopback } from '@actorlog/listeners/addresses'
import type { Warn } from '@actorlog/user-io'
import type { HostPath } from '@actorlog/user-io/input'
import { ConfigProviders, faultIn, isProviderParameter } from '@actorlog/user-io/input'
import { usageError } from '../command-error.ts'
import type { Io } from '../io.ts'
import type { ConfigFile } from './config-file.ts'
import { Block, type Unapplied } from './image/block.ts'
import { applyImageVariables, type ImageResult } from './image/image.ts'
import {
  bitnamiSettingOf,
  configuresListeners,
  faultOfListeners,
  imageVariables,
  isAlsoOfClients,
  isGivenToClients,
  settingNamedBy,
  type Variables,
  whySettingIsIgnored,
} from './image/variables.ts'
import type { Provision } from './provision.ts'
import { applicableSettings, readServerProperties } from './server-properties.ts'

/** The flags that have a say in the settings. */
export interface SettingFlags {
  readonly properties?: string | undefined
  readonly set?: readonly string[] | undefined
  readonly acl?: boolean | undefined
  readonly sasl?: string | undefined
  readonly host?: string | undefined
  readonly advertise?: string | undefined
  readonly racks?: string | undefined
  readonly kafkaVersion?: KafkaVersion | undefined
  readonly useLogDirs?: boolean | undefined
  /** For a container: its files, and the variables and lines of its properties file that need no warning. */
  readonly container?: { readonly hostPath: HostPath; readonly routine: readonly string[] }
}

/** The settings of a cluster, and what came with them. */
export interface GatheredSettings {
  readonly properties: Record<string, string>
  /** The flag, variable or file that each of them is from. */
  readonly origins: Readonly<Record<string, string>>
  /** The variables that are applied. */
  readonly variables: readonly string[]
  /** Under `exec`: the variables that could be meant for the brokers, but are not applied. */
  readonly unapplied: readonly Unapplied[]
  /** Protection that is missing. */
  readonly warnings: readonly string[]
  /** The users of the configuration file. */
  readonly users: Provision['users']
  readonly image: ImageResult
  /** Undefined if nothing was gathered. */
  readonly providers: ConfigProviders | undefined
  /** With `--use-log-dirs`: the value of `log.dirs`. */
  readonly logDirs: string | undefined
}

type Settings = ReadonlyMap<string, string>

/** Throws a usage error that names the source. `isShared`: the variables are also those of an application. */
export function gatherSettings(
  io: Io,
  flags: SettingFlags,
  config: ConfigFile | undefined,
  warn: Warn,
  isShared = false,
): GatheredSettings {
  const keys = brokerKeysOf(flags.kafkaVersion)
  const path = flags.properties === undefined ? undefined : resolve(flags.properties)
  const file = path === undefined ? undefined : readServerProperties(path, warn, io.env, keys)
  const env = new Map(
    Object.entries(io.env)
      .filter(([name]) => !(isShared && isGivenToClients(name)))
      .map(([name, value]) => [name, value ?? '']),
  )
  const project = new Map(Object.entries(config?.properties ?? {}))
  const inFile = new Map(file?.settings)
  for (const name of flags.container?.routine ?? []) inFile.delete(name)
  const set = new Map((flags.set ?? []).map(pairOf))
  const named = settingVariables(env, keys)
  const given = new Map([
    ...project,
    ...inFile,
    ...named.map(({ name, value }) => [name, value] as const),
    ...set,
  ])
  const providers = new ConfigProviders(given, io.env, flags.container?.hostPath)
  const block = new Block(
    new Map([...(file?.variables ?? []), ...env]),
    providers,
    warn,
    new Set(isShared ? env.keys() : []),
    flags.container?.hostPath,
  )
  for (const variable of flags.container?.routine ?? []) block.exclude(variable)
  const logDirsName = flags.useLogDirs
    ? ['log.dirs', 'log.dir'].find((it) => given.has(it))
    : undefined
  for (const source of logDirsName === undefined ? [] : [project, inFile, set])
    source.delete(logDirsName ?? '')
  const takeFile = (origin: string, settings: Settings): void => {
    const applicable = applicableSettings(
      origin,
      providers.resolveAll(settings, origin),
      warn,
      keys,
    )
    for (const [name, value] of Object.entries(applicable)) block.set(name, value, origin)
  }
  if (config?.provision.acls.length)
    block.set('authorizer.class.name', STANDARD_AUTHORIZER, config.path)
  if (config !== undefined) takeFile(config.path, project)
  if (path !== undefined) takeFile(path, inFile)
  for (const variable of file?.settingVariables ?? [])
    if (!env.has(variable)) block.exclude(variable)
  const hasListeners = [project, inFile, set].some((it) => it.has('listeners'))
  takeVariables(
    block,
    named,
    hasListeners || configuresListeners(block.variables, isShared),
    logDirsName,
    keys,
  )
  takeFlags(block, providers.resolveAll(set, '--set'), io, keys)
  if (flags.acl === true && !block.properties['authorizer.class.name']?.trim())
    block.set('authorizer.class.name', STANDARD_AUTHORIZER, '--acl')
  if (flags.racks !== undefined) block.unset('broker.rack', '--racks gives each broker its rack')
  const users = (config?.provision.users ?? []).map((user, at) => {
    const where = `${config?.path}: users.${at}.password`
    const password = config?.writtenPasswords.has(user.name)
      ? providers.resolve('password', user.password, where)
      : providers.resolvePassword(user.password, where)
    return { ...user, password }
  })
  const image = applyImageVariables(block, {
    needsHostName: flags.host !== undefined && !isLoopback(flags.host) && !flags.advertise,
    hasUsers: users.length > 0 || flags.sasl !== undefined,
    hasPropertiesFile: path !== undefined,
  })
  const { applied: variables, unapplied } = block.account()
  const { properties, origins } = block
  const fixed = new Map(Object.entries(properties))
  const fault = faultOfBrokerLayers({ ...NO_LAYERS, fixed })
  if (fault !== undefined) throw usageError(fault)
  const warnings = [...securityWarnings(fixed), ...block.warnings]
  const logDirs = logDirsName && providers.resolve(logDirsName, given.get(logDirsName) ?? '')
  return { properties, origins, variables, unapplied, warnings, users, image, providers, logDirs }
}

/** The folders of `log.dirs` as they are written. A pipe can be read only once, so that is left to `gatherSettings`. */
export function writtenLogDirs(
  io: Io,
  { properties, set = [] }: SettingFlags,
  config: ConfigFile | undefined,
): string[] {
  const isFile = properties && statSync(properties, { throwIfNoEntry: false })?.isFile()
  const env = new Map(Object.entries(io.env).map(([name, value]) => [name, value ?? '']))
  const given = new Map([
    ...Object.entries(config?.properties ?? {}),
    ...(isFile ? readServerProperties(resolve(properties), () => {}, io.env).settings : []),
    ...settingVariables(env, brokerKeysOf(undefined)).map(
      ({ name, value }) => [name, value] as const,
    ),
    ...set.map(pairOf),
  ])
  const written = given.get('log.dirs') ?? given.get('log.dir')
  return written?.split(',').map((it) => it.trim()) ?? []
}

interface SettingVariable {
  readonly variable: string
  readonly name: string
  readonly value: string
}

function settingVariables(env: Variables, keys: Catalogue): SettingVariable[] {
  return imageVariables(env).flatMap((variable) => {
    const name = settingNamedBy(variable, keys) ?? bitnamiSettingOf(variable, env)
    const text = env.get(variable) ?? ''
    if (name === undefined || text.trim() === '') return []
    // The images write it into a properties file. A path is spared that, for Windows.
    const value = /\.(location|dirs?|paths)$/.test(name)
      ? text
      : unescapeValue(text, faultIn(variable))
    return { variable, name, value }
  })
}

function takeVariables(
  block: Block,
  variables: readonly SettingVariable[],
  takesSecurity: boolean,
  logDirsName: string | undefined,
  keys: Catalogue,
): void {
  for (const { variable, name, value: written } of variables) {
    const why =
      isListenerSetting(name) && !takesSecurity
        ? 'no listener is configured, so it may be meant for a client'
        : whySettingIsIgnored(name, written)
    const listFault = faultOfListeners(name, written)
    if (listFault !== undefined) block.refuse(variable, listFault)
    else if (name === logDirsName || isProviderParameter(name)) block.use(variable)
    else if (why !== undefined) block.skip(variable, why)
    else {
      const value = block.providers.resolve(name, written, variable)
      const fault = isListenerSetting(name) ? undefined : keys.fault(name, value)
      if (fault === undefined) block.set(name, value, variable)
      else block.refuse(variable, fault, isAlsoOfClients(name) ? 'unknown' : 'for brokers')
    }
  }
}

function pairOf(word: string): [string, string] {
  const at = word.indexOf('=')
  if (at < 1) throw usageError(`invalid setting '${word}': expected --set key=value`)
  return [word.slice(0, at), word.slice(at + 1)]
}

function takeFlags(block: Block, settings: Settings, io: Io, keys: Catalogue): void {
  for (const [name, value] of settings) {
    if (isProviderParameter(name)) continue
    block.set(name, value, '--set')
    // These are checked together, once the other flags are known.
    if (isListenerSetting(name)) continue
    const fault = keys.fault(name, value)
    const meant = keys.get(name) === undefined ? keys.closest(name) : undefined
    if (fault !== undefined)
      throw usageError(fault, ...(meant === undefined ? [] : [`--set ${meant}=${value}`]))
    const why = whyIgnored('broker', name, value)
    if (why !== undefined) io.stderr.write(`${name} has no effect here: ${why}\n`)
  }
}
