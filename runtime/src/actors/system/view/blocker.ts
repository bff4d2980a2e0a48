// Finds the code that blocks a worker thread.
import type { Blocker } from '../../api/view.ts'
import type { Endpoint } from '../../thread/endpoint.ts'
import { type Answers, runningOn } from '../../view/thread-reader.ts'
import { interrupt, type Outcome } from './interrupt.ts'

/** How long the inspector gets to reach the thread. */
const INTERRUPT_MS = 2000

/**
 * Shared memory may name the handler of a thread that the inspector cannot reach. A thread that `isEnding` also hands
 * over the output that it has kept.
 */
export async function readBlocked(
  main: Endpoint,
  worker: number,
  isEnding = false,
): Promise<Outcome<Answers['vitals']> & { readonly blocker: Blocker }> {
  const threadId = main.table.threadIdOf(worker)
  const outcome = await interrupt(threadId, { part: 'vitals', isEnding }, INTERRUPT_MS)
  const running = runningOn(main, worker)
  return { ...outcome, blocker: outcome.answer?.blocker ?? (running ? { running } : {}) }
}
