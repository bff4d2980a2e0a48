// `bootstrap.checkpoint`: the first records of a new cluster, as Kafka's storage tool writes them when it formats a
// directory. The first active controller appends them to the log; after that the file is not needed. Since 4.4, the
// tool puts them into the first snapshot of the metadata log instead, but Kafka still reads the file.
import { MalformedError } from '@actorlog/bytes'
import type { KafkaVersion } from '@actorlog/config'
import { type Files, readWhole, replaceWhole } from '@actorlog/io-interfaces'
import {
  bootstrapRecords,
  decodeBatch,
  EMPTY_IMAGE,
  encodeBatch,
  type MetadataRecord,
  metadataVersionOf,
} from '@actorlog/metadata'
import { readSnapshot, snapshotBytes, snapshotFileName } from '@actorlog/raft'

const NAME = 'bootstrap.checkpoint'
/** Sorts before all other snapshots. */
const ID = { endOffset: 0, epoch: 0 }

/** The records that the directory was formatted with; undefined when they are missing or unreadable. */
export function readBootstrap(
  files: Files,
  dataFolder: string,
): readonly MetadataRecord[] | undefined {
  const inSnapshot = recordsIn(files, `${dataFolder}/__cluster_metadata-0/${snapshotFileName(ID)}`)
  return inSnapshot?.length ? inSnapshot : recordsIn(files, `${dataFolder}/${NAME}`)
}

function recordsIn(files: Files, path: string): readonly MetadataRecord[] | undefined {
  const bytes = readWhole(files, path)
  if (bytes === undefined) return undefined
  try {
    const { batchesAt } = readSnapshot(bytes)
    return batchesAt.flatMap((at) => decodeBatch(bytes, at).records)
  } catch (error) {
    if (error instanceof MalformedError) return undefined
    throw error
  }
}

/** Writes the first records of a cluster of this software into a new directory. */
export function writeBootstrap(
  files: Files,
  dataFolder: string,
  timestamp: number,
  kafkaVersion?: KafkaVersion,
): void {
  const records = bootstrapRecords(kafkaVersion)
  const batch = encodeBatch(records, metadataVersionOf(EMPTY_IMAGE), timestamp)
  const header = { lastTimestamp: timestamp, voters: undefined }
  const bytes = Buffer.concat([...snapshotBytes(ID, header, [batch])])
  replaceWhole(files, `${dataFolder}/${NAME}`, bytes)
}
