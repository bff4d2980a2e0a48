// Losses that no waiting can undo, so that a run can end at once.

import { partitionName } from '../tap/events.ts'
import { recordAt } from '../tap/final-logs.ts'
import { isAcknowledged } from '../tap/sends.ts'
import {
  attemptedTest,
  type Comparison,
  followedTest,
  type Match,
  outputAttempts,
} from './compare.ts'
import type { ApplicationEvidence, Located } from './evidence.ts'
import { type Disturbance, endOfHolder, exposureOf } from './exposure.ts'
import { lostRecords } from './lost.ts'
import { isGivenUp } from './progress.ts'
import { CHANCE_MAX, chanceAtFaults, chanceInRuns } from './unhandled.ts'

/** For the next instance to send what it finds in an outbox or in its state. */
const RECOVERY_MS = 6_000
/** Or this many times as long as any output has taken so far. */
const SLOWDOWN = 2

/**
 * The inputs without output that were committed by an instance which has ended since, and which later output of their
 * partition has passed. None if the scenario says how long output takes, or if records that met no fault lack it too.
 * And those that a consumer has skipped at its start.
 */
export function certainlyMissing(
  evidence: ApplicationEvidence,
  comparison: Comparison,
): ReadonlySet<Match> {
  const times = new Map<Disturbance['event'], number>()
  const dropped = missingAfter(evidence, comparison, ({ event }) => {
    const ms = times.get(event) ?? longestWorkAfter(evidence, event)
    times.set(event, ms)
    return ms
  })
  return new Set([...dropped, ...skippedAtStart(evidence, comparison)])
}

/** The inputs behind a consumer that started at the latest offset, and has committed since. */
function skippedAtStart(evidence: ApplicationEvidence, { missing }: Comparison): Match[] {
  const isSkipped = (input: Located): boolean => {
    const [reads, { offset }] = [evidence.history.readsOf(input), input.record]
    return (
      reads?.latestStarts.some((start) => start.instance > 1 && start.offset > offset) === true &&
      !reads.wasFetched(offset) &&
      isGivenUp(evidence, reads, offset)
    )
  }
  return missing.filter(({ inputs }) => inputs.length > 0 && inputs.every(isSkipped))
}

/** Whether a loss would be certain if the running instance were given its time to recover. */
export function awaitsRecovery(evidence: ApplicationEvidence, comparison: Comparison): boolean {
  return (
    missingAfter(evidence, comparison, () => Number.POSITIVE_INFINITY).size > 0 &&
    certainlyMissing(evidence, comparison).size === 0
  )
}

/**
 * The longest time for which one successor of an instance has been sending. A slow start does not count, nor do the
 * last sends of the instance itself or those of its peers; and a timer begins anew with each start.
 */
function longestWorkAfter(
  { history: { events, sends }, endMs }: ApplicationEvidence,
  end: Disturbance['event'],
): number {
  const starts = events.filter((event) => event.type === 'started')
  return starts.reduce((most, start, at) => {
    if (start.atMs < end.atMs || start.subject !== end.subject) return most
    const number = start.instance ?? at + 1
    const first = sends.all.find(({ instance }) => instance === number)
    const last = events.find(
      (event) =>
        (event.type === 'crashed' || event.type === 'terminated' || event.type === 'exited') &&
        event.instance === number,
    )
    return first ? Math.max(most, Math.min(endMs, last?.atMs ?? endMs) - first.atMs) : most
  }, 0)
}

function missingAfter(
  evidence: ApplicationEvidence,
  comparison: Comparison,
  workedMs: (end: Disturbance) => number,
): ReadonlySet<Match> {
  const { history, policy } = evidence
  const { expectation, matches, missing } = comparison
  const isFollowed = followedTest(comparison)
  const passed = missing.filter(
    (match) =>
      isFollowed(match) &&
      // One that is in a retry topic is still on its way.
      !match.attempts.some(({ send }) => isAcknowledged(send)) &&
      match.inputs.every((input) => {
        const reads = history.readsOf(input)
        return (
          reads?.wasFetched(input.record.offset) && isGivenUp(evidence, reads, input.record.offset)
        )
      }),
  )
  if (expectation.within !== undefined || passed.length === 0) return new Set()
  const exposure = exposureOf(evidence, comparison)
  if (!passed.every((match) => exposure.has(match))) return new Set()
  const times = new Map(
    history.reads.map((reads) => [partitionName(reads), reads.firstFetchTimes()]),
  )
  const waitMs = matches.reduce((most, match) => {
    const [[input], [first]] = [match.inputs, outputAttempts(comparison, match)]
    const fetchedMs = input && times.get(partitionName(input))?.get(input.record.offset)
    if (!input || !first || fetchedMs === undefined || exposure.has(match)) return most
    const { atMs } = first.send
    if (SLOWDOWN * (atMs - fetchedMs) <= most) return most
    // Until a commit that stops short of it, the record has only waited for its turn.
    const before = history
      .readsOf(input)
      ?.commits.findLast((each) => each.offset <= input.record.offset && each.atMs <= atMs)
    return Math.max(most, SLOWDOWN * (atMs - Math.max(fetchedMs, before?.atMs ?? 0)))
  }, RECOVERY_MS)
  const certain = passed.filter((match) => {
    const end = endOfHolder(evidence, exposure.get(match) ?? [], match.inputs.at(-1))
    return end !== undefined && workedMs(end) >= waitMs
  })
  const chance = Math.min(chanceAtFaults(matches, passed, exposure), chanceInRuns(matches, passed))
  const mayBeFiltered = policy.infersExpectations && chance > CHANCE_MAX
  return new Set(mayBeFiltered ? certain.filter(attemptedTest(evidence, comparison)) : certain)
}

/** Whether the log has gone on without a record that was acknowledged. Before healing, the logs may merely lag. */
export function hasCertainlyLost(evidence: ApplicationEvidence): boolean {
  const lost = lostRecords(evidence)
  const records = new Set(lost.map(({ record }) => record))
  const lastStoredMs = new Map<string, number>()
  for (const send of evidence.history.sends.all)
    if (send.acks === 0 && send.records.some((each) => !records.has(each)))
      lastStoredMs.set(partitionName(send), send.atMs)
  return lost.some(({ send, index }) => {
    const log = evidence.logs.of(send)
    if (send.result !== undefined) return log && recordAt(log, send.result.baseOffset + index)
    // Instances and connections may overtake each other, but not by this much.
    return (lastStoredMs.get(partitionName(send)) ?? 0) > send.atMs + RECOVERY_MS
  })
}
