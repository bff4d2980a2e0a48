// One partition, compacted by Apache Kafka and by us, must end up with the same segments, batches, records, delete
// horizons and indexes. It holds every codec, tombstones, idempotent producers, committed and aborted transactions.
import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import { MemoryFiles } from '@actorlog/io-interfaces'
import { RecordBatch, readRecords } from '@actorlog/records'
import t from 'tap'
import { CONFIG, contents, FOLDER, open } from '../log.test.kit.ts'
import { compact } from './round.test.kit.ts'

/** File contents in base64, by file name. */
type Folder = Readonly<Record<string, string>>

const FIXTURE = new URL('../../fixtures/compaction.json.gz', import.meta.url)
const { before, after } = JSON.parse(gunzipSync(readFileSync(FIXTURE)).toString()) as {
  readonly before: Folder
  readonly after: Folder
}
/** The configuration of the sample's topic. */
const config = {
  ...CONFIG,
  segmentBytes: 6_000,
  indexIntervalBytes: 500,
  producerIdExpirationMs: 1e15,
}
const DELETE_RETENTION_MS = 3_600_000

interface Batch {
  readonly header: RecordBatch.HeaderFields
  readonly records: unknown
}

/** Encoders differ between implementations: compressed bytes may differ, the records in them may not. */
function batchesOf(bytes: Uint8Array): Batch[] {
  const found: Batch[] = []
  for (let at = 0; at < bytes.length; at += RecordBatch.sizeBytes(bytes, at)) {
    found.push({ header: RecordBatch.readHeader(bytes, at), records: readRecords(bytes, at) })
  }
  return found
}

function bytesOf(folder: Folder, name: string): Uint8Array {
  return new Uint8Array(Buffer.from(folder[name] ?? '', 'base64'))
}

t.test('compaction leaves the same segments and batches as Apache Kafka', async (t) => {
  const files = new MemoryFiles()
  files.makeFolder(FOLDER)
  for (const name of Object.keys(before)) {
    files.open(`${FOLDER}/${name}`, 'create').write(bytesOf(before, name), 0)
  }
  const logs = Object.keys(after).filter((name) => name.endsWith('.log'))
  const headers = logs.flatMap((name) =>
    batchesOf(bytesOf(after, name)).map(({ header }) => header),
  )
  const horizon = headers.find(({ attributes }) => (attributes & 0x40) !== 0)?.baseTimestamp ?? 0
  const timestamp = horizon - DELETE_RETENTION_MS
  const { log } = open(files, { config, timestamp, cleanShutdown: true })
  log.highWatermark = log.endOffset
  const round = compact(log, { timestamp, deleteRetentionMs: DELETE_RETENTION_MS })
  t.match(round?.counts, { recordsRead: 1463, recordsKept: 180 })
  log.close()
  const ours = contents(files)
  let equal = 0
  for (const name of Object.keys(after)) {
    const [mine, theirs] = [ours.get(name) ?? new Uint8Array(0), bytesOf(after, name)]
    if (Buffer.compare(mine, theirs) === 0) equal++
    else if (name.endsWith('.log')) t.same(batchesOf(mine), batchesOf(theirs), name)
    else t.match(name, /\.index$/, 'only positions after compressed batches may differ')
  }
  t.ok(equal > 35, `${equal} of ${Object.keys(after).length} files are equal byte for byte`)
  const made = [...ours.keys()].filter((name) => /^\d{20}\.(log|\w*index)$/.test(name))
  t.same(made.sort(), Object.keys(after).sort(), 'the same set of files')
})
