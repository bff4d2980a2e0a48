// Whatever a page prints can be typed back.
import * as fc from 'fast-check'
import t from 'tap'
import { count, duration, exactDuration, settingDuration, size, time } from './printed-values.ts'
import {
  typedCount,
  typedDuration,
  typedFilter,
  typedInteger,
  typedSetting,
  typedTime,
  unitProblem,
} from './typed-values.ts'

const options = { numRuns: 100 }

t.test('a printed number is typed back', async (t) => {
  for (const number of [9641n, ...(await fc.sample(fc.bigInt(0n, 2n ** 63n), options))]) {
    t.equal(typedCount(`≤ ${count(number)}\t`), `${number}`)
    t.equal(typedInteger(`-${count(number)}`), `-${number}`)
    t.equal(typedSetting('flush.messages', count(number)), `${number}`)
  }
  for (const text of ['', '1,5', '9.641', '12,34,567', '-1', '1e3', '–'])
    t.equal(typedCount(text), undefined, text)
})

t.test('a line of the JSON view is typed back without its indentation', async (t) => {
  const value = { firm: 'AT&T', lines: [{ total: -1.5 }, true, null, 1e21, ' a', []] }
  for (const line of JSON.stringify(value, undefined, 2).split('\n'))
    t.equal(typedFilter(line), line.trim())
  for (const text of ['', ' 42', '  two spaces', '  7 days', 'end '])
    t.equal(typedFilter(text), text)
})

t.test('a printed time is typed back', async (t) => {
  // Away from the hour that the end of summer time repeats.
  const noons = await fc.sample(fc.tuple(fc.nat(40_000), fc.nat(3_599_999)), options)
  for (const ms of [Date.now(), ...noons.map(([day, ms]) => +new Date(1975, 0, day, 12) + ms)])
    for (const text of [time(ms), new Date(ms).toJSON(), `${ms}`])
      t.equal(typedTime(text), new Date(ms).toJSON(), text)
  t.equal(typedTime('9:05', new Date(2026, 1, 3)), new Date(2026, 1, 3, 9, 5).toJSON())
  t.equal(typedTime('2026-02-03'), new Date(2026, 1, 3).toJSON())
  t.equal(typedTime('2026-02-03T10:00:00.5+05:30'), '2026-02-03T04:30:00.500Z')
  for (const text of ['', '24:00', '10:60', '2026-02-30', '2026-13-01', '1798631422', 'noon'])
    t.equal(typedTime(text), undefined, text)
})

t.test('a duration reads as words, and is typed back', async (t) => {
  t.strictSame([604_800_000, 3_600_000, 90_000, 2540, 1200, 0].map(duration), [
    '7 days',
    '1 hour',
    '90 seconds',
    '2.5 seconds',
    '1,200 ms',
    '0 ms',
  ])
  t.equal(settingDuration('retention.ms', '5400001'), '1 hour 30 minutes 1 ms')
  t.equal(settingDuration('log.retention.hours', '168'), '7 days')
  for (const value of ['-1', '9223372036854775807', '500', null])
    t.equal(settingDuration('retention.ms', value), undefined)
  t.equal(settingDuration('segment.bytes', '60000'), undefined)
  for (const ms of await fc.sample(fc.oneof(fc.nat(), fc.nat(5000), fc.maxSafeNat()), options)) {
    for (const text of [exactDuration(ms), `${ms} (${exactDuration(ms)})`, `+${count(ms)} ms`])
      t.equal(typedSetting('retention.ms', text), `${ms}`, text)
    t.ok(Math.abs(Number(typedDuration(duration(ms))) - ms) <= ms / 40, duration(ms))
  }
  for (const text of ['', '7 dogs', '1 month', '1 day and', '-1 day', '1,5 s'])
    t.equal(typedDuration(text), undefined, text)
})

t.test('a printed size is typed back, and any other setting stays as it is', async (t) => {
  for (const sizeBytes of [0, 1023, 1536, 2 ** 30, 2.5 * 2 ** 40])
    t.equal(typedSetting('retention.bytes', size({ sizeBytes })), `${sizeBytes}`)
  for (const [setting, text] of [
    ['cleanup.policy', 'compact,delete'],
    ['retention.ms', '-1'],
    ['retention.ms', '604800000 (3 days)'],
    ['retention.bytes', '7 days'],
    ['min.cleanable.dirty.ratio', '0.5'],
  ] as const)
    t.equal(typedSetting(setting, text), text)
})

t.test('a duration or size that is not understood is refused with the units', async (t) => {
  const problemOf = (setting: string, text: string) =>
    unitProblem(setting, typedSetting(setting, text))
  t.match(problemOf('retention.ms', '1 week'), /hours and days/)
  t.match(problemOf('segment.bytes', '1 GB'), /GiB/)
  t.equal(problemOf('retention.ms', '-1'), undefined)
  t.equal(problemOf('segment.bytes', '1 GiB'), undefined)
  t.equal(problemOf('cleanup.policy', 'compact'), undefined)
})
