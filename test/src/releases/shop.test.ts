// A chain with a table, a join and windows that a release has left in the middle ends as it would have there.
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Cluster, codec, topic } from 'actorlog'
import { entity, processor, System } from 'actorlog/actors'
import t from 'tap'
import { temporaryFolder } from '../scenarios/temporary-folder.ts'
import { releaseFile, releasesWith } from './release-files.ts'
import { orderTheRest, shopOf, totalsOf } from './shop-definitions.ts'

t.setTimeout(300_000)

// Release 0.5.0 had no `filledBy`, so its shop has stored guesses, and is continued with the declarations added.
for (const release of releasesWith('shop.tar.gz'))
  t.test(`the shop of ${release}`, async (t) => {
    const expected = JSON.parse(readFileSync(releaseFile(release, 'shop.expected.json'), 'utf8'))
    const parent = temporaryFolder(t)
    execFileSync('tar', ['-xzf', releaseFile(release, 'shop.tar.gz'), '-C', parent])
    await using cluster = await Cluster.start({
      port: 'auto',
      storage: 'durable',
      dir: join(parent, 'data'),
      config: { 'offsets.retention.minutes': 50_000_000 },
    })
    await using system = await System.start({ workers: 0, cluster })
    const failures: unknown[] = []
    system.watch((event) => event.type === 'actorFailed' && failures.push(event))
    const hasEntity = !['0.5.0', '0.6.0'].includes(release)
    // The later stages come first, and so have to wait for the earlier ones.
    for (const definition of shopOf({ processor, entity, codec, topic }, true, hasEntity).reverse())
      await system.run(definition)
    await orderTheRest(cluster)
    t.same(await totalsOf(cluster), expected)
    t.same(failures, [])
  })
