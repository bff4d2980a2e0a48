// Where the actors of a broker live. A partition and its coordinator live on the thread that `threadOfPartition` names.
// The first thread also has all that exists once: the listener and its connections, the gate, fetches, the controller.
import { javaHash } from '@actorlog/bytes'

/** The folder of a deleted replica keeps at least this much of a long name, and must belong to the same thread. */
const NAME_LENGTH_MAX = 200

/** One of the threads of a broker. */
export interface BrokerThread {
  readonly index: number
  readonly count: number
}

export const ONLY_THREAD: BrokerThread = { index: 0, count: 1 }

/**
 * A partition's thread. It goes by name, as folders and checkpoints do, and ignores case, as some disks do.
 */
export function threadOfPartition(topic: string, partition: number, threadCount: number): number {
  if (threadCount === 1) return 0
  const first = javaHash(topic.slice(0, NAME_LENGTH_MAX).toLowerCase()) >>> 0
  // Shifted once per round: of three brokers each leads every third partition, which would all meet on one thread.
  return (first + partition + Math.floor(partition / threadCount)) % threadCount
}

/** Whether the partition lives on that thread. */
export function isPlacedOn(thread: BrokerThread, topic: string, partition: number): boolean {
  return threadOfPartition(topic, partition, thread.count) === thread.index
}
