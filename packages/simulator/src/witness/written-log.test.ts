// The records written to a log while its segments are created and deleted.
import { MemoryFiles } from '@actorlog/io-interfaces'
import { BatchBuilder } from '@actorlog/records'
import t from 'tap'
import { WrittenLog } from './written-log.ts'

const FOLDER = '/orders-0'

t.test('deleting an empty segment truncates no records', async (t) => {
  const files = new MemoryFiles()
  files.makeFolder(FOLDER)
  const builder = new BatchBuilder()
  for (const value of ['one', 'two']) builder.append(1, null, Buffer.from(value))
  files.open(`${FOLDER}/${segment(0)}`, 'create').write(builder.build(), 0)
  const log = new WrittenLog(files, FOLDER)
  log.refresh()
  files.open(`${FOLDER}/${segment(2)}`, 'create').close()
  log.refresh()
  t.equal(log.endOffset, 2)
  files.remove(`${FOLDER}/${segment(2)}`)
  for (let look = 0; look < 2; look++) log.refresh()
  t.equal(log.endOffset, 2)
  t.same(log.epochs, [{ epoch: -1, startOffset: 0 }])
})

function segment(baseOffset: number): string {
  return `${String(baseOffset).padStart(20, '0')}.log`
}
