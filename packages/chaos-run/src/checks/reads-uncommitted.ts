// A consumer that gets the records of aborted transactions too.

import type { PartitionReads } from '../tap/reads.ts'
import { type Check, type Found, riskSeverity } from './finding.ts'

const CHANGELOG = /^changelog__|-changelog$/

export const readsUncommitted: Check = {
  name: 'reads-uncommitted',
  promise: 'transactions are read with read_committed',
  breach: 'transactions are read with read_uncommitted',
  isQuick: true,
  applies: ({ history }) => history.reads.some(commitsInTransactions) || undefined,
  find: (evidence) =>
    [...evidence.history.protocol.uncommittedReads].flatMap(
      ([topic, { atMs, isTransactional }]): Found[] => {
        const isExact = evidence.history.reads.some(
          (each) => each.topic === topic && commitsInTransactions(each),
        )
        // A framework reads its own changelog so to find its end, and restores only what is committed.
        if ((!isTransactional && !isExact) || CHANGELOG.test(topic)) return []
        const why = isTransactional
          ? 'is written in transactions'
          : 'has its offsets committed in transactions'
        return [
          {
            severity: riskSeverity(evidence),
            blame: 'application',
            summary: `${topic} ${why}, and is read with read_uncommitted, which delivers aborted records`,
            count: 0,
            story: [{ atMs, text: `records of ${topic} were fetched with read_uncommitted` }],
            remedy: 'the consumer reads uncommitted records; set isolation.level=read_committed',
          },
        ]
      },
    ),
}

function commitsInTransactions({ commits }: PartitionReads): boolean {
  return commits.some(({ isTransactional }) => isTransactional)
}
