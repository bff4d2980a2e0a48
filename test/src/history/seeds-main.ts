// Judges the history in many seeds: `seeds-main.js [--count 100] [--from SEED]`. `--show` adds the details.
import { randomInt } from 'node:crypto'
import process from 'node:process'
import { parseArgs } from 'node:util'
import { range } from './account.ts'
import { faultsOf, runSeed } from './run-seed.ts'

const { values } = parseArgs({
  options: { count: { type: 'string' }, from: { type: 'string' }, show: { type: 'boolean' } },
})
const count = Number(values.count ?? 100)
const from = Number(values.from ?? randomInt(2 ** 30))
if (!Number.isInteger(from) || !Number.isInteger(count) || count < 1)
  throw new Error('--from and --count take whole numbers')

const print = (line: string): void => void process.stdout.write(`${line}\n`)

async function judge(seed: number): Promise<string[]> {
  const run = await runSeed(seed)
  print(`seed ${seed}: ${run.events.length} events, ${JSON.stringify(run.plan)}`)
  if (values.show)
    for (const it of [...run.events, ...run.account.entries]) print(JSON.stringify(it))
  return faultsOf(run)
}

let failed = 0
for (const seed of range(from, from + count - 1)) {
  const faults = await judge(seed).catch((error) => [`the run has failed: ${error}`])
  for (const fault of faults) print(`  ${seed} ${fault}`)
  if (faults.length > 0) failed += 1
}
print(`from seed ${from}: ${count - failed} passed, ${failed} failed`)
process.exitCode = failed > 0 ? 1 : 0
