// Puts a snapshot into a running cluster, in place of what is there.

import type { Client, RawRecord } from '@actorlog/client'
import { CommandError } from '../command-error.ts'
import { exitCodes } from '../exit-codes.ts'
import type { SnapshotCounts } from './save.ts'
import {
  readHead,
  readRecords,
  type SnapshotHead,
  type SnapshotRecord,
  type SnapshotTail,
} from './snapshot-file.ts'

/** The most records, and about the most bytes, that are held at a time. */
const chunk = { records: 10_000, bytes: 16 * 1024 * 1024 }

/** A snapshot that was read to its end, and what it would replace. */
export interface RestorePlan {
  readonly path: string
  readonly head: SnapshotHead
  readonly tail: SnapshotTail
  readonly brokers: number
  readonly deletedTopics: readonly string[]
  readonly deletedGroups: readonly string[]
}

/** Changes nothing: a damaged file or a running consumer must be found before the first deletion. */
export async function planRestore(
  { admin }: Client,
  path: string,
  keepsOthers: boolean,
): Promise<RestorePlan> {
  const head = await readHead(path)
  const reading = readRecords(path)
  let next = await reading.next()
  while (next.done !== true) next = await reading.next()
  const tail = next.value

  const saved = {
    topics: new Set(head.topics.map(({ name }) => name)),
    groups: new Set(tail.groups.map(({ group }) => group)),
  }
  const topics = (await admin.listTopics()).filter(
    ({ name }) => !keepsOthers || saved.topics.has(name),
  )
  const groups = (await admin.listGroups()).filter(
    ({ group }) => !keepsOthers || saved.groups.has(group),
  )
  const busy = groups
    .filter(({ state }) => !/^(Empty|Dead|)$/.test(state))
    .map(({ group }) => group)
  if (busy.length > 0) {
    throw new CommandError(`nothing was restored: stop the consumers of ${busy.join(', ')} first`, {
      code: 'NON_EMPTY_GROUP',
      exitCode: exitCodes.clusterError,
    })
  }
  const brokers = (await admin.describeCluster()).brokers.length
  const deletedTopics = topics.map(({ name }) => name)
  return {
    path,
    head,
    tail,
    brokers,
    deletedTopics,
    deletedGroups: groups.map(({ group }) => group),
  }
}

export async function restoreSnapshot(client: Client, plan: RestorePlan): Promise<SnapshotCounts> {
  const { admin } = client
  const { head, tail } = plan
  await admin.deleteGroups(plan.deletedGroups)
  if (plan.deletedTopics.length > 0) await admin.deleteTopics(plan.deletedTopics)
  for (const topic of head.topics) {
    // A snapshot of three brokers is also of use on one.
    const replicas = Math.min(topic.replicas, plan.brokers)
    const minimum = topic.config['min.insync.replicas']
    const lowered =
      Number(minimum) > replicas && replicas < topic.replicas
        ? { 'min.insync.replicas': replicas }
        : {}
    await admin.createTopics({ ...topic, replicas, config: { ...topic.config, ...lowered } })
  }

  const producer = client.producer()
  let held = new Map<string, RawRecord[]>()
  let size = { records: 0, bytes: 0 }
  const send = async (): Promise<void> => {
    await Promise.all([...held].map(([topic, records]) => producer.sendAll(topic, records)))
    held = new Map()
    size = { records: 0, bytes: 0 }
  }
  for await (const record of readRecords(plan.path)) {
    const records = held.get(record.topic) ?? []
    held.set(record.topic, records)
    records.push(sentForm(record))
    size.records += 1
    size.bytes += record.value?.length ?? 0
    if (size.records >= chunk.records || size.bytes >= chunk.bytes) await send()
  }
  await send()

  for (const { group, offsets } of tail.groups) {
    await admin.alterGroupOffsets(
      group,
      offsets.map((it) => ({ ...it, offset: BigInt(it.offset) })),
    )
  }
  return { topics: head.topics.length, records: tail.records, groups: tail.groups.length }
}

function sentForm({ partition, timestamp, key, value, headers }: SnapshotRecord): RawRecord {
  const bytes = (text: string | null): Uint8Array | null =>
    text === null ? null : Buffer.from(text, 'base64')
  return {
    partition,
    ...(timestamp === undefined ? {} : { timestamp }),
    key: bytes(key),
    value: bytes(value),
    headers: headers.map(([name, text]) => [name, bytes(text)] as const),
  }
}
