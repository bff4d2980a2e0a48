// Reads the feature levels of a data directory without opening its metadata log, which would write to it.
import { MalformedError, Reader } from '@actorlog/bytes'
import { FileError, type Files } from '@actorlog/io-interfaces'
import { featureLevelRecord } from '@actorlog/protocol/metadata'
import { RecordBatch, readRecords } from '@actorlog/records'
import { metadataFiles, wholeBatches } from './stored-metadata.ts'

/** Every feature's name ends with this text, so batches without it need not be decoded. */
const FEATURE_SUFFIX = Buffer.from('.version')

type Level = readonly [name: string, level: number]

/** The last level of each feature in one node's directory, committed or not. Empty if it has no metadata. */
export function storedLevels(files: Files, dataFolder: string): ReadonlyMap<string, number> {
  try {
    const levels = levelsInLog(files, dataFolder)
    const bootstrap = `${dataFolder}/bootstrap.checkpoint`
    return new Map(levels.length > 0 ? levels : levelsInSnapshot(files, bootstrap))
  } catch (error) {
    // The node reads the same files when it starts, and then reports the failure or recovers from it.
    if (error instanceof FileError || error instanceof MalformedError) return new Map()
    throw error
  }
}

function levelsInLog(files: Files, dataFolder: string): Level[] {
  const { snapshot, from, segments } = metadataFiles(files, dataFolder)
  const levels = snapshot === undefined ? [] : levelsInSnapshot(files, snapshot)
  for (const path of segments) {
    for (const ofBatch of levelsByBatch(files, path, from)) levels.push(...ofBatch)
  }
  return levels
}

/** A snapshot begins with the features, so the rest of it is not read. */
function levelsInSnapshot(files: Files, path: string): Level[] {
  const [levels = []] = files.exists(path) ? levelsByBatch(files, path, 0) : []
  return levels
}

/** The levels of each batch that has some, from the offset `from` up to the first batch that is torn. */
function* levelsByBatch(files: Files, path: string, from: number): Generator<Level[]> {
  const file = files.open(path, 'read')
  try {
    for (const bytes of wholeBatches(file)) {
      let hit = bytes.indexOf(FEATURE_SUFFIX)
      for (let at = 0; hit >= 0; at += RecordBatch.sizeBytes(bytes, at)) {
        const end = at + RecordBatch.sizeBytes(bytes, at)
        if (hit >= end) continue
        hit = bytes.indexOf(FEATURE_SUFFIX, end)
        if (!RecordBatch.crcMatches(bytes, at)) return
        const levels = RecordBatch.nextOffset(bytes, at) > from ? levelsOf(bytes, at) : []
        if (levels.length > 0) yield levels
      }
    }
  } finally {
    file.close()
  }
}

/** Only the records of features are decoded: a newer release may have others that are unknown here. */
function levelsOf(bytes: Uint8Array, at: number): Level[] {
  if (RecordBatch.isControl(bytes, at)) return []
  return readRecords(bytes, at).records.flatMap(({ value }): Level[] => {
    const reader = new Reader(value ?? new Uint8Array(0))
    const [_frameVersion, type, _version] = [reader.uvarint(), reader.uvarint(), reader.uvarint()]
    if (type !== featureLevelRecord.key) return []
    // A later version of the record can only add fields behind these.
    return [[reader.compactString(), reader.int16()]]
  })
}
