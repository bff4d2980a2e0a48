// Histograms and log lines.
import * as fc from 'fast-check'
import t from 'tap'
import { BUCKETS, bucketOf, bucketStart, countBelow, VALUE_MAX } from './histogram.ts'
import {
  formatLogLine,
  LineLimit,
  type LogFields,
  localHistogram,
  mergeHistograms,
  quantile,
} from './index.ts'

t.test('buckets cover all values without gaps, each to an eighth', async (t) => {
  for (let bucket = 0; bucket < BUCKETS; bucket++) {
    const start = bucketStart(bucket)
    t.equal(bucketOf(start), bucket)
    const end = bucketStart(bucket + 1)
    t.equal(bucketOf(Math.min(end - 1, VALUE_MAX)), bucket)
    t.ok(end - start <= Math.max(1, start / 8))
  }
})

t.test('quantiles are right to an eighth', async () => {
  await fc.assert(
    fc.property(fc.array(fc.nat(2 ** 31 - 1), { minLength: 1, maxLength: 200 }), (values) => {
      const histogram = localHistogram()
      for (const value of values) histogram.observe(value)
      const sorted = values.toSorted((a, b) => a - b)
      const snapshot = histogram.read()
      const sum = values.reduce((total, value) => total + value, 0)
      const isNear = [0, 0.5, 0.9, 1].every((q) => {
        const exact = sorted[Math.max(0, Math.ceil(q * values.length) - 1)] as number
        return Math.abs(quantile(snapshot, q) - exact) <= exact / 8 + 1
      })
      return isNear && snapshot.count === values.length && snapshot.sum === sum
    }),
    { numRuns: 150 },
  )
})

t.test('odd values count at the edges; nothing observed has no quantile', async (t) => {
  const histogram = localHistogram()
  t.ok(Number.isNaN(quantile(histogram.read(), 0.5)))
  for (const value of [-5, Number.NaN, 0.9]) histogram.observe(value)
  histogram.observe(2 ** 40)
  const snapshot = histogram.read()
  t.equal(countBelow(snapshot, 1), 3)
  t.equal(snapshot.count, 4)
  t.equal(mergeHistograms([snapshot, snapshot]).count, 8)
})

const line = {
  timestamp: Date.UTC(2024, 0, 2, 3, 4, 5, 6),
  level: 'warn',
  component: 'kafka.controller',
  event: 'no_leader',
  message: 'no leader for orders-3',
} as const

t.test('a log line for people, and one for machines', async (t) => {
  const fields = { isr: [1, 2], reason: 'all gone', broker: 2 }
  t.equal(
    formatLogLine({ ...line, fields }, 'text'),
    '03:04:05.006 WARN  kafka.controller  no leader for orders-3  isr=[1,2] reason="all gone" broker=2',
  )
  t.same(JSON.parse(formatLogLine({ ...line, fields }, 'json')), {
    level: 40,
    time: line.timestamp,
    logger: 'kafka.controller',
    event: 'no_leader',
    isr: [1, 2],
    reason: 'all gone',
    broker: 2,
    msg: 'no leader for orders-3',
  })
  t.equal(formatLogLine({ ...line, message: 'a\n  b' }, 'text').split('\n').length, 1)
})

t.test('whatever the fields are, a line is one bounded line', async (t) => {
  const endless: Record<string, unknown> = { name: 'loop' }
  endless['self'] = endless
  const error = new Error('outer', { cause: new TypeError('inner') })
  const fields: LogFields = {
    endless,
    error,
    big: 10n,
    none: undefined,
    nan: Number.NaN,
    bytes: new Uint8Array(100),
    map: new Map([['a', new Set([1])]]),
    long: 'x'.repeat(10_000),
    many: Array.from({ length: 1000 }, (_, i) => i),
    act: () => 1,
  }
  for (const form of ['json', 'text'] as const) {
    const written = formatLogLine({ ...line, fields }, form)
    t.ok(written.length < 10_000 && !written.includes('\n'), form)
  }
  const parsed = JSON.parse(formatLogLine({ ...line, fields }, 'json'))
  t.match(parsed, {
    big: '10',
    nan: 'NaN',
    error: { message: 'outer', cause: { type: 'TypeError' } },
  })
  t.match(parsed.bytes, /^<100 bytes (00)+…>$/)
})

t.test('of many lines a few are said, and the next one says how many were not', async (t) => {
  const limit = new LineLimit({ linesMax: 2, spanMs: 100 })
  const admitted = [0, 1, 2, 99, 100, 101, 102, 250].map((now) => limit.admit(now))
  t.same(admitted, [0, 0, undefined, undefined, 2, 0, undefined, 1])
  t.throws(() => new LineLimit({ linesMax: 0, spanMs: 1 }), /some lines pass/)
})
