// A difference shows both values, and of long values the part that differs.
import t from 'tap'
import { storedRun } from '../fixtures/stored-run.ts'
import { bothValues, hasRoom, storedTextsOf, textOf } from './value-texts.ts'

/** What the hold says about the two answers. */
async function shown(before: unknown, after: unknown): Promise<string | undefined> {
  let answer = before
  const run = storedRun(async function () {
    this.on('get', () => answer)
    await this.receive('end')
  })
  await run.start()
  await run.send('request', 'get', {}, null)
  answer = after
  const error = await run.signal('end').catch((its: Error) => its)
  return /'get' \((.*?)\)\. (?:If|Further)/s.exec(Object(error).message)?.[1]
}

t.test('short values are shown whole', async (t) => {
  const cases: [unknown, unknown, string][] = [
    [{ place: 'depot' }, { place: 'depot', days: 2 }, "the field 'days': 2 in place of nothing"],
    [{ a: 1, b: 'x' }, { a: 1 }, `the field 'b': nothing in place of "x"`],
    ['old', 'new', '"new" in place of "old"'],
    [
      1.2762815625000001,
      1.2762815625000004,
      '1.2762815625000004 in place of 1.2762815625000001, within rounding error',
    ],
    [[{ a: 1 }], [{ a: 1, b: 2 }], `the field '[].b': 2 in place of nothing`],
    [[1], [1, 2], '[1,2] in place of [1]'],
    [{ a: 1 }, null, 'null in place of {"a":1}'],
    [
      { a: { at: new Date(0), n: 1 } },
      { a: { at: new Date(0), n: 2 } },
      "the field 'a.n': 2 in place of 1",
    ],
    [
      { a: { password: 'a' } },
      { a: { password: 'b' } },
      `the field 'a.password': "[redacted]" in place of "[redacted]"`,
    ],
    [{ n: 1n }, { n: 2n }, "the field 'n': 2n in place of 1n"],
    [new Set([1]), new Set([2]), 'Set(1) { 2 } in place of Set(1) { 1 }'],
    [
      { password: 'a' },
      { password: 'b' },
      `the field 'password': "[redacted]" in place of "[redacted]"`,
    ],
  ]
  for (const [before, after, text] of cases) t.equal(await shown(before, after), text)
})

t.test('of long values, the part that differs is shown', async (t) => {
  const long = (before: number, part: string, after: number) => ({
    stack: `${'a'.repeat(before)}${part}${'z'.repeat(after)}`,
  })
  const sizes = [
    [900, 900],
    [1400, 50_000],
    [50_000, 400],
    [50_000, 0],
    [0, 50_000],
  ] as const
  for (const [before, after] of sizes) {
    const text = await shown(long(before, ':870', after), long(before, ':1912', after))
    t.match(
      text,
      /^the field 'stack': .{0,80}:1912.{0,80} in place of .{0,80}:870.{0,80}(; too little.*)?$/,
    )
  }
  t.match(await shown(long(5000, '1', 5000), long(5000, '2', 5000)), /differ in a middle part/)
})

t.test('the stored texts of a value have a bound, and short fields stay whole', async (t) => {
  const texts = storedTextsOf([
    ['a', 'x'.repeat(9000)],
    ['b', 'short'],
    ['c', 'y'.repeat(9000)],
  ])
  t.same([texts['b'], Object.values(texts).flat().join('').length], ['"short"', 2000])
})

t.test('a run stores a bounded length of texts, and none of a value with many parts', async (t) => {
  const room = {}
  let stored = 0
  for (; hasRoom(room); stored++) storedTextsOf([['', 'x'.repeat(5000)]], room)
  t.equal(stored, 100)
  const product = { tags: Array.from({ length: 100 }, () => new Date(0)) }
  const large = textOf(Array.from({ length: 2000 }, () => product))
  t.equal(bothValues('', large, large), 'both have too many parts to be shown')
})
