// The trace and the lines of a failed suite, from a process. test/compatibility/console/trace.mjs tests the page.
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import t from 'tap'
import { CommandHome } from '../testing/command-line.ts'
import { traceIn } from './fixtures/trace-json.ts'

const home = new CommandHome({ SUITE_PASSWORD: 'password-secret' })
t.teardown(() => home.end())
const [xml, traces] = [join(home.folder, 'junit.xml'), join(home.folder, 'traces')]
const program = fileURLToPath(new URL('./fixtures/suite-main.ts', import.meta.url))
const exec = (...words: string[]) => home.run('exec', '-n', '1', ...words)
const suite = (...flags: string[]) =>
  exec(
    '--sasl',
    'app:password-secret',
    ...flags,
    '--',
    process.execPath,
    program,
    xml,
    'word-secret',
  )
const exiting = (code: number) => ['--', process.execPath, '-e', `process.exit(${code})`]

t.test('a command that passes leaves no trace, and neither does --no-trace', async (t) => {
  const codes = [await exec(...exiting(0)), await exec('--no-trace', ...exiting(3))].map(
    (it) => it.code,
  )
  t.same([codes, existsSync(traces)], [[0, 3], false])
})

t.test('the lines are those of the failed test, and the trace has all tests', async (t) => {
  mkdirSync(traces)
  const old = Array.from({ length: 12 }, (_, n) => `trace-${2010 + n}0101T000000000Z-abcdef.html`)
  for (const name of [...old, 'notes.html']) writeFileSync(join(traces, name), '')
  const { code, stderr } = await suite('--junit', xml)
  t.equal(code, 3)
  t.match(stderr, /failed: test 12\n.*that was in the seconds/)
  t.match(stderr, /wrote refunds-0 offset 0/)
  t.notMatch(stderr, /orders30/)
  const path = /trace at (.*)\n.*stopped, exit 3/.exec(stderr)?.[1] ?? ''
  t.equal(dirname(path), traces)
  t.same(readdirSync(traces).sort().slice(0, -1), ['notes.html', ...old.slice(3)])
  if (process.platform !== 'win32') t.equal(statSync(path).mode & 0o777, 0o600)
  const { tests, events, facts } = traceIn(path)
  const written = events.filter(({ kind }) => kind === 'written')
  t.same([tests[0]?.name, tests.length, written.length, facts.length], ['test 12', 30, 30, 30])
  t.notMatch(readFileSync(path, 'utf8'), /-secret|paid|customer/)
})

t.test('--trace-records adds keys and values, and says which are missing', async (t) => {
  const path = join(home.folder, 'new', 'run.html')
  const { stderr } = await suite('--json', '--junit', xml, '--trace', path, '--trace-records')
  const stopped = JSON.parse(stderr.trim().split('\n').at(-1) ?? '')
  t.match(stopped, { trace: path, clients: 1, failedTests: [{ name: 'test 12', caveat: null }] })
  const { records, notes } = traceIn(path)
  const recordOf = (n: number) => records?.find(({ key }) => key === `customer ${n}`)
  t.match(recordOf(12), { offset: 0, value: '</script>paid 12', isCut: false })
  t.match(recordOf(1), { value: 'é'.repeat(1_000), isCut: true })
  t.same(notes, [
    'the trace has 29 of 30 records',
    'the records of deleted topics are missing: orders30',
  ])
  t.notMatch(readFileSync(path, 'utf8'), /-secret/)
})

t.test('a trace that cannot be written leaves the exit code, and warns also with -q', async (t) => {
  const { code, stderr } = await exec('-q', '--trace', join(xml, 'run.html'), ...exiting(7))
  t.equal(code, 7)
  t.match(stderr, /^warning: the trace was not written: .*junit.xml.*\n$/)
})

t.test('flags that cannot take effect are refused before the command runs', async (t) => {
  for (const [words, message] of [
    [['--trace', ...exiting(0)], /--trace needs a path/],
    [['--fixture', '--junit', xml], /need a command/],
    [['--junit', xml, '--trace', xml, ...exiting(0)], /would overwrite/],
    [['--no-trace', '--trace-records', ...exiting(0)], /cannot be combined/],
  ] as const)
    t.match(await exec(...words), { code: 2, stderr: message })
})
