// `stop` where the usual request does not arrive, and where the pids say nothing.

import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { isProcessAlive } from '@actorlog/io-node'
import t, { containing, type Test } from 'tap'
import { CommandHome, WITH_SIGNALS } from '../testing/command-line.ts'

t.setTimeout(300_000)

const START = ['start', '--memory', '-n', '1', '-p', 'auto', '--json']
const ON_LINUX = { skip: process.platform !== 'linux' && 'only Linux has pid namespaces' }

async function running(t: Test) {
  const home = new CommandHome()
  const started = home.start(...START)
  t.teardown(async () => {
    await home.run('stop', '--now')
    started.child.kill('SIGKILL')
    home.end()
  })
  await started.shows('"event":"ready"')
  const run = join(home.folder, 'run')
  const path = join(run, 'default.claim', readdirSync(join(run, 'default.claim'))[0] ?? '')
  return { home, started, run, path, claim: JSON.parse(readFileSync(path, 'utf8')) }
}

for (const flags of [[], ['--now']]) {
  t.test(`stop ${flags} needs to write no file`, WITH_SIGNALS, async (t) => {
    const { home, started, run, claim } = await running(t)
    // Unlike a folder's mode, a link into nothing also keeps root from writing.
    for (const end of ['stop', 'stop-now'])
      symlinkSync(join(run, 'no/such/folder'), join(run, `.${claim.id}.${end}`))
    const { code, stdout } = await home.run('stop', '--json', ...flags)
    t.same([code, JSON.parse(stdout).stopped], [0, true])
    t.equal(isProcessAlive(claim.brokers.pid), false)
    t.equal((await started.finished).code, 0)
  })
}

t.test('stop ends a cluster whose supervisor is paused', WITH_SIGNALS, async (t) => {
  const { home, started } = await running(t)
  started.child.kill('SIGSTOP')
  t.match(await home.run('stop', '--json'), { code: 0, stdout: containing('"killed":[]') })
  t.equal((await started.finished).code, 0)
  t.equal((await home.run('status', '--all', '--json')).stdout, '[]\n')
})

t.test('stop --now ends a command of exec that ignores SIGTERM', WITH_SIGNALS, async (t) => {
  const home = new CommandHome()
  t.teardown(() => home.end())
  const script = `process.on('SIGTERM', () => {}); console.log(process.pid, 'began'); setInterval(() => {}, 1000)`
  const exec = home.start('exec', '-n', '1', '--name', 'e', '--', process.execPath, '-e', script)
  await exec.shows('began')
  const stderr = /\(pids \d+, \d+\) has not ended/
  t.match(await home.run('stop', '--name', 'e', '--timeout', '300ms'), { code: 3, stderr })
  const { killed } = JSON.parse((await home.run('stop', '--now', '--name', 'e', '--json')).stdout)
  const pid = Number.parseInt((await exec.finished).stdout, 10)
  t.equal(killed[0], pid)
  t.equal(isProcessAlive(pid), false)
})

t.test(
  'a cluster of another pid namespace counts for as long as it answers',
  ON_LINUX,
  async (t) => {
    const { home, started, path, claim } = await running(t)
    const unseen = (mark: object) => ({ ...mark, birth: 'another process' })
    const marks = { owner: unseen(claim.owner), brokers: unseen(claim.brokers) }
    const foreign = JSON.stringify({ ...claim, ...marks, pidNamespace: 'pid:[1]' })
    writeFileSync(path, foreign)
    t.match(await home.run(...START, '-d'), { code: 8 })
    t.match(await home.run('stop', '--if-running', '--json'), { code: 0, stdout: /"stopped":true/ })
    t.equal((await started.finished).code, 0)
    mkdirSync(dirname(path))
    writeFileSync(path, foreign)
    t.match(await home.run('stop', '--if-running'), { code: 0, stderr: /may still run there/ })
    t.match(await home.run(...START, '-d'), { code: 0 }, 'as in a container that was restarted')
  },
)
