// The dump against Apache Kafka's own tool: fixtures/dump holds what version 4.3.1 printed of the data directories in
// packages/storage/fixtures. Each text names its files; the name of the text is the option.

import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import t from 'tap'
import { runCommand } from '../testing/command-in-process.ts'

const golden = fileURLToPath(new URL('../../fixtures/dump/', import.meta.url))
const samples = fileURLToPath(new URL('../../../storage/fixtures/', import.meta.url))
const folder = mkdtempSync(join(tmpdir(), 'actorlog-dump-')) + sep
t.teardown(() => rmSync(folder, { recursive: true }))
for (const sample of ['one-node-clean', 'one-node-killed', 'transactional-compacted']) {
  execFileSync('tar', ['-xzf', join(samples, `${sample}.tar.gz`), '-C', folder])
}

/** Runs the command; the folder's own path is cut out of what it says, and the rest of a path gets slashes. */
async function dumpLog(...words: readonly string[]) {
  const { code, stdout, stderr } = await runCommand('dump-log', ...words)
  const inJson = JSON.stringify(folder).slice(1, -1)
  const said = (text: string): string =>
    text
      .replaceAll(inJson, folder)
      .split(folder)
      .map((part, index) =>
        index === 0 ? part : part.replace(/^[^\s"]+/, (path) => path.replace(/\\+/g, '/')),
      )
      .join('')
  return { code, stdout: said(stdout), stderr: said(stderr) }
}

for (const [name, ...options] of [
  ['batches'],
  ['indexes'],
  ['records', '--print-data-log'],
  ['offsets', '--offsets'],
  ['transaction-log', '--transaction-log-decoder'],
  ['share-group-state', '--share-group-state'],
  ['cluster-metadata', '--cluster-metadata'],
] as const) {
  t.test(`${name}: what Apache Kafka's dump says, line by line`, async (t) => {
    const text = readFileSync(join(golden, `${name}.txt`), 'utf8')
    const files = [...text.matchAll(/^Dumping (.+)$/gm)].map(([, file]) => join(folder, file ?? ''))
    t.ok(files.length > 0)
    const { code, stdout } = await dumpLog(...files, ...options)
    t.equal(code, 0)
    const lines = stdout.split('\n')
    const wanted = text.split('\n')
    const at = wanted.findIndex((line, index) => line !== lines[index])
    t.equal(lines[at], wanted[at], `line ${at + 1}`)
    t.equal(lines.length, wanted.length)
  })
}

t.test('every directory that Kafka wrote is in order, cleanly stopped or killed', async (t) => {
  const { code, stdout, stderr } = await dumpLog(folder, '--verify')
  t.equal(stdout, '')
  t.match(stderr, /files: no damage found\n$/)
  t.equal(code, 0)
})

t.test('damage is found, and is exit code 7', async (t) => {
  const log = join(folder, 'one-node-clean/segs-0/00000000000000000000.log')
  const whole = readFileSync(log)
  t.teardown(() => writeFileSync(log, whole))
  const flipped = Buffer.from(whole)
  flipped[100] = (whole[100] as number) ^ 1
  writeFileSync(log, flipped)
  const bad = await dumpLog(log, '--verify')
  t.equal(bad.code, 7)
  t.match(bad.stdout, /the batch at 0 has a wrong checksum/)
  t.match((await dumpLog(log)).stdout, / position: 0 .* isvalid: false\n/)

  writeFileSync(log, whole.subarray(0, -10))
  const cut = await dumpLog(join(folder, 'one-node-clean/segs-0'), '--verify', '--json')
  t.equal(cut.code, 7)
  const findings = cut.stdout.trim().split('\n')
  t.match(JSON.parse(findings[0] ?? ''), { type: 'finding', finding: /truncated batch at \d+/ })

  t.match(
    findings[1],
    /"finding":"Indexed offset: 175, found log offset: -1"/,
    'and the index knows',
  )

  writeFileSync(log, Buffer.alloc(200))
  const zeros = await dumpLog(log)
  t.match(zeros.stderr, /no valid batch at 0 \(length\)/)
  t.match(zeros.stdout, /Found 200 invalid bytes at the end of 00000000000000000000.log/)
  t.equal(zeros.code, 0, 'as Kafka: who dumps wants to see, not to be told off')
})

t.test('an index that points to before its log is damaged, and shown to its end', async (t) => {
  const index = join(folder, 'one-node-clean/segs-0/00000000000000000000.index')
  const whole = readFileSync(index)
  t.teardown(() => writeFileSync(index, whole))
  const bytes = Buffer.alloc(16)
  bytes.writeInt32BE(5, 0)
  bytes.writeInt32BE(-7, 4)
  bytes.writeInt32BE(6, 8)
  writeFileSync(index, bytes)
  const { stdout, stderr } = await dumpLog(index)
  t.match(stdout, /offset: 5 position: -7\noffset: 6 position: 0\n/)
  t.match(stderr, /Index offset: 5, log offset: -1/)
})

t.test('a folder is all its files, and topics are known by their names', async (t) => {
  const { stdout } = await dumpLog(join(folder, 'one-node-clean'), '--print-data-log', '--json')
  const said = stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))
  const files = said.filter(({ type }) => type === 'file').map(({ path }) => path)
  t.ok(files.includes('one-node-clean/meta.properties'))
  t.ok(files.includes('one-node-clean/segs-0/leader-epoch-checkpoint'))
  const records = said.filter(({ type }) => type === 'record')
  t.ok(records.some(({ key }) => key?.type === '1' && key.data.group === 'g-classic'))
  t.ok(records.some(({ value }) => value?.type === 'TOPIC_RECORD' && value.data.name === 'segs'))
  t.ok(said.some((entry) => entry.topic === 'segs' && entry.offset === 500))
  t.ok(
    said.some((entry) => entry.epoch === 0 && entry.startOffset === 7),
    'epochs of delrec-0',
  )
})

t.test('what was not written as it must be', async (t) => {
  t.equal((await dumpLog()).code, 2)
  const gone = await dumpLog(join(folder, 'nowhere.log'))
  t.equal(gone.code, 9)
  t.match(gone.stderr, /nowhere.log does not exist/)
})
