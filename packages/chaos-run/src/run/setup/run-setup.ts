// What follows from the user's words before a run begins: its plan, its policy, and when a process is started again.

import type { Plan } from '@actorlog/chaos/plan'
import type { CompileOptions, Scenario } from '@actorlog/chaos/scenario'
import { servesOnly } from '../../facts/accepted.ts'
import { firstFaultMs } from '../../facts/exposure.ts'
import { type Policy, policyOf, type RunStep } from '../../facts/policy.ts'
import type { ApplicationHistory } from '../../tap/application-history.ts'
import { EXPIRY_PROPERTIES } from '../faults/performers/expiry.ts'
import type { ProcessExit } from '../runner/application-world.ts'
import { batteryPart, type PartRequest } from '../steps/parts.ts'
import { livePlan } from './scenario-plan.ts'

/** The faults are chosen when the cluster has started, so it is ready for all of them. */
export const BATTERY_PROPERTIES: Readonly<Record<string, string>> = {
  // One for each broker: kafkajs sleeps through `maxWaitTimeInMs` at each rebalance if a broker has none.
  'num.partitions': '3',
  ...EXPIRY_PROPERTIES,
}

/** What the user has asked for. */
export interface RunRequest extends PartRequest {
  /** What the file and the flags say. Without `faults`, or with `battery`, the standard battery is run. */
  readonly scenario: Scenario
  readonly hasFile: boolean
  /** The only step of the battery to run. */
  readonly step?: RunStep | undefined
  /** Those that no advice may name, such as `--feed`. */
  readonly givenOptions?: readonly string[]
  /** Created before the application starts. */
  readonly topics?: readonly string[]
  readonly compile: CompileOptions
  /** No faults: only what the requests show. */
  readonly quick?: boolean
  /** No faults: the run ends at its plan. */
  readonly planOnly?: boolean
  /** Starts the application again whenever it ends by itself. */
  readonly restart: boolean
}

/** A run that has not begun. */
export interface RunSetup {
  readonly scenario: Scenario
  readonly plan: Plan
  readonly policy: Policy
  readonly isBattery: boolean
  /** Whether a process that has ended is started again. `lacksTopic`: it has just asked for a missing topic. */
  restarts(
    exit: ProcessExit,
    history: ApplicationHistory,
    nowMs: number,
    lacksTopic?: boolean,
  ): boolean
}

/** Whether a scenario is run with the standard battery. */
export function hasBattery({ battery, faults }: Scenario): boolean {
  return battery ?? faults === undefined
}

/** Throws a ScenarioError. */
export function setUpRun(request: RunRequest): RunSetup {
  const { scenario: written, hasFile, givenOptions, quick, compile } = request
  const isBattery = hasBattery(written) && !(hasFile && quick)
  const properties = { ...BATTERY_PROPERTIES, ...written.cluster?.properties }
  // Mistakes are reported for what the user wrote.
  livePlan(written, compile)
  const given: Scenario = {
    ...(hasFile ? {} : { name: quick ? 'quick check' : 'standard battery' }),
    ...written,
    ...(isBattery && { cluster: { ...written.cluster, properties } }),
  }
  const added = (request.topics ?? []).filter(
    (name) => !given.topics?.some((it) => it.name === name),
  )
  const topics = [...(given.topics ?? []), ...added.map((name) => ({ name, partitions: 3 }))]
  const scenario = added.length === 0 ? given : { ...given, topics }
  const plan = livePlan(scenario, compile)
  const only = quick ? 'settings' : request.step
  const part = isBattery && !only ? batteryPart(request, plan.faults.length > 0) : undefined
  const asked = { part, hasFile, givenOptions, isPlanOnly: request.planOnly === true }
  const policy = policyOf(plan, isBattery ? 'battery' : 'file', only, asked)
  const restarts: RunSetup['restarts'] = ({ isFailure }, history, nowMs, lacksTopic) => {
    const hasMetFault = firstFaultMs(history) <= nowMs
    if ((isBattery || (isFailure && !hasMetFault)) && lacksTopic) return true
    const hasWorked = history.sends.counts.sent + history.counts.fetched > 0 || servesOnly(history)
    const isHealed = history.events.some(({ type }) => type === 'healed')
    if (!hasWorked || (isHealed && !isFailure)) return false
    const isAccepted = isFailure && plan.accept?.includes('application-failed') === true
    return request.restart || isAccepted || (isBattery && (!isFailure || hasMetFault))
  }
  return { scenario, plan, policy, isBattery, restarts }
}
