// The lock is the operating system's; the text in its file counts only for holders that do not have that.
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import os from 'node:os'
import { WITH_REMOVAL } from '@actorlog/assert/wine-limits'
import t from 'tap'
import { lockFolder } from './folder-lock.ts'

const root = fs.mkdtempSync(`${os.tmpdir()}/actorlog-lock-`)
t.teardown(() => fs.rmSync(root, { recursive: true, force: true }))
const folder = () => fs.mkdtempSync(`${root}/`)

const TRY = `
  import { lockFolder } from ${JSON.stringify(new URL('./folder-lock.ts', import.meta.url).href)}
  try { lockFolder(process.argv[1]); console.log('locked') } catch (error) { console.log(error.code) }
`
const UNSHARE = ['--user', '--map-root-user', '--pid', '--fork', '--mount-proc']
const env = { PATH: process.env['PATH'] }

t.test(
  'a process in another pid namespace stays out',
  { skip: spawnSync('unshare', [...UNSHARE, 'true']).status !== 0 && 'no namespaces here' },
  async (t) => {
    const path = folder()
    const command = [...UNSHARE, process.execPath, '--input-type=module', '-e', TRY, path]
    const tried = () => execFileSync('unshare', command, { env, encoding: 'utf8' }).trim()
    const lock = lockFolder(path)
    t.equal(tried(), 'EBUSY')
    lock.release()
    t.equal(tried(), 'locked')
    t.match(fs.readFileSync(`${path}/.lock`, 'utf8'), /"pid":1,/)
    t.doesNotThrow(() => lockFolder(path).release(), 'although process 1 is alive here')
  },
)

t.test(
  'a POSIX record lock, as Java takes it, and ours exclude each other',
  { skip: spawnSync('python3', ['-c', 'import fcntl']).status !== 0 && 'no python3 here' },
  async (t) => {
    const path = folder()
    const take = `import fcntl, sys
file = open(sys.argv[1] + '/.lock', 'a')
fcntl.lockf(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
print('locked', flush=True)
sys.stdin.read()`
    const lock = lockFolder(path)
    t.match(String(spawnSync('python3', ['-c', take, path]).stderr), /BlockingIOError/)
    lock.release()
    const holder = spawn('python3', ['-c', take, path])
    await once(holder.stdout, 'data')
    t.throws(() => lockFolder(path), { code: 'EBUSY', cause: { message: /Apache Kafka/ } })
    holder.stdin.end()
    await once(holder, 'exit')
    lockFolder(path).release()
  },
)

t.test('a live holder of an earlier release, which has only the text, is respected', async (t) => {
  const path = folder()
  const text = JSON.stringify({ pid: process.ppid, nonce: 'x' })
  fs.writeFileSync(`${path}/.lock`, text)
  t.throws(() => lockFolder(path), { code: 'EBUSY' })
  t.equal(fs.readFileSync(`${path}/.lock`, 'utf8'), text)
})

t.test(
  'a file that its holder removes while we lock it is not the lock',
  WITH_REMOVAL,
  async (t) => {
    const path = folder()
    let tries = 0
    const lock = lockFolder(path, () => {
      if (tries++ === 0) fs.rmSync(`${path}/.lock`)
      return true
    })
    t.equal(tries, 2)
    t.same(fs.readdirSync(path), ['.lock'])
    lock.release()
  },
)

const noLocks = (): never => {
  throw new Error('no locks available')
}

t.test('without file locks a directory is refused', async (t) => {
  const message = /no locks available.*ACTORLOG_FILE_LOCK=optional/
  t.throws(() => lockFolder(folder(), noLocks), { code: 'ENOLCK', message })
})

t.test('if the user insists, it warns, and the text keeps other processes out', async (t) => {
  const path = folder()
  const warnings = t.capture(process, 'emitWarning')
  t.intercept(process, 'env', { value: { ACTORLOG_FILE_LOCK: 'optional' } })
  const lock = lockFolder(path, noLocks)
  t.match(warnings(), [{ args: [/no locks available.*Apache Kafka/, { code: /^ACTORLOG_/ }] }])
  const command = ['--input-type=module', '-e', TRY, path]
  t.equal(execFileSync(process.execPath, command, { env, encoding: 'utf8' }).trim(), 'EBUSY')
  lock.release()
})

t.test(
  'without the library, as on Alpine, the same lock is taken through node:ffi',
  { skip: process.platform !== 'linux' && 'only on Linux' },
  async (t) => {
    const path = folder()
    const tried = () => {
      const without = `const { dlopen } = process
        process.dlopen = (module, file) => dlopen(module, file.includes('fs-native') ? file + '.none' : file)`
      const command = ['--input-type=module', '-e', without + TRY, path]
      const options = { env: { ACTORLOG_SENDFILE: 'off' }, encoding: 'utf8' } as const
      return execFileSync(process.execPath, command, options).trim()
    }
    const lock = lockFolder(path)
    // The text of a holder in another container names no process that lives here.
    fs.truncateSync(`${path}/.lock`)
    t.equal(tried(), 'EBUSY')
    lock.release()
    t.equal(tried(), 'locked')
    t.match(fs.readFileSync(`${path}/.lock`, 'utf8'), /"hasSystemLock":true/)
  },
)
