// What a broker's thread finds behind its doors.
import { folderOf, newDiskMemory } from '@actorlog/io-interfaces'
import type { GivenDoors } from '@actorlog/runtime'
import t from 'tap'
import { openDoors } from './thread-module.ts'

t.test('files in memory know when they were written: retention goes by it', async (t) => {
  const given = { clock: { now: () => 7, timestamp: () => 1_700_000_000_000 } } as GivenDoors
  const { files } = openDoors('broker-1', given, { disk: newDiskMemory(1024 * 1024) })
  files?.open('/log', 'create').write(new Uint8Array(10), 0)
  t.equal(files?.modifiedAt('/log'), 1_700_000_000_000)
})

t.test('a thread says that it waits for its disk', async (t) => {
  let waits = 0
  const block = <Result>(section: () => Result): Result => {
    waits++
    return section()
  }
  const clock = { now: () => 7, timestamp: () => 7 }
  const { files } = openDoors('broker-1', { clock, block } as GivenDoors, {})
  const path = `${t.testdir({})}/log`
  const file = files?.open(path, 'create')
  file?.write(new Uint8Array(10), 0)
  t.equal(waits, 2)
  file?.sync()
  files?.syncFolder(folderOf(path))
  t.equal(waits, 4)
  file?.close()
})
