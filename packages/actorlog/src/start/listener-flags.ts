// `--host`, `--advertise`, `--tls` and `--sasl` of `start`, together with the settings about listeners.

import { dirname, join, resolve } from 'node:path'
import type { StaticUser } from '@actorlog/access'
import { usageError } from '../command-error.ts'
import { readTextFile } from '../input/text-file.ts'
import type { Io } from '../io.ts'
import { shellWord } from '../output/printable.ts'
import type { Warn } from '../output/warning.ts'
import type { StartOptions } from '../running-cluster.ts'
import { makeRunFolder } from '../state-folder.ts'

const PASSWORD_VARIABLE = 'ACTORLOG_SASL_PASSWORD'

type Flags = Readonly<Record<string, unknown>>

/** What else decides the listeners. */
export interface ListenerContext {
  /** The options without any listener flag or setting. */
  readonly plain: StartOptions
  readonly isAdvertisedForeign: boolean
  readonly users: readonly StaticUser[]
  readonly needsSuperUser: boolean
}

/** The options with the listeners that are asked for. The code for them is loaded only then. */
export async function withListeners(
  io: Io,
  flags: Flags,
  { plain, ...context }: ListenerContext,
  warn: Warn,
): Promise<StartOptions> {
  const text = (key: string): string | undefined =>
    typeof flags[key] === 'string' ? flags[key] : undefined
  const superUser = superUserOf(io, text('sasl'), text('saslPasswordFile'), warn)
  const names = Object.keys(plain.properties)
  const hasSettings =
    names.length > 0 && names.some((await import('@actorlog/config')).isListenerSetting)
  const hasFlags = ['host', 'advertise', 'tls', 'sasl'].some((key) => flags[key] !== undefined)
  if (!hasFlags && !hasSettings && !context.needsSuperUser) return plain
  const { ListenerError, resolveListeners } = await import('../listeners/listeners.ts')
  const { storedAuthority } = await import('@actorlog/node-ports/local-authority')
  const authority =
    flags['tls'] === true ? storedAuthority(join(dirname(makeRunFolder(io.env)), 'tls')) : undefined
  const [defaultPort = 0] = plain.ports
  try {
    const { cluster, ownClient, warnings, notes } = resolveListeners({
      ...context,
      brokers: plain.brokers,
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
    return {
      ...plain,
      ...cluster,
      ownClient,
      hints: { caFile: authority?.file, user: superUser?.name ?? context.users[0]?.name },
      warnings: [...(plain.warnings ?? []), ...warnings],
    }
  } catch (error) {
    if (!(error instanceof ListenerError)) throw error
    throw usageError(error.message, ...(error.fix ? [error.fix.map(shellWord).join(' ')] : []))
  }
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
  const stored =
    file === undefined
      ? env[PASSWORD_VARIABLE]
      : readTextFile(resolve(file), warn).replace(/\r?\n$/, '')
  const password = colon < 0 ? stored : typed.slice(colon + 1)
  if (name !== '' && password) return { name, password }
  throw usageError(
    '--sasl needs a user and a password',
    'actorlog start --sasl USER:PASSWORD',
    `${PASSWORD_VARIABLE}=PASSWORD actorlog start --sasl USER`,
    'actorlog start --sasl USER --sasl-password-file FILE',
  )
}
