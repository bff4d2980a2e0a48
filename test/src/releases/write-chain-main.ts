// Has a built checkout of a release write the topics that `chains.test.ts` opens, and then finish the chain itself:
// `node test/src/releases/write-chain-main.ts CHECKOUT test/releases/VERSION`.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { FOREVER } from './actor-definitions.ts'
import { writeArchive } from './archive.ts'
import { CHAIN_TOPICS, chainOf, finish, sell } from './chain-definitions.ts'

/** Four hours of the first till, and two of the second. */
const TOTALS = 6

const [checkout, target] = process.argv.slice(2).map((path) => resolve(path))
if (checkout === undefined || target === undefined) throw new Error('usage: CHECKOUT FOLDER')
const { resolve: fileOf } = createRequire(join(checkout, 'packages/actorlog/package.json'))
const urlOf = (name: string): string => pathToFileURL(fileOf(name)).href
const release: typeof import('actorlog') = await import(urlOf('actorlog'))
const actors: typeof import('actorlog/actors') = await import(urlOf('actorlog/actors'))
const chain = chainOf({ ...release, ...actors })
const parent = mkdtempSync(join(tmpdir(), 'actorlog-release-'))
const options = { storage: 'durable', dir: join(parent, 'data'), port: 'auto', brokers: 1 } as const

{
  await using cluster = await release.Cluster.start(options)
  await cluster.admin.createTopics([
    ...CHAIN_TOPICS.map((name) => ({ name, partitions: 2, config: FOREVER })),
    { name: 'totals', partitions: 1, config: FOREVER },
  ])
  await using system = await actors.System.start({ workers: 0, cluster })
  const jobs = await Promise.all(chain.map((definition) => system.run(definition)))
  // Each processor is left with more unread records than the one before it. Partition 1 gets none.
  for (const [index, ids] of [[0, 1, 2, 3, 4], [5], [6]].entries()) {
    await sell(cluster, ids, [0])
    for (const { name } of chain.slice(0, chain.length - index)) await cluster.until.lag(name, 0)
    await jobs.pop()?.close()
  }
  await sell(cluster, [7], [0])
}
mkdirSync(target, { recursive: true })
writeArchive(join(target, 'chain.tar.gz'), parent, 'data')
{
  await using cluster = await release.Cluster.start(options)
  await using system = await actors.System.start({ workers: 0, cluster })
  await Promise.all(chain.map((definition) => system.run(definition)))
  const totals = await finish(cluster, 'totals', TOTALS)
  writeFileSync(join(target, 'chain.expected.json'), `${JSON.stringify(totals, null, 2)}\n`)
}
rmSync(parent, { recursive: true })
