// W11: records that could once be read do not change.
import type { Invariant, PartitionPlace, Scene } from './invariant.ts'
import type { ReplicaView } from './views.ts'

interface Read {
  readonly from: number
  readonly to: number
  readonly hash: number
}

/** The newest leader's log begins with everything that earlier leaders have served. */
export const consistentRead: Invariant = {
  id: 'W11',
  name: 'consistent-read',
  promise: 'a record that consumers could read stays at its offset until it is deleted',
  watch: (scene, found) => {
    const reads = new Map<string, Read>()
    return {
      sampled() {
        for (const view of scene.changedReplicas()) {
          if (!isNewestLeader(scene, view) || scene.isCompacted(view)) continue
          const { broker, topic, partition } = view
          const key = keyOf(view)
          const known = reads.get(key)
          const from = view.logStartOffset
          const log = scene.log(view)
          reads.set(key, { from, to: view.highWatermark, hash: log.hash(from, view.highWatermark) })
          if (known === undefined || known.from !== from) continue
          if (log.hash(from, known.to) === known.hash) continue
          if (scene.isExcused(view, { fromOffset: from, toOffset: known.to })) continue
          const sentence = `broker ${broker} leads ${topic}-${partition} with different records below offset ${known.to} than consumers could read before`
          found({ sentence, broker, topic, partition })
        }
      },
    }
  },
}

function isNewestLeader(scene: Scene, view: ReplicaView): boolean {
  return view.role === 'leader' && (scene.truth(view)?.leaderEpoch ?? -1) <= view.leaderEpoch
}

function keyOf({ topicId, partition }: PartitionPlace): string {
  return `${topicId}-${partition}`
}
