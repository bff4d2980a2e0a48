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
import { WITH_LINKS } from '@actorlog/assert/wine-limits'
import t from 'tap'
import { readTests } from './read-tests.ts'

interface Run {
  startedAt: number
  truth: string[]
  files: Record<string, { writtenAt: number; lines: string[] }>
}

const FIXTURES = new URL('../../src/junit/fixtures/', import.meta.url)
const START = Date.parse('2027-01-02T10:00:00Z')
const END = START + 60_000
const scratch = mkdtempSync(join(tmpdir(), 'actorlog-'))
t.teardown(() => rmSync(scratch, { recursive: true }))

function read(files: [string, string | Buffer, number?][], words = [''], startedAt = START) {
  const folder = mkdtempSync(join(scratch, 'run'))
  for (const [name, content, writtenAt = END] of files) {
    const path = join(folder, name)
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, content)
    utimesSync(path, new Date(writtenAt), new Date(writtenAt))
  }
  const warnings: string[] = []
  const run = { from: startedAt, to: Math.max(...files.map((it) => it[2] ?? END)) }
  const paths = words.map((word) => join(folder, word))
  return { tests: readTests(paths, run, (it) => warnings.push(it)), warnings }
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

t.test("only jest-junit narrows a span, to the time of the test's file", async (t) => {
  for (const [title, run] of runs) {
    const [{ span, caveat } = { span: { from: 0, to: 0 } }] = testsOf(run)
    if (title.startsWith('jest')) t.match(caveat, /only the time of its file/, title)
    else {
      const to = Math.max(...Object.values(run.files).map((it) => it.writtenAt))
      t.same(span, { from: run.startedAt, to }, title)
      t.match(caveat, /does not say when/, title)
    }
  }
})

const suite = (inner: string, timestamp = '2027-01-02T10:00:10.000Z') =>
  `<testsuite timestamp="${timestamp}" time="3">${inner}</testsuite>`
const THREE =
  '<testcase name="a" time="1"/><testcase name="é" time="1"><error/></testcase><testcase name="c" time="1"/>'

const ofJest = (inner: string, timestamp = '2027-01-02T10:00:10') =>
  `<testsuites name="jest tests">${suite(inner, timestamp)}</testsuites>`

t.test('ordinary variants of a file give the same span', async (t) => {
  const long = 'x'.repeat(200_000)
  for (const content of [
    ofJest(THREE),
    `\ufeff<?xml version="1.0"?>\r\n${ofJest(THREE)}\r\n`,
    Buffer.from(`\ufeff${ofJest(THREE)}`, 'utf16le'),
    Buffer.from(`<?xml version="1.0" encoding="ISO-8859-1"?>${ofJest(THREE)}`, 'latin1'),
    ofJest(THREE.replace('<error', `<error message="\u001b[31m${long}"`)),
    ofJest(`<!--${long}--><system-out>${long}<![CDATA[${long}]]></system-out>${THREE}`),
  ]) {
    const { tests, warnings } = read([['a.xml', content]])
    const span = { from: START + 10_000, to: START + 14_000 }
    t.match([tests[0], warnings], [{ name: 'é', result: 'failed', span }, []])
  }
})

t.test('a stamp that may be an end, or that does not fit, gives the whole run', async (t) => {
  const failed = '<testcase time="1" timestamp="2027-01-02T10:00:10.000Z"><failure/></testcase>'
  for (const content of [
    `<testsuites>${suite(THREE, '2027-01-02T10:00:10Z')}</testsuites>`,
    `<testsuites>${suite(THREE, '2027-01-02T10:00:10')}</testsuites>`,
    suite(failed),
    ofJest(THREE, '1970-01-01T00:00:00'),
    ofJest(THREE, '2027-01-02T10:00:59'),
    ofJest(THREE, '2027-13-45T10:00:10'),
    ofJest(THREE, '2027-01-02T10:00:10Z'),
  ])
    t.same(read([['a.xml', content]]).tests[0]?.span, { from: START, to: END }, content)
})

t.test('a limit ends the reading of a file, before its broken end is reached', async (t) => {
  const attributes = Array.from({ length: 10_000 }, (_, n) => `a${n}=""`).join(' ')
  const { tests, warnings } = read([
    ['attributes.xml', `<testsuite ${attributes} <`],
    ['deep.xml', `${'<testsuite>'.repeat(101)}<<`],
    ['good.xml', suite(THREE)],
    ['tests.xml', `<testsuite>${'<testcase/>'.repeat(99_998)}<<`],
    ['value.xml', `<testsuite name="${'x'.repeat(4_100_000)}<<`],
  ])
  t.equal(tests.length, 3)
  t.match(warnings, [
    /attributes.xml: an element has more than 1,000 attributes/,
    /deep.xml: it has more than 100 levels/,
    /tests.xml: the limit is 100,000 tests/,
    /value.xml: a value has more than 4,000,000 characters/,
  ])
})

t.test('a todo that fails is no failed test', async (t) => {
  const todo = suite('<testcase><skipped type="todo"/><failure/></testcase>')
  t.equal(read([['a.xml', todo]]).tests[0]?.result, 'skipped')
})

t.test('a pattern passes through hidden folders and parentheses', async (t) => {
  t.equal(read([['a (b)/.out/1.xml', suite(THREE)]], ['a (b)/*/*.xml']).tests.length, 3)
})

t.test('a search ends among folders that all link to each other', WITH_LINKS, async (t) => {
  const folders = Array.from({ length: 10 }, () => mkdtempSync(join(scratch, 'linked')))
  for (const from of folders) {
    writeFileSync(join(from, 'a.xml'), suite(THREE))
    for (const [at, to] of folders.entries()) symlinkSync(to, join(from, `${at}`), 'junction')
  }
  const warnings: string[] = []
  t.equal(readTests(folders.slice(0, 1), { from: 0, to: 1 }, (it) => warnings.push(it)).length, 30)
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
      ['declaration.xml', '<?xml version="1.0"?>\n'],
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
    /declaration.xml: it is empty/,
    /empty.xml: line 1 is not valid XML \(Empty document/,
    /old.xml: an earlier run wrote it/,
    /pom.xml: it is not JUnit XML/,
    /twice.xml: line 1 is not valid XML \(More than one root tag/,
  ])
})
