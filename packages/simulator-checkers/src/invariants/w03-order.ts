// W03: the offsets of a replica are in order.
import type { Invariant } from './invariant.ts'

/** Log start ≤ last stable offset ≤ high watermark ≤ log end. */
export const order: Invariant = {
  id: 'W03',
  name: 'order',
  promise: 'on every replica, log start ≤ last stable offset ≤ high watermark ≤ log end',
  watch: (_scene, found) => ({
    replica(view) {
      const { logStartOffset: start, lastStableOffset: stable, highWatermark, endOffset } = view
      if (start <= stable && stable <= highWatermark && highWatermark <= endOffset) return
      const { broker, topic, partition } = view
      found({
        sentence:
          `${topic}-${partition} on broker ${broker} has log start ${start}, last stable offset ${stable}, ` +
          `high watermark ${highWatermark} and log end ${endOffset}`,
        broker,
        topic,
        partition,
      })
    },
  }),
}
