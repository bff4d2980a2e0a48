// W02: epochs only grow, even across restarts.
import type { Breach, Invariant, Scene } from './invariant.ts'
import type { ImageView, ReplicaView } from './views.ts'

/** Leader epochs of replicas and of batches, quorum epochs of voters, broker epochs. */
export const epochsGrow: Invariant = {
  id: 'W02',
  name: 'epochs-grow',
  promise:
    'leader, quorum and broker epochs never decrease, and neither do the leader epochs in a log',
  watch: (scene, found) => {
    const replicas = new Map<string, number>()
    const voters = new Map<number, number>()
    const registrations = new Map<number, { readonly epoch: number; readonly at: number }>()
    return {
      replica(view, before) {
        if (before?.leaderEpoch === view.leaderEpoch) return
        const { broker, topic, topicId, partition, leaderEpoch } = view
        const key = `${broker}/${topicId}-${partition}`
        const known = replicas.get(key) ?? -1
        replicas.set(key, leaderEpoch)
        if (leaderEpoch >= known || scene.isQuorumForgetful) return
        const sentence = `the leader epoch of ${topic}-${partition} on broker ${broker} went back from ${known} to ${leaderEpoch}`
        found({ sentence, broker, topic, partition })
      },
      voter({ broker, epoch }, before) {
        if (before?.epoch === epoch) return
        const known = voters.get(broker) ?? -1
        voters.set(broker, epoch)
        // Its vote and its epoch are stored on its disk.
        if (epoch >= known || scene.isForgetful(broker)) return
        found({
          sentence: `the quorum epoch of voter ${broker} went back from ${known} to ${epoch}`,
          broker,
        })
      },
      image(view) {
        if (!scene.isQuorumForgetful) checkRegistrations(view, registrations, found)
      },
      sampled() {
        for (const view of scene.changedReplicas()) checkBatches(scene, view, found)
      },
    }
  },
}

function checkRegistrations(
  image: ImageView,
  known: Map<number, { readonly epoch: number; readonly at: number }>,
  found: (breach: Breach) => void,
): void {
  for (const [broker, { epoch }] of image.registrations()) {
    const last = known.get(broker)
    // A broker that replays the log passes old states.
    if (last !== undefined && last.at > image.endOffset) continue
    known.set(broker, { epoch, at: image.endOffset })
    if (last === undefined || last.epoch <= epoch) continue
    found({
      sentence: `the broker epoch of broker ${broker} went back from ${last.epoch} to ${epoch}`,
      broker,
    })
  }
}

function checkBatches(scene: Scene, view: ReplicaView, found: (breach: Breach) => void): void {
  const { broker, topic, partition } = view
  let last = { epoch: -1, startOffset: -1 }
  for (const each of scene.log(view).epochs) {
    if (each.epoch < last.epoch) {
      const sentence =
        `the log of ${topic}-${partition} on broker ${broker} has leader epoch ${each.epoch} from offset ` +
        `${each.startOffset} on, after epoch ${last.epoch} from offset ${last.startOffset} on`
      return found({ sentence, broker, topic, partition, offset: each.startOffset })
    }
    last = each
  }
}
