// The name of a partition, in tables, messages and maps.
import type { TopicPartition } from '@actorlog/client'

/** `orders-0`, as Kafka writes it. */
export function partitionName({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`
}
