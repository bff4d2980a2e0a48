// Creates topics of a snapshot and fills them. Their own settings may refuse, change or delete the very records that
// they held, so they are filled under settings that accept everything, and get their own afterwards.

import { setTimeout as pause } from 'node:timers/promises'
import {
  ActorlogError,
  type Admin,
  type Client,
  type ConfigChange,
  type MetadataChange,
  type Producer,
  type RawRecord,
} from '@actorlog/client'
import { runningBrokers } from '@actorlog/cluster-api/brokers'
import { partitionName, readBack } from '@actorlog/operations'
import { unlessDeleted } from '@actorlog/operations/partitions'
import { topicDefaults } from '../records/topic-defaults.ts'
import { type MeasuredTopic, type SnapshotContents, sizeBound } from './contents.ts'
import { keepingSettings } from './kept-records.ts'
import { readRecords } from './snapshot-file.ts'
import type { SnapshotRecord } from './snapshot-line.ts'

const MIB = 1024 * 1024
/** The most records, and about the most bytes, that are sent at a time. As many are read meanwhile. */
const CHUNK = { records: 4_000, bytes: 8 * MIB }
/** Up to this size a record fits the producer's usual batches, and the smallest segment. */
const USUAL_RECORD_BYTES = MIB / 4
const FOREVER = '9223372036854775807'
const ATTEMPTS_MAX = 5
const CONCURRENT_CALLS = 100
/** Named here, so that a restore without it loads no code of the registry. */
export const SCHEMAS_TOPIC = '_schemas'
const LOOK_MS = 20
const LOOKS_MAX = 500

/** A topic of the snapshot, and the name to create it under. */
export interface LoadTarget {
  readonly topic: MeasuredTopic
  readonly name: string
  /** A topic of that name is deleted first. */
  readonly replaces: boolean
  /** Sent after the saved records, and included in the topic's counts. */
  readonly appended?: RawRecord
}

/** Resolves when every record is stored and the topics have their settings; returns what differs from the snapshot. */
export async function loadTopics(
  client: Client,
  { path }: SnapshotContents,
  targets: readonly LoadTarget[],
  signal: AbortSignal,
): Promise<string[]> {
  const [first] = targets
  if (first === undefined) return []
  const { admin } = client
  const brokers = (await runningBrokers(admin, {})).filter((it) => it.isCordoned !== true).length
  const changes: string[] = []
  const borrowedNames = new Map<string, readonly string[]>()
  const replicasOf = ({ replicas }: MeasuredTopic): number => Math.min(replicas, brokers)
  const defaults = await topicDefaults(admin, first.name, replicasOf(first.topic))
  let newest: MetadataChange | undefined
  for (const target of targets) {
    signal.throwIfAborted()
    const { id, settings } = await create(admin, target, replicasOf(target.topic))
    borrowedNames.set(target.name, settings)
    newest = { type: 'created', topic: target.name, id }
  }
  // A coordinator refuses offsets of a topic that it does not know. Brokers learn of topics in the order of creation.
  const warn = (text: string): void => void changes.push(text)
  if (newest !== undefined) await readBack(admin, newest, { warn, signal })
  await sendRecords(client, path, targets, signal)
  const schemas = targets.find(({ name }) => name === SCHEMAS_TOPIC)
  // A registry's write that was under way can land before the saved ones, and would make it reject them all. It
  // begins no other while the topic has these settings.
  for (let attempt = 1; schemas !== undefined; attempt++) {
    const [surplus] = await expectRecords(admin, schemas.topic, schemas.name)
    if (surplus === undefined) break
    if (attempt === ATTEMPTS_MAX) throw new ActorlogError('CORRUPT_MESSAGE', surplus)
    await create(admin, { ...schemas, replaces: true }, replicasOf(schemas.topic))
    await sendRecords(client, path, [schemas], signal)
  }
  for (const { topic, name } of targets) {
    signal.throwIfAborted()
    changes.push(...(await expectRecords(admin, topic, name)))
    const keeping = keepingSettings(topic, defaults, Date.now())
    const kept = Object.entries(keeping).map((pair) => pair.join('='))
    if (kept.length > 0) changes.push(`${topic.name}: set ${kept.join(', ')} to keep its records`)
    const config = { ...topic.config, ...keeping }
    // A snapshot of three brokers is also of use on one.
    const replicas = replicasOf(topic)
    if (replicas < topic.replicas) {
      const isLowered = Number(config['min.insync.replicas']) > replicas
      if (isLowered) config['min.insync.replicas'] = String(replicas)
      const what = isLowered ? 'replicas and min.insync.replicas' : 'replicas'
      changes.push(`${topic.name}: ${what} lowered to ${replicas}, the number of brokers`)
    }
    const own = Object.entries(config).map(
      ([name, value]): ConfigChange => ({ name, operation: 'set', value }),
    )
    const borrowed = (borrowedNames.get(name) ?? [])
      .filter((name) => !Object.hasOwn(config, name))
      .map((name): ConfigChange => ({ name, operation: 'delete' }))
    await admin.alterConfigs({ type: 'topic', name }, [...own, ...borrowed])
  }
  return changes
}

/** Commits the snapshot's offsets in these topics. `onBusy` is told of a group with members instead of failing. */
export async function loadOffsets(
  admin: Admin,
  { tail }: SnapshotContents,
  topics: ReadonlySet<string>,
  signal: AbortSignal,
  onBusy?: (group: string) => void,
): Promise<void> {
  const groups = [
    ...tail.groups.map((it) => ({ ...it, isShare: false })),
    ...tail.shareGroups.map((it) => ({ ...it, isShare: true })),
  ]
  await eachConcurrently(groups, async ({ group, offsets, isShare }) => {
    signal.throwIfAborted()
    const its = offsets
      .filter(({ topic }) => topics.has(topic))
      .map((it) => ({ ...it, offset: BigInt(it.offset) }))
    if (its.length === 0) return
    try {
      await (isShare
        ? admin.alterShareGroupOffsets(group, its)
        : admin.alterGroupOffsets(group, its))
    } catch (error) {
      if (onBusy === undefined || !hasCode(error, 'NON_EMPTY_GROUP')) throw error
      onBusy(group)
    }
  })
}

/** Calls `use` for several items at a time. After a failure, waits for the calls in progress, and throws it. */
export async function eachConcurrently<Item>(
  items: readonly Item[],
  use: (item: Item) => Promise<void>,
): Promise<void> {
  for (let at = 0; at < items.length; at += CONCURRENT_CALLS) {
    const outcomes = await Promise.allSettled(items.slice(at, at + CONCURRENT_CALLS).map(use))
    for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason
  }
}

export function hasCode(error: unknown, code: string): boolean {
  return error instanceof ActorlogError && error.code === code
}

/** They also override the defaults of the brokers. */
function loadSettings({ recordBytesMax, config }: MeasuredTopic): Record<string, string> {
  const batchBytes = recordBytesMax + 2 * MIB
  const isLarge = recordBytesMax > USUAL_RECORD_BYTES
  return {
    'cleanup.policy': 'delete',
    'retention.ms': '-1',
    'retention.bytes': '-1',
    'message.timestamp.type': 'CreateTime',
    'message.timestamp.before.max.ms': FOREVER,
    'message.timestamp.after.max.ms': FOREVER,
    'min.insync.replicas': '1',
    'max.message.bytes': String(batchBytes),
    ...(isLarge ? { 'segment.bytes': String(1024 * MIB), 'compression.type': 'producer' } : {}),
    ...('internal.segment.bytes' in config ? { 'internal.segment.bytes': String(batchBytes) } : {}),
  }
}

/** Resolves with the topic's id, and the names of the settings that it was given. */
async function create(
  admin: Admin,
  { topic, name, replaces }: LoadTarget,
  replicas: number,
): Promise<{ readonly id: string | undefined; readonly settings: string[] }> {
  let config = { ...topic.config, ...loadSettings(topic) }
  for (let attempt = 1; ; attempt++) {
    if (replaces) await admin.deleteTopics([name]).catch(unlessDeleted)
    try {
      const [created] = await admin.createTopics({
        name,
        partitions: topic.partitions,
        replicas,
        config,
      })
      await awaitTopic(admin, name, created?.id)
      return { id: created?.id, settings: Object.keys(config) }
    } catch (error) {
      // A producer that still runs has had the topic created again.
      const isBack = replaces && hasCode(error, 'TOPIC_ALREADY_EXISTS')
      // Kafka before 3.6 has no separate limits of timestamps.
      const isOld =
        hasCode(error, 'INVALID_CONFIG') && /Unknown.*message\.timestamp\./.test(String(error))
      if (!(isBack || isOld) || attempt === ATTEMPTS_MAX) throw error
      if (isOld)
        config = Object.fromEntries(
          Object.entries(config).filter(([key]) => !/timestamp\.(before|after)/.test(key)),
        )
    }
  }
}

/** Until then, records might go to the deleted topic of the same name. */
async function awaitTopic(admin: Admin, name: string, id: string | undefined): Promise<void> {
  for (let look = 0; look < LOOKS_MAX; look++) {
    const found = await admin.describeTopics([name], { offsets: false }).catch(unlessDeleted)
    if (found?.[0]?.id === id) return
    await pause(LOOK_MS)
  }
  throw new ActorlogError('TIMED_OUT', `the new topic ${name} has not appeared`)
}

async function sendRecords(
  client: Client,
  path: string,
  targets: readonly LoadTarget[],
  signal: AbortSignal,
): Promise<void> {
  const largest = targets.reduce((most, { topic }) => Math.max(most, topic.recordBytesMax), 0)
  await using usual = client.producer({ allowExpiredTimestamps: true })
  // A large record may fit a request only when it is compressed, as it was when it was first sent.
  await using large = client.producer({
    allowExpiredTimestamps: true,
    compression: 'gzip',
    requestBytes: largest + 2 * MIB,
    bufferBytes: largest + 4 * CHUNK.bytes,
  })
  const lanes = new Map(
    targets.map(
      ({ topic, name }): [string, { name: string; producer: Producer; held: RawRecord[] }] => {
        const producer = topic.recordBytesMax > USUAL_RECORD_BYTES ? large : usual
        return [topic.name, { name, producer, held: [] }]
      },
    ),
  )
  let size = { records: 0, bytes: 0 }
  let sending = Promise.resolve()
  const send = async (): Promise<void> => {
    await sending
    const filled = [...lanes.values()]
      .filter(({ held }) => held.length > 0)
      .map((lane) => ({ ...lane, held: lane.held.splice(0) }))
    sending = eachConcurrently(filled, async ({ name, producer, held }) => {
      await producer.sendAll(name, held, { signal })
    })
    // A failure is thrown where it is awaited.
    sending.catch(() => {})
    size = { records: 0, bytes: 0 }
  }
  try {
    for await (const records of readRecords(path)) {
      signal.throwIfAborted()
      for (const record of records) {
        const lane = lanes.get(record.topic)
        if (lane === undefined) continue
        const bytes = sizeBound(record)
        if (size.records >= CHUNK.records || size.bytes + bytes > CHUNK.bytes) await send()
        lane.held.push(sentForm(record))
        size.records += 1
        size.bytes += bytes
      }
    }
    for (const { topic, appended } of targets)
      if (appended !== undefined) lanes.get(topic.name)?.held.push(appended)
    await send()
  } finally {
    // Whoever takes the restore back must not be overtaken by its records.
    await sending
  }
}

/** Throws if a partition has fewer records than the snapshot; describes those that have more. */
async function expectRecords(
  admin: Admin,
  { partitions, counts }: MeasuredTopic,
  topic: string,
): Promise<string[]> {
  const places = Array.from({ length: partitions }, (_, partition) => ({ topic, partition }))
  return (await admin.listOffsets(places, 'latest')).flatMap((end) => {
    const [stored, saved] = [Number(end.offset), counts.get(end.partition) ?? 0]
    const text = `${partitionName(end)} has ${stored} records instead of ${saved}`
    if (stored < saved) throw new ActorlogError('CORRUPT_MESSAGE', text)
    return stored === saved ? [] : `${text}: another producer wrote to it`
  })
}

function sentForm(record: SnapshotRecord): RawRecord {
  const { partition, timestamp } = record
  const key = bytesOf(record.key)
  const value = bytesOf(record.value)
  const headers = record.headers.map(([name, it]) => [name, bytesOf(it)] as const)
  return timestamp === undefined
    ? { partition, key, value, headers }
    : { partition, key, value, headers, timestamp }
}

function bytesOf(base64: string | null): Uint8Array | null {
  return base64 === null ? null : Buffer.from(base64, 'base64')
}
