// The verdict of a run: one pure function of the ledger, the trials, the table of dangers, and the findings.

import { plural } from '@actorlog/io-interfaces/wording'
import type { ApplicationFinding } from '../checks/finding.ts'
import type { Ledger } from '../checks/ledger/ledger.ts'
import { backlogText, type CoverageCell, inputTopicsOf, pathText } from '../facts/coverage.ts'
import type { Trial } from '../facts/trials.ts'
import { openReasons } from '../facts/trials.ts'
/** `planned`: the user has asked only for the plan, and a pass is possible. */
export type Verdict = 'passed' | 'violated' | 'inconclusive' | 'planned'

/** All that a verdict depends on. */
export interface Grounds {
  readonly ledger: Pick<Ledger, 'rows' | 'totals'>
  readonly trials: readonly Trial[]
  /** Absent if the run owes no fault. */
  readonly coverage?: readonly CoverageCell[] | undefined
  readonly findings: readonly Pick<ApplicationFinding, 'check' | 'severity' | 'isAccepted'>[]
  /** What the checks and the harness could not show. */
  readonly doubts: readonly string[]
  readonly isPlanOnly: boolean
}

const SETTLED: readonly string[] = ['delivered', 'set-aside']
/** Accepting one of these checks allows copies or another order, and no loss. */
const LOSSLESS: readonly string[] = [
  'duplicated-by-retry',
  'reordered-by-retry',
  'output-duplicated',
  'output-reordered',
]

/** A pass needs every row settled, no trial open and a danger met, whatever the checks have left unsaid. */
export function verdictOf({ ledger, trials, coverage, findings, doubts, isPlanOnly }: Grounds): {
  readonly verdict: Verdict
  readonly reasons: readonly string[]
} {
  if (findings.some(({ severity }) => severity === 'violation'))
    return { verdict: 'violated', reasons: [] }
  if (doubts.length > 0) return { verdict: 'inconclusive', reasons: doubts }
  if (isPlanOnly) return { verdict: 'planned', reasons: [] }
  const excused = findings
    .filter(({ isAccepted }) => isAccepted)
    .flatMap(({ check }) => (LOSSLESS.includes(check) ? ['doubled'] : ['lost', 'doubled']))
  const fates = [...ledger.rows, ...ledger.totals.flatMap(({ rows }) => rows)]
    .map(({ fate }) => fate)
    .filter((fate) => !SETTLED.includes(fate) && !excused.includes(fate))
  const reasons = [
    ...[...new Set(fates)].map(
      (fate) =>
        `the run ended with ${plural(fates.filter((it) => it === fate).length, 'input')} ${fate}, and no check has explained why`,
    ),
    ...openReasons(trials),
    ...(coverage ? [...whyUntested(coverage, trials), ...onlyDeadLetters(coverage)] : []),
  ]
  return { verdict: reasons.length > 0 ? 'inconclusive' : 'passed', reasons }
}

function whyUntested(coverage: readonly CoverageCell[], trials: readonly Trial[]): string[] {
  if (coverage.some(({ state }) => state === 'met')) return []
  const unmet = coverage.find(({ state }) => state === 'unmet')
  if (unmet)
    return [
      `no path has met a danger, so nothing was tested: on ${pathText(unmet)}, ${unmet.backlog ? `no fault counts${backlogText(unmet)}` : `it never happened that ${unmet.danger}`}`,
    ]
  const reasons = trials[0]
    ? [...new Set(trials.flatMap((each) => ('reason' in each ? each.reason : [])))]
    : ['the application did not get to work in time; give it a longer --start-timeout']
  return [`no fault has acted, so nothing was tested${reasons[0] ? `: ${reasons.join('; ')}` : ''}`]
}

/** For each application alone, since another application may process the same topic well. */
function onlyDeadLetters(coverage: readonly CoverageCell[]): string[] {
  const names = new Set(coverage.map(({ application }) => application))
  return [...names].flatMap((name) =>
    rejectedTopics(coverage.filter(({ application }) => application === name)),
  )
}

function rejectedTopics(coverage: readonly CoverageCell[]): string[] {
  return inputTopicsOf(coverage).flatMap((topic) => {
    const own = coverage.filter(({ from }) => from === topic)
    return own.every(({ output }) => output === 'dead-letters')
      ? `the records of ${topic} reached only the dead letters in ${own[0]?.to}; give values that the application accepts: --feed ${topic}=FILE`
      : []
  })
}

/** That of a run with several applications. */
export function worstOf(verdicts: readonly Verdict[]): Verdict {
  const order = ['violated', 'inconclusive', 'planned'] as const
  return order.find((each) => verdicts.includes(each)) ?? 'passed'
}
