// A worker that judges chains. With edits, the processors have a planted bug: the hooks come before the code is loaded.
import { workerData } from 'piscina'
import type { Edit } from '../mutants/mutant.ts'
import { plant } from '../mutants/source-hooks.ts'
import type { ChainTask, JudgedChain } from './judge-chain.ts'

const edits: readonly Edit[] = workerData ?? []
const countMissing = plant(edits)

const { judgeChain } = await import('./judge-chain.ts')

export default async function run(task: ChainTask): Promise<JudgedChain> {
  const judged = await judgeChain(task)
  // The code of processors is loaded when the first one is defined.
  const missing = countMissing()
  if (missing > 0) throw new Error(`the files of ${missing} edits were not loaded`)
  return judged
}
