// The listeners of a cluster, from its flags and settings; the same for the command line and the library. What cannot
// be honoured is a ListenerError or a warning, never an open listener in silence.

import type { ListenerOptions, SaslOptions, SecurityProtocol, StaticUser } from '@actorlog/access'
import { ADMIN_LISTENER, ADMIN_PRINCIPAL } from '@actorlog/access'
import { BROKER_KEYS, isListenerSetting, type KafkaVersion } from '@actorlog/config'
import { type Certified, serverCertificate } from '@actorlog/io-node/local-authority'
import { nanoid } from 'nanoid'
import {
  type AddressedListener,
  type AddressRequest,
  addressedListeners,
  isLoopback,
  isReachedLocally,
  isWildcard,
  portStep,
  portsFrom,
} from './addresses.ts'
import { ListenerError, ListenerSettings } from './listener-settings.ts'
import type { OwnClient } from './own-client.ts'
import { PASSWORD_MECHANISMS, saslOf } from './sasl-settings.ts'
import { tlsOf } from './tls-settings.ts'

export { ListenerError } from './listener-settings.ts'

const ADMIN_USER = 'actorlog-admin'
/** The listener settings that DescribeConfigs reports as they are given. */
const DESCRIBED = ['sasl.enabled.mechanisms', 'sasl.server.max.receive.size']
const LOCAL_NAMES = ['localhost', '127.0.0.1', '::1', 'host.docker.internal']

/** What is asked for. */
export interface ListenerRequest extends AddressRequest {
  /** In a container of `exec --docker`, which is as open as Kafka's would be, and takes no flags. */
  readonly isStandIn?: boolean
  readonly kafkaVersion?: KafkaVersion | undefined
  /** All broker settings. */
  readonly properties: Readonly<Record<string, string>>
  /** Turns TLS on, and signs the brokers' certificate. */
  readonly authority: Certified | undefined
  /** Turns SASL on. */
  readonly superUser: { readonly name: string; readonly password: string } | undefined
  /** Turn SASL on, too. */
  readonly users?: readonly StaticUser[]
  /** Our own client must be a super user. */
  readonly needsSuperUser?: boolean
  /** What messages call a setting; left out: by its name. */
  readonly nameOf?: (setting: string) => string
}

/** The options of a cluster that follow from it. */
export interface ResolvedListeners {
  readonly cluster: {
    readonly host: string
    readonly ports: readonly number[]
    readonly portStep: number
    readonly listeners: readonly ListenerOptions[]
    /** Without the settings that hold keys and passwords. */
    readonly properties: Record<string, string>
  }
  readonly ownClient: OwnClient
  /** Protection that is missing. */
  readonly warnings: readonly string[]
  /** Settings that are not followed. */
  readonly notes: readonly string[]
  /** The settings that no listener uses, as the messages call them. */
  readonly unread: readonly string[]
}

/** Throws a ListenerError. */
export function resolveListeners(request: ListenerRequest): ResolvedListeners {
  const { brokers, loopback, superUser } = request
  const warnings: string[] = []
  const notes: string[] = []
  const settings = new ListenerSettings(new Map(Object.entries(request.properties)))
  const addressed = addressedListeners(settings, request, (note) => notes.push(note))
  const step = portStep(addressed, brokers)
  const { listeners, isLocal } = secured(addressed, settings, request, (it) => warnings.push(it))
  for (const { name, host, advertisedHost, sasl, tls } of listeners) {
    if (isLoopback(host) || request.isStandIn) continue
    if (sasl === undefined && tls?.clientAuth !== 'required') {
      warnings.push(
        `OPEN WITHOUT A PASSWORD: listener ${name} is on ${host}, so other machines can connect; add --sasl user:password`,
      )
    }
    if (isLoopback(advertisedHost)) {
      notes.push(`${name} advertises ${advertisedHost}: other machines need --advertise HOST`)
    }
  }
  const unread = [...new Set(settings.unread.map((name) => request.nameOf?.(name) ?? name))]
  if (unread.length > 0) {
    const verb = unread.length === 1 ? 'has' : 'have'
    // These would have kept some clients out.
    const isProtection = settings.unread.some((name) =>
      /ssl\.(client\.auth|cipher\.suites)$/.test(name),
    )
    const messages = isProtection ? warnings : notes
    messages.push(`${unread.join(', ')} ${verb} no effect here: not used by any listener`)
  }
  const [first] = listeners
  if (first === undefined) throw new ListenerError('there is no listener')
  const properties = Object.fromEntries(
    Object.entries(request.properties).filter(
      ([name]) => !isListenerSetting(name) || DESCRIBED.includes(name),
    ),
  )
  const enabled = listeners.flatMap(({ sasl }) => sasl?.mechanisms.map(({ name }) => name) ?? [])
  if (enabled.length > 0) properties['sasl.enabled.mechanisms'] = [...new Set(enabled)].join()
  const superUsers = superUser === undefined ? [] : [`User:${superUser.name}`]
  let ownClient = clientOf(first, isLocal(first), request)
  if (ownClient === undefined) {
    const password = nanoid(32)
    const sasl = { mechanism: 'PLAIN', username: ADMIN_USER, password } as const
    listeners.push(adminListener(loopback, password))
    superUsers.push(ADMIN_PRINCIPAL)
    ownClient = { listener: ADMIN_LISTENER, sasl }
  }
  if (superUsers.length > 0) {
    const all = [properties['super.users']?.trim(), ...superUsers]
    properties['super.users'] = all.filter(Boolean).join(';')
  }
  const host = isWildcard(first.host) ? loopback : first.host
  const ports = portsFrom(first.port, step, brokers)
  return {
    cluster: { host, ports, portStep: step, listeners, properties },
    ownClient,
    warnings,
    notes,
    unread,
  }
}

/** TLS or SASL that is asked for applies to all listeners, unless the settings give it to some. */
function secured(
  addressed: readonly AddressedListener[],
  settings: ListenerSettings,
  { authority, superUser, users: others = [], kafkaVersion }: ListenerRequest,
  warn: (message: string) => void,
): { listeners: ListenerOptions[]; isLocal: (listener: ListenerOptions) => boolean } {
  if (superUser?.name.includes(';')) throw new ListenerError("a super user's name cannot have ';'")
  const users = [
    ...(superUser ? [{ ...superUser, mechanisms: PASSWORD_MECHANISMS }] : []),
    ...others,
  ]
  const addsTls = authority !== undefined && !addressed.some((it) => it.protocol.endsWith('SSL'))
  const addsSasl = users.length > 0 && !addressed.some((it) => it.protocol.startsWith('SASL'))
  const names = addressed.flatMap(({ host, advertisedHost }) => [host, advertisedHost])
  const hosts = [...LOCAL_NAMES, ...names.filter((name) => !isWildcard(name))]
  let certificate: Certified | undefined
  const local = authority && (() => (certificate ??= serverCertificate(authority, hosts)))
  const listeners = addressed.map((listener): ListenerOptions => {
    const hasTls = addsTls || listener.protocol.endsWith('SSL')
    const hasSasl = addsSasl || listener.protocol.startsWith('SASL')
    const protocol = protocolOf(hasTls, hasSasl)
    const isDefault = listener.name === 'PLAINTEXT' && !addressed.some((it) => it.name === protocol)
    const name = isDefault && protocol !== listener.protocol ? protocol : listener.name
    const own = settings.within(`listener.name.${name}`)
    const builder = own.text('principal.builder.class')
    const builtIn = BROKER_KEYS.mustGet('principal.builder.class').default
    const hasPrincipals = protocol !== 'PLAINTEXT' || settings.text('authorizer.class.name')
    if (hasPrincipals && builder !== undefined && builder !== builtIn) {
      throw new ListenerError('principal.builder.class names a Java class, which cannot be loaded')
    }
    return {
      ...listener,
      name,
      protocol,
      ...(hasTls ? tlsOf(name, own, { hasSasl, local }, warn) : {}),
      ...(hasSasl ? { sasl: saslOf(name, own, users, warn, kafkaVersion) } : {}),
    }
  })
  return {
    listeners,
    isLocal: ({ tls }) => certificate !== undefined && tls?.key === certificate.key,
  }
}

function protocolOf(hasTls: boolean, hasSasl: boolean): SecurityProtocol {
  if (hasSasl) return hasTls ? 'SASL_SSL' : 'SASL_PLAINTEXT'
  return hasTls ? 'SSL' : 'PLAINTEXT'
}

/** How our own client uses this listener; undefined if it lacks credentials, or may not reach what is advertised. */
function clientOf(
  listener: ListenerOptions,
  hasLocalCertificate: boolean,
  { authority, superUser, needsSuperUser }: ListenerRequest,
): OwnClient | undefined {
  const { name, tls, sasl } = listener
  if (!isReachedLocally(listener)) return undefined
  if (tls !== undefined && (!hasLocalCertificate || tls.clientAuth === 'required')) return undefined
  const client = { listener: name, ca: tls && authority?.cert }
  if (sasl === undefined) return needsSuperUser ? undefined : client
  if (superUser === undefined || !sasl.mechanisms.some((it) => it.name === 'PLAIN'))
    return undefined
  const { name: username, password } = superUser
  return { ...client, sasl: { mechanism: 'PLAIN', username, password } }
}

function adminListener(host: string, password: string): ListenerOptions {
  const sasl: SaslOptions = {
    mechanisms: [{ name: 'PLAIN', reauthMs: 0 }],
    users: [{ name: ADMIN_USER, password, principal: ADMIN_PRINCIPAL, mechanisms: ['PLAIN'] }],
    frameBytesMax: 4096,
    failureDelayMs: 100,
  }
  const protocol = 'SASL_PLAINTEXT'
  return { name: ADMIN_LISTENER, protocol, host, port: 0, advertisedHost: host, sasl }
}
