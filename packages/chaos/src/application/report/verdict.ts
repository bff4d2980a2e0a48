// The verdict of a run: one pure function of the ledger, the trials, and what the checks have made of them.

import type { ApplicationFinding } from '../checks/finding.ts'
import type { Ledger } from '../checks/ledger/ledger.ts'
import { counted } from '../facts/story.ts'
import type { Trial } from '../facts/trials.ts'
import { openReasons } from '../facts/trials.ts'
/** `planned`: the user has asked only for the plan, and a pass is possible. */
export type Verdict = 'passed' | 'violated' | 'inconclusive' | 'planned'

/** All that a verdict depends on. */
export interface Grounds {
  readonly ledger: Pick<Ledger, 'rows' | 'totals'>
  readonly trials: readonly Trial[]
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

/** A pass needs every row settled and no trial open, whatever the checks have left unsaid. */
export function verdictOf({ ledger, trials, findings, doubts, isPlanOnly }: Grounds): {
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
        `the ledger has ${counted(fates.filter((it) => it === fate).length, 'row')} as ${fate}, and no check has explained why`,
    ),
    ...openReasons(trials),
  ]
  return { verdict: reasons.length > 0 ? 'inconclusive' : 'passed', reasons }
}

/** That of a run with several applications. */
export function worstOf(verdicts: readonly Verdict[]): Verdict {
  const order = ['violated', 'inconclusive', 'planned'] as const
  return order.find((each) => verdicts.includes(each)) ?? 'passed'
}
