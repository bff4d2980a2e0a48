// How far an application has come with its input. Progress is a commit that advances, output for a further record, or a
// record that it gets for the first time: fetching and sending the same records again is none.

import { inputTopics } from '../../facts/backlog.ts'
import { isToStore, type Match } from '../../facts/compare.ts'
import { blockingDuplicates } from '../../facts/duplicate-events.ts'
import { type ApplicationEvidence, onceForEach } from '../../facts/evidence.ts'
import { feedsOf } from '../../facts/feed.ts'
import { isGivenUp, lastCommitMs, lastStepMs, watchedReads } from '../../facts/progress.ts'
import { sumOf } from '../../facts/subset-sums.ts'
import type { FinalLog, StoredRecord } from '../../tap/final-logs.ts'
import type { PartitionReads } from '../../tap/reads.ts'
import { jsonOf } from '../../tap/record-fields.ts'
import { isAcknowledged } from '../../tap/sends.ts'
import { compareAccepted, compareAll } from './pairs.ts'

/** A consumer may leave a few times as many records uncommitted as its usual commit covers. */
const TAIL_COMMITS = 3
/** Work may take this many times as long as it did earlier in the run. */
const SLOWDOWN = 2
/** Fewer commits within a fetch may be those of a timer. */
const AMID_MIN = 10
/** `heal.within` is the time for a batch of so many records, which is that of a burst. A larger batch gets more. */
const BATCH_RECORDS = 20

/** When the output of a request was first acknowledged, or first seen in a store. */
function requestTimes(evidence: ApplicationEvidence): number[] {
  return compareAccepted(evidence)
    .flatMap(({ accepted }) => accepted)
    .map(
      ({ attempts, seenMs = 0 }) =>
        attempts.find(({ send }) => isAcknowledged(send))?.send.atMs ?? seenMs,
    )
}

/**
 * The same for the records or rows that pass the test. A copy in each topic counts for each input; and with
 * `countsReplays` for each process, which may work through earlier records again.
 */
function recordTimes(
  evidence: ApplicationEvidence,
  counts: (match: Match) => boolean,
  countsReplays: boolean,
): number[] {
  return compareAll(evidence).flatMap(({ expectation, matches }) =>
    (expectation.from === undefined ? [] : matches.filter(counts)).flatMap((match) => {
      const copies = new Map<string, number>()
      const sent = match.attempts.flatMap(({ send }) => {
        if (!isAcknowledged(send)) return []
        const name = countsReplays ? `${send.instance} ${send.topic}` : send.topic
        const count = 1 + (copies.get(name) ?? 0)
        copies.set(name, count)
        return count <= match.inputs.length ? [send.atMs] : []
      })
      return isToStore(expectation) ? [...sent, match.outputs[0]?.record.timestamp ?? 0] : sent
    }),
  )
}

/**
 * When the application finished an input: by its output, or by a commit that moves on. An application that writes its
 * own input never rests, so what it has written after healing does not count.
 */
export function finishTimes(evidence: ApplicationEvidence): number[] {
  const { history, plan } = evidence
  const fed = feedsOf(plan).map(({ topic }) => topic)
  const healedMs = history.events.findLast(({ type }) => type === 'healed')?.atMs ?? Infinity
  const ends = new Map(history.reads.map((reads) => [reads, Infinity]))
  for (const send of history.sends.all) {
    const reads = send.atMs > healedMs && !fed.includes(send.topic) && history.readsOf(send)
    if (!reads) continue
    // No response tells the offset of a send with acks=0.
    const fetchedEnd = (): number => reads.fetches.findLast(({ atMs }) => atMs <= healedMs)?.to ?? 0
    if (send.acks === 0 && ends.get(reads) === Infinity) ends.set(reads, fetchedEnd())
    const offset = send.result?.baseOffset ?? -1
    if (offset >= 0) ends.set(reads, Math.min(offset, ends.get(reads) ?? Infinity))
  }
  const counts = ({ inputs }: Match): boolean =>
    inputs.every((input) => {
      const reads = history.readsOf(input)
      return !reads || input.record.offset < (ends.get(reads) ?? Infinity)
    })
  const inputs = inputTopics(evidence)
  const committed = [...ends]
    .filter(([{ topic }]) => inputs.has(topic))
    .flatMap(([{ commits, acknowledgements }, end]) => [
      ...commits
        .filter(({ isRefused }) => !isRefused)
        .filter(({ offset }, at, kept) => offset <= end && offset > (kept[at - 1]?.offset ?? 0)),
      ...acknowledgements.filter(({ from }) => from < end),
    ])
  return [
    ...requestTimes(evidence),
    ...recordTimes(evidence, counts, true),
    ...committed.map(({ atMs }) => atMs),
  ]
}

/** When the application last made progress. */
export const lastProgressMs: (evidence: ApplicationEvidence) => number = onceForEach((evidence) => {
  const { endMs } = evidence
  const read = watchedReads(evidence).flatMap((each) => [
    lastCommitMs(each, endMs),
    Math.min(endMs, each.lastNewAtMs),
  ])
  return [...read, ...requestTimes(evidence), ...recordTimes(evidence, () => true, false)].reduce(
    (latest, atMs) => (atMs > endMs ? latest : Math.max(latest, atMs)),
    0,
  )
})

/**
 * When the application last did work: progress, or a step through records that it reads again. Such a step is a commit
 * beyond the one before it, or the first output of a record since it was last fetched.
 */
export const lastWorkMs: (evidence: ApplicationEvidence) => number = onceForEach((evidence) => {
  const { history, endMs } = evidence
  const committed = watchedReads(evidence).map((reads) => lastStepMs(reads, endMs))
  const sent = compareAll(evidence).flatMap(({ matches }) =>
    matches.flatMap(({ inputs: [input], attempts }) => {
      if (input === undefined || attempts.length < 2) return []
      const { offset } = input.record
      const fetched = history
        .readsOf(input)
        ?.fetches.findLast(({ from, to }) => from <= offset && offset < to)
      const first = attempts.find(
        ({ send }) => fetched !== undefined && send.atMs >= fetched.atMs && isAcknowledged(send),
      )
      return first && first.send.atMs <= endMs ? first.send.atMs : []
    }),
  )
  return [...committed, ...sent].reduce((a, b) => Math.max(a, b), lastProgressMs(evidence))
})

/** The records of a partition that the application has not finished. */
export interface OpenWork {
  readonly log: FinalLog
  readonly reads: PartitionReads
  /** Not committed; of a topic without commits, those that lack output or were never fetched. */
  readonly records: readonly StoredRecord[]
  /** Those of them that lack output or were never fetched; all, if no output is expected of the topic. */
  readonly waiting: readonly StoredRecord[]
  /** Those of them whose expected output is missing. */
  readonly missing: readonly StoredRecord[]
  /** How many records the consumer may hold until further ones make a batch full. */
  readonly tail: number
  /** More than that are waiting. */
  readonly isBehind: boolean
  /** The first record that is waiting, or that may have stopped the application before it. */
  readonly first: StoredRecord | undefined
  /** When that was first fetched; -1 for a tombstone or a malformed one, so that it comes first among partitions. */
  readonly atMs: number
}

/** The unfinished records of each watched partition that has some. */
export const openWork: (evidence: ApplicationEvidence) => readonly OpenWork[] = onceForEach(
  (evidence) => {
    // The application had finished all that it owes before those were fed.
    if (blockingDuplicates(evidence).length > 0) return []
    const { history, logs } = evidence
    const comparisons = compareAll(evidence)
    const recordsOf = (side: 'matches' | 'missing'): ReadonlySet<StoredRecord> =>
      new Set(
        comparisons.flatMap((each) =>
          each[side].flatMap(({ inputs }) => inputs.map(({ record }) => record)),
        ),
      )
    const [expected, lacking] = [recordsOf('matches'), recordsOf('missing')]
    const watched = watchedReads(evidence)
    const steps = watched.flatMap(({ commits }) =>
      commits.map(({ offset }, at) => Math.max(1, offset - (commits[at - 1]?.offset ?? 0))),
    )
    const held = steps.length > 0 ? steps : watched.flatMap((each) => heldOf(evidence, each))
    const tail = held.length === 0 ? Number.POSITIVE_INFINITY : TAIL_COMMITS * quantile(held, 0.5)
    return watched.flatMap((reads) => {
      const log = logs.of(reads)
      if (log === undefined) return []
      const isTraced = comparisons.some(({ expectation }) => expectation.from === reads.topic)
      const commits =
        reads.isShared ||
        (!isTraced && history.groups.size > 0) ||
        watched.some((each) => each.topic === reads.topic && each.commits.length > 0)
      const isOwed = (record: StoredRecord): boolean =>
        lacking.has(record) || record.offset >= reads.next
      const records = log.records.filter((record) => {
        const isSkipped = record.offset < reads.next && !reads.wasFetched(record.offset)
        return (
          !isSkipped && !isGivenUp(evidence, reads, record.offset) && (commits || isOwed(record))
        )
      })
      if (records.length === 0) return []
      const waiting = isTraced ? records.filter(isOwed) : records
      const missing = records.filter((record) => lacking.has(record))
      const isJson = ({ text }: StoredRecord): boolean =>
        text !== undefined && jsonOf(text, 'value') !== undefined
      const hasJson = log.records.some(isJson)
      const isOdd = (record: StoredRecord): boolean => hasJson && !isJson(record)
      // Odd records before the last one with output have been got past.
      const passed = records.findLastIndex(
        (each) =>
          expected.has(each) &&
          !lacking.has(each) &&
          each.offset < (waiting[0]?.offset ?? Number.POSITIVE_INFINITY),
      )
      const first = records
        .slice(passed + 1)
        .find((record) => record === waiting[0] || isOdd(record))
      const fetched =
        first && reads.fetches.find(({ from, to }) => from <= first.offset && first.offset < to)
      const atMs = fetched && isOdd(first) ? -1 : (fetched?.atMs ?? Number.POSITIVE_INFINITY)
      // Without commits, only the output of a later record shows that the consumer has gone on.
      const done = commits
        ? undefined
        : log.records.findLast((it) => expected.has(it) && !lacking.has(it))
      const ahead = (some: readonly StoredRecord[]): number =>
        some.filter(({ offset }) => offset > (done?.offset ?? -1)).length
      // Without output, records that the application ignores look like unfinished ones.
      const isBehind = ahead(missing) > tail || ahead(waiting) > TAIL_COMMITS * tail
      return [{ log, reads, records, waiting, missing, tail, isBehind, first, atMs }]
    })
  },
)

/** For each record of a partition with output: its offset, and when that output was sent, or seen in a store. */
function outputTimes(
  evidence: ApplicationEvidence,
  reads: PartitionReads,
): readonly { readonly offset: number; readonly atMs: number }[] {
  return compareAll(evidence).flatMap(({ expectation, matches }) =>
    matches.flatMap(({ inputs: [input], attempts: [sent], outputs: [row] }) => {
      const atMs = isToStore(expectation) ? row?.record.timestamp : sent?.send.atMs
      return input && atMs !== undefined && evidence.history.readsOf(input) === reads
        ? { offset: input.record.offset, atMs }
        : []
    }),
  )
}

/** Without commits, this shows the size of a batch: how many records were in hand when the output of each came. */
function heldOf(evidence: ApplicationEvidence, reads: PartitionReads): number[] {
  const { fetches } = reads
  let [at, fetchedEnd] = [0, 0]
  return outputTimes(evidence, reads)
    .toSorted((a, b) => a.atMs - b.atMs)
    .map(({ offset, atMs }) => {
      for (; (fetches[at]?.atMs ?? Infinity) <= atMs; at++)
        fetchedEnd = Math.max(fetchedEnd, fetches[at]?.to ?? 0)
      return Math.max(1, fetchedEnd - offset)
    })
}

/** How long the records that the application has fetched and not finished may take, at the pace that it has shown. */
export function workInHandMs(evidence: ApplicationEvidence): number {
  const latencies = watchedReads(evidence).flatMap((reads) => {
    const times = reads.firstFetchTimes()
    const starts = new Map([...times].reverse().map(([offset, atMs]) => [atMs, offset]))
    const since = (offset: number, atMs: number | undefined): number[] => {
      const fetchedMs = times.get(offset)
      // The time of a record in a burst is also that of those before it.
      const place = 1 + offset - (starts.get(fetchedMs ?? -1) ?? offset)
      return fetchedMs === undefined || atMs === undefined || atMs < fetchedMs
        ? []
        : [(atMs - fetchedMs) / Math.max(1, place)]
    }
    const sent = compareAll(evidence).flatMap(({ matches }) =>
      matches.flatMap(({ inputs: [input], attempts: [first] }) =>
        input && evidence.history.readsOf(input) === reads
          ? since(input.record.offset, first?.send.atMs)
          : [],
      ),
    )
    // A row is seen late, so it counts only where nothing else shows the pace.
    if (sent.length + reads.commits.length === 0)
      return outputTimes(evidence, reads).flatMap(({ offset, atMs }) => since(offset, atMs))
    return [...sent, ...reads.commits.flatMap(({ offset, atMs }) => since(offset - 1, atMs))]
  })
  const inHand = openWork(evidence).flatMap(({ reads, waiting }) =>
    waiting.filter(({ offset }) => offset < reads.next),
  )
  const { unsentOffsets, answers } = evidence.history.protocol
  // Whoever is in the middle of a commit has finished the work, and whoever asks where to begin has given it up.
  const isBeginning = [...answers.values()].some((it) => it.api === 'OffsetFetch' && it.errorCode)
  if (inHand.length === 0 || unsentOffsets !== undefined || isBeginning) return 0
  // Most records also wait for earlier ones; the quickest show the work alone.
  if (latencies.length === 0) return Number.POSITIVE_INFINITY
  // Without commits, the size of its batches shows in its output.
  const tails = openWork(evidence).reduce((sum, { tail }) => sum + tail, 0)
  const most = evidence.history.counts.commits === 0 ? tails : batchMax(evidence)
  const pacedMs = SLOWDOWN * Math.min(inHand.length, most) * quantile(latencies, 0.1)
  return Math.max(pacedMs, batchMs(evidence, most))
}

/**
 * The time for the batches in hand, whatever the pace was earlier. A backlog is what makes a batch large, and nothing
 * shows the work on a batch before its end.
 */
export function batchMs(evidence: ApplicationEvidence, most: number = batchMax(evidence)): number {
  const sizes = openWork(evidence).map(({ reads, waiting }) => {
    const offset = waiting[0]?.offset ?? -1
    const fetch = reads.fetches.findLast(({ from, to }) => from <= offset && offset < to)
    if (fetch === undefined) return 0
    const isOfFetch = (each: { readonly offset: number }): boolean =>
      fetch.from <= each.offset && each.offset < fetch.to
    const isBegun = outputTimes(evidence, reads).some((it) => isOfFetch(it) && it.atMs > fetch.atMs)
    return isBegun ? 0 : fetch.to - fetch.from
  })
  const records = Math.min(most, sumOf(sizes))
  return records > BATCH_RECORDS ? (records / BATCH_RECORDS) * evidence.plan.healing.withinMs : 0
}

/** A consumer that commits within the records of one fetch does not work on all that its client has fetched ahead. */
function batchMax(evidence: ApplicationEvidence): number {
  const watched = watchedReads(evidence)
  const amid = watched.flatMap(({ commits, fetches }) =>
    commits.filter(({ offset }) => fetches.some(({ from, to }) => from < offset && offset < to)),
  )
  const steps = watched.flatMap(({ commits }) =>
    commits.map(({ offset }, at) => offset - (commits[at - 1]?.offset ?? 0)),
  )
  return amid.length < AMID_MIN ? Infinity : TAIL_COMMITS * watched.length * quantile(steps, 0.99)
}

function quantile(numbers: readonly number[], share: number): number {
  return numbers.toSorted((a, b) => a - b)[Math.floor(share * numbers.length)] ?? 0
}
