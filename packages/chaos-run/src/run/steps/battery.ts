// The standard battery: its steps, and their moments for the applications as those have shown themselves.

import type { ScenarioFault } from '@actorlog/chaos/scenario'
import type { Trial } from '../../facts/trials.ts'
import { backlog } from './list/backlog.ts'
import { brokerCrash } from './list/broker-crash.ts'
import { clusterOutage } from './list/cluster-outage.ts'
import { coordinatorRestart } from './list/coordinator-restart.ts'
import { crashAfterCall } from './list/crash-after-call.ts'
import { crashAfterCommit } from './list/crash-after-commit.ts'
import { crashAfterSend } from './list/crash-after-send.ts'
import { crashAfterTransaction } from './list/crash-after-transaction.ts'
import { crashBeforeCall } from './list/crash-before-call.ts'
import { crashBeforeFirstCommit } from './list/crash-before-first-commit.ts'
import { crashBeforeSend } from './list/crash-before-send.ts'
import { crashDuringWork } from './list/crash-during-work.ts'
import { deployment } from './list/deployment.ts'
import { duplicateEvent } from './list/duplicate-event.ts'
import { groupErrors } from './list/group-errors.ts'
import { isolatedLeader } from './list/isolated-leader.ts'
import { leaderTransfer } from './list/leader-transfer.ts'
import { lostResponse } from './list/lost-response.ts'
import { moreCrashes } from './list/more-crashes.ts'
import { producerExpiry } from './list/producer-expiry.ts'
import { rebalance } from './list/rebalance.ts'
import { recordErrors } from './list/record-errors.ts'
import { redelivery } from './list/redelivery.ts'
import { refusedSends } from './list/refused-sends.ts'
import { serviceOutage } from './list/service-outage.ts'
import { slowConnection } from './list/slow-connection.ts'
import { startErrors } from './list/start-errors.ts'
import { statementError } from './list/statement-error.ts'
import { takeover } from './list/takeover.ts'
import { transactionTimeout } from './list/transaction-timeout.ts'
import { type BatteryStep, hasStep, type Moment, type Setting, type Subject } from './step.ts'

/**
 * In their order: first what applications most often get wrong. Whatever starts the application anew comes while the
 * cluster is calm, since a commit that is refused would hide what a crash behind it does.
 */
export const STEPS: readonly BatteryStep[] = [
  crashBeforeFirstCommit,
  crashBeforeSend,
  crashBeforeCall,
  crashAfterCommit,
  redelivery,
  crashAfterSend,
  crashAfterTransaction,
  crashAfterCall,
  crashDuringWork,
  deployment,
  serviceOutage,
  lostResponse,
  statementError,
  slowConnection,
  takeover,
  backlog,
  moreCrashes,
  startErrors,
  recordErrors,
  refusedSends,
  isolatedLeader,
  leaderTransfer,
  brokerCrash,
  groupErrors,
  rebalance,
  transactionTimeout,
  producerExpiry,
  clusterOutage,
  coordinatorRestart,
  duplicateEvent,
]

/** For `--step`. */
export const BATTERY_STEPS: readonly string[] = STEPS.map(({ name }) => name)

/** A step that is run alone has its moments so many times, unless it has `enough` of them. */
const REPEATS = { times: 3, enough: 12 }
const PLACES = ['first', undefined, 'last']

/** A moment with its step, and the applications that it is a trial of. One that is alone has no name. */
type OwnedMoment = Moment & {
  readonly step: string
  readonly applications: readonly (string | undefined)[]
}

/** The moments, and the same as the `faults` and `time` of a scenario, in which each moment has a time of its own. */
export interface Battery {
  readonly moments: readonly (OwnedMoment & { readonly atMs: number })[]
  readonly inapplicable: readonly Trial[]
  readonly faults: readonly ScenarioFault[]
  readonly time: number
}

/** The next moment begins when the applications have got over one. Faults share one only if neither hides the other. */
export function standardBattery(
  subjects: readonly Subject[],
  options: Omit<Setting, 'subjects'> = {},
): Battery {
  const steps = STEPS.filter(({ name }) => hasStep(options, name))
  const planned = subjects.flatMap((subject) =>
    steps.flatMap((step) => plannedFor(step, subject, { ...options, subjects })),
  )
  // What is done to the cluster, or to all applications at once, is a trial of each.
  const merged = new Map<unknown, OwnedMoment>()
  for (const each of planned.filter((it) => 'faults' in it)) {
    const isShared = each.faults.every((it) => 'kind' in it && !it.params?.['application'])
    const key = isShared && subjects[1] ? JSON.stringify([each.step, each.faults]) : each
    const applications = [...(merged.get(key)?.applications ?? []), ...each.applications]
    merged.set(key, { ...each, applications })
  }
  const rank = ({ step, place }: OwnedMoment): number =>
    PLACES.indexOf(place) * STEPS.length + BATTERY_STEPS.indexOf(step)
  const all = [...merged.values()].sort((a, b) => rank(a) - rank(b))
  const isRepeated = options.step && steps[0]?.repeatsAlone && all.length < REPEATS.enough
  let time = 0
  const moments = Array.from({ length: isRepeated ? REPEATS.times : 1 }, () => all)
    .flat()
    .map((each) => {
      const atMs = time
      time += Math.round(1_000 * each.seconds)
      return { ...each, atMs }
    })
  const faults = moments.flatMap(({ faults, atMs: at }) => faults.map((it) => ({ ...it, at })))
  return { moments, inapplicable: planned.filter((it) => 'state' in it), faults, time }
}

/** The moments of a step for one application, and what does not apply to that. */
function plannedFor(
  step: BatteryStep,
  subject: Subject,
  setting: Setting,
): (OwnedMoment | Trial)[] {
  const [{ name }, application] = [step, subject.name]
  const obstacle = step.needs.map((need) => need(subject)).find(Boolean)
  const moments = obstacle ? [] : step.moments(subject, setting)
  const left = obstacle
    ? [obstacle]
    : (step.gaps?.(subject, setting) ?? []).flatMap((each) => each || [])
  return [
    ...moments.map((each) => ({ ...each, step: name, applications: [application] })),
    ...left.map((why): Trial => ({ application, step: name, name, state: 'inapplicable', ...why })),
  ]
}
