// Windows, stream time, the watermark and the order of inputs, each against a model that keeps every record.
import * as fc from 'fast-check'
import t from 'tap'
import { Watermark } from '../records/watermark.ts'
import {
  limitOf,
  parseSlot,
  type Slot,
  slotOf,
  WindowFinder,
  windowsAt,
} from '../records/windows.ts'
import { OpenWindows } from '../store/open-windows.ts'
import { chooseInput } from '../time/input-choice.ts'
import { JUMP_MS, StreamTime } from '../time/stream-time.ts'

const RUNS = { numRuns: 200 }
const NEVER = Number.NEGATIVE_INFINITY
const int = (min: number, max: number) => fc.integer({ min, max })

function drain(windows: OpenWindows, closedUpTo: number): Slot[] {
  const slot = windows.takeClosed(closedUpTo)
  return slot === undefined ? [] : [slot, ...drain(windows, closedUpTo)]
}

t.test('a time is in every aligned window that contains it, also before 1970', async (t) => {
  const property = fc.property(int(1, 12), int(1, 12), int(-50, 50), (advanceMs, more, time) => {
    const sizeMs = advanceMs + more - 1
    const starts = Array.from({ length: 201 }, (_, at) => at - 100).filter(
      (start) => start % advanceMs === 0 && start <= time && time < start + sizeMs,
    )
    const windows = windowsAt({ sizeMs, advanceMs, graceMs: 0 }, time)
    return (
      `${windows.map((it) => [it.start, it.end])}` === `${starts.map((it) => [it, it + sizeMs])}`
    )
  })
  await t.resolves(fc.assert(property, RUNS))
})

t.test('the windows that are kept from one time to the next are those of each', async (t) => {
  const times = fc.array(int(-20, 20))
  const property = fc.property(int(1, 12), int(0, 12), times, (advanceMs, more, times) => {
    const windowing = { sizeMs: advanceMs + more, advanceMs, graceMs: 0 }
    const finder = new WindowFinder()
    const found = times.map((time) => finder.at(windowing, time))
    return JSON.stringify(found) === JSON.stringify(times.map((it) => windowsAt(windowing, it)))
  })
  await t.resolves(fc.assert(property, RUNS))
})

t.test('the id of a state gives back its window and its key of any bytes', async (t) => {
  const kinds = [
    [undefined, undefined],
    [
      { sizeMs: 10, advanceMs: 5, graceMs: 0 },
      { start: -5, end: 5 },
    ],
    [
      { gapMs: 10, graceMs: 0 },
      { start: -7.5, end: -2 },
    ],
  ] as const
  for (const [windowing, window] of kinds)
    for (const key of [null, '', 'progress', 'a:b~c', '\xff\0']) {
      const slot = slotOf(windowing, key, window)
      t.strictSame(parseSlot(windowing, slot.id), slot)
    }
  t.equal(slotOf(kinds[1][0], 'k', { start: 5, end: 15 }).id, '5:k', 'as 0.1.0 wrote it')
})

t.test('sessions in any order of arrival are the runs of sorted times', async (t) => {
  const records = fc.array(fc.tuple(fc.constantFrom('a', 'b'), int(0, 120)), { maxLength: 40 })
  const property = fc.property(int(1, 9), records, int(0, 140), (gapMs, arrivals, closedUpTo) => {
    const windowing = { gapMs, graceMs: 0 }
    const open = new OpenWindows(windowing)
    for (const [key, time] of arrivals) {
      const { window, merged } = open.sessionAt(key, time, gapMs)
      if ((merged[0]?.window?.end ?? 0) > (merged[1]?.window?.start ?? 999)) return false
      for (const slot of merged) open.remove(slot)
      open.add(slotOf(windowing, key, window))
    }
    const runs: { key: string; start: number; end: number }[] = []
    for (const [key, time] of arrivals.toSorted((a, b) => a[1] - b[1])) {
      const run = runs.findLast((each) => each.key === key)
      if (run !== undefined && time - run.end <= gapMs) run.end = time
      else runs.push({ key, start: time, end: time })
    }
    const due = runs.filter(({ end }) => end + gapMs < closedUpTo)
    const closed = drain(open, closedUpTo)
    const limits = closed.map(({ window }) => (window ? limitOf(windowing, window) : 0))
    return (
      `${closed.map(({ id }) => id).sort()}` ===
        `${due.map(({ key, start, end }) => `${start}~${end}:${key}`).sort()}` &&
      `${limits}` === `${limits.toSorted((a, b) => a - b)}` &&
      drain(open, 999).length === runs.length - due.length
    )
  })
  await t.resolves(fc.assert(property, RUNS))
})

t.test('one wrong time moves the stream time nowhere, and a real jump counts', async (t) => {
  const CLOCK = 100 * JUMP_MS
  const after = (...times: number[]) => {
    const stream = new StreamTime(Number.NEGATIVE_INFINITY, undefined, Infinity)
    for (const time of times) {
      // Seen twice, as after a restart between the two.
      stream.see(time, CLOCK, Infinity)
      stream.see(time, CLOCK, Infinity)
      stream.took(time, Infinity)
    }
    return stream.time
  }
  const property = fc.property(
    fc.array(int(0, JUMP_MS), { minLength: 3 }),
    fc.nat(),
    int(3 * JUMP_MS, 1000 * JUMP_MS),
    (times, at, wrong) => {
      const place = 2 + (at % (times.length - 1))
      return after(...times.toSpliced(place, 0, wrong)) === Math.max(...times)
    },
  )
  await t.resolves(fc.assert(property, RUNS))
  t.equal(after(9 * JUMP_MS, 1, 2), 2, 'as the first record')
  t.equal(after(1, 2, 9 * JUMP_MS, 9 * JUMP_MS - 1), 9 * JUMP_MS)
  t.equal(after(1, 2, 2 * CLOCK, 2 * CLOCK + 1, 2 * CLOCK + 2), 2, 'ahead of the clock')
  t.equal(after(2 * CLOCK, 2 * CLOCK + 1, 1, 2), 2, 'as the first two records')
})

t.test('the watermark passes no record that was written before the last check', async (t) => {
  const action = fc.tuple(
    fc.constantFrom('write', 'write', 'read', 'read', 'check'),
    int(0, 2),
    int(0, 9),
  )
  const property = fc.property(fc.array(action, { maxLength: 80, size: 'max' }), (actions) => {
    const logs: number[][] = [[], [], []]
    const read = [0, 0, 0]
    const watermark = new Watermark(NEVER, [])
    for (const at of logs.keys()) watermark.expect(`${at}`)
    const check = () =>
      watermark.passIdle(new Map(logs.map((it, at) => [`${at}`, BigInt(it.length)])))
    const readOne = (at: number) => {
      const time = logs[at]?.[read[at] ?? 0]
      if (time === undefined) return false
      read[at] = (read[at] ?? 0) + 1
      watermark.advance(`${at}`, time)
      watermark.moved(`${at}`, BigInt(read[at]))
      return true
    }
    for (const [kind, at, step] of actions) {
      const before = watermark.time
      if (kind === 'write') logs[at]?.push((logs[at].at(-1) ?? 0) + step)
      else if (kind === 'read') readOne(at)
      else check()
      const unread = logs.flatMap((log, at) => log.slice(read[at]))
      if (watermark.time < before) return false
      if (watermark.time > before && unread.some((time) => time < watermark.time)) return false
    }
    for (const at of logs.keys()) while (readOne(at));
    check()
    check()
    return watermark.time === Math.max(...logs.flat())
  })
  await t.resolves(fc.assert(property, RUNS))
})

t.test('after a quiet time, the first source to wake up does not run ahead', async (t) => {
  const watermark = new Watermark(NEVER, [])
  const check = (a: bigint, b: bigint) => watermark.passIdle(new Map(Object.entries({ a, b })))
  for (const name of ['a', 'b']) watermark.expect(name)
  check(0n, 0n)
  check(0n, 0n)
  watermark.advance('a', 1000)
  watermark.moved('a', 5n)
  check(5n, 0n)
  t.equal(watermark.time, NEVER, 'the other may be written a moment later')
  check(5n, 1n)
  t.equal(watermark.time, NEVER, 'it was, and is not read yet')
})

t.test('a source that no longer exists is idle', async (t) => {
  const watermark = new Watermark(5, [['gone', { time: 5, position: 9n }]])
  watermark.advance('left', 1000)
  for (let checks = 0; checks < 2; checks++) watermark.passIdle(new Map([['left', 1n]]))
  t.equal(watermark.time, 1000)
})

t.test('the earliest record is next, unless an input is behind', async (t) => {
  t.equal(chooseInput([5, 3, 'at-end', 3], 100), 1)
  t.equal(chooseInput([5, 'behind'], 100), undefined)
  t.equal(chooseInput(['at-end', 'at-end'], 100), undefined)
  t.equal(chooseInput([5, 900], 100), 1, 'a time in the future holds up nothing')
  t.equal(chooseInput([900, 800], 100), 1)
})
