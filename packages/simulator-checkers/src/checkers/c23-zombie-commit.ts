// C23: once a producer has taken over a transactional id, no earlier one can commit.
import type { Checker } from './checker.ts'
import { isCommitted, judgeTransactions, nameOf } from './transaction-facts.ts'

/** A commit that was sent before the takeover was complete may still win. */
export const zombieCommit: Checker = {
  id: 'C23',
  name: 'zombie-commit',
  promise: 'a producer cannot commit after a newer one has taken over its transactional id',
  check: (evidence) =>
    judgeTransactions('C23', evidence, function* (facts) {
      for (const transaction of facts.transactions) {
        const { transactionalId, commitAtUs, init } = transaction
        const ownAtUs = evidence.operations[init]?.endedAtUs
        if (commitAtUs === undefined || ownAtUs === undefined || !isCommitted(transaction, facts))
          continue
        const newer = facts.inits.find(
          (one) =>
            one.transactionalId === transactionalId &&
            one.outcome === 'ok' &&
            one.calledAtUs > ownAtUs &&
            (one.endedAtUs ?? commitAtUs) < commitAtUs,
        )
        if (newer === undefined) continue
        yield [
          `${nameOf(transaction)} was committed after client ${newer.client} had taken the id over`,
          newer,
          transaction,
        ]
      }
    }),
}
