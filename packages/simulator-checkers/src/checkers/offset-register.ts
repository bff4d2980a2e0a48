// The offsets of groups as registers: the writer and the readers of each value, and the reads that are stale.
import type { AdminOperation, CommitOperation, CommittedOperation } from '../history/operation.ts'
import type { Evidence } from './checker.ts'
import { isForgotten, mayBeOfPast } from './excuses.ts'
import { byKey, type Fact, highestBefore } from './timeline.ts'

/** One value of a register, with its reads. */
export interface WrittenOffset {
  /** Empty for the initial value of a register. */
  readonly mark: string
  readonly commit: CommitOperation | undefined
  readonly calledAtUs: number
  /** The latest time at which it was written; infinite when the outcome is unknown. */
  readonly endedAtUs: number
  readonly reads: CommittedOperation[]
}

/** One partition's offset of one group. */
export interface OffsetRegister {
  /** `billing of orders-0`. */
  readonly name: string
  readonly topic: string
  readonly partition: number
  readonly writes: ReadonlyMap<string, WrittenOffset>
  readonly reads: readonly CommittedOperation[]
}

/** A read that returns an old commit although a later one had ended. */
export interface StaleRead {
  readonly read: CommittedOperation
  readonly write: WrittenOffset
  readonly newer: Fact
}

/** APIs that delete offsets. */
export const WIPING: readonly string[] = ['DeleteGroups', 'OffsetDelete']

/** Faults that write an old commit again: requests that are executed twice, or much later. */
const REPEATING: Readonly<Record<string, RegExp>> = {
  K05: /, OffsetCommit$/,
  N07: /^client-/,
  N22: /^client-/,
}

/** The time from which faults may have repeated old commits after newer ones: later reads prove nothing. */
export function commitsRepeatedFromUs({ faultSpans }: Evidence): number {
  const repeating = faultSpans.filter(({ kind, where }) => REPEATING[kind]?.test(where))
  return Math.min(...repeating.map(({ fromUs }) => fromUs))
}

/** All registers without deletions; without groups whose commits were lost to faults. */
export function registersOf(evidence: Evidence): readonly OffsetRegister[] {
  const { operations } = evidence
  const requests = operations.filter((one) => one.f === 'admin')
  const repeatedFromUs = commitsRepeatedFromUs(evidence)
  const wiped = new Set(
    requests.flatMap(({ api, request }) =>
      WIPING.includes(api) ? (request as { readonly group: string }).group : [],
    ),
  )
  const deleted = new Set(requests.flatMap(deletedBy))
  const offsets = operations.filter(
    (one) =>
      (one.f === 'commit' || one.f === 'committed') &&
      !deleted.has(one.topic) &&
      !wiped.has(one.group),
  ) as (CommitOperation | CommittedOperation)[]
  // Only commits must be complete: a deposed coordinator still answers reads from memory.
  const told = offsets.filter(
    (one) =>
      one.f === 'commit' ||
      ((one.endedAtUs ?? repeatedFromUs) < repeatedFromUs && !mayBeOfPast(evidence, one)),
  )
  const registers = byKey(told, (one) => `group ${one.group}, ${one.topic}-${one.partition}`)
  return [...registers]
    .filter(([, [first]]) => first !== undefined && !isForgotten(evidence, first.group))
    .map(([name, all]) => registerOf(name, all))
}

/** Deleting a topic also deletes the offsets that groups have committed for it. */
function deletedBy({ api, request }: AdminOperation): string[] {
  if (api !== 'DeleteTopics') return []
  const { topic } = request as { readonly topic?: string }
  return topic === undefined ? [] : [topic]
}

function registerOf(
  name: string,
  operations: readonly (CommitOperation | CommittedOperation)[],
): OffsetRegister {
  const never = Number.NEGATIVE_INFINITY
  const empty = { mark: '', commit: undefined, calledAtUs: never, endedAtUs: never, reads: [] }
  const writes = new Map<string, WrittenOffset>([['', empty]])
  for (const one of operations) if (one.f === 'commit') writes.set(one.mark, writtenBy(one))
  const reads = operations.filter((one) => one.f === 'committed' && one.outcome === 'ok')
  for (const read of reads) writes.get(read.mark)?.reads.push(read as CommittedOperation)
  const { topic, partition } = operations[0] as CommitOperation
  return { name, topic, partition, writes, reads: reads as CommittedOperation[] }
}

function writtenBy(commit: CommitOperation): WrittenOffset {
  const { mark, outcome, calledAtUs, endedAtUs } = commit
  const end = outcome === 'ok' ? (endedAtUs as number) : Number.POSITIVE_INFINITY
  return { mark, commit, calledAtUs, endedAtUs: end, reads: [] }
}

/** Commit c was there, then commit d was called and ended, and then c was read. */
export function staleReads({ writes, reads }: OffsetRegister): readonly StaleRead[] {
  const facts: Fact[] = []
  for (const { commit } of writes.values())
    if (commit?.outcome === 'ok')
      facts.push({
        endedAtUs: commit.endedAtUs as number,
        floor: commit.calledAtUs,
        operation: commit.index,
      })
  const newest = highestBefore(facts)
  return reads.flatMap((read) => {
    const write = writes.get(read.mark)
    const newer = newest(read.calledAtUs)
    if (write === undefined || newer === undefined) return []
    const provenAtUs = write.reads.reduce(
      (least, one) => Math.min(least, one.endedAtUs as number),
      write.endedAtUs,
    )
    return newer.floor > provenAtUs ? [{ read, write, newer }] : []
  })
}
