// Parts that need no broker: durations, errors, codecs, assignors, the partitioner, backoff.

import * as fc from 'fast-check'
import t from 'tap'
import { range, roundRobin, type Subscriber } from './consumer/assignors.ts'
import {
  ActorlogError,
  type Codec,
  codec,
  durationMs,
  RecordHeaders,
  type StandardSchemaV1,
  topic,
} from './index.ts'
import { Partitioner } from './producer/partitioner.ts'
import { backoffMs } from './retry.ts'
import { seeded } from './testing/virtual-world.ts'

const counts = new Map([
  ['t', 7],
  ['u', 3],
])

t.test('durations have a unit, or are milliseconds', (t) => {
  const cases = { '500ms': 500, '1.5s': 1500, '2m': 120_000, '1h': 3_600_000, '2d': 172_800_000 }
  for (const [written, ms] of Object.entries(cases)) t.equal(durationMs(written), ms)
  t.equal(durationMs(7), 7)
  t.same(['4.1m', '1.1h', '1h30m', '0.5ms'].map(durationMs), [246_000, 3_960_000, 5_400_000, 0.5])
  for (const wrong of ['5', '5w', '-1s', 's', '1 s', -1, Number.NaN, Number.POSITIVE_INFINITY]) {
    t.throws(() => durationMs(wrong as never), { code: 'INVALID_ARGUMENT' }, String(wrong))
  }
  t.end()
})

t.test('errors have a hint and a stable JSON form', (t) => {
  const error = new ActorlogError('NOT_ENOUGH_REPLICAS', 'orders-1: too few', {
    errno: 19,
    retriable: true,
    topic: 'orders',
    partition: 1,
  })
  t.match(error.hint, /min.insync.replicas/)
  t.match(error.stack, /^ActorlogError \[NOT_ENOUGH_REPLICAS\]: orders-1: too few/)
  t.same(JSON.parse(JSON.stringify(error)), {
    code: 'NOT_ENOUGH_REPLICAS',
    errno: 19,
    message: 'orders-1: too few',
    hint: error.hint,
    retriable: true,
    topic: 'orders',
    partition: 1,
  })
  t.equal(new ActorlogError('X', 'm', { hint: 'h', cause: error }).cause, error)
  t.end()
})

t.test('values survive a round trip through a codec', async (t) => {
  const same = <T>(its: Codec<T>, value: T) => t.same(its.decode(its.encode(value)), value)
  await fc.assert(fc.property(fc.string({ unit: 'binary' }), (value) => same(codec.string, value)))
  await fc.assert(
    fc.property(fc.jsonValue(), (value) => {
      const back = codec.json().decode(codec.json().encode(value))
      t.equal(JSON.stringify(back), JSON.stringify(value))
    }),
  )
  same(codec.bytes, null)
  same(codec.nullable(codec.string), null)
  same(codec.nullable(codec.string), '')
  t.same(codec.raw.encode('ä'), new Uint8Array([0xc3, 0xa4]))
})

t.test('the JSON codec keeps every digit of an integer, or refuses it', (t) => {
  const bytes = (text: string) => Buffer.from(text)
  const text = '{"id":1234567890123456789,"ns":1700000000000000000,"none":{}}'
  const value = { id: 1234567890123456789n, ns: 1.7e18, none: {} }
  t.strictSame(codec.json().decode(bytes(text)), value)
  t.equal(Buffer.from(codec.json().encode(value) ?? []).toString(), text)
  const only = (type: string) =>
    codec.json(
      schemaOf((it) => (typeof it === type ? { value: it } : { issues: [{ message: type }] })),
    )
  t.equal(only('bigint').decode(bytes('1700000000000000000')), 1700000000000000000n)
  t.equal(only('number').decode(bytes('1700000000000000000')), 1.7e18)
  const coercing = codec.json(schemaOf((it) => ({ value: BigInt(it as number) })))
  t.equal(coercing.decode(bytes('1234567890123456800')), 1234567890123456800n)
  t.throws(() => only('bigint').encode(5n), { message: /could not be read back/ })
  t.throws(() => only('string').decode(bytes('1234567890123456789')), { code: 'INVALID_RECORD' })
  t.end()
})

t.test('codecs reject invalid values with a reason', (t) => {
  const refused = (call: () => unknown, message: string | RegExp) =>
    t.throws(call, { code: 'INVALID_RECORD', message })
  refused(() => codec.string.encode(7 as never), 'expected a string, received number')
  refused(() => codec.string.decode(null), /codec.nullable/)
  refused(() => codec.string.decode(new Uint8Array([0xff])), 'the bytes are not UTF-8')
  refused(() => codec.json().decode(new Uint8Array([0x7b])), 'the bytes are not JSON')
  refused(() => codec.json().encode(undefined), 'cannot encode undefined as JSON')
  const positive = schemaOf<{ n: number }, { n: Date }>((value) => {
    const { n } = value as { n: unknown }
    return typeof n === 'number'
      ? { value: { n: new Date(n) } }
      : { issues: [{ message: 'expected number', path: ['n'] }, { message: 'odd' }] }
  })
  const dates = codec.json(positive)
  t.same(
    dates.decode(dates.encode({ n: 5 })),
    { n: new Date(5) },
    "the schema's input is written, its output is read",
  )
  refused(() => dates.encode({ n: 'x' } as never), 'n: expected number; odd')
  const later = schemaOf(() => Promise.resolve({ value: 1 }) as never)
  refused(() => codec.json(later).encode(1), /asynchronous/)
  t.end()
})

function schemaOf<Input, Output>(
  validate: (
    value: unknown,
  ) => ReturnType<StandardSchemaV1<Input, Output>['~standard']['validate']>,
): StandardSchemaV1<Input, Output> {
  return { '~standard': { version: 1, vendor: 'test', validate } }
}

t.test('headers keep their order and duplicates', (t) => {
  const orders = topic('orders', { key: codec.string, value: codec.json(), partitions: 6 })
  t.match(orders, { name: 'orders', partitions: 6 })
  const bytes = (text: string) => new TextEncoder().encode(text)
  const headers = new RecordHeaders([
    ['a', bytes('1')],
    ['b', null],
    ['a', bytes('2')],
  ])
  t.equal(headers.get('a'), '2')
  t.equal(headers.get('b'), undefined)
  t.equal(headers.get('c'), undefined)
  t.same(headers.getAll('a'), [bytes('1'), bytes('2')])
  t.same(
    [...headers].map(([name]) => name),
    ['a', 'b', 'a'],
  )
  t.equal(headers.size, 3)
  t.end()
})

t.test('the range assignor assigns consecutive partitions of each topic', (t) => {
  const assigned = range(members(['b', ['t', 'u']], ['a', ['t', 'u']], ['c', ['t']]), counts)
  t.same(flat(assigned), {
    a: { t: [0, 1, 2], u: [0, 1] },
    b: { t: [3, 4], u: [2] },
    c: { t: [5, 6] },
  })
  t.end()
})

t.test('the roundrobin assignor deals out the partitions of all topics in turn', (t) => {
  const assigned = roundRobin(members(['b', ['t', 'u']], ['a', ['t', 'u']], ['c', ['t']]), counts)
  t.same(flat(assigned), {
    a: { t: [0, 3, 6], u: [1] },
    b: { t: [1, 4], u: [0, 2] },
    c: { t: [2, 5] },
  })
  t.end()
})

t.test('static members keep their partitions under a new member id', (t) => {
  const subscribers = [
    { memberId: 'z-new', groupInstanceId: 'i1', topics: ['t'] },
    { memberId: 'a', groupInstanceId: null, topics: ['t'] },
    { memberId: 'b-new', groupInstanceId: 'i2', topics: ['t'] },
  ]
  t.same(flat(range(subscribers, counts)), {
    'z-new': { t: [0, 1, 2] },
    'b-new': { t: [3, 4] },
    a: { t: [5, 6] },
  })
  t.end()
})

t.test(
  'any assignment gives each subscribed partition to exactly one of the members subscribed to it',
  async (t) => {
    const wanted = fc.array(fc.subarray(['t', 'u', 'w']), { minLength: 1, maxLength: 6 })
    await fc.assert(
      fc.property(wanted, fc.constantFrom(range, roundRobin), (topics, assign) => {
        const subscribers = members(
          ...topics.map((each, index): [string, string[]] => [`m${index}`, each]),
        )
        const given = [...assign(subscribers, counts)].flatMap(([memberId, its]) =>
          [...its].flatMap(([name, partitions]) => {
            const wants = subscribers
              .find((each) => each.memberId === memberId)
              ?.topics.includes(name)
            t.ok(wants)
            return partitions.map((partition) => `${name}-${partition}`)
          }),
        )
        const all = [...new Set(topics.flat())].flatMap((name) =>
          Array.from({ length: counts.get(name) ?? 0 }, (_, partition) => `${name}-${partition}`),
        )
        t.same([...given].sort(), [...all].sort())
      }),
      { numRuns: 200 },
    )
    t.end()
  },
)

function members(...list: readonly [string, readonly string[]][]): Subscriber[] {
  return list.map(([memberId, topics]) => ({ memberId, groupInstanceId: null, topics }))
}

function flat(assignment: ReturnType<typeof range>): unknown {
  return Object.fromEntries([...assignment].map(([id, its]) => [id, Object.fromEntries(its)]))
}

t.test('records without a key stay on a partition with a leader until a batch is full', (t) => {
  const partitioner = new Partitioner(seeded(3), 100)
  const among = { count: 4, usable: [1, 3] }
  const first = partitioner.partitionFor(null, 60, among)
  t.ok(among.usable.includes(first))
  t.equal(partitioner.partitionFor(null, 60, among), first)
  const second = partitioner.partitionFor(null, 60, among)
  t.not(second, first)
  t.equal(
    partitioner.partitionFor(null, 10, { count: 4, usable: [first] }),
    first,
    'no leader, not used',
  )
  partitioner.batchLeft(first)
  t.equal(partitioner.partitionFor(null, 10, { count: 4, usable: [second] }), second)
  t.ok(partitioner.partitionFor(null, 100, { count: 2, usable: [] }) < 2)
  t.end()
})

t.test('backoff grows up to a limit', async (t) => {
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 1000 }), fc.integer(), (attempt, seed) => {
      const ms = backoffMs(attempt, seeded(seed))
      t.ok(ms >= 9 && ms <= 1100)
    }),
  )
})
