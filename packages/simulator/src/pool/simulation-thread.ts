// The code of a worker: runs one simulation after another, from a plan to a verdict.
import { setImmediate } from 'node:timers/promises'
import { simulate } from '../run/simulate.ts'
import type { TimelineEntry } from '../run/verdict.ts'
import type { PooledRun, RunRequest } from './pooled-run.ts'

/** More than anyone reads, and all of it has to be copied. */
const TIMELINE_MAX = 20_000

// The default of 10 calls often ends inside a codec, before the client or actor that called it.
Error.stackTraceLimit = 16

/** Runs one plan. */
export default async function run({
  plan,
  keepsTimeline,
  endsAtMs,
}: RunRequest): Promise<PooledRun> {
  const timeline: TimelineEntry[] = []
  const told = (entry: TimelineEntry): void => {
    if (timeline.length < TIMELINE_MAX) timeline.push(entry)
  }
  const verdict = await simulate(plan, {
    endsAtMs,
    reportsErrors: true,
    ...(keepsTimeline ? { told } : {}),
  })
  // Errors from things the run has left behind must be findings of this run, not of the next.
  await setImmediate()
  return { verdict, timeline }
}
