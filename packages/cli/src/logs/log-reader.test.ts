// A followed log gives each line once, whatever a new start does to the file.
import { appendFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { logFile, runFolder } from '@actorlog/user-io/state-folder'
import t from 'tap'
import { logCopy } from './log-copy.ts'
import { LogReader } from './log-reader.ts'

function linesOf(reader: LogReader): string[] {
  const all: string[] = []
  for (let lines = reader.read(); lines !== undefined; lines = reader.read()) all.push(...lines)
  return all
}

t.test('lines are whole, also where a write ends inside a character', async (t) => {
  const path = join(t.testdir(), 'a.log')
  const reader = new LogReader(path)
  t.same(linesOf(reader), [], 'the file may come later')
  const bytes = Buffer.from('one\n➜ two\nthree')
  writeFileSync(path, bytes.subarray(0, 5))
  t.same(linesOf(reader), ['one'])
  appendFileSync(path, bytes.subarray(5))
  t.same(linesOf(reader), ['➜ two'])
  t.same(reader.rest(), ['three'])
})

t.test('a file that was emptied or replaced is read from its start', async (t) => {
  const path = join(t.testdir(), 'a.log')
  const reader = new LogReader(path)
  for (const lines of [['first start'], ['short'], ['equal'], ['a longer one', 'than before']]) {
    writeFileSync(path, `${lines.join('\n')}\n`)
    t.same(linesOf(reader), lines)
  }
  rmSync(path)
  t.same(linesOf(reader), [])
  writeFileSync(path, 'new\n')
  t.same(linesOf(reader), ['new'])
})

t.test('the tail has that many lines', async (t) => {
  const path = join(t.testdir(), 'a.log')
  const lines = Array.from({ length: 20_000 }, (_, n) => `line ${n}`)
  for (const end of ['\n', '']) {
    writeFileSync(path, lines.join('\n') + end)
    for (const count of [0, 1, 2, 15_000, 20_000, 20_001]) {
      const reader = new LogReader(path)
      reader.seekTail(count)
      const wanted = count === 0 ? [] : lines.slice(-count)
      t.equal([...linesOf(reader), ...reader.rest()].join(), wanted.join(), `${count}`)
    }
  }
})

t.test(
  "the copy of a terminal's lines has a bound, and its failure is only a warning",
  async (t) => {
    const env = { ACTORLOG_HOME: t.testdir() }
    const warnings: string[] = []
    const { stdout } = logCopy({ env } as never, 'shop', (it) => warnings.push(it), 10)
    t.match(warnings, [/will miss lines/])
    mkdirSync(runFolder(env))
    for (const line of ['123456\n', '789012\n', 'next\n']) stdout.write(line)
    t.equal(
      readFileSync(logFile(env, 'shop'), 'utf8'),
      'the log had 14 bytes, and was emptied\nnext\n',
    )
  },
)
