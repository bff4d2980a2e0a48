// A shutdown whose last sync fails.

import { mkdirSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { CommandHome, WITH_SIGNALS } from '../testing/command-line.ts'

t.setTimeout(300_000)

async function withFailingSync(t: Test) {
  const records = join(t.testdir({ records: 'one\n' }), 'records')
  const home = new CommandHome()
  t.teardown(async () => {
    await home.run('stop', '--now')
    home.end()
  })
  const started = home.start('start', '-n', '1', '-p', 'auto', '--topic', 'orders:1', '--json')
  await started.shows('"event":"ready"')
  t.match(await home.run('produce', 'orders', '--file', records), { code: 0 })
  const paths = readdirSync(home.folder, { recursive: true, encoding: 'utf8' })
  // A sync begins with its marker, which cannot be written where a folder is.
  mkdirSync(join(home.folder, paths.find((it) => it.endsWith('orders-0')) ?? '', '.sync-begun'))
  return { home, started }
}

const TOLD = { code: 1, stderr: /the shutdown was not clean.*broker 1: .*orders-0: E[A-Z]+/ }

for (const command of ['stop', 'restart'])
  t.test(`${command} and start exit with 1, and name the log and the error`, async (t) => {
    const { home, started } = await withFailingSync(t)
    if (!t.match(await home.run(command), TOLD)) return
    const { code, stdout, stderr } = await started.finished
    t.match({ code, stderr: stdout + stderr }, TOLD)
    t.match(await home.run('stop', '--if-running'), { code: 0 })
  })

t.test('a process that dies while it closes its logs is no clean stop', WITH_SIGNALS, async (t) => {
  // The process kills itself as soon as its supervisor knows of the shutdown.
  const folder = t.testdir({
    'die.cjs': `const { send } = process
      if (send) process.send = (message, done) => send.call(process, message, () =>
        message.type === 'stopping' ? process.kill(process.pid, 'SIGKILL') : done())`,
  })
  const home = new CommandHome({ NODE_OPTIONS: `-r ${JSON.stringify(join(folder, 'die.cjs'))}` })
  t.teardown(() => home.end())
  const started = home.start('start', '-n', '1', '-p', 'auto', '--json')
  await started.shows('"event":"ready"')
  t.match(await home.run('stop'), { code: 1, stderr: /not clean.*died \(SIGKILL\)/ })
  t.equal((await started.finished).code, 1)
})
