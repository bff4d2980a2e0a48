// `partition.metadata`: the id of the topic that a partition's folder belongs to. It identifies stray folders whose
// topic was deleted and created again under the same name. It becomes durable before any record: a folder without it
// contains nothing that had to survive a power failure.

import { isUuid, type Uuid, ZERO_UUID } from '@actorlog/bytes'
import type { Files } from '@actorlog/io-interfaces'
import { PARTITION_METADATA } from './format.ts'
import { StorageError } from './storage-error.ts'
import { readText, writeNewText } from './text-file.ts'

const WHOLE_LENGTH = 'version: 0\ntopic_id: '.length + ZERO_UUID.length

/** The topic id of a partition's folder; undefined when it has none, or a torn one. Throws StorageError CORRUPT. */
export function readTopicId(files: Files, folder: string): Uuid | undefined {
  const text = readText(files, `${folder}/${PARTITION_METADATA}`)
  if (text === undefined || text.replaceAll('\0', '').length < WHOLE_LENGTH) return undefined
  const [, id] = /^version:\s+\d+\s*\ntopic_id:\s+(\S+)\s*$/.exec(text) ?? []
  if (id === undefined || !isUuid(id) || id === ZERO_UUID) throw new StorageError('CORRUPT', folder)
  return id
}

/** Checks the topic id of an old folder. False if it had none: it is then written, to be synced with the records. */
export function ensureTopicId(files: Files, folder: string, topicId: Uuid): boolean {
  const found = readTopicId(files, folder)
  if (found === topicId) return true
  if (found !== undefined) throw new StorageError('INCONSISTENT_TOPIC_ID', folder)
  writeTopicId(files, folder, topicId)
  return false
}

/** Writes the topic id of a folder that has none. */
export function writeTopicId(files: Files, folder: string, topicId: Uuid): void {
  writeNewText(files, `${folder}/${PARTITION_METADATA}`, `version: 0\ntopic_id: ${topicId}`)
}
