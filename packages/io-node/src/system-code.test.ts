// Errors for which Node has no name.
import fs from 'node:fs'
import { constants } from 'node:os'
import t from 'tap'
import { nodeFiles } from './files.ts'
import { systemCodeOf } from './system-code.ts'

const WITH_QUOTAS = { skip: process.platform === 'win32' && 'Windows has no such number' }

for (const code of ['UNKNOWN', 'Unknown system error -122'])
  t.test(`a write beyond a quota fails with EDQUOT, not ${code}`, WITH_QUOTAS, async (t) => {
    const file = nodeFiles.open(`${t.testdir()}/file`, 'create')
    t.teardown(() => file.close())
    t.capture(fs, 'writeSync', () => {
      throw Object.assign(new Error(code), { code, errno: -constants.errno.EDQUOT })
    })
    t.throws(() => file.write(new Uint8Array(1), 0), { name: 'FileError', code: 'EDQUOT' })
  })

t.test('other codes stay as they are', async (t) => {
  t.equal(systemCodeOf({ code: 'ERR_FS_EISDIR', errno: -2 }), 'ERR_FS_EISDIR')
  t.equal(systemCodeOf({ code: 'UNKNOWN', errno: -4094 }), 'UNKNOWN')
  t.equal(systemCodeOf(new Error('no code')), undefined)
})
