// The contents of a partition's folder: file names and entry sizes, as Apache Kafka 4.x writes them. A segment's files
// are named by its base offset in 20 digits and a suffix, a producer snapshot by the first offset after it.

import type { Files } from '@actorlog/io-interfaces'
import type { LogConfig } from './log-types.ts'

export const LOG_SUFFIX = '.log'
export const OFFSET_INDEX_SUFFIX = '.index'
export const TIME_INDEX_SUFFIX = '.timeindex'
export const TRANSACTION_INDEX_SUFFIX = '.txnindex'
export const SNAPSHOT_SUFFIX = '.snapshot'

/** The suffixes of one segment's files, the log first: without it the others are useless. */
export const SEGMENT_SUFFIXES: readonly string[] = [
  LOG_SUFFIX,
  OFFSET_INDEX_SUFFIX,
  TIME_INDEX_SUFFIX,
  TRANSACTION_INDEX_SUFFIX,
]

/** Renamed for deletion, and removed later. */
export const DELETED_SUFFIX = '.deleted'
/** Incomplete output of a compaction. */
export const CLEANED_SUFFIX = '.cleaned'
/** Complete output of a compaction, about to replace the old segments. */
export const SWAP_SUFFIX = '.swap'

export const LEADER_EPOCH_CHECKPOINT = 'leader-epoch-checkpoint'
export const PARTITION_METADATA = 'partition.metadata'

/** Offsets in a segment's indexes count from its base offset, in 31 bits. */
export const RELATIVE_OFFSET_MAX = 0x7fff_ffff

/** A log's location and configuration; shared by all its parts. */
export interface LogPlace {
  readonly files: Files
  /** Changes when the log moves to another directory. */
  folder: string
  /** Appended to the names of segment files: empty, or the suffix of a compaction's output. */
  readonly nameSuffix: string
  /** Read at each use: topic configuration changes while the log is open. */
  config: LogConfig
}

/** `00000000000000001234.log` for 1234 and `.log`. */
export function offsetFileName(offset: number, suffix: string): string {
  return `${String(offset).padStart(20, '0')}${suffix}`
}

/** The name of the file with a segment's records. */
export function logFileName(baseOffset: number): string {
  return offsetFileName(baseOffset, LOG_SUFFIX)
}

/** The parts of such a name; undefined for files of other kinds. */
export function parseOffsetFileName(name: string): { offset: number; suffix: string } | undefined {
  const match = /^(\d{20})(\..+)$/.exec(name)
  const offset = Number(match?.[1])
  if (match?.[2] === undefined || !Number.isSafeInteger(offset)) return undefined
  return { offset, suffix: match[2] }
}

/** Writes an int64; `value` is a safe integer. */
export function setInt64(view: DataView, at: number, value: number): void {
  view.setInt32(at, Math.floor(value / 0x1_0000_0000))
  view.setUint32(at + 4, value >>> 0)
}

/** Reads an int64 that must fit into 53 bits. */
export function getInt64(view: DataView, at: number): number {
  return view.getInt32(at) * 0x1_0000_0000 + view.getUint32(at + 4)
}
