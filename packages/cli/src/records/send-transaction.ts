// Sends the records of `produce --transactional-id` as one transaction: all of the input is committed, or none of it.

import { ActorlogError, type Producer } from '@actorlog/client'
import type { Cutoff } from '../cutoff.ts'
import { withReason } from '../output/error-report.ts'
import { type Sending, sendRecords } from './send-records.ts'

const ABORTED = 'the transaction is aborted'

/** Resolves once the transaction is committed. Only the end of the input commits; Ctrl-C aborts. */
export async function sendTransaction(
  producer: Producer,
  sending: Sending,
  cutoff: Cutoff,
  timeout: number,
): Promise<void> {
  const transaction = await producer.transaction({ timeout })
  try {
    await sendRecords(transaction, { ...sending, isInputIdle: () => false }, cutoff)
  } catch (error) {
    throw withReason(error, await transaction.abort({ timeout }).then(() => ABORTED, notAborted))
  }
  try {
    await transaction.commit({ timeout })
  } catch (error) {
    const isRefused = error instanceof ActorlogError && error.outcome === 'aborted'
    throw withReason(error, isRefused ? ABORTED : 'the transaction may or may not be committed')
  }
}

/** Until the coordinator aborts, readers of committed records cannot get past the transaction. */
function notAborted(error: unknown): string {
  const why = error instanceof Error ? error.message : String(error)
  return `the transaction is not committed, but its abort failed (${why}); it stays open until --transaction-timeout`
}
