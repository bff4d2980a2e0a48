// Prepares a failed run for presentation: the shortest plan that still breaks the promise, its timeline, a file that
// reproduces it, and a report.
import type { Finding } from '@actorlog/simulator-checkers/checkers'
import type { PooledRun, SimulationPool } from '../pool/index.ts'
import { buildReport } from '../report/report.ts'
import { formatRepro, reproOf } from '../repro/repro.ts'
import type { TimelineEntry, Verdict } from '../run/verdict.ts'
import { shrink } from '../shrink/shrink.ts'
import { shrinkApplication } from '../shrink/shrink-application.ts'
import type { Replay, ShrinkStep, Shrunk } from '../shrink/shrinking.ts'

/** The effort to spend. */
export interface ExamineOptions {
  /** Real ms for shrinking; 0 leaves the plan as it is. */
  readonly shrinkMsMax: number
  /** The version of actorlog. */
  readonly version: string
  /** The command that replays the repro, for the report. */
  readonly replay: string
  /** The timeline of the failed run, for a plan that cannot run again; it is then not shrunk either. */
  readonly onlyTimeline?: readonly TimelineEntry[] | undefined
  readonly signal?: AbortSignal
  readonly told?: (step: ShrinkStep) => void
}

/** One failure, explained. */
export interface Examined {
  /** The broken promise, under the shrunk plan. */
  readonly finding: Finding
  /** Of the shrunk plan. */
  readonly verdict: Verdict
  readonly timeline: readonly TimelineEntry[]
  readonly before: {
    readonly faults: number
    readonly operations: number
    readonly troubleMs: number
    readonly replays: number
  }
  /** A repro file of at most 10 KB; undefined when the plan is too long. */
  readonly repro: string | undefined
  /** The report as HTML. */
  readonly page: string
}

const REPLAYS_MAX = 600

/** Shrinks a failure and explains it. */
export async function examine(
  pool: SimulationPool,
  failure: Verdict,
  { shrinkMsMax, version, replay, onlyTimeline, signal, told }: ExamineOptions,
): Promise<Examined> {
  const first = failure.findings[0] as Finding
  const { checker, cause } = first
  const options = signal === undefined ? {} : { signal }
  const limits = {
    replaysMax: REPLAYS_MAX,
    realMsMax: shrinkMsMax,
    parallel: pool.workers,
    ...(told && { told }),
  }
  const run: Replay = async (plan, how) => (await pool.run(plan, { ...options, ...how })).verdict
  const shrunk = (): Promise<Shrunk> =>
    cause === undefined
      ? shrink(failure, checker, run, limits)
      : shrinkApplication(failure, first, run, limits)
  const small =
    shrinkMsMax === 0 || onlyTimeline !== undefined
      ? { plan: failure.plan, replays: 0 }
      : await shrunk()
  const { verdict, timeline }: PooledRun =
    onlyTimeline === undefined
      ? await pool.run(small.plan, { ...options, keepsTimeline: true })
      : { verdict: failure, timeline: onlyTimeline }
  const before = {
    faults: failure.plan.faults.length,
    operations: failure.counts.operations,
    troubleMs: failure.plan.troubleMs,
    replays: small.replays,
  }
  return {
    finding:
      verdict.findings.find((each) => each.checker === checker && each.cause === cause) ?? first,
    verdict,
    timeline,
    before,
    repro: reproText(verdict, version),
    page: buildReport({ verdict, timeline, replay, before }),
  }
}

function reproText(verdict: Verdict, version: string): string | undefined {
  try {
    return formatRepro(reproOf(verdict, { actorlog: version, node: process.version }))
  } catch {
    return undefined
  }
}
