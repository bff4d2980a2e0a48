// What the variables of a cp-schema-registry container mean for actorlog's registry.
import { Refusal } from './errors.ts'
import { type Endpoint, endpointsOf } from './listeners.ts'
import type { Texts } from './requests.ts'

const PREFIX = 'SCHEMA_REGISTRY_'

/** The settings of a registry. */
export interface RegistrySettings {
  readonly kafka: readonly Endpoint[]
  readonly ports: readonly number[]
  readonly compatibility: string | undefined
  /** The variables that have no effect here. */
  readonly ignored: readonly string[]
}

/** Whether the variable says how the registry proves itself to Kafka, or Kafka to it. */
export function isKafkaCredential(variable: string): boolean {
  return /^SCHEMA_REGISTRY_KAFKASTORE_(SECURITY_PROTOCOL$|SSL_|SASL_)/.test(variable)
}

export function registrySettings(env: Texts): RegistrySettings {
  // The image demands a host name, by which only other registries would reach this registry.
  const read = new Set([`${PREFIX}HOST_NAME`])
  const take = (suffix: string): string | undefined => {
    read.add(PREFIX + suffix)
    return env[PREFIX + suffix]?.trim() || undefined
  }
  const kafka = endpointsOf(
    take('KAFKASTORE_BOOTSTRAP_SERVERS') ?? take('KAFKASTORE_CONNECTION_URL'),
  )
  if (kafka.length === 0)
    throw new Refusal(
      'a schema registry without Kafka',
      `set ${PREFIX}KAFKASTORE_BOOTSTRAP_SERVERS`,
    )
  const listeners = endpointsOf(take('LISTENERS') ?? 'http://0.0.0.0:8081')
  if (listeners.some(({ name }) => name !== 'HTTP'))
    throw new Refusal(`other protocols than http in ${PREFIX}LISTENERS`)
  if ((take('AUTHENTICATION_METHOD') ?? 'NONE') !== 'NONE')
    throw new Refusal(`${PREFIX}AUTHENTICATION_METHOD`)
  const compatibility = take('SCHEMA_COMPATIBILITY_LEVEL') ?? take('AVRO_COMPATIBILITY_LEVEL')
  return {
    kafka,
    ports: listeners.map(({ port }) => port),
    compatibility: compatibility?.toUpperCase(),
    ignored: Object.keys(env).filter((name) => name.startsWith(PREFIX) && !read.has(name)),
  }
}
