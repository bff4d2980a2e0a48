// Reads the flags of `rpk redpanda start` and Redpanda's two YAML files into one list of properties.
import { posix } from 'node:path'
import { parse } from 'yaml'
import { type CommandOptions, commandOptions } from './command-options.ts'
import { EngineError, messageOf, Refusal } from './errors.ts'
import { endpointsOf } from './listeners.ts'

/** For each flag with addresses: its property, and its usual port. */
const ADDRESS_FLAGS: Readonly<Record<string, readonly [string, number]>> = {
  'kafka-addr': ['redpanda.kafka_api', 9092],
  'advertise-kafka-addr': ['redpanda.advertised_kafka_api', 9092],
  'schema-registry-addr': ['schema_registry.schema_registry_api', 8081],
  'pandaproxy-addr': ['pandaproxy.pandaproxy_api', 8082],
  seeds: ['redpanda.seed_servers', 33_145],
}
/** From `smp` on, they fit Redpanda's own process to its machine, or lead other nodes to it. */
const FLAGS = `kafka-addr= advertise-kafka-addr= schema-registry-addr= pandaproxy-addr= seeds,s= config= set= mode=
  node-id= smp= memory= reserve-memory= overprovisioned check unsafe-bypass-fsync lock-memory thread-affinity
  cpuset= default-log-level= logger-log-level= verbose,v reactor-backend= rpc-addr= advertise-rpc-addr=
  advertise-pandaproxy-addr=`

/** Values by names such as `redpanda.kafka_api`. */
export type RedpandaConfig = ReadonlyMap<string, unknown>

export function redpandaFlags(args: readonly string[]): CommandOptions {
  const flags = commandOptions('redpanda start', args, FLAGS)
  const stray = flags.operands.find((it) => !/^(true|false|0|1)$/.test(it))
  if (stray !== undefined) throw new Refusal(`redpanda start ${stray}`)
  return flags
}

export function nodeFileOf(flags: CommandOptions): string {
  return flags.last('config') ?? '/etc/redpanda/redpanda.yaml'
}

/** The flags win over the node's file, and that wins over the cluster's file. */
export function redpandaConfig(
  flags: CommandOptions,
  read: (path: string) => string | undefined,
): RedpandaConfig {
  const config = new Map<string, unknown>()
  const take = (name: string, value: unknown): void => {
    if (value === null || value === undefined) return
    if (name.includes('.') || typeof value !== 'object') config.set(name, value)
    else
      for (const [key, inner] of Object.entries(value)) take(name ? `${name}.${key}` : key, inner)
  }
  const takeFile = (section: string, path: string): void => {
    const content = yamlOf(path, read(path) ?? '')
    if (typeof content !== 'object' || Array.isArray(content))
      throw new EngineError(400, `${path} must have properties`)
    take(section, content)
  }
  const nodeFile = nodeFileOf(flags)
  takeFile('redpanda', posix.join(nodeFile, '../.bootstrap.yaml'))
  takeFile('', nodeFile)
  // The image's own file has this mode.
  if (read(nodeFile) === undefined || flags.last('mode') === 'dev-container')
    take('redpanda.developer_mode', true)
  for (const [name = '', value] of flags.all('set').map((it) => it.split(/=(.*)/s))) {
    if (value === undefined)
      throw new EngineError(400, `--set ${name} must have the form NAME=VALUE`)
    take(name, yamlOf(`--set ${name}`, value))
  }
  take('redpanda.node_id', flags.last('node-id'))
  for (const [flag, [property, usual]] of Object.entries(ADDRESS_FLAGS)) {
    const given = endpointsOf(flags.all(flag).join(), usual)
    if (given.length > 0)
      take(
        property,
        given.map(({ name, host, port }) => ({ name, address: host, port })),
      )
  }
  return config
}

function yamlOf(origin: string, text: string): unknown {
  try {
    // Go's module may write a property twice.
    return parse(text, { uniqueKeys: false, logLevel: 'error' })
  } catch (error) {
    throw new EngineError(400, `${origin} is not YAML: ${messageOf(error).replace(/:?\n.*/s, '')}`)
  }
}
