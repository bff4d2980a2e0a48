// Chooses the commit for a crash amid a fetch with several partitions. A commit of one partition may come from a poll
// that was too early for the others. So the crash waits for a commit of several, or for the last partition but one.
// If the attempt needs several topics, the commit must be one of several topics.

import { type Origin, partitionName, type TopicPartition } from '../../tap/events.ts'
import type { OffsetRange, PartitionReads } from '../../tap/reads.ts'
import type { FedPartition } from '../inputs/feeds.ts'
import type { ApplicationRunner } from '../runner/runner.ts'

/** An application that has done nothing for so long may need further input before it commits. */
const QUIET_MS = 1_000

/** For the records that are about to be released: whether the crash is due at an instance's latest commit. */
export async function partitionCommitTest(
  runner: ApplicationRunner,
  signal: AbortSignal,
): Promise<(by: Origin) => boolean> {
  const { arranged } = runner
  const shares = [...Map.groupBy(arranged.batches, ({ instance }) => instance).values()]
  // Of two partitions, one may be polled alone. The other then comes with the next records of the first.
  if (shares.some(({ length }) => length === 2)) await arranged.addBehind(signal)
  const several = shares
    .filter(({ length }) => length > 1)
    .map((batches) =>
      arranged.inputs.flatMap(({ reads, endOffset }) => {
        const batch = batches.find((each) => partitionName(each) === partitionName(reads))
        return batch ? { ...batch, reads, endOffset } : []
      }),
    )
  const unitOf = arranged.needs('topics') ? ({ topic }: TopicPartition) => topic : partitionName
  let hasSharedPoll = false
  const isDue = ({ instance }: Origin): boolean => {
    const own = several.find(([first]) => (first?.instance ?? instance) === instance)
    // The instance with several partitions may have ended.
    if (own === undefined) return !several.flat().some(isOpen)
    const committed = own.filter(({ reads, from }) => reads.commitOf(from))
    const isOfSeveral = Map.groupBy(committed, ({ reads }) => lastOf(reads))
      .values()
      .some((each) => new Set(each.map(unitOf)).size > 1)
    hasSharedPoll ||= isOfSeveral || mustSharePoll(own)
    if (!isOfSeveral && own.filter(isOpen).length > 1) return false
    if (!hasSharedPoll) arranged.doubtSharedPoll()
    return true
  }
  let hasBeenDue = false
  void pauseWhileWorking(runner, () => hasBeenDue, signal)
  return (by) => {
    const isNow = isDue(by)
    hasBeenDue ||= isNow
    return isNow
  }
}

/**
 * Whether one poll has or gets several of these batches. The first response may be polled alone, so two batches must
 * have come in one response, or both partitions must have records in the client at a commit.
 */
function mustSharePoll(batches: readonly (OffsetRange & Pick<FedPartition, 'reads'>)[]): boolean {
  const responses = batches.map(
    ({ reads, from }) => reads.fetches.findLast((it) => it.from === from)?.request,
  )
  return (
    batches.length > 2 ||
    responses[0] === responses[1] ||
    batches.every(({ reads }) => isOpen({ reads, endOffset: reads.next }))
  )
}

/** The rate of the feeds would give a slow application a backlog before that commit. */
async function pauseWhileWorking(
  { applications, context: { history, waits, world }, services }: ApplicationRunner,
  isOver: () => boolean,
  signal: AbortSignal,
): Promise<void> {
  const resume = applications.pauseInput()
  let last = { count: -1, atMs: 0 }
  const isQuiet = (): boolean => {
    const calls = services.poll ? 0 : services.roundTrips
    const count = history.counts.commits + history.sends.counts.sent + calls
    if (count !== last.count) last = { count, atMs: world.nowMs }
    return world.nowMs - last.atMs >= applications.times.workMs(QUIET_MS)
  }
  // A timer may send or call for ever.
  await waits.until(() => isOver() || isQuiet(), applications.times.patienceMs / 2, signal)
  resume()
}

function isOpen({ reads, endOffset }: Pick<FedPartition, 'reads' | 'endOffset'>): boolean {
  return reads.commitOf(endOffset - 1) === undefined
}

function lastOf({ commits, acknowledgements }: PartitionReads): number | undefined {
  return (commits.at(-1) ?? acknowledgements.at(-1))?.request
}
