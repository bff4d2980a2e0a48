// The environment variables that tell a child process how to get into a secured cluster. Their names are librdkafka's
// properties, spelled as Kafka's container images spell settings.
import type { ListenerOptions } from '@actorlog/access'

const PROPERTIES = {
  KAFKA_SECURITY_PROTOCOL: 'security.protocol',
  KAFKA_SSL_CA_LOCATION: 'ssl.ca.location',
  KAFKA_SASL_MECHANISM: 'sasl.mechanism',
  KAFKA_SASL_USERNAME: 'sasl.username',
  KAFKA_SASL_PASSWORD: 'sasl.password',
} as const

/** The names of these variables. */
export const CLIENT_VARIABLES: readonly string[] = Object.keys(PROPERTIES)

/** Each is set only where the listener needs it. */
export type ClientVariables = { readonly [Name in keyof typeof PROPERTIES]?: string }

/** The variables for a listener, with the first of its users: the super user, if there is one. */
export function clientVariables(
  { protocol, tls, sasl }: ListenerOptions,
  caFile: string | undefined,
): ClientVariables {
  if (protocol === 'PLAINTEXT') return {}
  const [login] = (sasl?.users ?? []).flatMap(({ name, password, mechanisms }) =>
    mechanisms
      .filter((mechanism) => sasl?.mechanisms.some((it) => it.name === mechanism))
      .map((mechanism) => ({
        KAFKA_SASL_MECHANISM: mechanism,
        KAFKA_SASL_USERNAME: name,
        KAFKA_SASL_PASSWORD: password,
      })),
  )
  return {
    KAFKA_SECURITY_PROTOCOL: protocol,
    ...(tls !== undefined && caFile !== undefined ? { KAFKA_SSL_CA_LOCATION: caFile } : {}),
    ...login,
  }
}

/** The variables for those client properties that have one. */
export function variablesOf(
  properties: Readonly<Record<string, string | undefined>>,
): Record<string, string> {
  return Object.fromEntries(
    Object.entries(PROPERTIES).flatMap(([variable, property]) => {
      const value = properties[property]
      return value ? [[variable, value]] : []
    }),
  )
}

/** The client properties in such variables; undefined unless they name a protocol. */
export function propertiesInVariables(
  env: Readonly<Record<string, string | undefined>>,
): Record<string, string> | undefined {
  if (!env['KAFKA_SECURITY_PROTOCOL']) return undefined
  return Object.fromEntries(
    Object.entries(PROPERTIES).flatMap(([variable, property]) => {
      const value = env[variable]
      return value ? [[property, value]] : []
    }),
  )
}
