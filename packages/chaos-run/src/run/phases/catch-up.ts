// Lets the applications work off their backlog before a fault. A fault amid a backlog meets other work than the work
// that it is aimed at, such as records that are being repeated.

import { sumOf } from '../../facts/subset-sums.ts'
import { EXTENSION, patienceOf } from '../faults/fault-schedule.ts'
import { committedOf } from '../faults/recovery.ts'
import type { FedPartition } from '../inputs/feeds.ts'
import type { ApplicationRunner } from '../runner/runner.ts'
import type { Run } from './run.ts'

/**
 * The inputs that are left after so long without any work wait for a timer or a full batch, or are filtered out.
 * `behind` applies if they were more than the application's commits usually cover.
 */
const QUIET_MS = { usual: 1_000, behind: 10_000 }
/** Between two reads of a worker's output. */
const LOOK_MS = 250
/** An application may leave the records of so many commits open. */
const OPEN_COMMITS = 3
/** A backlog that takes longer shows the pace of the application. */
const SLOW_MS = 3_000
/** Of that pace, the input takes only a share, so that the backlog of a restart shrinks. */
const PACE_SHARE = 0.5

/** Pauses the input until it is worked off. Resolves to how many inputs are left if that takes too long, or to 0. */
export async function awaitCaughtUp(run: Run): Promise<number> {
  const { world, applications, decided } = run
  const { runners, times } = applications
  const { waits } = run.runner.context
  const limitMs = world.nowMs + EXTENSION * patienceOf(run.plan)
  const waitingNow = (): number => sumOf(runners.map(waitingOf))
  const wasBehind = runners.some(isBehind)
  const quietMs = times.workMs(wasBehind ? QUIET_MS.behind : QUIET_MS.usual)
  const resume = applications.pauseInput()
  try {
    let first: { readonly waiting: number; readonly atMs: number } | undefined
    for (let last = { state: '', atMs: 0 }; ;) {
      // No commit shows how far a worker has come.
      const unfinished = times.hasWorker ? await times.undelivered() : 0
      const waiting = Math.max(waitingNow(), unfinished)
      const state = `${waiting} ${sumOf(runners.map(workOf))}`
      if (state !== last.state) last = { state, atMs: world.nowMs }
      first ??= { waiting, atMs: world.nowMs }
      const isDone = waiting === 0 || world.nowMs - last.atMs >= quietMs
      if (isDone || world.nowMs >= limitMs) {
        const [inputs, ms] = [first.waiting - waiting, last.atMs - first.atMs]
        const isSlow = ms >= SLOW_MS && inputs > 0 && (wasBehind || times.hasWorker)
        applications.paceInput(isSlow ? (PACE_SHARE * 1_000 * inputs) / ms : undefined)
        return isDone ? 0 : waiting
      }
      await waits.until(() => unfinished + waitingNow() === 0, LOOK_MS, decided.signal)
      if (decided.signal.aborted || waits.isOver) return 0
    }
  } finally {
    resume()
  }
}

function partitionsOf({ feeds }: ApplicationRunner): readonly FedPartition[] {
  return [...feeds.partitions, ...feeds.ownPartitions]
}

function waitingOf(runner: ApplicationRunner): number {
  const records = partitionsOf(runner).map(({ endOffset, done }) => Math.max(0, endOffset - done))
  return sumOf(records) + runner.requests.inFlight + (runner.feeds.isWriting ? 1 : 0)
}

/** A number that changes while the application works. A poll is no work. */
function workOf(runner: ApplicationRunner): number {
  const offsets = partitionsOf(runner).map(({ reads }) => reads.next + committedOf(reads))
  return sumOf(offsets) + (runner.services.poll ? 0 : runner.services.roundTrips)
}

function isBehind(runner: ApplicationRunner): boolean {
  const steps = partitionsOf(runner).flatMap(({ reads: { commits } }) => {
    const [before, last] = [commits.at(-2), commits.at(-1)]
    return last ? last.offset - (before?.offset ?? 0) : []
  })
  return steps.length > 0 && waitingOf(runner) > OPEN_COMMITS * Math.max(1, sumOf(steps))
}
