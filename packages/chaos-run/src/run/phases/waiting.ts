// What the harness asks while it runs: whether faults can begin, whether they can end, and how long to wait afterwards.

import { abortedDelivered } from '../../checks/aborted-delivered.ts'
import { acknowledgedLost } from '../../checks/acknowledged-lost.ts'
import { findingsOf } from '../../checks/all.ts'
import { commitRegressed } from '../../checks/commit-regressed.ts'
import { commitsRefused, refusedForVersion } from '../../checks/commits-refused.ts'
import { committedUnhandled } from '../../checks/committed-unhandled.ts'
import { concurrentBatches } from '../../checks/concurrent-batches.ts'
import type { ApplicationFinding, Check } from '../../checks/finding.ts'
import { handlerFailed, hasBlockedKey } from '../../checks/handler-failed.ts'
import { hasCertainlyLost } from '../../checks/ledger/certain-losses.ts'
import { type Fate, inputsWithoutOutput, ledgerOf, tracedHops } from '../../checks/ledger/ledger.ts'
import { producerSwaps } from '../../checks/ledger/order.ts'
import { LOOK_MS, repeatsOf, stuckWork } from '../../checks/ledger/stuck.ts'
import { lastProgressMs, lastWorkMs, openWork, workInHandMs } from '../../checks/ledger/work.ts'
import { outputDiverted } from '../../checks/output-diverted.ts'
import { outputDuplicated } from '../../checks/output-duplicated.ts'
import { outputMissing } from '../../checks/output-missing.ts'
import { outputReordered } from '../../checks/output-reordered.ts'
import { positionRewound } from '../../checks/position-rewound.ts'
import { positionSkipped } from '../../checks/position-skipped.ts'
import { requestLost } from '../../checks/request-lost.ts'
import { owesSend, sendAbandoned } from '../../checks/send-abandoned.ts'
import { sequenceReused } from '../../checks/sequence-reused.ts'
import { httpWorkloadsOf } from '../../facts/accepted.ts'
import { backlogs, inputTopics } from '../../facts/backlog.ts'
import type { ApplicationEvidence } from '../../facts/evidence.ts'
import { feedsOf } from '../../facts/feed.ts'
import { withInferredExpectations } from '../../facts/infer.ts'
import { finalExit, healedMs, isGivenUp, longestWithinMs, readyMs } from '../../facts/progress.ts'
import { endsFaults } from '../../facts/tables.ts'
import { isAcknowledged } from '../../tap/sends.ts'
import { EXTENSION, silenceLimitOf } from '../faults/fault-schedule.ts'

/** Time without traffic after which an application has finished: with all its output and commits, one, or neither. */
const QUIET_MS = { both: 1_000, one: 6_000, neither: 15_000 }
/** An update of a row shows in no request, so the tables are watched for this share of the time in any case. */
const ROWS_SHARE = 0.25

/** The violations that stand, whatever happens from now on. */
export function certainFindings(evidence: ApplicationEvidence): ApplicationFinding[] {
  const inferred = withInferredExpectations(evidence)
  const given = (
    isSure: boolean,
    of: ApplicationEvidence,
    ...checks: Check[]
  ): ApplicationFinding[] =>
    isSure ? findingsOf(of, {}, checks).filter(({ severity }) => severity === 'violation') : []
  // The logs may lag, so an id that repeats may have more inputs than are known.
  const isKnown = ledgerOf(evidence).records.every(({ rows }) =>
    rows.every(({ input }) => input.inputs.length <= 1),
  )
  const { records, rows } = ledgerOf(inferred)
  const isSwapped = records.some((each) => producerSwaps(inferred, each).length > 0)
  const isGivenUp = rows.some(
    (row) => row.fate === 'lost' && row.cause === 'requests' && row.waited,
  )
  return [
    ...given(refusedForVersion(evidence).length > 0, evidence, commitsRefused),
    ...given(true, evidence, sequenceReused),
    ...given(hasCertainlyLost(evidence), evidence, acknowledgedLost),
    ...given(isKnown, evidence, abortedDelivered, outputDuplicated, outputReordered),
    ...given(true, inferred, commitRegressed, positionSkipped, positionRewound, outputDiverted),
    ...given(true, inferred, handlerFailed),
    ...given(inferred !== evidence, inferred, outputDuplicated),
    ...given(isGivenUp, inferred, sendAbandoned),
    ...given(isSwapped, inferred, concurrentBatches, outputReordered),
    ...given(rows.some(isDecided), inferred, outputMissing, committedUnhandled, requestLost),
  ]
}

/** Whether the verdict will be `violated`, and no other table is left to be tried. */
export function hasFinding(evidence: ApplicationEvidence): boolean {
  return endsFaults(evidence.plan, certainFindings(evidence).map(outputOf))
}

/** Whether the time of an input is over. The logs may lag, so a loss that only the requests show is not yet final. */
function isDecided(row: Fate<unknown>): boolean {
  if (row.fate === 'lost') return row.cause === 'application' || row.waited !== undefined
  return row.fate === 'undecided'
}

/** Whether a fault seems to have lost an input. Only silence can tell, so further faults would delay the verdict. */
export function suspectsLoss(evidence: ApplicationEvidence): boolean {
  return ledgerOf(evidence).rows.some((row) => row.fate === 'pending' && row.cause === 'suspected')
}

/** The same, unless the run has waited for another input in vain: more inputs then show whether that is meant. */
export function isRecovering(given: ApplicationEvidence): boolean {
  const evidence = withInferredExpectations(given)
  return !ledgerOf(evidence).rows.some(isDecided) && suspectsLoss(evidence)
}

/** Whether the application has shown what it does without faults. */
export function baselineState(given: ApplicationEvidence): 'waiting' | 'passed' | 'failed' {
  if (hasFinding(given)) return 'failed'
  const evidence = withInferredExpectations(given)
  const { history, logs } = evidence
  const isFed = [...inputTopics(evidence)].some((topic) =>
    logs.ofTopic(topic).some(({ records }) => records.length > 0),
  )
  if (!isFed || history.counts.fetched === 0 || backlogs(evidence).length > 0) return 'waiting'
  const hops = tracedHops(evidence)
  if (hops.length === 0)
    return history.counts.commits > 0 && openWork(evidence).length === 0 ? 'passed' : 'waiting'
  if (hops.every((hop) => inputsWithoutOutput(hop).length === 0)) return 'passed'
  // It filters, or some of its output takes long.
  const hasOutput = hops.every((hop) => inputsWithoutOutput(hop).length < hop.rows.length)
  const isQuiet = evidence.endMs - lastProgressMs(evidence) >= 2 * QUIET_MS.both
  return hasOutput && isQuiet ? 'passed' : 'waiting'
}

/** When the harness stops waiting for an application that has not caught up. It moves while that makes progress. */
export function waitEndMs(given: ApplicationEvidence): number {
  const evidence = withInferredExpectations(given)
  const withinMs = longestWithinMs(evidence)
  const sinceMs = Math.min(readyMs(evidence) ?? evidence.endMs, healedMs(evidence) + withinMs)
  const lastMs = sinceMs + EXTENSION * withinMs
  const idleEndMs = lastWorkMs(evidence) + withinMs
  // A consumer that is behind counts as stalled only when the records in its hands have had their time.
  const isBehind = openWork(evidence).some((work) => work.isBehind)
  const workedMs = Math.max(sinceMs, lastWorkMs(evidence))
  const stalledMs = isBehind ? workedMs + workInHandMs(evidence) + LOOK_MS : 0
  // An application that restarts slowly accepts its last request long after healing.
  const acceptedMs = evidence.history.http.accepted.at(-1)?.endMs ?? 0
  const dueMs = ledgerOf(evidence).rows.reduce(
    (ms, row) => ('leftMs' in row ? Math.max(ms, evidence.endMs + row.leftMs) : ms),
    0,
  )
  return Math.max(
    Math.max(sinceMs, acceptedMs) + withinMs,
    // Its silence begins only when it has worked off its backlog.
    Math.min(dueMs, sinceMs + silenceLimitOf(evidence.plan)),
    Math.min(idleEndMs, lastMs),
    stalledMs > lastMs ? 0 : stalledMs,
  )
}

/** How long unfinished rows are awaited. The time that the application has idled since healing counts for them too. */
export function rowsWaitMs(evidence: ApplicationEvidence): number {
  const [{ endMs }, { withinMs }] = [evidence, evidence.plan.healing]
  const idleMs = endMs - Math.max(readyMs(evidence) ?? endMs, lastWorkMs(evidence))
  return Math.max(ROWS_SHARE * withinMs, withinMs - idleMs)
}

/**
 * When the harness stops waiting for the commands of `expect` to succeed; undefined if there is nothing to wait for.
 * `changedMs` is when their output last changed, which is progress in a store that the harness cannot see.
 */
export function commandsWaitEndMs(
  evidence: ApplicationEvidence,
  changedMs = 0,
): number | undefined {
  const { plan } = evidence
  const times = (plan.expect ?? []).flatMap((each) =>
    'command' in each ? (each.within ?? plan.healing.withinMs) : [],
  )
  // An application that is not fed goes on writing, so its store is never at rest.
  if (times.length === 0 || feedsOf(plan).length + httpWorkloadsOf(plan).length === 0)
    return undefined
  const withinMs = Math.max(...times)
  const sinceMs = readyMs(evidence) ?? healedMs(evidence)
  return Math.max(
    sinceMs + withinMs,
    Math.min(changedMs + withinMs, sinceMs + EXTENSION * withinMs),
  )
}

/** Whether the application has come far enough for the commands of `expect` to judge its store. */
export function hasFinished(evidence: ApplicationEvidence): boolean {
  const inputs = inputTopics(evidence)
  const isBusy = openWork(evidence).some(({ log, isBehind }) => inputs.has(log.topic) && isBehind)
  return !isBusy && backlogs(evidence).length === 0 && !hasOldJobs(evidence)
}

/** Whether records that it sent to itself before healing still wait, beyond a last one that it may never commit. */
function hasOldJobs(evidence: ApplicationEvidence): boolean {
  const { history, endMs, plan } = evidence
  const dueMs = Math.min(healedMs(evidence), endMs - plan.healing.withinMs)
  return history.sends.all.some((send) => {
    const reads = send.atMs <= dueMs && isAcknowledged(send) ? history.readsOf(send) : undefined
    if (!reads?.commits[0] || send.isTransactional) return false
    return !isGivenUp(evidence, reads, (send.result?.baseOffset ?? 0) - 1)
  })
}

/** Whether the harness can stop waiting: nothing is missing and the application is quiet, or the verdict is certain. */
export function hasCaughtUp(given: ApplicationEvidence): boolean {
  const evidence = withInferredExpectations(given)
  const { history, logs, endMs } = evidence
  if (finalExit(history) || hasFinding(given) || stuckWork(evidence).length > 0) return true
  const sinceMs = readyMs(evidence)
  if (sinceMs === undefined || backlogs(evidence).length > 0) return false
  const { requests, rows } = ledgerOf(evidence)
  if (rows.some(({ fate }) => fate === 'pending') || owesSend(evidence)) return false
  if (hasBlockedKey(evidence)) return false
  const inputs = inputTopics(evidence)
  const reads = history.reads.filter(({ topic }) => inputs.has(topic))
  const isUnread = [...inputs].some((topic) =>
    logs.ofTopic(topic).some((log) => log.records.length > 0 && history.readsOf(log) === undefined),
  )
  // An instance that is still starting may have work to repeat.
  const startedMs = history.events.findLast(({ type }) => type === 'started')?.atMs ?? 0
  const isStarting = reads.some(({ lastRequestAtMs }) => lastRequestAtMs < startedMs)
  if (isUnread || (isStarting && endMs - sinceMs < QUIET_MS.neither)) return false
  const hops = tracedHops(evidence)
  // An application that reads only what it writes itself is never quiet.
  const progressMs = Math.max(sinceMs, inputs.size === 0 ? 0 : lastProgressMs(evidence))
  const open = openWork(evidence)
  const isBusy = open.some(
    (work) => work.missing.length > 0 || work.isBehind || repeatsOf(evidence, work).length > 1,
  )
  if (isBusy) return false
  const isCommitted = reads.length === 0 || (history.counts.commits > 0 && open.length === 0)
  // Work that is repeated is no progress, but its commit is still to come.
  const repeatedMs = [
    ...reads.map(({ fetches }) => fetches.at(-1)?.atMs ?? 0),
    ...hops.flatMap(({ rows }) => rows.map(({ input }) => input.attempts.at(-1)?.send.atMs ?? 0)),
  ].reduce((latest, atMs) => Math.max(latest, atMs), progressMs)
  const quietMs = endMs - (isCommitted ? progressMs : repeatedMs)
  // Retries of the last failed sends, and writes to an outside store, are not visible until they happen.
  const isCertain =
    hops.length + requests.length > 0 &&
    !(evidence.plan.expect ?? []).some((each) => 'command' in each)
  if (isCommitted && isCertain) return quietMs >= QUIET_MS.both
  const isDoubtful = open.some(({ records, tail }) => records.length > tail)
  return quietMs >= ((isCommitted || isCertain) && !isDoubtful ? QUIET_MS.one : QUIET_MS.neither)
}

/** The output that a violation is about. After a diversion, no further fault would reach any other output either. */
export function outputOf({ check, to }: ApplicationFinding): string | undefined {
  return check === outputDiverted.name ? undefined : to?.[0]
}
