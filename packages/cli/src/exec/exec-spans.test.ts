// `exec` with a runner that reports its tests, from a process.
import { spawnSync } from 'node:child_process'
import { closeSync, openSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import t from 'tap'
import { CommandHome } from '../testing/command-line.ts'
import { traceIn } from './fixtures/trace-json.ts'

const outer = 'of-an-outer-exec'
const home = new CommandHome({ ACTORLOG_SPANS: outer })
t.teardown(() => home.end())
const exec = (...words: string[]) => home.run('exec', '-n', '1', ...words)
const urlOf = (path: string): string =>
  new URL(`../../../actorlog/src/${path}`, import.meta.url).href

const file = join(home.folder, 'shop.test.mjs')
writeFileSync(
  file,
  `import { test } from 'node:test'
  import { Cluster } from '${urlOf('index.ts')}'
  process.chdir('..')
  for (let n = 1; n <= 20; n++)
    test('test ' + n, async () => {
      const cluster = await Cluster.connect(process.env.KAFKA_BROKERS)
      const topic = n === 2 ? 'refunds' : 'orders' + n
      await cluster.admin.createTopics([{ name: topic, partitions: 1 }])
      await cluster.producer().send(topic, { value: 'paid' })
      await cluster.close()
      if (n === 2) throw new Error('planted')
    })`,
)

t.test("the lines are those of node:test's failed test, though many tests follow", async (t) => {
  const reporter = `--import=${urlOf('node-test.ts')}`
  const { code, stdout, stderr } = await exec('--', process.execPath, reporter, '--test', file)
  t.equal(code, 1)
  t.match(stdout, /pass 19/)
  t.match(stderr, /failed: .*shop.test.mjs > test 2\n.*that was in the seconds/)
  t.match(stderr, /wrote refunds-0 offset 0/)
  t.notMatch(stderr, /orders20/)
})

t.test('without a reporter, the trace has the events of an early failure', async (t) => {
  const { stderr } = await exec('--', process.execPath, '--test', file)
  const { events } = traceIn(/trace at (.*)\n/.exec(stderr)?.[1] ?? '')
  t.equal(events.filter(({ message }) => message.includes('wrote refunds-0')).length, 1)
})

t.test("--go-json passes stdout on unchanged, and the variable is this exec's", async (t) => {
  const script = `
    const line = (Action, Test) => JSON.stringify({ Time: new Date(), Action, Package: 'shop', Test })
    process.stdout.write([line('run', 'TestA'), 'é'.repeat(300_000), process.env.ACTORLOG_SPANS, line('fail', 'TestA'), line('fail')].join('\\r\\n'))
    process.exitCode = 4`
  const { code, stdout, stderr } = await exec(
    '--go-json',
    '--json',
    '--',
    process.execPath,
    '-e',
    script,
  )
  const [first, long, path, last] = stdout.split('\r\n')
  t.same([code, long === 'é'.repeat(300_000), first?.at(0), last?.at(-1)], [4, true, '{', '}'])
  t.match(path, /spans.jsonl$/)
  t.match(JSON.parse(stderr.trim().split('\n').at(-1) ?? '').failedTests, [
    { name: 'shop > TestA', caveat: null, overlappingCount: 0 },
  ])
})

t.test('a stdout that cannot be written gives a warning, and keeps the exit code', async (t) => {
  const readOnly = openSync(file, 'r')
  t.teardown(() => closeSync(readOnly))
  for (const [own, expected] of [
    [3, 3],
    [0, 1],
  ]) {
    const script = `console.log('x'.repeat(300_000)); process.exitCode = ${own}`
    const words = [
      'exec',
      '-n',
      '1',
      '--no-trace',
      '--go-json',
      '--',
      process.execPath,
      '-e',
      script,
    ]
    const { status, stderr } = spawnSync(
      process.execPath,
      [fileURLToPath(urlOf('cli.ts')), ...words],
      {
        env: { ...process.env, ACTORLOG_HOME: home.folder },
        stdio: ['ignore', readOnly, 'pipe'],
        encoding: 'utf8',
      },
    )
    t.same([status, stderr.match(/^warning: stdout is incomplete/gm)?.length], [expected, 1])
  }
})
