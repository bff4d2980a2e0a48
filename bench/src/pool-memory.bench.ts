// The resident memory of a process with a pool of two threads, beside piscina. It runs on Node.js 20 and 26, whose
// young generations differ in size. Each round of each side is a new process.
//
//   node bench/src/pool-memory.bench.ts [--rounds 3]
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { arch } from 'node:process'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { bench, type Figure } from './bench.ts'
import { install } from './npm-cache.ts'
import type { PoolMemory } from './pool-memory-child.ts'
import { skip } from './skipped.ts'

const NODE = `node-linux-${arch}`
const NODES = { 'Node 20': `${NODE}@20.20.2`, 'Node 26': `${NODE}@26.15.1` }
const MOMENTS = ['started', 'tiny', 'bytes-1MiB'] as const
const CHILD = fileURLToPath(new URL('./pool-memory-child.ts', import.meta.url))
const RUN_MS_MAX = 120_000

const { values } = parseArgs({ options: { rounds: { type: 'string', default: '3' } } })
const figures: Record<string, Figure> = {}

function addSide(name: string, program: string, side: string): void {
  const options = { encoding: 'utf8', timeout: RUN_MS_MAX } as const
  let memory: PoolMemory
  for (const moment of MOMENTS) {
    const round = (): number => {
      if (moment === 'started') memory = JSON.parse(execFileSync(program, [CHILD, side], options))
      return memory[moment] / 1e6
    }
    figures[`${name} ${moment} ${side}`] = { unit: 'MB', round }
  }
}

for (const [name, nodePackage] of Object.entries(NODES)) {
  const installed = install([nodePackage], ['--ignore-scripts'])
  if (installed === undefined) {
    skip(name, `npm cannot install ${nodePackage}`)
    continue
  }
  for (const side of ['actorlog', 'piscina'])
    addSide(name, join(installed, 'node_modules', NODE, 'bin/node'), side)
}
await bench({
  name: 'pool-memory',
  figures,
  warmUpRounds: 0,
  rounds: Number(values.rounds),
  details: { packages: Object.values(NODES) },
})
