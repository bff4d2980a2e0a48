// The worker of a pool whose brokers have a planted bug: registers the hooks before it loads the code that they modify.
import type { PooledRun, RunRequest } from '@actorlog/simulator/pool'
import { workerData } from 'piscina'
import { mutants } from './index.ts'
import { plant } from './source-hooks.ts'

const mutant = mutants.find(({ id }) => id === workerData)
if (mutant === undefined) throw new Error(`there is no mutant '${workerData}'`)
const { id, edits } = mutant
const countMissing = plant(edits)

const { default: simulation } = await import('@actorlog/simulator/pool-thread')
const missing = countMissing()
if (missing > 0) throw new Error(`${id}: files of ${missing} edits were not loaded`)

/** Runs one plan. */
export default function run(request: RunRequest): Promise<PooledRun> {
  return simulation(request)
}
