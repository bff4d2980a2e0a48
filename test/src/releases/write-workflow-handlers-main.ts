// Has a built checkout of a release leave runs with handlers, and then finish them for the expected results:
// `node test/dist/releases/write-workflow-handlers-main.js CHECKOUT FOLDER [OTHER]`.
// With OTHER, that checkout's workflows finish them, which shows whether a release can take runs back.
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { beginShops, finishShops, shopOf } from './workflow-handler-definitions.ts'

// A stored error would hold the paths of the checkout.
Error.stackTraceLimit = 0

const [first, target, last = first] = process.argv.slice(2).map((path) => resolve(path))
if (!first || !target || !last) throw new Error('usage: CHECKOUT FOLDER [OTHER]')
const parent = mkdtempSync(join(tmpdir(), 'actorlog-release-'))

for (const [at, checkout] of [first, last].entries()) {
  const { resolve: fileOf } = createRequire(join(checkout, 'packages/actorlog/package.json'))
  const urlOf = (name: string): string => pathToFileURL(fileOf(name)).href
  const release: typeof import('actorlog') = await import(urlOf('actorlog'))
  const actors: typeof import('actorlog/actors') = await import(urlOf('actorlog/actors'))
  const options = { brokers: 1, storage: 'durable', port: 'auto' } as const
  const cluster = await release.Cluster.start({ ...options, dir: join(parent, 'data') })
  const system = await actors.System.start({ workers: 0, cluster })
  const shop = shopOf(actors.workflow, {})
  await system.run(shop)
  const results = at === 0 ? await beginShops(system, shop) : await finishShops(system, shop)
  await system.close()
  await cluster.close()
  const neutral = ['--sort=name', '--owner=0', '--group=0', '--numeric-owner', '--sparse']
  if (at === 0)
    execFileSync('tar', [...neutral, '-czf', join(target, 'handlers.tar.gz'), '-C', parent, 'data'])
  else
    writeFileSync(join(target, 'handlers.expected.json'), `${JSON.stringify(results, null, 2)}\n`)
}
rmSync(parent, { recursive: true })
