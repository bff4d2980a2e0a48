// C39: at the end, the in-sync replicas of a partition have the same batches, and everything that readers have seen.
import type { Checker, Evidence, StoredBatch, StoredReplica } from './checker.ts'
import {
  deletedTo,
  finalReadOf,
  isCompacted,
  isCorruption,
  isDiskFault,
  isExcused,
  mayBeMisplaced,
} from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { nameOf } from './ledger.ts'

/** Replicas in sync are equal, batch by batch; where segments begin is up to each broker. */
export const replicasEqual: Checker = {
  id: 'C39',
  name: 'replicas-equal',
  promise:
    'the in-sync replicas of a partition have the same batches, and all that readers received',
  check(evidence: Evidence): readonly Finding[] {
    const findings = evidence.replicas.flatMap((replica) => unsound(evidence, replica))
    for (const [first, ...others] of inSync(evidence).values()) {
      const served = servedTo(evidence, first as StoredReplica)
      for (const replica of [first as StoredReplica, ...others])
        findings.push(...short(evidence, replica, served))
      // Each broker compacts on its own schedule.
      if (isCompacted(evidence, (first as StoredReplica).topic)) continue
      for (const other of others)
        findings.push(...different(evidence, first as StoredReplica, other))
    }
    return findings.slice(0, FINDINGS_MAX)
  },
}

/** By partition, with the leader first if it is in sync. */
function inSync({ replicas }: Evidence): Map<string, StoredReplica[]> {
  const partitions = new Map<string, StoredReplica[]>()
  for (const replica of replicas) {
    if (!replica.isInSync) continue
    const known = partitions.get(nameOf(replica)) ?? []
    partitions.set(nameOf(replica), replica.isLeader ? [replica, ...known] : [...known, replica])
  }
  return partitions
}

function servedTo(evidence: Evidence, replica: StoredReplica): number {
  const read = finalReadOf(evidence, replica)
  return read?.isComplete ? read.endOffset : 0
}

function endOf({ batches, logStartOffset }: StoredReplica): number {
  const last = batches.at(-1)
  return last === undefined ? logStartOffset : last.lastOffset + 1
}

function unsound(evidence: Evidence, replica: StoredReplica): Finding[] {
  const { broker } = replica
  const hasLied = evidence.faultSpans.some((one) => isCorruption(one) && isDiskFault(one, broker))
  if (hasLied) return []
  const torn = replica.batches
    .filter(({ isSound }) => !isSound)
    .map(({ baseOffset }) =>
      finding(evidence, replica, baseOffset, 'has a batch whose bytes do not match its CRC'),
    )
  if (replica.isWhole || isLeftDown(evidence, replica)) return torn
  return [...torn, finding(evidence, replica, endOf(replica), 'has bytes that are not a batch')]
}

/** When only a core was healed, other brokers stay down, perhaps with a partial write: recovery would truncate it. */
function isLeftDown({ plan }: Evidence, { isInSync }: StoredReplica): boolean {
  return plan.healing.mode === 'core' && !isInSync
}

function short(evidence: Evidence, replica: StoredReplica, served: number): Finding[] {
  const end = endOf(replica)
  // With an unreadable part, its end is unknown.
  if (end >= served || !replica.isWhole || isExcused(evidence, replica, end)) return []
  return [
    finding(
      evidence,
      replica,
      end,
      `is in sync with log end ${end}, although readers received offsets below ${served}`,
    ),
  ]
}

/** Only the first difference: everything after it follows from it. */
function different(evidence: Evidence, one: StoredReplica, other: StoredReplica): Finding[] {
  const start = Math.max(one.logStartOffset, other.logStartOffset)
  const end = Math.min(endOf(one), endOf(other))
  const [first, second] = [batchesIn(one, start, end), batchesIn(other, start, end)]
  if (first.length === second.length && first.every((batch, at) => isSame(batch, second[at])))
    return []
  // Deleted records may stay on a disk for a while, and replicas that copied the log later never had them.
  const readFrom = finalReadOf(evidence, one)?.logStartOffset ?? 0
  const keptFrom = Math.max(readFrom, deletedTo(evidence, one))
  const [ours, theirs] = [byOffset(first, keptFrom), byOffset(second, keptFrom)]
  const offsets = [...new Set([...ours.keys(), ...theirs.keys()])].sort((a, b) => a - b)
  for (const offset of offsets) {
    const [mine, its] = [ours.get(offset), theirs.get(offset)]
    if (mine !== undefined && isSame(mine, its)) continue
    if (isRotten(evidence, one, mine) || isRotten(evidence, other, its)) continue
    if (mine?.crc === its?.crc && (isTouched(evidence, one) || isTouched(evidence, other))) continue
    const said = `has ${described(its)} at offset ${offset}, but broker ${one.broker} has ${described(mine)}`
    return [finding(evidence, other, offset, said)]
  }
  return []
}

/** The batches with an offset in [start, end). */
function batchesIn({ batches }: StoredReplica, start: number, end: number): readonly StoredBatch[] {
  return batches.filter((it) => it.lastOffset >= start && it.baseOffset < end)
}

function byOffset(batches: readonly StoredBatch[], start: number): Map<number, StoredBatch> {
  const kept = batches.filter(({ lastOffset }) => lastOffset >= start)
  return new Map(kept.map((batch) => [batch.baseOffset, batch]))
}

function isSame(one: StoredBatch, other: StoredBatch | undefined): boolean {
  return (
    one.baseOffset === other?.baseOffset &&
    one.lastOffset === other.lastOffset &&
    one.leaderEpoch === other.leaderEpoch &&
    one.crc === other.crc
  )
}

/** Damaged batches have a finding of their own, or an excuse; one with a damaged header cannot even be listed. */
function isRotten(evidence: Evidence, replica: StoredReplica, batch?: StoredBatch): boolean {
  if (batch?.isSound === false) return true
  return batch === undefined && (isTouched(evidence, replica) || mayBeMisplaced(evidence))
}

/** Faults may have changed the fields that no checksum covers: a batch's offset and its leader epoch. */
function isTouched({ faultSpans }: Evidence, { broker }: StoredReplica): boolean {
  return faultSpans.some((one) => isDiskFault(one, broker))
}

function described(batch: StoredBatch | undefined): string {
  if (batch === undefined) return 'no batch'
  const { baseOffset, lastOffset, leaderEpoch, crc } = batch
  return `batch ${baseOffset} to ${lastOffset} of epoch ${leaderEpoch} with CRC ${crc.toString(16)}`
}

function finding(
  { endedAtUs }: Evidence,
  { topic, partition, broker }: StoredReplica,
  offset: number,
  said: string,
): Finding {
  const sentence = `${nameOf({ topic, partition })} on broker ${broker} ${said}`
  return {
    checker: 'C39',
    sentence,
    atUs: endedAtUs,
    topic,
    partition,
    offset,
    broker,
    operations: [],
  }
}
