// Indexes written by the broker pass; any changed entry is found.
import { MemoryFiles } from '@actorlog/io-interfaces'
import { BatchBuilder } from '@actorlog/records'
import { Log, type LogConfig } from '@actorlog/storage'
import t from 'tap'
import { type StoredSegment, wrongEntriesOf } from './wrong-entries.ts'

const CONFIG: LogConfig = {
  segmentBytes: 1024 * 1024,
  segmentMs: Number.MAX_SAFE_INTEGER,
  rollJitterMs: 0,
  segmentIndexBytes: 10 * 1024,
  indexIntervalBytes: 0,
  producerIdExpirationMs: Number.MAX_SAFE_INTEGER,
}

function written(): StoredSegment {
  const files = new MemoryFiles()
  const { log } = Log.open(files, { folder: '/t-0', config: CONFIG, timestamp: 0 })
  for (let at = 0; at < 5; at++) {
    const builder = new BatchBuilder()
    builder.append(1_000 + at, null, new Uint8Array(10))
    log.append(builder.build({}), { leaderEpoch: 0, timestamp: 0 } as never)
  }
  log.close()
  const read = (suffix: string): Uint8Array => {
    const file = files.open(`/t-0/00000000000000000000.${suffix}`, 'read')
    const bytes = new Uint8Array(file.size())
    file.read(bytes, 0)
    return bytes
  }
  return { baseOffset: 0, log: read('log'), index: read('index'), timeIndex: read('timeindex') }
}

t.test('indexes written by a log are correct, and any changed entry is found', async (t) => {
  const segment = written()
  const { index = new Uint8Array(0), timeIndex = new Uint8Array(0) } = segment
  t.ok(index.length > 0 && timeIndex.length > 0)
  t.same(wrongEntriesOf(segment), [])
  index[7] = (index[7] as number) ^ 1
  t.match(wrongEntriesOf(segment), [{ name: 'position', offset: 1 }])
  t.same(wrongEntriesOf({ ...segment, index: undefined }), [])
  timeIndex[7] = (timeIndex[7] as number) ^ 1
  t.match(wrongEntriesOf({ ...segment, index: undefined }), [{ name: 'time' }])
})
