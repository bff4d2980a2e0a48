// The groups and offsets of one shard, from its coordinator and from its log, as texts to compare.
import { GroupLogReader } from '@actorlog/actors'
import {
  CommittedState,
  decodeGroupRecord,
  encodeGroupRecord,
  type GroupRecord,
} from '@actorlog/groups'
import type { MemoryFiles } from '@actorlog/io-interfaces'
import { eachSegment } from './written-log.ts'

/** One line for each group and offset, as decoded from its record. */
export function groupsText(records: Iterable<GroupRecord>): string {
  return Array.from(records, (record) => {
    return JSON.stringify(decodeGroupRecord(encodeGroupRecord(record)), (_name, value) => {
      if (typeof value === 'bigint') return String(value)
      return value instanceof Uint8Array ? Buffer.from(value).toString('base64') : value
    })
  })
    .sort()
    .join('\n')
}

/** What the next coordinator would load from the partition. */
export function replayedGroups(files: MemoryFiles, folder: string): string {
  const state = new CommittedState()
  const reader = new GroupLogReader(state)
  eachSegment(files, folder, (bytes) => reader.read(bytes))
  return groupsText(state.records())
}
