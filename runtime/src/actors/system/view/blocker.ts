// Finds the code that blocks a worker thread.
import type { Blocker } from '../../api/view.ts'
import type { Endpoint } from '../../thread/endpoint.ts'
import { type Answers, runningOn } from '../../view/thread-reader.ts'
import { interrupt, type Outcome } from './interrupt.ts'

/** How long the inspector gets to reach the thread. */
const INTERRUPT_MS = 2000

/** Shared memory may name the handler of a thread that the inspector cannot reach. */
export async function readBlocked(
  main: Endpoint,
  worker: number,
): Promise<Outcome<Answers['vitals']> & { readonly blocker: Blocker }> {
  const outcome = await interrupt(
    main.doors,
    main.table.threadIdOf(worker),
    { part: 'vitals' },
    INTERRUPT_MS,
  )
  const running = runningOn(main, worker)
  return { ...outcome, blocker: outcome.answer?.blocker ?? (running ? { running } : {}) }
}

/** Has a blocked thread send the output that it has kept. */
export async function saveOutput(main: Endpoint, worker: number): Promise<void> {
  await interrupt(main.doors, main.table.threadIdOf(worker), { part: 'output' }, INTERRUPT_MS)
}
