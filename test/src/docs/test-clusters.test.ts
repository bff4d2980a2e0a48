// The table of defaults says what each way does. The ways that need only Node are started and asked. The others start
// `exec --fixture`, `start` or `Cluster.start` for the user, so their source is searched for the options that they add.
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { env, execPath } from 'node:process'
import { createInterface } from 'node:readline'
import { promisify } from 'node:util'
import { Cluster } from 'actorlog'
import { useCluster, withCluster } from 'actorlog/test'
import t, { type Test } from 'tap'
import { ROOT } from '../style/repository.ts'

/** The cells Brokers, Timing and Storage. */
type Defaults = readonly [brokers: string, timing: string, storage: string]

const CLI = join(ROOT, 'packages/actorlog/src/cli.ts')
const JAVA = 'packages/java/src/main/java/actorlog'
/** Each timing has its own `group.initial.rebalance.delay.ms`. */
const TIMING_BY_DELAY: Readonly<Record<string, string>> = { 0: 'default', 5: 'fast', 3000: 'kafka' }
/** At the start of a string, so that a help text does not count. */
const CHANGES_A_DEFAULT = /(?<=['"])--(brokers|timing|dir|use-log-dirs|memory)\b/g

const home = mkdtempSync(join(tmpdir(), 'actorlog-defaults-'))
t.teardown(() => rmSync(home, { recursive: true, force: true }))
for (const name of Object.keys(env)) if (/^(ACTORLOG|KAFKA)_/.test(name)) delete env[name]
env['ACTORLOG_HOME'] = home
const inHome = { cwd: home, env: { ...env, NODE_OPTIONS: '' } }

const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8')
const actorlog = (...words: string[]): Promise<{ stdout: string }> =>
  promisify(execFile)(execPath, [CLI, ...words], inHome)

/** The cells of each row, by the text of the row's first link. */
const ROWS = new Map(
  [...read('docs/reference/test-clusters.md').matchAll(/^\| \[(.*?)\].*? \| (.*) \|$/gm)].map(
    ([, way = '', cells = '']) => [way.replaceAll('`', ''), cells.replaceAll('`', '').split(' | ')],
  ),
)
/** What the tests have found out about each way. */
const seen = new Map<string, Defaults>()

function expectRow(t: Test, way: string, defaults: Defaults): void {
  seen.set(way, defaults)
  t.same(ROWS.get(way)?.slice(0, 3), defaults, way)
}

function seenOf(way: string): Defaults {
  const defaults = seen.get(way)
  if (defaults === undefined) throw new Error(`no earlier test has started ${way}`)
  return defaults
}

async function defaultsAt(bootstrapServers: string): Promise<Defaults> {
  await using cluster = await Cluster.connect(bootstrapServers)
  const { brokers } = await cluster.admin.describeCluster()
  const settings = await cluster.admin.describeConfigs({ type: 'broker', name: '1' })
  const delay = settings.find(({ name }) => name === 'group.initial.rebalance.delay.ms')?.value
  const files = readdirSync(home, { recursive: true, encoding: 'utf8' })
  const isOnDisk = files.some((path) => basename(path) === 'meta.properties')
  const timing = TIMING_BY_DELAY[String(delay)] ?? `unknown, with a delay of ${delay}`
  return [String(brokers.length), timing, isOnDisk ? 'disk' : 'memory']
}

/** The child prints its variables as one line of JSON, and ends with its stdin. */
async function defaultsOfExec(...words: string[]): Promise<Defaults> {
  const child = spawn(execPath, [CLI, 'exec', '-q', ...words], {
    ...inHome,
    stdio: ['pipe', 'pipe', 'inherit'],
  })
  const closed = once(child, 'close')
  try {
    for await (const line of createInterface({ input: child.stdout }))
      return await defaultsAt(JSON.parse(line).KAFKA_BROKERS)
    throw new Error('exec has printed no variables')
  } finally {
    child.stdin.end()
    await closed
  }
}

/** Leaves out the examples in doc comments. */
function flagsIn(...paths: string[]): string[] {
  const code = paths
    .map(read)
    .join('\n')
    .replace(/\/\*\*.*?\*\//gs, '')
  return code.match(CHANGES_A_DEFAULT) ?? []
}

function found(path: string, pattern: RegExp): string {
  return pattern.exec(read(path))?.[1] ?? `${path} lacks ${pattern}`
}

t.test('exec, with a command and as a fixture', async (t) => {
  const program = 'console.log(JSON.stringify(process.env)); process.stdin.resume()'
  expectRow(t, 'exec', await defaultsOfExec('--', execPath, '-e', program))
  expectRow(t, 'exec --fixture', await defaultsOfExec('--fixture'))
})

t.test('Cluster.start and withCluster', async (t) => {
  await using cluster = await Cluster.start({ port: 'auto' })
  expectRow(t, 'Cluster.start', await defaultsAt(cluster.bootstrapServers))
  await withCluster({}, async (own) => {
    expectRow(t, 'withCluster', await defaultsAt(own.bootstrapServers))
  })()
})

t.test('useCluster', async (t) => {
  const hooks = new Map<string, () => Promise<void>>()
  const hook = (name: string) => (run: () => Promise<void>) => hooks.set(name, run)
  const cluster = useCluster({
    hooks: {
      beforeAll: hook('beforeAll'),
      afterAll: hook('afterAll'),
      beforeEach: hook('beforeEach'),
      afterEach: hook('afterEach'),
    },
  })
  t.teardown(() => hooks.get('afterAll')?.())
  for (const name of ['beforeAll', 'beforeEach']) await hooks.get(name)?.()
  expectRow(t, 'useCluster', await defaultsAt(cluster.bootstrapServers))
  await cluster.admin.createTopics({ name: 'orders' })
  for (const name of ['afterEach', 'beforeEach']) await hooks.get(name)?.()
  const isKept = (await cluster.admin.listTopics()).some(({ name }) => name === 'orders')
  t.equal(ROWS.get('useCluster')?.at(-1), isKept ? 'none' : 'before each test', 'its resets')
})

// No cluster in memory may come after this test, whose files stay in the home.
t.test('start', async (t) => {
  const { stdout } = await actorlog('start', '-d', '--json', '--port', 'auto', '--no-console')
  t.teardown(() => actorlog('stop'))
  expectRow(t, 'start', await defaultsAt(JSON.parse(stdout).bootstrapServers))
})

t.test('Python and the JVM run exec --fixture', async (t) => {
  const ofFixture = seenOf('exec --fixture')
  const python = ['cluster', 'pytest_plugin'].map((it) => `packages/python/src/actorlog/${it}.py`)
  const java = ['Fixture', 'KafkaCluster', 'Engine'].map((it) => `${JAVA}/${it}.java`)
  t.same(flagsIn(...python, ...java), [], 'they add no flag that changes a default')
  for (const way of ['kafka', 'kafka_cluster', 'actorlog.Cluster', 'KafkaCluster'])
    expectRow(t, way, ofFixture)

  t.same(
    flagsIn(`${JAVA}/spring/ClusterFlags.java`),
    ['--brokers'],
    'the annotation adds its count',
  )
  const count = found(`${JAVA}/spring/EmbeddedActorlog.java`, /int count\(\) default (\d+);/)
  expectRow(t, '@EmbeddedActorlog', [count, ofFixture[1], ofFixture[2]])
})

t.test('a container of Testcontainers is a Cluster.start', async (t) => {
  const [brokers, , storage] = seenOf('Cluster.start')
  const timing = found(
    'packages/container-stand-in/src/exec-testcontainers/container-broker.ts',
    /\{ port: 'auto', timing: shared.timing \?\? '(\w+)', kafkaVersion, config \}/,
  )
  for (const way of ['exec --testcontainers', 'The jar'])
    expectRow(t, way, [brokers, timing, storage])
})

t.test('a container of Docker runs start', async (t) => {
  const ofStart = seenOf('start')
  t.same(
    flagsIn('packages/container-stand-in/src/image/dockerfile.ts'),
    [],
    'the image adds no flag',
  )
  expectRow(t, 'The image', ofStart)

  const launch = 'packages/container-stand-in/src/image-programs/launch.ts'
  t.same(flagsIn(launch), ['--brokers'], "Kafka's start script adds a count")
  expectRow(t, 'exec --docker', [found(launch, /'--brokers', '(\d+)'/), ofStart[1], ofStart[2]])
})

t.test('each row of the table is checked', async (t) => {
  t.same([...seen.keys()].sort(), [...ROWS.keys()].sort())
})
