// Plans the refusal of dead letters that the run without faults has not shown. No path of the plan aims at their topic.

import type { PlannedFault } from '@actorlog/chaos/plan'
import { roleOfTopic } from '../../roles/roles.ts'
import type { ApplicationRunner } from '../runner/runner.ts'
import { withBattery } from '../setup/battery-plan.ts'
import { REFUSAL_MS, refusalOf } from '../steps/list/refused-sends.ts'
import { look } from './after-fault.ts'
import type { Run } from './run.ts'

/** For the first letter. With an outage, that is longer than the outage and the wait for an idle application. */
const WAIT_MS = { usual: 10_000, outage: 50_000 }

/** One refusal for each such topic that has had none. With an outage, only for the topics written since then. */
export async function lateRefusals(
  run: Run,
  runner: ApplicationRunner,
  outageSinceMs?: number,
): Promise<[topic: string, refusal: PlannedFault][]> {
  const planned = run.paths.get(runner) ?? []
  const sends = runner.context.history.sends.all.filter(({ atMs }) => atMs >= (outageSinceMs ?? 0))
  const topics = [...new Set(sends.map(({ topic }) => topic))].filter(
    (topic) => !run.refusedLetters.has(topic) && planned.every(({ to }) => to !== topic),
  )
  if (topics.length === 0 || planned.every(({ input }) => input !== 'topic')) return []
  const evidence = (await look(run))[run.applications.runners.indexOf(runner)]
  const waitMs = outageSinceMs === undefined ? WAIT_MS.usual : WAIT_MS.outage
  return topics.flatMap((topic) => {
    if (!evidence || roleOfTopic(evidence, topic) !== 'dead-letters') return []
    const faults = [{ ...refusalOf(topic), at: 0 }]
    const battery = { faults, time: REFUSAL_MS, moments: [], inapplicable: [] }
    const [fault] = withBattery(run.world, run.plan, battery).faults
    return fault ? [[topic, { ...fault, waitMs }]] : []
  })
}
