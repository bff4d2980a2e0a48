// When an application let go of an input, or that the input still waits in one of the application's topics.

import { inputTopics } from '../../facts/backlog.ts'
import type { ApplicationEvidence, Located } from '../../facts/evidence.ts'
import { isGivenUp } from '../../facts/progress.ts'
import { heldInputs } from '../../roles/library-work.ts'
import { finderOf, type Input } from '../../roles/traffic.ts'
import { recordAt } from '../../tap/final-logs.ts'
import type { PartitionReads } from '../../tap/reads.ts'
import { isAcknowledged } from '../../tap/sends.ts'

/** An input as the application has taken it. */
export interface Taken {
  /** The records or requests that it stands for. */
  readonly ids: readonly Input['id'][]
  readonly arrivedMs: number
  /** When it was committed, answered or stored; undefined while it waits in its input topic. */
  readonly doneMs: number | undefined
}

/** A record that the application has sent to itself. Its `doneMs` is Infinity while it waits. */
interface OwnRecord {
  readonly sentMs: number
  readonly doneMs: number
}

/** When the consumer of a record was done with it; undefined while the record waits. */
export function recordDoneMs(
  evidence: ApplicationEvidence,
  { record: { offset }, ...place }: Located,
): number | undefined {
  const { history, endMs } = evidence
  const reads = history.readsOf(place)
  if (reads === undefined) return undefined
  if (isGivenUp(evidence, reads, offset)) {
    const commitMs = reads.commitOf(offset)?.atMs ?? Infinity
    // A commit at the shutdown ends a wait that has begun with the fetch.
    return commitMs <= endMs ? commitMs : fetchedMs(reads, offset)
  }
  const isPassed = offset < Math.max(reads.fetchedEnd, reads.position)
  const isSkipped =
    reads.latestStarts.some((start) => start.offset > offset) ||
    (isPassed && !reads.wasFetched(offset))
  // An application that keeps its offsets elsewhere shows no more than its last fetch.
  if (!isSkipped && !(isPassed && history.counts.commits === 0)) return undefined
  return reads.fetches.findLast(({ from, to }) => from <= offset && offset < to)?.atMs ?? 0
}

/** When a record was first fetched; 0 if that is unknown. */
export function fetchedMs(reads: PartitionReads | undefined, offset: number): number {
  return reads?.fetches.find(({ from, to }) => from <= offset && offset < to)?.atMs ?? 0
}

/**
 * The `releasedMs` of each input. The application may have handed an input on to itself, as through a retry topic or a
 * topic of jobs. A record without any id may carry each input that had arrived when that record was sent.
 */
export function releasesOf(
  evidence: ApplicationEvidence,
  inputs: readonly Taken[],
): (number | undefined)[] {
  const { history, logs } = evidence
  const sinceMs = inputs.reduce(
    (ms, { arrivedMs, doneMs }) => (doneMs === undefined ? ms : Math.min(ms, arrivedMs)),
    Infinity,
  )
  const carried = new Map<Input['id'], number>(heldInputs(evidence).map(({ id }) => [id, Infinity]))
  const unnamed: OwnRecord[] = []
  const timed = topicsWithoutInput(evidence)
  const committed = new Set(
    history.reads.flatMap((it) => (it.commits[0] || it.acknowledgements[0] ? it.topic : [])),
  )
  for (const send of history.sends.all) {
    const [reads, log] = send.atMs < sinceMs ? [] : [history.readsOf(send), logs.of(send)]
    if (!reads || reads.position < 0 || !isAcknowledged(send)) continue
    const commits = committed.has(send.topic)
    // A changelog is read only at a start.
    if (log?.isCompacted && !commits) continue
    for (const [index, { text }] of send.records.entries()) {
      const offset = (send.result?.baseOffset ?? 0) + index
      if (send.isTransactional && !(log && recordAt(log, offset))) continue
      const named = text ? finderOf(evidence)(text).flatMap((each) => each.inputs) : []
      // A consumer that pauses for its first record has not committed in that topic yet.
      const isDone =
        commits || (committed.size > 0 && named.length > 0 && history.groupTopics.has(send.topic))
          ? isGivenUp(evidence, reads, offset)
          : offset < reads.fetchedEnd
      const doneMs = isDone ? (reads.commitOf(offset)?.atMs ?? fetchedMs(reads, offset)) : Infinity
      for (const { id } of named) carried.set(id, Math.max(doneMs, carried.get(id) ?? 0))
      if (named.length === 0 && !timed.has(send.topic)) unnamed.push({ sentMs: send.atMs, doneMs })
    }
  }
  const lastDoneMs = [0]
  for (const { doneMs } of unnamed.toReversed())
    lastDoneMs.push(Math.max(doneMs, lastDoneMs.at(-1) ?? 0))
  return inputs.map(({ ids, arrivedMs, doneMs }) => {
    if (doneMs === undefined) return undefined
    const later = unnamed.length - 1 - unnamed.findLastIndex(({ sentMs }) => sentMs < arrivedMs)
    const lastMs = Math.max(
      doneMs,
      lastDoneMs[later] ?? 0,
      ...ids.map((id) => carried.get(id) ?? 0),
    )
    return lastMs === Infinity ? undefined : lastMs
  })
}

/** The topics that the application has written before it had any input, as a health check does. */
function topicsWithoutInput(evidence: ApplicationEvidence): ReadonlySet<string> {
  const { reads, http, sends } = evidence.history
  const inputs = inputTopics(evidence)
  const firstMs = Math.min(
    ...reads.flatMap(({ topic, fetches }) => (inputs.has(topic) ? (fetches[0]?.atMs ?? []) : [])),
    ...[http.accepted[0], http.unknown[0]].flatMap((request) => request?.atMs ?? []),
  )
  return new Set(sends.all.filter(({ atMs }) => atMs < firstMs).map(({ topic }) => topic))
}
