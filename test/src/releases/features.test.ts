// A data directory of 0.1.0 gets the features of a new cluster by one command, and says so until then.
import { execFileSync, spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { Cluster } from 'actorlog'
import t from 'tap'
import { temporaryFolder } from '../scenarios/temporary-folder.ts'

t.setTimeout(180_000)

const DATA = fileURLToPath(new URL('../../releases/0.1.0/data.tar.gz', import.meta.url))
const CLI = fileURLToPath(new URL('../../../packages/actorlog/src/cli.ts', import.meta.url))

t.test('feature upgrade', async (t) => {
  const env = { ...process.env, ACTORLOG_HOME: '' }
  const actorlog = (...words: string[]) =>
    spawnSync(process.execPath, [CLI, ...words, '--timeout', '60s'], { env, encoding: 'utf8' })
  const home = temporaryFolder(t)
  env.ACTORLOG_HOME = home
  t.teardown(() => void actorlog('stop'))
  execFileSync('tar', ['-xzf', DATA, '-C', home])
  const start = () =>
    actorlog('start', '--brokers', '3', '--port', 'auto', '--dir', join(home, 'data'), '--detach')
  const consume = () =>
    actorlog(
      'consume',
      'trimmed',
      '-g',
      'new',
      '--group-protocol',
      'consumer',
      '-n',
      '1',
      '-f',
      '%v',
    )

  t.match(start(), {
    status: 0,
    stderr: /has not enabled .*group.version.*streams.version.*actorlog feature upgrade/,
  })
  t.match(actorlog('feature', 'upgrade', '--dry-run').stdout, /^group.version +0 +1$/m)
  t.match(consume(), { status: 1, stderr: /not enabled group.version 1.*actorlog feature upgrade/ })
  t.match(actorlog('feature', 'upgrade', 'group.version=2'), {
    status: 1,
    stderr: /only supports versions 0-1/,
  })
  t.match(actorlog('feature', 'upgrade', 'groups=1'), { status: 2, stderr: /unknown feature/ })
  t.match(actorlog('feature', 'upgrade'), { status: 0, stdout: /^metadata.version +25 +30$/m })
  t.match(consume(), { status: 0, stdout: 'line 6' })

  actorlog('stop')
  t.notMatch(start().stderr, 'feature upgrade')
  t.match(actorlog('feature', 'upgrade').stderr, 'nothing to upgrade\n')
  t.match(consume(), { status: 0, stdout: 'line 7' })
  const levels = actorlog('feature', 'list', '--json').stdout.trim().split('\n')
  await using fresh = await Cluster.start({ brokers: 1 })
  t.same(
    levels.map((line) => JSON.parse(line)),
    await fresh.admin.describeFeatures(),
  )
})
