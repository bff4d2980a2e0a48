// Reads a snapshot to its end, so that a damaged one is found before anything changes, and measures its topics.

import {
  damaged,
  readHead,
  readRecords,
  type SnapshotTail,
  type SnapshotTopic,
} from './snapshot-file.ts'
import type { SnapshotRecord } from './snapshot-line.ts'

/** A topic of a snapshot, with what is known of its records. */
export interface MeasuredTopic extends SnapshotTopic {
  /** By partition; without those that are empty. */
  readonly counts: Map<number, number>
  /** By partition: an upper bound on the size of its records. */
  readonly bytes: Map<number, number>
  /** An upper bound on the size of its largest record. */
  recordBytesMax: number
  oldestTimestamp: number
}

/** A snapshot that is whole. */
export interface SnapshotContents {
  readonly path: string
  readonly topics: readonly MeasuredTopic[]
  readonly tail: SnapshotTail
}

export async function readContents(path: string, signal?: AbortSignal): Promise<SnapshotContents> {
  const topics = new Map<string, MeasuredTopic>()
  for (const topic of (await readHead(path)).topics) {
    if (topics.has(topic.name)) throw damaged(path, `it has the topic ${topic.name} twice`)
    topics.set(topic.name, withoutRecords(topic))
  }
  const reading = readRecords(path)
  let next = await reading.next()
  for (; next.done !== true; next = await reading.next()) {
    signal?.throwIfAborted()
    for (const record of next.value) {
      const { topic: name, partition, timestamp = Infinity } = record
      const topic = topics.get(name)
      if (topic === undefined) continue
      topic.counts.set(partition, (topic.counts.get(partition) ?? 0) + 1)
      const bytes = sizeBound(record)
      topic.bytes.set(partition, (topic.bytes.get(partition) ?? 0) + bytes)
      topic.recordBytesMax = Math.max(topic.recordBytesMax, bytes)
      topic.oldestTimestamp = Math.min(topic.oldestTimestamp, timestamp)
    }
  }
  const tail = next.value
  for (const { group, offsets } of [...tail.groups, ...tail.shareGroups]) {
    for (const { topic: name, partition, offset } of offsets) {
      const topic = topics.get(name)
      if (
        topic === undefined ||
        partition >= topic.partitions ||
        offset > (topic.counts.get(partition) ?? 0)
      )
        throw damaged(
          path,
          `group ${group} has an offset outside of the saved ${name}-${partition}`,
        )
    }
  }
  return { path, topics: [...topics.values()], tail }
}

export function withoutRecords(topic: SnapshotTopic): MeasuredTopic {
  return {
    ...topic,
    counts: new Map(),
    bytes: new Map(),
    recordBytesMax: 0,
    oldestTimestamp: Infinity,
  }
}

/** At least the bytes of the record in a batch: base64 is longer than what it encodes. */
export function sizeBound({ key, value, headers }: SnapshotRecord): number {
  const fields = (key?.length ?? 0) + (value?.length ?? 0)
  return headers.reduce(
    (sum, [name, it]) => sum + 10 + 3 * name.length + (it?.length ?? 0),
    64 + fields,
  )
}
