// Plain data arrives unchanged, within the size that was claimed for it; anything else is refused.
import { deepStrictEqual, ok } from 'node:assert'
import * as fc from 'fast-check'
import t from 'tap'
import { type BodyCodec, type MethodCodec, methodNumber } from './codec.ts'
import { plainCodec } from './plain-codec.ts'
import { ScratchMemory } from './round-trip.ts'

const codec = plainCodec('Test', {
  local: ['near'],
  lentByMessage: (message) => (message as { lent?: Uint8Array[] }).lent ?? [],
})
const { message, reply } = codec.methods[0] as Required<MethodCodec>

function through<Body extends object>(body: BodyCodec, value: Body): Body {
  const claimed = body.sizeBytesMax(value) + 8 * (body.bytesOf?.(value).length ?? 0)
  const memory = new ScratchMemory(claimed + 64)
  memory.begin(false)
  ok(body.encode(value, memory, 8) <= 8 + claimed)
  ok(memory.bytes.subarray(8 + claimed).every((byte) => byte === 0))
  const decoded = body.decode(memory, 8)
  memory.bytes.fill(255)
  return decoded as Body
}

t.test('any plain value arrives unchanged', async (t) => {
  const text = fc.oneof(fc.string(), fc.string({ unit: 'binary', maxLength: 80, size: 'max' }))
  const values = [text, fc.double(), fc.integer(), fc.bigInt(), fc.uint8Array(), fc.boolean()]
  const rare = fc.constantFrom(null, undefined, -0, 2 ** 53, '\ud800')
  const any = fc.anything({ key: text, values: [...values, rare], withMap: true, withSet: true })
  const property = fc.property(any, (value) => {
    deepStrictEqual(through(message, { type: 'any', value }), { type: 'any', value })
  })
  await t.resolves(fc.assert(property, { numRuns: 500 }))
})

t.test('a field named __proto__ stays a field', async (t) => {
  const arrived = through(message, JSON.parse('{"__proto__":{"a":1}}') as object)
  t.same(Object.entries(arrived), [['__proto__', { a: 1 }]])
})

t.test('only the declared views are lent; other bytes are copied', async (t) => {
  const sent = { lent: [Uint8Array.of(1), Uint8Array.of(2)], kept: Uint8Array.of(3) }
  const arrived = through(message, sent)
  t.same(arrived, sent)
  t.equal(arrived.lent[1], sent.lent[1])
  t.not(arrived.kept, sent.kept)
})

t.test('what the runtime added to a reply that is sent again is left out', async (t) => {
  t.strictSame(through(reply, { n: 1, type: 'answered', carry: () => {} }), { n: 1 })
})

t.test('functions, class instances and cycles are refused', async (t) => {
  const cycle: unknown[] = []
  cycle.push(cycle)
  const cases = [
    [() => {}, /field 'value' holds a function/],
    [new Map([[1, new URL('file:///')]]), /holds an instance of URL/],
    [cycle, /holds a cycle/],
  ] as const
  for (const [value, text] of cases) {
    t.throws(() => message.sizeBytesMax({ value }), { code: 'ACTOR_NOT_ENCODABLE', message: text })
  }
})

t.test('a local message has no number', async (t) => {
  t.same([methodNumber(codec, 'near'), methodNumber(codec, 'far')], [undefined, 0])
})
