// Whatever `pack` makes of a value crosses a batch and comes back as structuredClone would return it.
import { deepStrictEqual } from 'node:assert/strict'
import fc from 'fast-check'
import t from 'tap'
import { BatchReader, BatchWriter } from './batch.ts'
import { REPLY } from './frames.ts'
import { RefTable } from './ref.ts'
import { pack, unpack } from './values.ts'

t.test('a batch returns structured clones', async (t) => {
  const refs = new RefTable(() => {
    throw new Error('no refs here')
  })
  const anything = fc.anything({
    withBigInt: true,
    withDate: true,
    withMap: true,
    withSet: true,
    withSparseArray: true,
    withTypedArray: true,
    withNullPrototype: true,
    stringUnit: 'binary',
  })
  const writer = new BatchWriter()
  let compared = 0
  const property = fc.property(fc.array(anything), (values) => {
    for (const value of values) writer.add([REPLY, 0, 2 ** 40, pack(value, refs)])
    const reader = new BatchReader(Buffer.concat([Buffer.of(0), writer.take()]).subarray(1))
    for (const value of values) {
      const [, , ask, packed] = reader.next() ?? []
      deepStrictEqual([ask, unpack(packed, refs)], [2 ** 40, structuredClone(value)])
      compared++
    }
    deepStrictEqual(reader.next(), undefined)
  })
  fc.assert(property, { seed: 27, numRuns: 300 })
  t.ok(compared > 500)
})
