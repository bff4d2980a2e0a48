// C54: once a share group has confirmed that a record is accepted or rejected, no later fetch acquires it.
import type { Checker, Evidence } from './checker.ts'
import { isDuringFault, mayBeOfPast } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { nameOf } from './ledger.ts'
import { deliveriesOf } from './share-deliveries.ts'

/** Acknowledgements are durable. */
export const noRedelivery: Checker = {
  id: 'C54',
  name: 'no-redelivery',
  promise: 'a share group does not deliver a record again after it was accepted or rejected',
  check(evidence: Evidence): readonly Finding[] {
    const findings: Finding[] = []
    for (const { group, record, acquisitions, acknowledgements } of deliveriesOf(
      evidence,
    ).values()) {
      const final = acknowledgements.find(
        ({ type, operation }) =>
          (type === 'accept' || type === 'reject') &&
          operation.outcome === 'ok' &&
          !isDuringFault(evidence, operation, 'K'),
      )
      if (final === undefined) continue
      // As in Apache Kafka, a leader that does not know of its successor delivers from memory; it cannot acknowledge.
      const again = acquisitions.find(
        (one) => one.calledAtUs > (final.operation.endedAtUs ?? 0) && !mayBeOfPast(evidence, one),
      )
      if (again === undefined) continue
      const { topic, partition, offset, value } = record
      findings.push({
        checker: 'C54',
        sentence: `group ${group} delivered ${value} at ${nameOf(record)} offset ${offset} to client ${again.client}, after confirming its ${final.type} by client ${final.operation.client}`,
        atUs: again.endedAtUs ?? 0,
        ...{ topic, partition, offset },
        operations: [final.operation.index, again.index],
      })
    }
    return findings.slice(0, FINDINGS_MAX)
  },
}
