// W06: a leader has everything that was ever replicated.
import type { Invariant } from './invariant.ts'

/** The newest leader's log reaches the highest high watermark that ever existed. */
export const leaderCompleteness: Invariant = {
  id: 'W06',
  name: 'leader-completeness',
  promise: 'a new leader has every committed record',
  watch: (scene, found) => ({
    replica(view) {
      const { broker, topic, partition, role, leaderEpoch, endOffset } = view
      if (role !== 'leader') return
      const replicated = scene.trueHighWatermark(view)
      if (endOffset >= replicated) return
      // A deposed leader that does not know it yet may be behind.
      const truth = scene.truth(view)
      if (truth === undefined || truth.leaderEpoch > leaderEpoch) return
      if (scene.isExcused(view, { fromOffset: endOffset, toOffset: replicated })) return
      const sentence = `broker ${broker} leads ${topic}-${partition} in epoch ${leaderEpoch} with log end ${endOffset}, although offsets below ${replicated} were committed`
      found({ sentence, broker, topic, partition, offset: endOffset })
    },
  }),
}
