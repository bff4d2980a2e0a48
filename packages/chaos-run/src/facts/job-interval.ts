// How long a run waits for a job on a timer, and which `--job-interval` it advises if that may have been too short.

import type { Plan } from '@actorlog/chaos/plan'
import { JOB_INTERVAL_MS } from '@actorlog/chaos/plan'
import type { ApplicationEvidence } from './evidence.ts'

/** A timer may be late, and its job takes time. */
const MARGIN = 1.2
/** The least interval that is advised for output which has not come at all. */
const SLOW_WRITER_MS = 120_000

/** For output that the run without faults has not seen. That run waits for the declared job. */
export function slowWriterHint(
  { jobInterval = 0 }: Pick<Plan, 'jobInterval'>,
  start = 'if it writes only after a long batch or by a timer,',
): string {
  const ms = Math.min(JOB_INTERVAL_MS.max, Math.max(SLOW_WRITER_MS, 2 * jobInterval))
  return ms > jobInterval
    ? `${start} add: --job-interval ${Math.ceil(ms / 1_000)}s`
    : `${start} make it write more often`
}

/** For a run that has this sign of a worker which is still at its jobs. */
export function whyUnfinished(sign: string, plan: Pick<Plan, 'jobInterval'>): [string, string] {
  return [`work is unfinished: ${sign}`, `  ${slowWriterHint(plan, 'to wait for each job,')}`]
}

/** The time within which the declared job has had a turn; 0 if none is declared. */
export function jobWaitMs({ jobInterval = 0 }: Plan): number {
  return MARGIN * jobInterval
}

/** A timer that has fired is no longer than the longest life of a process. One that has not is longer, by `factor`. */
export function jobAdvice(wholes: readonly ApplicationEvidence[], factor = 1): string {
  const { usual, max } = JOB_INTERVAL_MS
  const givenMs = Math.max(usual, wholes[0]?.plan.jobInterval ?? 0)
  const start = 'if a job on a timer writes there,'
  if (givenMs >= max) return `${start} make it run more often`
  const lives = wholes.flatMap(({ history, endMs }) =>
    history.events
      .filter(({ type }) => type === 'started')
      .map(({ atMs }, at, starts) => (starts[at + 1]?.atMs ?? endMs) - atMs),
  )
  const ms = Math.min(max, Math.max(2 * givenMs, factor * Math.max(...lives)))
  return `${start} give its interval, as in --job-interval ${10 * Math.ceil(ms / 10_000)}s`
}
