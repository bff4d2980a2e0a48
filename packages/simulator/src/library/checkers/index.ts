// The checkers of the library: one file each.
import type { LibraryChecker } from '../library-workload.ts'
import { hangingReports } from './c78-hanging-reports.ts'
import { soughtRecords } from './c79-sought-records.ts'
import { sendOutcome } from './c80-send-outcome.ts'
import { transactionOutcome } from './c81-transaction-outcome.ts'
import { silentSkip } from './c82-silent-skip.ts'
import { commitOutcome } from './c83-commit-outcome.ts'
import { acknowledgementOutcome } from './c84-acknowledgement-outcome.ts'
import { durableState } from './c85-durable-state.ts'
import { processorOutput } from './c86-processor-output.ts'
import { ownErrors } from './c87-own-errors.ts'
import { entityMoney } from './c88-entity-money.ts'
import { entityCalls } from './c89-entity-calls.ts'
import { entityEffects } from './c90-entity-effects.ts'
import { entityTimers } from './c91-entity-timers.ts'
import { entityReplies } from './c92-entity-replies.ts'
import { entityRollback } from './c93-entity-rollback.ts'
import { deadLetters } from './c94-dead-letters.ts'
import { downtime } from './c95-downtime.ts'
import { cleanStop } from './c96-clean-stop.ts'
import { otherKeys } from './c97-other-keys.ts'
import { workflowRuns } from './c98-workflow-runs.ts'
import { workflowReleases } from './c99-workflow-releases.ts'
import { failingTells } from './c100-failing-tells.ts'

/** Every checker, by id. */
export const libraryCheckers: readonly LibraryChecker[] = [
  hangingReports,
  soughtRecords,
  sendOutcome,
  transactionOutcome,
  silentSkip,
  commitOutcome,
  acknowledgementOutcome,
  durableState,
  processorOutput,
  ownErrors,
  entityMoney,
  entityCalls,
  entityEffects,
  entityTimers,
  entityReplies,
  entityRollback,
  deadLetters,
  downtime,
  cleanStop,
  otherKeys,
  workflowRuns,
  workflowReleases,
  failingTells,
]
