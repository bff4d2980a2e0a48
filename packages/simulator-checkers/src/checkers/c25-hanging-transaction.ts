// C25: in a healthy cluster, no transaction outlives its producer's successor.
import type { Checker } from './checker.ts'
import { judgeTransactions } from './transaction-facts.ts'

/** One that does would hold up all readers of committed records forever. */
export const hangingTransaction: Checker = {
  id: 'C25',
  name: 'hanging-transaction',
  promise: 'when all producers are fenced, every partition and offset can be read to its end',
  check(evidence) {
    if (evidence.plan.healing.mode !== 'all' || evidence.unsettled.length > 0) return []
    return judgeTransactions('C25', evidence, function* ({ final }) {
      if (final === undefined || final.outcome === 'ok') return
      yield [final.error ?? 'the committed records were not read to their end in time', final]
    })
  },
}
