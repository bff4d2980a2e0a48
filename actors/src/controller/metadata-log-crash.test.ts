// Power fails at each disk call, while records are written, snapshots taken and installed, and the log trimmed: the
// durable records are recovered in order, and nothing else is.
import { assert } from '@actorlog/assert'
import { uuidFromBytes } from '@actorlog/bytes'
import { BrokerSettings, NO_LAYERS } from '@actorlog/config'
import { FileError, type Files, faultyFiles, MemoryFiles } from '@actorlog/io-interfaces'
import { encodeBatch, type MetadataImage, replay } from '@actorlog/metadata'
import type { SnapshotId } from '@actorlog/raft'
import { StorageError } from '@actorlog/storage'
import t from 'tap'
import { MetadataLog, type Synced } from './metadata-log.ts'
import { type SnapshotKept, SnapshotTaking } from './snapshot-taking.ts'

/** Only the newest snapshot is retained. */
const settings = new BrokerSettings({
  ...NO_LAYERS,
  fixed: new Map([
    ['metadata.log.max.record.bytes.between.snapshots', '1'],
    ['metadata.max.retention.bytes', '0'],
  ]),
})

/** A replica whose records create topics 0, 1, 2, …; their number identifies its state. */
class Replica {
  readonly log: MetadataLog
  image: MetadataImage

  constructor(files: Files) {
    const synced = ({ error }: Synced) => {
      if (error !== undefined) throw error
    }
    this.log = new MetadataLog({ files, dataFolder: '/data', timestamp: 1000, settings, synced })
    this.image = this.log.takeBeginning()
    for (const batch of this.log.batches(this.image.endOffset, this.log.endOffset)) {
      this.image = replay(this.image, batch)
    }
  }

  get count(): number {
    for (let at = 0; at < this.image.topics.size; at++) {
      assert(this.image.topicIds.has(`t${at}`), 'topics are in order', { at })
    }
    return this.image.topics.size
  }

  add(): void {
    const at = this.image.topics.size
    const topicId = uuidFromBytes(Uint8Array.from({ length: 16 }, () => at + 1))
    const records = [{ type: 'topic', body: { name: `t${at}`, topicId } }] as const
    this.log.append(encodeBatch(records, 25, 1000), this.log.endOffset, 1, 1000)
    this.image = replay(this.image, { records, endOffset: this.log.endOffset, epoch: 1 })
  }

  takeSnapshot(): void {
    let isKept = false
    const kept = ({ error }: SnapshotKept) => {
      if (error !== undefined) throw error
      isKept = true
    }
    const taking = new SnapshotTaking(this.log, settings, 0, kept)
    while (!isKept) taking.step(this.image, 0)
    this.log.clean(1000)
  }

  /** Installs a snapshot in small chunks, as sent by a leader. */
  install(from: Replica): void {
    const id = from.log.latestSnapshot as SnapshotId
    const sizeBytes = from.log.snapshotSizeBytes(id) as number
    for (let at = 0; at < sizeBytes; at += 100) {
      this.log.writeSnapshot(id, at, from.log.readSnapshot(id, at, 100))
    }
    this.image = this.log.installSnapshot(id, 1000)
  }
}

const leader = new Replica(new MemoryFiles())
for (let at = 0; at < 12; at++) leader.add()
leader.takeSnapshot()

/** Returns whether the script completed before call `failing`. */
function lives(failing: number, isPowerLost: boolean): boolean {
  const disk = new MemoryFiles({ powerLoss: true })
  disk.makeFolder('/data')
  disk.syncFolder('/')
  const files = faultyFiles(disk, ({ index }) => (index >= failing ? { code: 'EIO' } : undefined))
  let [durable, written] = [0, 0]
  let isOver = false
  try {
    const replica = new Replica(files)
    const grow = (count: number) => {
      for (let at = 0; at < count; at++) {
        written = replica.count + 1
        replica.add()
      }
      replica.log.sync()
      durable = replica.count
    }
    grow(3)
    replica.takeSnapshot()
    grow(2)
    replica.takeSnapshot()
    assert(replica.log.startOffset > 0, 'the log was trimmed')
    grow(1)
    written = 12
    replica.install(leader)
    durable = replica.count
    grow(2)
    isOver = true
  } catch (error) {
    if (!(error instanceof FileError || error instanceof StorageError)) throw error
  }
  if (isPowerLost) disk.losePower()
  else disk.endLife()
  const { count } = new Replica(disk)
  assert(count >= durable && count <= written, 'durable records are there', {
    failing,
    count,
    durable,
    written,
  })
  assert(new Replica(disk).count === count, 'a second restart changes nothing')
  return isOver
}

t.test('a voter recovers its durable records, wherever it stopped', async (t) => {
  let points = 0
  for (const isPowerLost of [true, false]) {
    for (let failing = 0; !lives(failing, isPowerLost); failing++) points++
  }
  t.comment(`${points} crash points`)
  t.ok(points > 200)
})
