// The feeds that the user has named run alone at first. Only its sends show that the application fills a topic which it
// reads, and made-up records in that topic would be records that the application never makes.

import type { Plan } from '@actorlog/chaos/plan/plan'
import { feedsOf } from '../../facts/feed.ts'
import { jobWaitMs } from '../../facts/job-interval.ts'
import { KINDS_MAX } from '../../facts/record-kinds.ts'
import { heldInputs } from '../../roles/library-work.ts'
import type { RunWorld } from '../runner/application-world.ts'
import type { ApplicationRunner } from '../runner/runner.ts'
import type { Watcher } from './watcher.ts'

const LOOK_MS = 500
/** An application that has finished its input, and has sent nothing for so long, writes no further topic. */
const QUIET_MS = 8_000
/** For input that it has not finished. Kafka Streams writes and commits every 30 s. */
const UNFINISHED_MS = 45_000

/** Undefined unless the battery has added made-up feeds to those of the user's, which come first in its plan. */
export function withNamedFeedsOnly({ written }: RunWorld, plan: Plan): Plan | undefined {
  const count = written?.scenario.workloads?.length ?? 0
  const hasBoth = count > 0 && count < plan.workloads.length
  return hasBoth ? { ...plan, workloads: plan.workloads.slice(0, count) } : undefined
}

/**
 * Feeds each kind of record in `named`. Then waits until the application has written the other topics that `all` would
 * feed, or has come to rest.
 */
export async function awaitOwnWrites(
  { applications, context, feeds }: ApplicationRunner,
  watcher: Watcher,
  named: Plan,
  all: Plan,
): Promise<void> {
  const { history, waits, world } = context
  const topics = feedsOf(all)
    .slice(feedsOf(named).length)
    .map(({ topic }) => topic)
  const isWritten = (topic: string): boolean => history.sends.all.some((it) => it.topic === topic)
  if (topics.every(isWritten)) return
  for (const kind of applications.kindNames.slice(0, KINDS_MAX).keys()) {
    feeds.feedUpTo(kind)
    feeds.burst('single')
  }
  const beginMs = world.nowMs
  const quietMs = Math.max(QUIET_MS, jobWaitMs(named))
  let busyMs = beginMs
  while (!topics.every(isWritten) && applications.exit === undefined) {
    // Logs that cannot be read show no work. They are read again at the end, which reports the cause.
    const seen = await watcher.wholes(named).catch(() => [])
    const isBusy = !applications.hasFinishedInput || seen.some((it) => heldInputs(it).length > 0)
    if (isBusy && world.nowMs < beginMs + UNFINISHED_MS) busyMs = world.nowMs
    if (world.nowMs >= busyMs + quietMs || !(await waits.sleep(LOOK_MS))) return
  }
}
