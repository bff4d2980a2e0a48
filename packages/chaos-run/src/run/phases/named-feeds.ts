// The feeds that the user has named run alone at first. Only its sends show that the application fills a topic which it
// reads, and made-up records in that topic would be records that the application never makes.

import type { Plan } from '@actorlog/chaos/plan'
import { feedsOf } from '../../facts/feed.ts'
import { jobWaitMs } from '../../facts/job-interval.ts'
import { KINDS_MAX } from '../../facts/record-kinds.ts'
import { heldInputs } from '../../roles/library-work.ts'
import type { ApplicationRunner } from '../runner/runner.ts'
import type { RunParts } from './first-inputs.ts'
import type { Watcher } from './watcher.ts'

const LOOK_MS = 500
/** A value of the usual kind may lead to a topic too, as a large amount does. A longer file would delay the run. */
const VALUES_MAX = 200
/** An application that has finished its input, and has sent nothing for so long, writes no further topic. */
const QUIET_MS = 8_000
/** For input that it has not finished. Kafka Streams writes and commits every 30 s. */
const UNFINISHED_MS = 45_000

/**
 * If `all` has made-up feeds besides the named ones, has `feed` write the first records of the named ones, and awaits
 * the writes that follow. Resolves to the result of `feed`, or to undefined if there is nothing to run first.
 */
export async function runNamedFeedsFirst<Fed extends { readonly plan: Plan }>(
  { world, runner, watcher }: RunParts,
  all: Plan,
  feed: (named: Plan) => Promise<Fed>,
): Promise<Fed | undefined> {
  // The battery adds its feeds behind those of the user.
  const count = world.written?.scenario.workloads?.length ?? 0
  if (count === 0 || count >= all.workloads.length) return undefined
  const fed = await feed({ ...all, workloads: all.workloads.slice(0, count) })
  if (!watcher.hasFinding) await awaitOwnWrites(runner, watcher, fed.plan, all)
  return fed
}

/**
 * Feeds each kind of record in `named`, and its further values as the application keeps up. Waits until the application
 * has written the other topics that `all` would feed, or has come to rest.
 */
async function awaitOwnWrites(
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
    const isInTime = world.nowMs < beginMs + UNFINISHED_MS
    const hasMore = feeds.hasUnusedValues(VALUES_MAX)
    if (isInTime && hasMore && !isBusy) feeds.burst('window')
    if (isInTime && (isBusy || hasMore)) busyMs = world.nowMs
    if (world.nowMs >= busyMs + quietMs || !(await waits.sleep(LOOK_MS))) return
  }
}
