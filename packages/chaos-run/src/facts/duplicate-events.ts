// The same event at two offsets: where it can be judged, and whether the application owes it a single output.
import type { Plan } from '@actorlog/chaos/plan'
import type { PartitionReads } from '../tap/reads.ts'
import { type ApplicationEvidence, type Located, onceForEach } from './evidence.ts'
import { extrasOf, feedsOf, hasDistinctRecords } from './feed.ts'
import type { Policy } from './policy.ts'
import type { CheckedColumn } from './tables.ts'
import type { Addend } from './totals.ts'

/** The name of the step, and of its fault. */
export const DUPLICATE_EVENT = 'duplicate-event'

/** A consumer that keeps up has fetched and committed a record within this time, unless its commits are rarer. */
const FINISH_MS = 5_000

/** The user has asked for duplicates: with the step alone, with a file's own faults, or with `every` of a feed. */
export function owesDeduplication(plan: Plan, policy: Policy): boolean {
  return (
    !policy.hasTrials ||
    policy.onlyStep !== undefined ||
    feedsOf(plan).some(({ every }) => every?.duplicate !== undefined)
  )
}

/** Those of the inputs that the battery has fed twice without being asked. */
export function fedTwice(
  { plan, policy, logs }: ApplicationEvidence,
  inputs: readonly Addend[],
): Addend[] {
  if (owesDeduplication(plan, policy)) return []
  const digests = feedsOf(plan)
    .flatMap(({ topic }) => logs.ofTopic(topic))
    .flatMap((log) => [...extrasOf(plan, log)])
    .flatMap(([{ digest }, kind]) => (kind === 'duplicate' ? digest : []))
  return inputs.filter(({ located }) => located && digests.includes(located.record.digest))
}

/** When the battery fed its duplicates without being asked. All other input was finished, and none has followed. */
function unaskedDuplicatesMs({ plan, policy, history }: ApplicationEvidence): number | undefined {
  if (owesDeduplication(plan, policy)) return undefined
  return history.events.find((it) => it.type === 'fault' && it.kind === DUPLICATE_EVENT)?.atMs
}

/** Those of these duplicates that the application has not got past: it exits, fetches them again, or stands still. */
export const blockingDuplicates: (evidence: ApplicationEvidence) => readonly Located[] =
  onceForEach((evidence) => {
    const { plan, history, logs, endMs } = evidence
    const fedMs = unaskedDuplicatesMs(evidence)
    if (fedMs === undefined) return []
    const hasExited = history.events.some(({ type, atMs }) => type === 'exited' && atMs >= fedMs)
    const blocks = (reads: PartitionReads, offset: number): boolean => {
      if (reads.isShared ? reads.isAcknowledged(offset) : reads.commitOf(offset)) return false
      const fetches = reads.fetches.filter(({ from, to }) => from <= offset && offset < to)
      if (hasExited || fetches.length > Math.max(1, reads.committedOffsets().size)) return true
      if (endMs - fedMs < FINISH_MS) return false
      const isNext = reads.commitOf(offset - 1) !== undefined
      return fetches.length === 0 || (isNext && endMs - fedMs > 2 * usualCommitGapMs(reads))
    }
    return logs.all.flatMap((log) => {
      const [{ topic, partition }, reads] = [log, history.readsOf(log)]
      return [...extrasOf(plan, log)].flatMap(([record, kind]) =>
        kind === 'duplicate' && reads && blocks(reads, record.offset)
          ? { topic, partition, record }
          : [],
      )
    })
  })

function usualCommitGapMs({ commits }: PartitionReads): number {
  const gaps = commits.map(({ atMs }, at) => atMs - (commits[at - 1]?.atMs ?? 0))
  return gaps.sort((a, b) => a - b)[Math.floor(gaps.length / 2)] ?? 0
}

/** Whether a column differs only for such inputs. */
export function differsByDuplicates(
  evidence: ApplicationEvidence,
  { rows }: CheckedColumn,
): boolean {
  const odd = rows.flatMap((each) => (each.odd ? each.input : []))
  return odd.length > 0 && fedTwice(evidence, odd).length === odd.length
}

/** Why the battery feeds no duplicate to these topics. Unasked, whatever it causes must be able to stay a note. */
export function whyNoDuplicates(
  plan: Plan,
  policy: Policy,
  topics: readonly string[],
): { readonly reason: string } | undefined {
  const { stores = [], totals = [], expect = [], applications = [] } = plan
  const feeds = feedsOf(plan).filter(({ topic }) => topics.includes(topic))
  if (
    !feeds[0] ||
    !feeds.every(({ topic, count }) => count === undefined && hasDistinctRecords(feeds, topic))
  )
    return { reason: 'it needs endless feeds with a key for each record' }
  const hasCommand = expect.some((each) => 'command' in each)
  const isCounted =
    stores.length + totals.length > 0 ||
    expect.some((each) => 'to' in each && each.delivery !== 'at-least-once')
  if (!hasCommand && !isCounted) return { reason: 'no output is expected only once' }
  if (owesDeduplication(plan, policy)) return undefined
  if (policy.hasFileFaults || feedsOf(plan).length < plan.workloads.length)
    return { reason: `with faults of a file or HTTP requests, it needs --step ${DUPLICATE_EVENT}` }
  if (!hasCommand && applications.length <= 1) return undefined
  return {
    reason: `with a command or several applications, it needs --step ${DUPLICATE_EVENT}`,
  }
}
