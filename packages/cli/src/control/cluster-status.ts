// The status of a cluster as commands receive it.

import type { ClusterSummary } from '@actorlog/broker'
import { plural } from '@actorlog/user-io/text'

/** The current state of the cluster. */
export type ClusterStatus = ClusterSummary

/** The current state of one broker. */
export type BrokerStatus = ClusterSummary['brokers'][number]

/** The topics, the partitions and their health, in one line. */
export function countsText({
  topics,
  partitions,
  underReplicated,
  offline,
}: ClusterStatus): string {
  if (topics === null || partitions === null)
    return 'topics and partitions unknown, no broker responds'
  const health = `${underReplicated} under-replicated, ${offline} offline`
  return `${plural(topics, 'topic')}, ${plural(partitions, 'partition')}, ${health}`
}
