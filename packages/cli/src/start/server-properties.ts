// Reads the broker settings from Apache Kafka's own `server.properties`, or from the variables of its container image.
// Each line is applied, refused, or named in a warning.

import {
  BROKER_KEYS,
  type Catalogue,
  ignoredWarnings,
  isKnownToKafkaOnly,
  isListenerSetting,
  isPlacementSetting,
  propertyEntries,
  settingOfVariable,
} from '@actorlog/config'
import type { Warn } from '@actorlog/user-io'
import {
  faultIn,
  isProviderParameter,
  readTextFile,
  warnOfLiteral,
  withoutHashComments,
} from '@actorlog/user-io/input'
import { plural } from '@actorlog/user-io/text'
import { usageError } from '../command-error.ts'
import { Environment } from '../input/variables.ts'
import type { Io } from '../io.ts'
import { settingNamedBy, type Variables } from './image/variables.ts'

/** The addresses of the former cluster's controllers. */
const QUORUM = /^controller\.(quorum\.(voters|bootstrap\.servers)|listener\.names)$/
/** More unknown names than this are only counted: it is probably another kind of file. */
const UNKNOWN_SHOWN_MAX = 20
const NAME_SHOWN_MAX = 100

/** The lines of a file. */
export interface ServerProperties {
  /** Values by Kafka's names. */
  readonly settings: ReadonlyMap<string, string>
  /** The lines that have the form of a variable. */
  readonly variables: Variables
  /** Those of them that are among the settings. */
  readonly settingVariables: readonly string[]
}

/** Of two values for one name the last counts, as in Java. */
export function readServerProperties(
  path: string,
  warn: Warn,
  env: Io['env'] = process.env,
  keys: Catalogue = BROKER_KEYS,
): ServerProperties {
  const environment = new Environment(env, warn)
  const settings = new Map<string, string>()
  const variables = new Map<string, string>()
  // As lines of a shell script, or of a Compose file's list.
  const lines = readTextFile(path, withoutHashComments).replace(
    /^[ \t]*(?:export|-)[ \t]+(?=KAFKA_)/gm,
    '',
  )
  for (const [written, writtenValue] of propertyEntries(lines, faultIn(path))) {
    // Also removes a no-break space, and the byte order mark of an appended file.
    const trimmed = written.trim()
    if (trimmed === '' && writtenValue.trim() === '') continue
    const isVariable = settingOfVariable(trimmed) !== undefined
    const text = isVariable ? writtenValue.trim().replace(/^(["'])(.*)\1$/s, '$2') : writtenValue
    const where = `${path}: ${trimmed.slice(0, NAME_SHOWN_MAX)}`
    // As in a shell, and in an env_file of Compose.
    const isLiteral = isVariable && /^'.*'$/s.test(writtenValue.trim())
    const value = isLiteral ? text : environment.fill(trimmed, text, where)
    if (isVariable) variables.set(trimmed, value)
    const name = isVariable ? settingNamedBy(trimmed, keys) : trimmed
    if (name === undefined) continue
    if ((settings.get(name) ?? value) !== value)
      warn(`${path}: ${name.slice(0, NAME_SHOWN_MAX)} is set more than once; the last value counts`)
    warnOfLiteral(path, name, text, warn)
    settings.set(name, value)
  }
  if (settings.size + variables.size === 0) warn(`${path}: it contains no settings`)
  return {
    settings,
    variables,
    settingVariables: [...variables.keys()].filter((it) => settingNamedBy(it, keys)),
  }
}

/** Those of a file's settings that apply here. Unknown ones are no error, as in Kafka. */
export function applicableSettings(
  path: string,
  given: ReadonlyMap<string, string>,
  warn: Warn,
  keys: Catalogue = BROKER_KEYS,
): Record<string, string> {
  const warnOf = (message: string): void => warn(`${path}: ${message}`)
  const properties: Record<string, string> = {}
  // They are checked together, once the flags are known.
  const listeners: Record<string, string> = {}
  const placement: string[] = []
  const unsupported: string[] = []
  const unknown: string[] = []
  for (const [name, value] of given) {
    if (isProviderParameter(name)) continue
    if (isListenerSetting(name)) listeners[name] = value
    else if (isPlacementSetting(name) || QUORUM.test(name)) placement.push(name)
    else if (isKnownToKafkaOnly(name)) unsupported.push(name)
    else if (keys.get(name) === undefined) unknown.push(name)
    else {
      const fault = keys.fault(name, value)
      if (fault !== undefined) throw usageError(`${path}: ${fault}`)
      properties[name] = value
    }
  }
  const ignored = (names: readonly string[], why: string): void => {
    if (names.length === 0) return
    warnOf(`${names.join(', ')} ${names.length === 1 ? 'has' : 'have'} no effect here: ${why}`)
  }
  ignored(placement, 'use --brokers, --port and --dir instead')
  ignored(unsupported, 'not supported')
  for (const message of ignoredWarnings('broker', Object.entries(properties))) warnOf(message)
  for (const name of unknown.slice(0, UNKNOWN_SHOWN_MAX)) {
    const meant = keys.closest(name)
    const typo = meant === undefined ? '' : `; did you mean ${meant}?`
    const hint = keys.needsKafka44(name) ? '; it needs --kafka-version 4.4' : typo
    warnOf(`unknown setting '${name.slice(0, NAME_SHOWN_MAX)}' is ignored${hint}`)
  }
  if (unknown.length > UNKNOWN_SHOWN_MAX) {
    warnOf(`and ${plural(unknown.length - UNKNOWN_SHOWN_MAX, 'more unknown setting')}`)
  }
  return { ...properties, ...listeners }
}
