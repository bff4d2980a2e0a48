// The values of `values.tar.gz`: each Temporal class, errors with fields, and a consumed record. The archives hold
// their hashes, so a further value needs a set of its own.
import type { Cluster } from 'actorlog'
import { ActorError, RefusalError } from 'actorlog/actors'
import { FOREVER } from './actor-definitions.ts'

export type Samples = Readonly<Record<string, unknown>>

/** Any other error would lose this text as a credential. */
const REFUSAL_TEXT = 'Sign in at https://ada:letmein@example.com/ first'

const SOURCE = 'source'
const SENT_AT = Date.UTC(2024, 4, 1)
const SENT_HEADERS: [string, string | Uint8Array | null][] = [
  ['trace', 'first'],
  ['bytes', Uint8Array.of(0, 255)],
  ['none', null],
  ['trace', 'naïve ☃'],
]

class HttpError extends RangeError {
  override name = 'HttpError'
  get status(): number {
    return 503
  }
}

/** The stack that V8 gives would differ between checkouts. */
function withFields<Thrown extends Error>(error: Thrown, fields: object = {}): Thrown {
  Object.defineProperty(error, 'stack', { value: `at ${error.message}`, writable: true })
  return Object.assign(error, fields)
}

export function refusal(): RefusalError {
  const fields = { password: 'letmein', until: Temporal.PlainDate.from('2024-02-29') }
  return withFields(new RefusalError(REFUSAL_TEXT), fields)
}

export function declined(): Error {
  const cause = withFields(new TypeError('reset'), { code: 'ECONNRESET' })
  const fields = { status: 402, retryAfter: Temporal.Duration.from({ seconds: 90 }) }
  return withFields(new Error('declined', { cause }), fields)
}

export async function sendSampleRecord(cluster: Cluster): Promise<void> {
  await cluster.admin.createTopics({ name: SOURCE, partitions: 1, config: FOREVER })
  const record = { key: 'key', value: 'value', headers: SENT_HEADERS, timestamp: SENT_AT }
  await cluster.producer().send(SOURCE, record)
}

/** The values as a program passes them in. The record is the one of `sendSampleRecord`. */
export async function samplesOf(cluster: Cluster): Promise<Samples> {
  let record: unknown
  await using consumer = cluster.consumer({ topics: SOURCE, from: 'earliest' })
  for await (record of consumer) break
  const hebrew = Temporal.PlainDate.from('2024-02-29[u-ca=hebrew]')
  return {
    instant: Temporal.Instant.from('1969-12-31T23:59:58.123456789Z'),
    // The clocks of Berlin have shown this time twice.
    zoned: Temporal.ZonedDateTime.from('2024-10-27T02:30:00.000000001+01:00[Europe/Berlin]'),
    date: hebrew,
    time: Temporal.PlainTime.from('23:59:58.123456789'),
    dateTime: Temporal.PlainDateTime.from('-000044-03-15T12:01:02.003004005'),
    yearMonth: hebrew.toPlainYearMonth(),
    monthDay: Temporal.PlainMonthDay.from('02-29'),
    duration: new Temporal.Duration(-1, -2, -3, -4, -5, -6, -7, -1500, -9, -10),
    declined: declined(),
    ownClass: withFields(new HttpError('unavailable')),
    secret: withFields(new Error('denied'), { password: 'letmein' }),
    aggregate: withFields(new AggregateError([declined()], 'all have failed')),
    suppressed: withFields(new SuppressedError(declined(), 'earlier', 'disposal has failed')),
    timeout: withFields(new DOMException('too slow', 'TimeoutError')),
    actorError: withFields(new ActorError('ACTOR_FENCED', 'fenced', { outcome: 'not-written' })),
    refusal: withFields(new RefusalError('sold out'), { code: 'SOLD_OUT' }),
    record,
  }
}

/** The samples as they come back: an error has the nearest built-in class, and no credentials. */
export function readBack(samples: Samples): Samples {
  return {
    ...samples,
    ownClass: withFields(new RangeError('unavailable'), { name: 'HttpError', status: 503 }),
    secret: withFields(new Error('denied'), { password: '[redacted]' }),
  }
}

/**
 * Plain data with all that a value holds. A deep comparison would pass over the private data of Temporal values, and
 * over those fields of an error that are not enumerable.
 */
export function contentsOf(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return value.map(contentsOf)
  if (value instanceof Uint8Array) return { bytes: [...value] }
  if (value instanceof Date) return { date: value.getTime() }
  if ('getAll' in value) return { headers: contentsOf([...Object(value)]) }
  const tag = `${Reflect.get(value, Symbol.toStringTag)}`
  // The text of a duration shows 1,500 ms as a second and 500 ms.
  if (value instanceof Temporal.Duration) return [tag, `${value}`, value.milliseconds]
  if (tag.startsWith('Temporal.')) return [tag, `${value}`]
  const inherited = value instanceof Error ? ['name', 'message'] : []
  const keys = [...inherited, ...Object.getOwnPropertyNames(value)]
  const fields = keys.map((key) => [key, contentsOf(Reflect.get(value, key))])
  return { class: value.constructor.name, fields: Object.fromEntries(fields) }
}
