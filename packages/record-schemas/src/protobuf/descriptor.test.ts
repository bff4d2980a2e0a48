// Descriptors and verdicts as protoc has them, the forms in which clients send one file, and what other registries
// hold.
import { createFileRegistry, fromBinary, toJson } from '@bufbuild/protobuf'
import { FileDescriptorProtoSchema } from '@bufbuild/protobuf/wkt'
import t, { containing } from 'tap'
import { type NamedSchema, parseProtobufFile, plainProtobuf, readableSchema } from '../index.ts'
import { parseProtobuf } from './parse.ts'

const parse = (schema: string, references: NamedSchema[] = [], lenient = false) =>
  parseProtobuf({ schemaType: 'PROTOBUF', schema, references, lenient })
const p2 = (body: string) => `syntax = "proto2"; ${body}`
const p3 = (body: string) => `syntax = "proto3"; ${body}`
const e23 = (body: string) => `edition = "2023"; ${body}`
const m = (fields: string) => `message M { ${fields} }`
const decoded = (text: string) =>
  fromBinary(FileDescriptorProtoSchema, Buffer.from(parse(text).serialized(), 'base64'))
const CUSTOM = `import "google/protobuf/descriptor.proto"; message Rule { repeated string in = 1; sint64 min = 2; Kind kind = 3; }
  enum Kind { NONE = 0; SOME = 1; } extend google.protobuf.FieldOptions { Rule rule = 5000; }`

t.test('a file has the descriptor that protoc makes', async (t) => {
  const file = decoded(
    p3(
      m('optional int32 a_b = 1; map<int32, M> c = 2; oneof o { bytes d = 3; } reserved 9 to max;'),
    ),
  )
  const field = (name: string, number: number, type: string, more = {}) => ({
    name,
    number,
    label: 'LABEL_OPTIONAL',
    type: `TYPE_${type}`,
    jsonName: name,
    ...more,
  })
  t.strictSame(toJson(FileDescriptorProtoSchema, file), {
    name: 'default',
    syntax: 'proto3',
    messageType: [
      {
        name: 'M',
        field: [
          field('a_b', 1, 'INT32', { jsonName: 'aB', oneofIndex: 1, proto3Optional: true }),
          field('c', 2, 'MESSAGE', { label: 'LABEL_REPEATED', typeName: '.M.CEntry' }),
          field('d', 3, 'BYTES', { oneofIndex: 0 }),
        ],
        nestedType: [
          {
            name: 'CEntry',
            field: [field('key', 1, 'INT32'), field('value', 2, 'MESSAGE', { typeName: '.M' })],
            options: { mapEntry: true },
          },
        ],
        oneofDecl: [{ name: 'o' }, { name: '_a_b' }],
        reservedRange: [{ start: 9, end: 2 ** 29 }],
      },
    ],
  })
  t.ok(createFileRegistry(file, () => undefined).getMessage('M'), 'a client can load it')
  for (const [type, given, wanted] of [
    ['int64', '-9223372036854775807', '-9223372036854775807'],
    ['fixed64', '0xFFFFFFFFFFFFFFFF', '18446744073709551615'],
    ['int32', '017', '15'],
    ['double', '1e20', '1e+20'],
    ['double', '.00001', '1e-05'],
    ['float', '1.50', '1.5'],
    ['float', '-inf', '-inf'],
    ['bytes', '"\\1\\xff" \'"\'', '\\001\\377\\"'],
    ['string', '"\\u00e9\\n\\303\\251"', 'é\né'],
  ])
    t.equal(
      decoded(p2(m(`optional ${type} a = 1 [default = ${given}];`))).messageType[0]?.field[0]
        ?.defaultValue,
      wanted,
    )
})

t.test('a descriptor survives the way through text', async (t) => {
  for (const text of [
    p3(`package p; option go_package = "a/b"; message M { message A {} map<int32, A> a_b = 2; message B {} oneof o { B b = 1; }
      optional string s = 3 [json_name = "t"]; reserved 5 to max; } enum E { option allow_alias = true; X = 0; Y = 0 [deprecated = true]; reserved 2; }
      service S { rpc Get (stream M) returns (M) { option idempotency_level = IDEMPOTENT; } }`),
    p2(
      `${m('required string s = 1 [default = "a\\"b\\1"]; extensions 100 to 199;')} extend M { optional int32 x = 100; }`,
    ),
    p2(
      m(
        'message A {} repeated group Item = 1 { optional A a = 2; } message B {} oneof o { group G = 3 {} }',
      ),
    ),
    p3(`${m('map<string, M> a = 1; repeated .AEntry b = 2;')} message AEntry {}`),
    e23(
      `option features = { enum_type: CLOSED }; ${m('reserved old; int32 a = 1 [features.field_presence = IMPLICIT];')}`,
    ),
    'edition = "2024"; local message A { export enum E { E_A = 0; } }',
    p3(`${CUSTOM} ${m('string a = 1 [(rule) = { in: ["x", "y"] min: -5 }, (rule).kind = SOME];')}`),
    p3(
      `package io.confluent.a; import "confluent/meta.proto"; ${m('string a = 1 [(.confluent.field_meta).tags = "PII"];')}`,
    ),
  ]) {
    const first = parse(text)
    const second = parse(first.serialized())
    t.equal(second.serialized(), first.serialized(), text)
    t.equal(second.identity(), first.identity())
    t.equal(parse(first.normalized()).normalized(), second.normalized())
  }
  const custom = parse(p3(`${CUSTOM} ${m('string a = 1 [(rule).min = -0x10, (rule).in = "x"];')}`))
  t.match(parse(custom.serialized()).canonical, containing('[(rule) = { in: ["x"], min: -16 }]'))
})

t.test('the text that Java makes of a file is the same schema', async (t) => {
  const file = parse(
    p3(`package shop; import "google/protobuf/timestamp.proto"; option java_multiple_files = true; option java_package = "a";
      enum Flag { NONE = 0; MASK = 0xFF; } service S { rpc Get (Cart) returns (Cart) {} }
      message Cart { reserved 9, 10; oneof pay { string card = 3; } map<string, Line> lines = 1; message Line {} google.protobuf.Timestamp at = 2; }`),
  )
  const java = parse(
    p3(`package shop; import "google/protobuf/timestamp.proto"; option java_package = "a"; option java_multiple_files = true;
      message Cart { reserved 9; reserved 10; repeated .shop.Cart.LinesEntry lines = 1; .google.protobuf.Timestamp at = 2 [json_name = "at"];
        oneof pay { string card = 3; } message LinesEntry { option map_entry = true; string key = 1; .shop.Cart.Line value = 2; } message Line {} }
      enum Flag { NONE = 0; MASK = 255; } service S { rpc Get (.shop.Cart) returns (.shop.Cart); }`),
  )
  t.equal(java.identity(), file.identity())
  t.equal(java.normalized(), file.normalized())
  t.match(file.canonical, /message LinesEntry.*message Line /s, 'Java and protoc count alike')
  const readable = readableSchema({ schemaType: 'PROTOBUF', schema: file.canonical })
  t.notMatch(readable, 'map_entry')
  t.equal(parse(readable).serialized(), file.serialized())
  const large = parse(p2(m('optional double a = 1 [default = 1e20];')))
  t.match(parse(large.serialized()).canonical, containing('1e20]'), 'Java reads no plus sign')
  const edition = `option features = { field_presence: IMPLICIT }; ${m('optional E e = 1;')} enum E { A = 0; }`
  t.doesNotThrow(() => parse(parse(edition).normalized()), 'Java leaves the edition out')
  const [plain, tagged] = ['', '[(confluent.field_meta).tags = "PII"]'].map((it) =>
    parse(p3(m(`string a = 1 ${it};`))),
  )
  t.not(plain?.identity(), tagged?.identity())
  t.equal(plain?.identityWithoutOptions(), tagged?.identityWithoutOptions())
  t.not(
    parse(p3('message A {} message B {}')).normalized(),
    parse(p3('message B {} message A {}')).normalized(),
  )
})

t.test(
  'what protoc refuses is refused with its cause, and is still read if a registry holds it',
  async (t) => {
    const cases: [string, RegExp][] = [
      [p3(m('Missing a = 1;')), /M.a: the type Missing is not defined/],
      [p3(m('google.protobuf.Timestamp a = 1;')), /Timestamp is not defined/],
      [p3(`${m('message A {} A.B b = 1;')} message A { message B {} }`), /M.A.B is not defined/],
      [p3(m('int32 a = 1; int32 b = 1;')), /a has the number 1/],
      [p3(m('int32 a = 1; string a = 2;')), /M.a is defined twice/],
      [p3(m('int32 a = 0;')), /cannot have the number 0/],
      [p3(m('int32 a = 19000;')), /cannot have the number 19000/],
      [p3(m('reserved 1; int32 a = 1;')), /number 1 is reserved/],
      [p3(m('reserved "a"; int32 a = 1;')), /name a is reserved/],
      [p3(m('reserved 1 to 5, 5;')), /number 5 is reserved/],
      [p3(m('reserved 1, "a";')), /expected an integer/],
      [p3(m('required int32 a = 1;')), /no required fields/],
      [p3(m('int32 a = 1 [default = 1];')), /no defaults/],
      [p3(m('extensions 1 to 5;')), /no extension ranges/],
      [p3(m('int32 a_b = 1; int32 aB = 2;')), /name aB in JSON/],
      [p3(m('map<float, M> a = 1;')), /map's key/],
      [p3(m('repeated map<int32, M> a = 1;')), /cannot be repeated/],
      [p3(m('oneof o {}')), /oneof has no field/],
      [p3(m('oneof o { repeated int32 a = 1; }')), /cannot be repeated/],
      [p3(m('string a = 1 [packed = true];')), /can be packed/],
      [p3(m('string a = 1 [(unknown) = 1];')), /FieldOptions has no \(unknown\)/],
      [p3(m('option map_entry = true;')), /only the entry of a map/],
      [p3(m('string a = 1 [json_name = "\\d"];')), /no escape/],
      [
        p3(`option optimize_for = .SPEED; ${m('int32 a = 1 [(b)) = { c: [1] }];')}`),
        /expected a value/,
      ],
      [p3('option java_package = 1;'), /does not fit/],
      [p3('option java_package = "a"; option java_package = "b";'), /set twice/],
      [p3('option features.enum_type = OPEN;'), /only an edition/],
      [p3('enum E { A = 1; }'), /first value/],
      [p3('enum E {}'), /no value/],
      [p3('enum E { A = 0; B = 0; }'), /without allow_alias/],
      [p3('enum E { E_A = 0; A = 1; }'), /case and prefix/],
      [p3('enum E { A = 0; } enum F { A = 0; }'), /A is defined twice/],
      [p3('enum E { A = 0; } service S { rpc Get (E) returns (E); }'), /not a message/],
      [p3('import "a.proto";'), /no reference of that name/],
      [p3('export message M {}'), /expected a statement/],
      ['package a; syntax = "proto3";', /first statement/],
      [p2(m('int32 a = 1;')), /required, optional or repeated/],
      [p2(m('optional int32 a = 1 [default = "x"];')), /does not fit/],
      [p2(`${m('')} extend M { optional int32 a = 1; }`), /no extension number 1/],
      [e23(m('optional int32 a = 1;')), /field_presence instead/],
      [e23(m('option features.enum_type = OPEN;')), /cannot be set here/],
      [e23(m('int32 a = 1 [features.message_encoding = DELIMITED];')), /cannot have features/],
      ['edition = "2024"; message lower {}', /title case/],
    ]
    for (const [text, message] of cases) {
      t.throws(() => parse(text), { name: 'InvalidSchemaError', message }, text)
      const held = parse(text, [], true)
      t.equal(parse(held.canonical, [], true).normalized(), held.normalized())
      t.ok(held.serialized())
    }
    t.throws(() => parse(p3('\n\nmessage M { int32 a 1; }')), /line 3: expected "="/)
    t.throws(() => parse('syntax = "proto4";'), /proto4/)
    t.throws(() => parse('hello'), /not a .proto file/)
    const named = Buffer.from('\x22\x08\x0a\x06A {} B', 'latin1').toString('base64')
    t.throws(() => parse(named), /"A {} B" is not a name/)
    const held = parse(
      p3(m('google.protobuf.Timestamp at = 1; Inner b = 2;')) +
        'message N { message Inner { int32 x = 1; } }',
      [],
      true,
    )
    t.strictSame(plainProtobuf(held).decode(Buffer.from('0a0012020801', 'hex'), 'json'), {
      at: '1970-01-01T00:00:00Z',
      b: { x: 1 },
    })
  },
)

t.test('a local file is read with its imports, of which it sees the public ones', async (t) => {
  const files = new Map([
    ['a.proto', `\uFEFF${p3('import public "b.proto";\r\nimport "c.proto";')}`],
    ['b.proto', p3('package b; message B { int32 x = 1; }')],
    ['c.proto', p3('message C {}')],
    ['loop.proto', p3('import "loop.proto";')],
  ])
  const local = (body: string) => parseProtobufFile(p3(body), (path) => files.get(path))
  const schema = local(`import "a.proto"; import "google/type/date.proto"; ${m('b.B b = 1;')}`)
  t.strictSame(plainProtobuf(schema).decode(Uint8Array.of(10, 2, 8, 7), 'json'), { b: { x: 7 } })
  t.same(plainProtobuf(schema, 'b.B').encode({ x: 7 }), Buffer.of(8, 7))
  t.equal(plainProtobuf(local('import public "b.proto";')).message, 'b.B')
  t.throws(() => plainProtobuf(schema, 'X'), /no message X; it has M/)
  t.throws(() => local(`import "a.proto"; ${m('C c = 1;')}`), /does not import/)
  t.throws(() => local('import "loop.proto";'), /leads back to itself/)
})
