// A worker that judges chains. With edits, the processors have a planted bug: the hooks come before the code is loaded.
import { register } from 'node:module'
import { workerData } from 'piscina'
import type { Edit } from '../mutants/mutant.ts'
import type { SourceHooksOptions } from '../mutants/source-hooks.ts'
import type { ChainTask, JudgedChain } from './judge-chain.ts'

const edits: readonly Edit[] = workerData ?? []
const made = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT))
const data: SourceHooksOptions = { edits, made }
if (edits.length > 0) register('../mutants/source-hooks.ts', import.meta.url, { data })

const { judgeChain } = await import('./judge-chain.ts')

export default async function run(task: ChainTask): Promise<JudgedChain> {
  const judged = await judgeChain(task)
  // The code of processors is loaded when the first one is defined.
  const missing = edits.length - Atomics.load(made, 0)
  if (missing > 0) throw new Error(`the files of ${missing} edits were not loaded`)
  return judged
}
