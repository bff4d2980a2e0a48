// Has a built checkout of a release leave runs after a race, and then finish them for the expected results:
// `node test/src/releases/write-workflow-races-main.ts CHECKOUT test/releases/FOLDER`.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { eventually } from '@actorlog/assert/eventually'
import { writeArchive } from './archive.ts'
import { RACES, racesOf } from './workflow-race-definitions.ts'

const WAIT_MS = 60_000

const [checkout, target] = process.argv.slice(2).map((path) => resolve(path))
if (checkout === undefined || target === undefined) throw new Error('usage: CHECKOUT FOLDER')
const { resolve: fileOf } = createRequire(join(checkout, 'packages/actorlog/package.json'))
const urlOf = (name: string): string => pathToFileURL(fileOf(name)).href
const release: typeof import('actorlog') = await import(urlOf('actorlog'))
const actors: typeof import('actorlog/actors') = await import(urlOf('actorlog/actors'))
const races = racesOf(actors.workflow)
const parent = mkdtempSync(join(tmpdir(), 'actorlog-release-'))
const results: Record<string, unknown> = {}

for (const isFirst of [true, false]) {
  const options = { brokers: 1, storage: 'durable', port: 'auto' } as const
  const cluster = await release.Cluster.start({ ...options, dir: join(parent, 'data') })
  const system = await actors.System.start({ workers: 0, cluster })
  await system.run(races)
  for (const id of RACES) {
    const run = system.workflow(races, id)
    const waits = async (): Promise<boolean> => {
      const { status, waitingFor } = await run.status()
      return status === 'waiting' && waitingFor.every(({ type }) => type === 'receive')
    }
    if (isFirst) await run.start()
    for (const item of isFirst ? ['tea', 'milk'] : ['rum']) {
      await eventually(waits, { what: `${id} waits`, timeoutMs: WAIT_MS })
      await run.signal('add', item)
    }
    await eventually(waits, { what: `${id} waits`, timeoutMs: WAIT_MS })
    if (isFirst) continue
    await run.signal('end', 'done')
    results[id] = await run.result()
  }
  await system.close()
  await cluster.close()
  if (isFirst) writeArchive(join(target, 'races.tar.gz'), parent, 'data')
}
writeFileSync(join(target, 'races.expected.json'), `${JSON.stringify(results, null, 2)}\n`)
rmSync(parent, { recursive: true })
