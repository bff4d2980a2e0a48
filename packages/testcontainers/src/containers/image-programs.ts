// The programs of Kafka's images: those that prepare and start the service, and Kafka's scripts.
import { randomBytes } from 'node:crypto'
import { posix } from 'node:path'
import { scramUserOf } from '../decisions/broker-variables.ts'
import { Refusal } from '../decisions/errors.ts'
import { endpointsOf } from '../decisions/listeners.ts'
import { runWords } from '../shell/interpreter.ts'
import { Exit, environmentOf, type Process, type Program, pathIn } from '../shell/process.ts'
import type { Container } from './container.ts'
import { runKafkaScript } from './kafka-script.ts'

type ImageProgram = (container: Container, ...call: Parameters<Program>) => ReturnType<Program>

/** Each program under its path, or under its name without `.sh` if it is on the images' PATH. */
const PROGRAMS: readonly (readonly [RegExp, ImageProgram])[] = [
  [/^\/etc\/(confluent|kafka)\/docker\/run$/, configureAndLaunch],
  [
    /^\/etc\/(confluent|kafka)\/docker\/launch$|^(\/opt\/bitnami\/scripts\/kafka)?\/run\.sh$/,
    (container, _, process) => launch(container, process),
  ],
  [/^\/etc\/confluent\/docker\/configure$/, overwriteProperties],
  // These turn the variables into settings and check them, which the launch does here.
  [
    /^\/etc\/(confluent|kafka)\/docker\/(bash-config|configure|configureDefaults|ensure)$|^\/opt\/bitnami\/scripts\/kafka\/setup\.sh$/,
    () => 0,
  ],
  [
    /^(\/opt\/bitnami\/scripts\/kafka\/|\/|\/__cacert_)entrypoint\.sh$/,
    (_, words, process) => runWords(words, process),
  ],
  [/^kafka-server-start$/, startServer],
  [/^kafka-storage$/, formatStorage],
  [/^zookeeper-server-start$/, startZooKeeper],
  [/^cub$/, awaitKafka],
  [/^(curl|wget)$/, refuseHttpClient],
  [/^sed$/, removeZooKeeperCheck],
]

export function imageProgram(container: Container, path: string): Program | undefined {
  const name = posix.basename(path, '.sh')
  if (container.engine.services.scriptNames.includes(name))
    return (args, process) => runKafkaScript(container, name, args, process)
  const program = PROGRAMS.find(([names]) => names.test(path) || names.test(name))?.[1]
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

/** Like the real server, it ends only with the container. */
async function launch(
  container: Container,
  process: Process,
  propertiesFile?: string,
): Promise<number> {
  try {
    await container.service.launch(environmentOf(process), propertiesFile, process.signal)
  } catch (error) {
    if (error instanceof Exit) throw error
    process.stderr(`${container.fail(error)}\n`)
    return 1
  }
  await process.machine.sleep(Number.POSITIVE_INFINITY, process.signal, false)
  return 0
}

function startServer(
  container: Container,
  [file = '', ...others]: readonly string[],
  process: Process,
): Promise<number> {
  if (others.length > 0)
    throw new Refusal('options of kafka-server-start', 'give the settings as KAFKA_* variables')
  const path = pathIn(process, file)
  if (container.files.read(path) !== undefined) {
    if (Object.keys(environmentOf(process)).some((name) => name.startsWith('KAFKA_')))
      container.warn(
        `KAFKA_* variables override ${path}, unlike with Kafka's own kafka-server-start: keep each setting in one place`,
      )
    return launch(container, process, path)
  }
  container.warn(
    `${path} is not in the container, so the broker has only the settings of the variables`,
  )
  return launch(container, process)
}

function formatStorage(
  container: Container,
  [action, ...args]: readonly string[],
  { stdout }: Process,
): number {
  if (action === 'random-uuid') {
    stdout(`${randomBytes(16).toString('base64url')}\n`)
    return 0
  }
  if (action !== 'format') throw new Refusal(`kafka-storage ${action}`)
  const { storage, isLaunched } = container.service
  if (isLaunched)
    throw new Refusal(
      'kafka-storage format on a running broker',
      'format before the launch, or add users with kafka-configs',
    )
  const words = args.flatMap((it) => (it.startsWith('--') ? it.split(/=(.*)/s, 2) : it))
  for (let flag = words.shift(); flag !== undefined; flag = words.shift()) {
    if (flag === '--add-scram' || flag === '-S') {
      const user = scramUserOf(words.shift() ?? '')
      storage.users.set(`${user.mechanism} ${user.name}`, user)
    } else if (flag === '--cluster-id' || flag === '-t') storage.clusterId = words.shift()
    else if (flag === '--config' || flag === '-c') words.shift()
    else if (/^-(?!(g|s|-ignore-formatted|-standalone)$)/.test(flag))
      container.warn(`kafka-storage format ${flag} has no effect here`)
  }
  return 0
}

/** No ZooKeeper starts, as the broker needs none. The modules check its port, so that port is noted. */
async function startZooKeeper(
  { service, files }: Container,
  args: readonly string[],
  process: Process,
): Promise<number> {
  const settings = files.read(pathIn(process, args.at(-1) ?? ''))?.toString() ?? ''
  if (settings === '' && !args.at(-1)?.endsWith('/zookeeper.properties'))
    throw new Refusal(
      `a ZooKeeper with the unknown file ${args.at(-1)}`,
      'copy that file into the container',
    )
  service.zooKeeperPort = Number(/^clientPort=(\d+)/m.exec(settings)?.[1] ?? 2181)
  if (!args.includes('-daemon'))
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

function removeZooKeeperCheck(_: Container, args: readonly string[]): number {
  if (args.join(' ') === '-i /KAFKA_ZOOKEEPER_CONNECT/d /etc/confluent/docker/configure') return 0
  throw new Refusal(`the command sed, for ${args.at(-1)}`)
}

function refuseHttpClient(): never {
  throw new Refusal(
    'curl and wget',
    "send the request from the test, or use the library's wait strategy for HTTP",
  )
}
