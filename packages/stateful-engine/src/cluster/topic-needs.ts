// What entities, processors and journals need of their own topics: the settings with which one is created, and what
// is wrong with those that it has. Pure.
import type { WantedSetting } from './create-topic.ts'
import type { TopicConfig } from './topic-options.ts'

/** What a topic is for. */
export interface TopicNeeds {
  /** The latest record of each key, all records until we delete them, or only recent ones. */
  readonly keeps: 'latest' | 'all' | 'recent'
  /** For messages: 'states'. */
  readonly holds: string
  /** The largest batch that it must take. */
  readonly batchBytes?: number | undefined
  /** The brokers' default allows that size, so a policy may forbid to set it. */
  readonly isDefaultSize?: boolean
  /** What we add to a record of that size. */
  readonly overheadBytes?: number
  /** Settings that it works without. */
  readonly tuning?: TopicConfig
}

/** One of our topics, with what its user has said. */
export interface OwnTopic {
  readonly name: string
  readonly partitions?: number | undefined
  readonly replicas?: number | undefined
  readonly config?: TopicConfig | undefined
  readonly needs: TopicNeeds
}

/** The settings of a topic, by name. */
export type TopicSettings = ReadonlyMap<string, string>

/** Why a topic cannot be used, and what its user should know. */
export interface Flaws {
  readonly error?: string
  readonly warnings: readonly string[]
}

/** Kafka's default for max.message.bytes. */
export const BATCH_BYTES = 1_048_588
const INT32_MAX = 2 ** 31 - 1
const RETENTION = ['retention.ms', 'retention.bytes']

/** Only closed segments are compacted, so they are small. */
export const SMALL_COMPACTED_SEGMENTS: TopicConfig = { 'segment.bytes': 64 * 1024 * 1024 }

/** Those that equal Kafka's defaults are not needed: the check finds out if the brokers have others. */
export function wantedSettings(needs: TopicNeeds): WantedSetting[] {
  const { keeps, batchBytes, tuning = {} } = needs
  const isCompacted = keeps === 'latest'
  const settings: WantedSetting[] = [
    { name: 'cleanup.policy', values: [isCompacted ? 'compact' : 'delete'], isNeeded: isCompacted },
  ]
  if (keeps === 'all')
    for (const name of RETENTION)
      settings.push({ name, values: [-1], isNeeded: name === 'retention.ms' })
  if (batchBytes !== undefined) {
    const values = [...new Set([wantedBatchBytes(needs), batchBytes])]
    const isNeeded = batchBytes > BATCH_BYTES && needs.isDefaultSize !== true
    settings.push({ name: 'max.message.bytes', values, isNeeded })
  }
  for (const [name, value] of Object.entries(tuning))
    settings.push({ name, values: [value], isNeeded: false })
  return settings
}

export function wantedBatchBytes({ batchBytes = 0, overheadBytes = 0 }: TopicNeeds): number {
  return Math.min(batchBytes + overheadBytes, INT32_MAX)
}

/** The limits on retention that a topic applies, as `name=value`. */
export function retentionLimits(settings: TopicSettings): string[] {
  if (settings.get('cleanup.policy')?.includes('delete') !== true) return []
  const limited = RETENTION.filter((name) => Number(settings.get(name) ?? -1) >= 0)
  return limited.map((name) => `${name}=${settings.get(name)}`)
}

/** The limits on retention that would delete what the topic holds, and that nobody has chosen for it. */
export function unchosenLimits(
  { needs, config = {} }: OwnTopic,
  settings: TopicSettings,
  inherited: ReadonlySet<string>,
): string[] {
  // A compacted topic is refused as it is.
  if (needs.keeps !== 'all' || settings.get('cleanup.policy') !== 'delete') return []
  return RETENTION.filter(
    (name) => inherited.has(name) && !(name in config) && Number(settings.get(name) ?? -1) >= 0,
  )
}

/** A limit that the user has given is no flaw. */
export function flawsOf(topic: OwnTopic, settings: TopicSettings, replicas: number): Flaws {
  const { name, config = {}, needs } = topic
  const { keeps, holds, batchBytes = 0 } = needs
  const policy = settings.get('cleanup.policy') ?? ''
  const limits = retentionLimits(settings)
  const given = Object.entries(config).map(([key, value]) => `${key}=${value}`)
  const has = `The topic '${name}' has cleanup.policy=${policy}`
  const warnings: string[] = []
  if (keeps === 'latest' && limits.length > 0) {
    const error = `${has} and ${limits.join(', ')}, so it would delete ${holds}. Set its cleanup.policy to compact.`
    return { error, warnings }
  }
  if (keeps === 'all' && policy.includes('compact')) {
    const error = `${has}, so it would delete ${holds}. Set its cleanup.policy to delete.`
    return { error, warnings }
  }
  if (keeps === 'latest' && !policy.includes('compact'))
    warnings.push(`${has}, so it grows without end. Set its cleanup.policy to compact.`)
  if (keeps === 'recent' && limits.length === 0 && !RETENTION.some((key) => key in config))
    warnings.push(`${has} and deletes nothing. Set cleanup.policy=delete, and a retention.ms.`)
  const unwanted = keeps === 'all' ? limits.filter((limit) => !given.includes(limit)) : []
  if (unwanted.length > 0)
    warnings.push(
      `The topic '${name}' deletes old records (${unwanted.join(', ')}), and with them ${holds}. Set its retention.ms and retention.bytes to -1.`,
    )
  const bytesMax = Number(settings.get('max.message.bytes') ?? batchBytes)
  if (bytesMax < batchBytes && !('max.message.bytes' in config))
    warnings.push(
      `The topic '${name}' has max.message.bytes=${bytesMax}, so it refuses large ${holds}. Raise that to ${wantedBatchBytes(needs)}.`,
    )
  for (const [key, value] of Object.entries(config))
    if (settings.has(key) && !isSame(settings.get(key), value))
      warnings.push(
        `The topic '${name}' exists with ${key}=${settings.get(key)}, so ${key}=${value} has no effect. Change the topic's setting.`,
      )
  const inSync = Number(settings.get('min.insync.replicas') ?? 1)
  if (replicas < (topic.replicas ?? inSync))
    warnings.push(
      `The topic '${name}' has ${replicas} of the ${topic.replicas ?? inSync} replicas that ${topic.replicas === undefined ? 'min.insync.replicas' : "'replicas'"} asks for. Reassign its partitions to more brokers.`,
    )
  return { warnings }
}

function isSame(actual: string | undefined, given: TopicConfig[string]): boolean {
  return actual === `${given}` || Number(actual) === Number(given)
}
