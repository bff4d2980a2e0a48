// How the usual Kafka clients choose the partition of a key. Pure.
import { crc32 } from 'node:zlib'
import { partitionOfKey } from '@actorlog/bytes'
import { hashOf, latin1 } from '@actorlog/io-node/byte-strings'

/** A way to place keys. */
export interface Partitioner {
  /** For warnings. */
  readonly name: string
  partitionOf(key: Uint8Array, partitions: number): number
}

export const MURMUR2: Partitioner = {
  name: 'murmur2 (Java, kafkajs, actorlog)',
  partitionOf: partitionOfKey,
}

export const PARTITIONERS: readonly Partitioner[] = [
  MURMUR2,
  { name: 'CRC32 (librdkafka)', partitionOf: (key, count) => crc32(key) % count },
  { name: 'FNV-1a (Sarama)', partitionOf: (key, count) => Math.abs(hashOf(latin1(key))) % count },
]
