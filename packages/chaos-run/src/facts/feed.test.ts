// What a feed writes for the text of a scenario.

import { compileScenario, readScenario } from '@actorlog/chaos/scenario'
import t from 'tap'
import { feedRecords, feedsOf, idField } from '../index.ts'
import { selects } from './where.ts'

const plan = (text: string) => compileScenario(readScenario(text))
const scenario = (params: string) => `workloads: [{ kind: feed, params: { topic: o, ${params} } }]`
function records(params: string, ...steps: number[]) {
  const feeds = feedsOf(plan(scenario(params)))
  return feeds.flatMap((feed) => steps.flatMap((n) => feedRecords(feed, n, 5)))
}

t.test('numbers keep their digits and their type', async (t) => {
  for (const [written, value] of [
    [
      '{ id: 1234567890123456789, price: 10.0, rate: 1.50, big: 1e3 }',
      '{"id":1234567890123456789,"price":10.0,"rate":1.50,"big":1e3}',
    ],
    [
      "{ a: {{n}}, b: '{{n}}', c: {{key}}, d: [007, 0x10, null, true] }",
      '{"a":3,"b":"3","c":"o-3","d":["007",16,null,true]}',
    ],
    ['12345678901234567890', '12345678901234567890'],
    ['&v { x: 2.0 }, headers: { copy: *v }', '{"x":2.0}'],
    ['{{n}}', '3'],
  ])
    t.equal(records(`value: ${written}`, 3)[0]?.value, value)
  t.match(records('key: 007, headers: { v: 1.0 }', 1), [
    { key: '007', headers: [{ key: 'v', value: '1.0' }] },
  ])
})

t.test('keys may repeat, unless expect tells records by them', async (t) => {
  t.same(
    records("key: 'a-{{n}}', keys: 2", 1, 2, 3).map(({ key }) => key),
    ['a-1', 'a-2', 'a-1'],
  )
  const ids = records("key: a, value: '{{uuid}}'", 1, 2).map(({ value }) => value)
  t.match(ids[0], /^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-8[\da-f]{3}-[\da-f]{12}$/)
  t.not(ids[0], ids[1])
  t.throws(() => plan(`${scenario('key: a')}\nexpect: [{ from: o, to: p }]`), /repeats.*another by/)
  t.ok(plan(`${scenario('key: a')}\nexpect: [{ from: o, to: p, by: value.n }]`))
})

t.test('extra records follow the ordinary one', async (t) => {
  const every = 'every: { duplicate: 2, aborted: 2, tombstone: 2, malformed: 2 }'
  t.same(
    records(`value: { n: {{n}} }, ${every}`, 1, 2).map(({ key, value }) => `${key} ${value}`),
    [
      'o-1 {"n":1}',
      'o-2 {"n":2}',
      'o-2 {"n":2}',
      'o-1000000002 {"n":1000000002}',
      'o-2 null',
      'o-2000000002 {"n":200<malformed',
    ],
  )
})

t.test('a value that is used again gets a new id of the same form', async (t) => {
  for (const [id, next] of [
    ['9007199254740993', '9007199255740993'],
    ['"ORD-0042"', '"ORD-1000042"'],
    ['"abc"', '"abc-1"'],
    ['"123e4567-e89b-12d3-a456-426614174000"', '"123e4567-e89b-12d3-a456-426614184000"'],
  ]) {
    const value = (text = '') => `{"customerId": 7, "order": {"orderId": ${text}}, "ref": ${id}}`
    t.equal(idField('orders', [value(id)]), 'value.order.orderId')
    const written = records(`value: '${value(id)}', unique: value.order.orderId`, 1, 2)
    t.same(
      written.map((each) => each.value),
      [value(id), value(next)],
    )
  }
  t.equal(idField('orders', ['{"id":1,"paid":true}', '{"id":1,"paid":false}']), undefined)
})

t.test('where selects by values, ranges, patterns and presence', async (t) => {
  const record = {
    key: 'k',
    value: '{"id":1234567890123456789,"type":"a","sum":5,"no":null}',
    headers: [],
  }
  const isSelected = (where: string) => {
    const [expectation] =
      plan(`expect: [{ from: o, to: [p, q], where: { ${where} } }]`).expect ?? []
    return selects((expectation && 'to' in expectation && expectation.where) || {}, record)
  }
  for (const where of [
    'value.id: 1234567890123456789',
    'value.type: [a, b], key: k',
    'value.sum: { min: 5, max: 5 }',
    'value.no: { exists: false }',
    'value: { matches: sum }',
  ])
    t.ok(isSelected(where), where)
  for (const where of [
    'value.id: 1234567890123456788',
    'value.type: { not: a }',
    'value.sum: { min: 6 }',
    'header.h: { max: 1 }',
  ])
    t.notOk(isSelected(where), where)
  t.throws(() => isSelected('type: a'), /where\.type.*value\.FIELD/)
  t.throws(() => isSelected("key: { matches: '(' }"), /regular expression/)
})
