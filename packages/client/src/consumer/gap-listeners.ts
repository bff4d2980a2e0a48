// Tells a reader which offsets the log lacks. Its records cannot: transaction markers and aborted records take offsets
// too, just as the records that compaction has removed.

import { RecordBatch, stepBatch } from '@actorlog/records'
import type { AnyTopic } from '../topic.ts'
import type { FetchedChunk } from './fetched-chunk.ts'

/** Takes the offsets from `from` up to, but not including, `to`, of which some or all are not in the log. */
export type GapListener = (partition: number, from: number, to: number) => void

const listeners = new WeakMap<AnyTopic, GapListener>()

/** The same topic, whose consumer calls the listener for each gap before it delivers the records behind that gap. */
export function withGapListener<T extends AnyTopic>(topic: T, listener: GapListener): T {
  listeners.set(topic, listener)
  return topic
}

/** For a chunk of which nothing is read yet. */
export function noteGaps(topic: AnyTopic, { partition, bytes, nextOffset }: FetchedChunk): void {
  const listener = listeners.get(topic)
  if (listener === undefined) return
  for (let [at, expected] = [0, nextOffset]; ;) {
    const size = stepBatch(bytes, at, bytes.length, RecordBatch.hasSafeIds)
    if (typeof size !== 'number') return
    const [base, next] = [RecordBatch.baseOffset(bytes, at), RecordBatch.nextOffset(bytes, at)]
    if (base > expected) listener(partition, expected, base)
    if (RecordBatch.recordCount(bytes, at) < next - base) listener(partition, base, next)
    expected = Math.max(expected, next)
    at += size
  }
}
