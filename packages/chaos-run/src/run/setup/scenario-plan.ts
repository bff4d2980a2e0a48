// Turns a scenario into the plan of a live run, and refuses what such a run cannot do before anything is started.

import { faultKind, whySimulationOnly } from '@actorlog/chaos/faults'
import type { Plan } from '@actorlog/chaos/plan'
import { FEED_WORKLOAD, HTTP_WORKLOAD } from '@actorlog/chaos/plan'
import type { Scenario } from '@actorlog/chaos/scenario'
import { type CompileOptions, compileScenario, ScenarioError } from '@actorlog/chaos/scenario'
import { aimOf, OPERATIONS } from '../faults/aim.ts'
import { isApplicationFault } from '../faults/application-faults.ts'
import { entryOf } from '../faults/fault-schedule.ts'
import { withApplicationDefaults } from './application-defaults.ts'

/** The plan; throws a ScenarioError. */
export function livePlan(scenario: Scenario, options: CompileOptions): Plan {
  const plan = compileScenario(withApplicationDefaults(scenario, options), options)
  for (const [at, { kind }] of plan.workloads.entries()) {
    if (kind !== FEED_WORKLOAD && kind !== HTTP_WORKLOAD)
      throw new ScenarioError(
        `workloads[${at}].kind`,
        `${kind} runs only under sim; use feed or http`,
      )
  }
  for (const { id, kind: kindId, when } of plan.faults) {
    const kind = faultKind(kindId)
    const path = `faults[${entryOf(id)}]`
    const why = kind && !isApplicationFault({ kind: kindId }) && whySimulationOnly(kind)
    if (why) throw new ScenarioError(`${path}.kind`, `${kind.name} runs only under sim: ${why}`)
    if (!('atMs' in when) && aimOf({ when }) === undefined)
      throw new ScenarioError(
        `${path}.on`,
        `a live run waits for an operation: ${OPERATIONS.join(', ')}`,
      )
  }
  return plan
}
