// Takes Temporal values apart, and makes them again. `structuredClone` refuses them, and their texts lose some data:
// 1,500 milliseconds would come back as one second and 500 milliseconds. The parts are stored, so they cannot change.

/** The name of the class, and the arguments of its constructor. */
export type TemporalParts = readonly [className: string, ...args: (string | number | bigint)[]]

type Arguments = (string | number | bigint)[]
type Dated = Temporal.PlainYearMonth | Temporal.PlainMonthDay

const ISO_DATE = /^([+-]?\d+)-(\d\d)-(\d\d)/

const ARGUMENTS = new Map<string, (value: never) => Arguments>([
  ['Instant', (it: Temporal.Instant) => [it.epochNanoseconds]],
  [
    'ZonedDateTime',
    (it: Temporal.ZonedDateTime) => [it.epochNanoseconds, it.timeZoneId, it.calendarId],
  ],
  ['PlainDate', dateOf],
  ['PlainTime', timeOf],
  ['PlainDateTime', (it: Temporal.PlainDateTime) => dateOf(it).toSpliced(3, 0, ...timeOf(it))],
  [
    'PlainYearMonth',
    (it: Temporal.PlainYearMonth) => {
      const [year, month, day] = isoDateOf(it)
      return [year, month, it.calendarId, day]
    },
  ],
  [
    'PlainMonthDay',
    (it: Temporal.PlainMonthDay) => {
      const [year, month, day] = isoDateOf(it)
      return [month, day, it.calendarId, year]
    },
  ],
  [
    'Duration',
    (it: Temporal.Duration) => [
      ...[it.years, it.months, it.weeks, it.days],
      ...[it.hours, it.minutes, it.seconds, it.milliseconds, it.microseconds, it.nanoseconds],
    ],
  ],
])

const NAME_BY_TAG = new Map<unknown, string>(ARGUMENTS.keys().map((it) => [`Temporal.${it}`, it]))

/** Filled at the first use, since V8 sets Temporal up only when a program names it. */
let prototypes: ReadonlySet<unknown> | undefined

/** Whether it is a Temporal value of this realm. Unlike `isTemporal`, it calls no getter of another object. */
export function hasTemporalPrototype(object: object): boolean {
  prototypes ??= new Set(
    'Temporal' in globalThis
      ? ARGUMENTS.keys().map((it) => Reflect.get(Temporal, it).prototype)
      : [],
  )
  return prototypes.has(Object.getPrototypeOf(object))
}

/** By its tag, which also tells one of another realm. A runtime without Temporal has none, as it could make none. */
export function isTemporal(object: object): boolean {
  return ARGUMENTS.has(classNameOf(object)) && 'Temporal' in globalThis
}

/** For a value that `isTemporal` takes. */
export function partsOfTemporal(value: object): TemporalParts {
  const className = classNameOf(value)
  return [className, ...(ARGUMENTS.get(className)?.(value as never) ?? [])]
}

/** Throws if this runtime lacks the class, the time zone or the calendar. */
export function temporalOf([className, ...args]: TemporalParts): object {
  if (!ARGUMENTS.has(className)) throw new RangeError(`Temporal.${className} is unknown`)
  return Reflect.construct(Reflect.get(Temporal, className), args)
}

function classNameOf(object: object): string {
  return NAME_BY_TAG.get(Reflect.get(object, Symbol.toStringTag)) ?? ''
}

/** The day in the ISO calendar, and the value's own calendar. */
function dateOf(value: Temporal.PlainDate | Temporal.PlainDateTime): Arguments {
  const { calendarId } = value
  const { year, month, day } = calendarId === 'iso8601' ? value : value.withCalendar('iso8601')
  return [year, month, day, calendarId]
}

/** Only this text shows the whole ISO date behind a month, or behind a day of the year. */
function isoDateOf(value: Dated): [year: number, month: number, day: number] {
  const [, year, month, day] = ISO_DATE.exec(value.toString({ calendarName: 'always' })) ?? []
  return [Number(year), Number(month), Number(day)]
}

function timeOf(it: Temporal.PlainTime | Temporal.PlainDateTime): number[] {
  return [it.hour, it.minute, it.second, it.millisecond, it.microsecond, it.nanosecond]
}
