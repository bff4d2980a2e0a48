// Ends the run without faults with its plan: what was understood, and whether a pass is possible.

import type { Plan } from '@actorlog/chaos/plan'
import { foreseenDoubts } from '../../checks/doubts.ts'
import { pathsOf } from '../../checks/ledger/paths.ts'
import { openWork } from '../../checks/ledger/work.ts'
import { riskySends } from '../../checks/weak-acks.ts'
import { inputTopics } from '../../facts/backlog.ts'
import { chainOf } from '../../facts/chain.ts'
import type { ApplicationEvidence } from '../../facts/evidence.ts'
import { replacedFields } from '../../facts/feed.ts'
import { withInferredExpectations } from '../../facts/infer.ts'
import type { SeenApplication } from '../../facts/outputs.ts'
import { stillUnchecked, unfollowedOf, whyOutputsUnchecked } from '../../facts/outputs.ts'
import type { RunPlan } from '../../facts/run-plan.ts'
import { stagesOf } from '../../facts/stages.ts'
import type { ApplicationRunner } from '../runner/runner.ts'
import type { Baseline, RunParts } from './first-inputs.ts'
import type { Stretch } from './forecast.ts'
import { progressAt, stretchesOf } from './forecast.ts'
import type { Run } from './run.ts'
import { DONE, type PhaseEnd } from './run-machine.ts'
import { beginFaults } from './trying.ts'

const LOOK_MS = 500
/**
 * For output that is merely late: of an application behind another one, and of one that has yet to commit its input.
 * Kafka Streams empties its caches at a commit, every 30 s.
 */
const LATE_MS = { usual: 8_000, uncommitted: 45_000 }

/** Each application with its own expectations. `stages` are in the order of the runners. */
export function seenOf(
  runners: readonly ApplicationRunner[],
  stages: readonly ApplicationEvidence[],
): SeenApplication[] {
  return stages.map((stage, at) => ({
    name: runners[at]?.name,
    evidence: withInferredExpectations(stage),
    paths: pathsOf(stage),
    called: [...(runners[at]?.services.called ?? [])],
  }))
}

/** The applications as they are now. With `isPatient`, output that is missing gets some time. */
async function lookAtApplications(
  { runner, watcher, totals }: RunParts,
  plan: Plan,
  isPatient: boolean,
): Promise<SeenApplication[]> {
  const { applications, context } = runner
  const beginMs = context.world.nowMs
  const accounts = totals.flatMap(({ account }) => account ?? [])
  for (;;) {
    // Logs that cannot be read leave the plan empty. They are read again at the end, which reports the cause.
    const { stages } = stagesOf(await watcher.wholes(plan).catch(() => []))
    const seen = seenOf(
      applications.runners,
      stages.map((each) => ({ ...each, totals: accounts })),
    )
    const isAwaited = ({ evidence }: SeenApplication): boolean =>
      context.world.nowMs < beginMs + lateMs(evidence) && foreseenDoubts(evidence).length > 0
    if (!isPatient || applications.exit !== undefined || !seen.some(isAwaited)) return seen
    if (!(await context.waits.sleep(LOOK_MS))) return seen
  }
}

/** How long an application may yet take to show what it does with its input. */
function lateMs(evidence: ApplicationEvidence): number {
  if (inputTopics(evidence).size === 0) return 0
  const withins = (evidence.plan.expect ?? []).map(({ within = 0 }) => within)
  const isUncommitted = evidence.history.groups.size > 0 && openWork(evidence).length > 0
  return Math.max(isUncommitted ? LATE_MS.uncommitted : LATE_MS.usual, ...withins)
}

/** Whether the requests show a setting that a fault is likely to turn into a violation, whatever the output is. */
function showsRisk({ evidence }: SeenApplication): boolean {
  const { reads, sends } = evidence.history
  const mayDouble = reads.length === 0 && sends.all.some(({ isIdempotent }) => !isIdempotent)
  return mayDouble || riskySends(evidence).length > 0
}

/** The plan that the user sees. */
function runPlanOf(
  { plan, found }: Baseline,
  runners: readonly ApplicationRunner[],
  seen: readonly SeenApplication[],
  stretches: readonly Stretch[],
  obstacles: readonly string[],
): RunPlan {
  const tables = stillUnchecked(found?.unchecked ?? [], seen).map(({ output, reason }) => ({
    output,
    reason,
  }))
  const { trials, leftMs } = progressAt(stretches, 0, 0)
  return {
    ...chainOf(plan, seen, found?.queues),
    unfollowed: [...unfollowedOf(plan, seen), ...tables],
    replaced: replacedFields(plan),
    calls: runners.flatMap(({ name, services: { callsPerInput: count } }) =>
      count === 0 ? [] : { ...(name !== undefined && { application: name }), count },
    ),
    trials,
    estimatedMs: trials === 0 ? 0 : leftMs,
    obstacles,
    lines: found?.lines ?? [],
  }
}

/** Shows what the run without faults has shown, and decides whether the faults begin. */
export async function showPlan(run: Run): Promise<PhaseEnd> {
  const [world, shown, { runners }] = [run.world, run.shown, run.applications]
  if (shown === undefined) return DONE
  const isEnded = shown.end !== undefined
  const isOpen = !isEnded && !run.isDecided()
  const isPlanOnly = isOpen && run.runner.policy.isPlanOnly
  // A file with faults of its own gets them in any case. Without any, its records have not been fed yet.
  const isAsked = isOpen && (shown.battery !== undefined || (isPlanOnly && !!shown.plan.faults[0]))
  const seen = await lookAtApplications(run, shown.plan, isAsked)
  for (const [at, runner] of runners.entries()) run.paths.set(runner, seen[at]?.paths ?? [])
  const doubts = isAsked ? seen.flatMap(({ evidence }) => foreseenDoubts(evidence)) : []
  const tables = isOpen ? stillUnchecked(shown.found?.unchecked ?? [], seen) : []
  const isHopeless =
    (doubts.length > 0 &&
      (isPlanOnly || !(seen.some(showsRisk) || tables.some((it) => it.allowsFaults)))) ||
    tables.some(({ allowsFaults }) => isPlanOnly || !allowsFaults)
  const obstacles = [
    ...doubts.map(({ reason }) => reason),
    ...tables.map(({ output }) => `${output} is not checked`),
    ...(isAsked && !doubts[0] ? whyOutputsUnchecked(shown.plan, seen) : []),
  ]
  const ahead = isEnded || isHopeless ? [] : stretchesOf(run, 0)
  run.runPlan = runPlanOf(shown, runners, seen, ahead, isHopeless ? [] : obstacles)
  world.planned?.(run.runPlan)
  if (isEnded) return DONE
  return isHopeless || isPlanOnly ? { type: 'planned', doubts } : beginFaults(run, shown)
}
