// The files and spellings of Apache Kafka's tools, and commands that are cut short.

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import { Cluster } from '@actorlog/cluster-api'
import t from 'tap'
import { runAttended, runCommand } from './testing/command-in-process.ts'

const cluster = await Cluster.start({ brokers: 3, port: 'auto' })
t.teardown(() => cluster.close())
const at = ['-b', cluster.bootstrapServers]
const run = (...words: string[]) => runCommand(...words, ...at)
const folder = t.testdir()
let files = 0

function file(content: unknown) {
  const path = join(folder, String(files++))
  const text = typeof content === 'string' ? content : JSON.stringify(content, null, 2)
  writeFileSync(path, Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le'))
  return path
}

await cluster.admin.createTopics({ name: 't', assignment: [[1], [2]] })
const producer = cluster.producer()
for (const partition of [0, 1])
  await producer.sendAll('t', Array(10).fill({ value: 'v', partition }))
const t0 = { topic: 't', partition: 0 }

t.test('reassignment JSON is read and written', async (t) => {
  const plan = (content: unknown, ...words: string[]) =>
    run('partition', 'reassign', '-d', '--plan', file(content), ...words)
  const kafkas = { version: 1, partitions: [{ ...t0, replicas: [2, 1], log_dirs: ['any', 'any'] }] }
  const ours = { ...t0, from: [1], to: [2, 1] }
  for (const form of [kafkas, { partitions: [{ ...t0, replicas: [2, 1] }] }, ours, [ours]]) {
    t.same((await plan(form, '--json')).json(), [ours])
  }
  t.same((await plan(`${JSON.stringify(ours)}\n\n`, '--kafka-format')).json(), [kafkas])
  const toMove = { topics: [{ topic: 't' }], version: 1 }
  t.match((await plan(toMove, '--broker-list', '3', '--json')).json(), [{ to: [3] }, { to: [3] }])
  const one = (fields: object) => ({ partitions: [{ ...t0, replicas: [1], ...fields }] })
  const refused: [unknown, RegExp][] = [
    [{ ...kafkas, version: 2 }, /only "version":1/],
    [one({ replicas: [1, 1] }), /t:0 has a broker twice/],
    [one({ replicas: ['1'] }), /t:0 needs "replicas"/],
    [one({ partition: 7 }), /partition t:7 does not exist/],
    [one({ log_dirs: [] }), /one path, or "any"/],
    [one({ log_dirs: ['/nowhere'] }), /broker 1 has no data directory \/nowhere/],
    [`Current partition replica assignment\n${JSON.stringify(kafkas)}`, /whole output/],
  ]
  for (const [form, stderr] of refused) t.match(await plan(form), { code: 2, stderr })
})

t.test('election and delete-records JSON', async (t) => {
  const elected = await run(
    ...['partition', 'elect', '--election-type', 'PREFERRED', '--json'],
    ...['--path-to-json-file', file({ partitions: [t0] })],
  )
  t.same(elected.json(), [{ partition: 't:0', status: 'LEADS ALREADY' }])
  const trim = (...partitions: object[]) =>
    run('topic', 'trim', '-y', '--offset-json-file', file({ version: 1, partitions }))
  t.match(await trim(t0), { code: 2, stderr: /t:0 needs an "offset"/ })
  const { stdout } = await trim({ ...t0, offset: 3 }, { ...t0, partition: 1, offset: -1 })
  t.match(stdout, /\nt +0 +3\nt +1 +10\n$/)
})

t.test("offsets are reset with Kafka's flags and CSV", async (t) => {
  const seek = (...words: string[]) => run('group', 'seek', 'a,"g', '--export', ...words)
  const csv = async (...words: string[]) => (await seek(...words)).stdout
  t.equal(await csv('--topic', 't:0', '--to-earliest'), 't,0,3\n')
  t.equal(await csv('--topic', 't:0', '--by-duration', 'PT1H'), 't,0,3\n')
  t.equal(await csv('--topic', 't', '--to-datetime', '2999-01-01T00:00:00.000'), 't,0,10\nt,1,10\n')
  for (const [flag, value, stderr] of [
    ['--to-datetime', '1798500000000000', /microseconds or nanoseconds.*14 digits/],
    ['--to', '1798500000000000000', /microseconds or nanoseconds/],
    ['--to', '20261229', /looks like a date/],
    ['--to-offset', '9007199254740993', /from 0 to 9007199254740991/],
  ] as const)
    t.match(await seek('--topic', 't', flag, value, '--execute'), { code: 2, stderr }, value)
  t.equal(await csv('--topic', 't:0', '--to', '9999999999'), 't,0,10\n')
  t.match(await run('consume', 't', '-e', '-o', '@1798500000000000'), {
    code: 0,
    stderr: /microseconds/,
  })
  const several = file('"a,""g",t,0,5\nother,t,0,6\n')
  t.match(await seek('--from-file', several, '--execute'), { code: 0, stderr: /other than/ })
  t.equal(await csv('--to-current'), 't,0,5\n')
  t.match(await seek('--from-file', file('TOPIC;PARTITION;OFFSET\n"t";0;1\n')), {
    stdout: 't,0,3\n',
    stderr: /t-0: offset 1 is outside the log; the nearest is 3/,
  })
  t.match(await seek('--from-file', file('t,1,7\nt,0,1,500')), {
    code: 2,
    stderr: /number of fields/,
  })
  t.match(await seek('--from-file', file('t,0,1.5')), { code: 2, stderr: /line 1 is not topic/ })
})

t.test('long commands end at --timeout, and say how far they got', async (t) => {
  const bench = ['bench', 'produce', 't', '--duration', '1h', '--throughput', '100']
  t.match(await run(...bench, '--timeout', '1s'), {
    code: 3,
    stdout: /records/,
    stderr: /timed out after 1000 ms: the figures are of \d+ record/,
  })
  await using _ = await cluster.chaos.kill(3)
  t.match(await run('partition', 'reassign', 't:0=3'), { code: 0 })
  t.match(await run('partition', 'reassign', '--wait', '--timeout', '1s'), {
    code: 3,
    stderr: /timed out after 1000 ms: 1 move still in progress/,
  })
  const other = file({ partitions: [{ ...t0, partition: 1, replicas: [1] }] })
  const left = await run('partition', 'reassign', '--cancel', '--plan', other, '--json')
  t.match(left.json(), [t0], 'only the moves of the plan are cancelled')
})

t.test('Ctrl-C ends a command wherever it waits', async (t) => {
  const stdin = Object.assign(new PassThrough(), { isTTY: true })
  const cases: [string[], RegExp][] = [
    [['topic', 'delete', 't', ...at], /interrupted: nothing was deleted/],
    [['wait', 'ready'], /interrupted: no cluster is running/],
    [['topic', 'list', ...at], /interrupted: not connected yet/],
  ]
  for (const [words, stderr] of cases) {
    const interrupt = new AbortController()
    const running = runAttended({ stdin, interrupted: interrupt.signal }, words)
    interrupt.abort()
    t.match(await running, { code: 130, stderr }, words.join(' '))
  }
})
