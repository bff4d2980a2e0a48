// Virtual time waits while a file is being read, and no longer.
import { openAsBlob } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { eventually } from '@actorlog/assert/eventually'
import t from 'tap'
import { RealHandles } from './real-handles.ts'

const file = new URL(import.meta.url)

t.test('a whole file that is being read is seen', async (t) => {
  const handles = new RealHandles()
  const reading = readFile(file)
  t.ok(handles.areReading)
  await reading
})

t.test('a blob that has been read is not waited for', async (t) => {
  const handles = new RealHandles()
  await (await openAsBlob(file)).text()
  await t.resolves(eventually(() => !handles.areReading))
})
