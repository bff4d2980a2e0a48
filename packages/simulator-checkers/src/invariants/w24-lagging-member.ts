// W24: a replica that falls behind leaves the in-sync set: while it is a member, nothing new counts as replicated.
import type { Invariant, Scene } from './invariant.ts'
import type { ReplicaView } from './views.ts'

/** In multiples of `replica.lag.time.max.ms`: leaders check twice in that time, and timers may be late. */
const GRACE_FACTOR = 2
const MS_PER_SECOND = 1_000
/** Seconds in which the leader was active, and did nothing about it. */
const IDLE_SECONDS = 5

/** A member that has not reached the log end that its leader once had. */
interface Lag {
  readonly sinceMs: number
  readonly endOffset: number
  idleSeconds: number
  idleAtMs: number
}

/** A leader that is running and can reach the controller does not keep a lagging replica in sync. */
export const laggingMember: Invariant = {
  id: 'W24',
  name: 'lagging-member',
  promise: 'a replica that lags for too long is removed from the ISR',
  watch(scene, found) {
    /** By leadership, and by member. */
    const leaderships = new Map<string, Map<number, Lag>>()
    return {
      replica(view) {
        const { broker, topic, topicId, partition, role, leaderEpoch, isr, endOffset } = view
        if (role !== 'leader' || isr.length < 2) return
        const replicas = scene.replicas(view)
        const key = `${topicId}-${partition}@${leaderEpoch}`
        const lags = leaderships.get(key) ?? new Map<number, Lag>()
        leaderships.set(key, lags)
        for (const member of isr) {
          if (member === broker) continue
          const end = replicas.find((each) => each.broker === member)?.endOffset ?? -1
          const lag = lags.get(member)
          if (end >= endOffset) lags.delete(member)
          else if (lag === undefined || end >= lag.endOffset) {
            const sinceMs = scene.nowMs
            lags.set(member, { sinceMs, endOffset, idleSeconds: 0, idleAtMs: sinceMs })
          } else if (isTolerated(lag, view, scene)) {
            const ms = Math.round(scene.nowMs - lag.sinceMs)
            const sentence =
              `broker ${broker} keeps broker ${member} in the ISR of ${topic}-${partition}, ` +
              `although that has not reached offset ${lag.endOffset} in ${ms} ms`
            found({ sentence, broker, topic, partition, offset: end })
          }
        }
      },
    }
  },
}

/** Counts the seconds in which the leader tolerates the lag; reset while a change is in flight, or unknown to it. */
function isTolerated(lag: Lag, view: ReplicaView, scene: Scene): boolean {
  const { nowMs, lagMsMax } = scene
  if (nowMs - lag.sinceMs < GRACE_FACTOR * lagMsMax) return false
  const isUpToDate = scene.truth(view)?.partitionEpoch === view.partitionEpoch
  if (view.hasProposal || !isUpToDate) lag.idleSeconds = 0
  else if (nowMs - lag.idleAtMs >= MS_PER_SECOND) lag.idleSeconds++
  else return false
  lag.idleAtMs = nowMs
  return lag.idleSeconds >= IDLE_SECONDS
}
