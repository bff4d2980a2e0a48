// What a run is to do, as a list of steps, and what it decides by itself. The standard battery, a file, `--step` and
// `--quick` differ only in their steps.
import type { Plan } from '../../plan/plan.ts'

/** The steps of the battery, in their order: first what applications most often get wrong. */
export const BATTERY_STEPS = [
  'crash-before-first-commit',
  'crash-before-send',
  'crash-before-call',
  'crash-after-commit',
  'redelivery',
  'crash-after-send',
  'crash-after-transaction',
  'crash-after-call',
  'crash-during-work',
  'deployment',
  'service-outage',
  'lost-response',
  'backlog',
  'more-crashes',
  'start-errors',
  'record-errors',
  'refused-sends',
  'isolated-leader',
  'leader-transfer',
  'broker-crash',
  'group-errors',
  'rebalance',
  'transaction-timeout',
  'producer-expiry',
  'cluster-outage',
  'coordinator-restart',
] as const

export type BatteryStep = (typeof BATTERY_STEPS)[number]

/** The step after those of the battery, with the faults that a file lists. */
export const FILE_STEP = 'file-faults'

/**
 * `discover`: feeds and faults follow from the traffic. `plan`: the run ends at its plan, which lists the steps after
 * it. `settings`: the requests are observed without faults. `timed-faults`: those of a simulation, at their very times.
 */
export type RunStep =
  | 'discover'
  | 'plan'
  | 'settings'
  | 'timed-faults'
  | BatteryStep
  | typeof FILE_STEP

/** How a run is conducted and judged. */
export interface Policy {
  readonly steps: readonly RunStep[]
  /** A file describes the application, so what it leaves out is meant to be left out. */
  readonly hasFile: boolean
  /** Crashes and pauses are repeated in one window after another, which bursts of input widen. */
  readonly searches: boolean
  /** Real time: faults wait for the application, and end at the first finding. Otherwise they keep the plan's times. */
  readonly followsApplication: boolean
  /** The options of the command line that no advice may name, such as `--feed`. */
  readonly givenOptions?: readonly string[] | undefined
}

/** The policy for a plan. `only` is its single step, such as `settings` for `--quick`. */
export function policyOf(
  plan: Plan,
  mode: 'battery' | 'file' | 'simulation',
  only?: RunStep,
  isPlanOnly = false,
): Policy {
  const ofFile: RunStep[] = plan.faults.length > 0 ? [FILE_STEP] : []
  const all: Record<typeof mode, RunStep[]> = {
    battery: [...BATTERY_STEPS, ...ofFile],
    file: [FILE_STEP],
    simulation: ['timed-faults'],
  }
  const first: RunStep[] = mode === 'battery' ? ['discover'] : []
  if (isPlanOnly) first.push('plan')
  return {
    steps: [...first, ...(only ? [only] : all[mode])],
    hasFile: mode !== 'battery',
    searches: plan.search ?? mode !== 'simulation',
    followsApplication: mode !== 'simulation',
  }
}

/** Whether the feeds and the faults follow from the traffic. Otherwise a file names them. */
export function isBattery({ steps }: Policy): boolean {
  return steps.includes('discover')
}

/** Whether no fault is injected, and the verdict is about the settings that the requests show. */
export function isQuick({ steps }: Policy): boolean {
  return steps.includes('settings')
}

/** The step of `--step`. */
export function onlyStep(policy: Policy): RunStep | undefined {
  const [first, other] = policy.steps.filter((it) => it !== 'discover' && it !== 'plan')
  return isBattery(policy) && other === undefined ? first : undefined
}

/** The end of a sentence about what the application may have printed. */
export function seeOutput(policy: Policy): string {
  return unlessGiven(policy, '-v', '; -v shows its output')
}

/** The advice, unless the option that it names was given. */
export function unlessGiven({ givenOptions }: Policy, option: string, advice: string): string {
  return givenOptions?.includes(option) ? '' : advice
}
