// The plans of a run whose feeds and faults are chosen while it goes on.

import { FEED_WORKLOAD } from '../../plan/application.ts'
import type { Plan } from '../../plan/plan.ts'
import { Field } from '../../scenario/field.ts'
import type { RunWorld } from './application-world.ts'
import { type Battery, batteryFeeds, standardBattery } from './battery.ts'
import type { ApplicationRunner } from './runner.ts'
import { livePlan } from './scenario-plan.ts'

/** Without workloads of a file, or HTTP requests, those topics are fed that this application only reads. */
export function planWithFeeds(world: RunWorld, runner: ApplicationRunner): Plan {
  const { scenario = {}, options = {} } = world.written ?? {}
  const { workloads: given = [] } = scenario
  const isGiven = runner.requests.isUsed || (runner.policy.hasFile && given.length > 0)
  const workloads = isGiven ? given : batteryFeeds(runner.context.history, given)
  return numbered(world, livePlan({ ...scenario, workloads }, options))
}

/** With feeds whose ids are not those of earlier runs. */
export function numbered({ firstNumber: first }: RunWorld, plan: Plan): Plan {
  if (first === undefined) return plan
  const workloads = plan.workloads.map((each) =>
    each.kind === FEED_WORKLOAD ? { ...each, params: { first, ...each.params } } : each,
  )
  return { ...plan, workloads }
}

/** `roundTrips` are those of each application. */
export function batteryOf(
  { written, plan }: RunWorld,
  { applications, policy }: ApplicationRunner,
  roundTrips: readonly number[],
): Battery {
  const { time, faults } = written?.scenario ?? {}
  const subjects = applications.runners.map(({ name, context: { history } }, at) => ({
    ...{ name, history, roundTrips: roundTrips[at] ?? 0 },
  }))
  // In a file with faults of its own, the time is theirs.
  const ofFile = time === undefined || faults !== undefined ? undefined : new Field(time).ms()
  return standardBattery(subjects, {
    timeMs: written?.options.timeMs ?? ofFile,
    step: policy.step,
    hasStores: plan.stores !== undefined,
  })
}

/** The plan with the faults of the battery in the place of its own. */
export function withBattery({ written }: RunWorld, plan: Plan, { faults, time }: Battery): Plan {
  if (faults.length === 0) return { ...plan, faults: [], troubleMs: 0 }
  const planned = livePlan({ ...written?.scenario, faults }, { ...written?.options, timeMs: time })
  return { ...plan, faults: planned.faults, troubleMs: time }
}
