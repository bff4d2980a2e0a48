// W08: the high watermark waits for every replica that the controller considers in sync.
import type { Invariant } from './invariant.ts'

/** The leader's maximal in-sync set contains the controller's, and equals it when no change is in flight. */
export const quorumSuperset: Invariant = {
  id: 'W08',
  name: 'quorum-superset',
  promise: "a leader commits a record only once every replica in the controller's ISR has it",
  watch: (scene, found) => ({
    replica(view, before) {
      const { broker, topic, partition, role, maximalIsr, isr, leaderEpoch } = view
      const isNews =
        maximalIsr !== before?.maximalIsr || before.highWatermark !== view.highWatermark
      if (role !== 'leader' || !isNews) return
      const truth = scene.truth(view)
      if (truth === undefined || truth.leaderEpoch !== leaderEpoch) return
      if (scene.isQuorumForgetful) return
      const left = truth.isr.find((each) => !maximalIsr.includes(each))
      const isSettled = !view.hasProposal && truth.partitionEpoch === view.partitionEpoch
      if (left === undefined && (!isSettled || isr.length === truth.isr.length)) return
      const name = `broker ${broker}, the leader of ${topic}-${partition},`
      if (left !== undefined) {
        const sentence = `${name} waits only for replicas ${list(maximalIsr)}, although the controller has ISR ${list(truth.isr)}`
        return found({ sentence, broker, topic, partition })
      }
      const sentence = `${name} has ISR ${list(isr)} in partition epoch ${view.partitionEpoch}, for which the controller has ${list(truth.isr)}`
      found({ sentence, broker, topic, partition })
    },
  }),
}

function list(brokers: readonly number[]): string {
  return `[${brokers.join(', ')}]`
}
