// The messages to and from a worker: plain data, since both are copied.
import type { Plan } from '@actorlog/chaos/plan'
import { errorFinding } from '../run/error-finding.ts'
import type { TimelineEntry, Verdict } from '../run/verdict.ts'

/** One plan to run. */
export interface RunRequest {
  readonly plan: Plan
  readonly keepsTimeline: boolean
  readonly endsAtMs: number | undefined
}

/** The result of a run. */
export interface PooledRun {
  readonly verdict: Verdict
  /** Empty unless requested. */
  readonly timeline: readonly TimelineEntry[]
}

/** Findings of this checker mean that the run was not determined by its seed. */
export const SAME_RUN_CHECKER = 'W23'

/** The verdict for a run that did not produce one: a finding like any other. */
export function brokenOff(plan: Plan, why: unknown): PooledRun {
  const verdict = {
    plan,
    hash: '',
    findings: [errorFinding(why, 0)],
    fired: plan.faults.map(({ id, kind }) => {
      return { fault: id, kind, count: 0, places: [], healedAtUs: undefined }
    }),
    places: {},
    looks: {},
    shapes: {},
    counts: {
      events: 0,
      virtualMs: 0,
      operations: 0,
      ok: 0,
      fail: 0,
      info: 0,
      acknowledged: 0,
      read: 0,
      shapes: 0,
    },
  }
  return { verdict, timeline: [] }
}
