// The offset map against a plain Map, and its hash against vectors of the reference implementation.
import * as fc from 'fast-check'
import t from 'tap'
import { KeyHash } from './key-hash.ts'
import { OffsetMap, SLOT_BYTES } from './offset-map.ts'

const utf8 = new TextEncoder()

function hex(text: string): string {
  const hash = new KeyHash()
  const bytes = utf8.encode(`..${text}.`)
  hash.of(bytes, 2, bytes.length - 1)
  const { a, b, c, d } = hash
  return [a, b, c, d].map((word) => (word >>> 0).toString(16).padStart(8, '0')).join('')
}

t.test('the key hash is 128-bit MurmurHash3', async (t) => {
  const long = 'I will not buy this record, it is scratched.'
  t.equal(hex(long), 'a0a9683b25ac5e40d9af2895890dddf5')
  t.equal(hex('a'), 'a794933c5556b01b5556b01b5556b01b')
  t.equal(hex(''), '0'.repeat(32))
  const seen = new Set(Array.from({ length: 64 }, (_, length) => hex('\0'.repeat(length))))
  t.equal(seen.size, 64, 'zeros of different lengths hash differently')
})

t.test('the map keeps the newest offset of each key, and rejects new keys when full', async (t) => {
  const step = fc.record({ key: fc.string({ maxLength: 3 }), gap: fc.constantFrom(1, 2, 2 ** 32) })
  await fc.assert(
    fc.property(fc.array(step), fc.integer({ min: 2, max: 12 }), (steps, slots) => {
      const map = new OffsetMap({ memoryBytes: slots * SLOT_BYTES, loadFactor: 0.9 })
      const keysMax = Math.min(Math.floor(slots * 0.9), slots - 1)
      const model = new Map<string, number>()
      let offset = -1
      for (const { key, gap } of steps) {
        offset += gap
        const bytes = utf8.encode(key)
        const fits = model.has(key) || model.size < keysMax
        if (map.put(bytes, 0, bytes.length, offset) !== fits) return false
        if (!fits) continue
        model.set(key, offset)
        if (map.latestOffset !== offset) return false
      }
      return steps.every(({ key }) => {
        const bytes = utf8.encode(key)
        return map.get(bytes, 0, bytes.length) === (model.get(key) ?? -1)
      })
    }),
  )
  t.pass()
})
