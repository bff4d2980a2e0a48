// The kinds that V8's format lacks: Temporal values, the headers of records, and errors with fields.
import { readFileSync } from 'node:fs'
import { isDeepStrictEqual } from 'node:util'
import { codec, RecordHeaders } from '@actorlog/client'
import { withoutCredentials } from '@actorlog/io-node/credentials'
import { areEqualValues } from '@actorlog/io-node/inspect-values'
import { ActorError, packThrown, RefusalError, unpackThrown } from '@actorlog/runtime/actors'
import t, { containing } from 'tap'
import { isFromNewerCode } from './deserialize-value.ts'
import { canonicalHash } from './fingerprint.ts'
import { earlierThrown, earlierValues } from './fixtures/earlier-values.ts'
import { Outline } from './outline.ts'
import { decodeValue, encodeState, encodeValue } from './values.ts'

const copyOf = <Value>(value: Value) => decodeValue<Value>(encodeValue(value))
const base64Of = (value: unknown) => Buffer.from(encodeValue(value), 'latin1').toString('base64')
const headersOf = (...pairs: [string, string | null][]) =>
  new RecordHeaders(
    pairs.map(([name, it]) => [name, it === null ? null : new TextEncoder().encode(it)]),
  )
const coded = (code: unknown) => Object.assign(new Error('refused'), { code })

function thrownBy(encoded: string): unknown {
  try {
    return void decodeValue(encoded)
  } catch (error) {
    return error
  }
}

class HttpError extends RangeError {
  readonly #status = 503
  override name = 'HttpError'
  get status() {
    return this.#status
  }
}

const temporals = () => [
  Temporal.Instant.from('2027-01-08T12:00:00.123456789Z'),
  Temporal.Instant.from('2027-01-08T12:00:00.123456788Z'),
  Temporal.Instant.from('-271821-04-20T00:00Z'),
  Temporal.ZonedDateTime.from('2027-10-31T02:30+02:00[Europe/Berlin]'),
  Temporal.ZonedDateTime.from('2027-10-31T02:30+01:00[Europe/Berlin]'),
  Temporal.ZonedDateTime.from('2027-10-31T02:30+01:00[Europe/Paris]'),
  Temporal.ZonedDateTime.from('2027-10-31T02:30+01:00[Europe/Paris][u-ca=hebrew]'),
  Temporal.PlainDate.from('2027-01-08'),
  Temporal.PlainDate.from('2027-01-08[u-ca=japanese]'),
  Temporal.PlainDate.from('-000044-03-15'),
  Temporal.PlainDateTime.from('2027-01-08T00:00'),
  Temporal.PlainDateTime.from('2027-01-08T00:00:00.000000001[u-ca=chinese]'),
  Temporal.PlainTime.from('23:59:59.999999999'),
  Temporal.PlainYearMonth.from('2027-01'),
  new Temporal.PlainYearMonth(2027, 1, 'iso8601', 5),
  Temporal.PlainYearMonth.from({ year: 5787, monthCode: 'M05L', calendar: 'hebrew' }),
  Temporal.PlainMonthDay.from('02-29'),
  Temporal.PlainMonthDay.from({ monthCode: 'M05L', day: 3, calendar: 'hebrew' }),
  Temporal.Duration.from({ milliseconds: 1500 }),
  Temporal.Duration.from({ seconds: 1, milliseconds: 500 }),
  Temporal.Duration.from('-P1Y2M3W4DT5H6M7.008009010S'),
]

const errors = () => [
  coded(1),
  coded(2),
  coded(Temporal.Duration.from('PT1S')),
  new TypeError('fetch failed', { cause: coded('ECONNREFUSED') }),
  new RefusalError('declined'),
  new ActorError('ACTOR_OVERLOADED', 'declined', { outcome: 'not-written' }),
  new AggregateError([coded(1), 5], 'all'),
  new SuppressedError(coded(1), coded(2), 'both'),
  new DOMException('late', 'TimeoutError'),
  new DOMException('late', { name: 'AbortError', cause: coded(1) } as never),
]

const headers = () => [
  headersOf(),
  headersOf(['a', '1']),
  headersOf(['a', '']),
  headersOf(['a', null]),
  headersOf(['a', '1'], ['a', '2']),
  headersOf(['a', '2'], ['a', '1']),
]

t.test('what 0.10.0 can store keeps its bytes and its hash', async (t) => {
  const file = new URL('./fixtures/stored-by-0.10.0.json', import.meta.url)
  const { values, thrown } = JSON.parse(readFileSync(file, 'utf8'))
  for (const [name, value] of Object.entries(earlierValues()))
    t.strictSame({ bytes: base64Of(value), hash: canonicalHash(value) }, values[name], name)
  for (const [name, error] of Object.entries(earlierThrown()))
    t.equal(base64Of(packThrown(withoutCredentials(error))), thrown[name], name)
})

t.test('each addition comes back equal, with its bytes and a hash of its own', async (t) => {
  const all = [...temporals(), ...errors(), ...headers()]
  for (const [at, value] of all.entries()) {
    const copy = copyOf(value)
    t.ok(areEqualValues(copy, value), `value ${at}`)
    t.equal(encodeValue(copy), encodeValue(value))
    t.equal(encodeState({ value }, 'a'), encodeValue({ value }))
    t.equal(canonicalHash(copy), canonicalHash(value))
    t.equal(all.filter((other) => areEqualValues(other, copy)).length, 1)
    t.same(all.filter((other) => new Outline([copy]).fits([other])).length, 1)
  }
  t.equal(new Set(all.map(canonicalHash)).size, all.length)
  t.same(copyOf(temporals()).map(String), temporals().map(String))
})

t.test('the bytes and hashes of additions are fixed', async (t) => {
  const value = [
    new Temporal.Instant(1n),
    headersOf(['a', '1']),
    Object.assign(coded(7), { stack: '' }),
  ]
  t.equal(
    base64Of(value),
    '/w9BA1xAAEECIgdJbnN0YW50WhABAAAAAAAAACQAAlxBAEEBQQIiAWFcAQExJAACJAABXEIAQQJBAyIFRXJyb3IiBUVycm9yIgdyZWZ1c2VkJAADQQNBAyIFc3RhY2siAEYkAANBAyIHbWVzc2FnZSIHcmVmdXNlZEYkAANBAyIEY29kZUkOVCQAAyQAAyQAAiQAAwA=',
  )
  t.equal(canonicalHash(value), 63950835)
})

t.test('an addition may be a key, and may be repeated', async (t) => {
  const [at, later] = [new Temporal.Instant(1n), {}]
  const [map, set, ...rest] = copyOf([new Map([[at, later]]), new Set([at]), at, later] as const)
  t.equal(map.get(rest[0]), rest[1])
  t.ok(set.has(rest[0]))
})

t.test('code that does not know an addition waits for newer code', async (t) => {
  const thrown = packThrown(withoutCredentials(coded({ at: new Temporal.Instant(1n) })))
  for (const value of [temporals()[0], headers()[0], errors()[0], thrown]) {
    // As 0.10.0 has no class for the number behind the tag of a view.
    const unknown = encodeValue([value]).replace(/\\[@AB]\0/, '\\~\0')
    t.ok(isFromNewerCode(thrownBy(unknown)))
  }
  const renamed = (value: unknown, from: string, to: string) =>
    isFromNewerCode(thrownBy(encodeValue(value).replace(from, to)))
  t.ok(renamed(temporals()[3], 'Berlin', 'Newtwn'), 'a time zone')
  t.ok(renamed(temporals()[0], 'Instant', 'Century'), 'a class of Temporal')
  t.ok(renamed(new RefusalError('no'), 'RefusalError', 'UnknownError'), 'a class of errors')
  t.notOk(isFromNewerCode(thrownBy(encodeValue(temporals()[0]).slice(0, 12))), 'damage')
})

t.test('the fields of a thrown error keep their additions', async (t) => {
  const fields = { times: temporals(), headers: headers(), details: { inner: coded(7) } }
  const thrown = packThrown(withoutCredentials(Object.assign(new Error('e'), fields)))
  const { times, headers: kept, details } = Object(unpackThrown(copyOf(thrown)))
  t.ok(areEqualValues([times, kept], [fields.times, fields.headers]))
  t.equal(details.inner.code, 7)
})

t.test(
  'an error of a subclass keeps its name, its base class and what its getters give',
  async (t) => {
    const copy = copyOf(new HttpError('down'))
    t.same([copy.name, copy.message, copy.status], ['HttpError', 'down', 503])
    t.ok(copy instanceof RangeError)
    t.equal(copyOf(new DOMException('late', 'TimeoutError')).code, 23)
    t.equal(copyOf(new ActorError('ACTOR_OVERLOADED', 'full')).retriable, true)
  },
)

t.test('a stored error is redacted, and no field refuses it', async (t) => {
  const error = Object.assign(new Error('postgres://ada:hunter2@db', { cause: () => {} }), {
    password: 'hunter2',
    config: { method: 'GET', url: '/a?key=hunter2', headers: {} },
    headers: headersOf(['authorization', 'hunter2'], ['tenant', 'north']),
    response: { status: 500, mark: Symbol('m') },
    memory: new Int32Array(new SharedArrayBuffer(4)),
    byError: new Map(),
  })
  error.byError.set(error, 1)
  Object.defineProperty(error, 'broken', { enumerable: true, get: () => JSON.parse('') })
  t.notMatch(encodeValue({ error }), /hunter2/)
  const copy = copyOf(error)
  t.match(copy, { cause: '[Function]', password: '[redacted]', broken: '[Getter]', memory: String })
  t.same([copy.response.status, copy.headers.get('tenant')], [500, 'north'])
  t.equal(encodeValue(copy), encodeValue(error), 'a replay gets what the first run got')
  t.equal(canonicalHash(copy), canonicalHash(error))
  t.equal(copyOf(new Error('e', { cause: () => {} })).cause, '[Function]')
})

t.test(
  'an instance is refused if its class has a getter or its prototype holds data',
  async (t) => {
    class Row {
      values = { total: 1 }
      get total() {
        return this.values.total
      }
      toJSON() {
        return this.values
      }
    }
    const withGetter = (Base: new () => object) =>
      new (class Own extends Base {
        get total() {
          return 1
        }
      })()
    for (const [value, message] of [
      [
        new Row(),
        "Row, which would come back without its getter 'total'. Pass on plain data instead, such as the result of its toJSON().",
      ],
      [
        new (class Order extends Row {})(),
        "Order, which would come back without its getter 'total'",
      ],
      [
        Object.assign(Object.create({ total: 1 }), { id: 1 }),
        "without the field 'total' of its prototype",
      ],
      [
        Object.create(Object.assign(Object.create(null), { total: 1 })),
        'value.value is an instance of',
      ],
      ...[Array, Map, Set, Date, Uint8Array].map((it) => [
        withGetter(it),
        "without its getter 'total'",
      ]),
      [Object.assign(new WeakRef({}), { id: 1 }), 'an instance of WeakRef'],
      [Object.assign(new Temporal.Instant(1n), { id: 1 }), "without its field 'id'"],
    ] as [object, string][])
      t.throws(() => encodeValue({ value }), {
        code: 'ACTOR_NOT_ENCODABLE',
        message: containing(message),
      })
    const lot = new (class Lot {
      closes = new Temporal.Instant(1n)
    })()
    t.ok(areEqualValues(copyOf(lot), { ...lot }))
    t.throws(() => encodeState({ lot }, 'a'), {
      message: containing('state.lot is an instance of Lot'),
    })
  },
)

t.test('headers are compared by their pairs', async (t) => {
  for (const [at, one] of headers().entries())
    t.same(
      headers().map((other) => isDeepStrictEqual(one, other)),
      headers().map((_, its) => its === at),
    )
  t.equal(`${copyOf(headersOf(['a', 'text'])).getAll('a')[0]}`, 'text')
})

t.test('an error keeps what only its class holds, and names what it cannot keep', async (t) => {
  class Missing extends Error {
    readonly #status = 404
    get status() {
      return this.#status
    }
  }
  class Declined extends Error {}
  Object.assign(Declined.prototype, { code: 'DECLINED' })
  t.equal(copyOf(new Missing('no')).status, 404)
  t.match(decodeValue(encodeState({ error: new Declined('no') }, 'a')), {
    error: { code: 'DECLINED' },
  })
  t.match(copyOf(Object.assign(new Error('no'), { url: new URL('http://localhost/') })), {
    url: '[URL]',
  })
})

t.test('an addition with holes is damaged, however long it claims to be', async (t) => {
  const length = [0xfe, 0xff, 0xff, 0xff, 0x0f]
  const holes = [0x61, ...length, 0x40, 0, ...length]
  for (const [type, parts] of [
    [64, holes],
    [65, holes],
    [66, [0x41, 2, ...holes, ...holes, 0x24, 0, 2]],
  ] as const) {
    const error = thrownBy(String.fromCharCode(0xff, 15, 0x5c, type, 0, ...parts, 0))
    t.same([Object(error).code, isFromNewerCode(error)], ['ACTOR_NOT_ENCODABLE', false])
  }
})

t.test('a spread of headers is refused where its names would be lost', async (t) => {
  const spread: object = { ...headersOf(['tenant', 'north']) }
  t.throws(() => new Headers(Object(spread)), { message: containing('[...headers]') })
  t.throws(() => codec.json().encode({ spread }), { message: containing('Object.fromEntries') })
})
