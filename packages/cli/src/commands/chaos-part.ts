// The options of `chaos run` that choose a part of the battery.

import type { Scenario } from '@actorlog/chaos/scenario'
import { batteryPart, hasBattery, type PartRequest } from '@actorlog/chaos-run'
import { usageError } from '../command-error.ts'

/** Those options, and the options that rule them out. */
export interface PartFlags {
  readonly battery?: string
  readonly shard?: string
  readonly step?: readonly string[]
  readonly quick?: boolean
}

/** Throws a usage error. */
export function partOf(
  scenario: Scenario,
  { battery, shard, step, quick }: PartFlags,
): PartRequest {
  if (battery === undefined && shard === undefined) return {}
  if (battery !== undefined && battery !== 'quick' && battery !== 'whole')
    throw usageError(`--battery takes quick or whole, not '${battery}'`)
  const option = shard === undefined ? '--battery' : '--shard'
  if (step) throw usageError(`--step and ${option} both choose steps; give only one of them`)
  if (quick)
    throw usageError(
      `--quick injects no faults, so it has no ${option}; for the quick steps, write --battery quick instead`,
    )
  if (!hasBattery(scenario))
    throw usageError(
      `${option} is for the standard battery, which the file's faults field turns off`,
    )
  if (shard === undefined) return { battery }
  const [index = 0, count = 0] = /^(\d+)\/(\d+)$/.exec(shard)?.slice(1).map(Number) ?? []
  if (index < 1 || index > count)
    throw usageError(
      `--shard takes a number from 1 and the count of shards, such as 2/4, not '${shard}'`,
    )
  if (batteryPart({ battery, shard: { index: count, count } })?.steps.length === 0)
    throw usageError(`--shard ${shard} makes more shards than there are steps`)
  return { battery, shard: { index, count } }
}
