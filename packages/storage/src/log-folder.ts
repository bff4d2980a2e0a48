// The folders of a data directory and the meaning of their names. Kafka refuses to start on a directory with folders
// of any other form, so we must not add any of our own.

import { assert } from '@actorlog/assert'
import type { Files } from '@actorlog/io-interfaces'

/** Longest name of a file or folder. */
const NAME_MAX = 255
/** The metadata log's folder; its topic never has another partition. */
const METADATA_TOPIC = '__cluster_metadata'
/** Kafka's cache of remote indexes. */
const REMOTE_INDEX_CACHE = 'remote-log-index-cache'

const PARTITION = /^(.+)-(\d+)$/
const ASIDE = /^(.*)\.([0-9a-f]{32})-(delete|stray|future)$/

/** What the folder of a partition is for. */
export type LogFolderKind =
  /** The replica. */
  | 'log'
  /** Its topic was deleted: to be removed. */
  | 'delete'
  /** Belongs to no topic on this broker: kept for an operator to decide. */
  | 'stray'
  /** Being copied in from another data directory. */
  | 'future'

/** One folder of a data directory. */
export interface LogFolder {
  readonly name: string
  readonly kind: LogFolderKind
  /** May be truncated for kinds `delete` and `stray`. */
  readonly topic: string
  readonly partition: number
}

/** What a data directory holds. */
export interface DataFolder {
  /** The partitions' folders; not the metadata log's. */
  readonly logs: readonly LogFolder[]
  readonly hasMetadataLog: boolean
  /** Folders of any other form. */
  readonly unknown: readonly string[]
}

/** `topic-partition`. */
export function logFolderName(topic: string, partition: number): string {
  return `${topic}-${partition}`
}

/** The name of a folder that is not the current replica; `random` is 16 fresh random bytes. */
export function asideFolderName(
  { topic, partition }: { readonly topic: string; readonly partition: number },
  kind: Exclude<LogFolderKind, 'log'>,
  random: Uint8Array,
): string {
  assert(random.length === 16, 'a folder is set aside under 16 random bytes')
  const hex = Array.from(random, (byte) => byte.toString(16).padStart(2, '0')).join('')
  const tail = `-${partition}.${hex}-${kind}`
  // A future replica must keep its full topic name; the limit on topic names leaves room for the suffix.
  return (kind === 'future' ? topic : topic.slice(0, NAME_MAX - tail.length)) + tail
}

/** Parses a folder's name; undefined when it is not a partition's. */
export function parseLogFolderName(name: string): LogFolder | undefined {
  const aside = ASIDE.exec(name)
  const match = PARTITION.exec(aside?.[1] ?? name)
  if (match === null) return undefined
  const partition = Number(match[2])
  if (!Number.isSafeInteger(partition) || partition > 0x7fff_ffff) return undefined
  const kind = (aside?.[3] ?? 'log') as LogFolderKind
  return { name, kind, topic: match[1] as string, partition }
}

/** Lists the folders of a data directory. */
export function listDataFolder(files: Files, dataFolder: string): DataFolder {
  const logs: LogFolder[] = []
  const unknown: string[] = []
  let hasMetadataLog = false
  for (const name of files.list(dataFolder).folders) {
    const folder = parseLogFolderName(name)
    if (name === logFolderName(METADATA_TOPIC, 0)) hasMetadataLog = true
    else if (folder !== undefined) logs.push(folder)
    else if (name !== REMOTE_INDEX_CACHE) unknown.push(name)
  }
  return { logs, hasMetadataLog, unknown }
}
