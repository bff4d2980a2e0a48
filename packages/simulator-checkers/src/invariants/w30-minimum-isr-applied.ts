// W30: a changed setting takes effect. Stale caches and lost messages only show in the leader's behavior.
import type { Invariant } from './invariant.ts'

/** Meanwhile the broker may be opening and closing other replicas, a few at a time. */
const GRACE_MS = 2_000
/** A leader without activity for longer than this may not have seen the change yet. */
const BREAK_MS_MAX = 1_000

/** A leader uses the min.insync.replicas that its own broker knows for the topic. */
export const minimumIsrApplied: Invariant = {
  id: 'W30',
  name: 'minimum-isr-applied',
  promise: 'a leader soon applies a change of min.insync.replicas',
  watch(scene, found) {
    /** Leaders with a different number: since when, and when they were last seen. */
    const otherwise = new Map<string, { readonly sinceMs: number; readonly lastMs: number }>()
    return {
      replica(view) {
        const { broker, topic, topicId, partition, role, minInsyncReplicas } = view
        const key = `${broker} ${topicId}-${partition}`
        const wanted = role === 'leader' ? scene.minimumOf(view) : undefined
        if (wanted === undefined || wanted === minInsyncReplicas) {
          otherwise.delete(key)
          return
        }
        const { nowMs } = scene
        const before = otherwise.get(key)
        const isAtWork = before !== undefined && nowMs - before.lastMs <= BREAK_MS_MAX
        const sinceMs = isAtWork ? before.sinceMs : nowMs
        const isLate = scene.awakeMs(broker, sinceMs) >= GRACE_MS
        // Reported once.
        otherwise.set(key, { sinceMs: isLate ? Number.POSITIVE_INFINITY : sinceMs, lastMs: nowMs })
        if (!isLate) return
        const sentence = `broker ${broker} leads ${topic}-${partition} with min.insync.replicas ${minInsyncReplicas}, although its own metadata has had ${wanted} for over ${GRACE_MS} ms`
        found({ sentence, broker, topic, partition })
      },
    }
  },
}
