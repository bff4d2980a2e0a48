// Syncs and connections to localhost never wait for the user's work on libuv's pool.
import { execFileSync } from 'node:child_process'
import process from 'node:process'
import t from 'tap'
import { type SyncMeans, SyncThreads } from './sync-threads.ts'

type Events = Parameters<SyncMeans['startThread']>[0]

/** A pool, threads and timers that move only when the test says so. */
function rig({ ownsPool = false, hasThreads = true } = {}) {
  const pool: (() => void)[] = []
  const threads: (Events & { descriptors: number[]; isEnded: boolean })[] = []
  let timers: { at: number; call: () => void }[] = []
  let now = 0
  const means: SyncMeans = {
    probePool: (done) => void pool.push(done),
    syncOnPool: (_descriptor, done) => void pool.push(() => done(null)),
    startThread(events) {
      if (!hasThreads) throw new Error('no threads')
      const thread = { ...events, descriptors: [] as number[], isEnded: false }
      threads.push(thread)
      const end = () => void Object.assign(thread, { isEnded: true })
      return { sync: (descriptor) => void thread.descriptors.push(descriptor), end }
    },
    later: (ms, call) => void timers.push({ at: now + ms, call }),
  }
  const syncs = new SyncThreads(means, { ownsPool })
  const ended: [number, unknown][] = []
  const sync = (...descriptors: number[]): void => {
    for (const each of descriptors) syncs.sync(each, (error) => ended.push([each, error]))
  }
  const pass = (ms: number): void => {
    for (const end = now + ms; now < end;) {
      now++
      const due = timers.filter(({ at }) => at <= now)
      timers = timers.filter(({ at }) => at > now)
      for (const { call } of due) call()
    }
  }
  return { pool, threads, ended, sync, pass }
}

t.test('a free pool takes one sync at a time, and no thread is started', async (t) => {
  const { pool, threads, ended, sync, pass } = rig()
  sync(1, 2, 3)
  while (pool.length > 0) {
    t.equal(pool.length, 1)
    pool.shift()?.()
  }
  pass(5000)
  t.same([ended.length, threads.length], [3, 0])
})

t.test('syncs that wait overlap on threads, which end when they are idle', async (t) => {
  const { threads, ended, sync, pass } = rig()
  sync(1, 2)
  for (const index of [0, 1]) {
    pass(30)
    threads[index]?.ready()
  }
  t.same(
    threads.map(({ descriptors }) => descriptors),
    [[1], [2]],
  )
  threads[0]?.synced(null)
  threads[1]?.ended()
  t.match(ended, [
    [1, null],
    [2, { code: 'EIO' }],
  ])
  pass(4100)
  t.equal(threads[0]?.isEnded, true)
})

t.test('all syncs go to the pool if it is ours, or if no thread can be started', async (t) => {
  for (const options of [{ ownsPool: true }, { hasThreads: false }]) {
    const { pool, threads, ended, sync, pass } = rig(options)
    sync(1, 2, 3)
    pass(30)
    for (const call of pool.splice(0)) call()
    t.same([ended.length, threads.length], [3, 0])
  }
})

// Opening a named pipe takes the pool's only thread until the pipe has a writer.
const BLOCKED_POOL = `
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { createServer } from 'node:net'
const { nodeFiles, NodeSockets } = await import(process.argv[1])
const pipe = process.argv[2] + '/pipe'
execFileSync('mkfifo', [pipe])
const server = createServer()
await new Promise((listening) => server.listen(0, '127.0.0.1', listening))
let isFree = false
fs.open(pipe, 'r', () => { isFree = true })
const synced = await new Promise((done) => nodeFiles.syncInBackground([process.argv[2]], done))
const to = { host: 'localhost', port: server.address().port }
await new Promise((connected, failed) => new NodeSockets().connect(to, { connected, failed }))
console.log(synced, isFree)
fs.openSync(pipe, 'w')
process.exit()`

const HAS_PIPES = { skip: process.platform === 'win32' && 'it needs mkfifo' }
t.test('a sync and a connection to localhost get past a full pool', HAS_PIPES, async (t) => {
  const doors = new URL('./index.ts', import.meta.url).href
  const words = ['--input-type=module', '--eval', BLOCKED_POOL, doors, t.testdir()]
  const env = { PATH: process.env['PATH'], UV_THREADPOOL_SIZE: '1' }
  const said = execFileSync(process.execPath, words, { env, encoding: 'utf8', timeout: 60_000 })
  t.equal(said, 'undefined false\n')
})
