// Kafka's text checkpoints: a version, a count, and one line of fields per entry. Replaced atomically: a crash leaves
// either the old file or the new one.

import type { FileError, Files } from '@actorlog/io-interfaces'
import { StorageError } from './storage-error.ts'
import { draftText, readText, replaceText, replaceTextInBackground } from './text-file.ts'

const VERSION = '0'

/** A partition's offset in one of the checkpoints of a data directory. */
export interface PartitionOffset {
  readonly topic: string
  readonly partition: number
  readonly offset: number
}

/** The offset checkpoints at the top of a data directory. */
export const OFFSET_CHECKPOINTS: OffsetCheckpoints = {
  recoveryPoint: 'recovery-point-offset-checkpoint',
  logStart: 'log-start-offset-checkpoint',
  highWatermark: 'replication-offset-checkpoint',
  firstDirty: 'cleaner-offset-checkpoint',
}

interface OffsetCheckpoints {
  /** Up to where each log is durable. */
  readonly recoveryPoint: string
  /** Log start offsets that lie inside a segment. */
  readonly logStart: string
  /** High watermarks. */
  readonly highWatermark: string
  /** First dirty offset of each compacted log. */
  readonly firstDirty: string
}

/** Reads an offset checkpoint; no file and an empty file have no entries. Throws StorageError CORRUPT. */
export function readOffsetCheckpoint(files: Files, path: string): PartitionOffset[] {
  return readCheckpoint(files, path, 3).map(([topic = '', partition, offset]) => ({
    topic,
    partition: parseCount(path, partition),
    offset: parseCount(path, offset),
  }))
}

/** Replaces an offset checkpoint; durable when it returns. */
export function writeOffsetCheckpoint(
  files: Files,
  path: string,
  entries: readonly PartitionOffset[],
): void {
  writeCheckpoint(files, path, entries.map(offsetRow))
}

/** The same without blocking the thread: `done` is called when it is durable. Returns a function that cancels it. */
export function writeOffsetCheckpointInBackground(
  files: Files,
  path: string,
  entries: readonly PartitionOffset[],
  done: (error: FileError | undefined) => void,
): () => void {
  return replaceTextInBackground(files, path, textOf(entries.map(offsetRow)), done)
}

function offsetRow({ topic, partition, offset }: PartitionOffset): string {
  return `${topic} ${partition} ${offset}`
}

/** The fields of each entry of a checkpoint; each has `fieldCount` of them. */
export function readCheckpoint(files: Files, path: string, fieldCount: number): string[][] {
  const text = readText(files, path)
  if (text === undefined || text === '') return []
  const lines = text.split('\n')
  if (lines.at(-1) === '') lines.pop()
  const [version, count, ...rows] = lines
  if (version?.trim() !== VERSION) throw new StorageError('CORRUPT', path)
  if (parseCount(path, count?.trim()) !== rows.length) throw new StorageError('CORRUPT', path)
  return rows.map((row) => {
    const fields = row.trim().split(/\s+/)
    if (fields.length !== fieldCount) throw new StorageError('CORRUPT', path)
    return fields
  })
}

/** Replaces a checkpoint; each row is one entry. */
export function writeCheckpoint(files: Files, path: string, rows: readonly string[]): void {
  replaceText(files, path, textOf(rows))
}

/** Writes the draft of a checkpoint, and returns its path: the caller syncs it, and renames it to `path`. */
export function draftCheckpoint(files: Files, path: string, rows: readonly string[]): string {
  return draftText(files, path, textOf(rows))
}

function textOf(rows: readonly string[]): string {
  return `${[VERSION, String(rows.length), ...rows].join('\n')}\n`
}

/** Parses a non-negative safe integer. */
export function parseCount(path: string, text: string | undefined): number {
  const value = Number(text)
  const plain = text !== undefined && /^\d+$/.test(text)
  if (!plain || !Number.isSafeInteger(value)) throw new StorageError('CORRUPT', path)
  return value
}
