// `--host`, `--advertise`, `--tls` and `--sasl` of `start`, together with the settings about listeners.

import { dirname, join, resolve } from 'node:path'
import type { StaticUser } from '@actorlog/access'
import type { ResolvedListeners } from '@actorlog/listeners'
import { portsFrom } from '@actorlog/listeners/addresses'
import type { Warn } from '@actorlog/user-io'
import type { ConfigProviders } from '@actorlog/user-io/input'
import { makeRunFolder } from '@actorlog/user-io/state-folder'
import { shellWord } from '@actorlog/user-io/text'
import { usageError } from '../command-error.ts'
import { readPasswordFile } from '../input/password-file.ts'
import type { Io } from '../io.ts'
import type { StartOptions } from './start-options.ts'

const PASSWORD_VARIABLE = 'ACTORLOG_SASL_PASSWORD'

type Flags = Readonly<Record<string, unknown>>

/** What else decides the listeners. */
export interface ListenerContext {
  /** The options without any listener flag or setting. */
  readonly plain: StartOptions
  readonly propertiesFile: string | undefined
  /** The variables are those of a container with a Kafka node. */
  readonly isNodeBlock: boolean
  /** A flag or the configuration file says how many brokers start. */
  readonly isCountGiven: boolean
  readonly users: readonly StaticUser[]
  readonly needsSuperUser: boolean
  /** For the password of `--sasl`. */
  readonly providers: ConfigProviders | undefined
}

/** The options with the listeners that are asked for. The code for them is loaded only then. */
export async function withListeners(
  io: Io,
  flags: Flags,
  { plain, propertiesFile, isNodeBlock, isCountGiven, providers, ...context }: ListenerContext,
  warn: Warn,
): Promise<StartOptions> {
  const text = (key: string): string | undefined =>
    typeof flags[key] === 'string' ? flags[key] : undefined
  const superUser = superUserOf(io, text('sasl'), text('saslPasswordFile'), warn)
  if (superUser && providers)
    superUser.password = providers.resolvePassword(superUser.password, '--sasl')
  const names = Object.keys(plain.properties)
  const hasSettings =
    names.length > 0 && names.some((await import('@actorlog/config')).isListenerSetting)
  const hasFlags = ['host', 'advertise', 'tls', 'sasl'].some((key) => flags[key] !== undefined)
  if (!hasFlags && !hasSettings && !context.needsSuperUser) return plain
  const { ListenerError, resolveListeners } = await import('@actorlog/listeners')
  const { storedAuthority } = await import('@actorlog/io-node/local-authority')
  const authority =
    flags['tls'] === true ? storedAuthority(join(dirname(makeRunFolder(io.env)), 'tls')) : undefined
  const [defaultPort = 0] = plain.ports
  const { origins = {}, variables = [] } = plain
  const variableOf = (name: string): string | undefined =>
    variables.find((it) => it === origins[name])
  const isInFile = (name: string): boolean => name in origins && origins[name] === propertiesFile
  const variable = variableOf('advertised.listeners')
  try {
    const { cluster, ownClient, warnings, notes, unread } = resolveListeners({
      ...context,
      isStandIn: flags['isStandIn'] === true,
      isAdvertisedForeign: isInFile('advertised.listeners'),
      container: variable === undefined ? undefined : { variable, isNodeBlock },
      nameOf: (name) => variableOf(name) ?? name,
      brokers: plain.brokers,
      kafkaVersion: plain.kafkaVersion,
      properties: plain.properties,
      loopback: plain.host,
      port: text('port') === undefined ? undefined : defaultPort,
      defaultPort,
      host: text('host'),
      advertise: text('advertise'),
      authority,
      superUser,
    })
    for (const note of notes) warn(note)
    const isForOne = ['listeners', 'advertised.listeners'].some(
      (it) => isInFile(it) || variableOf(it),
    )
    if (isForOne && plain.brokers > 1 && !isCountGiven) warn(portsNote(cluster, plain.brokers))
    return {
      ...plain,
      ...cluster,
      ownClient,
      ...(plain.variables && { variables: variables.filter((it) => !unread.includes(it)) }),
      hints: { caFile: authority?.file, user: superUser?.name ?? context.users[0]?.name },
      warnings: [...(plain.warnings ?? []), ...warnings],
    }
  } catch (error) {
    if (!(error instanceof ListenerError)) throw error
    throw usageError(error.message, ...(error.fix ? [error.fix.map(shellWord).join(' ')] : []))
  }
}

/** For settings that were written for one broker, whose container publishes only its ports. */
function portsNote({ listeners, portStep }: ResolvedListeners['cluster'], brokers: number): string {
  const ports = listeners.flatMap(({ name, port, advertisedPort = port }) =>
    port === 0 ? [] : `; ${name} ${portsFrom(advertisedPort, portStep, brokers).join(', ')}`,
  )
  return `the listeners are those of one node, but ${brokers} brokers start (see --brokers): clients need ${brokers} ports for each listener${ports.join('')}`
}

/** No error quotes the flag, which may be a password. */
function superUserOf(
  { env }: Io,
  typed: string | undefined,
  file: string | undefined,
  warn: Warn,
): { name: string; password: string } | undefined {
  if (typed === undefined) {
    if (file === undefined) return undefined
    throw usageError('--sasl-password-file needs --sasl USER')
  }
  const colon = typed.indexOf(':')
  if (colon >= 0 && file !== undefined) {
    throw usageError('--sasl has a password already, and --sasl-password-file gives another')
  }
  const name = colon < 0 ? typed : typed.slice(0, colon)
  const stored = file === undefined ? env[PASSWORD_VARIABLE] : readPasswordFile(resolve(file), warn)
  const password = colon < 0 ? stored : typed.slice(colon + 1)
  if (name !== '' && password) return { name, password }
  throw usageError(
    '--sasl needs a user and a password',
    'actorlog start --sasl USER:PASSWORD',
    `${PASSWORD_VARIABLE}=PASSWORD actorlog start --sasl USER`,
    'actorlog start --sasl USER --sasl-password-file FILE',
  )
}
