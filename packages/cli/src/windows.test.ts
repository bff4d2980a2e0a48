// What the command line decides differently on Windows, with the platform pretended.
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { readTextOrStdin } from '@actorlog/user-io/input'
import { checkedName, dataFolder, runFolder, shortPath } from '@actorlog/user-io/state-folder'
import t from 'tap'
import { usageError } from './command-error.ts'
import { errorJson, withShellHint } from './output/error-report.ts'
import { inputRecords } from './records/input-records.ts'
import { cannotListen } from './start/ports.ts'

t.beforeEach((t) => void t.intercept(process, 'platform', { value: 'win32' }))

t.test('state is in LOCALAPPDATA, unless an earlier release has left it elsewhere', async (t) => {
  const home = t.testdir()
  for (const name of ['HOME', 'USERPROFILE']) {
    const before = process.env[name]
    process.env[name] = home
    t.teardown(() => {
      if (before === undefined) delete process.env[name]
      else process.env[name] = before
    })
  }
  const env = { LOCALAPPDATA: join(home, 'Local') }
  t.equal(dataFolder(env, 'a'), join(home, 'Local/actorlog/data/a'))
  t.equal(runFolder(env), join(home, 'Local/actorlog/run'))
  mkdirSync(join(home, '.local/share/actorlog/a'), { recursive: true })
  t.equal(dataFolder(env, 'a'), join(home, '.local/share/actorlog/a'))
  t.equal(shortPath(join(home, 'data')), join(home, 'data'), 'it is printed without ~')
  t.throws(() => checkedName('nul'), /reserves it for a device/)
})

t.test('a refused port may be a reserved one', async (t) => {
  const error = cannotListen('localhost', 9092, 'EACCES')
  t.match(error, { why: [/Hyper-V/], tries: [/--port auto/] })
})

t.test('a usage error names what PowerShell may have changed', async (t) => {
  t.intercept(process, 'env', { value: {} })
  const told = (message: string, ...words: string[]) =>
    errorJson(withShellHint(usageError(message), words), { words })
  t.match(told('no command', 'chaos', 'run', 'node', 'app.js'), /write '--' with its quotes/)
  t.match(told("unknown fault 'a b'", 'chaos', 'inject', 'a b'), /commas needs quotes/)
  t.notMatch(told('no command', 'chaos', 'run', '--'), 'PowerShell')
})

t.test("what cmd.exe's echo has written is sent with a warning", async (t) => {
  const warnings: string[] = []
  const options = { isNdjson: false, emptyIsNull: false, warn: (it: string) => warnings.push(it) }
  for (const line of ['\'{"id":1}\' \r\n', '{"id":1}\r\n'])
    for await (const records of inputRecords(Readable.from([line]), options)) Array.from(records)
  t.match(warnings, { length: 1, 0: /cmd\.exe/ })
})

t.test('- is read from the stream, in any encoding of a file', async (t) => {
  const stdin = Readable.from([Buffer.from('\ufeff"string"\r\n', 'utf16le')])
  t.equal(await readTextOrStdin('-', stdin), '"string"\n')
})
