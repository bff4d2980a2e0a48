// The feature levels that a directory has, wherever Kafka or actorlog has left them.

import { MemoryFiles, replaceWhole } from '@actorlog/io-interfaces'
import { encodeBatch } from '@actorlog/metadata'
import { snapshotBytes, snapshotFileName } from '@actorlog/raft'
import { BatchBuilder } from '@actorlog/records'
import t from 'tap'
import { releaseOfNodes } from './stored-release.ts'

const LOG = '/node/__cluster_metadata-0'
const FIRST_SEGMENT = `${LOG}/${'0'.repeat(20)}.log`

function level(name: string, featureLevel: number, offset = 0): Buffer {
  const batch = Buffer.from(
    encodeBatch([{ type: 'featureLevel', body: { name, featureLevel } }], 30, 0),
  )
  batch.writeBigInt64BE(BigInt(offset))
  return batch
}

/** A record of a type that no release has yet. */
function unknown(sizeBytes: number): Uint8Array {
  const builder = new BatchBuilder()
  builder.append(
    0,
    null,
    Buffer.concat([Buffer.from('\x01\x63\x00.version'), Buffer.alloc(sizeBytes)]),
  )
  return builder.build()
}

function snapshot(endOffset: number, batch: Uint8Array): Uint8Array[] {
  return [
    ...snapshotBytes({ endOffset, epoch: 0 }, { lastTimestamp: 0, voters: undefined }, [batch]),
  ]
}
const snapshotPath = (endOffset: number): string =>
  `${LOG}/${snapshotFileName({ endOffset, epoch: 0 })}`

function releaseOf(contents: Record<string, readonly Uint8Array[]>) {
  const files = new MemoryFiles()
  files.makeFolder(LOG)
  for (const [path, parts] of Object.entries(contents))
    replaceWhole(files, path, Buffer.concat(parts))
  const { kafkaVersion, unknownLevel } = releaseOfNodes(files, ['/node', '/missing'])
  return unknownLevel ?? kafkaVersion ?? 'default'
}

t.test('the last level in the log counts, also behind large and unknown records', async (t) => {
  const before = [level('metadata.version', 30), unknown(700_000), unknown(2_000_000)]
  const after = (...batches: Uint8Array[]) =>
    releaseOf({ [FIRST_SEGMENT]: [...before, ...batches] })
  t.equal(after(), 'default')
  t.equal(after(level('metadata.version', 31)), '4.4')
  t.equal(after(level('share.version', 2)), '4.4')
  t.equal(after(level('share.version', 2), level('share.version', 1)), 'default')
  t.equal(after(level('metadata.version', 34)), 'metadata.version 34')
  t.equal(after(level('other.version', 1)), 'other.version 1')
  t.equal(after(level('metadata.version', 34).subarray(0, -1)), 'default', 'a torn batch')
})

t.test('the newest snapshot replaces the log before it', async (t) => {
  const inSnapshot = { [snapshotPath(5)]: snapshot(5, level('share.version', 2)) }
  t.equal(releaseOf({ ...inSnapshot, [FIRST_SEGMENT]: [level('share.version', 1, 4)] }), '4.4')
  t.equal(releaseOf({ ...inSnapshot, [FIRST_SEGMENT]: [level('share.version', 1, 5)] }), 'default')
})

t.test('a directory that was only formatted has the levels of its bootstrap records', async (t) => {
  const formatted = snapshot(0, level('metadata.version', 33))
  t.equal(releaseOf({ [snapshotPath(0)]: formatted }), '4.4')
  t.equal(releaseOf({ '/node/bootstrap.checkpoint': formatted }), '4.4')
  t.equal(releaseOf({}), 'default')
})
