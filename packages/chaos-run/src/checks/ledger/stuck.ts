// Consumers that never get past a record, and consumers that never resume. One that is merely slow is neither.

import type { ApplicationEvidence } from '../../facts/evidence.ts'
import { isMadeUp } from '../../facts/feed.ts'
import {
  finalExit,
  healedMs,
  lastCommitMs,
  lastStepMs,
  longestWithinMs,
  readyMs,
  watchedReads,
} from '../../facts/progress.ts'
import type { Fetched, PartitionReads } from '../../tap/reads.ts'
import { compareAll } from './pairs.ts'
import {
  batchMs,
  lastProgressMs,
  lastWorkMs,
  type OpenWork,
  openWork,
  workInHandMs,
} from './work.ts'

/** A consumer that fetches the same records again, and commits nothing for this share of its time, is in a loop. */
const LOOPING_SHARE = 0.75
/** One that repeats its batch makes its last new output late: then this share will do. */
const REPEATING_SHARE = 0.25
/** A start and a rebalance after healing may each fetch an uncommitted record again; this many fetches are a loop. */
export const REPEATS_MIN = 4
/** The harness looks at intervals, so its wait may end this much early. */
export const LOOK_MS = 1_000

/** Longer than clients let a fetch wait. */
export const SILENT_MS = 10_000

/** The fetches after healing of the first unfinished record of a partition. */
export function repeatsOf(
  evidence: ApplicationEvidence,
  { reads, records }: OpenWork,
): readonly Fetched[] {
  const sinceMs = healedMs(evidence)
  const offset = records[0]?.offset ?? -1
  // A share group limits the deliveries of a record by itself.
  if (reads.isShared) return []
  return reads.fetches.filter(
    ({ atMs, from, to }) =>
      atMs > sinceMs && atMs <= evidence.endMs && from <= offset && offset < to,
  )
}

/** The work at which the application is stuck, in this way or any, when it has had its time after healing. */
export function stuckWork(
  evidence: ApplicationEvidence,
  how?: 'looping' | 'stalled',
): readonly OpenWork[] {
  const { history, endMs } = evidence
  const [sinceMs, withinMs] = [readyMs(evidence), longestWithinMs(evidence)]
  if (sinceMs === undefined || finalExit(history) || endMs + LOOK_MS < sinceMs + withinMs) return []
  const idleMs = endMs - Math.max(sinceMs, lastProgressMs(evidence))
  const open = openWork(evidence).filter((work) => !isRejected(evidence, work.log.topic))
  // A consumer that has gone back once is on its way; one that keeps going back is not.
  const isCycling = ({ commits }: PartitionReads): boolean =>
    commits.filter(
      ({ atMs, offset }, at) => atMs > sinceMs && offset < (commits[at - 1]?.offset ?? 0),
    ).length > 1
  const lastMs = Math.max(
    sinceMs,
    ...watchedReads(evidence).map((each) =>
      (isCycling(each) ? lastCommitMs : lastStepMs)(each, endMs),
    ),
  )
  const isUncommitted =
    endMs - lastMs >= LOOPING_SHARE * withinMs && idleMs >= REPEATING_SHARE * withinMs
  const looping = open.filter((work) => {
    const repeats = repeatsOf(evidence, work)
    const isLasting =
      (repeats.at(-1)?.atMs ?? 0) - (repeats[0]?.atMs ?? 0) >= (REPEATING_SHARE * withinMs) / 2
    // Fewer repeats of a large batch may come from one rebalance amid slow work.
    const isMuch = work.records.length > work.tail && endMs - lastMs >= batchMs(evidence)
    const isOwed = work.missing.length > 0 || history.groups.size > 0 || history.counts.commits > 0
    return isUncommitted && isOwed && isLasting && repeats.length >= (isMuch ? 2 : REPEATS_MIN)
  })
  if (looping.length > 0 || how === 'looping') return how === 'stalled' ? [] : looping
  // Its group may be waiting for the session of a member that was killed.
  // That, or a slow batch, is not the explanation if it has come as far as a malformed record.
  const isAtOddRecord = open.some(({ atMs }) => atMs < 0)
  if (history.isJoining && !isAtOddRecord) return []
  // Output that cannot be traced to its input may be progress too.
  const isTraced = compareAll(evidence).some(({ expectation }) => expectation.from !== undefined)
  const isFed = watchedReads(evidence).some(({ topic }) =>
    history.sends.all.every((send) => send.topic !== topic),
  )
  const sentMs =
    isTraced || !isFed ? 0 : (history.sends.all.findLast(({ atMs }) => atMs <= endMs)?.atMs ?? 0)
  if (
    endMs + LOOK_MS - Math.max(sinceMs, lastWorkMs(evidence), sentMs) <
    Math.max(withinMs, isAtOddRecord ? 0 : workInHandMs(evidence))
  )
    return []
  // A consumer that waits until its batch is full goes on fetching.
  const isSilent = endMs - history.lastFetchAtMs >= LOOPING_SHARE * withinMs
  return open.filter(({ reads, waiting, missing, isBehind }) => {
    // A topic without commits or output may be a table that is read once, at the start.
    const isFollowed =
      missing.length > 0 ||
      reads.commits.length + reads.acknowledgements.length > 0 ||
      (isSilent && hasKeptReading(reads))
    const isUnfetched = waiting.some(({ offset }) => offset >= reads.next)
    const isLeft = isBehind || (isSilent && missing.length > 0)
    return isFollowed && (isUnfetched || (!reads.isShared && isLeft))
  })
}

/** The application has fetched records whose values the harness made up, and has finished none. */
export function isRejected(evidence: ApplicationEvidence, topic: string): boolean {
  const { plan, history } = evidence
  const reads = history.reads.filter((each) => each.topic === topic)
  const hasOutput = compareAll(evidence).some(
    ({ expectation, matches }) =>
      expectation.from === topic &&
      matches.some(({ attempts, outputs }) => attempts.length + outputs.length > 0),
  )
  return (
    isMadeUp(plan, topic) &&
    !hasOutput &&
    reads.some(({ fetchedEnd }) => fetchedEnd > 0) &&
    reads.every((each) => lastCommitMs(each, Number.POSITIVE_INFINITY) === 0) &&
    // Whoever has gone on from record to record, and then fetches no more, was not stopped by their values.
    !(reads.some(hasKeptReading) && evidence.endMs - history.lastFetchAtMs >= SILENT_MS)
  )
}

/** Whether one process has fetched further records as they came, and not only those that it found at its start. */
function hasKeptReading({ fetches }: PartitionReads): boolean {
  const firsts = new Map(fetches.toReversed().map((each) => [each.instance, each]))
  return fetches.some(({ instance, from, atMs }) => {
    const first = firsts.get(instance)
    return first !== undefined && from >= first.to && atMs - first.atMs >= LOOK_MS
  })
}
