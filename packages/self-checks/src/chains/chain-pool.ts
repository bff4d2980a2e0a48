// Threads that judge chains, one at a time on each.
import { Piscina } from 'piscina'
import type { Edit } from '../mutants/mutant.ts'
import type { ChainTask, JudgedChain } from './judge-chain.ts'

/** With `edits`, the processors have a planted bug. */
export function chainPool(
  threads: number,
  edits: readonly Edit[] = [],
): Piscina<ChainTask, JudgedChain> {
  const filename = new URL('./chain-thread.ts', import.meta.url).href
  return new Piscina({ filename, minThreads: threads, maxThreads: threads, workerData: edits })
}
