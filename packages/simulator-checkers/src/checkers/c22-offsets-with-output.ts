// C22: a group's offset is that of the last committed transaction that carried one.
import type { Checker } from './checker.ts'
import { mayForgetProducers } from './excuses.ts'
import { isCommitted, judgeTransactions, nameOf } from './transaction-facts.ts'

/** Otherwise the input of a transaction would be processed twice, or not at all. */
export const offsetsWithOutput: Checker = {
  id: 'C22',
  name: 'offsets-with-output',
  promise: 'the offsets of a transaction are committed together with its records',
  check: (evidence) =>
    judgeTransactions('C22', evidence, function* (facts) {
      const { final, transactions } = facts
      if (final?.outcome !== 'ok') return
      const mayExpire =
        mayForgetProducers(evidence) ||
        'offsets.retention.minutes' in evidence.plan.cluster.properties
      for (const [id, mark] of Object.entries(final.marks)) {
        const last = transactions.findLast(
          (one) => one.transactionalId === id && one.mark !== undefined && isCommitted(one, facts),
        )
        if (last === undefined || last.mark === mark || (mark === '' && mayExpire)) continue
        yield [
          `${nameOf(last)} is committed, but the group has ${mark === '' ? 'no offset' : `the offset of ${mark}`}`,
          last,
          final,
        ]
      }
    }),
}
