// Reads the files of a node's metadata without opening its log, which would write to it.
import type { File, Files } from '@actorlog/io-interfaces'
import { compareSnapshots, parseSnapshotFileName, snapshotFileName } from '@actorlog/raft'
import { RecordBatch } from '@actorlog/records'

const METADATA_LOG = '__cluster_metadata-0'
const SEGMENT = /^\d{20}\.log$/
const READ_BYTES = 1024 * 1024
/** Kafka's limit for a batch of the metadata log. */
const BATCH_BYTES_MAX = 8 * 1024 * 1024

/** The paths of the files that make up a node's metadata. */
export interface MetadataFiles {
  readonly snapshot: string | undefined
  /** The offset from which the segments continue the snapshot. */
  readonly from: number
  readonly segments: readonly string[]
}

/** The newest usable snapshot in a node's directory, and the segments after it. */
export function metadataFiles(
  files: Files,
  dataFolder: string,
  isUsable: (snapshotPath: string) => boolean = () => true,
): MetadataFiles {
  const folder = `${dataFolder}/${METADATA_LOG}`
  const names = files.exists(folder) ? files.list(folder).files : []
  const snapshots = names
    .flatMap((name) => parseSnapshotFileName(name) ?? [])
    .filter((it) => it.isWhole)
  const newest = snapshots
    .map(({ id }) => id)
    .sort(compareSnapshots)
    .findLast((id) => isUsable(`${folder}/${snapshotFileName(id)}`))
  const from = newest?.endOffset ?? 0
  const segments = names.filter((name) => SEGMENT.test(name)).sort()
  const first = segments.findLastIndex((name) => Number.parseInt(name, 10) <= from)
  return {
    snapshot: newest && `${folder}/${snapshotFileName(newest)}`,
    from,
    segments: segments.slice(Math.max(first, 0)).map((name) => `${folder}/${name}`),
  }
}

/** The file in pieces that consist of whole batches. */
export function* wholeBatches(file: File): Generator<Buffer> {
  const sizeBytes = file.size()
  for (let position = 0, readBytes = READ_BYTES; position < sizeBytes;) {
    const bytes = Buffer.allocUnsafe(Math.min(readBytes, sizeBytes - position))
    const length = file.read(bytes, position)
    let end = 0
    while (RecordBatch.wholeSizeBytes(bytes, end, length) >= RecordBatch.HEADER_BYTES) {
      end += RecordBatch.sizeBytes(bytes, end)
    }
    if (end > 0) yield bytes.subarray(0, end)
    else if (readBytes > BATCH_BYTES_MAX) return
    readBytes = end > 0 ? READ_BYTES : BATCH_BYTES_MAX + READ_BYTES
    position += end
  }
}
