// What a run has seen when it is interrupted. Its logs can no longer be read, so only what was certain by then counts.

import { plural } from '@actorlog/io-interfaces/wording'
import { CHECKS, findingsOf } from '../../checks/all.ts'
import { applicationFailed } from '../../checks/application-failed.ts'
import { whySkipped } from '../../checks/doubts.ts'
import { totalWrong } from '../../checks/total-wrong.ts'
import { stagesOf } from '../../facts/stages.ts'
import type { Judged } from '../../report/system-report.ts'
import { FinalLogs } from '../../tap/final-logs.ts'
import { progressOf } from './forecast.ts'
import { gather } from './gather.ts'
import type { Run } from './run.ts'

export async function seenSoFar(run: Run): Promise<Judged[]> {
  const { world, applications, watcher, runner } = run
  const logs = new FinalLogs(runner.context.history.bys)
  await gather(
    run,
    applications.wholesOf(run.plan, logs, () => world.nowMs),
    undefined,
  )
  const hasWrongTotal = run.totals.some(({ isWrong }) => isWrong)
  // An application may fail because the interruption has closed its services.
  const checks = CHECKS.filter(
    (it) => (it.isQuick && it !== applicationFailed) || (it === totalWrong && hasWrongTotal),
  )
  const unjudgeable = [
    `the run was interrupted ${whenText(run)}`,
    ...watcher.suspicions.lines,
    ...stagesOf(watcher.last).stages.flatMap(whySkipped),
  ]
  return run.judged.map((each, at) => {
    const all = [...(watcher.certain[at] ?? []), ...findingsOf(each.evidence, {}, checks)]
    const seenSoFar = [...new Map(all.map((it) => [it.summary, it])).values()]
    const unfollowed = run.runPlan?.unfollowed ?? []
    return {
      ...each,
      harness: { ...each.harness, inconclusive: [], unjudgeable, unfollowed, seenSoFar },
    }
  })
}

function whenText(run: Run): string {
  if (run.faultsMs === 0) return 'before its first fault'
  if (run.machine.phase.name === 'heal') return 'after its faults, while the application caught up'
  const { done, trials } = progressOf(run)
  return `after ${done} of ${plural(trials, 'trial')}`
}
