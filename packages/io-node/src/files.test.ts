// The real disk passes the suite; the folder lock keeps a second process out; clock and random.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import os from 'node:os'
import { Worker } from 'node:worker_threads'
import { WITH_LINKS } from '@actorlog/assert/wine-limits'
import { filesSuite, replaceInBackground, replaceWhole } from '@actorlog/io-interfaces'
import t, { containing } from 'tap'
import { NodeRandom, nodeClock, nodeFiles } from './index.ts'

const root = fs.mkdtempSync(`${os.tmpdir()}/actorlog-files-`)
t.teardown(() => fs.rmSync(root, { recursive: true, force: true }))

function folder(name: string): string {
  const path = `${root}/${name}`
  fs.mkdirSync(path)
  return path
}

t.test('the disk passes the suite', async (t) => {
  let count = 0
  for (const { name, run } of filesSuite) {
    t.test(name, async () => run(nodeFiles, folder(`case-${count++}`)))
  }
})

t.test('makeFolder ends at the root, even if that does not exist', async (t) => {
  // Windows has drives that do not exist.
  t.intercept(fs, 'existsSync', { value: () => false })
  const path = `${folder('rootless')}/x/y`
  nodeFiles.makeFolder(path)
  t.ok(fs.statSync(path).isDirectory())
})

t.test('makeFolder in /proc fails with ENOENT', { skip: !fs.existsSync('/proc') }, async (t) => {
  t.throws(() => nodeFiles.makeFolder('/proc/x/y'), { code: 'ENOENT' })
})

t.test('files are synced and replaced in the background', async (t) => {
  const path = folder('background')
  const replaced = (text: string) =>
    new Promise((resolve) => {
      replaceInBackground(nodeFiles, `${path}/a`, Buffer.from(text), resolve)
    })
  t.equal(await replaced('one'), undefined)
  t.equal(await replaced('two'), undefined)
  t.equal(fs.readFileSync(`${path}/a`, 'utf8'), 'two')
  const synced = (...names: string[]) =>
    new Promise((resolve) => {
      nodeFiles.syncInBackground(
        names.map((name) => `${path}/${name}`),
        resolve,
      )
    })
  t.equal(await synced('a', ''), undefined, 'a file, and the folder it is in')
  t.match(await synced('b', 'a'), { code: 'ENOENT', path: `${path}/b` })
  const removed = (...names: string[]) =>
    new Promise((resolve) => {
      nodeFiles.removeFoldersInBackground(
        names.map((name) => `${path}/${name}`),
        resolve,
      )
    })
  for (const name of ['x/y', 'z']) nodeFiles.makeFolder(`${path}/${name}`)
  t.equal(await removed('x', 'z'), undefined)
  t.same(nodeFiles.list(path).folders, [])
  t.match(await removed('x'), { code: 'ENOENT', path: `${path}/x` })
  // There it is done before it could be given up.
  if (process.platform === 'win32') return
  const giveUp = replaceInBackground(nodeFiles, `${path}/a`, Buffer.from('old'), () => {
    t.fail('nobody is told of what was given up')
  })
  giveUp()
  replaceWhole(nodeFiles, `${path}/a`, Buffer.from('new'))
  t.equal(await synced('a'), undefined)
  t.equal(fs.readFileSync(`${path}/a`, 'utf8'), 'new')
})

t.test('a large file loses its name at once, and is freed by the thread pool', async (t) => {
  const path = `${folder('large')}/a`
  fs.writeFileSync(path, '')
  fs.truncateSync(path, 64 * 1024 * 1024)
  const closes = t.capture(fs, 'close', fs.close)
  nodeFiles.remove(path)
  t.notOk(fs.existsSync(path))
  t.equal(closes().length, process.platform === 'win32' ? 0 : 1)
  t.throws(() => nodeFiles.remove(path), { code: 'ENOENT' })
})

t.test('links to folders count as folders', WITH_LINKS, async (t) => {
  const path = folder('links')
  fs.mkdirSync(`${path}/there`)
  fs.symlinkSync(`${path}/there`, `${path}/here`, 'junction')
  fs.symlinkSync(`${path}/nowhere`, `${path}/dangling`, 'junction')
  t.same(nodeFiles.list(path), { files: ['dangling'], folders: ['here', 'there'] })
})

t.test('what macOS and Windows leave in a folder is not listed', async (t) => {
  const path = folder('litter')
  for (const name of ['0.log', '._0.log', '.DS_Store', 'Thumbs.db', 'desktop.ini', '.lock'])
    fs.writeFileSync(`${path}/${name}`, '')
  for (const name of ['._topic-0', '__MACOSX', '.Trashes']) fs.mkdirSync(`${path}/${name}`)
  t.same(nodeFiles.list(path), { files: ['.lock', '0.log'], folders: ['._topic-0'] })
})

const HOLD = `
  import { nodeFiles } from ${JSON.stringify(new URL('./files.ts', import.meta.url).href)}
  nodeFiles.lock(process.argv[1])
  console.log('held')
  setInterval(() => {}, 1000)
`

t.test('a second process stays out until the first is gone, however it went', async (t) => {
  const path = folder('two-processes')
  const holder = spawn(process.execPath, ['--input-type=module', '-e', HOLD, path], {
    env: { PATH: process.env['PATH'] },
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  const exited = once(holder, 'exit')
  t.teardown(() => holder.kill('SIGKILL'))
  await once(holder.stdout, 'data')
  t.throws(() => nodeFiles.lock(path), { code: 'EBUSY' })
  holder.kill('SIGKILL')
  await exited
  t.ok(fs.existsSync(`${path}/.lock`), 'a killed holder leaves its file')
  const lock = nodeFiles.lock(path)
  t.throws(() => nodeFiles.lock(path), { code: 'EBUSY' })
  t.same(fs.readdirSync(path), ['.lock'], 'no drafts are left')
  lock.release()
  t.same(fs.readdirSync(path), [])
})

t.test('stale files are taken over', async (t) => {
  const self = { pid: process.pid, started: 'another boot/1', nonce: 'x' }
  const thread = { thread: `${process.pid}/task/${process.pid}`, threadStarted: 'another boot/1' }
  const parent = { ...self, pid: process.ppid }
  for (const [name, content] of [
    ['the empty file of a killed Kafka broker', ''],
    ['no work of ours', 'null'],
    ['a pid that was given to us later', JSON.stringify(self)],
    ['a thread of the one who had it before', JSON.stringify({ ...self, ...thread })],
    ['a pid that was given to somebody else later', JSON.stringify(parent)],
    ['a pid that is free', JSON.stringify({ ...self, pid: 2 ** 30 })],
  ] as const) {
    // Only Linux tells when another process has started.
    if (name.includes('somebody else') && process.platform !== 'linux') continue
    const path = folder(name)
    fs.writeFileSync(`${path}/.lock`, content)
    const lock = nodeFiles.lock(path)
    t.match(fs.readFileSync(`${path}/.lock`, 'utf8'), containing(`"pid":${process.pid},`), name)
    lock.release()
  }
})

t.test('files work in a worker, and its lock passes to its successor', async (t) => {
  const path = folder('worker')
  const worker = new Worker(new URL(`data:text/javascript,${encodeURIComponent(WORK)}`), {
    workerData: path,
    execArgv: [],
    env: {},
  })
  await once(worker, 'message')
  t.throws(() => nodeFiles.lock(path), { code: 'EBUSY' })
  await worker.terminate()
  const lock = nodeFiles.lock(path)
  t.equal(fs.readFileSync(`${path}/a`, 'utf8'), 'abc')
  lock.release()
})

const WORK = `
  import { parentPort, workerData } from 'node:worker_threads'
  import { nodeFiles } from ${JSON.stringify(new URL('./files.ts', import.meta.url).href)}
  nodeFiles.lock(workerData)
  nodeFiles.open(workerData + '/a', 'create').write(new TextEncoder().encode('abc'), 0)
  parentPort.postMessage('done')
  setInterval(() => {}, 1000)
`

t.test('time goes forward, the wall clock tells the date', async (t) => {
  const now = nodeClock.now()
  t.ok(nodeClock.now() >= now)
  t.ok(nodeClock.timestamp() > Date.UTC(2024, 0))
})

t.test('draws stay in their range and differ', async (t) => {
  const random = new NodeRandom()
  const seen = new Set<number>()
  for (let i = 0; i < 3000; i++) {
    const value = random.next()
    if (value < 0 || value >= 1) t.fail(`${value} is out of range`)
    seen.add(random.below(10))
  }
  t.same([...seen].sort(), [0, 1, 2, 3, 4, 5, 6, 7, 8, 9])
  t.equal(random.bytes(16).length, 16)
  t.notSame(random.bytes(16), random.bytes(16))
  t.throws(() => random.below(0), /a bound is an integer/)
})
