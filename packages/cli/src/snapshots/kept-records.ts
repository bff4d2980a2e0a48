// Decides the settings that a restored topic needs beyond its own, so that the cluster keeps the restored records.

import type { ConfigDescription } from '@actorlog/client'
import { limitOf, RETENTION_SETTINGS, retentionValue } from '@actorlog/cluster-api/stored-data'
import type { MeasuredTopic } from './contents.ts'

type Settings = Record<string, string>

/** A record that has used up this share of its retention would expire at once, or nearly. */
const EXPIRING_SHARE = 0.9

/** The retention that a topic has from its brokers. */
export function inheritedRetention(described: readonly ConfigDescription[]): Settings {
  const inherited = described
    .filter(({ source }) => source !== 'DYNAMIC_TOPIC_CONFIG')
    .filter(({ name }) => RETENTION_SETTINGS.some(({ ofTopic }) => ofTopic === name))
  return Object.fromEntries(inherited.map(({ name, value }) => [name, value ?? '']))
}

/** `defaults` has the settings that a new topic gets from the brokers, as far as those tell them. */
export function keepingSettings(
  topic: MeasuredTopic,
  defaults: Readonly<Record<string, string | null>>,
  now: number,
): Settings {
  const keeping: Settings = {}
  const settings: Settings = { ...topic.config }
  for (const setting of RETENTION_SETTINGS) {
    const name = setting.ofTopic
    if (name === undefined || name in topic.config) continue
    const [value, saved] = [defaults[name] ?? undefined, topic.retention?.[name]]
    if (saved !== undefined && (value === undefined || setting.keepsLess(value, saved)))
      keeping[name] = saved
    settings[name] = keeping[name] ?? value ?? retentionValue(setting, new Map())
  }
  if (!settings['cleanup.policy']?.includes('delete')) return keeping
  const limit = (name: string): number => limitOf(settings[name] ?? '-1')
  if (now - topic.oldestTimestamp > EXPIRING_SHARE * limit('retention.ms'))
    keeping['retention.ms'] = '-1'
  // Restored records are not compressed, so they may take more room than they did.
  if ([...topic.bytes.values()].some((bytes) => bytes > limit('retention.bytes')))
    keeping['retention.bytes'] = '-1'
  return keeping
}
