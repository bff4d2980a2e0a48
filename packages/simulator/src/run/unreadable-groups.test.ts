// Whether a group's log is readable, and how often it is read to find out.

import { MemoryFiles, readWhole } from '@actorlog/io-interfaces'
import { BatchBuilder } from '@actorlog/records'
import type { Operation } from '@actorlog/simulator-checkers/history'
import t from 'tap'
import type { SimWorld } from '../world/sim-world.ts'
import { UnreadableGroups } from './unreadable-groups.ts'

const PATH = '/__consumer_offsets-0/00000000000000000000.log'

const builder = new BatchBuilder()
builder.append(0, new Uint8Array([0, 99]), null)
const batch = builder.build()

/** The groups of a log that starts empty. */
function groups() {
  const files = new MemoryFiles()
  files.makeFolder('/__consumer_offsets-0')
  const log = files.open(PATH, 'create')
  let reads = 0
  const shard = { topic: '__consumer_offsets', partition: 0, leader: 1 }
  const disks = {
    harm: () => 'synced',
    files: () => [{ path: PATH }],
    look: () => files,
    read: () => {
      reads++
      return readWhole(files, PATH)
    },
  }
  const cluster = { partitions: () => [shard], partition: () => shard }
  const unreadable = new UnreadableGroups({ cluster, disks } as unknown as SimWorld)
  return { log, unreadable, reads: () => reads }
}

t.test('a log is only read again after a change', async (t) => {
  const { log, unreadable, reads } = groups()
  log.write(batch, 0)
  t.same([unreadable.has('anna'), unreadable.has('bert'), reads()], [false, false, 1])
  log.write(
    batch.map((byte, at) => (at === 61 ? byte ^ 1 : byte)),
    batch.length,
  )
  t.same([unreadable.has('anna'), unreadable.has('anna'), reads()], [true, true, 2])
})

t.test('a log with an overlong batch is unreadable', async (t) => {
  const { log, unreadable } = groups()
  log.write(
    batch.map((byte, at) => (at === 9 ? 1 : byte)),
    0,
  )
  t.equal(unreadable.has('anna'), true)
})

t.test('a group has no coordinator if no replica of its partition may lead', async (t) => {
  const has = (isr: readonly number[]): boolean => {
    const shard = { topic: '__consumer_offsets', partition: 0, leader: -1, isr }
    const cluster = { partitions: () => [shard], partition: () => shard }
    return new UnreadableGroups({ cluster } as unknown as SimWorld).has('anna')
  }
  t.same([has([]), has([3])], [true, false], 'a replica that is down may return')
})

t.test(
  'a group is unavailable if its topic does not exist and too few brokers are up to create it',
  async (t) => {
    const has = (...living: readonly number[]): boolean => {
      const cluster = { partitions: () => [], brokers: [1, 2, 3], living: new Set(living) }
      return new UnreadableGroups({ cluster } as unknown as SimWorld).has('anna')
    }
    t.same([has(1, 2), has(1, 2, 3)], [true, false])
  },
)

t.test('a group counts even if no client has ever found its coordinator', async (t) => {
  const operations = [
    { f: 'claim', group: 'anna' },
    { f: 'admin', request: { group: 'bert' } },
    { f: 'send' },
  ] as unknown as Operation[]
  const named = (isr: readonly number[]) => {
    const shard = { topic: '__consumer_offsets', partition: 0, leader: -1, isr }
    const cluster = { partitions: () => [shard], partition: () => shard, groups: () => [] }
    return new UnreadableGroups({ cluster } as unknown as SimWorld).namedBy(operations)
  }
  t.same([named([]), named([3])], [['anna', 'bert'], []])
})
