// Which values the codecs of a registry write: instances of generated classes and of others, and the values of JSON.
// biome-ignore-all lint/suspicious/noExplicitAny: the values are wrong on purpose.

import { type Codec, copyForEncoding, topic } from '@actorlog/client'
import t from 'tap'
import { Cluster } from '../cluster/cluster.ts'
import { codec } from './codec.ts'

const cluster = await Cluster.start({ brokers: 1, schemaRegistry: true })
t.teardown(() => cluster[Symbol.asyncDispose]())

let subjects = 0
async function ready(make: (options: object) => Codec<any>, schema: unknown) {
  const made = make({ registry: cluster.schemaRegistryUrl, subject: `s${subjects++}`, schema })
  await made.prepareEncode?.()
  await made.prepareDecode?.(made.encode(make === codec.json ? 1 : {}))
  return (value: unknown) => made.decode(made.encode(value))
}

/** As protobuf.js makes one, with its defaults on the prototype. */
function generated(defaults: object): new (fields?: object) => any {
  class Message {
    constructor(fields?: object) {
      Object.assign(this, fields)
    }
    toJSON() {
      return { ...this }
    }
  }
  Object.assign(Message.prototype, defaults)
  return Message
}

class Shown {
  readonly #cents = 500
  toJSON() {
    return { cents: this.#cents }
  }
}
class Renamed {
  readonly #cents = 500
  get amount() {
    return this.#cents
  }
}
class Opaque {
  readonly #cents = 500
  times(count: number) {
    return count * this.#cents
  }
}
class Iterated {
  readonly #cents = [500];
  [Symbol.iterator]() {
    return this.#cents.values()
  }
}
class WithGetter {
  readonly #cents = 500
  get cents() {
    return this.#cents
  }
}
const withDataElsewhere = [
  ...[new Shown(), new Renamed(), new Opaque(), new Iterated(), Object.create({ amount: 500 })],
  Object.assign(new (class Keyed {})(), { [Symbol('cents')]: 500 }),
  Object.assign(new Shown(), { id: 'a' }),
]

t.test('both JSON codecs write and refuse the same values', async (t) => {
  const plain = codec.json()
  const codecs = [(it: unknown) => plain.decode(plain.encode(it)), await ready(codec.json, {})]
  class Tagged {
    readonly cents = 5
    get [Symbol.toStringTag]() {
      return 'Tagged'
    }
    get euros() {
      return this.cents / 100
    }
  }
  const written = [
    ...[
      new Date(0),
      Temporal.Instant.from('2026-01-01T00:00:00.000000001Z'),
      Temporal.Duration.from('P1M'),
    ],
    ...[
      new Shown(),
      new Tagged(),
      new URL('file:///'),
      { toJSON: (key: string) => key },
      { toJSON() {} },
    ],
    ...[{ method() {}, none: undefined }, [undefined], Object(1), Object('a'), JSON.rawJSON('1.5')],
    ...[
      Buffer.of(1),
      Uint8Array.of(1),
      new Map(),
      new Set(),
      Object.assign(Object.create({ a: 1 }), { a: 2 }),
    ],
  ]
  const refused = [
    ...[
      new Date('never'),
      Number.NaN,
      Object(Number.NaN),
      Symbol('a'),
      [() => 1],
      new Set([1]),
      new Error('a'),
      /a/,
    ],
    ...[Promise.resolve(), new WithGetter(), new Opaque(), { toJSON: () => new Opaque() }],
    Object.assign(Object.create({ total: 5000 }), { id: 1 }),
    Object.assign(Object.create(Object.create(null, { total: { value: 5000 } })), { id: 1 }),
  ]
  for (const through of codecs) {
    for (const it of written) {
      const expected = JSON.parse(JSON.stringify({ it }))
      t.strictSame([through({ it }), through(copyForEncoding({ it }))], [expected, expected])
    }
    for (const it of refused) t.throws(() => through({ it }), { message: /^it: |in 'it/ })
    t.throws(() => through({ paidAt: new Date('never') }), /an invalid Date in 'paidAt'/)
  }
  t.strictSame(codecs[1]?.(new Map([['a', new Date(0)]])), { a: '1970-01-01T00:00:00.000Z' })
  t.throws(() => codecs[1]?.(new Map([['a', new Date('never')]])), /an invalid Date in 'a'/)
})

t.test('both JSON codecs write a consumed record with its headers', async (t) => {
  const notes = topic('notes', { key: codec.string, value: codec.json() })
  await cluster.producer().send(notes, { key: 'k', value: { a: 1 }, headers: { trace: 'abc' } })
  await using consumer = cluster.consumer({ topics: notes, from: 'earliest' })
  for await (const record of consumer) {
    const expected = { key: 'k', value: { a: 1 }, headers: { trace: 'abc' } }
    t.match(codec.json().decode(codec.json().encode(record)), expected)
    t.match((await ready(codec.json, {}))(record), expected)
    break
  }
})

t.test("Avro writes no default in the place of an instance's data", async (t) => {
  const fields = [
    { name: 'id', type: ['null', 'string'], default: null },
    { name: 'cents', type: 'long', default: 0 },
    { name: 'tags', type: { type: 'map', values: 'int' }, default: {} },
    { name: 'ping', type: ['null', { type: 'record', name: 'Ping', fields: [] }], default: null },
  ]
  const through = await ready(codec.avro, { type: 'record', name: 'Payment', fields })
  for (const it of withDataElsewhere) {
    t.throws(() => through(it), /would lose data/)
    t.throws(() => through({ tags: it }), { message: /^tags: an instance of/ })
  }
  t.throws(() => through({ ping: new Shown() }), { message: /^ping: an instance of Shown/ })
  const Payment = generated({})
  t.throws(() => through(new Payment({ amount: 1 })), /amount: is no field/)
  t.match(through(new Payment()), { id: null, cents: 0n })
  t.match(through(new WithGetter()), { cents: 500n })
  t.match(through(Object.create({ cents: 500 })), { cents: 500n })
  class Ping {
    clone() {
      return new Ping()
    }
  }
  t.strictSame(through({ ping: new Ping() }).ping, {})
})

const ORDER = `syntax = "proto3"; import "google/protobuf/struct.proto"; import "google/protobuf/wrappers.proto";
  message Order { string id = 1; optional int64 cents = 2; Order next = 3; map<sint64, string> by_id = 4;
    oneof paid_by { string card_no = 5 [json_name = "card"]; Order voucher = 6; }
    google.protobuf.Struct extra = 7; google.protobuf.StringValue note = 8; }`

t.test(
  'Protobuf writes an empty instance, and refuses one that has its data elsewhere',
  async (t) => {
    const through = await ready(codec.protobuf, ORDER)
    const empty = { id: '', by_id: {} }
    for (const Order of [generated({ cents: 0 }), generated({ cents: 7 }), generated({}), class {}])
      t.strictSame(through({ next: new Order() }).next, empty)
    for (const it of [...withDataElsewhere, new WithGetter(), Object.create({ cents: 500 })]) {
      t.throws(() => through({ next: it }), { message: /^next: an instance of .* would lose data/ })
      t.throws(() => through({ extra: it }), /would lose data/)
    }
    t.throws(() => through(new (generated({}))({ amount: 1 })), /amount: is no field/)
    class Computed {
      readonly id = 'abc'
      get cents() {
        return this.id.length
      }
    }
    t.match(through(new Computed()), { id: 'abc', cents: 3n })
  },
)

t.test('Protobuf writes the messages of protobuf.js and protobuf-es', async (t) => {
  const through = await ready(codec.protobuf, ORDER)
  const expected = {
    id: '',
    cents: -5n,
    by_id: { '-2': 'a' },
    card_no: '4',
    extra: { a: [null] },
    note: 'n',
  }
  const Order = generated({ cents: null, byId: {}, cardNo: null, extra: null, note: null })
  const order = new Order({
    cents: Object.create({ __isLong__: true, toString: () => '-5' }),
    byId: { [`\xfe${'\xff'.repeat(7)}`]: 'a' },
    cardNo: '4',
    extra: new (generated({ fields: {} }))({
      fields: { a: { listValue: { values: [{ nullValue: 0 }] } } },
    }),
    note: new (generated({ value: '' }))({ value: 'n' }),
  })
  t.strictSame(through(order), expected)
  t.strictSame(through(new Order({ extra: { fields: { a: { boolValue: true } } } })).extra, {
    a: true,
  })
  t.throws(() => through({ byId: { abcdefgh: 'a' } }), /expected an integer/)
  Object.defineProperty(order, '$unknowns', { value: [Buffer.of(0xf8, 7, 1)] })
  t.throws(() => through(order), /delete \$unknowns/)
  const message = {
    $typeName: 'Order',
    cents: -5n,
    byId: { '-2': 'a' },
    extra: { a: [null] },
    note: 'n',
  }
  t.strictSame(through({ ...message, paidBy: { case: 'cardNo', value: '4' } }), expected)
  t.equal(through({ ...message, paidBy: { case: undefined } }).card_no, undefined)
  t.throws(() => through({ ...message, $typeName: 'Refund' }), /"Order", not "Refund"/)
  t.throws(() => through({ ...message, $unknown: [{ no: 99 }] }), /delete \$unknown/)
})
