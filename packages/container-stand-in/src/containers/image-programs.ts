// The programs of Kafka's images: those that prepare and start the service, and Kafka's scripts.
import { posix } from 'node:path'
import { variableOfSetting } from '../decisions/broker-variables.ts'
import { Refusal } from '../decisions/errors.ts'
import { KAFKA_KINDS } from '../decisions/images.ts'
import { endpointsOf } from '../decisions/listeners.ts'
import { NATIVE_READY } from '../decisions/ready-lines.ts'
import type { Texts } from '../decisions/requests.ts'
import { runWords } from '../shell/interpreter.ts'
import { environmentOf, type Process, type Program, pathIn } from '../shell/process.ts'
import type { Container } from './container.ts'
import { curl, wget } from './http-clients.ts'
import { runKafkaScript } from './kafka-script.ts'
import { randomClusterId, storageFormatOf } from './kafka-storage.ts'
import { redpandaEntrypoint, rpk } from './rpk.ts'
import { runServer } from './run-server.ts'
import { Ryuk } from './ryuk.ts'
import { launchZooKeeper } from './zookeeper.ts'

type ImageProgram = (container: Container, ...call: Parameters<Program>) => ReturnType<Program>
type Row = readonly [names: readonly string[], program: ImageProgram]

/** Each program under its path, or under its name without `.sh` if it is on the images' PATH. The first row counts. */
const PROGRAMS: readonly Row[] = [
  [['/etc/confluent/docker/configure'], overwriteProperties],
  ...KAFKA_KINDS.flatMap(({ command, scripts }): Row[] => [
    [scripts.launches, (container, _, process) => launch(container, process)],
    [[command], configureAndLaunch],
    // These turn the variables into settings and check them, which the launch does here.
    [[...scripts.steps, ...scripts.sourced], () => 0],
    [scripts.entrypoints, (_, words, process) => runWords(words, process)],
  ]),
  [['kafka-server-start'], startServer],
  [['kafka-storage'], formatStorage],
  [['zookeeper-server-start'], startZooKeeper],
  [['cub'], awaitKafka],
  [['/work/kafka'], startNativeServer],
  [['rpk'], rpk],
  [
    ['redpanda'],
    (container, args, process) => redpandaEntrypoint(container, ['redpanda', ...args], process),
  ],
  [['curl'], curl],
  [['wget'], wget],
  [['sed'], removeZooKeeperCheck],
]

const RYUK_PROGRAMS: readonly Row[] = [
  [['ryuk'], (container, _, process) => new Ryuk(container).run(process)],
  [['df'], listFileSystems],
]

export function imageProgram(container: Container, path: string): Program | undefined {
  const name = posix.basename(path, '.sh')
  if (container.engine.services.scriptNames.includes(name))
    return (args, process) => runKafkaScript(container, name, args, process)
  // Bitnami's image has another script at this path.
  if (path === container.spec.image.entrypoint)
    return (args, process) => redpandaEntrypoint(container, args, process)
  const rows = container.isRyuk ? RYUK_PROGRAMS : PROGRAMS
  const program = rows.find(([names]) => names.includes(path) || names.includes(name))?.[1]
  return program && ((args, process) => program(container, args, process))
}

/** The modules append lines to the image's own scripts, for example to add a SCRAM user. */
async function configureAndLaunch(
  container: Container,
  _: readonly string[],
  process: Process,
): Promise<number> {
  overwriteProperties(container)
  for (const name of ['configure', 'ensure']) {
    const path = posix.join(container.spec.image.command, '..', name)
    const code = container.files.read(path) === undefined ? 0 : await runWords([path], process)
    if (code !== 0) return code
  }
  return await launch(container, process)
}

/** Confluent's images write this file anew from the variables. */
function overwriteProperties(container: Container): number {
  const path = '/etc/kafka/kafka.properties'
  if (container.spec.image.propertiesFiles.includes(path) && container.files.read(path)?.length) {
    container.files.write(path, '', 'replace')
    container.warn(`${path} has no effect, because the image overwrites it: use KAFKA_* variables`)
  }
  return 0
}

function launch(container: Container, process: Process): Promise<number> {
  const { service, spec } = container
  const env = environmentOf(process)
  return runServer(container, process, () => {
    if (spec.image.service === 'kafka') return service.launchBroker({ env })
    if (spec.image.service === 'zookeeper') return launchZooKeeper(container, env)
    return service.launchRegistry(env, process.signal)
  })
}

function startServer(
  container: Container,
  [file = '', ...others]: readonly string[],
  process: Process,
): Promise<number> {
  const { files, service, spec } = container
  const words = others.flatMap((it) => it.split(/(?<=^--override)=/))
  if (
    words.some((it, at) => at % 2 === 0 && (it !== '--override' || !words[at + 1]?.includes('=')))
  )
    throw new Refusal(
      'options of kafka-server-start, other than --override',
      'give the settings as KAFKA_* variables',
    )
  const own = environmentOf(process)
  const env = { ...own, ...variablesOfPairs(words.filter((_, at) => at % 2 === 1)) }
  const path = pathIn(process, file)
  const hasFile = files.read(path) !== undefined
  if (hasFile && Object.keys(own).some((name) => name.startsWith('KAFKA_')))
    container.warn(
      `KAFKA_* variables override ${path}, unlike with Kafka's own kafka-server-start: keep each setting in one place`,
    )
  if (!hasFile && !spec.image.sampleFiles?.includes(path))
    container.warn(
      `${path} is not in the container, so the broker has only the settings of the variables`,
    )
  return runServer(container, process, () =>
    service.launchBroker({ env, ...(hasFile && { propertiesFile: path }) }),
  )
}

/** The program of Quarkus's provider kafka-native. Its SERVER_* variables may hold users, or name a file with them. */
function startNativeServer(
  container: Container,
  args: readonly string[],
  process: Process,
): Promise<number> {
  return runServer(container, process, async () => {
    const own = environmentOf(process)
    const other =
      args.find((it) => !/^-Dkafka\..+=/.test(it)) ??
      Object.keys(own).find((it) => it.startsWith('SERVER_'))
    if (other !== undefined) throw new Refusal(`${other.split('=')[0]} of kafka-native`)
    const given = variablesOfPairs(args.map((it) => it.slice('-Dkafka.'.length)))
    const env = { KAFKA_LISTENERS: 'PLAINTEXT://:9092', ...own, ...given }
    return await container.service.launchBroker({ env, readyLines: [NATIVE_READY] })
  })
}

function variablesOfPairs(pairs: readonly string[]): Texts {
  return Object.fromEntries(
    pairs
      .map((it) => it.split(/=(.*)/s))
      .map(([name = '', value = '']) => [variableOfSetting(name), value]),
  )
}

function formatStorage(
  container: Container,
  [action, ...args]: readonly string[],
  { stdout }: Process,
): number {
  if (action === 'random-uuid') {
    stdout(`${randomClusterId()}\n`)
    return 0
  }
  if (action !== 'format') throw new Refusal(`kafka-storage ${action}`)
  const { storage, isLaunched } = container.service
  if (isLaunched)
    throw new Refusal(
      'kafka-storage format on a running broker',
      'format before the launch, or add users with kafka-configs',
    )
  const { users, clusterId } = storageFormatOf(args, (message) => container.warn(message))
  for (const user of users) storage.users.set(`${user.mechanism} ${user.name}`, user)
  storage.clusterId = clusterId ?? storage.clusterId
  return 0
}

/** No ZooKeeper starts, as the broker needs none. The modules check its port, so that port is noted. */
async function startZooKeeper(
  container: Container,
  args: readonly string[],
  process: Process,
): Promise<number> {
  const { service, files } = container
  const settings = files.read(pathIn(process, args.at(-1) ?? ''))?.toString() ?? ''
  if (settings === '' && !args.at(-1)?.endsWith('/zookeeper.properties'))
    throw new Refusal(
      `a ZooKeeper with the unknown file ${args.at(-1)}`,
      'copy that file into the container',
    )
  service.zooKeeperPort = Number(/^clientPort=(\d+)/m.exec(settings)?.[1] ?? 2181)
  if (args.includes('-daemon')) return 0
  // Nothing can follow in the container's own command, so this container is only a ZooKeeper.
  if (process.skip !== undefined && !process.isBackground && !service.isLaunched)
    return await runServer(container, process, () =>
      launchZooKeeper(container, environmentOf(process), service.zooKeeperPort),
    )
  await process.machine.sleep(Number.POSITIVE_INFINITY, process.signal, false)
  return 0
}

/** Scripts that create topics begin with Confluent's `cub kafka-ready -b ADDRESS BROKERS SECONDS`. */
async function awaitKafka(
  { service, engine }: Container,
  args: readonly string[],
  { signal }: Process,
): Promise<number> {
  const [, address, seconds] = /^kafka-ready -b (\S+) 1 (\d+)$/.exec(args.join(' ')) ?? []
  if (address === undefined)
    throw new Refusal('the command cub, other than cub kafka-ready -b ADDRESS 1 SECONDS')
  const { owner } = await service.findBroker(endpointsOf(address), signal)
  const isReady = (): true | undefined => (owner.ports.size > 0 && !owner.isPaused) || undefined
  return (await engine.changes.until(isReady, signal, Number(seconds) * 1000)) ? 0 : 1
}

/** Older releases for Java ask Ryuk's container whether there is room for images. It has no disk here. */
function listFileSystems(_: Container, __: readonly string[], { stdout }: Process): number {
  stdout('Filesystem 1024-blocks Used Available Capacity Mounted on\n')
  return 0
}

function removeZooKeeperCheck(_: Container, args: readonly string[]): number {
  if (args.join(' ') === '-i /KAFKA_ZOOKEEPER_CONNECT/d /etc/confluent/docker/configure') return 0
  throw new Refusal(`the command sed, for ${args.at(-1)}`)
}
