// W28: a producer says how long it waits for the replicas. Then it gets an answer, even if that is only a timeout.
import type { Invariant } from './invariant.ts'

/** Leaders check for overdue appends every second, and timers may be up to 3 s late. */
const OVERDUE_MS_MAX = 5_000

/** A producer without an answer holds back everything behind that batch until its own timeout. */
export const overdueAppend: Invariant = {
  id: 'W28',
  name: 'overdue-append',
  promise: 'an append that is not replicated in time is answered with a timeout',
  watch: (scene, found) => ({
    sampled() {
      for (const { broker, topic, partition, dueAtMs } of scene.waitingAppends()) {
        const ms = scene.awakeMs(broker, dueAtMs)
        if (ms < OVERDUE_MS_MAX) continue
        const sentence = `an append to ${topic}-${partition} still waits at broker ${broker}, ${Math.round(ms)} ms after its timeout`
        found({ sentence, broker, topic, partition })
      }
    },
  }),
}
