// How far an application has come, by its own requests and events: its commits, its starts and its end.

import type { ApplicationHistory } from '../tap/application-history.ts'
import type { RunEvent, Timed } from '../tap/events.ts'
import type { PartitionReads } from '../tap/reads.ts'
import { servesOnly } from './accepted.ts'
import { inputTopics } from './backlog.ts'
import { type ApplicationEvidence, onceForEach } from './evidence.ts'

/** As long as a run waits by itself for an application that makes progress. */
const WAIT_FACTOR = 3

/** The exit after which no instance of the application runs or is going to. */
export function finalExit({
  events,
}: ApplicationHistory): Timed<RunEvent & { type: 'exited' }> | undefined {
  const last = events.findLast(({ type }) => ['started', 'exited', 'crashed'].includes(type))
  return last?.type === 'exited' && last.restarts !== true ? last : undefined
}

/** Why the application had no chance to shut down at the end of the run; undefined if it had. */
export function whyKilledAtEnd({ events }: ApplicationHistory): string | undefined {
  return events.findLast((event) => event.type === 'stopped')?.killed
}

/** When the faults were healed. */
export function healedMs({ history, endMs }: ApplicationEvidence): number {
  const healed = history.events.findLast((event) => event.type === 'healed')
  return healed?.sinceMs ?? healed?.atMs ?? endMs
}

/**
 * When the application's time to catch up begins: at healing, or when the instance that was starting then has
 * connected. Undefined until it has.
 */
export function readyMs(evidence: ApplicationEvidence): number | undefined {
  const { history } = evidence
  const { events, connectedAtMs, reads } = history
  const healed = healedMs(evidence)
  // A supervisor's restarts do not earn more time.
  if (events.some(({ type, atMs }) => type === 'exited' && atMs > healed)) return healed
  const startedMs = events.findLast(({ type }) => type === 'started')?.atMs ?? 0
  const hasFetched = reads.some(({ lastRequestAtMs }) => lastRequestAtMs >= startedMs)
  // A relay need not connect until it has something to send.
  const isRelay = history.worksAtPolls && reads.length + history.http.accepted.length === 0
  const served = servesOnly(history) && history.http.accepted.find(({ atMs }) => atMs >= startedMs)
  const connectedMs = served
    ? served.endMs
    : (connectedAtMs ?? (hasFetched || isRelay ? startedMs : undefined))
  return connectedMs === undefined ? undefined : Math.max(healed, connectedMs)
}

/** The longest time for which the scenario awaits anything. */
export function longestWithinMs({ plan }: Pick<ApplicationEvidence, 'plan'>): number {
  return Math.max(plan.healing.withinMs, ...(plan.expect ?? []).map(({ within = 0 }) => within))
}

/** The `heal.within` to try when a run was too short: `180s`. */
export function longerWithin(evidence: Pick<ApplicationEvidence, 'plan'>): string {
  return `${Math.ceil((WAIT_FACTOR * longestWithinMs(evidence)) / 1000)}s`
}

/** The partitions whose progress counts: the input; without any, whatever the application reads. */
export function watchedReads(evidence: ApplicationEvidence): readonly PartitionReads[] {
  const inputs = inputTopics(evidence)
  return evidence.history.reads.filter(({ topic }) => inputs.size === 0 || inputs.has(topic))
}

/** When a commit last went beyond the earlier ones of its group. */
export function lastCommitMs(
  { commits, acknowledgements }: PartitionReads,
  untilMs: number,
): number {
  const highest = new Map<string, number>()
  let lastMs = acknowledgements.findLast(({ atMs }) => atMs <= untilMs)?.atMs ?? 0
  for (const { group, offset, atMs, isRefused } of commits) {
    if (isRefused || atMs > untilMs || offset <= (highest.get(group) ?? 0)) continue
    highest.set(group, offset)
    lastMs = Math.max(lastMs, atMs)
  }
  return lastMs
}

/** When a commit last went beyond the one before it, also behind the furthest. */
export function lastStepMs({ commits }: PartitionReads, untilMs: number): number {
  const kept = commits.filter(({ isRefused, atMs }) => !isRefused && atMs <= untilMs)
  return kept.findLast(({ offset }, at) => offset > (kept[at - 1]?.offset ?? 0))?.atMs ?? 0
}

/**
 * For each partition, the offset before which every group of the running application has committed. An application
 * without commits shows that offset only by where its last process has begun to read.
 */
const committedOffsets = onceForEach(({ history }): ReadonlyMap<PartitionReads, number> => {
  const offsetOf = (reads: PartitionReads): number => {
    if (history.counts.commits === 0) return [...reads.lowestPositions.values()].at(-1) ?? 0
    const offsets = reads.committedOffsets()
    // An application may take a new group at each start.
    const live = [...history.members.values()].flatMap(({ group }) => offsets.get(group) ?? [])
    return live.length > 0 ? Math.min(...live) : Math.max(0, ...offsets.values())
  }
  return new Map(history.reads.map((reads) => [reads, offsetOf(reads)]))
})

/** Whether a member of a group has got records, and has not committed any: it may be at work on its first batch. */
export function isAtFirstBatch({ history }: ApplicationEvidence): boolean {
  return history.groups.size > 0 && history.counts.fetched > 0 && history.counts.commits === 0
}

/** Whether the application has committed or acknowledged a record, or has started behind it. */
export function isGivenUp(
  evidence: ApplicationEvidence,
  reads: PartitionReads,
  offset: number,
): boolean {
  return reads.isShared
    ? reads.isAcknowledged(offset)
    : offset < (committedOffsets(evidence).get(reads) ?? 0)
}
