// Records as text and back: lines of JSON, formats, offsets, input.

import { Readable } from 'node:stream'
import { RecordHeaders } from '@actorlog/client'
import {
  fromJson,
  kcatFields,
  kcatLine,
  offsetRange,
  offsetRanges,
  parseRecordLine,
  type RawConsumedRecord,
  recordFields,
  recordFilter,
  toJson,
} from '@actorlog/operations/records'
import { jsonLine } from '@actorlog/user-io/text'
import * as fc from 'fast-check'
import t from 'tap'
import { inputRecords } from './records/input-records.ts'
import { recordFormat } from './records/record-format.ts'

const bytes = (text: string) => new TextEncoder().encode(text)

function record(fields: Partial<RawConsumedRecord> = {}): RawConsumedRecord {
  return {
    topic: 'orders',
    partition: 4,
    offset: 7n,
    timestamp: new Date(1_795_212_345_678),
    key: bytes('cart-1'),
    value: bytes('{"id":1}'),
    headers: new RecordHeaders([
      ['trace', bytes('abc')],
      ['none', null],
    ]),
    leaderEpoch: 2,
    ...fields,
  }
}

t.test(
  'a consumed record becomes a line, and the line the same record, whatever its bytes',
  async (t) => {
    const some = fc.option(fc.uint8Array({ maxLength: 40 }))
    await fc.assert(
      fc.property(
        some,
        some,
        fc.array(fc.tuple(fc.string(), some)),
        fc.nat(),
        (key, value, headers, at) => {
          const made = record({
            key,
            value,
            headers: new RecordHeaders(headers),
            timestamp: new Date(at),
          })
          const back = parseRecordLine(jsonLine(recordFields(made, false)), 1)
          const plain = (each: Uint8Array | null) => (each === null ? null : [...each])
          t.same(plain(back.key), plain(key))
          t.same(plain(back.value), plain(value))
          t.same(
            back.headers.map(([name, its]) => [name, plain(its)]),
            headers.map(([name, its]) => [name, plain(its)]),
          )
          t.match(back, { timestamp: at, partition: 4, topic: 'orders' })
        },
      ),
      { numRuns: 200 },
    )
    t.end()
  },
)

t.test('null is kept apart from the empty text; what is not UTF-8 is base64', (t) => {
  t.equal(toJson(null), null)
  t.equal(toJson(new Uint8Array()), '')
  t.same(toJson(new Uint8Array([0xff, 0xfe])), { base64: '//4=' })
  t.same(toJson(bytes('\ufeffx')), '\ufeffx', 'a byte order mark is part of the text')
  t.equal(fromJson(7), undefined)
  t.end()
})

t.test('the forms of a record', (t) => {
  t.equal(
    jsonLine(recordFields(record(), true)),
    '{"topic":"orders","timestamp":1795212345678,"partition":4,"offset":7}\n',
  )
  t.match(recordFields(record({ headers: new RecordHeaders([]) }), false), { key: 'cart-1' })
  t.same(kcatFields(record())['headers'], ['trace', 'abc', 'none', null])
  t.equal(
    jsonLine({ offset: 2n ** 60n }),
    '{"offset":"1152921504606846976"}\n',
    'beyond 2^53: text',
  )
  t.end()
})

t.test('a timestamp in nanoseconds is printed exactly', (t) => {
  const its = record({ timestamp: new Date(Number.NaN), rawTimestamp: 1795212345678000001n })
  t.match(kcatLine(its), /"ts":1795212345678000001,/)
  t.match(jsonLine(recordFields(its, true)), /"timestamp":"1795212345678000001"/)
  t.same(recordFormat('%T')(its), ['1795212345678000001'])
  t.end()
})

t.test('a timestamp of a line is read in the unit that was meant, or refused', (t) => {
  const read = (fields: string) => {
    const warnings: string[] = []
    const { timestamp } = parseRecordLine(`{"value":"",${fields}}`, 1, (it) => warnings.push(it))
    return [timestamp, ...warnings].join(' ')
  }
  t.equal(read('"timestamp":1795212345678'), '1795212345678')
  t.equal(read('"timestamp":5'), '5')
  t.equal(read('"timestamp":"2026-01-31T10:30:00+01:00"'), '1769851800000')
  t.match(read('"timestamp":1795212345'), /^1795212345000 .*read as seconds/)
  t.match(read('"ts":"1795212345.678"'), /^1795212345678 .*read as seconds/)
  t.match(read('"timestamp":1795212345,"offset":0'), /^1795212345 .*retention may delete/)
  for (const given of ['20260131', '20260131093000'])
    t.throws(() => read(`"timestamp":${given}`), /looks like a date/)
  t.throws(() => read('"timestamp":999999999'), /looks like seconds/)
  t.equal(read('"timestamp":"1970-01-01T05:37:40.131Z"'), '20260131')
  for (const given of ['1795212345678000', '1795212345678000001'])
    t.throws(() => read(`"timestamp":${given}`), /microseconds or nanoseconds.*14 digits/)
  for (const given of ['"2026-01-31T09:30:00"', '"2026-02-30"', '-2', '1.5', 'true'])
    t.throws(() => read(`"timestamp":${given}`), /a time with its zone/, given)
  t.end()
})

t.test('--where tells a 64-bit id from its neighbours', (t) => {
  const ids = ['1234567890123456788', '1234567890123456789', '1234567890123456790']
  const records = ids.map((id) => record({ key: bytes(id), value: bytes(`{"id":${id}}`) }))
  const selected = (where: string, warn: (message: string) => void = t.fail) => {
    const filter = recordFilter({ where: where.replaceAll('ID', ids[1] ?? '') }, warn)
    return records.flatMap((it, at) => (filter?.(it) ? at : []))
  }
  for (const where of [
    'value.id == ID',
    'value.id === ID',
    'value.id === IDn',
    'value.id == "ID"',
    '[1, ID].includes(value.id)',
    'key == ID',
    'key === ID',
    'key === "ID" && value.id === ID',
    '/ID/.test(key)',
    'value.id % 2 == 1',
    'value?.id % 10 === 9 && key % 2 === 1 && "(key % 2".length === 8',
    'JSON.stringify(value).includes("ID")',
  ])
    t.same(selected(where), [1], where)
  t.same(selected('value.id > ID'), [2])
  t.same(selected('value.id !== ID'), [0, 2])
  const warnings: string[] = []
  t.same(
    selected('value.id / 2 > 1', (it) => warnings.push(it)),
    [0, 1, 2],
  )
  t.match(warnings[0], /rounds integers beyond 2\^53/)
  const value = bytes('{"used":1500000000000000000,"total":2000000000000000000,"n":4}')
  for (const [where, isRounded] of [
    ['value.used / 1000000000000000000 > 1.2', true],
    ['value.used / value.total > 0.5', true],
    ['value.total - value.total === 0', true],
    ['value.total - value.used === 500000000000000000n', false],
    ['value.total === 2e18 && value.n * 2 === 8', false],
    ['value.n / 8 === 0.5', false],
    ['value.n % 3 === 1 && 2 * value.n % 3 === 2 && value.n % 2 ** 3 === 4', false],
  ] as const) {
    let hasWarned = false
    t.ok(recordFilter({ where }, () => (hasWarned = true))?.(record({ value })), where)
    t.equal(hasWarned, isRounded, where)
  }
  t.end()
})

t.test('--where refuses a comparison of times that holds for no record', (t) => {
  for (const [where, expected] of [
    ['timestamp > "2026-12-28T00:00Z"', /is a Date.*write timestamp > new Date\(/],
    ["key && ('2026-12-28' <= timestamp)", /is a Date/],
    ['timestamp === 1798600000000', /write timestamp.getTime\(\)/],
  ] as const)
    t.throws(() => recordFilter({ where }, () => {}), expected, where)
  t.end()
})

t.test('--where and -o warn of a time that they do not read as it was meant', (t) => {
  const warnings = (work: (warn: (message: string) => void) => unknown) => {
    const said: string[] = []
    work((it) => said.push(it))
    return said.join('\n')
  }
  for (const [where, expected] of [
    ['timestamp > 1798600000', /1798600000 looks like seconds/],
    ['timestamp.getTime() < 1_798_600_000_000_000', /microseconds/],
    ['timestamp > 1798600000000 && +timestamp !== 1798600000001', /^$/],
    ['timestamp > 1798600000 * 1000 || Date.now() - timestamp < 2592000000', /^$/],
    ['value.timestamp > "2026-12-28" || timestamp > new Date("2026-12-28")', /^$/],
  ] as const)
    t.match(
      warnings((warn) => recordFilter({ where }, warn)),
      expected,
      where,
    )
  for (const [word, expected] of [
    ['@1798500000000000', /microseconds or nanoseconds.*14 digits/],
    ['@-1h:20261229', /20261229 looks like a date/],
    ['s@1798500000', /looks like seconds/],
    ['@1798500000:1798500000000', /^$/],
    ['20261229', /^$/],
  ] as const)
    t.match(
      warnings((warn) => offsetRanges([word], 0, warn)),
      expected,
      word,
    )
  t.throws(() => offsetRange('@1798500000000000000', 0), /nanoseconds/)
  t.end()
})

t.test('lines that are no record say why', (t) => {
  const refused = (line: string, message: RegExp) =>
    t.throws(() => parseRecordLine(line, 3), { code: 'USAGE', message })
  refused('x', /line 3: not a JSON object/)
  refused('[]', /not a JSON object/)
  refused('{"headers":"a=b"}', /headers must be an object, or a list/)
  refused('{"headers":[{"key":1}]}', /a header must be/)
  refused('{"partition":1.5}', /partition must be an integer/)
  refused('{"topic":1}', /topic must be a string/)
  t.end()
})

t.test('formats: rpk by letter, kcat where there is %s', (t) => {
  const printed = (format: string, of = record()) =>
    Buffer.concat(recordFormat(format)(of).map((piece) => Buffer.from(piece))).toString()
  t.equal(printed('%t-%p@%o e%e %d %k=%v\\n'), 'orders-4@7 e2 1795212345678 cart-1={"id":1}\n')
  t.equal(printed('%K %V %H %h'), '6 8 2 trace=abc,none=')
  t.equal(printed('%s %S %T'), '{"id":1} 8 1795212345678')
  t.equal(printed('%k{hex} %k{base64} %k{json}'), '636172742d31 Y2FydC0x "cart-1"')
  t.equal(printed('100%% \\t\\\\ \\q %'), '100% \t\\ \\q %')
  t.equal(printed('[%k][%v] %K', record({ key: null, value: null })), '[][] -1')
  const raw = new Uint8Array([0xff, 0])
  t.same(recordFormat('%v')(record({ value: raw })), [raw], 'bytes pass as they are')
  t.throws(() => recordFormat('%x'), { exitCode: 2, message: 'unknown format letter %x' })
  t.throws(() => recordFormat('%k{md5}'), {
    message: 'unknown encoding {md5}: use hex, base64 or json',
  })
  t.end()
})

t.test('offsets: places, numbers, times', (t) => {
  const now = Date.parse('2026-11-24T12:00:00Z')
  const at = (typed: string) => offsetRange(typed, now)
  t.same(at('start'), { from: { kind: 'start', plus: 0 } })
  t.same(at('end'), { from: { kind: 'end', minus: 0 } })
  t.same(at('47'), { from: { kind: 'offset', offset: 47n } })
  t.same(at('+2'), { from: { kind: 'start', plus: 2 } })
  t.same(at('-3'), { from: { kind: 'end', minus: 3 } })
  t.same(at('@1795212345678'), { from: { kind: 'time', timestamp: 1_795_212_345_678 } })
  t.same(at('@-1h'), { from: { kind: 'time', timestamp: now - 3_600_000 } })
  t.same(at('@2026-11-24T11:00:00Z:2026-11-24T11:30:00Z'), {
    from: { kind: 'time', timestamp: now - 3_600_000 },
    untilTimestamp: now - 1_800_000,
  })
  t.same(at('@-2h:-1h').untilTimestamp, now - 3_600_000)
  t.same(at('@-2d:-1d').untilTimestamp, now - 86_400_000)
  for (const wrong of ['x', '', '@', '@x', '@-1w', '++1', '1.5']) {
    t.throws(() => at(wrong), { message: /invalid offset/ }, wrong)
  }
  t.end()
})

t.test('input: whatever the chunks, the records between the delimiters', async (t) => {
  const read = async (
    chunks: readonly string[],
    options: Partial<Parameters<typeof inputRecords>[1]> = {},
  ) => {
    const found: [string | null, string | null][] = []
    const text = (each: Uint8Array | null) => (each === null ? null : Buffer.from(each).toString())
    const stream = Readable.from(chunks.map((chunk) => Buffer.from(chunk)))
    const whole = { delimiter: '\n', isNdjson: false, emptyIsNull: false, ...options }
    for await (const records of inputRecords(stream, whole))
      for (const { key, value } of records) found.push([text(key), text(value)])
    return found
  }
  t.same(await read(['a\nb', 'c\n', '\nlast']), [
    [null, 'a'],
    [null, 'bc'],
    [null, ''],
    [null, 'last'],
  ])
  t.same(await read(['a\n']), [[null, 'a']], 'a delimiter ends a record, it does not begin one')
  t.same(await read([]), [])
  t.same(await read(['k:v:w\n', 'x:\n'], { keySeparator: ':', emptyIsNull: true }), [
    ['k', 'v:w'],
    ['x', null],
  ])
  t.same(await read(['aEN', 'DbEND'], { delimiter: 'END' }), [
    [null, 'a'],
    [null, 'b'],
  ])
  t.same(await read(['{"value":"x"}\n\n{"key":"k","value":null}'], { isNdjson: true }), [
    [null, 'x'],
    ['k', null],
  ])
  await t.rejects(read(['novalue\n'], { keySeparator: ':' }), { exitCode: 2, message: /line 1/ })
})
