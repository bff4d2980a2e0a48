// Our writer and reader of stored values, against V8's.
import { isDeepStrictEqual } from 'node:util'
import { runInNewContext } from 'node:vm'
import { deserialize, serialize } from '@actorlog/runtime/actors'
import * as fc from 'fast-check'
import t from 'tap'
import { deserializeValue, isFromNewerCode } from './deserialize-value.ts'
import { canonicalHash } from './fingerprint.ts'
import { serializeValue } from './serialize-value.ts'
import { checkStorable } from './storable.ts'

const anything = fc.anything({
  withBigInt: true,
  withBoxedValues: true,
  withMap: true,
  withSet: true,
  withSparseArray: true,
  withTypedArray: true,
  withNullPrototype: true,
  stringUnit: 'binary',
  maxDepth: 3,
})

function unusual(): unknown[] {
  const cycle: Record<string, unknown> = { list: [] }
  cycle['self'] = cycle
  const bytes = Buffer.from('abc')
  return [
    [cycle, cycle, bytes, new Date(5), bytes, new String('x'), cycle['list']],
    [/a/dgimsy, /b/u, new DataView(new ArrayBuffer(3), 1), Uint8Array.of(1).buffer],
    [new RangeError('far', { cause: new Map([[1, new Error()]]) }), cycle, cycle],
    Object.assign([1, 2], { note: 'named' }),
    JSON.parse('{ "__proto__": { "a": 1 }, "toString": 2, "7": 3 }'),
    ['\ud800', 'é'.repeat(300), -0, 2 ** 31, -(2 ** 31), -(2n ** 64n), 0n, Object(1n)],
    new (class Point {
      x = 1
    })(),
    runInNewContext('({ a: new Map([[1, [new Date(1)]]]), b: new Float32Array(2) })'),
  ]
}

function agrees(value: unknown): boolean {
  const expected = deserialize(serialize(value))
  // V8 gives each object a prototype, which our reader does not.
  return [
    deserialize(serialize(deserializeValue(serializeValue(value)))),
    deserialize(serializeValue(value)),
    deserializeValue(serialize(value)),
  ].every((copy) => isDeepStrictEqual(copy, expected))
}

function thrownBy(bytes: Uint8Array): unknown {
  try {
    deserializeValue(bytes)
  } catch (error) {
    return error
  }
  return undefined
}

t.test('V8 reads what we write, and we read what V8 writes', async (t) => {
  for (const [at, value] of unusual().entries()) t.ok(agrees(value), `value ${at}`)
  await fc.assert(fc.property(anything, agrees), { numRuns: 300 })
})

t.test('only an object without a prototype comes back without one', async (t) => {
  // The last byte of 0 and of '' is that of the padding.
  const value = [
    0,
    {},
    '',
    {},
    Object.assign(Object.create(null), { a: {}, b: Object.create(null) }),
  ]
  t.ok(isDeepStrictEqual(deserializeValue(serializeValue(value)), value))
})

t.test('the bytes are fixed', async (t) => {
  t.equal(
    serializeValue({ at: new Date(0), n: [5, 0.5], big: 1n }).toString('hex'),
    'ff0f6f2202617444000000000000000022016e4102490a4e000000000000e03f24000222036269675a1001000000000000007b0300',
  )
})

t.test('an error is read in the order of any V8', async (t) => {
  const [message, stack, cause] = ['m"\x01a', 's"\x01b', 'cI\x02']
  for (const parts of [message + cause + stack, message + stack + cause]) {
    const error = deserializeValue<Error>(Buffer.from(`\xff\x0frT${parts}.`, 'latin1'))
    t.same([error.name, error.message, error.stack, error.cause], ['TypeError', 'a', 'b', 1])
  }
})

t.test('what structuredClone refuses is refused', async (t) => {
  let deep: unknown = 1n
  for (let depth = 0; depth < 100_000; depth++) deep = [deep]
  const refused = [() => {}, Symbol(), new WeakMap(), Promise.resolve(), new Proxy([], {}), deep]
  for (const value of [...refused, new SharedArrayBuffer(1)])
    t.throws(() => serializeValue({ value }), { code: 'ACTOR_NOT_ENCODABLE' })
})

t.test('a later format is told from damage', async (t) => {
  const bytes = serializeValue([new Date(0), 'text', new Set([1n])])
  const as = (version: number) => Buffer.concat([Buffer.of(0xff, version), bytes.subarray(2)])
  t.strictSame(deserializeValue(as(16)), deserializeValue(bytes))
  t.ok(isFromNewerCode(thrownBy(as(40))))
  t.ok(isFromNewerCode(thrownBy(Buffer.from('ff0f5c6300', 'hex'))), 'an unknown typed array')
  const cut = Array.from({ length: bytes.length - 1 }, (_, end) => bytes.subarray(0, end))
  for (const damaged of [...cut, as(0xd8), Buffer.from('ff0f41ffffffff0f', 'hex')]) {
    const error = thrownBy(damaged)
    t.match([error, isFromNewerCode(error)], [{ code: 'ACTOR_NOT_ENCODABLE' }, false])
  }
})

t.test('equal values have one hash, and others another', async (t) => {
  const shared = { x: 1 }
  const hash = canonicalHash({ a: shared, b: shared, set: new Set([1, 2]), at: new Date(0) })
  t.equal(canonicalHash({ at: new Date(0), set: new Set([2, 1]), b: { x: 1 }, a: { x: 1 } }), hash)
  t.equal(hash, 1572498272, 'it is stored, so it stays')
  const others = [1, '1', 1n, [1], [[1]], [1, 2], [2, 1], { 0: 1 }, new Date(1), new Set([1]), null]
  const distinct = [...others, new Map([[1, 2]]), new Map([[2, 1]]), '中', '-', ...unusual()]
  t.equal(new Set(distinct.map(canonicalHash)).size, distinct.length)
  t.same(
    unusual().map(canonicalHash),
    deserializeValue<[]>(serialize(unusual())).map(canonicalHash),
  )
})

t.test('shared memory and handles are refused by their names', async (t) => {
  const { Module } = Reflect.get(globalThis, 'WebAssembly')
  const refused: [unknown, RegExp][] = [
    [new SharedArrayBuffer(4), /an instance of SharedArrayBuffer/],
    [new Int32Array(new SharedArrayBuffer(4)), /Int32Array on a SharedArrayBuffer/],
    [new Module(Uint8Array.of(0, 97, 115, 109, 1, 0, 0, 0)), /an instance of Module/],
    [new Blob(['a']), /an instance of Blob/],
    [new MessageChannel().port1, /an instance of MessagePort/],
  ]
  for (const [value, message] of refused) {
    t.throws(() => serializeValue({ value }), { code: 'ACTOR_NOT_ENCODABLE', message })
    t.throws(() => checkStorable({ value }, 'a'), { code: 'ACTOR_NOT_ENCODABLE' })
  }
})
