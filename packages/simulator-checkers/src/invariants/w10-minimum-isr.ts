// W10: acks=all is answered once enough replicas have the record.
import type { Invariant } from './invariant.ts'

/** The high watermark only advances with enough replicas in sync, all of which have reached it; answers follow it. */
export const minimumIsr: Invariant = {
  id: 'W10',
  name: 'minimum-isr',
  promise:
    'acks=all is acknowledged once the whole ISR has the records, and at least min.insync.replicas',
  watch: (scene, found) => ({
    replica(view, before) {
      const { broker, topic, partition, role, highWatermark, maximalIsr } = view
      const isSameLeader =
        before !== undefined && before.role === 'leader' && before.leaderEpoch === view.leaderEpoch
      if (role !== 'leader' || !isSameLeader || highWatermark <= before.highWatermark) return
      const { replicas = [broker], addingReplicas = [] } = scene.truth(view) ?? {}
      // The leader may not know yet of replicas that are being added.
      const least = Math.min(view.minInsyncReplicas, replicas.length - addingReplicas.length)
      // One message may lower the minimum, which commits records, and then shrink the ISR.
      const wasEnough =
        before.minInsyncReplicas !== view.minInsyncReplicas && before.maximalIsr.length >= least
      if (maximalIsr.length < least && !wasEnough) {
        const sentence = `broker ${broker} advanced the high watermark of ${topic}-${partition} to ${highWatermark} with ${maximalIsr.length} in sync, although min.insync.replicas requires ${least}`
        return found({ sentence, broker, topic, partition, offset: highWatermark })
      }
      const lacking = scene
        .replicas(view)
        .find((each) => each.endOffset < highWatermark && maximalIsr.includes(each.broker))
      if (lacking === undefined) return
      const loss = { fromOffset: lacking.endOffset, toOffset: highWatermark }
      if (scene.isExcused(view, { ...loss, lacking: lacking.broker })) return
      const sentence = `broker ${broker} advanced the high watermark of ${topic}-${partition} to ${highWatermark}, although broker ${lacking.broker}, which it has in the ISR, is only at log end ${lacking.endOffset}`
      found({ sentence, broker, topic, partition, offset: lacking.endOffset })
    },
    acknowledged(at) {
      const { topic, partition, lastOffset } = at
      const replicated = scene.trueHighWatermark(at)
      if (lastOffset < replicated) return
      const sentence = `offset ${lastOffset} of ${topic}-${partition} was acknowledged with acks=all before it was committed: the high watermark was ${replicated}`
      found({ sentence, topic, partition, offset: lastOffset })
    },
  }),
}
