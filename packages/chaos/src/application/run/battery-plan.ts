// The plans of a run whose feeds and faults are chosen while it goes on.

import { FEED_WORKLOAD } from '../../plan/application.ts'
import type { Plan } from '../../plan/plan.ts'
import { Field } from '../../scenario/field.ts'
import { isMadeUp } from '../facts/feed.ts'
import type { RunWorld } from './application-world.ts'
import { type Battery, batteryFeeds, standardBattery } from './battery.ts'
import type { ApplicationRunner } from './runner.ts'
import { livePlan } from './scenario-plan.ts'

/** Between the first numbers of two feeds, so that no row is taken for that of another topic's record. */
const FEED_NUMBERS = 100_000

/** Without workloads of a file, or HTTP requests, those topics are fed that this application only reads. */
export function planWithFeeds(world: RunWorld, runner: ApplicationRunner): Plan {
  const { scenario = {}, options = {} } = world.written ?? {}
  const { workloads: given = [] } = scenario
  const isGiven = runner.requests.isUsed || (runner.policy.hasFile && given.length > 0)
  const workloads = isGiven ? given : batteryFeeds(runner.context.history, given)
  return numbered(world, livePlan({ ...scenario, workloads }, options))
}

/** With feeds whose ids are not those of earlier runs. The user's own values may be joined by their numbers. */
export function numbered({ firstNumber }: RunWorld, plan: Plan): Plan {
  if (firstNumber === undefined) return plan
  const workloads = plan.workloads.map((each, at) => {
    if (each.kind !== FEED_WORKLOAD) return each
    const isApart = isMadeUp(plan, String(each.params['topic']))
    const first = firstNumber + (isApart ? at * FEED_NUMBERS : 0)
    return { ...each, params: { first, ...each.params } }
  })
  return { ...plan, workloads }
}

/** `roundTrips` are those of each application. */
export function batteryOf(
  { written, plan }: RunWorld,
  { applications, policy }: ApplicationRunner,
  roundTrips: readonly number[],
): Battery {
  const { time, faults } = written?.scenario ?? {}
  const subjects = applications.runners.map(({ name, services, context: { history } }, at) => ({
    ...{ name, history, roundTrips: roundTrips[at] ?? 0 },
    receivers: (plan.services ?? [])
      .filter(({ env }) => plan.stores?.some((it) => 'receiver' in it && it.receiver === env))
      .flatMap((it) => (services.called.has(it.name) ? it.name : [])),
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
