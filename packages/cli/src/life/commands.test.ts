// What the commands say and do in each state of a cluster, and after its package was removed.

import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import {
  cpSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { isProcessAlive, markProcess } from '@actorlog/io-node'
import { version } from '@actorlog/user-io/version'
import t, { containing, type Test } from 'tap'
import { CommandHome, WITH_SIGNALS } from '../testing/command-line.ts'
import { OwnClaim } from './claim.ts'

t.setTimeout(300_000)

const SMALL = ['--memory', '-n', '1', '-p', 'auto', '--json']
const ownPackage = fileURLToPath(new URL('../../../actorlog/', import.meta.url))

function homeFor(t: Test) {
  const home = new CommandHome()
  t.teardown(async () => {
    await home.run('stop', '--now', '--name', 'default')
    home.end()
  })
  const json = async (...words: string[]) => JSON.parse((await home.run(...words, '--json')).stdout)
  return { home, json, env: { ACTORLOG_HOME: home.folder } }
}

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

/** Starts a cluster from a package like the published one, and then removes the whole project. */
function startAndRemove(home: CommandHome, env: NodeJS.ProcessEnv): number {
  const project = join(home.folder, 'outer/project')
  const installed = join(project, 'node_modules/actorlog')
  for (const part of ['package.json', 'bin', 'dist/bundle'])
    cpSync(join(ownPackage, part), join(installed, part), { recursive: true })
  rmSync(join(installed, 'dist/bundle/built-from.json'))
  const dependencies = join(home.folder, 'outer/node_modules')
  symlinkSync(join(ownPackage, '../../node_modules'), dependencies, 'junction')
  const words = [join(installed, 'bin/actorlog.js'), 'start', '-d', '--schema-registry', ...SMALL]
  const options = { cwd: project, env: { ...process.env, NODE_OPTIONS: '', ...env } }
  const { stdout } = spawnSync(process.execPath, words, { ...options, encoding: 'utf8' })
  rmSync(dependencies)
  // At once, as the cluster may be writing V8's cached code into it.
  renameSync(join(project, 'node_modules'), join(home.folder, 'removed'))
  rmSync(project, { recursive: true, force: true })
  return JSON.parse(stdout).pid
}

t.test('a cluster survives the removal of its package', WITH_SIGNALS, async (t) => {
  const { home, json, env } = homeFor(t)
  const pid = startAndRemove(home, env)
  t.match(await json('status'), { health: 'healthy', notes: [/gone from .* its own copy/] })
  t.match(await home.run('chaos', 'restart', '1'), { code: 0 })
  process.kill(pid, 'SIGKILL')
  t.match(await home.run('start', '--if-not-running', ...SMALL), { code: 0 })
  t.match(await json('status'), { restarts: 1 }, 'its process is started again')
  t.match(await home.run('schema', 'list'), { code: 0 })
  const { control } = JSON.parse(readFileSync(join(home.folder, 'run/default.json'), 'utf8'))
  t.match(await (await fetch(`http://127.0.0.1:${control.port}/`)).text(), /<html/)
  t.match(await json('stop'), { stopped: true, killed: [] })
})

t.test('without its files, status says so, and stop works', WITH_SIGNALS, async (t) => {
  const { home, json, env } = homeFor(t)
  const pid = startAndRemove(home, { ...env, ACTORLOG_PROGRAM_COPY: 'off' })
  t.match(await home.run('status'), { code: 1, stderr: /program files are gone from/ })
  t.match(await json('stop'), { stopped: true, killed: [] })
  t.equal(isProcessAlive(pid), false)
})
