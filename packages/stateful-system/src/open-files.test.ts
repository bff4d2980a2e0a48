// When the limit on open files is named for a state directory. test/compatibility/low-file-limit has a real limit.
import t from 'tap'
import { openFilesWarning } from './open-files.ts'

t.test('the files of all partitions may take half of the limit, and must leave 100', async (t) => {
  t.equal(openFilesWarning(102, 1024), undefined)
  t.match(openFilesWarning(103, 1024), /limit of 1024 open files .* 515 open .* 103 .* to 4096 /)
  t.equal(openFilesWarning(5, 128), undefined)
  t.match(openFilesWarning(6, 128), /limit of 128 open files/)
  t.match(openFilesWarning(1000, 4096), /raise it to 16384 /)
})
