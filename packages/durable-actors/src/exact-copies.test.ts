// Which states a snapshot is known to keep exactly.

import { serializeChecking } from '@actorlog/stateful-engine/state'
import t from 'tap'
import { ExactCopies } from './exact-copies.ts'

function isCertain(make: () => unknown): boolean {
  const copies = new ExactCopies()
  for (const state of [make(), make()]) serializeChecking({ state }, copies.see)
  return copies.areCertain
}

t.test('a snapshot keeps plain data exactly', async (t) => {
  const rows: Record<string, () => unknown> = {
    objects: () => [{ a: 1n }, Object.create(null), Array(3)],
    'one object twice': () => Array(2).fill({}),
    collections: () => [new Map([[{}, new Set([new Date(0)])]])],
    'whole views': () => [new Float64Array([Number.NaN]), new Uint8Array()],
    'pooled Buffers': () => [Buffer.from('a'), Buffer.from('b')],
  }
  for (const [name, make] of Object.entries(rows)) t.equal(isCertain(make), true, name)
})

t.test('any other state is in doubt', async (t) => {
  const constant = {}
  const withView = <Of>(value: Of, view: (value: Of) => unknown): unknown => [value, view(value)]
  const rows: Record<string, () => unknown> = {
    constant: () => constant,
    sealed: () => Object.seal({ a: 1 }),
    regexp: () => /a/g,
    'empty prototype': () => Object.create(Object.create(null)),
    'field of a date': () => Object.assign(new Date(0), { zone: 'UTC' }),
    'field of a view': () => Object.assign(new Uint8Array(1), { used: 0 }),
    'symbol of an array': () => Object.assign([], { [Symbol('used')]: 0 }),
    'part of a buffer': () => new Int32Array(4).subarray(2),
    'two whole views': () => withView(new Int32Array(4), (it) => new Uint8Array(it.buffer)),
    'view and buffer': () => withView(new Int32Array(4), (it) => it.buffer),
    'overlapping Buffers': () => withView(Buffer.from('abc'), (it) => it.subarray(1)),
  }
  for (const [name, make] of Object.entries(rows)) t.equal(isCertain(make), false, name)
})
