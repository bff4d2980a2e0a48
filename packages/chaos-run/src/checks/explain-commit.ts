// The remedy for a commit that has passed unfinished records together with those of other partitions.

import type { ApplicationEvidence } from '../facts/evidence.ts'
import type { Disturbance } from '../facts/exposure.ts'
import type { Acknowledgement, Commit } from '../tap/reads.ts'

/** A commit of the application's own does not stop those of its client, and no request tells the two apart. */
export const WITHOUT_AUTO_COMMIT = 'with automatic commits off (enable.auto.commit=false)'

/**
 * Undefined unless the process was killed after a commit of several partitions. No request shows whether one of them
 * was finished by then, so the remedy covers both.
 */
export function partitionsRemedy(
  { history }: ApplicationEvidence,
  commit: Commit | Acknowledgement | undefined,
  { event }: Disturbance,
  usual: string | undefined,
): string | undefined {
  const { length } = history.reads.filter(({ commits }) =>
    commits.some(({ request }) => request === commit?.request),
  )
  return event.type === 'crashed' && length > 1
    ? `${usual}; this commit had ${length} partitions, and a commit without offsets covers the whole poll: commit only the offsets of the finished partition`
    : undefined
}
