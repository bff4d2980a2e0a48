// Ranges of keys, one after another, give each key of a changelog once and in order, and stay within their limit.
import t from 'tap'
import { KeyRange } from './key-range.ts'

const LIMIT = 5000

for (const order of ['random', 'ascending', 'descending'])
  t.test(`keys in ${order} order, with deletions and windows`, async (t) => {
    let state = order.length
    const random = (bound: number) => {
      state = (Math.imul(state, 1664525) + 1013904223) >>> 0
      return Math.floor((state / 2 ** 32) * bound)
    }
    const log = Array.from({ length: 3000 }, (_, at) => {
      const number =
        { random: random(300), ascending: at / 10, descending: 300 - at / 10 }[order] ?? 0
      const key = at % 100 === 0 ? null : `k:${Math.floor(1000 + number)}`
      const id = key === null ? `${random(3)}` : `${random(3)}:${key}`
      return { key, id, stored: random(4) === 0 ? null : { value: 'x'.repeat(random(100)) } }
    })
    const live = [...new Map(log.map((it) => [it.id, it])).values()].filter((it) => it.stored)
    const expected = [...new Set(live.map(({ key }) => key ?? ''))].sort().map((key) => ({
      key: key || null,
      slots: Object.fromEntries(
        live.filter((it) => (it.key ?? '') === key).map((it) => [it.id, it.stored]),
      ),
    }))
    const listed: unknown[] = []
    let [mostBytes, ranges] = [0, 0]
    for (let from: string | undefined = ''; from !== undefined; ranges++) {
      const range: KeyRange = new KeyRange(from, LIMIT)
      for (const { id, stored } of log) {
        if (range.covers(id)) range.apply(id, stored)
        mostBytes = Math.max(mostBytes, range.sizeBytes)
      }
      for (const { key, slots } of range.takeKeys())
        listed.push({ key, slots: Object.fromEntries(slots) })
      from = range.next
    }
    t.strictSame(listed, expected)
    t.ok(ranges > 20 && mostBytes < 1.25 * LIMIT, `${ranges} ranges of up to ${mostBytes} bytes`)
  })

t.test('the windows of one key stay together, however many they are', async (t) => {
  const range = new KeyRange('', LIMIT)
  for (let start = 0; start < 1000; start++)
    for (const id of [`${start}:b`, `${start}:a`])
      if (range.covers(id)) range.apply(id, { value: '' })
  t.same(
    [...range.takeKeys()].map(({ key, slots }) => [key, slots.length]),
    [['a', 1000]],
  )
  t.equal(range.next, ':b')
})
