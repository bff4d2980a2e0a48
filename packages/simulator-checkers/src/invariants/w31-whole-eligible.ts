// W31: a broker that has crashed may lack committed records, and is no longer an eligible leader (KIP-966). If it were
// elected anyway, its log would become the truth, and the records of the others would look like an excusable loss.
import type { Invariant } from './invariant.ts'
import type { ImageView, NamedPartition } from './views.ts'

/** A broker that registers again after a crash is on no list of eligible leaders. */
export const wholeEligible: Invariant = {
  id: 'W31',
  name: 'whole-eligible',
  promise: 'a replica that has crashed since it was in sync is not an eligible leader',
  watch(scene, found) {
    /** The end offset of the newest metadata seen. */
    let seenTo = 0
    const epochs = new Map<number, number>()
    /** Brokers that did not shut down cleanly, and their epochs at that time. */
    const died = new Map<number, number>()
    const returns = new Map<number, Return>()
    return {
      brokerGone(broker) {
        const [left] = scene.leftBehind(broker)
        if (left === undefined && !died.has(broker)) died.set(broker, epochs.get(broker) ?? -1)
      },
      image(view) {
        // Metadata that was lost is written anew at offsets already seen, so a registration would pass unnoticed.
        if (view.endOffset <= seenTo || scene.isQuorumForgetful) return
        seenTo = view.endOffset
        for (const [broker, { epoch, fenced }] of view.registrations()) {
          epochs.set(broker, epoch)
          if (epoch <= (died.get(broker) ?? Number.POSITIVE_INFINITY)) continue
          const known = returns.get(broker)
          const back = known?.epoch === epoch ? known : returnOf(view, broker, epoch)
          returns.set(broker, back)
          // The registration may have been sent before the crash: only a live broker gets unfenced.
          if (fenced) continue
          died.delete(broker)
          for (const { topic, partition } of back.eligible) {
            const sentence = `broker ${broker} has restarted after a crash, but is still an eligible leader of ${topic}-${partition}`
            found({ sentence, broker, topic, partition })
          }
        }
      },
    }
  },
}

/** A registration after a crash, and where the broker is still eligible: once unfenced, it may lead there. */
interface Return {
  readonly epoch: number
  readonly eligible: readonly NamedPartition[]
}

function returnOf(view: ImageView, broker: number, epoch: number): Return {
  const eligible = [...view.partitions()].filter(({ truth }) =>
    truth.eligibleLeaderReplicas.includes(broker),
  )
  return { epoch, eligible }
}
