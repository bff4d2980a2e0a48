// Turns the `sasl.*` settings of one listener into its mechanisms, users and rules for tokens.
import { resolve } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import {
  SASL_MECHANISMS,
  type SaslMechanism,
  type SaslOptions,
  type StaticUser,
} from '@actorlog/access'
import { parseJaas } from '@actorlog/config'
import type { JwtOptions } from '@actorlog/ports'
import { readTextFile } from '../input/text-file.ts'
import { ListenerError, type ListenerSettings } from './listener-settings.ts'

export const PASSWORD_MECHANISMS: readonly SaslMechanism[] = [
  'PLAIN',
  'SCRAM-SHA-256',
  'SCRAM-SHA-512',
]
/** The classes of Kafka whose work is built in. */
const KNOWN_HANDLERS =
  /^org\.apache\.kafka\..*\.(Plain|Scram|OAuthBearer(Unsecured)?)(Server|Validator)CallbackHandler$/

/** The SASL of a listener. `users` are those from flags and the configuration file; `warn` is loud. */
export function saslOf(
  name: string,
  settings: ListenerSettings,
  users: readonly StaticUser[],
  warn: (message: string) => void,
): SaslOptions {
  const enabled = mechanismsOf(name, settings, users.length > 0, warn)
  for (const mechanism of enabled) {
    const own = settings.within(mechanism)
    const handler = own.text('sasl.server.callback.handler.class')
    if (handler !== undefined && !KNOWN_HANDLERS.test(handler)) {
      throw new ListenerError(
        `listener ${name}: sasl.server.callback.handler.class names a Java class, which cannot be loaded`,
      )
    }
    if (mechanism.startsWith('SCRAM')) own.text('sasl.jaas.config')
  }
  const jwt = enabled.includes('OAUTHBEARER')
    ? jwtOf(name, settings.within('oauthbearer'), warn)
    : undefined
  const plainUsers = enabled.includes('PLAIN') ? jaasUsers(name, settings.within('plain')) : []
  if (enabled.includes('PLAIN') && plainUsers.length + users.length === 0) {
    const setting = `listener.name.${name.toLowerCase()}.plain.sasl.jaas.config`
    throw new ListenerError(`listener ${name}: PLAIN has no users: set ${setting}, or use --sasl`)
  }
  return {
    mechanisms: enabled.map((mechanism) => ({
      name: mechanism,
      reauthMs: settings.within(mechanism).number('connections.max.reauth.ms'),
    })),
    users: [...users, ...plainUsers],
    jwt,
    frameBytesMax: settings.number('sasl.server.max.receive.size'),
    failureDelayMs: settings.number('connection.failed.authentication.delay.ms'),
  }
}

function mechanismsOf(
  name: string,
  settings: ListenerSettings,
  hasUsers: boolean,
  warn: (message: string) => void,
): readonly SaslMechanism[] {
  const asked = new Set(settings.list('sasl.enabled.mechanisms').map((it) => it.toUpperCase()))
  if (asked.size === 0 && hasUsers) return PASSWORD_MECHANISMS
  const advice = `sasl.enabled.mechanisms may have ${SASL_MECHANISMS.join(', ')}`
  const kerberos = `listener ${name}: Kerberos (GSSAPI) is not supported`
  const hasKerberos = asked.delete('GSSAPI')
  if (asked.size === 0) {
    throw new ListenerError(
      `${kerberos}${hasKerberos ? '' : ", and is Kafka's default"}; ${advice}`,
    )
  }
  if (hasKerberos) warn(`${kerberos}; its clients are refused`)
  return Array.from(asked, (written) => {
    const mechanism = SASL_MECHANISMS.find((each) => each === written)
    if (mechanism !== undefined) return mechanism
    throw new ListenerError(`listener ${name}: ${written.slice(0, 50)} is not supported; ${advice}`)
  })
}

function jaasOptions(name: string, settings: ListenerSettings): [string, string][] {
  const text = settings.text('sasl.jaas.config')
  if (text === undefined) return []
  const entry = parseJaas(text)
  if ('fault' in entry)
    throw new ListenerError(`listener ${name}: sasl.jaas.config: ${entry.fault}`)
  return [...entry.options]
}

function jaasUsers(name: string, settings: ListenerSettings): StaticUser[] {
  return jaasOptions(name, settings)
    .filter(([option]) => option.startsWith('user_'))
    .map(([option, password]) => ({ name: option.slice(5), password, mechanisms: ['PLAIN'] }))
}

function jwtOf(
  name: string,
  settings: ListenerSettings,
  warn: (message: string) => void,
): JwtOptions | undefined {
  const setting = 'sasl.oauthbearer.jwks.endpoint.url'
  const keys = settings.text(setting)
  const options = jaasOptions(name, settings)
  if (keys === undefined) {
    const wantsKeys =
      /BearerValidator/.test(settings.text('sasl.server.callback.handler.class') ?? '') ||
      settings.text('sasl.oauthbearer.expected.issuer') !== undefined ||
      settings.text('sasl.oauthbearer.expected.audience') !== undefined
    if (wantsKeys) throw new ListenerError(`listener ${name}: verifying tokens needs ${setting}`)
    if (options.some(([option]) => option.startsWith('unsecuredValidator'))) {
      throw new ListenerError(`listener ${name}: the unsecuredValidator options are not supported`)
    }
    warn(
      `TOKENS ARE NOT VERIFIED: listener ${name} takes unsigned tokens, so a client can be any user; set ${setting}`,
    )
    return undefined
  }
  return {
    keysUrl: keysUrlOf(keys, `listener ${name}: ${setting}`),
    keysRefreshMs: settings.number('sasl.oauthbearer.jwks.endpoint.refresh.ms', 3_600_000),
    issuer: settings.text('sasl.oauthbearer.expected.issuer'),
    audiences: settings.list('sasl.oauthbearer.expected.audience'),
    subjectClaim: settings.text('sasl.oauthbearer.sub.claim.name') ?? 'sub',
    clockSkewSeconds: settings.number('sasl.oauthbearer.clock.skew.seconds', 30),
  }
}

/** A file is checked at once; a server may start after the cluster. */
function keysUrlOf(written: string, where: string): string {
  if (/^https?:/i.test(written) && URL.canParse(written)) return written
  try {
    const path = /^file:/i.test(written) ? fileURLToPath(written) : resolve(written)
    if (Array.isArray(JSON.parse(readTextFile(path, () => {})).keys))
      return pathToFileURL(path).href
  } catch {
    // Reported below, without the parser's quotation of the file.
  }
  throw new ListenerError(
    `${where} must be an HTTP URL, or a readable file with a JSON Web Key Set`,
  )
}
