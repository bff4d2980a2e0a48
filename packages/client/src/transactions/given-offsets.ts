// Checks the argument of `sendOffsets`, and turns a consumer into the offsets it stands for.

import type { Millis } from '@actorlog/io-interfaces'
import type { Consumer } from '../consumer/consumer.ts'
import { KafkaConsumer } from '../consumer/kafka-consumer.ts'
import type { OffsetsToCommit } from '../consumer/source.ts'
import { ActorlogError } from '../errors.ts'
import type { TransactionOffset, TransactionOffsets } from './transaction.ts'

/** The offsets to commit with a transaction that began at `beganAt`. */
export function offsetsOf(
  given: Consumer<unknown, unknown> | TransactionOffsets,
  beganAt: Millis,
): OffsetsToCommit {
  if (given instanceof KafkaConsumer) return given.transactionOffsets(beganAt)
  const isExplicit = typeof given === 'object' && given !== null && 'group' in given
  if (!isExplicit || typeof given.group !== 'string' || !Array.isArray(given.offsets)) {
    throw new ActorlogError(
      'INVALID_ARGUMENT',
      'sendOffsets takes a consumer or { group, offsets }',
    )
  }
  if (!given.offsets.every(isOffset)) {
    const message = 'each offset is { topic, partition, offset }, with integers of at least 0'
    throw new ActorlogError('INVALID_ARGUMENT', message)
  }
  return { offsets: given, committed: () => {} }
}

function isOffset(given: Partial<TransactionOffset> | null | undefined): boolean {
  const { topic, partition = -1, offset } = given ?? {}
  const isNumeric = typeof offset === 'bigint' || typeof offset === 'number'
  const isInRange = isNumeric && offset >= 0 && Number.isSafeInteger(Number(offset))
  return typeof topic === 'string' && partition >= 0 && (partition | 0) === partition && isInRange
}
