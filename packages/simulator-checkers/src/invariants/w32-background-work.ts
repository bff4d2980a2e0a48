// W32: background work publishes its result only when the preconditions hold.
import type { Invariant } from './invariant.ts'

/** A power failure keeps a new name without the bytes behind it; a truncation cannot bring compacted records back. */
export const backgroundWork: Invariant = {
  id: 'W32',
  name: 'background-work',
  promise:
    'a compacted segment, snapshot or checkpoint is synced before it replaces the old one, and only committed records are compacted',
  watch: (scene, found) => ({
    replaced({ broker, path, isDurable, endOffset, place }) {
      if (scene.isForgetful(broker)) return
      if (!isDurable)
        return found({ sentence: `broker ${broker} renamed ${path} before it was synced`, broker })
      if (place === undefined) return
      const committed = scene.trueHighWatermark(place)
      if (endOffset <= committed) return
      const sentence = `broker ${broker} compacted ${path} up to offset ${endOffset}, although only offsets below ${committed} were committed`
      found({ sentence, broker, offset: committed })
    },
  }),
}
