// The resident and private memory of a process with a pool of two threads, beside piscina. Each round of each side is a
// new process.
//
//   node bench/dist/pool-memory.bench.js [--rounds 3]
import { execFileSync } from 'node:child_process'
import { execPath } from 'node:process'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { bench, type Figure } from './bench.ts'
import type { PoolMemory } from './pool-memory-child.ts'

const MOMENTS = ['started', 'private', 'tiny', 'bytes-1MiB'] as const
const CHILD = fileURLToPath(new URL('./pool-memory-child.js', import.meta.url))
const RUN_MS_MAX = 120_000

const { values } = parseArgs({ options: { rounds: { type: 'string', default: '3' } } })
const figures: Record<string, Figure> = {}

function addSide(side: string): void {
  const options = { encoding: 'utf8', timeout: RUN_MS_MAX } as const
  let memory: PoolMemory
  for (const moment of MOMENTS) {
    const round = (): number => {
      if (moment === 'started') memory = JSON.parse(execFileSync(execPath, [CHILD, side], options))
      return memory[moment] / 1e6
    }
    figures[`${moment} ${side}`] = { unit: 'MB', round }
  }
}

for (const side of ['actorlog', 'piscina']) addSide(side)
await bench({
  name: 'pool-memory',
  figures,
  warmUpRounds: 0,
  rounds: Number(values.rounds),
})
