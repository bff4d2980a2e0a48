// Whether records without output were filtered. A filter goes by the content of a record, and not by where it lies.

import { type Comparison, followedTest, type Match } from '../../facts/compare.ts'
import type { ApplicationEvidence } from '../../facts/evidence.ts'
import { type Disturbance, exposureOf, firstFaultMs } from '../../facts/exposure.ts'
import { isMadeUp } from '../../facts/feed.ts'
import { partitionName } from '../../tap/events.ts'

/** Without a stated expectation, a filter must be less likely than this to have dropped just the missing records. */
export const CHANCE_MAX = 0.01
/** So many records with output show what the application does. */
const HANDLED_MIN = 20

/**
 * The records that were fetched and committed without any send, and passed by later output. None if the application
 * has dropped one before the faults, or if a filter may have chosen them.
 */
export function unhandledRecords(
  evidence: ApplicationEvidence,
  comparison: Comparison,
): ReadonlySet<Match> {
  const { history, plan, isInferred } = evidence
  const { matches, missing } = comparison
  if (!isInferred || matches.length - missing.length < HANDLED_MIN) return new Set()
  const isFollowed = followedTest(comparison)
  const commitMs = ({ inputs: [input] }: Match): number | undefined =>
    input && history.readsOf(input)?.commitOf(input.record.offset)?.atMs
  const unhandled = missing.filter(
    (match) =>
      match.attempts.length === 0 &&
      isFollowed(match) &&
      commitMs(match) !== undefined &&
      match.inputs.every((it) => history.readsOf(it)?.wasFetched(it.record.offset)),
  )
  const faultMs = firstFaultMs(history)
  const isEarly = ({ inputs: [input] }: Match): boolean =>
    input !== undefined &&
    (history.readsOf(input)?.fetches.find(({ to }) => to > input.record.offset)?.atMs ?? 0) <
      faultMs
  if (unhandled.length === 0 || unhandled.some(isEarly)) return new Set()
  const chance = Math.min(
    // The user's own values may be sorted, so that a filter drops them in runs.
    isMadeUp(plan, comparison.expectation.from ?? '') ? chanceInRuns(matches, unhandled) : 1,
    chanceAtFaults(matches, unhandled, exposureOf(evidence, comparison)),
  )
  return new Set(chance <= CHANCE_MAX ? unhandled : [])
}

/** How likely a filter is to drop only records that met a fault: any, one of a certain kind, or one and the same. */
export function chanceAtFaults(
  matches: readonly Match[],
  dropped: readonly Match[],
  exposure: ReadonlyMap<Match, readonly Disturbance[]>,
): number {
  const groupings = [
    () => 'any',
    ({ kind }: Disturbance) => kind,
    ({ event }: Disturbance) => event,
  ]
  const chances = groupings.flatMap((groupOf) => {
    const groups = new Map<unknown, Set<Match>>()
    for (const [match, faults] of exposure)
      for (const name of faults.map((each) => groupOf(each)))
        groups.set(name, (groups.get(name) ?? new Set()).add(match))
    // Each group is one more try at a coincidence.
    return [...groups.values()]
      .filter((met) => dropped.every((match) => met.has(match)))
      .map((met) => groups.size * (met.size / matches.length) ** dropped.length)
  })
  return Math.min(1, ...chances)
}

/** At most how likely a filter is to drop so many records that follow each other in their partition. */
export function chanceInRuns(matches: readonly Match[], dropped: readonly Match[]): number {
  const places = new Set(
    dropped.flatMap(({ inputs }) => inputs.map((it) => `${partitionName(it)} ${it.record.offset}`)),
  )
  const followers = dropped.filter(({ inputs }) =>
    inputs.some((it) => places.has(`${partitionName(it)} ${it.record.offset - 1}`)),
  ).length
  // One pair is too little: a counter that is filtered by its last digits gives that.
  if (followers < 2) return 1
  let logarithm = followers * Math.log(dropped.length / matches.length)
  for (let at = 0; at < followers; at++) logarithm += Math.log((dropped.length - at) / (at + 1))
  return Math.min(1, Math.exp(logarithm))
}
