// Tells a reader which producer has written each record, so that it can recognize a batch that was stored twice.

import { RecordBatch, stepBatch } from '@actorlog/records'
import type { AnyTopic } from '../topic.ts'

/** A batch of an idempotent producer that is no part of a transaction. */
export interface ProducerBatch {
  readonly producerId: number
  readonly producerEpoch: number
  readonly baseSequence: number
  readonly baseOffset: number
  /** The offset after its last record. */
  readonly nextOffset: number
}

const topics = new WeakSet<AnyTopic>()
const found = new WeakMap<object, ProducerBatch[]>()

/** The same topic, for whose consumed batches `producerBatchesOf` has an answer. */
export function withProducerBatches<T extends AnyTopic>(topic: T): T {
  topics.add(topic)
  return topic
}

/** For a batch that a consumer has returned, in the order of their offsets. */
export function producerBatchesOf(consumed: object): readonly ProducerBatch[] {
  return found.get(consumed) ?? []
}

/** `bytes` are what the fetch has returned. */
export function noteProducerBatches(topic: AnyTopic, consumed: object, bytes: Uint8Array): void {
  if (!topics.has(topic)) return
  const batches: ProducerBatch[] = []
  found.set(consumed, batches)
  for (let at = 0; ;) {
    const size = stepBatch(bytes, at, bytes.length, RecordBatch.hasSafeIds)
    if (typeof size !== 'number') return
    const producerId = RecordBatch.producerId(bytes, at)
    const baseSequence = RecordBatch.baseSequence(bytes, at)
    if (producerId >= 0 && baseSequence >= 0 && !RecordBatch.isTransactional(bytes, at))
      batches.push({
        producerId,
        producerEpoch: RecordBatch.producerEpoch(bytes, at),
        baseSequence,
        baseOffset: RecordBatch.baseOffset(bytes, at),
        nextOffset: RecordBatch.nextOffset(bytes, at),
      })
    at += size
  }
}
