// Printed commands, for the shell of each system.
import t from 'tap'
import { shellExport, shellWord } from './shell-word.ts'

const WORDS = ['orders', 'a b', "it's", 'a,b', '@x', 'C:\\data', '-Xa.b=c', '$HOME', '']

t.test('words are quoted for sh', async (t) => {
  t.intercept(process, 'platform', { value: 'linux' })
  t.equal(
    WORDS.map(shellWord).join(' '),
    "orders 'a b' 'it'\\''s' a,b @x 'C:\\data' -Xa.b=c '$HOME' ''",
  )
  t.equal(shellExport('A', 'b c'), "export A='b c'")
  t.same(['=ls', 'a=b'].map(shellWord), ["'=ls'", 'a=b'])
})

t.test('on Windows for PowerShell, except in Git Bash', async (t) => {
  t.intercept(process, 'platform', { value: 'win32' })
  t.intercept(process, 'env', { value: {} })
  t.equal(
    WORDS.map(shellWord).join(' '),
    "orders 'a b' 'it''s' 'a,b' '@x' C:\\data '-Xa.b=c' '$HOME' ''",
  )
  t.equal(shellWord('--'), "'--'")
  t.equal(shellWord('a\u2019b'), "'a\u2019\u2019b'")
  t.equal(shellExport('A', 'b'), "$env:A = 'b'")
  process.env['MSYSTEM'] = 'MINGW64'
  t.equal(shellExport('A', 'b'), 'export A=b')
})
