// An outline tells states apart as their encodings do.

import * as fc from 'fast-check'
import t from 'tap'
import { Outline } from './outline.ts'
import { decodeValue, encodeValue } from './values.ts'

const anything = fc.anything({
  withBigInt: true,
  withBoxedValues: true,
  withDate: true,
  withMap: true,
  withSet: true,
  withSparseArray: true,
  withTypedArray: true,
  withNullPrototype: true,
  maxDepth: 2,
})

t.test('a value fits its copy, and another only if that is stored alike', async (t) => {
  const property = fc.property(anything, anything, (one, other) => {
    const outline = new Outline(one)
    const encoded = encodeValue(one)
    const isAlike = encoded === encodeValue(other)
    return outline.fits(other) === isAlike && outline.fits(decodeValue(encoded))
  })
  await t.resolves(fc.assert(property, { numRuns: 300 }))
})

t.test('each change in place is noticed', async (t) => {
  const create = () => ({
    list: [{ n: 0 }, { n: 0 }],
    holes: Object.assign(Array(2), { 0: 1 }),
    map: new Map([['a', new Date(0)]]),
    set: new Set([1, 2]),
    bytes: Buffer.of(1),
    error: new Error('a'),
  })
  const changes: ((state: ReturnType<typeof create>) => unknown)[] = [
    (s) => s.list.pop(),
    (s) => s.list.fill(s.list[0] ?? { n: 0 }),
    (s) => Object.assign(s.list, { note: 1 }),
    (s) => Object.assign(s.list[1] ?? {}, { n: -0 }),
    (s) => s.holes.reverse(),
    (s) => s.map.get('a')?.setTime(1),
    (s) => Object.assign(s.map, { note: 1 }),
    (s) => s.set.delete(1) && s.set.add(1),
    (s) => s.bytes.fill(2),
    (s) => Object.assign(s.error, { message: 'b' }),
    (s) => Object.assign(s, { added: undefined }),
    (s) => Object.assign(s, { error: s }),
    (s) => Reflect.deleteProperty(s, 'error'),
  ]
  for (const change of changes) {
    const state = create()
    const outline = new Outline(state)
    change(state)
    t.equal(outline.fits(state), false, `${change}`)
  }
})
