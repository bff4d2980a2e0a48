// A file that is about a schema, or is other JSON, is never taken for a JSON Schema that accepts anything.

import t from 'tap'
import { schemaIn } from './schema-file.ts'

const AVRO = '{"type":"record","name":"Order","fields":[]}'
const read = (document: object, type?: string) =>
  schemaIn('saved.json', JSON.stringify(document), type, [])

t.test('what a registry or `schema get --json` has printed gives the schema inside', async (t) => {
  const references = [{ name: 'a.proto', subject: 'a', version: 2 }]
  const proto = { schemaType: 'PROTOBUF', schema: 'message A {}', references }
  t.strictSame(read({ subject: 's', version: 1, id: 3, ...proto }), proto)
  t.strictSame(read({ schema: AVRO }), { schemaType: 'AVRO', schema: AVRO, references: [] })
  t.throws(() => read(proto, 'json'), /of the type PROTOBUF, not json/)
  t.throws(() => read({ schema: JSON.parse(AVRO) }), /"schema" is not as a registry writes it/)
})

t.test('other JSON is refused, unless its type is named', async (t) => {
  t.throws(() => read({ id: 7, item: 'tea' }), /is not a schema: it has "id"/)
  t.throws(() => read({ orderId: 1, lineItems: [] }), /is not a schema/)
  t.throws(() => read({ name: 'Order', fields: [] }), /not the "type": "record" of Avro/)
  t.equal(read({ id: 7 }, 'json').schemaType, 'JSON')
  for (const schema of [{}, { title: 'Any' }, { type: 'object', schema: 'own', 'x-own': 1 }])
    t.match(read(schema), { schemaType: 'JSON', schema: JSON.stringify(schema) })
})

t.test('the rules of a saved schema are not dropped', async (t) => {
  const ruleSet = { domainRules: [{ name: 'encrypt' }] }
  const text = (more: object) => JSON.stringify({ schema: '"int"', ...more })
  t.throws(() => schemaIn('saved.json', text({ ruleSet }), undefined, []), /has "ruleSet"/)
  t.equal(schemaIn('saved.json', text({ metadata: {} }), undefined, []).schema, '"int"')
})
