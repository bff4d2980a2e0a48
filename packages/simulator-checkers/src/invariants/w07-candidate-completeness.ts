// W07: every electable replica has everything that was ever replicated.
import type { Breach, Invariant, Scene } from './invariant.ts'
import type { ReplicaView } from './views.ts'

/** Every running member of the in-sync set, and every eligible leader, could lead without losing anything. */
export const candidateCompleteness: Invariant = {
  id: 'W07',
  name: 'candidate-completeness',
  promise: 'every running replica in the ISR, or eligible to lead, has every committed record',
  watch: (scene, found) => ({
    replica(view, before) {
      const { broker, topic, partition, endOffset } = view
      if (view.role === 'leader' && view.maximalIsr !== before?.maximalIsr)
        checkNewcomers(view, before?.maximalIsr ?? view.isr, scene, found)
      const replicated = scene.trueHighWatermark(view)
      if (endOffset >= replicated) return
      const truth = scene.truth(view)
      const mayLead =
        truth?.isr.includes(broker) === true || truth?.eligibleLeaderReplicas.includes(broker)
      const loss = { fromOffset: endOffset, toOffset: replicated, lacking: broker }
      if (!mayLead || scene.isExcused(view, loss)) return
      const sentence = `broker ${broker} may be elected leader of ${topic}-${partition} with log end ${endOffset}, although offsets below ${replicated} were committed`
      found({ sentence, broker, topic, partition, offset: endOffset })
    },
  }),
}

/** A proposed member is in sync a moment later, and may have caught up by then: so it is checked now. */
function checkNewcomers(
  leader: ReplicaView,
  known: readonly number[],
  scene: Scene,
  found: (breach: Breach) => void,
): void {
  const { broker, topic, partition, leaderEpoch, maximalIsr } = leader
  // The proposals of a deposed leader are in vain.
  if (scene.truth(leader)?.leaderEpoch !== leaderEpoch) return
  const replicated = scene.trueHighWatermark(leader)
  for (const { broker: newcomer, endOffset } of scene.replicas(leader)) {
    const isNew = maximalIsr.includes(newcomer) && !known.includes(newcomer)
    if (!isNew || endOffset >= replicated) continue
    if (scene.isExcused(leader, { fromOffset: endOffset, toOffset: replicated })) continue
    const sentence =
      `broker ${broker} proposed adding broker ${newcomer} to the ISR of ${topic}-${partition} ` +
      `at log end ${endOffset}, although offsets below ${replicated} were committed`
    found({ sentence, broker, topic, partition, offset: endOffset })
  }
}
