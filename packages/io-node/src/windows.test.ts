// The real disk, with Node's calls failing as they do on Windows.
import fs from 'node:fs'
import os from 'node:os'
import { filesSuite, replaceInBackground } from '@actorlog/io-interfaces'
import t, { type Test } from 'tap'
import { nodeFiles } from './index.ts'
import { type SyncCallback, SyncThreads } from './sync-threads.ts'

const root = fs.mkdtempSync(`${os.tmpdir()}/actorlog-windows-`)
t.teardown(() => fs.rmSync(root, { recursive: true, force: true }))
const folder = () => fs.mkdtempSync(`${root}/`)
const failure = (code: string) => Object.assign(new Error(code), { code })

/** Folders and read-only descriptors cannot be synced, and there are no hard links. Returns the files synced. */
function restrict(t: Test, code = 'EPERM'): string[] {
  const { open, openSync } = fs
  const opened = new Map<number, { path: string; flags: number }>()
  const synced: string[] = []
  const sync = (descriptor: number) => {
    const { path = '', flags = 0 } = opened.get(descriptor) ?? {}
    if (fs.fstatSync(descriptor).isDirectory() || (flags & 3) === 0) return failure(code)
    synced.push(path)
    return null
  }
  const syncNow = (descriptor: number) => {
    const error = sync(descriptor)
    if (error !== null) throw error
  }
  t.capture(fs, 'openSync', (path: string, flags: number, mode?: number) => {
    const descriptor = openSync(path, flags, mode)
    opened.set(descriptor, { path, flags })
    return descriptor
  })
  t.capture(fs, 'open', (path: string, flags: number, done: (...all: unknown[]) => void) =>
    open(path, flags, (error, descriptor) => {
      opened.set(descriptor, { path, flags })
      done(error, descriptor)
    }),
  )
  // A sync that has to wait goes to a thread, whose `fs` is not replaced.
  t.capture(SyncThreads.prototype, 'sync', (descriptor: number, done: SyncCallback) => {
    setImmediate(done, sync(descriptor))
  })
  t.capture(fs, 'fsyncSync', syncNow)
  t.capture(fs, 'fdatasyncSync', syncNow)
  t.capture(fs, 'linkSync', () => {
    throw failure('EPERM')
  })
  return synced
}

for (const platform of [process.platform, 'win32'] as const) {
  t.test(`a disk of Windows, on ${platform}`, async (t) => {
    nodeFiles.lock(folder()).release() // Loads this machine's binary.
    t.intercept(process, 'platform', { value: platform })
    const synced = restrict(t)
    for (const { name, run } of filesSuite) t.doesNotThrow(() => run(nodeFiles, folder()), name)
    const path = `${folder()}/a`
    synced.length = 0
    const error = await new Promise((done) =>
      replaceInBackground(nodeFiles, path, Buffer.from('new'), done),
    )
    t.same([error, synced, fs.readFileSync(path, 'utf8')], [undefined, [`${path}.tmp`], 'new'])
  })
}

t.test('a folder that fails to sync for another reason is an error', async (t) => {
  restrict(t, 'EIO')
  t.throws(() => nodeFiles.syncFolder(root), { code: 'EIO' })
  t.match(await new Promise((done) => nodeFiles.syncInBackground([root], done)), { code: 'EIO' })
})

t.test('a rename waits for a virus scanner', async (t) => {
  t.intercept(process, 'platform', { value: 'win32' })
  const { renameSync } = fs
  let refusals = 2
  t.capture(fs, 'renameSync', (from: string, to: string) => {
    if (refusals-- > 0) throw failure('EPERM')
    renameSync(from, to)
  })
  const path = folder()
  nodeFiles.rename(path, `${path}.new`)
  t.ok(fs.existsSync(`${path}.new`))
})
