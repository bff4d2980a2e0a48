// What the commands say and do in each state of a cluster.

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { isProcessAlive, markProcess } from '@actorlog/io-node'
import { version } from '@actorlog/user-io/version'
import t, { containing, type Test } from 'tap'
import { WITH_SIGNALS } from '../testing/command-line.ts'
import { OwnClaim } from './claim.ts'
import { homeFor, SMALL } from './home.test.kit.ts'

t.setTimeout(300_000)

function bystander(t: Test): number {
  const child = spawn(process.execPath, ['-e', 'process.stdin.resume()'])
  t.teardown(() => void child.kill())
  return child.pid ?? 0
}

t.test('one option makes sure that it runs, and one that it is stopped', async (t) => {
  const { home, json } = homeFor(t)
  const ensure = () => home.run('start', '-d', '--if-not-running', ...SMALL)
  const both = await Promise.all([ensure(), ensure()])
  t.match(both, [{ code: 0 }, { code: 0 }])
  const [first, second] = both.map(({ stdout }) => ({ ...JSON.parse(stdout), readyMs: 0 }))
  t.same(second, first, 'both print the one cluster')
  t.match(await home.run('start', ...SMALL), { code: 8, stderr: containing(`pids ${first.pid}`) })
  t.match(await json('stop', '--if-running'), { name: 'default', stopped: true, killed: [] })
  t.equal(isProcessAlive(first.pid), false)
  t.match(await json('stop', '--if-running'), { name: 'default', stopped: false })
  t.match(await home.run('stop'), { code: 9 })
})

t.test('a cluster that is starting has its name, and every command says so', async (t) => {
  const { home, json, env } = homeFor(t)
  const own = OwnClaim.take(env, { name: 'default', command: 'start', project: home.folder })
  const stderr = containing(`cluster "default" is starting (pid ${process.pid})`)
  t.match(await home.run('status'), { code: 9, stderr })
  t.match(await home.run('start', ...SMALL.slice(0, -1)), { code: 8, stderr })
  t.match(await home.run('purge', '-y'), { code: 8, stderr })
  t.match(await home.run('wait', 'ready', '--timeout', '100ms'), { code: 4, stderr })
  t.match(await home.run('start', '--if-not-running', '--timeout', '100ms'), { code: 3, stderr })
  t.match(await json('status', '--all'), [{ state: 'starting', pid: process.pid }])
  own?.release()
})

t.test('a start that fails gives its name up', async (t) => {
  const { home, json } = homeFor(t)
  t.match(await home.run('start', '-d', '--brokers', '0'), { code: 2 })
  t.same(await json('status', '--all'), [])
})

t.test('status tells of a restart, and of the data that it has cost', async (t) => {
  const { home, json } = homeFor(t)
  const started = home.start('start', ...SMALL)
  await started.shows('"event":"ready"')
  const before = await json('status')
  t.match(before, { state: 'running', restarts: 0, hasLostData: false, notes: [] })
  process.kill(before.pid, 'SIGKILL')
  await started.shows('"event":"ready"', 2)
  t.match(await json('status'), { restarts: 1, restartedAt: Number, hasLostData: true })
  t.match((await home.run('status')).stdout, /started again at .* lost its data then/)
})

t.test('stop --now kills paused processes, and names them', WITH_SIGNALS, async (t) => {
  const { home, json } = homeFor(t)
  const started = home.start('start', ...SMALL)
  await started.shows('"event":"ready"')
  const pids = [(await json('status')).pid, started.child.pid]
  for (const pid of pids) process.kill(pid, 'SIGSTOP')
  const stderr = containing(`(pids ${pids.join(', ')}) has not ended`)
  t.match(await home.run('stop', '--timeout', '300ms'), { code: 3, stderr })
  t.match(await json('stop', '--now'), { stopped: true, killed: pids })
  t.same(await json('status', '--all'), [])
})

t.test('a pid that another process has now is never signalled', WITH_SIGNALS, async (t) => {
  const { home, json, env } = homeFor(t)
  const pid = bystander(t)
  const own = OwnClaim.take(env, { name: 'default', command: 'start', project: home.folder })
  const earlier = { ...markProcess(pid), seenAt: Date.now() - 600_000 }
  for (const birth of ['another boot/1', undefined]) {
    own?.update({ owner: { ...earlier, birth } })
    t.match(await home.run('stop', '--now'), { code: 9, stderr: /is dead: its processes ended/ })
    t.match(await json('status', '--all'), [{ state: 'dead', pid: null }])
  }
  t.match(await home.run('start', '-d', ...SMALL), { code: 0 })
  t.ok(isProcessAlive(pid))
})

t.test('a cluster of a version without claims is named, with the way to stop it', async (t) => {
  const { home, json } = homeFor(t)
  const script = `
    const server = require('node:http').createServer((request, response) => {
      response.end('{}')
    }).listen(0, '127.0.0.1', () => console.log(server.address().port))`
  const earlier = spawn(process.execPath, ['-e', script])
  t.teardown(() => void earlier.kill())
  const control = { port: Number(await once(earlier.stdout, 'data')), token: 'secret' }
  const file = { name: 'default', pid: earlier.pid, control, brokers: [{ id: 1, port: 9092 }] }
  mkdirSync(join(home.folder, 'run'))
  writeFileSync(
    join(home.folder, 'run/default.json'),
    JSON.stringify({ ...file, version: '0.4.0' }),
  )
  t.match(await json('status', '--all'), [{ state: 'running', pid: earlier.pid, ports: [9092] }])
  t.match(await home.run('start', ...SMALL), { code: 8 })
  const stderr = new RegExp(`runs actorlog 0.4.0, .*SIGTERM to pid ${earlier.pid}`, 's')
  for (const word of ['status', 'stop', 'restart', 'logs'])
    t.match(await home.run(word), { code: 2, stderr }, word)
  t.ok(isProcessAlive(earlier.pid ?? 0))

  // A cluster of this version is without its claim just before its end.
  writeFileSync(join(home.folder, 'run/default.json'), JSON.stringify({ ...file, version }))
  t.match(await home.run('stop', '--timeout', '300ms'), { stderr: /is running .*has not ended/ })
})

t.test('the cluster of exec is listed, reached and stopped by its name', async (t) => {
  const { home, json } = homeFor(t)
  const waits = [process.execPath, '-e', 'console.log("began"); setInterval(() => {}, 1000)']
  const exec = home.start('exec', '-n', '1', '--sasl', 'a:b', '--topic', 'inner', '--', ...waits)
  await exec.shows('began')
  const name = `exec-${exec.child.pid}`
  const row = { name, state: 'running', command: 'exec', pid: exec.child.pid, ports: [Number] }
  t.match(await json('status', '--all'), [row])
  t.match(await home.run('topic', 'list', '--name', name), { code: 0, stdout: /inner/ })
  t.match(await home.run('stop'), { code: 9 }, 'it is meant only by its name')
  t.match(await home.run('exec', '--name', name, '--', 'true'), { code: 8 })
  t.match(await json('stop', '--name', name), { stopped: true, killed: [] })
  t.match((await exec.finished).stderr, containing(`--name ${name}`))
  t.same(await json('status', '--all'), [])
})
