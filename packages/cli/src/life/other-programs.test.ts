// A command that reaches a running cluster starts no other program, also where /proc does not tell about processes.

import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { CommandHome } from '../testing/command-line.ts'
import { OwnClaim } from './claim.ts'

t.setTimeout(300_000)

const START = ['start', '-d', '--memory', '-n', '1', '-p', 'auto', '--topic', 'orders']
/** Hides /proc, and notes each program that is started. */
const SPY = `
  const fs = require('node:fs'), children = require('node:child_process')
  const { readFileSync } = fs, { spawnSync } = children, { spawn } = children.ChildProcess.prototype
  const note = (program) => fs.appendFileSync(require('node:path').join(__dirname, 'programs'), program + '\\n')
  fs.readFileSync = (path, ...rest) => readFileSync(String(path).startsWith('/proc/') ? '/no-proc' : path, ...rest)
  children.spawnSync = (program, ...rest) => (note(program), spawnSync(program, ...rest))
  children.ChildProcess.prototype.spawn = function (options) { note(options.file); return spawn.call(this, options) }
  require('node:module').syncBuiltinESMExports()`

t.test('only a doubt about a process is worth a program', async (t) => {
  const variables: NodeJS.ProcessEnv = {}
  const home = new CommandHome(variables)
  t.teardown(async () => {
    await home.run('stop', '--now', '--name', 'default')
    home.end()
  })
  const [spy, notes] = [join(home.folder, 'spy.cjs'), join(home.folder, 'programs')]
  writeFileSync(spy, SPY)
  const run = async (line: string) => {
    rmSync(notes, { force: true })
    const { code } = await home.run(...line.split(' '))
    return { code, programs: existsSync(notes) ? readFileSync(notes, 'utf8') : '' }
  }
  await home.run(...START)
  const other = OwnClaim.take(
    { ACTORLOG_HOME: home.folder },
    { name: 'slow', command: 'start', project: home.folder },
  )
  t.teardown(() => other?.release())
  variables['NODE_OPTIONS'] = `--require ${JSON.stringify(spy)}`
  for (const line of [
    'produce orders',
    'consume orders -e',
    'topic list --name default',
    'status',
    'env',
    'logs',
    'logs -f --timeout 500ms',
    'wait ready',
    'chaos list',
    'reset -y',
    `${START.join(' ')} --if-not-running`,
    'stop',
  ])
    t.same(await run(line), { code: 0, programs: '' }, line)
  t.same(await run('wait ready --name slow --timeout 500ms'), { code: 4, programs: '' })
  t.match(await run('status --name slow'), { code: 9, programs: /^(ps|.*powershell.exe)\n$/ })
})
