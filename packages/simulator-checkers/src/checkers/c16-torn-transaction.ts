// C16: a committed transaction is there as a whole, and once.
import type { Checker } from './checker.ts'
import { byKey } from './timeline.ts'
import { isCommitted, judgeTransactions, nameOf } from './transaction-facts.ts'

/** Judged by the final read, which began after every transaction had ended. */
export const tornTransaction: Checker = {
  id: 'C16',
  name: 'torn-transaction',
  promise: 'every record of a committed transaction is read, exactly once',
  check: (evidence) =>
    judgeTransactions('C16', evidence, function* (facts) {
      const { final, transactions } = facts
      if (final?.outcome !== 'ok') return
      const copies = byKey(final.values, (value) => value)
      for (const transaction of transactions.filter((one) => isCommitted(one, facts))) {
        for (const { value } of transaction.values) {
          const count = copies.get(value)?.length ?? 0
          if (count === 1) continue
          yield [
            `${nameOf(transaction)} is committed, but ${value} is there ${count} times`,
            transaction,
            final,
          ]
        }
      }
    }),
}
