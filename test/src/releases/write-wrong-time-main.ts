// Has a built checkout of a release up to 0.9.0 write the topics that `wrong-time.test.ts` opens:
// `node test/src/releases/write-wrong-time-main.ts CHECKOUT test/releases/VERSION`.
import { mkdtempSync, rmSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { FOREVER } from './actor-definitions.ts'
import { writeArchive } from './archive.ts'
import { feed, hoursOf, PROCESSED } from './wrong-time-definitions.ts'

const [checkout, target] = process.argv.slice(2).map((path) => resolve(path))
if (checkout === undefined || target === undefined) throw new Error('usage: CHECKOUT FOLDER')
const { resolve: fileOf } = createRequire(join(checkout, 'packages/actorlog/package.json'))
const urlOf = (name: string): string => pathToFileURL(fileOf(name)).href
const release: typeof import('actorlog') = await import(urlOf('actorlog'))
const actors: typeof import('actorlog/actors') = await import(urlOf('actorlog/actors'))
const parent = mkdtempSync(join(tmpdir(), 'actorlog-release-'))
const options = { storage: 'durable', dir: join(parent, 'data'), port: 'auto', brokers: 1 } as const

{
  await using cluster = await release.Cluster.start(options)
  await using system = await actors.System.start({ workers: 0, cluster })
  for (const [name, hours] of Object.entries(PROCESSED)) {
    const topics = [name, `${name}-totals`]
    await cluster.admin.createTopics(
      topics.map((name) => ({ name, partitions: 1, config: FOREVER })),
    )
    await system.run(hoursOf(actors, name))
    await feed(cluster, name, hours)
  }
  await cluster.admin.deleteRecords([{ topic: 'trimmed', partition: 0, before: 3n }])
}
writeArchive(join(target, 'wrong-time.tar.gz'), parent, 'data')
rmSync(parent, { recursive: true })
