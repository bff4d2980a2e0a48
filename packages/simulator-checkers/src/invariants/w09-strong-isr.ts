// W09: what any self-declared leader calls replicated is on every replica that is really in sync.
import type { Invariant } from './invariant.ts'

/** Even a deposed leader that does not know it yet serves nothing that could be lost. */
export const strongIsr: Invariant = {
  id: 'W09',
  name: 'strong-isr',
  promise: 'records below the high watermark of a leader are on every running replica in the ISR',
  watch: (scene, found) => ({
    replica(view, before) {
      const { broker, topic, partition, role, highWatermark } = view
      if (role !== 'leader' || highWatermark === before?.highWatermark) return
      const truth = scene.truth(view)
      const lacking = scene
        .replicas(view)
        .find((each) => each.endOffset < highWatermark && truth?.isr.includes(each.broker))
      if (lacking === undefined) return
      const loss = { fromOffset: lacking.endOffset, toOffset: highWatermark }
      if (scene.isExcused(view, { ...loss, lacking: lacking.broker })) return
      const sentence =
        `broker ${broker} set the high watermark of ${topic}-${partition} to ${highWatermark}, although ` +
        `broker ${lacking.broker}, which the controller has in the ISR, is only at log end ${lacking.endOffset}`
      found({ sentence, broker, topic, partition, offset: lacking.endOffset })
    },
  }),
}
