// The table of checks has everything, and a suite is green only if it has checked something.
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import t from 'tap'
import { FILES, namesIn, ROOT } from './repository.ts'

const load = (name: string) => import(pathToFileURL(join(ROOT, `.ci/${name}.mjs`)).href)
const { NEEDS, SUITES } = await load('checks')
const { failedLines, fileTimes, outcomeOf } = await load('outcome')
const { groupsOf, testFiles, testRows, withFiles, withoutSlowFiles } = await load('test-files')
const { readShard, shardsOf } = await load('shards')
const { passedSuites, workOf } = await load('work')
const { storedTimes } = await load('times')
const took = (seconds: number, cpuSeconds = seconds) => ({ seconds, cpuSeconds })
const suites: { tier: string; name: string; folder?: string; needs: string[] }[] = SUITES

t.test('every suite has a row, with needs that are known', async (t) => {
  const folders = namesIn('test/compatibility').filter((name) =>
    FILES.includes(`test/compatibility/${name}/run`),
  )
  t.same([...new Set(suites.flatMap(({ folder }) => folder ?? []))].sort(), folders.sort())
  t.same(
    suites.flatMap(({ needs }) => needs).filter((need) => !(need in NEEDS)),
    [],
  )
  t.match(
    suites.filter(({ tier }) => tier === 'test'),
    [{ name: 'npm test', needs: [] }],
  )
  t.match(
    suites.filter(({ name }) => name === 'npm run check'),
    [{ tier: 'ci' }],
  )
})

t.test('a test file belongs to one row', async (t) => {
  const rows = [{ paths: ['a/'] }, { paths: ['a/slow', 'b/'] }]
  const files = ['a/quick.test.ts', 'a/slow.test.ts', 'b/c.test.ts']
  t.match(withFiles(rows, files), [{ files: files.slice(0, 1) }, { files: files.slice(1) }])
  t.throws(() => withFiles(rows, [...files, 'c/d.test.ts']), /c\/d.test.ts has no row/)
  t.throws(() => withFiles(rows, files.slice(0, 2)), /b\/ has no test file/)
  t.throws(() => withFiles([...rows, { paths: ['b/'] }], files), /b\/ has two rows/)
})

t.test('groups keep rows apart, and the times decide only their order', async (t) => {
  const many = Array.from({ length: 14 }, (_, at) => `file-${at}`)
  const [first, second] = [many.slice(0, 8), many.slice(8)]
  const rows = [
    { tier: 'ci', files: many },
    { tier: 'ci', files: ['d'], isAlone: true, needsBundle: true },
  ]
  t.match(groupsOf(rows, { 'file-13': took(40, 2), d: took(20) }), [
    { files: second, seconds: 45, cpuSeconds: 7, isAlone: false, needsBundle: false },
    { files: ['d'], isAlone: true, needsBundle: true },
    { files: first },
  ])
  t.match(groupsOf(rows, { 'file-0': took(900) }), [
    { files: first },
    { files: second },
    { files: ['d'] },
  ])
})

t.test('npm test has the three uses, the stored kinds and the dependency law', async (t) => {
  const quick = testRows()
    .filter(({ tier }: { tier: string }) => tier === 'test')
    .flatMap(({ files }: { files: string[] }) => files)
  const wanted = [
    'packages/cli/src/produce-consume',
    'packages/cli/src/first-chaos-run',
    'packages/cluster-api/src/stateful/durable-actors/durable',
    'packages/cluster-api/src/stateful/entities/entities',
    'packages/cluster-api/src/stateful/processors/processor',
    'packages/cluster-api/src/stateful/workflows/workflows',
    'test/src/style/layers',
  ]
  t.same(
    wanted.filter((path) => !quick.includes(`${path}.test.ts`)),
    [],
  )
})

t.test('its name moves a slow file out of npm test, but not out of the checks', async (t) => {
  const rows = [
    { tier: 'test', files: ['slow.test.ts', 'a.slow.test.ts'] },
    { tier: 'all', files: ['b.slow.test.ts'] },
  ]
  t.same(withoutSlowFiles(rows), [
    { tier: 'test', files: ['slow.test.ts'] },
    { tier: 'ci', files: ['a.slow.test.ts'] },
    { tier: 'all', files: ['b.slow.test.ts'] },
  ])
  t.same(
    testRows()
      .flatMap(({ files }: { files: string[] }) => files)
      .sort(),
    testFiles().sort(),
  )
})

t.test('the shards of a run have each piece of its work once', async (t) => {
  const work = workOf(SUITES, testRows(), storedTimes())
  const names = (pieces: { name: string }[]) => pieces.map(({ name }) => name).sort()
  t.equal(new Set(names(work)).size, work.length)
  for (const count of [1, 2, 4, 7]) t.same(names(shardsOf(work, count).flat()), names(work))
})

t.test('shards are balanced by what each suite takes from the others', async (t) => {
  const work = [
    { name: 'computes', ...took(100, 100) },
    { name: 'waits', ...took(200, 2) },
    { name: 'alone', ...took(100, 100), isAlone: true },
  ]
  t.match(shardsOf(work, 2), [[{ name: 'alone' }], [{ name: 'computes' }, { name: 'waits' }]])
  t.same(readShard('2/4'), { number: 2, count: 4 })
  for (const text of ['0/4', '5/4', '2', '1/0', '2/4/6', ''])
    t.throws(() => readShard(text), /such as 2\/4/)
})

t.test('a time is stored only for what has passed whole', async (t) => {
  const piece = (suite: string, pieces: number) => ({ suite, pieces, ...took(10, 4) })
  t.same(passedSuites([piece('a', 1), piece('b', 2), piece('c', 2), piece('b', 2)]), {
    a: took(10, 4),
    b: took(20, 8),
  })
  const output = 'ok       1.5 s   0.2 s CPU  a.test.ts\nnot ok   9.0 s   1.0 s CPU  b.test.ts\n'
  t.same(fileTimes(output), { 'a.test.ts': took(1.5, 0.2) })
})

t.test('a suite that skips, counts nothing or ends badly has failed', async (t) => {
  const cases: [object, number, string, [number, number]][] = [
    [{}, 0, '1 passed, 1 failed\nlater\n3 passed, 0 failed\n', [3, 0]],
    [{}, 1, '3 passed, 2 failed\n', [3, 2]],
    [{}, 0, '3 passed, 2 failed\n', [3, 2]],
    [{}, 1, '3 passed, 0 failed\n', [3, 1]],
    [{}, 0, '3 passed, 0 failed, 1 skipped\n', [3, 1]],
    [{}, 0, '0 passed, 0 failed\n', [0, 1]],
    [{}, 0, 'done\n', [0, 1]],
    [{}, 124, '  ok one\n', [0, 1]],
    [{ maySkip: 'no signals' }, 0, '3 passed, 0 failed, 1 skipped\r\n', [3, 0]],
    [{ maySkip: 'no signals' }, 0, '0 passed, 0 failed, 1 skipped\n', [0, 1]],
    [{ isOneCheck: true }, 0, '', [1, 0]],
    [{ isOneCheck: true }, 2, '', [0, 1]],
  ]
  for (const [suite, status, output, [passed, failed]] of cases) {
    t.match(
      outcomeOf(suite, status, output),
      { passed, failed },
      JSON.stringify([suite, status, output]),
    )
  }
})

t.test('the end of a run names the failed tests', async (t) => {
  const output = 'ok a\nnot ok 1 s b.test.ts\n    not ok 2 - sums\n  stack\n  FAILED a read\n'
  t.same(failedLines(output), ['not ok 1 s b.test.ts', 'not ok 2 - sums', 'FAILED a read'])
})

t.test(
  'the harness counts what a suite leaves out',
  { skip: process.platform !== 'linux' && 'only on Linux' },
  async (t) => {
    const ending = (lines: string) => {
      const script = `source test/compatibility/harness.bash; ${lines}; finish`
      const { status, stdout } = spawnSync('bash', ['-c', script], { cwd: ROOT, encoding: 'utf8' })
      return [status, stdout.trimEnd().split('\n').at(-1)]
    }
    t.same(ending('check one true'), [0, '1 passed, 0 failed'])
    t.same(ending('set_up build true'), [1, '0 passed, 1 failed'])
    t.same(ending('set_up build false; check one true'), [1, '0 passed, 1 failed'])
    t.same(ending('check one true; checks_of true'), [1, '1 passed, 1 failed'])
    t.same(ending('checks_of echo "skipped: no codec"; skipped why'), [
      0,
      '0 passed, 0 failed, 2 skipped',
    ])
  },
)

t.test('packages/README.md shows every package', async (t) => {
  const page = readFileSync(join(ROOT, 'packages/README.md'), 'utf8')
  const folders = namesIn('packages').filter((name) => !name.includes('.'))
  t.same(
    folders.filter((name) => !page.includes(`](${name})`)),
    [],
  )
})
