// W25: a quorum leader without followers resigns. Otherwise brokers that only reach this one would wait for it forever.
import type { Invariant } from './invariant.ts'
import type { VoterView } from './views.ts'

/** A leader resigns after 3 s of silence, 1 s of which is over when others are elected; timers may be 3 s late. */
const RESIGNED_AFTER_MS = 6_000

/** A leader whose voters have moved on to a later epoch learns that from their silence. */
export const lonelyController: Invariant = {
  id: 'W25',
  name: 'lonely-controller',
  promise: 'a controller resigns once a majority of the voters is in a later epoch',
  watch(scene, found) {
    const voters = new Map<number, VoterView>()
    /** When it was first seen to be abandoned, by leader and epoch. */
    const alone = new Map<string, number>()
    return {
      voter: (view) => voters.set(view.broker, view),
      brokerGone: (broker) => voters.delete(broker),
      sampled() {
        for (const { broker, role, epoch } of voters.values()) {
          if (role !== 'leader') continue
          const later = [...voters.values()].filter((other) => other.epoch > epoch)
          if (later.length <= scene.voters.length / 2) continue
          const key = `${broker}@${epoch}`
          const sinceMs = alone.get(key) ?? scene.nowMs
          alone.set(key, sinceMs)
          // A leader that was paused meanwhile had no time to resign.
          const ms = scene.awakeMs(broker, sinceMs)
          if (ms < RESIGNED_AFTER_MS) continue
          const sentence =
            `controller ${broker} still leads quorum epoch ${epoch}, although ` +
            `${later.length} of ${scene.voters.length} voters moved to a later epoch ${Math.round(ms)} ms ago`
          found({ sentence, broker })
        }
      },
    }
  },
}
