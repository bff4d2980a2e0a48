// Saves a running cluster's topics, committed records and group offsets, through its client, and says what the file
// does not hold exactly.

import {
  ActorlogError,
  type Admin,
  batchesUpTo,
  type Client,
  type Codec,
  type GroupDescription,
  type TopicDescription,
  type TopicPartition,
  topic as typedTopic,
  withRecordReader,
} from '@actorlog/client'
import { partitionName } from '@actorlog/operations'
import { expectStartOffsets } from '@actorlog/operations/groups'
import type { RawConsumedRecord } from '@actorlog/operations/records'
import {
  endsOf,
  heldLine,
  heldPartitions,
  type Offsets,
  stableEnds,
} from '@actorlog/operations/records'
import { someOf } from '@actorlog/user-io/text'
import type { Cutoff } from '../cutoff.ts'
import { refuse } from '../partial-answer.ts'
import { inheritedRetention } from './kept-records.ts'
import { inconsistency, watchPrograms } from './running-programs.ts'
import { SavedOffsets } from './saved-offsets.ts'
import {
  type SnapshotGroup,
  type SnapshotTail,
  type SnapshotTopic,
  writeSnapshot,
} from './snapshot-file.ts'
import type { SnapshotRecord } from './snapshot-line.ts'

/** A transaction's markers follow its commit within moments; this long they are waited for. */
const MARKERS_MS = 2_000
/** `codec.bytes` gives each array a `toString`, which takes longer than saving it. */
const bareBytes: Codec<Uint8Array | null> = {
  name: 'bytes',
  encode: (it) => it,
  decode: (it) => it,
}

/** What a snapshot holds. */
export interface SnapshotCounts {
  readonly topics: number
  readonly records: number
  readonly groups: number
}

/** A snapshot that was saved. */
export interface SavedSnapshot extends SnapshotCounts {
  /** Where acknowledged records may be missing. */
  readonly omissions: readonly string[]
  /** How the restored cluster will differ. */
  readonly changes: readonly string[]
  /** False if the file may hold only a part of a commit of those that are `running`. */
  readonly consistent: boolean
  readonly running: readonly string[]
}

/** What to save. */
interface SaveOptions {
  /** Left out: all topics. */
  readonly only?: readonly string[]
  readonly project?: string | undefined
  /** Hears what the file would lack, before it replaces an earlier one. It may throw. */
  readonly check?: ((gaps: readonly string[]) => void) | undefined
}

export async function saveSnapshot(
  client: Client,
  path: string,
  cutoff: Cutoff,
  { only, project, check }: SaveOptions = {},
): Promise<SavedSnapshot> {
  const { admin } = client
  const names = only ?? (await admin.listTopics()).map(({ name }) => name)
  const topics = await admin.describeTopics(names, { offsets: false })
  const head = { savedAt: new Date().toISOString(), project, topics: await shapesOf(admin, topics) }
  const places = topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partition }) => ({ topic: name, partition })),
  )
  const whoHasRun = await watchPrograms(admin, places)
  // Before the ends are looked up, so that no offset is beyond the saved records.
  const groups = await groupsOf(admin)
  for (const group of groups) expectStartOffsets(group, names)
  const { ends, omissions } = await committedEnds(admin, places, cutoff)

  const saved = new Map(places.map((place) => [partitionName(place), new SavedOffsets()]))
  const [untimed, appendTimed] = [new Set<string>(), new Set<string>()]
  let records = 0
  let running: string[] = []
  async function* batches(): AsyncGenerator<readonly SnapshotRecord[]> {
    for await (const batch of committedBatches(client, places, ends, cutoff)) {
      const offsets = saved.get(partitionName(batch))
      for (const { offset, timestamp, timestampType } of batch.records) {
        offsets?.add(Number(offset))
        if (!(timestamp.getTime() >= 0)) untimed.add(batch.topic)
        if (timestampType !== undefined) appendTimed.add(batch.topic)
      }
      records += batch.records.length
      yield batch.records.map(savedForm)
    }
    running = await whoHasRun(groups)
  }
  let kept: SnapshotGroup[] = []
  const tail = (): SnapshotTail => {
    check?.([...omissions, ...inconsistency(running)])
    kept = groups.map((group) => savedGroup(group, saved)).filter((it) => it.offsets.length > 0)
    const shared = new Set(groups.filter(({ type }) => type === 'share').map((it) => it.group))
    return {
      records,
      running,
      groups: kept.filter(({ group }) => !shared.has(group)),
      shareGroups: kept.filter(({ group }) => shared.has(group)),
    }
  }
  await writeSnapshot(path, head, batches(), tail)

  const keptNames = new Set(kept.map(({ group }) => group))
  const namesOf = (chosen: (group: GroupDescription) => boolean): string[] =>
    groups.filter(chosen).map(({ group }) => group)
  const renumbered = [...saved].filter(([name, it]) => BigInt(it.count) !== ends.get(name))
  const changes: readonly (readonly [readonly string[], string])[] = [
    [
      renumbered.map(([name]) => name),
      'offsets will change, as records are numbered from 0 without gaps',
    ],
    [[...untimed], 'records without a valid timestamp will get the time of the restore'],
    [[...appendTimed], 'records keep their LogAppendTime, but will be marked as CreateTime'],
    [
      namesOf((it) => it.type === 'share' && it.lag > 0n && keptNames.has(it.group)),
      'only start offsets of share groups are saved, so later records will be delivered again',
    ],
    [namesOf(({ group }) => !keptNames.has(group)), 'groups without offsets are not saved'],
  ]
  return {
    topics: topics.length,
    records,
    groups: kept.length,
    consistent: running.length === 0,
    running,
    omissions,
    changes: changes.flatMap(([its, what]) => (its.length === 0 ? [] : `${what}: ${someOf(its)}`)),
  }
}

export async function shapesOf(
  admin: Admin,
  topics: readonly TopicDescription[],
): Promise<SnapshotTopic[]> {
  const shapes: SnapshotTopic[] = []
  for (const { name, partitions } of topics) {
    const settings = await admin.describeConfigs({ type: 'topic', name })
    const own = settings.filter(({ source }) => source === 'DYNAMIC_TOPIC_CONFIG')
    const config = Object.fromEntries(own.map((it) => [it.name, it.value ?? '']))
    // A partition that is moving has more.
    const replicas = partitions.reduce((least, it) => Math.min(least, it.replicas.length), Infinity)
    const retention = inheritedRetention(settings)
    shapes.push({ name, partitions: partitions.length, replicas, config, retention })
  }
  return shapes
}

async function groupsOf(admin: Admin): Promise<GroupDescription[]> {
  const names = (await admin.listGroups({ onUnavailable: refuse })).map(({ group }) => group)
  const missing = new Set<string>()
  const groups = await admin.describeGroups(names, {
    lag: 'offsets',
    timeout: '2m',
    onError: (group, error) => {
      if (error.code !== 'GROUP_ID_NOT_FOUND') throw error
      missing.add(group)
    },
  })
  if (missing.size === 0) return groups
  // A missing group was deleted meanwhile, unless the brokers list it and serve no requests for its type.
  const listed = await admin.listGroups({ onUnavailable: refuse })
  const unserved = listed.find(
    ({ group, type }) => missing.has(group) && (type === 'share' || type === 'streams'),
  )
  if (unserved === undefined) return groups
  throw new ActorlogError(
    'UNSUPPORTED_VERSION',
    `the ${unserved.type} group ${unserved.group} cannot be read`,
    { hint: 'delete the group, or start the cluster without --kafka-version 3.9' },
  )
}

/** The ends of what is committed, and the partitions in which an open transaction hides more. */
async function committedEnds(
  admin: Admin,
  places: readonly TopicPartition[],
  cutoff: Cutoff,
): Promise<{ readonly ends: Offsets; readonly omissions: string[] }> {
  const call = () => ({ signal: cutoff.signal })
  const written = await endsOf(admin, places, undefined, 'read_uncommitted', call)
  const ends = await stableEnds(admin, places, written, MARKERS_MS, call)
  const omissions = heldPartitions(ends, written).map((it) => heldLine(it, 'could not be saved'))
  return { ends, omissions }
}

function savedGroup(
  { group, type, offsets }: GroupDescription,
  saved: ReadonlyMap<string, SavedOffsets>,
): SnapshotGroup {
  return {
    group,
    offsets: offsets.flatMap(({ topic, partition, committed, logEndOffset, lag }) => {
      const records = saved.get(partitionName({ topic, partition }))
      if (committed === undefined || records === undefined) return []
      // The start offset of a share group trails its acknowledgements.
      const next = type === 'share' && lag === 0n ? (logEndOffset ?? committed) : committed
      return { topic, partition, offset: records.countBefore(Number(next)) }
    }),
  }
}

async function* committedBatches(
  client: Client,
  places: readonly TopicPartition[],
  ends: Offsets,
  cutoff: Cutoff,
): ReturnType<typeof batchesUpTo> {
  if (places.length === 0) return
  const { signal } = cutoff
  const topics = [...new Set(places.map(({ topic }) => topic))].map((name) =>
    withRecordReader(typedTopic(name, { key: bareBytes, value: bareBytes })),
  )
  const ranges = places.map((it) => ({ ...it, from: 0n, end: ends.get(partitionName(it)) ?? 0n }))
  try {
    const consumer = client.consumer({
      topics,
      from: 'earliest',
      isolation: 'read_committed',
      signal,
    })
    yield* batchesUpTo(consumer, ranges, signal)
  } catch (error) {
    throw cutoff.isReached ? cutoff.error('no snapshot was saved') : error
  }
}

function savedForm({
  topic,
  partition,
  timestamp,
  key,
  value,
  headers,
}: RawConsumedRecord): SnapshotRecord {
  const time = timestamp.getTime()
  return {
    topic,
    partition,
    // A record without a usable timestamp gets that of its restoration.
    timestamp: time >= 0 ? time : undefined,
    key: base64Of(key),
    value: base64Of(value),
    headers: headers.size === 0 ? [] : [...headers].map(([name, bytes]) => [name, base64Of(bytes)]),
  }
}

function base64Of(bytes: Uint8Array | null): string | null {
  return bytes && Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('base64')
}
