// What is stored covers every entry, and little else.
import t from 'tap'
import { EntrySpans, type StoredSpans, skipperOf } from './entry-spans.ts'

function write(offsets: number[], isReported = (_: number) => true) {
  const spans = new EntrySpans('id', 0n)
  let stored: StoredSpans | undefined
  let stores = 0
  const missed: number[] = []
  for (const [at, offset] of offsets.entries()) {
    const next = isReported(at)
      ? spans.written(BigInt(offset), BigInt(offset))
      : spans.written(BigInt(offsets[at - 1] ?? 0), undefined)
    if (next !== undefined) stores++
    stored = next ?? stored
    if (at === 200) spans.dropBefore(BigInt(offsets[190] as number))
    const skip = skipperOf(stored as StoredSpans, 2n ** 60n)
    missed.push(...offsets.slice(0, at + 1).filter((each) => skip(BigInt(each)) !== BigInt(each)))
  }
  return { skip: skipperOf(stored as StoredSpans, 2n ** 60n), stores, missed }
}

t.test('a quiet actor skips what others wrote between and after its entries', async (t) => {
  const { skip, missed } = write([5, 200_000])
  t.same(missed, [])
  t.same([0n, 6n, 201_000n].map(skip), [5n, 200_000n, 2n ** 60n])
})

t.test('a steady actor seldom stores its spans, also beyond their limit', async (t) => {
  const offsets = Array.from({ length: 260 }, (_, at) => at * 2000 + (at % 7) * 100)
  t.match(write(offsets), { missed: { length: 0 } })
  t.ok(write(offsets).stores < 20)
  t.same(write(offsets, (at) => at % 5 !== 0).missed, [])
})
