// `produce` and `consume` with input as people give it, and as kcat and Kafka's tools spell it.

import { PassThrough, Readable } from 'node:stream'
import { Cluster } from '@actorlog/cluster-api'
import { offsetRange, offsetRanges } from '@actorlog/operations/records'
import t from 'tap'
import { runAttended, runCommand } from './testing/command-in-process.ts'

const cluster = await Cluster.start({ port: 'auto' })
t.teardown(() => cluster.close())
const at = ['-b', cluster.bootstrapServers]
const run = (...words: string[]) => runCommand(...words, ...at)
const never = new AbortController().signal

let topics = 0
async function newTopic(config = {}) {
  const name = `t${topics++}`
  await cluster.admin.createTopics({ name, partitions: 1, config })
  return name
}

function produce(topic: string, input: string | Buffer, ...words: string[]) {
  const stdin = Readable.from([Buffer.from(input)])
  return runAttended({ stdin, interrupted: never }, ['produce', topic, ...words, ...at])
}

async function stored(topic: string) {
  const { json } = await run('consume', topic, '-e', '--json')
  return (json() as Record<string, unknown>[]).map(({ topic: _, ...rest }) => rest)
}

async function pairs(input: string | Buffer, ...words: string[]) {
  const topic = await newTopic()
  t.match(await produce(topic, input, ...words), { code: 0 })
  return (await stored(topic)).map(({ key, value }) => [key, value])
}

t.test('lines end as in the console producer; a delimiter keeps exact bytes', async (t) => {
  t.strictSame(await pairs('\ufeffa:one\r\nb:\r\n \r\n:c\r\r', '-K', ':', '-Z'), [
    ['a', 'one'],
    ['b', null],
    [null, 'c'],
  ])
  t.strictSame(await pairs('\ufeffa\r\n', '-D', '\\n'), [[null, '\ufeffa\r']])
  const binary = Buffer.from('k\xffv\x1e', 'latin1')
  t.strictSame(await pairs(binary, '-K', '\\xff', '-D', '\\x1e'), [['k', 'v']])
  t.match(await produce('x', 'a b\n', '-f', '%k %v %h\\n'), {
    code: 2,
    stderr: /invalid input format/,
  })
})

t.test('input without a byte order mark is stored as it is', async (t) => {
  const wide = Buffer.from('ABCD', 'utf16le')
  t.strictSame(await pairs(wide), [[null, 'A\0B\0C\0D\0']])
  t.strictSame(await pairs(Buffer.from(wide).swap16(), '-K', 'B'), [['\0A\0', '\0C\0D']])
  t.strictSame(await pairs(Buffer.from('\ufeffgröße\r\n', 'utf16le')), [[null, 'größe']])
})

t.test('a key, value or header that is JSON is stored with its own digits and order', async (t) => {
  const topic = await newTopic()
  const input = [
    '{"key": 7, "value": {"b": 1.0, "2": [12345678901234567890, "a, \\u0026 }"], "b": null}}',
    '{"value":false,"headers":{"z":"web","1":2.50,"z":null,"__proto__":{"base64":"/w=="}}}',
    '{"value":{"base64":"x","n":1},"headers":[{"key":"a","value":[1]}]}',
    '{\n  "payload": [\n    {}\n  ],\n  "headers": ["a", true]\n}',
  ]
  t.match(await produce(topic, input.join('\n'), '--ndjson'), { code: 0, stderr: /^$/ })
  const header = (key: string, value: unknown) => ({ key, value })
  t.strictSame(
    (await stored(topic)).map(({ key, value, headers }) => [key, value, headers]),
    [
      ['7', '{"b":1.0,"2":[12345678901234567890,"a, \\u0026 }"],"b":null}', undefined],
      [
        null,
        'false',
        [
          header('z', 'web'),
          header('1', '2.50'),
          header('z', null),
          header('__proto__', { base64: '/w==' }),
        ],
      ],
      [null, '{"base64":"x","n":1}', [header('a', '[1]')]],
      [null, '[{}]', [header('a', 'true')]],
    ],
  )
})

t.test('flags that would drop or change a part of the input are refused', async (t) => {
  const topic = await newTopic()
  for (const [input, words, stderr] of [
    ['{"value":"v"}', ['--ndjson', '-K', ':'], /--ndjson cannot be combined with -f, -D or -K/],
    ['a:b\n', ['-f', '%v\\n', '-K', ':'], /-f cannot be combined with -D or -K/],
    ['a:b\n', ['-k', 'c', '-K', ':'], /-k would replace the keys/],
    ['a\n', ['-k', '\ufffd'], /-k and -H take UTF-8/],
    ['a\n', ['-H', 'h=\ufffd'], /-k and -H take UTF-8/],
    ['', ['--whole'], /the input is empty/],
  ] as const)
    t.match(await produce(topic, input, ...words), { code: 2, stderr }, words.join(' '))
  t.same(await stored(topic), [])
})

t.test('records survive all JSON forms unchanged', async (t) => {
  const anyTime = { 'message.timestamp.after.max.ms': '9223372036854775807', 'retention.ms': '-1' }
  const from = await newTopic(anyTime)
  await using producer = cluster.producer()
  const binary = new Uint8Array([0xff, 0, 0x0d])
  const headers = [
    ['h', binary],
    ['h', null],
    ['é', ''],
  ] as const
  await producer.sendAll(from, [
    { key: binary, value: '{"id":12345678901234567890}', headers, timestamp: 5 },
    { key: '', value: null, timestamp: 8e15 },
    { key: null, value: '\ufeff\u009b\r\n' },
  ])
  for (const form of [['-J'], ['--json'], []]) {
    const to = await newTopic(anyTime)
    const { stdout } = await run('consume', from, '-e', ...form)
    t.notMatch(stdout, '\u009b')
    t.match(await produce(to, stdout, '--ndjson'), { code: 0, stderr: /^$/ })
    t.strictSame(await stored(to), await stored(from), form.join())
  }
  const { stdout } = await run('consume', from, '-e', '--json')
  t.match(await produce(await newTopic(), stdout), { code: 0, stderr: /--ndjson reads it/ })
})

t.test('records are reported in order, up to a bad line, which is named', async (t) => {
  const lines = Array.from({ length: 2_500 }, (_, at) => `{"value":"${at}"}\n`).join('')
  const input = `${lines}{\n  "value": "indented"\n}\nbad\n{"value":"late"}\n`
  const { code, stderr, json } = await produce(await newTopic(), input, '--ndjson', '--json')
  t.equal(code, 2)
  t.match(stderr, /line 2504: not a JSON object.*2,?501 records written/s)
  t.equal(
    (json() as { offset: number }[]).map(({ offset }) => offset).join(),
    Array.from({ length: 2_501 }, (_, at) => at).join(),
  )
})

t.test("kcat's envelope is read with its raw bytes, and written with its fields", async (t) => {
  const topic = await newTopic({ 'message.timestamp.type': 'LogAppendTime' })
  const line =
    '{"topic":"t","partition":0,"offset":4,"tstype":"create","ts":17,"broker":1,' +
    '"headers":["h","1","nul",null],"key":"c","payload":"\xff\xfe\\u0001\xc3\xa9"}\n'
  await produce(topic, Buffer.from(line, 'latin1'), '--ndjson', '-H', 'url=http://x')
  const [printed] = (await run('consume', '--topic', topic, '-c', '1', '-J')).json()
  t.same(Object.keys(printed as object), Object.keys(JSON.parse(line)))
  t.match(printed, {
    tstype: 'logappend',
    broker: 1,
    headers: ['h', '1', 'nul', null, 'url', 'http://x'],
    payload: { base64: '//4Bw6k=' },
  })
  const { stdout } = await run('consume', topic, '-e', '-f', '%S\\x7c%R|%h')
  t.equal(stdout, '5|\0\0\0\x05|h=1,nul=NULL,url=http://x')
})

t.test('a line that is no record is refused, and never becomes a tombstone', async (t) => {
  const topic = await newTopic()
  const cases: [string, RegExp][] = [
    ['{"id":1,"total":9.5}', /no "value", but "id", "total"/],
    ['{"key":"k","Value":"v"}', /no "value", but "Value"/],
    ['{"topic":"t","timestamp":1,"partition":0,"offset":7}', /no "value"/],
    ['{"key":"k"}', /no "value".*"value":null/s],
    ['{"value":"v","Key":"k"}', /a record has no field "Key"/],
    ['{"value":{"base64":"not base64!"}}', /value has a "base64" that is not Base64/],
    ['{"key":42,"value":"v","offset":0}', /key is a number.*without --key-format/s],
    ['{"value":"\\ud800"}', /half a surrogate pair/],
    ['{"value":"\xe9"}', /line 1 is not UTF-8/],
    ['{"value":"v","headers":[null]}', /a header must be/],
    ['{"value":"v","headers":[{"key":"h","value":"1","type":"int"}]}', /a header must be/],
    ['{"value":"v","timestamp":5,"ts":6}', /both "timestamp" and "ts"/],
    ['{"payload":{"a":1},"value_schema_id":1}', /value was decoded: pass --schema/],
    ['{"payload":null,"payload_error":"x"}', /no field "payload_error"/],
    [
      '{"value":"v","timestamp":1798223043699000000}',
      /timestamp looks like microseconds or nanoseconds/,
    ],
  ]
  for (const [line, stderr] of cases) {
    t.match(
      await produce(topic, Buffer.from(line, 'latin1'), '--ndjson'),
      { code: 2, stderr },
      line,
    )
  }
  t.same(await stored(topic), [])
})

t.test('the end of the input ends the wait of linger.ms', async (t) => {
  const topic = await newTopic()
  t.match(await produce(topic, 'a\n', '-X', 'linger.ms=600000'), { code: 0 })
  t.equal((await stored(topic)).length, 1)
})

t.test('a refused record is reported with its line, and with what was written', async (t) => {
  const topic = await newTopic()
  t.match(await produce(topic, `a\nb\n${'x'.repeat(2_000_000)}\n`, '-q'), {
    code: 1,
    stderr: /MESSAGE_TOO_LARGE[\s\S]*first at line 3; 2 records written, 1 record refused/,
  })
})

t.test('if a refused record ends the reading, the last line that was sent is named', async (t) => {
  const topic = await newTopic()
  const { stderr } = await produce(topic, `${'x'.repeat(2_000_000)}\n${'a\n'.repeat(5000)}`, '-q')
  const [, written, last] =
    /([\d,]+) records? written.*nothing after line (\d+)/s.exec(stderr) ?? []
  t.ok(Number(last) < 5000, stderr)
  t.equal(Number(written?.replace(',', '')), Number(last) - 1)
  t.equal((await stored(topic)).length, Number(last) - 1)
})

t.test('produce ends at --timeout and at Ctrl-C, and says what it had done', async (t) => {
  const topic = await newTopic()
  const words = ['produce', topic, '-q', ...at]
  t.match(
    await runAttended({ stdin: new PassThrough(), interrupted: never }, [
      ...words,
      '--timeout',
      '1s',
    ]),
    {
      code: 3,
      stderr: /timed out after 1000 ms: 0 records written; the rest of the input was not sent/,
    },
  )
  const stdin = new PassThrough()
  const interrupt = new AbortController()
  for (let chunk = 0; chunk < 200; chunk++) stdin.write('x\n'.repeat(10_000))
  const produced = runAttended({ stdin, interrupted: interrupt.signal }, words)
  await run('consume', topic, '-n', '1')
  interrupt.abort()
  const { code, stderr } = await produced
  const count = /interrupted: ([\d,]+) records? written; the rest/.exec(stderr)?.[1] ?? ''
  t.equal(code, 130)
  t.equal((await stored(topic)).length, Number(count.replaceAll(',', '')))
})

t.test('offsets outside the log, and ranges', async (t) => {
  const topic = await newTopic()
  await produce(topic, '0\n1\n2\n3\n4\n')
  await run('topic', 'trim', topic, '-p', '0', '--before', '2', '-y')
  const read = (...words: string[]) => run('consume', topic, '-f', '%v', ...words)
  t.match(await read('-o', '0', '-e'), { code: 0, stdout: /^234$/, stderr: /offset 0 was deleted/ })
  t.match(await read('-o', '9', '-e'), { code: 0, stdout: /^$/, stderr: /9 does not exist yet/ })
  t.equal((await read('-o', '3:4')).stdout, '3')
  t.equal((await read('-o', ':end', '--timeout', '1000h')).stdout, '234')
  t.equal((await read('-o', 'earliest', '-e', '--timeout', '4.1m')).stdout, '234')
  t.equal((await read('-g', 'g', '--from-beginning', '--max-messages', '3')).stdout, '234')
})

t.test('times as kcat, rpk and `date` give them', (t) => {
  t.same(offsetRanges(['e@2000', 's@1000'], 0), {
    from: { kind: 'time', timestamp: 1000 },
    untilTimestamp: 2000,
  })
  t.same(offsetRange('@1795212345:end', 0), {
    from: { kind: 'time', timestamp: 1_795_212_345_000 },
    untilOffset: 'end',
  })
  t.same(offsetRange('@2026-02-01:2026-02-02', 0), {
    from: { kind: 'time', timestamp: Date.UTC(2026, 1, 1) },
    untilTimestamp: Date.UTC(2026, 1, 2),
  })
  t.throws(() => offsetRange('@2026-02-30', 0), { message: /invalid offset/ })
  t.end()
})
