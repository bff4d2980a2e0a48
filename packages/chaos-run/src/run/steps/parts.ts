// Chooses the steps of a part of the battery. That depends on no application: the runs of two shards may see different
// things of it, and must still agree on who has which step.

import type { BatteryPart, Shard } from '../../facts/battery-part.ts'
import { FILE_STEP } from '../../facts/policy.ts'
import { STEPS } from './battery.ts'
import { commits, joins } from './needs.ts'
import type { BatteryStep } from './step.ts'

/** A crash and a new start. */
const USUAL_SECONDS = 3

/** What the user has asked for. */
export interface PartRequest {
  /** Only the quick steps, or all. */
  readonly battery?: BatteryPart['battery'] | undefined
  readonly shard?: Shard | undefined
}

/** Undefined for the whole battery. */
export function batteryPart(
  { battery = 'whole', shard }: PartRequest,
  hasFileFaults = false,
): BatteryPart | undefined {
  if (battery === 'whole' && shard === undefined) return undefined
  const all = STEPS.filter(({ isQuick }) => isQuick || battery === 'whole')
  const own = shard ? shardOf(all, shard) : all
  // The faults of a file follow the last step, which depends on whether there are any.
  const ofFile = hasFileFaults && own.at(-1) === all.at(-1) ? [FILE_STEP] : []
  return { battery, ...(shard && { shard }), steps: [...own.map(({ name }) => name), ...ofFile] }
}

/**
 * Each step goes to the shard with the least work so far, the longest first. The steps that apply to every application
 * come first, and then those for consumers, so that as many shards as possible have something to try.
 */
function shardOf(steps: readonly BatteryStep[], { index, count }: Shard): BatteryStep[] {
  const secondsOf = ({ usualSeconds = USUAL_SECONDS }: BatteryStep): number => usualSeconds
  const rank = (step: BatteryStep): number => {
    if (step.needs.length === 0 && secondsOf(step) > 0) return 0
    return step.needs.includes(joins) || step.needs.includes(commits) ? 1 : 2
  }
  const loads = Array.from({ length: Math.min(count, steps.length) }, () => 0)
  const own = new Set<BatteryStep>()
  for (const step of steps.toSorted((a, b) => rank(a) - rank(b) || secondsOf(b) - secondsOf(a))) {
    const least = Math.min(...loads)
    const at = loads.indexOf(least)
    loads[at] = least + secondsOf(step)
    if (at === index - 1) own.add(step)
  }
  return steps.filter((step) => own.has(step))
}
