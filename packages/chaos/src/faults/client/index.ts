// Faults of clients. Not here: U05 is T10, a client's clock; U09 is K15, plus workloads that speak old versions; U03
// and U06 concern code that users write.
import type { AnyFaultKind } from '../fault.ts'
import { crashClient } from './u01-crash-client.ts'
import { pauseClient } from './u02-pause-client.ts'
import { lateAnswers } from './u04-late-answers.ts'
import { slowCommits } from './u07-slow-commits.ts'
import { reconnectStorm } from './u08-reconnect-storm.ts'
import { lateRetry } from './u10-late-retry.ts'

/** All kinds of the family. */
export const clientFaults: readonly AnyFaultKind[] = [
  crashClient,
  pauseClient,
  lateAnswers,
  slowCommits,
  reconnectStorm,
  lateRetry,
]
