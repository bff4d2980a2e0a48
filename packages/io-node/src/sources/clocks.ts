// Every clock that a program can read.
import os from 'node:os'
import { performance } from 'node:perf_hooks'
import { monotonicMs, ORIGINAL, wallClockMs } from '../clock.ts'
import { current } from './current.ts'
import type { AnyFunction, Source } from './source.ts'

type Zone = Temporal.TimeZoneLike

const NS_PER_MS = 1_000_000
const NS_PER_SECOND = 1_000_000_000n

/** By the function that each stands for, as a test may have its own. */
const dates = new WeakMap<DateConstructor, DateConstructor>()
/** By the bound function that the getter `format` gives, which is the same each time. */
const formats = new WeakMap<object, AnyFunction>()

const ofPerformance = (): object => Object.getPrototypeOf(performance)
const ofFormat = (): object => Intl.DateTimeFormat.prototype
const ofTemporal = (): object | undefined => globalThis.Temporal?.Now

/** The clocks beside `Date` and `performance.now`, which `swapped.ts` replaces. */
export const CLOCKS: readonly Source[] = [
  clock(ofTemporal, 'instant', wallMs, (ms) => Temporal.Instant.fromEpochMilliseconds(ms)),
  clock(ofTemporal, 'zonedDateTimeISO', wallMs, zoned),
  clock(ofTemporal, 'plainDateTimeISO', wallMs, (ms, zone?: Zone) =>
    zoned(ms, zone).toPlainDateTime(),
  ),
  clock(ofTemporal, 'plainDateISO', wallMs, (ms, zone?: Zone) => zoned(ms, zone).toPlainDate()),
  clock(ofTemporal, 'plainTimeISO', wallMs, (ms, zone?: Zone) => zoned(ms, zone).toPlainTime()),
  { owner: ofFormat, key: 'format', isGetter: true, wrap: formatGetter },
  { owner: ofFormat, key: 'formatToParts', wrap: withDefaultDate },
  // Before `hrtime`, so that an earlier copy of that function has this wrapper too.
  clock(() => process.hrtime, 'bigint', uptimeMs, nanosecondsOf),
  clock(() => process, 'hrtime', uptimeMs, hrtimeOf),
  clock(() => process, 'uptime', uptimeMs, secondsOf),
  clock(() => os, 'uptime', uptimeMs, secondsOf),
  { ...clock(ofPerformance, 'timeOrigin', originMs, (ms) => ms), isGetter: true },
  { owner: ofPerformance, key: 'mark', wrap: withDefaultStart },
  { owner: ofPerformance, key: 'measure', wrap: withDefaultEnd },
]

/** `Date` with another wall clock. `further` has members that differ from those of `real`. */
export function dateWith(
  real: DateConstructor,
  now: () => number,
  further: Record<symbol, unknown> = {},
): DateConstructor {
  const own = { ...further, now }
  return new Proxy(real, {
    get: (_, key) => Reflect.get(Object.hasOwn(own, key) ? own : real, key),
    apply: () => new real(now()).toString(),
    construct: (_, args, target) =>
      Reflect.construct(real, args.length > 0 ? args : [now()], target),
  })
}

/** The `Date` of replayed code. */
export function replayedDate(real: DateConstructor): DateConstructor {
  const known = dates.get(real)
  if (known !== undefined) return known
  const realNow = (): number => real.now()
  const now = (): number => current.find?.()?.read('date', realNow) ?? realNow()
  const date = dateWith(real, now, { [ORIGINAL]: real })
  dates.set(real, date).set(date, date)
  return date
}

/** The `performance.now` of replayed code. */
export function replayedUptime(real: () => number): () => number {
  const realNow = (): number => real.call(performance)
  const now = (): number => current.find?.()?.read('uptime', realNow) ?? realNow()
  return Object.assign(now, { [ORIGINAL]: real })
}

/** Undefined for code that gets the real time, as with the next two functions. */
function wallMs(): number | undefined {
  const ms = current.find?.()?.read('wall', wallClockMs) ?? current.virtualClock?.timestamp()
  return ms === undefined ? ms : Math.floor(ms)
}

function uptimeMs(): number | undefined {
  return current.find?.()?.read('uptime', monotonicMs) ?? current.virtualClock?.now()
}

function originMs(): number | undefined {
  const [wall, uptime] = [wallMs(), uptimeMs()]
  return wall === undefined || uptime === undefined ? undefined : wall - Math.floor(uptime)
}

/** A clock whose value `shown` makes of the time and of the caller's argument. */
function clock<Argument>(
  owner: Source['owner'],
  key: string,
  time: () => number | undefined,
  shown: (ms: number, argument?: Argument) => unknown,
): Source {
  const wrap: Source['wrap'] = (real) =>
    function (argument?: Argument) {
      const ms = time()
      return ms === undefined ? real.call(this, argument) : shown(ms, argument)
    }
  return { owner, key, wrap }
}

function zoned(ms: number, zone: Zone = Temporal.Now.timeZoneId()): Temporal.ZonedDateTime {
  return Temporal.Instant.fromEpochMilliseconds(ms).toZonedDateTimeISO(zone)
}

function secondsOf(ms: number): number {
  return ms / 1000
}

/** In two parts, since a number cannot hold the nanoseconds since 1970. */
function nanosecondsOf(ms: number): bigint {
  const whole = Math.floor(ms)
  return BigInt(whole) * BigInt(NS_PER_MS) + BigInt(Math.round((ms - whole) * NS_PER_MS))
}

function hrtimeOf(ms: number, since: readonly [number, number] = [0, 0]): [number, number] {
  const ns = nanosecondsOf(ms) - BigInt(since[0]) * NS_PER_SECOND - BigInt(since[1])
  const rest = ((ns % NS_PER_SECOND) + NS_PER_SECOND) % NS_PER_SECOND
  return [Number((ns - rest) / NS_PER_SECOND), Number(rest)]
}

function withDefaultDate(format: AnyFunction): AnyFunction {
  return function (date?: unknown) {
    return format.call(this, date === undefined ? wallMs() : date)
  }
}

function formatGetter(get: AnyFunction): AnyFunction {
  return function () {
    const format = get.call(this) as AnyFunction
    if (!formats.has(format)) formats.set(format, withDefaultDate(format))
    return formats.get(format)
  }
}

function withDefaultStart(mark: AnyFunction): AnyFunction {
  return function (...args: [name: string, options?: { startTime?: number }]) {
    const [name, options] = args
    const startTime = options?.startTime ?? uptimeMs()
    return mark.apply(this, startTime === undefined ? args : [name, { ...options, startTime }])
  }
}

function withDefaultEnd(measure: AnyFunction): AnyFunction {
  type Span = { start?: unknown; end?: unknown; duration?: number }
  return function (...args: [name: string, from?: string | Span, endMark?: string]) {
    const [name, from, endMark] = args
    const span: Span = typeof from === 'string' ? { start: from } : { ...from }
    const hasEnd = (endMark ?? span.end ?? span.duration) !== undefined
    const end = hasEnd ? undefined : uptimeMs()
    return measure.apply(this, end === undefined ? args : [name, { ...span, end }])
  }
}
