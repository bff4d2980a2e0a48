// A codec writes a value with all its data, or refuses it.
// biome-ignore-all lint/suspicious/noExplicitAny: the values are wrong on purpose.

import { type Codec, topic } from '@actorlog/client'
import { processor } from '@actorlog/stateful-system'
import t from 'tap'
import { System } from './actors/system.ts'
import { Cluster } from './cluster/cluster.ts'
import { codec } from './schemas/codec.ts'

class Money {
  readonly currency = 'EUR'
  readonly #cents = 5
  get cents() {
    return this.#cents
  }
}

class Opaque {
  readonly #cents = 5
  times(count: number) {
    return count * this.#cents
  }
}

const textOf = (value: unknown) => Buffer.from(codec.json().encode(value) ?? []).toString()

t.test('codec.json() refuses what JSON would lose, and names its place', async (t) => {
  const lost = [
    ...[new Map([[1, 2]]), new Set([1]), new WeakMap(), Promise.resolve(), Symbol('a')],
    ...[Number.NaN, Number.NEGATIVE_INFINITY, new Float64Array([Number.NaN]), new Date('never')],
    ...[new Error('a'), /a/, new ArrayBuffer(1), new URLSearchParams('a=1'), [1].values()],
    ...[new Money(), new Opaque(), { toJSON: () => new Set([1]) }],
  ]
  for (const part of lost) {
    const message = /^cannot encode .* in 'lines\.1\.price/
    t.throws(() => textOf({ lines: [null, { price: part }] }), { code: 'INVALID_RECORD', message })
  }
  const { encode } = codec.json()
  for (let count = 0; count < 2000; count++) encode({ total: null })
  t.throws(() => encode({ total: Number.NaN }), /NaN in 'total'/, 'also after many values')
})

t.test('what JSON converts on purpose is written', async (t) => {
  class Price {
    readonly cents = 5
    get euros() {
      return this.cents / 100
    }
  }
  const shown = Object.assign(new Money(), { toJSON: () => 5 })
  const value = [new Date(0), { a: undefined }, new URL('file:///'), new Price(), shown, 1n]
  t.equal(textOf(value), '["1970-01-01T00:00:00.000Z",{},"file:///",{"cents":5},5,1]')
  t.equal(textOf(Object.assign(Object.create(null), { a: 1 })), '{"a":1}')
})

t.test('a private method alone loses nothing, and a refusal names the getter', async (t) => {
  class Line {
    readonly count = 2
    #format() {
      return `${this.count}x`
    }
    toString() {
      return this.#format()
    }
  }
  class Order {
    readonly items = [2, 3]
    #total: number | undefined
    get total() {
      this.#total ??= this.items.length
      return this.#total
    }
  }
  t.equal(textOf(new Line()), '{"count":2}')
  t.throws(() => textOf(new Order()), /Order: its getter 'total' uses a private .*toJSON.*plain/)
})

t.test('an undefined value is refused, and one that is left out is a tombstone', async (t) => {
  await using cluster = await Cluster.start({ brokers: 1 })
  await using system = await System.start({ workers: 0, cluster })
  system.watch(() => {})
  const users = topic('users', { key: codec.string, value: codec.json(), partitions: 1 })
  const mistyped: any = { key: 'ann', value: undefined }
  const refusal = /value is undefined.*value: null/
  for (const to of [users, 'users'] as any[])
    await t.rejects(cluster.producer().send(to, mistyped), refusal)
  await cluster.producer().send(users, { key: 'bob' })
  const process = function (this: any) {
    this.send('copies', mistyped)
  }
  await system.run(processor('copy', { input: users, retry: { attempts: 1 }, process }))
  for await (const record of cluster.consumer({ topics: 'copy-dead-letters', from: 'earliest' })) {
    t.strictSame([String(record.key), record.value], ['bob', null])
    t.match(record.headers.get('dead-letter.error'), refusal)
    break
  }
})

t.test('a text with half a surrogate pair is refused', async (t) => {
  for (const { encode } of [codec.string, codec.raw]) {
    t.throws(() => encode('🙂'.slice(0, 1)), /half a surrogate pair/)
    t.equal(encode('🙂')?.length, 4)
  }
})

t.test('a header with half a surrogate pair is refused', async (t) => {
  await using cluster = await Cluster.start()
  const half = '🙂'.slice(0, 1)
  const refusal = { code: 'INVALID_RECORD', message: /half a surrogate pair/ }
  for (const headers of [{ mood: half }, { [half]: 'a' }])
    await t.rejects(cluster.producer().send('orders', { value: 'book', headers }), refusal)
})

t.test('the codecs of a registry lose no data, and write null as a tombstone', async (t) => {
  await using cluster = await Cluster.start({ schemaRegistry: true })
  const registry = cluster.schemaRegistryUrl
  const send = (name: string, value: Codec<any>, given: unknown) =>
    cluster.producer().send(topic(name, { key: codec.raw, value }), { value: given })
  const schema = 'syntax = "proto3"; message Money { string currency = 1; int32 cents = 2; }'
  const json = codec.json({ registry, schema: {} })
  await t.rejects(send('proto', codec.protobuf({ registry, schema }), new Money()), /of Money/)
  await t.rejects(send('json', json, { price: [new Money()] }), /of Money/)
  await t.rejects(send('json', json, new Map([[{}, 1]])), { code: 'INVALID_RECORD' })
  const proto = codec.protobuf({ registry, schema })
  await t.rejects(send('proto', proto, new Money()), /its getter 'cents' uses a private .*plain/)
  await t.rejects(send('proto', proto, new (class extends Opaque {})()), /an instance of a class /)
  const map = codec.avro({ registry, schema: { type: 'map', values: 'string' } })
  await t.rejects(send('map', map, new Set(['a'])), /expected an object, not a Set/)
  await t.rejects(send('map', map, new Map([[{}, 'a']])), /not a Map with an object as a key/)
  for (const [name, value] of Object.entries({ proto, map }))
    await t.rejects(send(name, value, null), /wrap the codec in codec\.nullable/)
  const avro = codec.avro({ registry, schema: ['null', 'int'] })
  for (const [name, value] of Object.entries({ json, avro })) {
    await send(name, value, null)
    for (const topics of [name, topic(name, { key: codec.raw, value })])
      for await (const record of cluster.consumer({ topics, from: 'earliest' })) {
        t.equal(record.value, null)
        break
      }
  }
})

t.test('a rule that we cannot run refuses the write', async (t) => {
  await using cluster = await Cluster.start({ schemaRegistry: true })
  const registry = cluster.schemaRegistryUrl
  const rule = { name: 'pii', kind: 'TRANSFORM', type: 'ENCRYPT', mode: 'WRITEREAD', tags: ['PII'] }
  const sendWith = async (name: string, rules: object[], make: (options: object) => Codec<any>) => {
    const [schemaType, schema] = make === codec.avro ? ['AVRO', '"string"'] : ['JSON', '{}']
    await fetch(`${registry}/subjects/${name}-value/versions`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ schemaType, schema, ruleSet: { domainRules: rules } }),
    })
    const sends = [{}, { schema }, { schema, register: false }].map((options) => {
      const to = topic(name, { key: codec.raw, value: make({ registry, ...options }) })
      return cluster.producer().send(to, { value: 'card' })
    })
    return (await Promise.allSettled(sends)).map((it) =>
      'reason' in it ? it.reason.message : 'sent',
    )
  }
  const refused = Array(3).fill(/the rule 'pii' of the type ENCRYPT/)
  t.match(await sendWith('avro', [rule], codec.avro), refused)
  t.match(await sendWith('json', [rule], codec.json), refused)
  const idle = [
    { ...rule, disabled: true },
    { ...rule, name: 'reading', mode: 'READ' },
  ]
  t.same(await sendWith('idle', idle, codec.avro), ['sent', 'sent', 'sent'])
})

t.test('the headers of a record are kept in JSON, and a spread throws', async (t) => {
  await using cluster = await Cluster.start()
  const headers = [
    ['trace', 'abc'],
    ['via', 'a'],
    ['via', 'b'],
    ['raw', Uint8Array.of(255)],
    ['none', null],
  ] as const
  await cluster.producer().send('orders', { value: 'book', headers })
  for await (const record of cluster.consumer({ topics: 'orders', from: 'earliest' })) {
    const raw = { type: 'Buffer', data: [255] }
    t.strictSame(JSON.parse(JSON.stringify(record.headers)), {
      trace: 'abc',
      via: ['a', 'b'],
      raw,
      none: null,
    })
    const spread = { value: 'book', headers: { ...record.headers, extra: '1' } }
    await t.rejects(
      async () => cluster.producer().send('orders', spread),
      /write \[\.\.\.record.headers/,
    )
    t.equal(structuredClone({ ...record }).topic, 'orders')
    break
  }
})
