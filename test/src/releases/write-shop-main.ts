// Has a built checkout of a release write the shop that `shop.test.ts` opens, and then finish the shop itself:
// `node test/src/releases/write-shop-main.ts CHECKOUT test/releases/VERSION`.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { FOREVER } from './actor-definitions.ts'
import { writeArchive } from './archive.ts'
import { LEFT_AT, order, orderTheRest, SHOP_TOPICS, shopOf, totalsOf } from './shop-definitions.ts'

const [checkout, target] = process.argv.slice(2).map((path) => resolve(path))
if (checkout === undefined || target === undefined) throw new Error('usage: CHECKOUT FOLDER')
const { resolve: fileOf } = createRequire(join(checkout, 'packages/actorlog/package.json'))
const urlOf = (name: string): string => pathToFileURL(fileOf(name)).href
const release: typeof import('actorlog') = await import(urlOf('actorlog'))
const actors: typeof import('actorlog/actors') = await import(urlOf('actorlog/actors'))
const shop = shopOf({ ...release, ...actors }, true, true)
const parent = mkdtempSync(join(tmpdir(), 'actorlog-release-'))
const options = { storage: 'durable', dir: join(parent, 'data'), port: 'auto', brokers: 1 } as const

{
  await using cluster = await release.Cluster.start(options)
  await cluster.admin.createTopics(
    SHOP_TOPICS.map((name) => ({ name, partitions: 2, config: FOREVER })),
  )
  await using system = await actors.System.start({ workers: 0, cluster })
  // Each processor is left with more unread records than the one before it, and the first with two orders' worth.
  let written = LEFT_AT - 2 * shop.length
  await order(cluster, 0, written)
  const jobs = await Promise.all(shop.map((definition) => system.run(definition)))
  while (jobs.length > 0) {
    for (const { name } of shop.slice(0, jobs.length))
      await cluster.until.lag(name === 'stock' ? 'entity.stock' : name, 0, { timeout: '60s' })
    await jobs.pop()?.close()
    await order(cluster, written, written + 2)
    written += 2
  }
}
mkdirSync(target, { recursive: true })
writeArchive(join(target, 'shop.tar.gz'), parent, 'data')
{
  await using cluster = await release.Cluster.start(options)
  await using system = await actors.System.start({ workers: 0, cluster })
  await Promise.all(shop.map((definition) => system.run(definition)))
  await orderTheRest(cluster)
  const totals = await totalsOf(cluster)
  writeFileSync(join(target, 'shop.expected.json'), `${JSON.stringify(totals, null, 2)}\n`)
}
rmSync(parent, { recursive: true })
