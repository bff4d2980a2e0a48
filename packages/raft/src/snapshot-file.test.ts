// Snapshot files are byte-compatible with Kafka's, and incomplete ones are rejected.
import { MalformedError } from '@actorlog/bytes'
import t from 'tap'
import { readSnapshot, readSnapshotHeader, snapshotBytes } from './snapshot-file.ts'
import {
  compareSnapshots,
  parseSnapshotFileName,
  partialFileName,
  snapshotFileName,
} from './snapshot-id.ts'
import { firstKept } from './snapshot-retention.ts'

const TIMESTAMP = 1_700_000_000_000
const ID = { endOffset: 100, epoch: 1 }

/** A snapshot with one record, verified with Apache Kafka's dump tool. */
const HEADER = `00000000 00000000 00000047 00000001 02c7ac78 04002000 00000000 00018bcf e5680000 00018bcf
  e56800ff ffffffff ffffffff ffffffff ff000000 012a0000 00080000 00031600 00000001 8bcfe568 000000`
const RECORD = `00000000 00000001 0000004f 00000001 027b4e01 40000000 00000000 00018bcf e5680000 00018bcf
  e56800ff ffffffff ffffffff ffffffff ff000000 013a0000 00012e01 0c00116d 65746164 6174612e 76657273
  696f6e00 190000`
const FOOTER = `00000000 00000002 0000003f 00000001 028f6608 e6002000 00000000 00018bcf e5680000 00018bcf
  e56800ff ffffffff ffffffff ffffffff ff000000 011a0000 00080000 00040600 000000`

function bytesOf(hex: string): Uint8Array {
  return Uint8Array.from(Buffer.from(hex.replaceAll(/\s/g, ''), 'hex'))
}

/** The record batch without its offset and epoch. */
function unplaced(): Uint8Array {
  const batch = bytesOf(RECORD)
  batch.fill(0, 0, 8)
  batch.fill(0, 12, 16)
  return batch
}

t.test('a snapshot is byte-compatible with Kafka', async (t) => {
  const header = { lastTimestamp: TIMESTAMP, voters: undefined }
  const written = Buffer.concat([...snapshotBytes(ID, header, [unplaced()])])
  t.equal(written.toString('hex'), Buffer.from(bytesOf(HEADER + RECORD + FOOTER)).toString('hex'))
  t.same(readSnapshot(written), { ...header, batchesAt: [83] })
  t.same(readSnapshotHeader(written), header)
})

t.test('the snapshot header lists the voters if the log does', async (t) => {
  const voters = [
    {
      voterId: 3000,
      voterDirectoryId: 'AAAAAAAAAAAAAAAAAAAABw',
      endpoints: [{ name: 'CONTROLLER', host: 'localhost', port: 9093 }],
      kRaftVersionFeature: { minSupportedVersion: 0, maxSupportedVersion: 1 },
    },
  ]
  const written = Buffer.concat([...snapshotBytes(ID, { lastTimestamp: 5, voters }, [])])
  t.same(readSnapshot(written), { lastTimestamp: 5, voters, batchesAt: [] })
})

t.test('a truncated, damaged or overlong file is rejected', async (t) => {
  const whole = bytesOf(HEADER + RECORD + FOOTER)
  for (let size = 0; size < whole.length; size++) {
    t.throws(() => readSnapshot(whole.subarray(0, size)), MalformedError)
  }
  const damaged = whole.slice()
  damaged[100] = 7
  t.throws(() => readSnapshot(damaged), MalformedError)
  t.throws(() => readSnapshot(bytesOf(HEADER + RECORD + FOOTER + RECORD)), MalformedError)
  t.throws(() => readSnapshot(bytesOf(RECORD + FOOTER)), MalformedError)
})

t.test("a snapshot's file name holds its end offset and epoch", async (t) => {
  const name = snapshotFileName({ endOffset: 1234, epoch: 7 })
  t.equal(name, '00000000000000001234-0000000007.checkpoint')
  t.same(parseSnapshotFileName(name), { id: { endOffset: 1234, epoch: 7 }, isWhole: true })
  t.equal(parseSnapshotFileName(partialFileName(ID, 'fetched'))?.isWhole, false)
  t.equal(parseSnapshotFileName(`${name}.deleted`)?.isWhole, false)
  t.equal(parseSnapshotFileName('00000000000000000007.snapshot'), undefined)
})

t.test('snapshots are deleted by total size and age, except the newest', async (t) => {
  const kept = [1, 2, 3].map((at) => {
    return { id: { endOffset: at * 10, epoch: 1 }, sizeBytes: 100, lastTimestamp: at * 1000 }
  })
  const first = (bytes: number, ms: number, timestamp = 3000) =>
    firstKept(kept, 50, { bytes, ms }, timestamp)?.endOffset
  t.equal(first(350, -1), undefined)
  t.equal(first(349, -1), 20)
  t.equal(first(0, -1), 30, 'the newest is kept at any size')
  t.equal(first(-1, 1500), 20)
  t.equal(first(-1, 0, 9000), 30)
  t.equal(first(-1, -1), undefined)
})

t.test('a header that is cut off or damaged is rejected when it is read alone', async (t) => {
  const header = bytesOf(HEADER)
  const damaged = header.slice()
  // A byte of the last timestamp, which still decodes.
  damaged[header.length - 4] = 7
  for (const bytes of [header.subarray(0, -1), damaged])
    t.throws(() => readSnapshotHeader(bytes), { message: /a snapshot begins with a whole batch/ })
})

t.test('snapshots are ordered by end offset, then by epoch', async (t) => {
  const ids = [ID, { endOffset: 100, epoch: 2 }, { endOffset: 101, epoch: 1 }]
  const order = ids.map((a) => ids.map((b) => Math.sign(compareSnapshots(a, b))).join(' '))
  t.same(order, ['0 -1 -1', '1 0 -1', '1 1 0'])
})
