// C02: records that were read or acknowledged do not vanish from later reads.
import type { Checker, Evidence } from './checker.ts'
import { coveredTo, isCompacted, isExcused } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { ledgersOf, nameOf, type PartitionLedger, type Sight } from './ledger.ts'
import { ackedBy, hasOf, type PassedOver, passedOver } from './passed-over.ts'

/** Records that were read once are still there; acknowledged ones are left to C03 where there is a final read. */
export const lostWrite: Checker = {
  id: 'C02',
  name: 'lost-write',
  promise: 'a record that was acknowledged or read once does not vanish from later reads',
  check(evidence: Evidence): readonly Finding[] {
    const passed = passedOver(evidence).filter(({ meaning }) => meaning === 'lost')
    const gone = ledgersOf(evidence).flatMap((ledger) => vanished(evidence, ledger))
    return [...passed.map(neverRead), ...gone].slice(0, FINDINGS_MAX)
  },
}

function neverRead({ poll, offset, value, witnesses }: PassedOver): Finding {
  const { topic, partition, index, endedAtUs } = poll
  return {
    checker: 'C02',
    sentence:
      `${value} was acknowledged at ${nameOf(poll)} offset ${offset}, ` +
      'but readers got past that offset and none of them received it',
    atUs: endedAtUs ?? 0,
    topic,
    partition,
    offset,
    operations: [...witnesses, index],
  }
}

function vanished(evidence: Evidence, ledger: PartitionLedger): Finding[] {
  const { topic, partition, final, sights } = ledger
  if (final === undefined || isCompacted(evidence, topic)) return []
  const has = hasOf(final)
  const covered = coveredTo(final)
  const missed = sights.filter(
    ({ offset, record }) =>
      !has(offset) && offset >= final.logStartOffset && offset < covered && record !== undefined,
  )
  if (missed.length === 0) return []
  const acked = ackedBy(ledger)
  return missed
    .filter(({ offset }) => !acked.has(offset) && !isExcused(evidence, ledger, offset))
    .map(({ offset, value, reader, record }: Sight) => ({
      checker: 'C02',
      sentence: `${value} was read at ${nameOf(ledger)} offset ${offset}, but after healing nothing is there`,
      atUs: evidence.operations[reader]?.endedAtUs ?? evidence.endedAtUs,
      topic,
      partition,
      offset,
      operations: [...(record === undefined ? [] : [record.send.index]), reader],
    }))
}
