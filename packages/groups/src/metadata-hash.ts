// The hash of the topics that a modern group subscribes to. It is stored with the group's epoch, so that any
// coordinator notices a topic that was created, deleted or given more partitions. Apache Kafka computes another value,
// which costs a group one new epoch when its directory moves.
import type { TopicDirectory } from './call.ts'

const FNV_OFFSET = 0x811c9dc5
const FNV_PRIME = 0x01000193

/** Independent of the order of the names; 0 if none of the topics exists. */
export function metadataHash(topics: TopicDirectory, names: Iterable<string>): bigint {
  let sum = 0n
  for (const name of names) {
    const id = topics.idOf(name)
    if (id === undefined) continue
    const count = topics.partitionCount(name)
    sum += (fnv1a(`${count} ${id}`) << 32n) | fnv1a(`${id} ${count} ${name}`)
  }
  return BigInt.asIntN(64, sum)
}

function fnv1a(text: string): bigint {
  let hash = FNV_OFFSET
  for (let at = 0; at < text.length; at += 1)
    hash = Math.imul(hash ^ text.charCodeAt(at), FNV_PRIME)
  return BigInt(hash >>> 0)
}
