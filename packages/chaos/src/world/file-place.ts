// Classifies the paths on a broker's disk: the kind of file, and its partition. Names are Apache Kafka's.
import { parseLogFolderName } from '@actorlog/storage'
import type { FileClass } from '../plan/target.ts'

/** A file, in the terms of faults. */
export interface FilePlace {
  readonly fileClass: FileClass
  readonly topic: string | undefined
  readonly partition: number | undefined
}

const METADATA_TOPIC = '__cluster_metadata'
const SEGMENT_FILE = /^\d{20}\.(log|index|timeindex|txnindex|snapshot)(\.(deleted|cleaned|swap))?$/
const METADATA_SNAPSHOT = /^\d{20}-\d{10}\.checkpoint$/

/** Brokers use the same few hundred paths over and over. */
const KNOWN_MAX = 10_000
const known = new Map<string, FilePlace>()

/** The kind of file by its name; a temporary file counts as the one that it will replace. */
export function filePlace(path: string): FilePlace {
  const before = known.get(path)
  if (before !== undefined) return before
  if (known.size >= KNOWN_MAX) known.clear()
  const place = placeOf(path)
  known.set(path, place)
  return place
}

/** Files of a log that can only affect that log. */
const OF_LOGS: ReadonlySet<FileClass> = new Set([
  'log',
  'index',
  'timeindex',
  'txnindex',
  'snapshot',
])

/**
 * Whether damage to this path can make a voter forget a vote or an acknowledgement. Anything but other topics' logs
 * can, and every folder, since it holds names.
 */
export function isOfQuorum(path: string): boolean {
  const { fileClass, topic } = filePlace(path)
  return !OF_LOGS.has(fileClass) || topic === METADATA_TOPIC
}

function placeOf(path: string): FilePlace {
  const names = path.split('/')
  const name = (names.at(-1) ?? '').replace(/\.tmp$/, '')
  const parsed = parseLogFolderName(names.at(-2) ?? '')
  // A folder that was set aside no longer belongs to a partition.
  const folder = parsed?.kind === 'log' ? parsed : undefined
  const isMetadata = folder?.topic === METADATA_TOPIC
  const segmentFile = SEGMENT_FILE.exec(name)?.[1]
  return {
    fileClass: segmentFile === 'log' && isMetadata ? 'metadataLog' : fileClass(name, segmentFile),
    topic: folder?.topic,
    partition: folder?.partition,
  }
}

function fileClass(name: string, segmentFile: string | undefined): FileClass {
  if (segmentFile !== undefined) return segmentFile as FileClass
  // Where the beginning of the quorum's log was deleted, only its snapshot has that state: as vital as the log.
  if (METADATA_SNAPSHOT.test(name)) return 'metadataLog'
  if (name === 'quorum-state') return 'quorumState'
  if (name === 'meta.properties') return 'metaProperties'
  return name.endsWith('checkpoint') ? 'checkpoint' : 'other'
}
