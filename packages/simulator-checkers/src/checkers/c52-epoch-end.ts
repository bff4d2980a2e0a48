// C52: the end offset of a leader epoch lets a client detect truncation (KIP-320): records read from that epoch or
// earlier ones are below it, and those of later epochs are at or above it.
import type { EpochEndOperation, PollOperation } from '../history/operation.ts'
import type { Checker, Evidence } from './checker.ts'
import {
  coveredTo,
  deletedTo,
  haveDisksCorrupted,
  isCompacted,
  isDamaged,
  isDuringFault,
  isForgetful,
} from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { nameOf } from './ledger.ts'
import { byKey } from './timeline.ts'

/** Checks the last record of each fetch, the only one whose epoch the history has. */
export const epochEnd: Checker = {
  id: 'C52',
  name: 'epoch-end',
  promise: 'a leader epoch ends after its last record, and no later than the next epoch begins',
  check(evidence: Evidence): readonly Finding[] {
    const asked = evidence.operations.filter(
      (one): one is EpochEndOperation =>
        one.f === 'epochEnd' && one.outcome === 'ok' && one.offset >= 0,
    )
    if (asked.length === 0 || haveDisksCorrupted(evidence, evidence.endedAtUs)) return []
    const polls = evidence.operations.filter(
      (one): one is PollOperation => one.f === 'poll' && one.readEpoch >= 0,
    )
    const reads = byKey(polls, nameOf)
    return [...byKey(asked, nameOf)]
      .filter(([, [first]]) => first !== undefined && isWhole(evidence, first))
      .flatMap(([name, ofPartition]) =>
        ofPartition.flatMap((one) => wrongOf(evidence, one, reads.get(name) ?? [])),
      )
      .slice(0, FINDINGS_MAX)
  },
}

/** Deleting the start of a log also deletes its epochs. */
function isWhole(evidence: Evidence, place: EpochEndOperation): boolean {
  return (
    !isDamaged(evidence, place) &&
    !isForgetful(evidence, place.topic) &&
    deletedTo(evidence, place) === 0
  )
}

function wrongOf(
  evidence: Evidence,
  one: EpochEndOperation,
  polls: readonly PollOperation[],
): Finding[] {
  const { epoch, offset: endOffset, topic, partition, client, endedAtUs, index } = one
  const read = polls.find(({ readEpoch, offsets, endedAtUs: readAtUs = 0 }) => {
    const last = offsets.at(-1) as number
    const isBefore = last < endOffset
    if (readAtUs >= one.calledAtUs || readEpoch <= epoch === isBefore) return false
    return !(isBefore && isCompactedAway(evidence, one, last))
  })
  if (read === undefined || isDuringFault(evidence, one, 'K') || !isKnown(evidence, one, read))
    return []
  const offset = read.offsets.at(-1) as number
  const sentence =
    `client ${client} was told that epoch ${epoch} of ${nameOf(one)} ended at ${endOffset}, ` +
    `although offset ${offset} had been read with epoch ${read.readEpoch}`
  const operations = [read.index, index]
  return [{ checker: 'C52', sentence, atUs: endedAtUs ?? 0, topic, partition, offset, operations }]
}

/**
 * Whether compaction has removed everything from `from` to the end that was answered. A replica learns where an epoch
 * begins from the first batch that it has of it, which is later if it copies or recovers a compacted log.
 */
function isCompactedAway(evidence: Evidence, one: EpochEndOperation, from: number): boolean {
  const final = evidence.finalReads.find((read) => nameOf(read) === nameOf(one))
  if (final === undefined || !isCompacted(evidence, one.topic)) return false
  return (
    coveredTo(final) >= one.offset &&
    final.offsets.every((offset) => offset < from || offset >= one.offset)
  )
}

/** Whether the leader asked was elected in the newest epoch at the time of the read: it must have the record. */
function isKnown(
  { elections }: Evidence,
  { topic, partition, askedEpoch }: EpochEndOperation,
  { endedAtUs = 0 }: PollOperation,
): boolean {
  return elections.every(
    (one) =>
      one.leaderEpoch <= askedEpoch ||
      one.atUs > endedAtUs ||
      one.topic !== topic ||
      one.partition !== partition,
  )
}
