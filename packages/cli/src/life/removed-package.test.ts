// What the commands say and do after a cluster's package was removed. The package is made of the bundle.

import { spawnSync } from 'node:child_process'
import { cpSync, readFileSync, renameSync, rmSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { isProcessAlive } from '@actorlog/io-node'
import t from 'tap'
import { type CommandHome, WITH_SIGNALS } from '../testing/command-line.ts'
import { homeFor, SMALL } from './home.test.kit.ts'

t.setTimeout(300_000)

const ownPackage = fileURLToPath(new URL('../../../actorlog/', import.meta.url))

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
