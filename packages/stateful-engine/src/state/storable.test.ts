// What a stored state may hold.
import t, { containing } from 'tap'
import { serializeState, serializeValue } from './serialize-value.ts'
import { checkStorable } from './storable.ts'
import { encodeState } from './values.ts'

t.test('built-in types and cycles are accepted', async (t) => {
  const state: Record<string, unknown> = {
    list: [1n, new Date(0), /a/, Buffer.of(1), new Float64Array(1), new RangeError('x')],
    map: new Map([[{ a: 1 }, new Set([null])]]),
    bare: Object.create(null),
  }
  state['self'] = state
  t.equal(checkStorable(state, 'a'), 15)
})

t.test('what would come back changed is named with its place', async (t) => {
  class Tally extends Map {}
  for (const [value, message] of [
    [() => {}, 'state.x is a function'],
    [Symbol('x'), 'state.x is a symbol'],
    [new (class List extends Array {})(), 'state.x is an instance of List'],
    [new Tally(), 'state.x is an instance of Tally'],
    [new Set([Promise.resolve()]), 'state.x[…] is an instance of Promise'],
    [Object.defineProperty({}, 'y', { get: () => 1 }), 'state.x.y is a getter'],
    [{ [Symbol('y')]: 1 }, 'state.x[Symbol(y)] is a hidden property'],
    [
      Object.create(Object.assign(Object.create(null), { y: 1 })),
      'state.x is an instance of a class',
    ],
    [new Proxy({}, {}), 'state.x is a Proxy'],
  ] as const) {
    const refusal = { code: 'ACTOR_NOT_ENCODABLE', message: containing(message) }
    for (const check of [checkStorable, serializeState, encodeState]) {
      t.throws(() => check({ x: value }, 'a'), refusal)
      t.throws(() => check({ at: new Date(0), x: value }, 'a'), refusal)
    }
  }
})

t.test('a writer that begins within another leaves its bytes alone', async (t) => {
  const expected = serializeValue({ first: 'a', second: 1 })
  const second = { enumerable: true, get: () => serializeValue('other').length && 1 }
  t.strictSame(serializeValue(Object.defineProperty({ first: 'a' }, 'second', second)), expected)
})
