// C50: indexes match their logs. Brokers trust the indexes of closed segments: a wrong entry makes lookups skip
// records, and no other check would notice.
import type { Checker, Evidence, StoredReplica } from './checker.ts'
import { isCorruption, isDiskFault, storedLeaderOf } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { nameOf } from './ledger.ts'

/** Damages index files. Brokers may trust them until the next check. */
const DAMAGED_INDEX = 'D17'

/** Checks in-sync replicas only: others may have crashed during a write. */
export const trueIndex: Checker = {
  id: 'C50',
  name: 'true-index',
  promise:
    'each index entry matches a batch of its segment in offset, and in position or timestamp',
  check: (evidence: Evidence): readonly Finding[] =>
    evidence.replicas
      .filter((one) => one.wrongEntries.length > 0 && one.isInSync && one.isWhole)
      .filter((one) => storedLeaderOf(evidence, one) !== undefined && !isTouched(evidence, one))
      .map((one) => finding(evidence, one))
      .slice(0, FINDINGS_MAX),
}

function isTouched({ faultSpans }: Evidence, { broker }: StoredReplica): boolean {
  return faultSpans.some(
    (one) => one.kind === DAMAGED_INDEX || (isCorruption(one) && isDiskFault(one, broker)),
  )
}

/** Reports only the first wrong entry. */
function finding({ endedAtUs }: Evidence, replica: StoredReplica): Finding {
  const { topic, partition, broker, wrongEntries } = replica
  const { offset = 0, name, told, is } = wrongEntries[0] ?? {}
  const truth = is === undefined ? 'no batch ends there' : `it has ${is}`
  const sentence =
    `an index of ${nameOf(replica)} on broker ${broker} gives ${name} ${told} ` +
    `for the batch that ends at offset ${offset}, but ${truth}`
  return {
    checker: 'C50',
    sentence,
    atUs: endedAtUs,
    topic,
    partition,
    offset,
    broker,
    operations: [],
  }
}
