// Several threads write one checkpoint file, and none of them undoes what another has written.
import { type Files, faultyFiles, MemoryFiles } from '@actorlog/io-interfaces'
import { readOffsetCheckpoint } from '@actorlog/storage'
import t from 'tap'
import { threadOfPartition } from '../view/placement.ts'
import { SharedCheckpoint } from './shared-checkpoint.ts'

const PATH = '/data/recovery-point-offset-checkpoint'

/** The threads of partitions 0 and 1, on a disk whose background syncs end when `settle` is called. */
function threads() {
  const disk = new MemoryFiles()
  disk.makeFolder('/data')
  const syncs: ((error: undefined) => void)[] = []
  const files: Files = {
    ...faultyFiles(disk, () => undefined),
    syncInBackground: (_paths, done) => void syncs.push(done),
  }
  const of = (partition: number) => {
    const thread = { index: threadOfPartition('orders', partition, 2), count: 2 }
    return new SharedCheckpoint(files, PATH, { thread, exclusive: (section) => section() })
  }
  const settle = () => {
    while (syncs.length > 0) syncs.shift()?.(undefined)
  }
  const offsets = () =>
    Object.fromEntries(readOffsetCheckpoint(disk, PATH).map((it) => [it.partition, it.offset]))
  return { a: of(0), b: of(1), settle, offsets, disk }
}

const at = (partition: number, offset: number) => [{ topic: 'orders', partition, offset }]

t.test('a thread reads and replaces only its own entries', async (t) => {
  const { a, b, offsets } = threads()
  a.write(at(0, 10))
  b.write(at(1, 20))
  t.same([a.read(), b.read()], [at(0, 10), at(1, 20)])
  a.write([])
  t.same(offsets(), { 1: 20 })
})

t.test('a background write does not bring back an offset that was lowered meanwhile', async (t) => {
  const { a, b, settle, offsets } = threads()
  b.write(at(1, 20))
  const ends: unknown[] = []
  a.writeInBackground(at(0, 10), (error) => ends.push(error))
  b.write(at(1, 5))
  settle()
  t.same([offsets(), ends], [{ 0: 10, 1: 5 }, [undefined]])
})

t.test('background writes at the same time both arrive, and leave no draft', async (t) => {
  const { a, b, settle, offsets, disk } = threads()
  a.writeInBackground(at(0, 10), () => {})
  b.writeInBackground(at(1, 20), () => {})
  settle()
  t.same(offsets(), { 0: 10, 1: 20 })
  t.same(disk.list('/data').files, ['recovery-point-offset-checkpoint'])
})

t.test('a canceled write never arrives', async (t) => {
  const { a, settle, offsets } = threads()
  a.writeInBackground(at(0, 10), () => t.fail('it was canceled'))()
  a.write(at(0, 3))
  settle()
  t.same(offsets(), { 0: 3 })
})
