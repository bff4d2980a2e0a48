// Protobuf's texts, each compatibility rule, and that compatible schemas read each other's data.
import { searchSize } from '@actorlog/assert/long-tests'
import * as fc from 'fast-check'
import t from 'tap'
import { incompatibilities, type NamedSchema, parseSchema, plainProtobuf } from '../index.ts'
import { parseProtobuf } from './parse.ts'

const proto = (body: string, references: NamedSchema[] = []) =>
  parseProtobuf({
    schemaType: 'PROTOBUF',
    references,
    schema: /^(syntax|edition)/.test(body) ? body : `syntax = "proto3"; ${body}`,
  })
const m = (fields: string) => `message M { ${fields} }`
const SPELLED_OUT =
  'repeated .M.AEntry a = 1; message AEntry { option map_entry = true; string key = 1; int64 value = 2; }'
const proto2 = (fields: string) => `syntax = "proto2"; ${m(fields)}`

t.test('a file as people save it gives the clean text', async (t) => {
  const schema =
    '\uFEFF// licence\r\nsyntax="proto3";\r\n/** doc */ message M{string a=1[(confluent.field_meta).params={key:"//;"}];; // a\u2028note\r\n}\r\n'
  t.equal(
    parseSchema({ schemaType: 'PROTOBUF', schema }).canonical,
    'syntax = "proto3";\n\nmessage M {\n  string a = 1 [(confluent.field_meta).params = { key: "//;" }];\n}\n',
  )
})

t.test('normalizing orders fields and names types in full, but moves no message', async (t) => {
  const one = proto(
    'package p; message B {} message A { B b = 2; int32 a = 1; enum E { Z = 0; N = -1; } }',
  )
  const two = proto(
    'package p; message B {} message A { enum E { Z = 0; N = -1; } int32 a = 1; p.B b = 2; }',
  )
  t.not(one.canonical, two.canonical)
  t.equal(one.normalized(), two.normalized())
  t.match(one.normalized(), /message B.*message A.*\.p\.B b = 2.*Z = 0.*N = -1/s)
})

t.test('well-known types need no reference', async (t) => {
  const types = {
    any: 'Any',
    api: 'Api',
    type: 'Type',
    struct: 'Value',
    wrappers: 'Int32Value',
    descriptor: 'FileOptions',
  }
  const imports = Object.keys(types).map((it) => `import "google/protobuf/${it}.proto";`)
  const fields = Object.values(types).map((it, at) => `google.protobuf.${it} f${at} = ${at + 1};`)
  t.doesNotThrow(() => proto(imports.join('') + m(fields.join(''))))
  for (const name of 'api type source_context empty duration field_mask timestamp'.split(' '))
    t.doesNotThrow(() => proto(`import "google/protobuf/${name}.proto";`), name)
  const names =
    'calendar_period color date datetime dayofweek decimal expr fraction interval latlng money month phone_number postal_address quaternion timeofday'
  const paths = [
    'confluent/meta',
    'confluent/type/decimal',
    'confluent/type/variant',
    ...names.split(' ').map((it) => `google/type/${it}`),
  ]
  t.doesNotThrow(() =>
    proto(paths.map((it) => `import "${it}.proto";`).join('') + m('google.type.Money a = 1;')),
  )
})

t.test('each rule, from the writer to the reader', async (t) => {
  const cases: [writer: string, reader: string, found?: string][] = [
    [m(''), m('int32 a = 1;')],
    [m('int32 a = 1;'), m('')],
    [m('int32 a = 1;'), m('int32 b = 1;')],
    ...['uint32', 'int64', 'uint64', 'bool'].map((it): [string, string] => [
      m('int32 a = 1;'),
      m(`${it} a = 1;`),
    ]),
    [m('sint32 a = 1;'), m('sint64 a = 1;')],
    [m('string a = 1;'), m('bytes a = 1;')],
    [m('fixed32 a = 1;'), m('sfixed32 a = 1;')],
    [m('fixed64 a = 1;'), m('sfixed64 a = 1;')],
    [m('enum E { Z = 0; } E a = 1;'), m('uint64 a = 1;')],
    [m('enum E { Z = 0; Y = 1; } E a = 1;'), m('enum E { X = 0; } E a = 1;')],
    [m('string a = 1;'), m('repeated string a = 1;')],
    [m('repeated M a = 1;'), m('M a = 1;')],
    [m('int32 a = 1;'), m('optional int32 a = 1;')],
    [m('optional int32 a = 1;'), m('')],
    [m('int32 a = 1;'), m('oneof o { int32 a = 1; int32 b = 2; }')],
    [m('oneof o { int32 a = 1; }'), m('oneof o { int32 a = 1; int32 b = 2; }')],
    [m('oneof o { int32 a = 1; }'), m('')],
    [m(''), `message N {} ${m('')}`],
    [m('int32 a = 1;'), m('repeated int32 a = 1;')],
    [m('map<string, int32> a = 1;'), m('map<string, int64> b = 1;')],
    [m('map<string, int64> a = 1;'), m(SPELLED_OUT)],
    [m(SPELLED_OUT), m('map<string, int64> a = 1;')],
    [m(SPELLED_OUT), m('')],
    [m(SPELLED_OUT), m('map<string, float> a = 1;'), 'FIELD_SCALAR_KIND_CHANGED M.a'],
    [m(SPELLED_OUT), m('repeated M a = 1;'), 'FIELD_KIND_CHANGED M.a'],
    [m('optional int32 a = 1;'), m('repeated int32 a = 1;'), 'FIELD_NUMERIC_LABEL_CHANGED M.a'],
    [m('int32 a = 1;'), m('sint32 a = 1;'), 'FIELD_SCALAR_KIND_CHANGED M.a'],
    [m('float a = 1;'), m('double a = 1;'), 'FIELD_SCALAR_KIND_CHANGED M.a'],
    [m('map<int32, M> a = 1;'), m('map<string, M> a = 1;'), 'FIELD_SCALAR_KIND_CHANGED M.a'],
    [m('string a = 1;'), m('M a = 1;'), 'FIELD_KIND_CHANGED M.a'],
    [m('message N {} N a = 1;'), m('message N {} M a = 1;'), 'FIELD_NAMED_TYPE_CHANGED M.a'],
    [m('repeated int32 a = 1;'), m('int32 a = 1;'), 'FIELD_NUMERIC_LABEL_CHANGED M.a'],
    [m('message N {}'), m(''), 'MESSAGE_REMOVED M.N'],
    [`package a; ${m('')}`, `package b; ${m('')}`, 'PACKAGE_CHANGED package'],
    [
      m('oneof o { int32 a = 1; int32 b = 2; }'),
      m('oneof o { int32 a = 1; }'),
      'ONEOF_FIELD_REMOVED M.b',
    ],
    [
      m('int32 a = 1; int32 b = 2;'),
      m('oneof o { int32 a = 1; int32 b = 2; }'),
      'MULTIPLE_FIELDS_MOVED_TO_ONEOF M.o',
    ],
    [
      m('oneof o { int32 a = 1; } int32 b = 2;'),
      m('oneof o { int32 a = 1; int32 b = 2; }'),
      'FIELD_MOVED_TO_EXISTING_ONEOF M.o',
    ],
    [proto2(''), proto2('required int32 a = 1;'), 'REQUIRED_FIELD_ADDED M.a'],
    [proto2('required int32 a = 1;'), proto2(''), 'REQUIRED_FIELD_REMOVED M.a'],
  ]
  for (const [writer, reader, found] of cases)
    t.same(
      incompatibilities(proto(reader), proto(writer)).map((it) => `${it.rule} ${it.path}`),
      found ? [found] : [],
      `${writer} to ${reader}`,
    )
  const using = (type: string) =>
    proto(`import "n.proto"; ${m('N n = 1;')}`, [
      { name: 'n.proto', schema: `syntax = "proto3"; message N { ${type} a = 1; }` },
    ])
  t.match(
    incompatibilities(using('int32'), using('string')),
    [{ path: 'N.a' }],
    'inside a reference',
  )
  const place = (type: string) => `message Place { ${type} city = 1; }`
  const imported = proto(`package shop; import "place.proto"; ${m('common.Place to = 1;')}`, [
    { name: 'place.proto', schema: `syntax = "proto3"; package common; ${place('string')}` },
  ])
  const own = (type: string) => proto(`package shop; ${m('Place to = 1;')} ${place(type)}`)
  t.same(incompatibilities(own('string'), imported), [], 'a message moves into the file')
  t.match(incompatibilities(own('int32'), imported), [{ path: 'shop.Place.city' }])
})

t.test(
  'a compatible reader gets the value of every field that it shares with the writer',
  async (t) => {
    const types =
      'int32 uint64 bool E sint32 sint64 fixed32 sfixed32 fixed64 float double string bytes N'.split(
        ' ',
      )
    const slot = fc.option(
      fc.record({
        type: fc.constantFrom(...types),
        form: fc.constantFrom('', 'optional', 'repeated', 'map', 'x', 'y'),
      }),
    )
    type Slots = ({ type: string; form: string } | null)[]
    const fileOf = (slots: Slots, inner: string) => {
      const declare = (forms: string[]) =>
        slots
          .map((it, at) => {
            if (it === null || !forms.includes(it.form)) return ''
            const type =
              it.form === 'map'
                ? `map<string, ${it.type}>`
                : `${it.form.length > 1 ? it.form : ''} ${it.type}`
            return `${type} f${at} = ${at + 1};`
          })
          .join('')
      const oneofs = ['x', 'y']
        .map((it) => declare([it]) && `oneof ${it} { ${declare([it])} }`)
        .join('')
      return proto(
        `${m(declare(['', 'optional', 'repeated', 'map']) + oneofs)} message N { ${inner} v = 1; } enum E { Z = 0; O = 1; }`,
      )
    }
    const one = (type: string, inner: string): unknown =>
      type === 'N'
        ? { v: one(inner, '') }
        : type === 'bytes'
          ? Buffer.from('1')
          : type === 'bool'
            ? true
            : type === 'string'
              ? '1'
              : 1
    const leaves = (value: unknown): number[] =>
      value instanceof Uint8Array
        ? [Number(Buffer.from(value).toString())]
        : typeof value === 'object'
          ? Object.values(value ?? {}).flatMap(leaves)
          : [value === 'O' ? 1 : Number(value)]
    const inner = fc.constantFrom('int32', 'int32', 'int64', 'sint32')
    let compatible = 0
    const property = fc.property(
      fc.array(slot, { minLength: 3, maxLength: 3 }),
      fc.nat(2),
      slot,
      fc.boolean(),
      inner,
      inner,
      (slots, at, other, keepsType, a, b) => {
        const changed = slots.with(
          at,
          other && keepsType ? { ...other, type: slots[at]?.type ?? other.type } : other,
        )
        const [writer, reader] = [fileOf(slots, a), fileOf(changed, b)]
        if (incompatibilities(reader, writer).length > 0) return
        compatible += 1
        const isSet = slots.map(
          (it, at) =>
            it !== null &&
            (it.form.length !== 1 || slots.findIndex((x) => x?.form === it.form) === at),
        )
        const data = Object.fromEntries(
          slots.flatMap((it, at) => {
            const value = it && one(it.type, a)
            return isSet[at]
              ? [
                  [
                    `f${at}`,
                    it?.form === 'map' ? { k: value } : it?.form === 'repeated' ? [value] : value,
                  ],
                ]
              : []
          }),
        )
        const read = Object(
          plainProtobuf(reader).decode(plainProtobuf(writer).encode(data), 'native'),
        )
        const shared = changed.flatMap((it, at) => (it && isSet[at] ? [at] : []))
        // Of a oneof, a reader keeps one field.
        const forms = shared.map((at) => changed[at]?.form).filter((it) => it?.length === 1)
        if (
          new Set(forms).size < forms.length ||
          shared.some((at) => leaves(read[`f${at}`]).join() !== '1')
        )
          throw new Error(`${writer.canonical}\n${reader.canonical}\n${JSON.stringify(read)}`)
      },
    )
    const numRuns = searchSize(300, 4_000)
    await fc.assert(property, { numRuns })
    t.ok(compatible > numRuns / 10, `${compatible} compatible pairs`)
  },
)
