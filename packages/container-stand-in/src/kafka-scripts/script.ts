// What Kafka's scripts have in common: how they connect, and how they print.

import { lookup } from 'node:dns/promises'
import type { Cutoff } from '@actorlog/cli/command-parts'
import {
  CommandError,
  globalsOf,
  readClientProperties,
  readJavaProperties,
  usageError,
  withClient,
} from '@actorlog/cli/command-parts'
import type { Io } from '@actorlog/cli/io'
import { ActorlogError, type Client } from '@actorlog/client'
import { closestName, DEFAULT_KAFKA_VERSION } from '@actorlog/config'
import { errorCodes } from '@actorlog/protocol'
import type { Warn } from '@actorlog/user-io'
import { withHostPaths } from '@actorlog/user-io/input'
import { printableLines } from '@actorlog/user-io/text'
import type { ScriptCall } from '../index.ts'
import type { FlagNames, Flags } from './flags.ts'

/** Kafka's `default.api.timeout.ms`. Compose files rely on it to wait for a broker that is still starting. */
export const API_TIMEOUT_MS = 60_000

const SERIALIZER = /^(key|value)\.(de)?serializer$/
const PLAIN_SERIALIZER = /^org\.apache\.kafka\.common\.serialization\.(String|ByteArray)Serializer$/

/** One run of a script. */
export interface Call {
  readonly io: Io
  readonly flags: Flags
  readonly warn: Warn
  /** Tells an `exec` of a word that only Kafka's script takes, since a set-up container may hide the failure. */
  readonly unsupported: (word: string) => void
  /** Given if the script runs in a container of `exec --testcontainers`, which has its own files and addresses. */
  readonly container?: ScriptCall | undefined
}

/** One of Kafka's scripts. */
export interface Script {
  /** Besides `--bootstrap-server`, `--command-config`, `--help` and `--version`. */
  readonly flags: FlagNames
  /** What the script would print on stdout for a failure. */
  readonly failureText?: (message: string) => string
  /** Resolves to the exit code, or to nothing for 0. */
  run(call: Call): Promise<unknown>
}

interface Connection {
  /** All client properties; by default those of `--command-config`. */
  readonly properties?: ReadonlyMap<string, string>
  /** The file of client properties, for a script in which another flag may name it. */
  readonly file?: string | undefined
  readonly connectMs?: number | undefined
  readonly endsItself?: boolean
}

/** Runs `use` with a client of the cluster that `--bootstrap-server` names. */
export async function connected<T>(
  { io, flags, warn, container }: Call,
  use: (client: Client, cutoff: Cutoff) => Promise<T>,
  { properties, file, connectMs = API_TIMEOUT_MS, endsItself = false }: Connection = {},
): Promise<T> {
  const servers = flags.one('bootstrap-server') ?? flags.required('bootstrap-server', 'broker-list')
  // Java's client ignores a listener's name before the address, and takes an empty host for this machine.
  const brokers = servers
    .replace(/(^|,)\s*[\w.-]+:\/\//g, '$1')
    .replace(/(^|,)\s*(?=:\d+\s*(,|$))/g, '$1localhost')
  if (container === undefined) await expectResolvable(brokers)
  const commandConfig = properties === undefined ? (file ?? flags.one('command-config')) : undefined
  const given = { brokers, commandConfig, pairs: [...(properties ?? [])] }
  const { pairs, ...target } = container ? await fromContainer(container, given, warn) : given
  const commandProperty = pairs.map((pair) => pair.join('='))
  const globals = globalsOf({ ...target, commandProperty, allowsUnknown: true })
  return await withClient(io, { ...globals, timeoutMs: connectMs }, use, { connectMs, endsItself })
}

interface Target {
  readonly brokers: string
  readonly commandConfig?: string | undefined
  readonly pairs: readonly (readonly [string, string])[]
}

/** Turns the addresses and the files of a container into those of this machine. */
async function fromContainer(
  container: ScriptCall,
  { brokers, commandConfig, pairs }: Target,
  warn: Warn,
): Promise<Target> {
  const { servers, properties = {} } = await container.route(brokers)
  const given =
    commandConfig === undefined ? pairs : readClientProperties(commandConfig, warn, container)
  return {
    brokers: servers,
    pairs: [...withHostPaths(given, container.hostPath), ...Object.entries(properties)],
  }
}

/** The client properties of a console tool: its default client id, then its file, then its flags. */
export function consoleProperties(
  { flags, warn, container }: Call,
  tool: 'producer' | 'consumer',
): Map<string, string> {
  const file = flags.one('command-config', `${tool}.config`)
  const properties = new Map([
    ['client.id', `console-${tool}`],
    ...(file === undefined ? [] : readClientProperties(file, warn, container)),
    ...flags.pairs('command-property', `${tool}-property`),
  ])
  // Kafka's tools put their own in place of these.
  for (const name of properties.keys()) if (SERIALIZER.test(name)) properties.delete(name)
  return properties
}

/** Kafka's tools wait for a broker, but not for its name. */
async function expectResolvable(brokers: string): Promise<void> {
  const hosts = brokers.split(',').map((it) => it.trim().replace(/^\[|\]?(:\d*)?$/g, ''))
  await Promise.any(hosts.filter(Boolean).map((host) => lookup(host))).catch(() => {
    throw usageError(`no host of --bootstrap-server ${brokers} is known`)
  })
}

/** Writes lines to stdout. A terminal does not get the control characters of names and settings. */
export function print({ io }: Call, ...lines: readonly string[]): void {
  const text = lines.map((line) => `${line}\n`).join('')
  io.stdout.write(io.stdout.isTTY ? text.split('\t').map(printableLines).join('\t') : text)
}

/** Whether the script stands in for that of an earlier release of Kafka: an image's, or the chosen version's. */
export function isBeforeRelease({ container, io }: Call, major: number, minor: number): boolean {
  const chosen = container
    ? (container.kafkaRelease ?? (container.isBeforeKafka4 ? '3.9' : undefined))
    : io.env['ACTORLOG_REPLACED_RELEASE'] || io.env['ACTORLOG_KAFKA_VERSION']
  const release = chosen || DEFAULT_KAFKA_VERSION
  const [itsMajor = 0, itsMinor = 0] = release.split('.').map(Number)
  return (itsMajor - major || itsMinor - minor) < 0
}

/** Kafka's tools print these notices on stdout. `renamed` has the new name of each old flag. */
export function printDeprecations(
  call: Call,
  prefix: string,
  renamed: Readonly<Record<string, string>>,
): void {
  if (isBeforeRelease(call, 4, 2)) return
  const notice = 'is deprecated and will be removed in a future version'
  for (const [old, name] of Object.entries(renamed)) {
    if (call.flags.has(old)) print(call, `${prefix} --${old} ${notice}. Use --${name} instead.`)
  }
}

/** The properties of a console tool's formatter or reader. */
export interface FormatProperties {
  text(name: string): string | undefined
  isOn(name: string, byDefault?: boolean): boolean
}

/** From the file, then `ofFlags`, then `--property`. Kafka ignores unknown ones; here they get a warning. */
export function formatProperties(
  { flags, warn, container }: Call,
  part: 'formatter' | 'reader',
  known: readonly string[],
  ofFlags: Iterable<readonly [string, string]> = [],
): FormatProperties {
  const file = flags.one(`${part}-config`)
  const given = new Map([
    ...(file === undefined ? [] : readJavaProperties(file, warn, container)),
    ...ofFlags,
    ...flags.pairs(`${part}-property`, 'property'),
  ])
  for (const [name, value] of given) {
    if (known.includes(name) || (SERIALIZER.test(name) && PLAIN_SERIALIZER.test(value))) continue
    const meant = closestName(name, known)
    const hint = meant === undefined ? '' : `; did you mean ${meant}?`
    warn(`the ${part} property ${name} has no effect${hint}`)
  }
  return {
    text: (name) => given.get(name),
    isOn: (name, byDefault = false) =>
      (given.get(name) ?? `${byDefault}`).trim().toLowerCase() === 'true',
  }
}

/** The text of an error as the broker has sent it, without the subject that our client puts first. */
export function messageOf(error: unknown): string {
  if (!(error instanceof ActorlogError)) return error instanceof Error ? error.message : `${error}`
  const subject = `${error.topic}: `
  return error.message.startsWith(subject) ? error.message.slice(subject.length) : error.message
}

/** For the response to a request that `admin` has no method for. */
export function expectNoError<T extends { errorCode: number; errorMessage?: string | null }>(
  response: T,
): T {
  const { errorCode, errorMessage } = response
  if (errorCode === errorCodes.NONE) return response
  const code =
    Object.entries(errorCodes).find(([, it]) => it === errorCode)?.[0] ?? 'UNKNOWN_SERVER_ERROR'
  throw new CommandError(errorMessage || `the broker responds with ${code}`, { code, exitCode: 1 })
}

/** A regular expression that the user has typed; `source` is what it stands for. */
export function patternOf(typed: string, source: string = typed): RegExp {
  try {
    return new RegExp(source)
  } catch {
    throw usageError(`${typed} is an invalid regex.`)
  }
}

/** What `--topic` selects: whole names, by regular expressions with commas between them. */
export function topicPattern(typed: string): RegExp {
  const source = typed.trim().replaceAll(',', '|').replaceAll(' ', '')
  return patternOf(typed, `^(?:${source.replace(/^["']+|["']+$/g, '')})$`)
}

/** The order of a Java HashMap that began with `buckets` and has grown, in which Kafka's tools print some lists. */
export function inHashOrder<T>(items: readonly T[], keyOf: (item: T) => string, buckets = 16): T[] {
  if (items.length > buckets * 0.75) return inHashOrder(items, keyOf, buckets * 2)
  const bucketOf = (item: T): number => {
    let hash = 0
    for (const unit of keyOf(item).split('')) hash = (Math.imul(hash, 31) + unit.charCodeAt(0)) | 0
    return (hash ^ (hash >>> 16)) & (buckets - 1)
  }
  return items.toSorted((a, b) => bucketOf(a) - bucketOf(b))
}
