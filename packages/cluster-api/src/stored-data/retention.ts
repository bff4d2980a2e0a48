// The settings that decide when records and offsets are deleted, and which of two values keeps less.

import { brokerValue, formatValue, NO_LAYERS } from '@actorlog/config'

/** One such setting. */
export interface RetentionSetting {
  /** The broker's setting. */
  readonly name: string
  /** Its names in other units, the strongest first. */
  readonly synonyms?: readonly string[]
  /** The topic's setting of which it is the default. */
  readonly ofTopic?: string
  /** For data whose retention is unknown; left out if Kafka's default deletes nothing by age. */
  readonly forever?: string
  readonly keepsLess: (value: string, before: string) => boolean
}

export const RETENTION_SETTINGS: readonly RetentionSetting[] = [
  {
    name: 'log.retention.ms',
    synonyms: ['log.retention.minutes', 'log.retention.hours'],
    ofTopic: 'retention.ms',
    forever: '-1',
    keepsLess: isLowerLimit,
  },
  { name: 'log.retention.bytes', ofTopic: 'retention.bytes', keepsLess: isLowerLimit },
  { name: 'log.cleanup.policy', ofTopic: 'cleanup.policy', keepsLess: hasFurtherPolicy },
  {
    name: 'log.cleaner.delete.retention.ms',
    ofTopic: 'delete.retention.ms',
    keepsLess: isLowerLimit,
  },
  {
    name: 'log.cleaner.min.compaction.lag.ms',
    ofTopic: 'min.compaction.lag.ms',
    keepsLess: isLowerLimit,
  },
  { name: 'log.cleaner.enable', keepsLess: (value, before) => isOn(value) && !isOn(before) },
  { name: 'offsets.retention.minutes', forever: '2147483647', keepsLess: isLowerLimit },
]

/** The value that these broker settings give it, in the unit of its own name. */
export function retentionValue(
  { name }: RetentionSetting,
  settings: ReadonlyMap<string, string>,
): string {
  return (
    settings.get(name) ?? formatValue(brokerValue(name, { ...NO_LAYERS, fixed: settings })) ?? ''
  )
}

/** A negative number means no limit. */
export function limitOf(value: string): number {
  return Number(value) < 0 ? Infinity : Number(value)
}

function isLowerLimit(value: string, before: string): boolean {
  return limitOf(value) < limitOf(before)
}

/** `delete` and `compact` each remove records that the other keeps. */
function hasFurtherPolicy(value: string, before: string): boolean {
  return ['delete', 'compact'].some((policy) => value.includes(policy) && !before.includes(policy))
}

function isOn(value: string): boolean {
  return value.trim().toLowerCase() === 'true'
}
