// Generated readers take any name, default and width of a schema, and need no `eval`.
import { execFileSync } from 'node:child_process'
import { execPath } from 'node:process'
import t from 'tap'
import type { AvroType } from '../avro/parse.ts'
import { decodeFramed, encodeFramed, parseSchema, plainProtobuf } from '../index.ts'
import { parseProtobuf } from '../protobuf/parse.ts'
import { avroReader } from './avro-read.ts'
import { GeneratedFunction, js } from './generated-code.ts'
import { Walk } from './walk.ts'
import { WireReader } from './wire.ts'

const INHERITED = ['__proto__', 'constructor', 'toString', 'hasOwnProperty']
const IN_SOURCE = ['wire', 'walk', 'form', 'unknown', 'this', 'c0', 'v0', 'constants']
const TEXTS = [
  '"]; throw 1; //',
  "'; throw 1; //",
  '`$' + '{wire.x.y}`',
  '\\',
  '\u2028throw 1\u2029',
  '\n*/',
  '\ud800',
  '',
  '0',
]

const avro = (schema: unknown) =>
  parseSchema({ schemaType: 'AVRO', schema: JSON.stringify(schema) })
const record = (fields: unknown[], name = 'R') => ({ type: 'record', name, fields })
const protobuf = (body: string) =>
  plainProtobuf(parseProtobuf({ schemaType: 'PROTOBUF', schema: `syntax = "proto3"; ${body}` }))
const numbered = (names: readonly string[]) => Object.fromEntries(names.map((it, at) => [it, at]))

t.test('a string in a template stays a string', async (t) => {
  for (const text of TEXTS) t.equal(new GeneratedFunction().compile(js`return ${text}`), text)
})

t.test('each name of a field becomes an own field of a plain object', async (t) => {
  const names = [...INHERITED, ...IN_SOURCE]
  const value = numbered(names)
  const schema = avro(record(names.map((name) => ({ name, type: 'int' }))))
  const message = protobuf(
    `message M { ${names.map((it, at) => `int32 ${it} = ${at + 1};`).join(' ')} }`,
  )
  for (const decoded of [
    decodeFramed(schema, encodeFramed(schema, 1, value), 'native').value,
    message.decode(message.encode(value), 'native'),
  ]) {
    t.strictSame(Object.entries(Object(decoded)), Object.entries(value))
    t.equal(Object.getPrototypeOf(decoded), Object.prototype)
  }
})

t.test('a reader does not rely on the parser to refuse a name', async (t) => {
  const schema = avro(record(TEXTS.map((_, at) => ({ name: `f${at}`, type: 'int' }))))
  const { type }: { type: AvroType } = Object(schema)
  if (type.kind !== 'record') throw new Error('expected a record')
  for (const [at, field] of type.fields.entries()) Object.assign(field, { name: TEXTS[at] })
  const wire = new WireReader(Buffer.from(TEXTS.map((_, at) => 2 * at)), new Walk(100))
  t.strictSame(avroReader(type, type)(wire, 'native'), numbered(TEXTS))
})

t.test('a branch named __proto__ is an own field', async (t) => {
  const schema = avro([record([{ name: 'a', type: 'int' }], '__proto__'), 'int', 'string'])
  const { value } = decodeFramed(schema, Buffer.from('0000000001000e', 'hex'), 'native')
  t.strictSame(Object.entries(Object(value)), [['__proto__', { a: 7 }]])
})

t.test('a default stays a value', async (t) => {
  const texts = TEXTS.filter((it) => it.isWellFormed())
  const writer = avro(record([]))
  const reader = avro(
    record(texts.map((it, at) => ({ name: `f${at}`, type: 'string', default: it }))),
  )
  const { value } = decodeFramed(writer, encodeFramed(writer, 1, {}), 'native', reader)
  t.strictSame(Object.values(Object(value)), texts)
})

t.test('a type with thousands of fields may contain itself as deep as any other', async (t) => {
  const names = Array.from({ length: 5_000 }, (_, at) => `f${at}`)
  const fields = names.map((it, at) => `optional string ${it} = ${at + 2};`)
  const message = protobuf(`message M { M next = 1; ${fields.join(' ')} }`)
  // The long text gives the record a budget for so many fields.
  let value: object = { f4999: 'x'.repeat(50_000) }
  for (let depth = 1; depth < 199; depth++) value = { next: value, f7: 'a' }
  t.equal(JSON.stringify(message.decode(message.encode(value), 'native')), JSON.stringify(value))

  const nulls = names.map((name) => ({ name, type: 'null' }))
  const schema = avro(record([{ name: 'next', type: ['null', 'R'] }, ...nulls]))
  const endless = Buffer.concat([Buffer.from('0000000001', 'hex'), Buffer.alloc(100_000, 2)])
  t.throws(() => decodeFramed(schema, endless, 'native'), {
    message: /nested more than|needs more than/,
  })
})

t.test('a field of a oneof forgets its earlier parts if another field came between', async (t) => {
  const message = protobuf(
    'message M { oneof o { N a = 1; int32 b = 2; } } message N { int32 x = 1; int32 y = 2; }',
  )
  const decoded = (hex: string) => message.decode(Buffer.from(hex, 'hex'), 'native')
  t.strictSame(decoded('0a0208010a021002'), { a: { x: 1, y: 2 } })
  t.strictSame(decoded('0a02080110050a021002'), { a: { x: 0, y: 2 } })
  t.strictSame(decoded('0a0208011005'), { b: 5 })
})

t.test('keys of maps that have the same hash stay apart', async (t) => {
  const schema = avro({ type: 'map', values: 'int' })
  const value = numbered(['Aa', 'BB', 'AaAa', 'BBBB', 'AaBB', 'é', '', '__proto__'])
  const bytes = encodeFramed(schema, 1, value)
  for (const _ of ['first', 'again'])
    t.strictSame(
      Object.entries(Object(decodeFramed(schema, bytes, 'native').value)),
      Object.entries(value),
    )
})

t.test('Avro and Protobuf are read where eval is disallowed', async (t) => {
  const program = `
    import { decodeFramed, parseSchema } from ${JSON.stringify(import.meta.resolve('../index.ts'))}
    const read = (schemaType, schema, hex) =>
      decodeFramed(parseSchema({ schemaType, schema }), Buffer.from('0000000001' + hex, 'hex'), 'json').value
    console.log(JSON.stringify([
      read('AVRO', '{"type":"record","name":"R","fields":[{"name":"a","type":"int"}]}', '02'),
      read('PROTOBUF', 'syntax = "proto3"; message M { int32 a = 1; }', '000802'),
    ]))`
  const words = ['--disallow-code-generation-from-strings', '--input-type=module', '-e', program]
  t.equal(execFileSync(execPath, words, { encoding: 'utf8' }), '[{"a":1},{"a":2}]\n')
})
