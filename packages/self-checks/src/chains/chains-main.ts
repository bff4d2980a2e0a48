// The judge of chains: generated chains of processors against their model, in virtual time.
import { randomInt } from 'node:crypto'
import { availableParallelism } from 'node:os'
import { parseArgs } from 'node:util'
import { chainPool } from './chain-pool.ts'
import { drawChain } from './draw-chain.ts'
import type { JudgedChain } from './judge-chain.ts'

const USAGE = `npm run chains -- [--count N] [--from SEED] [--jobs N]
  prints a line for each chain
npm run chains -- --show SEED
  prints one chain, its events, and its differences from the model
With both, --undeclared leaves out every filledBy, and a chain must then fail with the line to add.`

const [text, flag] = [{ type: 'string' }, { type: 'boolean' }] as const
const { values } = parseArgs({
  options: { count: text, from: text, jobs: text, show: text, undeclared: flag, help: flag },
})
const isShown = values.show !== undefined
const isDeclared = values.undeclared !== true
const first = Number(values.show ?? values.from ?? randomInt(1_000_000_000))
const count = Number(values.count ?? (isShown ? 1 : 300))
const jobs = Math.min(count, Number(values.jobs ?? availableParallelism()))
const isValid = [first, count, jobs].every(Number.isInteger) && first >= 0 && jobs > 0

if (values.help || !isValid) {
  console.log(USAGE)
  process.exitCode = values.help ? 0 : 2
} else {
  const pool = chainPool(jobs)
  const verdicts: JudgedChain['verdict'][] = []
  let next = first
  // The queue of the pool does not keep the order of its tasks.
  const work = async (): Promise<void> => {
    while (next < first + count) {
      const { verdict, line, details } = await pool.run({ chain: drawChain(next++), isDeclared })
      console.log([...(isShown ? details : []), line].join('\n'))
      verdicts.push(verdict)
    }
  }
  await Promise.all(Array.from({ length: jobs }, work))
  await pool.destroy()
  const countOf = (verdict: string): number => verdicts.filter((it) => it === verdict).length
  const { user, system } = process.cpuUsage()
  const cost = `${Math.round(process.uptime())} s, ${Math.round((user + system) / 1e6)} s of CPU`
  console.log(
    `${count} chains from ${first}: ${countOf('equal')} equal, ${countOf('failed')} failed; ${cost}`,
  )
  process.exitCode = countOf('failed') > 0 ? 1 : 0
}
