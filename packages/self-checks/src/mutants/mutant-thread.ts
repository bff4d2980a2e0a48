// The worker of a pool whose brokers have a planted bug: registers the hooks before it loads the code that they modify.
import { register } from 'node:module'
import type { PooledRun, RunRequest } from '@actorlog/simulator/pool/pooled-run'
import { workerData } from 'piscina'
import { mutants } from './index.ts'
import type { SourceHooksOptions } from './source-hooks.ts'

const mutant = mutants.find(({ id }) => id === workerData)
if (mutant === undefined) throw new Error(`there is no mutant '${workerData}'`)
const { id, edits } = mutant
const made = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT))
const data: SourceHooksOptions = { edits, made }
register('./source-hooks.ts', import.meta.url, { data })

const { default: simulation } = await import('@actorlog/simulator/pool/simulation-thread')
const missing = edits.length - Atomics.load(made, 0)
if (missing > 0) throw new Error(`${id}: files of ${missing} edits were not loaded`)

/** Runs one plan. */
export default function run(request: RunRequest): Promise<PooledRun> {
  return simulation(request)
}
