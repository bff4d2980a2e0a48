// The client ids with which a cluster talks to itself. They are no clients of a test.
import type { HistoryOptions } from '@actorlog/broker'

/** Creates the topics of the flags and the file, resets the cluster, and serves its schema registry. */
export const EXEC_CLIENT_ID = 'actorlog-exec'

/** Resets the cluster of `start`. */
export const RESET_CLIENT_ID = 'actorlog-reset'

/** The library's `actorlog` and the commands' `actorlog-cli` are not among them, since tests use both. */
export const OWN_CLIENT_IDS: readonly string[] = [
  EXEC_CLIENT_ID,
  RESET_CLIENT_ID,
  'actorlog-chaos',
  'actorlog-console',
  'actorlog-http',
  'actorlog-metrics',
  'actorlog-schema-registry',
  'actorlog-schema-registry-caller',
]

export const OWN_HISTORY: HistoryOptions = { ignoredClients: OWN_CLIENT_IDS }

/** The option `history` of a cluster whose whole run has counts and facts. */
export const RUN_HISTORY: HistoryOptions = { ...OWN_HISTORY, hasRunTotals: true }
