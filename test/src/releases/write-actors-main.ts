// Has a built checkout of a release write the journals, snapshots and changelog that `actors.test.ts` opens:
// `node test/src/releases/write-actors-main.ts CHECKOUT test/releases/VERSION`.
import { mkdtempSync, rmSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { clicksAt, definitionsOf, FOREVER, WRITTEN } from './actor-definitions.ts'
import { writeArchive } from './archive.ts'

const [checkout, target] = process.argv.slice(2).map((path) => resolve(path))
if (checkout === undefined || target === undefined) throw new Error('usage: CHECKOUT FOLDER')
const { resolve: fileOf } = createRequire(join(checkout, 'packages/actorlog/package.json'))
const urlOf = (name: string): string => pathToFileURL(fileOf(name)).href
const release: typeof import('actorlog') = await import(urlOf('actorlog'))
const actors: typeof import('actorlog/actors') = await import(urlOf('actorlog/actors'))
const definitions = definitionsOf({ ...release, ...actors })
const parent = mkdtempSync(join(tmpdir(), 'actorlog-release-'))

const cluster = await release.Cluster.start({ storage: 'durable', dir: join(parent, 'data') })
const system = await actors.System.start({ workers: 0, cluster })
for (const [name, id, values] of WRITTEN) {
  const ref = await system.spawn(definitions[name], id)
  for (const value of values) await ref.ask.add(value)
}
await cluster.admin.createTopics([
  { name: 'clicks', partitions: 2, config: FOREVER },
  { name: 'totals', partitions: 1, config: FOREVER },
])
await system.run(definitions.clicks)
// One window is closed and one is open.
for (const times of [
  [10, 20],
  [110, 120],
]) {
  await cluster.producer().sendAll('clicks', clicksAt(...times))
  await cluster.until.lag('clicks', 0)
}
await system.close()
await cluster.close()
writeArchive(join(target, 'actors.tar.gz'), parent, 'data')
rmSync(parent, { recursive: true })
