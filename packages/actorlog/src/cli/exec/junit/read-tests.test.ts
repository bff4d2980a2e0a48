// The spans of tests against the times that the tests have noted themselves.
//
// Each fixture has the real files of one tool, without their stack traces, output and system properties. They are of
// one project on a busy machine in the zone +05:30: two suites, each with a hook of 0.5 s and four tests of 0.3 s.
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import t from 'tap'
import { readTests } from './read-tests.ts'

interface Run {
  startedAt: number
  truth: string[]
  files: Record<string, { writtenAt: number; lines: string[] }>
}

const FIXTURES = new URL('../../../../src/cli/exec/junit/fixtures/', import.meta.url)
const START = Date.parse('2027-01-02T10:00:00Z')
const scratch = mkdtempSync(join(tmpdir(), 'actorlog-'))
t.teardown(() => rmSync(scratch, { recursive: true }))

function read(files: [string, string | Buffer, number?][], words = [''], startedAt = START) {
  const folder = mkdtempSync(join(scratch, 'run'))
  for (const [name, content, writtenAt = START + 60_000] of files) {
    const path = join(folder, name)
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, content)
    utimesSync(path, new Date(writtenAt), new Date(writtenAt))
  }
  const warnings: string[] = []
  const paths = words.map((word) => join(folder, word))
  return { tests: readTests(paths, startedAt, (it) => warnings.push(it)), warnings }
}

const runs = new Map<string, Run>(
  readdirSync(FIXTURES).flatMap((file) =>
    Object.entries<Run>(JSON.parse(readFileSync(new URL(file, FIXTURES), 'utf8')).runs).map(
      ([name, run]) => [`${file.replace('.json', '')} ${name}`, run] as const,
    ),
  ),
)
const testsOf = ({ files, startedAt }: Run) =>
  read(
    Object.entries(files).map(([name, it]) => [name, it.lines.join('\n'), it.writtenAt]),
    [''],
    startedAt,
  ).tests

t.test('every test of every real file has run within its span', async (t) => {
  t.ok(runs.size > 30)
  for (const [title, run] of runs) {
    const tests = testsOf(run)
    const outside = run.truth.flatMap((line) => {
      const [name = '', start, end] = line.split(' ')
      const { from = Number.NaN, to = 0 } = tests.find((it) => it.name.includes(name))?.span ?? {}
      const missedMs = Math.max(from - Number(start), Number(end) - to)
      return missedMs <= 0 ? [] : `${name} by ${missedMs} ms`
    })
    t.same(outside, [], title)
    t.equal(tests[0]?.result, title.includes('flaky') ? 'flaky' : 'failed', title)
  }
})

t.test('a span is as narrow as its file allows, and says why it is wide', async (t) => {
  const rows: [string, string, number, RegExp][] = [
    ['surefire-3.5.6 own-start-plain', 'tiny.BetaTest > beta_two', 600, /^undefined$/],
    [
      'surefire-3.5.6 own-start-concurrent',
      'tiny.BetaTest > beta_two',
      5_000,
      /only the suite's time/,
    ],
    ['surefire-3.5.6 plain', 'tiny.BetaTest > beta_two', 2_200, /order and durations/],
    ['surefire-3.5.6 rerun', 'tiny.BetaTest > beta_two', 20_000, /run again/],
    ['gradle plain', 'tiny.BetaTest > beta_two()', 1_000, /order and durations/],
    ['pytest plain', 'test_beta > test_beta_two', 2_000, /order and durations/],
    ['jest plain', 'beta beta_two', 3_500, /only the suite's time/],
    ['gotestsum plain', 'example.com/tiny/beta > Test_beta_two', 2_500, /only the suite's time/],
    ['vitest concurrent', 'beta.test.mjs > beta > beta_two', 11_000, /overlap/],
    ['vitest failing-hook', 'beta.test.mjs > beta', 17_000, /when the suite ran/],
  ]
  for (const [title, name, widthMax, caveat] of rows) {
    const failed = testsOf(runs.get(title) as Run).filter((it) => it.result === 'failed')
    t.match(
      failed.map((it) => [it.name, it.span.to - it.span.from <= widthMax, `${it.caveat}`]),
      [[name, true, caveat]],
      title,
    )
  }
})

const suite = (inner: string, timestamp = '2027-01-02T10:00:10.000Z') =>
  `<testsuite timestamp="${timestamp}" time="3">${inner}</testsuite>`
const THREE =
  '<testcase name="a" time="1"/><testcase name="é" time="1"><error/></testcase><testcase name="c" time="1"/>'

t.test('ordinary variants of a file give the same span', async (t) => {
  const local = new Date(START + 10_000).toLocaleString('sv').replace(' ', 'T')
  for (const content of [
    suite(THREE),
    `\ufeff<?xml version="1.0"?>\r\n${suite(THREE)}\r\n`,
    Buffer.from(`\ufeff${suite(THREE)}`, 'utf16le'),
    Buffer.from(`<?xml version="1.0" encoding="ISO-8859-1"?>${suite(THREE)}`, 'latin1'),
    suite(THREE, `${local}.000`),
    suite(THREE, '2027-01-02T10:00:10.000'),
    suite(THREE, '2027-01-02T08:00:10.000-02:00'),
    suite(THREE.replace('<error', `<error message="\u001b[31m${'x'.repeat(100_000)}"`)),
  ]) {
    const { tests, warnings } = read([['a.xml', content]])
    const span = { from: START + 10_985, to: START + 12_016 }
    t.match([tests[0], warnings], [{ name: 'é', result: 'failed', span }, []])
  }
})

t.test('tests whose own times overlap get the time of their suite', async (t) => {
  const at = (second: string) => `<testcase timestamp="2027-01-02T10:00:${second}Z" time="1"/>`
  const { tests } = read([['a.xml', suite(['10.000', '10.500', '12.000'].map(at).join(''))]])
  t.match(
    tests.map(({ span, caveat }) => `${Math.round((span.to - span.from) / 1_000)} s, ${caveat}`),
    [/^3 s, .*overlap/, /^3 s, .*overlap/, '1 s, undefined'],
  )
})

t.test('a failed hook that is listed last gets the time of its suite', async (t) => {
  for (const [hook, time] of [
    ['paying', 0.5],
    ['a.test.js', 0.5],
    ['Test execution failure', 0],
  ]) {
    const cases = `<testcase classname="a.test.js" name="paying > by card" time="0"><skipped/></testcase>
      <testcase classname="a.test.js" name="ships" time="2.5"/>
      <testcase classname="a.test.js" name="${hook}" time="${time}"><failure/></testcase>`
    t.equal(read([['a.xml', suite(cases)]]).tests[0]?.span.from, START + 9_985)
  }
})

t.test('a todo that fails is no failed test', async (t) => {
  const todo = suite('<testcase><skipped type="todo"/><failure/></testcase>')
  t.equal(read([['a.xml', todo]]).tests[0]?.result, 'skipped')
})

t.test('a pattern passes through hidden folders and parentheses', async (t) => {
  t.equal(read([['a (b)/.out/1.xml', suite(THREE)]], ['a (b)/*/*.xml']).tests.length, 3)
})

t.test('a search ends among folders that all link to each other', async (t) => {
  const folders = Array.from({ length: 10 }, () => mkdtempSync(join(scratch, 'linked')))
  for (const from of folders) {
    writeFileSync(join(from, 'a.xml'), suite(THREE))
    for (const [at, to] of folders.entries()) symlinkSync(to, join(from, `${at}`), 'junction')
  }
  const warnings: string[] = []
  t.equal(readTests(folders.slice(0, 1), 0, (it) => warnings.push(it)).length, 30)
  t.match(warnings, [/has not followed every link/])
})

t.test('files, folders and patterns name each file once', async (t) => {
  const files = ['a/reports/1.xml', 'b/reports/2.xml', 'b/[x].xml', 'b/reports/2.txt']
  const countOf = (...words: string[]) =>
    read(
      files.map((name) => [name, suite(THREE)]),
      words,
    ).tests.length / 3
  t.same(
    [
      countOf('b'),
      countOf('**/reports/*.xml'),
      countOf('*/reports'),
      countOf('b/[x].xml', 'b', 'a'),
    ],
    [2, 2, 2, 3],
  )
})

t.test('each file that is left out is named, and the others count', async (t) => {
  const { tests, warnings } = read(
    [
      ['cut.xml', suite(THREE).slice(0, -20)],
      ['empty.xml', ''],
      ['good.xml', suite(THREE)],
      ['old.xml', suite(THREE), START - 1_000],
      ['pom.xml', '<project/>'],
      ['twice.xml', suite(THREE).repeat(2)],
    ],
    ['none.xml', ''],
  )
  t.equal(tests.length, 3)
  t.match(warnings, [
    /found no XML file at .*none.xml/,
    /cut.xml: line 1 is not valid XML/,
    /empty.xml: it is empty/,
    /old.xml: an earlier run wrote it/,
    /pom.xml: it is not JUnit XML/,
    /twice.xml: line 1 begins a second document/,
  ])
})
