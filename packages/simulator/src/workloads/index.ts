// The catalogue of workloads: one file per kind.

import { administration } from './administration.ts'
import { churn } from './churn.ts'
import { consumerGroup } from './consumer-group.ts'
import { deadLetters } from './dead-letters.ts'
import { deletion } from './deletion.ts'
import { group } from './group.ts'
import { queue } from './queue.ts'
import { reconnects } from './reconnects.ts'
import { shareGroup } from './share-group.ts'
import { streamsGroup } from './streams-group.ts'
import { transactions } from './transactions.ts'
import { watch } from './watch.ts'
import type { AnyWorkloadKind } from './workload.ts'

export { readAll } from './read-all.ts'
export type {
  AnyWorkloadKind,
  RunningWorkload,
  Stage,
} from './workload.ts'

/** All kinds. */
export const workloadKinds: readonly AnyWorkloadKind[] = [
  queue,
  group,
  consumerGroup,
  watch,
  administration,
  deletion,
  churn,
  transactions,
  shareGroup,
  streamsGroup,
  reconnects,
  deadLetters,
]
