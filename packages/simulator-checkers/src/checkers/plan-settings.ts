// The brokers' settings that a plan changes.
import type { Plan } from '@actorlog/chaos/plan'
import { timingProperties } from '@actorlog/config'

/** The value that the plan gives a setting, by name or through its timing. */
export function settingOf({ cluster }: Plan, name: string): string | undefined {
  const { timing = 'default', properties } = cluster
  return properties[name] ?? timingProperties(timing, properties)[name]
}

export function isSet(plan: Plan, name: string): boolean {
  return settingOf(plan, name) !== undefined
}

/** Whether the coordinators' topics may be compacted within a run. The timing 'fast' compacts them early. */
export function hasHurriedCleaner(plan: Plan): boolean {
  return plan.cluster.timing === 'fast' || isSet(plan, 'log.cleaner.backoff.ms')
}
