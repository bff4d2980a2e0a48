// Has a built checkout of a release write the topics that `workflows.test.ts` opens:
// `node test/src/releases/write-workflows-main.ts CHECKOUT test/releases/FOLDER`.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { eventually } from '@actorlog/assert/eventually'
import { writeArchive } from './archive.ts'
import { definitionsOf, VALUE } from './workflow-definitions.ts'

const WAIT_MS = 60_000

// A stored error would hold the paths of the checkout.
Error.stackTraceLimit = 0

const [checkout, target] = process.argv.slice(2).map((path) => resolve(path))
if (checkout === undefined || target === undefined) throw new Error('usage: CHECKOUT FOLDER')
const { resolve: fileOf } = createRequire(join(checkout, 'packages/actorlog/package.json'))
const urlOf = (name: string): string => pathToFileURL(fileOf(name)).href
const release: typeof import('actorlog') = await import(urlOf('actorlog'))
const actors: typeof import('actorlog/actors') = await import(urlOf('actorlog/actors'))
const calls: string[] = []
const { counter, flow } = definitionsOf(actors, true, calls)
const parent = mkdtempSync(join(tmpdir(), 'actorlog-release-'))

const cluster = await release.Cluster.start({
  brokers: 1,
  storage: 'durable',
  dir: join(parent, 'data'),
  port: 'auto',
})
const system = await actors.System.start({ workers: 0, cluster })
const [running] = await Promise.all([system.run(flow), system.run(counter)])
const of = (id: string) => system.workflow(flow, id)
for (const id of ['completed', 'failed', 'parent', 'raced', 'asking', 'sleeping', 'retrying'])
  await of(id).start('input')
const later = ['drawing', 'givenUp']
for (const id of later) await of(id).start('input')
await of('givenUp')
  .result()
  .catch(() => {})
await of('early').signal('go', VALUE)
const isReady = async (): Promise<boolean> => {
  const runs = await Promise.all(
    ['raced', 'child', 'sleeping', 'drawing'].map((id) => of(id).status()),
  )
  return runs.every(({ status }) => status === 'waiting') && calls.some((it) => !it.includes(' '))
}
await eventually(isReady, { what: 'the runs wait', timeoutMs: WAIT_MS })
await running.close()
await of('unread').start('input')
await system.close()
await cluster.close()

const key = calls.find((it) => !it.includes(' '))
writeFileSync(
  join(target, 'workflows.expected.json'),
  `${JSON.stringify({ key, later }, null, 2)}\n`,
)
writeArchive(join(target, 'workflows.tar.gz'), parent, 'data')
rmSync(parent, { recursive: true })
