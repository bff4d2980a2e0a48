// When a timer that repeats is due: after each interval, or at the times of a cron expression. Pure.
import { checkKeys, invalid, messageOf } from '@actorlog/runtime/actors'
import { intervalOf, skippedMs, type TimerSchedule } from '@actorlog/stateful-engine/handlers'
import { Cron } from 'croner'
import type { CronTimes, StoredTimer } from './records.ts'

/** How a timer repeats. With neither an interval nor `cron`, it does not. */
export type Repetition = Pick<StoredTimer, 'intervalMs' | 'cron' | 'skipMissed'>

/** A parsed expression with its last result, since many entities share one and a tick takes about 0.2 ms to find. */
interface Parsed {
  readonly cron: Cron
  after: number
  next: number | undefined
}

const EXPRESSION_LENGTH_MAX = 500
const PARSED_MAX = 1000
const parsed = new Map<string, Parsed>()

/** Throws for a schedule that is not valid. */
export function repetitionOf(schedule: TimerSchedule): Repetition {
  checkKeys(schedule, ['interval', 'cron', 'timeZone', 'skipMissed'], 'A schedule')
  const { interval, cron: expression, timeZone, skipMissed = false } = schedule
  if (typeof skipMissed !== 'boolean') throw invalid("'skipMissed' takes true or false.")
  if ((interval === undefined) === (expression === undefined))
    throw invalid("A schedule has either an 'interval' or a 'cron' expression.")
  const skipping = skipMissed && { skipMissed }
  if (interval !== undefined) {
    if (timeZone !== undefined) throw invalid("'timeZone' goes with 'cron', not with 'interval'.")
    return { intervalMs: intervalOf(interval), ...skipping }
  }
  // Croner takes a text with a colon for a date, and an empty time zone for that of the process.
  const isText = typeof expression === 'string' && expression.length <= EXPRESSION_LENGTH_MAX
  if (!isText || expression.includes(':'))
    throw invalid(
      `'cron' takes an expression such as '30 9 * * MON-FRI', of at most ${EXPRESSION_LENGTH_MAX} characters.`,
    )
  if (timeZone !== undefined && (typeof timeZone !== 'string' || timeZone === ''))
    throw invalid("'timeZone' takes a name such as 'Europe/Berlin'.")
  return { intervalMs: null, cron: { expression, timeZone: timeZone ?? 'UTC' }, ...skipping }
}

/** The time from `now` to the first tick. Throws if there is none. */
export function firstDelayMs({ intervalMs, cron }: Repetition, now: number): number {
  if (cron === undefined) return intervalMs ?? 0
  const tick = cronTickAfter(cron, now)
  if (tick === undefined) throw invalid(`The cron expression '${cron.expression}' matches no date.`)
  return tick - now
}

/** The tick after the one whose handler has taken `busyMs` and ended at `now`; undefined if there is none. */
export function nextTick(timer: StoredTimer, busyMs: number, now: number): number | undefined {
  const { dueAt, intervalMs, cron, skipMissed } = timer
  const passedMs = Math.max(0, busyMs, skipMissed ? now - dueAt : 0)
  if (cron !== undefined) return cronTickAfter(cron, dueAt + passedMs)
  return intervalMs === null ? undefined : dueAt + intervalMs + skippedMs(intervalMs, passedMs)
}

/** Throws if the expression is not valid, or this Node.js does not know the time zone. */
export function checkCron(times: CronTimes): void {
  parse(times)
}

function cronTickAfter(times: CronTimes, time: number): number | undefined {
  const it = parse(times)
  if (time >= it.after && (it.next === undefined || time < it.next)) return it.next
  it.next = it.cron.nextRun(new Date(time))?.getTime()
  it.after = time
  return it.next
}

function parse({ expression, timeZone }: CronTimes): Parsed {
  const key = `${timeZone}\0${expression}`
  const known = parsed.get(key)
  if (known !== undefined) return known
  try {
    new Intl.DateTimeFormat('en', { timeZone })
  } catch {
    throw invalid(`The time zone '${timeZone}' is unknown. Use a name such as 'Europe/Berlin'.`)
  }
  try {
    // By Croner's default, '30 2,14 * * *' would lose or gain a tick when the clocks change.
    const rules = { mode: '5-or-6-parts', fixedTimeRule: 'no-wildcard' } as const
    const cron = new Cron(expression, { timezone: timeZone, ...rules })
    const made = { cron, after: Number.POSITIVE_INFINITY, next: undefined }
    if (parsed.size === PARSED_MAX) parsed.clear()
    parsed.set(key, made)
    return made
  } catch (error) {
    const why = messageOf(error)
      .replace(/^CronPattern: /, '')
      .replace(', six, or seven', ' or six')
    throw invalid(`The cron expression '${expression}' is not valid: ${why}`)
  }
}
