// The entry point of the checks: from the evidence of one run to its verdict.

import type { Expectation } from '@actorlog/chaos/plan'
import { compileScenario, readScenario, ScenarioError } from '@actorlog/chaos/scenario'
import { findingsOf } from '../checks/all.ts'
import { doubtsOf, hintsOf, uncheckedOf } from '../checks/doubts.ts'
import type { ApplicationFinding, HarnessResults } from '../checks/finding.ts'
import { ledgerOf } from '../checks/ledger/ledger.ts'
import { fittingExpectations } from '../checks/output-missing.ts'
import { uncheckedByTotals } from '../checks/total-wrong.ts'
import { skippedPartitions } from '../facts/backlog.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { withInferredExpectations } from '../facts/infer.ts'
import { asOfFile, unlessGiven } from '../facts/policy.ts'
import { finalExit, isAtFirstBatch, longerWithin } from '../facts/progress.ts'
import { gapsOf } from '../facts/trials.ts'
import { unusedRoles } from '../roles/roles.ts'
import { COMMAND, suggestedScenario } from './suggested-scenario.ts'
import type { Verdict } from './verdict.ts'
import { verdictOf } from './verdict.ts'

/** Begins a suggested file that does not decide the run as it is. */
export const DRAFT_MARK = '# This file does not decide the run yet:'
const JOB_CALLS =
  'whether a fault has met each call of the slow job; for that, make it run every second'
const ONE_INSTANCE = 'two instances at once; to try that, write instances: 2 in a scenario file'

/** The result of the checks. */
export interface Judgement {
  readonly verdict: Verdict
  /** Violations first. */
  readonly findings: readonly ApplicationFinding[]
  /** Why a run without violations proves nothing. */
  readonly inconclusive: readonly string[]
  /** What a run that passed does not claim. */
  readonly unchecked: readonly string[]
  /** For an inconclusive run: the text of a scenario file that would decide it, or that says why it does not yet. */
  readonly scenario?: string
}

/** Runs every check. Without `expect`, the expectations are derived from the traffic. */
export function judge(
  given: ApplicationEvidence,
  harness: HarnessResults = {},
  all: readonly ApplicationFinding[] = findingsOf(withInferredExpectations(given), harness),
): Judgement {
  const evidence = withInferredExpectations(given)
  const violations = all.filter(({ severity }) => severity === 'violation')
  const isTold = ({ check, remedy, record }: ApplicationFinding): boolean =>
    violations.some(
      (each) =>
        (remedy !== undefined && each.remedy?.includes(remedy)) ||
        (check === 'committed-unfetched' &&
          each.check === 'output-missing' &&
          each.record?.topic === record?.topic),
    )
  const notes = all.filter((each) => each.severity === 'note' && (each.isAccepted || !isTold(each)))
  const findings = [...violations, ...notes]
  const { trials = [], isPlanOnly = false } = harness
  const doubts = violations[0] || isPlanOnly ? [] : doubtsOf(evidence, harness, notes)
  const { verdict, reasons: inconclusive } = verdictOf({
    ...{ ledger: ledgerOf(evidence), trials, findings: all, isPlanOnly },
    coverage: harness.coverage,
    doubts: doubts.map(({ reason }) => reason),
  })
  if (verdict === 'violated' || verdict === 'planned') {
    const unchecked = skippedPartitions(evidence).map(
      (it) => `${it}, which the application never fetched`,
    )
    return { verdict, findings, inconclusive: [], unchecked }
  }
  if (verdict === 'passed') {
    const untried = (harness.windows ?? []).filter(({ tried }) => tried === 0).length
    const longer = `; give the faults more time${unlessGiven(evidence.policy, '--time', ' with --time')}`
    const windows = untried === 0 ? [] : [`${untried} of the moments for a crash${longer}`]
    const unmet = (evidence.policy.hasTrials ? [] : (harness.errors ?? [])).flatMap(
      (it) => it.unmet,
    )
    const errors = unmet.length === 0 ? [] : [`${unmet.length} of the errors of requests${longer}`]
    const { plan, policy } = evidence
    const isAlone = (plan.instances ?? 1) === 1 && policy.followsApplication && !policy.isQuick
    const unchecked = [
      ...gapsOf(harness.trials ?? []),
      ...uncheckedOf(evidence),
      ...uncheckedByTotals(evidence),
      ...unusedRoles(evidence),
      ...windows,
      ...errors,
      ...(isAlone ? [ONE_INSTANCE] : []),
      ...(plan.jobInterval ? [JOB_CALLS] : []),
      ...(harness.tables?.remarks ?? []),
    ]
    return { verdict, findings, inconclusive, unchecked }
  }
  // The evidence of an interrupted run is too incomplete for advice.
  if (harness.seenSoFar) return { verdict, findings, inconclusive, unchecked: [] }
  const late = harness.coverage?.some(({ backlog }) => backlog) ? inconclusive[0] : undefined
  const { reason: timed = late } = doubts.find(({ needs }) => needs === 'time') ?? {}
  const reasons = inconclusive.map((each) =>
    each === timed && evidence.policy.followsApplication
      ? `${each}; a longer wait may decide it: --within ${longerWithin(evidence)}`
      : each,
  )
  if (harness.unjudgeable && isAtFirstBatch(evidence) && !finalExit(evidence.history))
    reasons.push(`  if it is only slow, give it more time: --within ${longerWithin(evidence)}`)
  const delivery = fittingExpectations(evidence)
  const scenario = suggestedScenario(evidence, { doubts, delivery, written: harness.scenario })
  return {
    verdict,
    findings,
    inconclusive: [...new Set([...reasons, ...hintsOf(evidence, doubts)])],
    unchecked: [],
    ...(scenario && { scenario: checked(evidence, harness, scenario) }),
  }
}

/** Judges the same run by the expectations of the file. If that does not decide it, the file says so. */
function checked(evidence: ApplicationEvidence, harness: HarnessResults, scenario: string): string {
  const draft = (reason: string): string =>
    `${DRAFT_MARK} ${reason.replace(/\s+/g, ' ')}\n${scenario}`
  let expect: readonly Expectation[]
  try {
    expect = compileScenario(readScenario(scenario)).expect ?? []
  } catch (error) {
    if (error instanceof ScenarioError) return draft(error.message)
    throw error
  }
  if (expect.some((each) => 'command' in each && each.command === COMMAND))
    return draft(`${COMMAND} has to be written`)
  const { isInferred: _, ...seen } = evidence
  const again = withInferredExpectations({
    ...seen,
    plan: { ...evidence.plan, expect },
    policy: asOfFile(evidence.plan, evidence.policy),
  })
  const all = findingsOf(again, harness)
  if (all.some(({ severity }) => severity === 'violation')) return scenario
  // The faults of the battery are not those of the file.
  const ofFile = { ...harness, foreseen: [], ...(evidence.policy.hasTrials && { trials: [] }) }
  // Only another run can show what more time, or other moments for the faults, settle.
  const left = doubtsOf(again, ofFile, all).find(({ needs = 'expect' }) => needs === 'expect')
  return left === undefined ? scenario : draft(left.reason)
}
