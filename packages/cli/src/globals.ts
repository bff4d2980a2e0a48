// The options that all commands share, and the factory for commander commands that follow this program's conventions.

import { durationMs } from '@actorlog/client/duration'
import { Command, Help, Option } from 'commander'
import { usageError } from './command-error.ts'
import { type DeclaredHarm, declareHarm } from './harm.ts'

const defaultTimeoutMs = 30_000
const help = new Help()
/** The options of `withGlobals`, with the description that they got there. */
const commonOptions = new WeakMap<Option, string>()

/** The flags that stand for one client property each. */
const propertyFlags = {
  user: 'sasl.username',
  password: 'sasl.password',
  saslMechanism: 'sasl.mechanism',
  tlsCa: 'ssl.ca.location',
}

/** How the command line configures its client. */
export interface ClientFlags {
  readonly file: string | undefined
  /** As `key=value`, the strongest last. */
  readonly properties: readonly string[]
  /** Whether a flag asks for it, whatever `security.protocol` says. */
  readonly tls: boolean
  readonly sasl: boolean
  /** Kafka's scripts go on with a property that no client has. */
  readonly allowsUnknown?: boolean
}

/** The values of the shared options. */
export interface Globals {
  readonly client: ClientFlags
  readonly brokers: string | undefined
  readonly name: string | undefined
  readonly json: boolean
  readonly quiet: boolean
  readonly verbose: boolean
  /** The limit of each request. */
  readonly timeoutMs: number
  /** The limit of the whole command; only if --timeout was given. */
  readonly limitMs: number | undefined
}

/** A command that throws instead of exiting the process, and prints nothing by itself except help. */
export function command(name: string, summary: string, harm?: DeclaredHarm): Command {
  return declareHarm(new Command(name), harm)
    .description(summary)
    .exitOverride()
    .configureOutput({ writeErr: () => {} })
    .configureHelp({
      // Show usage that can be pasted, and hide defaults that only matter internally.
      commandUsage: (its) => `actorlog ${help.commandUsage(its)}`,
      visibleOptions: (its) => help.visibleOptions(its).filter((it) => !isCommonOption(it)),
      optionDescription: (option) =>
        help.optionDescription(option).replace(' (default: [])', '').replaceAll('\\\\', '\\'),
    })
    .helpOption('-h, --help', 'show this help')
    .allowExcessArguments(false)
    .showSuggestionAfterError(true)
}

/** Adds the shared options; `-b` only for commands that connect to a cluster. Endless commands have no timeout. */
export function withGlobals(
  to: Command,
  options: { readonly talks?: boolean; readonly isEndless?: boolean } = {},
): Command {
  const own = to.options.length
  if (options.talks !== false) {
    to.option(
      '-b, --brokers <host:port>',
      'bootstrap servers of any Kafka cluster, comma-separated',
    )
    to.option('--bootstrap-server <host:port>', 'same as --brokers')
    withClientFlags(to)
  }
  if (options.isEndless === true)
    to.option('--timeout <duration>', 'stop after this time: 500ms, 10s, 2m')
  else
    to.option('--timeout <duration>', 'time limit: 500ms, 10s, 2m; default: 30s for each request')
  to.addOption(new Option('--name <name>', 'name of the cluster').env('ACTORLOG_NAME'))
    .option('--json', 'print JSON: one value, or one per line')
    .option('--no-color', 'disable colors')
    .option('-q, --quiet', 'omit warnings and confirmations')
    .option('-v, --verbose', 'log more, and show stack traces')
  for (const option of to.options.slice(own)) {
    const isOwnTimeout = options.isEndless === true && option.long === '--timeout'
    if (!isOwnTimeout) commonOptions.set(option, option.description)
  }
  return to
}

/** Whether an option is a shared one, to which its command has given no meaning of its own. */
export function isCommonOption(option: Option): boolean {
  return commonOptions.get(option) === option.description
}

function withClientFlags(to: Command): void {
  const fromEnv = (flags: string, help: string, variable: string): Option =>
    new Option(flags, help).env(`ACTORLOG_${variable}`)
  const collect = (value: string, before: readonly string[] = []): string[] => [...before, value]
  to.addOption(
    fromEnv(
      '-F, --command-config <file>',
      "client properties, Java's or librdkafka's",
      'COMMAND_CONFIG',
    ),
  )
    .option('-X, --command-property <key=value>', 'one client property (repeatable)', collect)
    .addOption(fromEnv('--user <name>', 'authenticate with SASL', 'USER'))
    .addOption(fromEnv('--password <password>', 'the password of --user', 'PASSWORD'))
    .addOption(
      fromEnv(
        '--sasl-mechanism <name>',
        'PLAIN (default), SCRAM-SHA-256, SCRAM-SHA-512',
        'SASL_MECHANISM',
      ),
    )
    .option('--tls', 'connect with TLS')
    .addOption(fromEnv('--tls-ca <file>', 'connect with TLS, and trust this authority', 'TLS_CA'))
}

/** Extracts the shared options from those that commander parsed. */
export function globalsOf(options: Readonly<Record<string, unknown>>): Globals {
  const text = (key: string): string | undefined =>
    typeof options[key] === 'string' ? (options[key] as string) : undefined
  const limitMs = milliseconds(text('timeout'), '--timeout')
  const properties = [options['commandProperty'] ?? []].flat().map(String)
  for (const [flag, property] of Object.entries(propertyFlags)) {
    if (text(flag)) properties.push(`${property}=${text(flag)}`)
  }
  return {
    client: {
      file: text('commandConfig') || undefined,
      properties,
      tls: options['tls'] === true || Boolean(text('tlsCa')),
      sasl: Boolean(text('user')),
      allowsUnknown: options['allowsUnknown'] === true,
    },
    brokers: text('brokers') ?? text('bootstrapServer'),
    name: text('name'),
    json: options['json'] === true,
    quiet: options['quiet'] === true,
    verbose: options['verbose'] === true,
    timeoutMs: limitMs ?? defaultTimeoutMs,
    limitMs,
  }
}

/** Parses a duration; undefined stays undefined. */
export function milliseconds(typed: string | undefined, option: string): number | undefined {
  if (typed === undefined) return undefined
  try {
    return durationMs(typed)
  } catch {
    throw usageError(`${option} must be a duration such as 500ms, 10s or 2m, not '${typed}'`)
  }
}

/** Parses a whole number within bounds; undefined stays undefined. */
export function wholeNumber(
  typed: string | undefined,
  option: string,
  bounds: { readonly min: number; readonly max?: number },
): number | undefined {
  if (typed === undefined) return undefined
  const value = Number(typed)
  const max = bounds.max ?? Number.MAX_SAFE_INTEGER
  if (/^-?\d+$/.test(typed) && value >= bounds.min && value <= max) return value
  const showsMax = bounds.max !== undefined || value > max
  const range = showsMax ? `from ${bounds.min} to ${max}` : `of at least ${bounds.min}`
  throw usageError(`${option} must be an integer ${range}, not '${typed}'`)
}

/** Collects an option that may be repeated. */
export function repeated(value: string, before: readonly string[]): string[] {
  return [...before, value]
}
