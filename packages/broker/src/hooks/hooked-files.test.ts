// A live power failure takes only what was appended since the last sync.
import { MemoryFiles, readWhole } from '@actorlog/io-interfaces'
import t from 'tap'
import { HookedFiles } from './hooked-files.ts'

t.test('batches that are written again after a restart survive a power failure', async (t) => {
  const disk = new MemoryFiles()
  disk.open('/0.log', 'create').write(Uint8Array.of(1, 2), 0)
  const files = new HookedFiles(disk, { flags: new Int32Array(16) } as never)
  const file = files.open('/0.log', 'update')
  file.write(Uint8Array.of(3), 2)
  file.write(Uint8Array.of(1, 2), 0)
  files.losePower('nothing', {} as never)
  t.same([...(readWhole(disk, '/0.log') ?? [])], [1, 2])
})
