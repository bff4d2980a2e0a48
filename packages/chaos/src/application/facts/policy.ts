// What a run decides by itself, and what it leaves to its scenario. Every difference between the standard battery, a
// file and a simulation is a field here.
import type { Plan } from '../../plan/plan.ts'

/** The step after those of the battery, with the faults that a file adds. */
export const FILE_STEP = 'file-faults'

/** How a run is conducted and judged. */
export interface Policy {
  /** The standard battery: the faults follow from the traffic. Otherwise a file names them. */
  readonly choosesScenario: boolean
  /** The only step of the battery that is run. */
  readonly step?: string | undefined
  /** A file describes the application, so what it leaves out is meant to be left out. */
  readonly hasFile: boolean
  /** The expectations follow from the traffic. What they forbid may be meant, so a violation needs more evidence. */
  readonly infersExpectations: boolean
  /** Crashes and pauses are repeated in one window after another, which bursts of input widen. */
  readonly searches: boolean
  /** Real time: faults wait for the application, and end at the first finding. Otherwise they keep the plan's times. */
  readonly followsApplication: boolean
  /** No fault is injected, and the verdict is about the settings that the requests show. */
  readonly isQuick: boolean
}

/** The policy for a plan. */
export function policyOf(
  plan: Plan,
  mode: 'battery' | 'file' | 'simulation',
  isQuick = false,
): Policy {
  return {
    choosesScenario: mode === 'battery',
    hasFile: mode !== 'battery',
    infersExpectations: (plan.expect ?? []).length === 0,
    searches: plan.search ?? mode !== 'simulation',
    followsApplication: mode !== 'simulation',
    isQuick,
  }
}
