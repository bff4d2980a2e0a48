// What a run is to do, and what it decides by itself. Only this file knows the kinds of runs: other code
// asks for the fact that it depends on.
import type { Plan } from '@actorlog/chaos/plan'
import type { BatteryPart } from './battery-part.ts'

/** The step after those of the battery, with the faults that a file lists. */
export const FILE_STEP = 'file-faults'

/** The name of a step of the battery, `FILE_STEP`, or `settings`, which observes the requests without faults. */
export type RunStep = string

/** The facts in which the kinds of runs differ. */
interface Conduct {
  /** The feeds and the faults follow from the traffic. Otherwise a file names them. */
  readonly discovers: boolean
  /** Each window, call and error is a trial, aimed at once and owed by a pass. Otherwise faults take them in turn. */
  readonly hasTrials: boolean
  /** A fault begins only when the application has got over the one before. */
  readonly awaitsRecovery: boolean
  /** Real time: faults wait for the application, and end at the first finding. Otherwise they keep the plan's times. */
  readonly followsApplication: boolean
  /** Crashes and pauses are repeated in one window after another, which bursts of input widen. */
  readonly searches: boolean
  /** A file describes the application, so what it leaves out is meant to be left out. */
  readonly hasFile: boolean
}

type RunKind = 'battery' | 'file' | 'simulation'

const KINDS: Record<RunKind, Conduct> = {
  battery: {
    discovers: true,
    hasTrials: true,
    awaitsRecovery: true,
    followsApplication: true,
    searches: true,
    hasFile: false,
  },
  file: {
    discovers: false,
    hasTrials: false,
    awaitsRecovery: false,
    followsApplication: true,
    searches: true,
    hasFile: true,
  },
  simulation: {
    discovers: false,
    hasTrials: false,
    awaitsRecovery: false,
    followsApplication: false,
    searches: false,
    hasFile: true,
  },
}

/** How a run is conducted and judged. */
export interface Policy extends Conduct {
  /** The step of `--step`. */
  readonly onlyStep: RunStep | undefined
  /** The steps of `--battery quick` or `--shard`. */
  readonly part?: BatteryPart | undefined
  /** No fault is injected, and the verdict is about the settings that the requests show. */
  readonly isQuick: boolean
  /** The run ends at its plan. */
  readonly isPlanOnly: boolean
  /** It has the step with the faults of a file, which may overlap. */
  readonly hasFileFaults: boolean
  /** The options of the command line that no advice may name, such as `--feed`. */
  readonly givenOptions?: readonly string[] | undefined
}

/** The policy for a plan. `only` is its single step, such as `settings` for `--quick`. */
export function policyOf(
  plan: Plan,
  kind: RunKind,
  only?: RunStep,
  given: Partial<Pick<Policy, 'isPlanOnly' | 'hasFile' | 'givenOptions' | 'part'>> = {},
): Policy {
  const conduct = KINDS[kind]
  const { isPlanOnly = false, hasFile = conduct.hasFile, givenOptions, part } = given
  const hasOwnFaults = kind === 'file' || (kind === 'battery' && plan.faults.length > 0)
  const isQuick = only === 'settings'
  return {
    ...conduct,
    ...{ isQuick, isPlanOnly, hasFile, givenOptions, part },
    onlyStep: conduct.discovers ? only : undefined,
    hasTrials: conduct.hasTrials && !isQuick,
    searches: plan.search ?? conduct.searches,
    hasFileFaults:
      only === undefined ? (part?.steps.includes(FILE_STEP) ?? hasOwnFaults) : only === FILE_STEP,
  }
}

/** By which a run that is over would be judged if a file had described it. */
export function asOfFile(plan: Plan, { followsApplication, givenOptions }: Policy): Policy {
  return { ...policyOf(plan, 'file'), followsApplication, givenOptions }
}

/** The end of a sentence about what the application may have printed. */
export function seeOutput(policy: Policy): string {
  return unlessGiven(policy, '-v', '; -v shows its output')
}

/** The advice, unless the option that it names was given. */
export function unlessGiven({ givenOptions }: Policy, option: string, advice: string): string {
  return givenOptions?.includes(option) ? '' : advice
}
