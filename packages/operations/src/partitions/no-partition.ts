// The error for a partition that a topic does not have.
import { ExplainedError } from '@actorlog/user-io'

/** The error, for a topic with `count` partitions. */
export function noPartition(topic: string, partition: number, count: number): ExplainedError {
  return new ExplainedError(`${topic} has no partition ${partition}, only 0 to ${count - 1}`, {
    code: 'UNKNOWN_TOPIC_OR_PARTITION',
  })
}
