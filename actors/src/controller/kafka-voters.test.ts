// Apache Kafka may keep its voters in the log (kraft.version 1, as in its quick start). They must be repeated in every
// snapshot, or Kafka would have no quorum.
import { eventually } from '@actorlog/assert/eventually'
import { BrokerSettings, NO_LAYERS } from '@actorlog/config'
import { MemoryFiles, readWhole } from '@actorlog/io-interfaces'
import { EMPTY_IMAGE, type MetadataImage } from '@actorlog/metadata'
import { encodeControlBody, votersRecord } from '@actorlog/protocol/control-bodies'
import { type QuorumVoters, readSnapshot, snapshotBytes } from '@actorlog/raft'
import { controlBatch } from '@actorlog/records'
import t from 'tap'
import { MetadataLog } from './metadata-log.ts'
import { SnapshotTaking } from './snapshot-taking.ts'

const FOLDER = '/data/__cluster_metadata-0'

function voters(port: number): QuorumVoters {
  const endpoints = [{ name: 'CONTROLLER', host: 'localhost', port }]
  const kRaftVersionFeature = { minSupportedVersion: 0, maxSupportedVersion: 1 }
  return [
    { voterId: 1, voterDirectoryId: '7QaJTE2W_FWEwG1zzTJljg', endpoints, kRaftVersionFeature },
  ]
}

t.test('the next snapshot has the voters of the formatted directory and the log', async (t) => {
  const files = new MemoryFiles()
  files.makeFolder(FOLDER)
  const formatted = files.open(`${FOLDER}/${'0'.repeat(20)}-${'0'.repeat(10)}.checkpoint`, 'create')
  const header = { lastTimestamp: 0, voters: voters(9093) }
  let sizeBytes = 0
  for (const piece of snapshotBytes({ endOffset: 0, epoch: 0 }, header, [])) {
    formatted.write(piece, sizeBytes)
    sizeBytes += piece.length
  }
  formatted.close()
  const settings = new BrokerSettings(NO_LAYERS)
  const log = new MetadataLog({
    files,
    dataFolder: '/data',
    timestamp: 0,
    settings,
    synced: () => {},
  })
  t.same(log.voters, voters(9093))
  const value = encodeControlBody(votersRecord, { version: 0, voters: voters(19_093) })
  log.append(controlBatch([{ type: 'kraft-voters', value }], { timestamp: 5 }), 0, 1, 5)
  let image: MetadataImage = EMPTY_IMAGE
  for (const { endOffset, epoch } of log.batches(0, 1)) image = { ...image, endOffset, epoch }
  t.same(log.voters, voters(19_093), 'Kafka has moved its controller since')
  const taking = new SnapshotTaking(log, settings, 0, () => {})
  await eventually(() => {
    if (log.latestSnapshot === undefined) taking.step(image, Number.MAX_SAFE_INTEGER)
    return log.latestSnapshot
  })
  const bytes = readWhole(files, `${FOLDER}/00000000000000000001-0000000001.checkpoint`)
  t.same(readSnapshot(bytes as Uint8Array).voters, voters(19_093))
})
