// Finds the code that blocks a worker thread.
import type { Blocker } from '../../api/view.ts'
import type { Endpoint } from '../../thread/endpoint.ts'
import { type Answers, runningOn } from '../../view/thread-reader.ts'
import { interrupt } from './interrupt.ts'

/** How long the inspector gets to reach the thread. */
const INTERRUPT_MS = 2000

/** `vitals` is undefined if the inspector cannot reach the thread. Shared memory may still name its handler. */
export async function readBlocked(
  main: Endpoint,
  worker: number,
): Promise<{ readonly blocker: Blocker; readonly vitals: Answers['vitals'] | undefined }> {
  const vitals = await interrupt(main.table.threadIdOf(worker), { part: 'vitals' }, INTERRUPT_MS)
  const running = runningOn(main, worker)
  return { blocker: vitals?.blocker ?? (running === undefined ? {} : { running }), vitals }
}
