// Saves a running cluster's topics, committed records and group offsets, through its client.

import type { Admin, Client, GroupDescription, TopicDescription } from '@actorlog/client'
import type { Cutoff } from '../cutoff.ts'
import { partitionName } from '../partitions/partition-name.ts'
import { endsOf, type Offsets, watchEnds } from '../records/read-bounds.ts'
import type { RawConsumedRecord } from '../records/record-line.ts'
import {
  type SnapshotHead,
  type SnapshotRecord,
  type SnapshotTail,
  writeSnapshot,
} from './snapshot-file.ts'

/** What a snapshot holds. */
export interface SnapshotCounts {
  readonly topics: number
  readonly records: number
  readonly groups: number
}

/** A group's offset, and how many saved records come before it. */
interface Position {
  readonly committed: bigint
  offset: number
}

export async function saveSnapshot(
  client: Client,
  path: string,
  cutoff: Cutoff,
): Promise<SnapshotCounts> {
  const { admin } = client
  const names = (await admin.listTopics()).map(({ name }) => name)
  const topics = await admin.describeTopics(names, { offsets: false })
  const head = { savedAt: new Date().toISOString(), topics: await shapesOf(admin, topics) }
  // Before the ends are looked up, so that no offset is beyond the saved records.
  const listed = (await admin.listGroups()).filter(({ type }) => type.toLowerCase() !== 'share')
  const groups = positionsOf(
    await admin.describeGroups(listed.map(({ group }) => group)),
    new Set(names),
  )
  const places = topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partition }) => ({ topic: name, partition })),
  )
  const ends = await endsOf(admin, places, undefined, { exits: true, isolation: 'read_committed' })

  let records = 0
  async function* batches(): AsyncGenerator<SnapshotRecord[]> {
    for await (const batch of readUpTo(client, names, ends ?? new Map(), cutoff)) {
      for (const { offsets } of groups) {
        const position = offsets.get(partitionName(batch))
        if (position === undefined) continue
        position.offset += batch.records.filter(({ offset }) => offset < position.committed).length
      }
      records += batch.records.length
      yield batch.records.map(savedForm)
    }
  }
  const tail = (): SnapshotTail => ({
    records,
    groups: groups.map(({ group, offsets }) => ({
      group,
      offsets: [...offsets.values()].map(({ topic, partition, offset }) => ({
        topic,
        partition,
        offset,
      })),
    })),
  })
  await writeSnapshot(path, head, batches(), tail)
  return { topics: topics.length, records, groups: groups.length }
}

async function shapesOf(
  admin: Admin,
  topics: readonly TopicDescription[],
): Promise<SnapshotHead['topics']> {
  const shapes: SnapshotHead['topics'] = []
  for (const { name, partitions } of topics) {
    const settings = await admin.describeConfigs({ type: 'topic', name })
    const own = settings.filter(({ source }) => source === 'DYNAMIC_TOPIC_CONFIG')
    const config = Object.fromEntries(own.map((it) => [it.name, it.value ?? '']))
    shapes.push({
      name,
      partitions: partitions.length,
      replicas: partitions[0]?.replicas.length ?? 1,
      config,
    })
  }
  return shapes
}

function positionsOf(
  groups: readonly GroupDescription[],
  topics: ReadonlySet<string>,
): { group: string; offsets: Map<string, Position & { topic: string; partition: number }> }[] {
  return groups
    .map(({ group, offsets }) => ({
      group,
      offsets: new Map(
        offsets.flatMap(({ topic, partition, committed }) =>
          committed === undefined || !topics.has(topic)
            ? []
            : [
                [
                  partitionName({ topic, partition }),
                  { topic, partition, committed, offset: 0 },
                ] as const,
              ],
        ),
      ),
    }))
    .filter(({ offsets }) => offsets.size > 0)
}

async function* readUpTo(
  client: Client,
  topics: readonly string[],
  ends: Offsets,
  cutoff: Cutoff,
): AsyncGenerator<{ topic: string; partition: number; records: readonly RawConsumedRecord[] }> {
  if (topics.length === 0) return
  const stop = new AbortController()
  cutoff.onReached(() => stop.abort())
  const { signal } = stop
  const consumer = client.consumer({
    topics,
    from: 'earliest',
    isolation: 'read_committed',
    signal,
  })
  const watching = watchEnds(consumer, ends, () => stop.abort())
  try {
    for await (const batch of consumer.batches()) {
      const end = ends.get(partitionName(batch)) ?? 0n
      yield { ...batch, records: batch.records.filter(({ offset }) => offset < end) }
    }
  } finally {
    clearInterval(watching)
    await consumer.close()
  }
  if (cutoff.isReached) throw cutoff.error('no snapshot was saved')
}

function savedForm({
  topic,
  partition,
  timestamp,
  key,
  value,
  headers,
}: RawConsumedRecord): SnapshotRecord {
  const base64 = (bytes: Uint8Array | null): string | null =>
    bytes && Buffer.from(bytes).toString('base64')
  return {
    topic,
    partition,
    // A record without a usable timestamp gets that of its restoration.
    ...(timestamp.getTime() >= 0 ? { timestamp: timestamp.getTime() } : {}),
    key: base64(key),
    value: base64(value),
    headers: [...headers].map(([name, bytes]) => [name, base64(bytes)]),
  }
}
