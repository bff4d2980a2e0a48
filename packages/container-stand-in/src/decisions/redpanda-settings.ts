// What Redpanda's properties mean for a Kafka broker. Each is applied, refused, or named as having no effect.
import * as v from 'valibot'
import { refuseSeveralContainers } from './broker-variables.ts'
import { EngineError, KEEP_DOCKER, Refusal } from './errors.ts'
import { isLocalHost } from './listeners.ts'
import type { RedpandaConfig } from './redpanda-config.ts'
import type { Texts } from './requests.ts'

const KAFKA_NAMES: Texts = {
  node_id: 'node.id',
  rack: 'broker.rack',
  auto_create_topics_enabled: 'auto.create.topics.enable',
  default_topic_partitions: 'num.partitions',
  default_topic_replications: 'default.replication.factor',
  kafka_batch_max_bytes: 'message.max.bytes',
  kafka_request_max_bytes: 'socket.request.max.bytes',
  log_cleanup_policy: 'log.cleanup.policy',
  log_message_timestamp_type: 'log.message.timestamp.type',
  log_retention_ms: 'log.retention.ms',
  log_segment_size: 'log.segment.bytes',
  retention_bytes: 'log.retention.bytes',
  group_initial_rebalance_delay: 'group.initial.rebalance.delay.ms',
  group_min_session_timeout_ms: 'group.min.session.timeout.ms',
  group_max_session_timeout_ms: 'group.max.session.timeout.ms',
  group_topic_partitions: 'offsets.topic.num.partitions',
}
/** The modules write these. Go's has the last one outside any section. */
const ROUTINE =
  /^(rpk\..*|(schema_registry|pandaproxy)_client\.brokers|pandaproxy\.advertised_pandaproxy_api|redpanda\.(superusers|data_directory|rpc_server|advertised_rpc_api)|auto_create_topics_enabled)$/
const ALWAYS_ON = /^redpanda\.enable_(idempotence|transactions)$/
const PROTECTION =
  /\.(enable_sasl|\w+_enable_authorization|admin_api_require_auth|authentication_method)$|_tls\b/
const ADDRESS = v.object({
  name: v.nullish(v.string(), ''),
  address: v.nullish(v.string(), ''),
  port: v.number(),
  authentication_method: v.nullish(v.string(), 'none'),
})
/** A seed server may have its address under `host`. */
const ADDRESSES = v.array(
  v.union([
    ADDRESS,
    v.pipe(
      v.object({ host: ADDRESS }),
      v.transform((it) => it.host),
    ),
  ]),
)
const TLS_OFF = v.object({ enabled: v.nullish(v.literal(false)) })

type Address = v.InferOutput<typeof ADDRESS>

/** What a Redpanda container serves. */
export interface RedpandaSettings {
  /** Under Kafka's names. */
  readonly broker: Texts
  readonly ports: Readonly<Record<'registry' | 'proxy' | 'admin', readonly number[]>>
  /** The properties that have no effect here. */
  readonly ignored: readonly string[]
}

/** `ownNames` are those of the container in its networks. */
export function redpandaSettings(
  config: RedpandaConfig,
  ownNames: readonly string[],
): RedpandaSettings {
  const left = new Map(config)
  const take = (name: string): unknown => (left.delete(name) ? config.get(name) : undefined)
  const addresses = (name: string, ...usual: number[]): Address[] =>
    addressesOf(name, take(name) ?? usual.map((port) => ({ port })))
  const portsOf = (name: string, usual: number): number[] =>
    addresses(name, usual).map(({ port }) => port)
  for (const name of config.keys())
    if (PROTECTION.test(name) && ![take(name)].flat().every(isOff)) refuseProtection(name)
  if (
    addresses('redpanda.seed_servers').some(
      ({ address }) => !isLocalHost(address) && !ownNames.includes(address),
    )
  )
    refuseSeveralContainers()
  const bound = addresses('redpanda.kafka_api', 9092)
  const advertised = addresses('redpanda.advertised_kafka_api')
  const isForDevelopment = take('redpanda.developer_mode') === true
  const broker: Record<string, string> = {
    'node.id': '0',
    'auto.create.topics.enable': String(isForDevelopment),
    ...(isForDevelopment && { 'group.initial.rebalance.delay.ms': '0' }),
    listeners: listOf(bound),
    'listener.security.protocol.map': bound.map((it) => `${listenerName(it)}:PLAINTEXT`).join(),
    ...(advertised.length > 0 && { 'advertised.listeners': listOf(advertised) }),
  }
  for (const [property, setting] of Object.entries(KAFKA_NAMES)) {
    const value = take(`redpanda.${property}`)
    if (value !== undefined) broker[setting] = String(value)
  }
  const ports = {
    registry: portsOf('schema_registry.schema_registry_api', 8081),
    proxy: portsOf('pandaproxy.pandaproxy_api', 8082),
    admin: portsOf('redpanda.admin', 9644),
  }
  const ignored = [...left.keys()].filter(
    (it) => !ROUTINE.test(it) && !(ALWAYS_ON.test(it) && left.get(it) === true),
  )
  return { broker, ports, ignored }
}

function addressesOf(property: string, value: unknown): Address[] {
  const { success, output } = v.safeParse(ADDRESSES, [value].flat())
  if (!success)
    throw new EngineError(400, `each entry of ${property} must have an address and a port`)
  const method = output.map((it) => it.authentication_method).find((it) => !isOff(it))
  if (method !== undefined) refuseProtection(`authentication_method ${method} in ${property}`)
  return output
}

function isOff(value: unknown): boolean {
  return value === false || value === 'none' || v.is(TLS_OFF, value)
}

function refuseProtection(subject: string): never {
  throw new Refusal(
    `Redpanda's ${subject}`,
    `use one of Kafka's images for TLS, SASL and ACLs, or ${KEEP_DOCKER}`,
  )
}

/** Redpanda's listeners may have no name, or that of a host. */
function listenerName({ name }: Address): string {
  return name.toUpperCase().replace(/\W/g, '_') || 'PLAINTEXT'
}

function listOf(addresses: readonly Address[]): string {
  return addresses
    .map((it) => `${listenerName(it)}://${it.address.replace(/^[\da-f]*:.*/i, '[$&]')}:${it.port}`)
    .join()
}
