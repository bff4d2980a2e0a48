// W04: replicated records stay replicated.
import type { Invariant } from './invariant.ts'

/** A leader's high watermark only grows; a follower never truncates below its own. */
export const highWatermarkGrows: Invariant = {
  id: 'W04',
  name: 'high-watermark-grows',
  promise:
    'a leader never lowers its high watermark, and no replica truncates its log below its own',
  watch: (scene, found) => ({
    replica(view, before) {
      if (before === undefined) return
      const { broker, topic, partition, highWatermark, endOffset, leaderEpoch } = view
      const isSameLeader =
        view.role === 'leader' && before.role === 'leader' && before.leaderEpoch === leaderEpoch
      const falls = isSameLeader && highWatermark < before.highWatermark
      const cuts = endOffset < before.endOffset && endOffset < before.highWatermark
      if (!falls && !cuts) return
      const loss = { fromOffset: cuts ? endOffset : highWatermark, toOffset: before.highWatermark }
      if (scene.isExcused(view, loss)) return
      const name = `${topic}-${partition}`
      const sentence = falls
        ? `broker ${broker}, the leader of ${name} in epoch ${leaderEpoch}, lowered its high watermark from ${before.highWatermark} to ${highWatermark}`
        : `broker ${broker} truncated ${name} from log end ${before.endOffset} to ${endOffset}, below its high watermark ${before.highWatermark}`
      found({ sentence, broker, topic, partition, offset: cuts ? endOffset : highWatermark })
    },
  }),
}
