// Keeps the highest schema id through a restore: clients remember ids, so a registry must not give one again.

import type { LoggedRecord } from '@actorlog/schema-registry'
import { type LoadTarget, SCHEMAS_TOPIC } from './load.ts'
import { readRecords } from './snapshot-file.ts'

/** The target, with one more record if it replaces a `_schemas` that has a higher id. */
export async function withHighestId(
  target: LoadTarget,
  snapshotPath: string,
  backupPath: string,
): Promise<LoadTarget> {
  if (target.name !== SCHEMAS_TOPIC) return target
  const { highestIdRecord } = await import('@actorlog/schema-registry')
  const record = await highestIdRecord(schemasOf(backupPath), schemasOf(snapshotPath))
  if (record === undefined) return target
  const counts = new Map(target.topic.counts)
  counts.set(0, (counts.get(0) ?? 0) + 1)
  return { ...target, topic: { ...target.topic, counts }, appended: { ...record, partition: 0 } }
}

async function* schemasOf(path: string): AsyncGenerator<LoggedRecord> {
  const text = (base64: string | null): string => Buffer.from(base64 ?? '', 'base64').toString()
  for await (const records of readRecords(path))
    for (const { topic, key, value, headers } of records) {
      if (topic !== SCHEMAS_TOPIC) continue
      yield {
        key: text(key),
        value: value === null ? null : text(value),
        headers: Object.fromEntries(headers.map(([name, it]) => [name, text(it)])),
      }
    }
}
