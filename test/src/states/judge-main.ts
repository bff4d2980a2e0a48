// The commands of the judge of states. test/README.md shows them.
import { mkdirSync } from 'node:fs'
import { createRequire } from 'node:module'
import { resolve } from 'node:path'
import process from 'node:process'
import { pathToFileURL } from 'node:url'
import { parseArgs } from 'node:util'
import { judgeData, record, recordedIn } from './judge.ts'
import type { Release } from './run-program.ts'

const USAGE = `usage: record CHECKOUT FOLDER [--from SEED] [--seeds COUNT]
       judge CHECKOUT FOLDER`

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { from: { type: 'string', default: '1' }, seeds: { type: 'string', default: '120' } },
})
const [command, checkout, folder] = positionals
if (checkout === undefined || folder === undefined) throw new Error(USAGE)
const release = await releaseIn(checkout)
// Right programs may get warnings.
process.removeAllListeners('warning')

if (command === 'record') {
  const seeds = Array.from({ length: Number(values.seeds) }, (_, at) => Number(values.from) + at)
  mkdirSync(folder, { recursive: true })
  await record(release, seeds, resolve(folder))
  console.log(`${recordedIn(folder).right.length} stored programs are right`)
} else if (command === 'judge') {
  const { unchanged, refused, findings } = await judgeData(release, folder)
  for (const finding of findings) console.log(finding)
  console.log(`${unchanged} go on unchanged, ${refused} are refused: ${findings.length} findings`)
  process.exitCode = findings.length > 0 ? 1 : 0
} else throw new Error(USAGE)

async function releaseIn(path: string): Promise<Release> {
  const require = createRequire(resolve(path, 'packages/actorlog/package.json'))
  const urlOf = (name: string): string => pathToFileURL(require.resolve(name)).href
  return { ...(await import(urlOf('actorlog'))), ...(await import(urlOf('actorlog/actors'))) }
}
