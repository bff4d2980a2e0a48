// Redpanda's command line: `rpk redpanda start`, `rpk topic create` and `rpk cluster health`.
import { type CommandOptions, commandOptions } from '../decisions/command-options.ts'
import { EXEC_DOCKER, messageOf, Refusal } from '../decisions/errors.ts'
import { type Endpoint, endpointsOf } from '../decisions/listeners.ts'
import { integerOf } from '../shell/builtins.ts'
import { environmentOf, type Process } from '../shell/process.ts'
import type { Container } from './container.ts'
import { runServer } from './run-server.ts'
import type { Broker } from './services.ts'

const CONNECTION = 'config-opt,X= brokers= api-urls='
/** Go's flags take `-p=3` for `-p3`. */
const SHORT_WITH_EQUALS = /^(-\w)=/

/** The image's script splits its arguments again, so a flag and its value may be one argument. */
export function redpandaEntrypoint(
  container: Container,
  args: readonly string[],
  process: Process,
): Promise<number> {
  const words = args.flatMap((it) => it.match(/\S+/g) ?? [])
  return rpk(container, words.slice(Number(words[0] === 'rpk')), process)
}

export function rpk(
  container: Container,
  args: readonly string[],
  process: Process,
): Promise<number> {
  const words = args[0] === 'start' ? ['redpanda', ...args] : args
  // Options may come before the command.
  const at = words.findIndex(
    (it, index) => !it.startsWith('-') && !/^(-X|--[\w-]+)$/.test(words[index - 1] ?? ''),
  )
  const command = at < 0 ? (words[0] ?? '') : words.slice(at, at + 2).join(' ')
  const rest = words.toSpliced(at, 2).map((it) => it.replace(SHORT_WITH_EQUALS, '$1'))
  if (command === 'topic create') return createTopics(container, rest, process)
  if (command === 'cluster health') return showHealth(container, rest, process)
  if (command === 'redpanda start')
    return runServer(container, process, async () => {
      // Other images do not wait for the parser of YAML to load.
      const { launchRedpanda } = await import('./redpanda.ts')
      return await launchRedpanda(container, rest, process)
    })
  throw new Refusal(
    `rpk ${command}`,
    `use rpk topic create, rpk cluster health or a Kafka client, or run this test under ${EXEC_DOCKER}`,
  )
}

async function createTopics(
  { service }: Container,
  args: readonly string[],
  process: Process,
): Promise<number> {
  const { signal, stdout } = process
  const options = commandOptions(
    'rpk topic create',
    args,
    `${CONNECTION} partitions,p= replicas,r= topic-config,c= if-not-exists`,
  )
  const settings = options.all('topic-config').map((it) => it.split(/[=:](.*)/s, 2))
  if (options.operands.length === 0 || settings.some((it) => it.length < 2)) {
    process.stderr('usage: rpk topic create TOPIC... [-p COUNT] [-r COUNT] [-c NAME=VALUE]...\n')
    return 1
  }
  const counts = ['partitions', 'replicas'].map((it) => [it, integerOf(options.last(it) ?? '-1')])
  const shape = {
    ...Object.fromEntries(counts.filter(([, it]) => it !== -1)),
    config: Object.fromEntries(settings),
  }
  const env = environmentOf(process)
  const brokers =
    options.last('brokers') ??
    connectionOption(options, 'brokers') ??
    env['RPK_BROKERS'] ??
    env['REDPANDA_BROKERS']
  const own = `localhost:${service.kafka?.listeners[0]?.port ?? 9092}`
  const { owner, broker, port } = await service.findBroker(
    addressesOf(options, brokers ?? own, 9092),
    signal,
  )
  if (owner.isProtectedAt(port)) throw new Refusal('rpk on a listener with TLS, SASL or ACLs')
  const width = Math.max('TOPIC'.length, ...options.operands.map((it) => it.length)) + 2
  let table = `${'TOPIC'.padEnd(width)}STATUS\n`
  let code = 0
  for (const name of options.operands) {
    table += name.padEnd(width)
    try {
      const created = await broker.admin.createTopics(
        { name, ...shape },
        { signal, ifNotExists: options.has('if-not-exists') },
      )
      table += created.length > 0 ? 'OK\n' : 'OK (topic already exists)\n'
    } catch (error) {
      signal.throwIfAborted()
      if (!(error instanceof Error && 'code' in error)) throw error
      table += `${error.code}: ${messageOf(error)}\n`
      code = 1
    }
  }
  stdout(table)
  return code
}

async function showHealth(
  from: Container,
  args: readonly string[],
  process: Process,
): Promise<number> {
  const { engine } = from
  const { signal } = process
  const options = commandOptions(
    'rpk cluster health',
    args,
    `${CONNECTION} watch,w exit-when-healthy,e`,
  )
  const waits = options.has('exit-when-healthy')
  if (options.has('watch') && !waits)
    throw new Refusal('rpk cluster health --watch', 'add --exit-when-healthy')
  const hosts =
    options.last('api-urls') ??
    connectionOption(options, 'admin.hosts') ??
    environmentOf(process)['RPK_ADMIN_HOSTS']
  const addresses = addressesOf(options, hosts ?? 'localhost', 9644)
  const find = (): Broker | undefined =>
    addresses
      .flatMap(({ host, port }) => engine.resolve(from, host, port) ?? [])
      .find(
        ({ container: { service }, port }) =>
          !service.isPaused && (hosts === undefined || service.ports.has(port)),
      )?.container.service.kafka?.broker
  const broker = waits ? await engine.changes.until(find, signal) : find()
  if (broker === undefined) {
    process.stderr(
      `unable to request cluster health: no broker answers at ${hosts ?? 'localhost'}\n`,
    )
    return 1
  }
  const leaderless = await leaderlessPartitions(broker, signal).finally(() =>
    signal.throwIfAborted(),
  )
  // The only node has answered, and it has the only replica of each partition.
  const rows = Object.entries({
    Healthy: leaderless.length === 0,
    'Unhealthy reasons': leaderless.length === 0 ? '[]' : '[leaderless_partitions]',
    'Controller ID': broker.id,
    'All nodes': `[${broker.id}]`,
    'Nodes down': '[]',
    [`Leaderless partitions (${leaderless.length})`]: `[${leaderless.join(' ')}]`,
    'Under-replicated partitions (0)': '[]',
  }).map(([name, value]) => `${`${name}:`.padEnd(34)}${value}\n`)
  process.stdout(`CLUSTER HEALTH OVERVIEW\n${'='.repeat(23)}\n${rows.join('')}`)
  return Number(leaderless.length > 0)
}

async function leaderlessPartitions({ admin }: Broker, signal: AbortSignal): Promise<string[]> {
  const names = (await admin.listTopics({ signal })).map(({ name }) => name)
  const topics =
    names.length === 0 ? [] : await admin.describeTopics(names, { signal, offsets: false })
  return topics.flatMap(({ name, partitions }) =>
    partitions.filter((it) => it.leader < 0).map((it) => `kafka/${name}/${it.partition}`),
  )
}

function connectionOption(options: CommandOptions, name: string): string | undefined {
  return options
    .all('config-opt')
    .findLast((it) => it.startsWith(`${name}=`))
    ?.slice(name.length + 1)
}

/** Refuses every other way to connect, such as a user or TLS. */
function addressesOf(options: CommandOptions, list: string, usualPort: number): Endpoint[] {
  const other = options.all('config-opt').find((it) => !/^(brokers|admin\.hosts)=/.test(it))
  if (other !== undefined) throw new Refusal(`rpk -X ${other.split('=')[0]}`)
  return endpointsOf(list, usualPort)
}
