// From a runner's lines to tests with spans. test/compatibility/test-spans has the real runners.
import { appendFileSync, existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import t from 'tap'
import { RunnerLines, runnerLinesOf } from './runner-lines.ts'
import { testsOfRun } from './tests-of-run.ts'

const RUN = { from: 10_000, to: 20_000 }
const begin = (id: string, at: number, parent?: string) => ({
  event: 'begin',
  id,
  name: id,
  time: RUN.from + at,
  parent,
})
const end = (id: string, at: number, result = 'passed', more = {}) => ({
  event: 'end',
  id,
  time: RUN.from + at,
  result,
  ...more,
})
const ran = (id: string, from: number, to: number, result?: string, parent?: string) => [
  begin(id, from, parent),
  end(id, to, result),
]
const go = (Action: string, at: number, Test?: string, Elapsed?: number) => ({
  Time: new Date(RUN.from + at).toISOString().replace('Z', '123456+00:00'),
  Action,
  Package: 'shop',
  Test,
  Elapsed,
})
const textOf = (lines: readonly object[]) => lines.map((it) => `${JSON.stringify(it)}\n`).join('')

async function read(content: object[] | string | Buffer, xml?: string) {
  using lines = new RunnerLines(false)
  const path = lines.env['ACTORLOG_SPANS'] ?? ''
  appendFileSync(path, Array.isArray(content) ? textOf(content) : content)
  const junit = xml === undefined ? [] : [join(dirname(path), 'junit.xml')]
  for (const file of junit) writeFileSync(file, `<testsuite>${xml}</testsuite>`)
  const warnings: string[] = []
  const tests = await testsOfRun({ lines, junit }, RUN, (it) => warnings.push(it))
  const rows = tests?.map(
    ({ name, result, span, overlapping = [] }) =>
      `${name} ${result} ${span.from - RUN.from}-${span.to - RUN.from} [${overlapping}]`,
  )
  return { tests: tests ?? [], rows, warnings }
}

t.test('a test that may have begun earlier has that span, and says so', async (t) => {
  const earliest = RUN.from + 10
  const { rows, tests } = await read([
    ...[begin('a', 100), end('a', 200, 'passed', { earliest })],
    ...[begin('b', 200), end('b', 300, 'failed', { earliest })],
    ...[begin('c', 300), end('c', 400, 'passed', { earliest })],
  ])
  t.same(rows, ['b failed 10-300 []', 'a passed 10-200 []', 'c passed 10-400 []'])
  t.match(tests[0], { durationMs: 100, caveat: /began before its turn/ })
})

t.test('a failed test has its own time, and names only the tests that overlap it', async (t) => {
  const { rows, tests, warnings } = await read([
    begin('file', 0),
    ...ran('before', 0, 101, 'passed', 'file'),
    ...ran('own', 100.7, 200.2, 'failed', 'file'),
    ...ran('after', 200, 300, 'passed', 'file'),
    ...ran('beside', 150, 250),
    ...ran('unrun', 160, 160, 'skipped'),
    end('file', 300, 'passed', { suite: true }),
  ])
  t.same(rows, [
    'own failed 100-201 [beside]',
    'before passed 0-101 []',
    'beside passed 150-250 [own,after]',
    'after passed 200-300 [beside]',
    'unrun skipped 160-160 []',
  ])
  t.same(
    [tests[0]?.caveat, tests[1]?.caveat, warnings],
    ['tests ran at the same time', undefined, []],
  )
})

t.test('a test that is run again is listed once, with its last failed attempt', async (t) => {
  const again = (id: string, at: number, result: string) => [
    { ...begin(`${id}2`, at), name: id },
    end(`${id}2`, at + 50, result, { retryOf: id }),
  ]
  const { rows } = await read([
    ...[...ran('a', 0, 50, 'failed'), ...ran('b', 100, 150, 'failed')],
    ...[...again('a', 200, 'passed'), ...again('b', 300, 'failed')],
  ])
  t.same(rows, ['b failed 300-350 []', 'a flaky 0-50 []'])
})

t.test('a test without an end lasts until the end of its suite, or of the command', async (t) => {
  const { rows, tests } = await read([
    ...[
      begin('crashed', 0),
      begin('a', 10, 'crashed'),
      end('crashed', 50, 'passed', { suite: true }),
    ],
    ...[begin('killed', 100), begin('b', 110, 'killed'), ...ran('c', 60, 70, 'failed')],
  ])
  t.same(rows, ['c failed 60-70 []', 'a failed 10-50 []', 'b failed 110-10000 []'])
  t.match(tests[2], { isUnfinished: true, caveat: /neither its end nor its result/ })
})

t.test('a suite is listed for a failure of its own', async (t) => {
  const inner = ran('a', 10, 20, 'failed', 'file')
  const { rows } = await read([
    begin('file', 0),
    ...inner,
    end('file', 50, 'failed', { suite: true }),
  ])
  t.same(rows, ['file failed 0-50 [a]', 'a failed 10-20 []'])
})

t.test('times of another clock or unit give the whole run', async (t) => {
  for (const lines of [
    ran('a', -9_990, -9_989, 'failed'),
    ran('a', 9e6, 9e7, 'failed'),
    ran('a', 50, 20, 'failed'),
  ])
    t.match((await read(lines)).tests, [{ span: RUN, caveat: /outside the time/ }])
})

t.test("Go's subtests, parallel tests, late stamps and failed packages", async (t) => {
  const { rows, warnings } = await read([
    go('start', 0),
    ...[go('run', 10, 'Waits'), go('pause', 11, 'Waits')],
    ...[go('run', 20, 'Prepares'), go('pause', 90, 'Prepares')],
    ...[go('run', 100, 'Table'), go('run', 150, 'Table/a/b'), go('output', 160, 'Table/a/b')],
    ...[go('fail', 200, 'Table/a/b', 0.08), go('fail', 200, 'Table', 0.1)],
    ...[go('cont', 300, 'Waits'), go('fail', 400, 'Waits', 0.1)],
    ...[go('cont', 400, 'Prepares'), go('pass', 500, 'Prepares', 0.17), go('fail', 510)],
    ...[{ ImportPath: 'shop', Action: 'build-fail' }, go('start', 600), go('fail', 700)],
  ])
  t.same(rows?.slice(0, 3), [
    'shop > Table/a/b failed 125-201 [shop > Prepares]',
    'shop > Waits failed 300-401 [shop > Prepares]',
    'shop failed 600-701 []',
  ])
  t.same([rows?.length, warnings], [4, []])
})

t.test("Go's benchmarks and tests that never got their turn are no failures", async (t) => {
  const { rows } = await read([
    ...[go('start', 0), go('run', 10, 'Benchmark'), go('pass', 50)],
    ...[go('start', 100), go('run', 110, 'Waits'), go('pause', 110, 'Waits')],
    ...[go('run', 120, 'Hangs'), go('fail', 200)],
  ])
  t.same(rows, [
    'shop > Hangs failed 120-201 []',
    'shop > Benchmark passed 10-50 []',
    'shop > Waits skipped 110-110 []',
  ])
})

t.test("the duration of Go's next test corrects the late ends before it", async (t) => {
  const { rows } = await read([
    ...[go('start', 0), go('run', 10, 'One')],
    ...[go('pass', 160, 'One', 0.15), go('run', 160, 'Short'), go('pass', 160, 'Short', 0)],
    ...[go('run', 160, 'Two'), go('fail', 300, 'Two', 0.2), go('fail', 310)],
  ])
  t.same(rows, [
    'shop > Two failed 105-301 []',
    'shop > One passed 10-106 []',
    'shop > Short passed 105-106 []',
  ])
})

t.test('ordinary variants of the file give the same test', async (t) => {
  const text = textOf(ran('é', 0, 50, 'failed'))
  for (const content of [
    text.trimEnd(),
    `\ufeff${text.replaceAll('\n', '\r\n\r\n')}`,
    Buffer.from(`\ufeff${text}`, 'utf16le'),
  ]) {
    const { rows, warnings } = await read(content)
    t.same([rows, warnings], [['é failed 0-50 []'], []])
  }
})

t.test('foreign, long and partial lines are counted, and the others are read', async (t) => {
  const wrong = [begin('x'.repeat(100_000), 0), { ...begin('b', 0), time: '1' }, end('a', 9, 'odd')]
  const { rows, warnings } = await read(
    `${textOf([begin('a', 0), ...wrong, end('c', 1), end('a', 50, 'failed')])}null\n{"event":"beg`,
  )
  t.same(rows, ['a failed 0-50 []'])
  t.same(warnings, [
    'ACTORLOG_SPANS has 5 lines in another format, first line 2',
    'ACTORLOG_SPANS has the end of 1 test that did not begin',
  ])
})

t.test('beyond the limits, a failed test is still kept', async (t) => {
  const many = Array.from({ length: 100_005 }, (_, n) => ran(`${n}`, 0, 50)).flat()
  const { tests, warnings } = await read([...many, ...ran('last', 10, 20, 'failed')])
  t.match(tests[0], { name: 'last', overlappingCount: 100_000, overlapping: { length: 10 } })
  t.match(tests.at(-1), { overlapping: undefined, caveat: /too many tests/ })
  t.same(warnings, ['the limit of 100,000 tests leaves out 5, so overlaps may be missing'])
})

t.test(
  'a failed test of JUnit XML keeps its name, and takes the span of its namesake',
  async (t) => {
    const rowsOf = async (own: string, classname: string, name: string) => {
      const xml = `<testcase classname="${classname}" name="${name}"><failure/></testcase>`
      return (await read(ran(own, 10, 50, 'failed'), xml)).rows
    }
    t.same(await rowsOf('t.py::T::pays[1]', 't.T', 'pays[1]'), ['t.T > pays[1] failed 10-50 []'])
    t.same(await rowsOf('Shop > pays(Info)', 'a.Shop', 'pays'), ['a.Shop > pays failed 10-50 []'])
    t.same(await rowsOf('a.js > shop > pays', '', 'shop pays'), ['shop pays failed 10-50 []'])
    t.same(await rowsOf('x pays', '', 'pays'), ['pays failed 0-10000 []', 'x pays failed 10-50 []'])
    const xml = (...classes: string[]) =>
      classes.map((it) => `<testcase classname="${it}" name="x"><failure/></testcase>`).join('')
    const twice = [...ran('A > x', 10, 20, 'failed'), ...ran('B > x', 70, 80, 'failed')]
    t.same((await read(twice, xml('p.B', 'p.A'))).rows, [
      'p.B > x failed 70-80 []',
      'p.A > x failed 10-20 []',
    ])
    t.match((await read(ran('A > x', 10, 20, 'failed'), xml('p.A', 'q.A'))).tests, [
      { name: 'p.A > x', isOnlyInXml: true },
      { name: 'q.A > x', isOnlyInXml: true },
      { name: 'A > x' },
    ])
    t.match((await read([begin('A > x', 10)], xml('p.A'))).tests, [
      { name: 'p.A > x', isUnfinished: true },
    ])
    t.same(await rowsOf('a.cjs > pays', 'test', 'pays'), ['test > pays failed 10-50 []'])
    t.same(await rowsOf('A > B > pays()', 'p.A$B', 'pays'), ['p.A$B > pays failed 10-50 []'])
  },
)

const failedXml = (...names: [string, string][]) =>
  names
    .map(([of, name]) => `<testcase classname="${of}" name="${name}"><failure/></testcase>`)
    .join('')

t.test('a namesake of another class keeps its own name and span', async (t) => {
  const lines = [...ran('Refund > pays back', 10, 20, 'failed'), begin('Order > works()', 500)]
  t.same((await read(lines, failedXml(['shop.Refund', 'works']))).rows, [
    'shop.Refund > works failed 0-10000 []',
    'Refund > pays back failed 10-20 []',
    'Order > works() failed 500-10000 []',
  ])
})

t.test('a namesake in another file keeps its own name and span', async (t) => {
  const rowsOf = async (own: string, file: string) =>
    (await read(ran(`${own} > pays`, 10, 20, 'failed'), failedXml([file, 'pays']))).rows
  t.same(await rowsOf('b.test.ts', 'a.test.ts'), [
    'a.test.ts > pays failed 0-10000 []',
    'b.test.ts > pays failed 10-20 []',
  ])
  t.same(await rowsOf('shop/a.test.ts', 'a.test.ts'), ['a.test.ts > pays failed 10-20 []'])
})

t.test('an alias joins a test whose two names differ', async (t) => {
  const alias = 'shop.Refund > works()'
  const lines = [
    { ...begin('Returns > pay back', 10), alias },
    end('Returns > pay back', 20, 'failed'),
  ]
  for (const name of ['works', 'works()', 'pay back'])
    t.same((await read(lines, failedXml(['shop.Refund', name]))).rows, [
      `shop.Refund > ${name} failed 10-20 []`,
    ])
})

t.test('each of many failures is listed once, also if only parentheses differ', async (t) => {
  const names = Array.from({ length: 600 }, (_, n) => `add(${n})`)
  const { rows } = await read(
    names.flatMap((name, n) => ran(`a.js > ${name}`, n * 10, n * 10 + 5, 'failed')),
    failedXml(...names.map((name): [string, string] => ['a.js', name])),
  )
  t.same(
    rows,
    names.map((name, n) => `a.js > ${name} failed ${n * 10}-${n * 10 + 5} []`),
  )
})

t.test('a failure that only one source has is listed', async (t) => {
  const failed = '<testcase name="x"><failure/></testcase>'
  t.same((await read(ran('a', 0, 50, 'failed'), '<testcase name="a"/>')).rows, ['a failed 0-50 []'])
  t.same((await read(ran('a', 0, 50), failed)).rows, ['x failed 0-10000 []', 'a passed 0-50 []'])
  t.match((await read(ran('a', 0, 50))).warnings, [/reported no failed test/])
  t.same(await read(''), { tests: [], rows: undefined, warnings: [] })
})

t.test('a file that the command has replaced gives a warning, and is removed', async (t) => {
  const lines = new RunnerLines(false)
  const path = lines.env['ACTORLOG_SPANS'] ?? ''
  rmSync(path)
  mkdirSync(path)
  const warnings: string[] = []
  await lines.read((it) => warnings.push(it))
  lines[Symbol.dispose]()
  t.same(
    [warnings, existsSync(dirname(path))],
    [['the file of ACTORLOG_SPANS was not read: it is not a file'], false],
  )
})

t.test('stdout is read only for `go test -json`, or on request', async (t) => {
  const reads = (line: string, hasGoJson = false): boolean => {
    using lines = runnerLinesOf(line.split(' '), { hasGoJson })
    return lines?.stdout !== undefined
  }
  const asking = ['go test -json ./...', 'C:\\Go\\go.exe -C shop test --json']
  const others = ['go test ./...', 'go list -json', 'cargo test --json']
  t.same(
    [...asking, ...others].filter((it) => reads(it)),
    asking,
  )
  t.ok(reads('make test', true))
})
