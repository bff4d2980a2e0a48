// The schema registry that client properties name, under the names of Confluent's serializers.

import type { RegistryConnection } from '@actorlog/schema-registry/client'
import type { Warn } from '@actorlog/user-io'
import { usageError } from '../command-error.ts'
import type { ClientFlags } from '../globals.ts'
import { givenProperties } from './given-properties.ts'
import { defined, Properties } from './properties.ts'
import { loginOf } from './sasl-properties.ts'
import { authoritiesIn, trustStoreOf } from './tls-properties.ts'

/** The serializers take most names also with the prefix of the URL. */
const withPrefixed = (name: string): string[] => [name, `schema.registry.${name}`]

const NAMES = {
  url: ['schema.registry.url'],
  basicSource: withPrefixed('basic.auth.credentials.source'),
  userInfo: withPrefixed('basic.auth.user.info'),
  bearerSource: withPrefixed('bearer.auth.credentials.source'),
  token: withPrefixed('bearer.auth.token'),
  trustStore: ['schema.registry.ssl.truststore.location', 'schema.registry.ssl.ca.location'],
  trustPassword: ['schema.registry.ssl.truststore.password'],
  // A store's format is told by its content.
  trustType: ['schema.registry.ssl.truststore.type'],
}

/** All names that `registryInProperties` acts on. */
export const REGISTRY_PROPERTIES: readonly string[] = Object.values(NAMES).flat()

/** The servers of one registry, and how to get in. */
export interface NamedRegistry {
  readonly urls: readonly string[]
  readonly access: Omit<RegistryConnection, 'url'>
}

/** Undefined if the properties name no server. A `mock://` URL names a registry within a Java test. */
export async function registryInProperties(
  flags: ClientFlags,
  warn: Warn,
): Promise<NamedRegistry | undefined> {
  const properties = new Properties(givenProperties(flags, warn).all)
  const listed = properties.text(...NAMES.url)?.split(/\s*,\s*/) ?? []
  const urls = listed.filter((url) => url !== '' && !url.startsWith('mock://'))
  if (urls.length === 0) return undefined
  // A command may never need the registry, and the registry's own refusal tells the rest.
  if (!/^(static_token)?$/i.test(properties.text(...NAMES.bearerSource) ?? ''))
    warn(`the registry gets no token by ${NAMES.bearerSource[0]}; give one in ${NAMES.token[0]}`)
  const trustStore = trustStoreOf(properties, ...NAMES.trustStore)
  const ca = trustStore
    ? await authoritiesIn(trustStore, properties.text(...NAMES.trustPassword))
    : undefined
  const token = properties.text(...NAMES.token) || undefined
  return { urls, access: defined({ ...basicLoginOf(properties), token, ca: ca?.join('\n') }) }
}

/** The brokers' password goes to the registry only on request. */
function basicLoginOf(properties: Properties): Pick<RegistryConnection, 'username' | 'password'> {
  const sources = { url: 'url', user_info: 'info', '': 'info', sasl_inherit: 'sasl' } as const
  const source = properties.choice(sources, ...NAMES.basicSource)
  if (source === 'sasl') return loginOf(properties)
  const info = properties.text(...NAMES.userInfo)
  if (source === 'url' || !info) return {}
  const [username, password] = info.split(/:(.*)/s, 2)
  if (password !== undefined) return { username, password }
  throw usageError('the client property basic.auth.user.info must be USER:PASSWORD')
}
