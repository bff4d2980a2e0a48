// Turns the `sasl.*` settings of one listener into its mechanisms and users.
import {
  SASL_MECHANISMS,
  type SaslMechanism,
  type SaslOptions,
  type StaticUser,
} from '@actorlog/access'
import { type JaasEntry, type KafkaVersion, parseJaas } from '@actorlog/config'
import { ListenerError, type ListenerSettings } from './listener-settings.ts'
import { jwtOf } from './token-settings.ts'

export const PASSWORD_MECHANISMS: readonly SaslMechanism[] = [
  'PLAIN',
  'SCRAM-SHA-256',
  'SCRAM-SHA-512',
]
/** The classes of Kafka whose work is built in. */
const HANDLERS: Readonly<Record<SaslMechanism, RegExp>> = {
  PLAIN: /^org\.apache\.kafka\..*\.PlainServerCallbackHandler$/,
  'SCRAM-SHA-256': /^org\.apache\.kafka\..*\.ScramServerCallbackHandler$/,
  'SCRAM-SHA-512': /^org\.apache\.kafka\..*\.ScramServerCallbackHandler$/,
  OAUTHBEARER: /^org\.apache\.kafka\..*\.OAuthBearer(Unsecured)?ValidatorCallbackHandler$/,
}
const LOGIN_MODULE = /^(?:org\.apache\.kafka\..*\.)?(Plain|Scram|OAuthBearer)LoginModule$/

/** The SASL of a listener. `users` are those from flags and the configuration file; `warn` is loud. */
export function saslOf(
  name: string,
  settings: ListenerSettings,
  users: readonly StaticUser[],
  warn: (message: string) => void,
  kafkaVersion: KafkaVersion | undefined,
): SaslOptions {
  const enabled = mechanismsOf(name, settings, users.length > 0, warn)
  for (const mechanism of enabled) {
    const own = settings.within(mechanism)
    const setting = 'sasl.server.callback.handler.class'
    const handler = own.text(setting)
    // Kafka reads it only with the prefix of a mechanism, so one without may be meant for another.
    const fitting = own.ownText(setting) ? [HANDLERS[mechanism]] : Object.values(HANDLERS)
    if (handler !== undefined && !fitting.some((it) => it.test(handler))) {
      throw new ListenerError(
        `listener ${name}: ${setting} of ${mechanism} names a Java class, which cannot be loaded`,
      )
    }
    if (mechanism.startsWith('SCRAM')) jaasOf(name, own)
  }
  const bearer = settings.within('oauthbearer')
  const jwt = enabled.includes('OAUTHBEARER')
    ? jwtOf(name, bearer, jaasOf(name, bearer)?.options ?? new Map(), warn, kafkaVersion)
    : undefined
  const plainUsers = enabled.includes('PLAIN') ? jaasUsers(name, settings.within('plain')) : []
  if (enabled.join() === 'PLAIN' && plainUsers.length + users.length === 0) {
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

function jaasOf(name: string, settings: ListenerSettings): JaasEntry | undefined {
  const text = settings.text('sasl.jaas.config')
  if (text === undefined) return undefined
  const entry = parseJaas(text)
  const where = `listener ${name}: sasl.jaas.config`
  if ('fault' in entry) throw new ListenerError(`${where}: ${entry.fault}`)
  if (LOGIN_MODULE.test(entry.module)) return entry
  throw new ListenerError(`${where}: its login module is a Java class, which cannot be loaded`)
}

/** Kafka takes users only from its PlainLoginModule. */
function jaasUsers(name: string, settings: ListenerSettings): StaticUser[] {
  const entry = jaasOf(name, settings)
  if (entry === undefined || !entry.module.endsWith('PlainLoginModule')) return []
  return [...entry.options]
    .filter(([option]) => option.startsWith('user_'))
    .map(([option, password]) => ({ name: option.slice(5), password, mechanisms: ['PLAIN'] }))
}
