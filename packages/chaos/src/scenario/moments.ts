// The times at which faults begin: recurring ones are expanded into single occurrences, drawn from the fault's own
// random stream.
import { isTemporalDuration, type Random } from '@actorlog/io-interfaces'
import type { When } from '../plan/plan.ts'
import { Field } from './field.ts'
import { whenAt } from './parse-plan.ts'
import { ScenarioError } from './scenario-error.ts'

/** The most occurrences of one fault in a scenario. */
export const RECURRENCES_MAX = 2_000

/** The shortest time between two occurrences. */
const PERIOD_MS_MIN = 1

/** All times of one fault. */
export function momentsAt(
  field: Field,
  troubleMs: number,
  forMs: number | undefined,
  random: Random,
): readonly When[] {
  const said = ['at', 'every', 'on'].filter((name) => field.has(name))
  if (said.length !== 1)
    throw new ScenarioError(field.path, 'needs exactly one of at, every and on')
  if (field.has('at')) return [{ atMs: field.of('at').ms() }]
  if (field.has('on')) return [whenAt(field.of('on'))]
  return recurring(field, troubleMs, forMs, random)
}

function recurring(
  field: Field,
  troubleMs: number,
  forMs: number | undefined,
  random: Random,
): readonly When[] {
  const { periodMs, spreadMs } = periodAt(field.of('every'))
  const step = (): number => Math.max(PERIOD_MS_MIN, periodMs + (2 * random.next() - 1) * spreadMs)
  const untilMs = Math.min(troubleMs, field.of('until').ms(troubleMs))
  const overlapMax = field.of('maxOverlap').integer({ min: 1 }, Number.MAX_SAFE_INTEGER)
  const moments: { readonly atMs: number }[] = []
  let atMs = field.has('from') ? field.of('from').ms() : step()
  for (; atMs < untilMs; atMs += step()) {
    if (moments.length === RECURRENCES_MAX)
      throw field.of('every').wrong(`at most ${RECURRENCES_MAX} times in ${untilMs} ms`)
    const open = moments.filter((each) => each.atMs + (forMs ?? troubleMs) > atMs).length
    if (open < overlapMax) moments.push({ atMs: Math.round(atMs) })
  }
  return moments
}

/** `8s`, `8s±4s`, ms, or a Temporal.Duration. */
function periodAt(field: Field): { readonly periodMs: number; readonly spreadMs: number } {
  if (isTemporalDuration(field.value)) return periodAt(new Field(field.ms(), field.path))
  if (!field.isText) return { periodMs: field.number({ min: PERIOD_MS_MIN }), spreadMs: 0 }
  const [period, spread, ...more] = field.text().split(/\s*(?:±|\+-)\s*/)
  const periodMs = new Field(period, field.path).ms()
  const spreadMs = new Field(spread, field.path).ms(0)
  if (periodMs < PERIOD_MS_MIN || spreadMs > periodMs || more.length > 0)
    throw field.wrong('a period such as 8s or 8s±4s')
  return { periodMs, spreadMs }
}
