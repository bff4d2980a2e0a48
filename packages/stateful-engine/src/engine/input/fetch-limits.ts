// Keeps the fetches of a thread from delaying the heartbeats and commits of its programs, and says when they lag.
import type { Client } from '@actorlog/client'
import { seconds } from '@actorlog/io-interfaces/wording'
import { isFirst, warn } from '../../cluster/thread-client.ts'
import { TRANSACTION_TIMEOUT_MS } from '../../cluster/transactions.ts'
import type { Program } from '../program/program.ts'

/** Applies to all that the client reads from now on: inputs, changelogs and tables. */
export function limitFetches(client: Client, program: Program, roundTripMs: number): void {
  const { sessionTimeoutMs, transactionTimeoutMs = TRANSACTION_TIMEOUT_MS, owner } = program
  client.limitFetches({
    timeoutMs: Math.min(sessionTimeoutMs, transactionTimeoutMs),
    roundTripMs,
    report({ heldMs, bytes, tookMs }) {
      if (!isFirst(client, 'slow fetches')) return
      warn(
        `A thread of ${owner} has waited for its input for ${seconds(heldMs)}: a fetch takes ${seconds(tookMs)} for ${Math.round(bytes / 1024)} KiB. Look for a link with little bandwidth, or a slow broker. Heartbeats and commits wait behind each fetch, which has at least one batch. If a fetch takes seconds, lower the producers' 'batchBytes', or raise 'sessionTimeout' and 'transactionTimeout'.`,
      )
    },
  })
}
