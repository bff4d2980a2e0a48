// Which record losses are excused: those where a fault destroyed the last copy.
import { BatchBuilder, RecordBatch } from '@actorlog/records'
import t from 'tap'
import { TestKernel } from '../testing/test-kernel.ts'
import type { DiskPart } from '../world/parts.ts'
import { openDisks } from './index.ts'

// Named as in a cluster, where a broker's data directory looks like a partition's folder.
const DATA = '/broker-1'
const FOLDER = `${DATA}/orders-3`
const LOG = `${FOLDER}/00000000000000000000.log`
const IDENTITY = `${FOLDER}/partition.metadata`
const TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAKg'
const WHOSE = Buffer.from(`version: 0\ntopic_id: ${TOPIC_ID}`)

/** A batch of two records at this offset. */
function batch(baseOffset: number): Uint8Array {
  const builder = new BatchBuilder()
  for (const value of ['one', 'two']) builder.append(1, null, Buffer.from(value))
  const bytes = builder.build()
  RecordBatch.setBaseOffset(bytes, 0, baseOffset)
  return bytes
}

function append(disks: DiskPart, broker: number, ...baseOffsets: number[]): void {
  const files = disks.door(broker)
  files.makeFolder(FOLDER)
  files.syncFolder('/')
  files.syncFolder(DATA)
  files.open(IDENTITY, 'create').write(WHOSE, 0)
  const file = files.open(LOG, 'create')
  files.syncFolder(FOLDER)
  for (const offset of baseOffsets) file.write(batch(offset), file.size())
}

t.test('a loss is excused if faults destroyed the last copy', async (t) => {
  const random = new TestKernel().random('x')
  t.test('power loss: not while another disk has a copy, even that of a dead broker', async (t) => {
    const disks = openDisks(new TestKernel(), 3, { cause: () => 'F7' })
    append(disks, 1, 0, 2)
    append(disks, 2, 0)
    disks.leave(2)
    disks.losePower(1, 'nothing', random)
    const common = { topic: 'orders', topicId: TOPIC_ID, partition: 3, faults: ['F7'] }
    t.same(disks.excused, [{ ...common, fromOffset: 2, toOffset: 4 }])
    disks.losePower(2, 'nothing', random)
    t.same(disks.excused[1], { ...common, fromOffset: 0, toOffset: 2 })
    t.equal(disks.excused.length, 2)
  })

  t.test('power loss: including records after damage that was not read yet', async (t) => {
    const disks = openDisks(new TestKernel(), 1)
    append(disks, 1, 0)
    const toByte = batch(0).length
    disks.damage({ broker: 1, path: LOG, toByte }, { type: 'flipBits', count: 3 }, random)
    append(disks, 1, 2)
    disks.losePower(1, 'nothing', random)
    t.match(disks.excused, [{ fromOffset: 0, toOffset: 2 }, { toOffset: 4 }])
  })

  t.test('power loss: including records after damage that was copied with the log', async (t) => {
    const disks = openDisks(new TestKernel(), 1)
    append(disks, 1, 0)
    const file = disks.door(1).open(LOG, 'update')
    file.write(batch(2).fill(7, 70), file.size())
    file.write(batch(4), file.size())
    disks.losePower(1, 'nothing', random)
    t.match(disks.excused, [
      { fromOffset: 0, toOffset: 2 },
      { fromOffset: 4, toOffset: 6 },
    ])
  })

  t.test('power loss: including records written after a misplaced batch', async (t) => {
    const disks = openDisks(new TestKernel(), 1)
    append(disks, 1, 0)
    const file = disks.look(1).open(LOG, 'update')
    file.write(batch(0).fill(7), 0)
    file.patch(0, batch(0))
    append(disks, 1, 2)
    disks.losePower(1, 'nothing', random)
    t.match(disks.excused, [{ fromOffset: 0, toOffset: 4 }])
  })

  t.test(
    'a gap between segments ends recovery, and the offsets after it are assigned again',
    async (t) => {
      const disks = openDisks(new TestKernel(), 1)
      append(disks, 1)
      disks.look(1).open(LOG.replace('00.log', '12.log'), 'create')
      disks.damage({ broker: 1, path: LOG }, { type: 'flipBits', count: 1 }, random)
      t.same(disks.excused, [])
      disks.door(1)
      t.match(disks.excused, [{ toOffset: 12 }])
    },
  )

  t.test('power loss: a log that lost everything restarts below its deleted records', async (t) => {
    const disks = openDisks(new TestKernel(), 1)
    append(disks, 1, 12, 14)
    disks.losePower(1, 'nothing', random)
    t.match(disks.excused, [{ fromOffset: 0, toOffset: 16 }])
  })

  t.test('a log whose records were all deleted can still lose its end offset', async (t) => {
    const disks = openDisks(new TestKernel(), 2)
    const emptied = `${FOLDER}/00000000000000000004.log`
    append(disks, 1)
    const files = disks.door(1)
    files.remove(LOG)
    files.open(emptied, 'create').close()
    append(disks, 2, 0, 2)
    disks.overruled(2, 'orders', 3)
    t.same(disks.excused, [], 'the new leader has the same end')
    disks.door(2).open(LOG, 'update').truncate(batch(0).length)
    disks.overruled(2, 'orders', 3)
    t.match(disks.excused, [{ fromOffset: 2, toOffset: 4 }])
    disks.losePower(1, 'nothing', random)
    t.match(disks.excused[1], { fromOffset: 0, toOffset: 4 })
  })

  t.test('records only on replicas out of sync are lost with the last in-sync one', async (t) => {
    let inSync = [1, 2]
    const disks = openDisks(new TestKernel(), 2, { mayLead: () => inSync })
    for (const broker of [1, 2]) {
      disks.door(broker)
      append(disks, broker, 0)
    }
    disks.losePower(1, 'nothing', random)
    t.same(disks.excused, [], 'the other one leads, and has a copy')
    append(disks, 1, 0)
    inSync = [1]
    disks.losePower(1, 'nothing', random)
    t.match(disks.excused, [{ fromOffset: 0, toOffset: 2 }])
  })

  t.test('damage to an in-sync replica counts when it becomes the leader', async (t) => {
    const disks = openDisks(new TestKernel(), 2, { mayLead: () => [1, 2] })
    for (const broker of [1, 2]) append(disks, broker, 0, 2)
    disks.elected(1, 'orders', 3)
    t.same(disks.excused, [], 'no damage')
    const sizeBytes = batch(2).length
    disks.damage({ broker: 1, path: LOG }, { type: 'cutTail', sizeBytes }, random)
    disks.elected(2, 'orders', 3)
    t.same(disks.excused, [], 'the other one is complete')
    disks.elected(1, 'orders', 3)
    t.match(disks.excused, [{ fromOffset: 2, toOffset: 4 }])
  })

  t.test('an in-sync replica that lost records may lead without them', async (t) => {
    const disks = openDisks(new TestKernel(), 2, { mayLead: () => [1, 2] })
    for (const broker of [1, 2]) append(disks, broker, 0)
    disks.losePower(1, 'nothing', random)
    t.same(disks.excused, [], 'the other one was up all the time')
    disks.leave(2)
    t.match(disks.excused, [{ fromOffset: 0, toOffset: 2 }])
  })

  t.test(
    'a replica that restarts after an unclean shutdown no longer counts as in sync',
    async (t) => {
      let isStarting = false
      const surroundings = { mayLead: () => [1, 2], isStarting: () => isStarting }
      const disks = openDisks(new TestKernel(), 2, surroundings)
      for (const broker of [1, 2]) append(disks, broker, 0)
      disks.leave(2)
      disks.door(2)
      isStarting = true
      disks.losePower(1, 'nothing', random)
      t.match(disks.excused, [{ fromOffset: 0, toOffset: 2 }])
    },
  )

  t.test('an unclean leader loses what only other replicas hold', async (t) => {
    const disks = openDisks(new TestKernel(), 3)
    append(disks, 1, 0, 2, 4)
    append(disks, 2, 2, 4)
    append(disks, 3, 0, 2)
    disks.overruled(1, 'orders', 3)
    t.same(disks.excused, [], 'it has all records')
    disks.overruled(2, 'orders', 3)
    t.same(disks.excused, [], 'deleted records at the start are not lost')
    disks.overruled(3, 'orders', 3)
    t.match(disks.excused, [{ topic: 'orders', partition: 3, fromOffset: 4, toOffset: 6 }])
    disks.leave(3)
    disks.wipe(3)
    disks.overruled(3, 'orders', 3)
    t.match(disks.excused.at(-1), { fromOffset: 0, toOffset: 6 }, 'its log is still empty')
  })

  t.test('synced records survive a power loss, and are excused only by a wipe', async (t) => {
    const disks = openDisks(new TestKernel(), 1)
    append(disks, 1, 0, 2)
    for (const path of [LOG, IDENTITY]) disks.door(1).open(path, 'update').sync()
    disks.losePower(1, 'torn', random)
    t.same(disks.excused, [])
    disks.wipe(1)
    t.match(disks.excused, [{ fromOffset: 0, toOffset: 4, faults: ['broker-1'] }])
  })

  t.test('a log without its topic id is not opened, and counts as lost', async (t) => {
    const disks = openDisks(new TestKernel(), 1)
    append(disks, 1, 0, 2)
    disks.door(1).open(LOG, 'update').sync()
    disks.losePower(1, 'nothing', random)
    t.equal(disks.read(1, LOG)?.length, 2 * batch(0).length, 'its records are still there')
    t.match(disks.excused, [{ fromOffset: 0, toOffset: 4 }])
  })

  t.test('a log renamed as stray is lost if its disk returned a stale topic id', async (t) => {
    const disks = openDisks(new TestKernel(), 1)
    append(disks, 1, 0, 2)
    const files = disks.door(1)
    const aside = `${FOLDER}.${'0'.repeat(32)}`
    files.rename(FOLDER, `${aside}-stray`)
    t.same(disks.excused, [], 'the disk returned no stale data')
    files.rename(`${aside}-stray`, FOLDER)
    disks.calls.add(({ operation }) =>
      operation === 'read' ? { type: 'stale', ago: 1 } : undefined,
    )
    files.open(IDENTITY, 'read').read(Buffer.alloc(WHOSE.length), 0)
    files.rename(FOLDER, `${aside}-delete`)
    t.same(disks.excused, [], 'deleted on purpose')
    files.rename(`${aside}-delete`, FOLDER)
    files.rename(FOLDER, `${aside}-stray`)
    t.match(disks.excused, [{ fromOffset: 0, toOffset: 4 }])
  })

  t.test('damage also loses the records after it when the log is opened next', async (t) => {
    const disks = openDisks(new TestKernel(), 2)
    append(disks, 1, 0, 2)
    const place = { broker: 1, path: LOG, fromByte: 100, toByte: 110 }
    disks.damage(place, { type: 'flipBits', count: 3 }, random)
    t.match(disks.excused, [{ fromOffset: 2, toOffset: 4 }])
    append(disks, 1, 4)
    disks.leave(1)
    t.equal(disks.excused.length, 1, 'reported only once')
    append(disks, 2, 6)
    disks.door(1)
    t.match(disks.excused.at(-1), { fromOffset: 2, toOffset: 6 })
  })

  t.test('misplaced writes and forgetful syncs lose the records they affect', async (t) => {
    const disks = openDisks(new TestKernel(), 2)
    append(disks, 1, 0, 2)
    const file = disks.door(1).open(LOG, 'update')
    const stray = disks.calls.add(({ operation }) =>
      operation === 'write' ? { type: 'misplace', byBytes: -3 } : undefined,
    )
    file.write(batch(4), file.size())
    stray()
    t.match(disks.excused, [{ fromOffset: 2, toOffset: 6 }])
    disks.calls.add(({ operation }) => (operation === 'sync' ? { type: 'forget' } : undefined))
    const other = disks.door(2)
    append(disks, 2, 8)
    t.throws(
      () => other.exists(DATA),
      { code: 'EIO' },
      "a new process invalidates the old one's files",
    )
    t.throws(() => disks.door(2).open(LOG, 'update').sync(), { code: 'EIO' })
    t.match(disks.excused.at(-1), { fromOffset: 0, toOffset: 10 })
  })
})

t.test('bit rot hits only bytes that a checksum covers', async (t) => {
  const disks = openDisks(new TestKernel(), 1)
  append(disks, 1, 0, 2)
  const whole = Buffer.from(disks.read(1, LOG) as Uint8Array)
  const place = { broker: 1, path: LOG }
  disks.damage(place, { type: 'flipBits', count: 256 }, new TestKernel().random('x'))
  const rotten = Buffer.from(disks.read(1, LOG) as Uint8Array)
  t.notSame(rotten, whole)
  const [first, second] = [0, batch(0).length]
  for (const at of [first, second]) {
    t.same(rotten.subarray(at, at + 8), whole.subarray(at, at + 8), 'base offset')
    t.same(rotten.subarray(at + 12, at + 16), whole.subarray(at + 12, at + 16), 'leader epoch')
  }
})
