// A stream time that release 0.9.0 has stored far ahead of the clock makes no record late, and no window closes twice.
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { Cluster } from 'actorlog'
import { processor, System } from 'actorlog/actors'
import t from 'tap'
import { temporaryFolder } from '../scenarios/temporary-folder.ts'
import { warningsOf } from '../stateful/fixtures/chain-parts.ts'
import { totalsIn } from './chain-definitions.ts'
import { releaseFile } from './release-files.ts'
import { feed, hoursOf } from './wrong-time-definitions.ts'

t.setTimeout(120_000)

/** The totals include those of the release. */
const CASES = {
  whole: { totals: ['0', '1 1.5', '2.5', '3'], late: ['0.5', '1.9'] },
  first: { totals: ['0.5', '1.9', '2.5', '3'], late: [] },
  twice: { totals: ['0', '1.9', '2.5', '3', '700000'], late: ['0.5', '700000'] },
  trimmed: { totals: ['0', '1 1.5', '3'], late: ['0.5', '1.9', '2.5'] },
}

t.test('the wrong stream times of 0.9.0', async (t) => {
  const parent = temporaryFolder(t)
  execFileSync('tar', ['-xzf', releaseFile('0.9.0', 'wrong-time.tar.gz'), '-C', parent])
  const warnings = warningsOf(t)
  await using cluster = await Cluster.start({
    port: 'auto',
    storage: 'durable',
    dir: join(parent, 'data'),
    config: { 'offsets.retention.minutes': 50_000_000 },
  })
  await using system = await System.start({ workers: 0, cluster })
  for (const [name, { totals, late }] of Object.entries(CASES)) {
    for (const hours of [
      [0.5, 1.9],
      [2.5, 700_000, 3, 4],
    ]) {
      const job = await system.run(hoursOf({ processor }, name))
      await feed(cluster, name, hours)
      await job.close()
    }
    t.same(await totalsIn(cluster, `${name}-totals`, totals.length), totals, name)
    if (late.length > 0) t.same(await totalsIn(cluster, `${name}-dead-letters`, late.length), late)
  }
  t.equal(warnings.filter((it) => it.includes('had stored the event time')).length, 4, 'once each')
})
