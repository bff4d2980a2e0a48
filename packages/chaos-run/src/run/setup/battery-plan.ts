// The plans of a run whose feeds and faults are chosen while it goes on.

import type { Plan } from '@actorlog/chaos/plan'
import { FEED_WORKLOAD } from '@actorlog/chaos/plan'
import { Field } from '@actorlog/chaos/scenario'
import { whyNoDuplicates } from '../../facts/duplicate-events.ts'
import { isMadeUp } from '../../facts/feed.ts'
import type { RunWorld } from '../runner/application-world.ts'
import type { ApplicationRunner } from '../runner/runner.ts'
import { type Battery, standardBattery } from '../steps/battery.ts'
import { batteryFeeds } from './battery-feeds.ts'
import { checksOnlyFiles, unrelatedServices, withReaders } from './proxied-commands.ts'
import { livePlan } from './scenario-plan.ts'

/** Between the first numbers of two feeds, so that no row is taken for that of another topic's record. */
const FEED_NUMBERS = 100_000

/** Without workloads of a file, or HTTP requests, those topics are fed that this application only reads. */
export function planWithFeeds(world: RunWorld, runner: ApplicationRunner): Plan {
  const { scenario = {}, options = {} } = world.written ?? {}
  const { workloads: given = [] } = scenario
  const isGiven = runner.requests.isUsed || (runner.policy.hasFile && given.length > 0)
  const workloads = isGiven ? given : batteryFeeds(runner.context.history, given, scenario)
  return numbered(world, livePlan({ ...scenario, workloads }, options))
}

/**
 * With the readers of each service, and with feeds whose ids are not those of earlier runs. The user's own values may
 * be joined by their numbers.
 */
export function numbered({ firstNumber, variables }: RunWorld, given: Plan): Plan {
  const plan = withReaders(given, variables)
  if (firstNumber === undefined) return plan
  const workloads = plan.workloads.map((each, at) => {
    if (each.kind !== FEED_WORKLOAD) return each
    const isApart = isMadeUp(plan, String(each.params['topic']))
    const first = firstNumber + (isApart ? at * FEED_NUMBERS : 0)
    return { ...each, params: { first, ...each.params } }
  })
  return { ...plan, workloads }
}

/** Whether an application, or any, may write a store or a total, while only receivers have proxies. */
export function hasUnproxiedDatabase(
  { stores = [], services = [], totals }: Plan,
  application?: string,
): boolean {
  const isOwn = (writer = application): boolean => writer === (application ?? writer)
  const hasDatabase =
    totals?.some((it) => isOwn(it.writer)) ||
    stores.some((it) => 'stored' in it && isOwn(it.writer))
  return hasDatabase && services.length === stores.filter((it) => 'receiver' in it).length
}

/** For the applications as they have shown themselves so far. */
export function batteryOf(
  { written, variables }: RunWorld,
  { applications, policy }: ApplicationRunner,
  plan: Plan,
): Battery {
  const { stores = [], services = [] } = plan
  const { time, faults } = written?.scenario ?? {}
  const receivers = services
    .filter(({ env }) => stores.some((it) => 'receiver' in it && it.receiver === env))
    .map(({ name }) => name)
  const subjects = applications.runners.map(
    ({ name, instances, feeds, services: own, context: { history } }) => ({
      ...{ name, history, instances: instances.slots, roundTrips: own.callsPerInput },
      kinds: own.callsByKind.some(Boolean)
        ? applications.kindNames.map((name, at) => ({ name, roundTrips: own.callsByKind[at] }))
        : [],
      hasOvertaken: feeds.unsent.hasOvertaken,
      services: [...own.called],
      hasStatements: own.hasStatements,
      opaqueDatabases: [...own.opaque].filter((each) => own.called.has(each)),
      skippedStatements: [...own.skippedStatements],
      duplicates: whyNoDuplicates(plan, policy, feeds.topics) ?? ('judged' as const),
      receivers: receivers.filter((each) => own.called.has(each)),
      // Another application may be the one that uses the proxy.
      isUnproxied:
        hasUnproxiedDatabase(plan, name) ||
        (own.called.size === 0 && stores.some((it) => 'stored' in it && it.writer === name)),
      isInFiles: checksOnlyFiles(plan, variables),
      unrelatedServices: unrelatedServices(plan),
      isCheckedOutside: (plan.expect ?? []).some((it) => 'command' in it) && services.length === 0,
    }),
  )
  // In a file with faults of its own, the time is theirs.
  const ofFile = time === undefined || faults !== undefined ? undefined : new Field(time).ms()
  return standardBattery(subjects, {
    timeMs: written?.options.timeMs ?? ofFile,
    step: policy.onlyStep,
    part: policy.part,
  })
}

/** The plan with the faults of the battery in the place of its own. */
export function withBattery(
  { written }: RunWorld,
  plan: Plan,
  { faults, time, moments }: Battery,
): Plan {
  if (faults.length === 0) return { ...plan, faults: [], troubleMs: 0 }
  const planned = livePlan({ ...written?.scenario, faults }, { ...written?.options, timeMs: time })
  const inputs = new Map(moments.map(({ atMs, input }) => [atMs, input]))
  const aimed = planned.faults.map((fault) => {
    const input = 'atMs' in fault.when ? inputs.get(fault.when.atMs) : undefined
    return input === undefined ? fault : { ...fault, input }
  })
  return { ...plan, faults: aimed, troubleMs: time }
}
