// C14: readers of committed records and offsets see nothing of a transaction before its commit, or without one.
import type { Checker } from './checker.ts'
import { judgeTransactions, nameOf } from './transaction-facts.ts'

/** Also covers a record sent after the end of its transaction, which belongs to none. */
export const abortedRead: Checker = {
  id: 'C14',
  name: 'aborted-read',
  promise: 'records and offsets of aborted or open transactions are never read as committed',
  check: (evidence) =>
    judgeTransactions('C14', evidence, function* ({ transactions, seen }) {
      for (const transaction of transactions) {
        const { values, mark, lateValue, commitAtUs = Number.POSITIVE_INFINITY } = transaction
        for (const text of [...values.map(({ value }) => value), mark, lateValue]) {
          const read = text === undefined ? undefined : seen.get(text)
          if (read === undefined) continue
          const what = `client ${read.client} read ${text} of ${nameOf(transaction)}`
          if (text === lateValue) yield [`${what}, which was sent after its end`, transaction, read]
          else if ((read.endedAtUs ?? evidence.endedAtUs) < commitAtUs) {
            yield [`${what}, which was not committed`, transaction, read]
          }
        }
      }
    }),
}
