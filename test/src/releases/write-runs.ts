// What the programs share that have a release leave runs of a workflow. Their arguments are CHECKOUT FOLDER [OTHER].
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { System, workflow } from 'actorlog/actors'
import { writeArchive } from './archive.ts'

/** A system of one release, on a cluster of that release. */
export interface Release {
  readonly system: System
  readonly workflow: typeof workflow
  readonly checkout: string
  readonly bootstrap: string
}

/** Writes `NAME.tar.gz` after `begin`, and the result of `finish` to `NAME.expected.json`. */
export async function writeRuns(
  name: string,
  parts: Record<'begin' | 'finish', (release: Release) => Promise<unknown>>,
): Promise<void> {
  // A stored error would hold the paths of the checkout.
  Error.stackTraceLimit = 0
  const [first, target, last = first] = process.argv.slice(2).map((path) => resolve(path))
  if (!first || !target || !last) throw new Error('usage: CHECKOUT FOLDER [OTHER]')
  const parent = mkdtempSync(join(tmpdir(), 'actorlog-release-'))
  const run = async (checkout: string, part: keyof typeof parts): Promise<unknown> => {
    const { resolve: fileOf } = createRequire(join(checkout, 'packages/actorlog/package.json'))
    const urlOf = (its: string): string => pathToFileURL(fileOf(its)).href
    const release: typeof import('actorlog') = await import(urlOf('actorlog'))
    const actors: typeof import('actorlog/actors') = await import(urlOf('actorlog/actors'))
    const options = { brokers: 1, storage: 'durable', port: 'auto' } as const
    await using cluster = await release.Cluster.start({ ...options, dir: join(parent, 'data') })
    await using system = await actors.System.start({ workers: 0, cluster })
    const bootstrap = cluster.bootstrapServers
    return await parts[part]({ system, workflow: actors.workflow, checkout, bootstrap })
  }
  await run(first, 'begin')
  writeArchive(join(target, `${name}.tar.gz`), parent, 'data')
  const results = JSON.stringify(await run(last, 'finish'), null, 2)
  writeFileSync(join(target, `${name}.expected.json`), `${results}\n`)
  rmSync(parent, { recursive: true })
}
