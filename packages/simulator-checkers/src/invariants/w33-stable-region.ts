// W33: a region is read later than it is chosen, and must not pick up what has replaced its records (KAFKA-18723).
import { RecordBatch } from '@actorlog/records'
import type { Invariant } from './invariant.ts'

/** A reader would get records of a later leader as those of an earlier one, or half a batch of each. */
export const stableRegion: Invariant = {
  id: 'W33',
  name: 'stable-region',
  promise: 'a file region in a response has the same bytes however late it is sent',
  watch: (scene, found) => ({
    reread({ broker, sent, again }) {
      if (scene.isForgetful(broker)) return
      if (again !== undefined && Buffer.compare(sent, again) === 0) return
      const offset = RecordBatch.baseOffset(sent, 0)
      const what = again === undefined ? 'is no longer in its file' : 'now has other bytes'
      const sentence = `a region that broker ${broker} chose for a response, from offset ${offset}, ${what}`
      found({ sentence, broker, offset })
    },
  }),
}
