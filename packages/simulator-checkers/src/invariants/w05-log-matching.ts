// W05: replicas of a partition hold the same bytes.
import type { Invariant, Scene } from './invariant.ts'
import type { BatchView, ReplicaView } from './views.ts'

/**
 * Any two replicas are equal below the lower of their high watermarks. Each compacts in its own time, so there they are
 * equal in what both still have.
 */
export const logMatching: Invariant = {
  id: 'W05',
  name: 'log-matching',
  promise: 'replicas of a partition are identical up to the lower of their high watermarks',
  watch: (scene, found) => ({
    sampled() {
      for (const view of scene.changedReplicas())
        for (const other of scene.replicas(view)) {
          // Compares each pair once.
          if (view.broker >= other.broker) continue
          const offset = differences(scene, view, other).find((each) => {
            const fromOffset = Math.min(endBefore(scene, view, each), endBefore(scene, other, each))
            return !scene.isExcused(view, { fromOffset, toOffset: Infinity })
          })
          if (offset === undefined) continue
          const { broker, topic, partition } = view
          const upTo = Math.min(view.highWatermark, other.highWatermark)
          const sentence = `the replicas of ${topic}-${partition} on brokers ${broker} and ${other.broker} differ below offset ${upTo}, which is committed on both`
          found({ sentence, broker, topic, partition, offset })
        }
    },
  }),
}

/** The first offsets of the batches that differ. */
function differences(scene: Scene, one: ReplicaView, other: ReplicaView): readonly number[] {
  const from = Math.max(one.logStartOffset, other.logStartOffset)
  const to = Math.min(one.highWatermark, other.highWatermark)
  if (to <= from) return []
  const [own, its] = [scene.log(one), scene.log(other)]
  if (own.hash(from, to) === its.hash(from, to)) return []
  const [left, right] = [own.batches(from, to), its.batches(from, to)]
  const mayLack = scene.isCompacted(one)
  const offsets: number[] = []
  for (let [l, r] = [0, 0]; l < left.length || r < right.length;) {
    const [a, b] = [left[l], right[r]]
    if (a !== undefined && b !== undefined && overlap(a, b)) {
      if (!isSame(a, b, mayLack)) offsets.push(Math.min(a.baseOffset, b.baseOffset))
      l++
      r++
      continue
    }
    const [leftAt, rightAt] = [a?.baseOffset ?? Infinity, b?.baseOffset ?? Infinity]
    if (!mayLack) offsets.push(Math.min(leftAt, rightAt))
    if (leftAt < rightAt) l++
    else r++
  }
  return offsets
}

/** Damage makes the rest of its segment unreadable, so a difference begins where the last batch before it ends. */
function endBefore(scene: Scene, view: ReplicaView, offset: number): number {
  return scene.log(view).batches(0, offset).at(-1)?.endOffset ?? 0
}

function overlap(one: BatchView, other: BatchView): boolean {
  return one.baseOffset < other.endOffset && other.baseOffset < one.endOffset
}

/** Compaction keeps the offsets and the epoch of a batch that it rewrites. */
function isSame(one: BatchView, other: BatchView, isCompacted: boolean): boolean {
  if (one.baseOffset !== other.baseOffset || one.endOffset !== other.endOffset) return false
  if (one.leaderEpoch !== other.leaderEpoch) return false
  return one.crc === other.crc || (isCompacted && (one.isRewritten || other.isRewritten))
}
