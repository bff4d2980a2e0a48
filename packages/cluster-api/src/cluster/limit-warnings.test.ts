// Which limits of a machine are named at the start.
import t from 'tap'
import { limitWarnings } from './limit-warnings.ts'

const NONE = {
  descriptors: Infinity,
  fileBytes: Infinity,
  addressBytes: Infinity,
  dataBytes: Infinity,
  userThreads: Infinity,
  groupThreads: Infinity,
  memoryBytes: Infinity,
}
const warned = (limits: object, freeBytes = Infinity): string =>
  limitWarnings({ threads: 3, folder: '/data' }, { ...NONE, ...limits }, freeBytes).join('\n')

t.test('usual limits are not mentioned', async (t) => {
  t.equal(warned({}), '')
  t.equal(
    warned({ descriptors: 1024, userThreads: 4096, groupThreads: 100, memoryBytes: 2 ** 29 }),
    '',
  )
  const inMemory = { threads: 0, folder: undefined }
  t.same(limitWarnings(inMemory, { ...NONE, fileBytes: 1024 }), [], 'it writes no files')
})

t.test('a low limit is named with its value and its remedy', async (t) => {
  const remedy = process.platform === 'darwin' ? 'launchctl limit maxfiles' : 'LimitNOFILE'
  t.match(
    warned({ descriptors: 256 }),
    new RegExp(`^the hard limit of 256 open files .* about 70 connections.*${remedy}.*$`),
  )
  t.match(warned({ descriptors: 64 }), /room for no connection: /)
  t.match(warned({ fileBytes: 102_400 }), /^files are limited to 100 KiB.*ulimit -f unlimited$/)
  t.match(warned({ addressBytes: 2 ** 31 }), /^virtual memory .* 2048 MiB.*ulimit -v unlimited$/)
  t.match(warned({ dataBytes: 2 ** 28 }), /^the data segment .* 256 MiB.*ulimit -d unlimited$/)
  t.match(warned({ userThreads: 30 }), /^this user may have 30 .* about 43: .*ulimit -u 4096$/)
  t.match(warned({ groupThreads: 9 }), /^the control group allows 9 more .*TasksMax$/)
  t.match(warned({ memoryBytes: 2 ** 27 }), /^memory is limited to 128 MiB.* 272 MiB: .*brokers$/)
  t.match(warned({}, 2 ** 20), /^the disk of \/data has 1 MiB free.*directory$/)
})
