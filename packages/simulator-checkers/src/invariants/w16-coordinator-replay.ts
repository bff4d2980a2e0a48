// W16: a coordinator's state matches its log.
import { OFFSETS_TOPIC } from '@actorlog/chaos/plan'
import type { Invariant } from './invariant.ts'

/** The next coordinator will load the same groups and offsets that this one has in memory. */
export const coordinatorReplay: Invariant = {
  id: 'W16',
  name: 'coordinator-replay',
  promise: 'the groups and offsets of a coordinator match the records in its log',
  watch: (scene, found) => ({
    sampled() {
      for (const view of scene.changedShards()) {
        const { broker, partition, isActive, writesInFlight } = view
        // A write in flight is already part of the state, but may not be in the log yet.
        if (!isActive || writesInFlight > 0) continue
        // A faulty disk may not return what was written.
        if (scene.isForgetful(broker)) continue
        const [alive, replayed] = [view.alive(), view.replayed()]
        if (replayed === undefined || alive === replayed) continue
        const [is, tells] = difference(alive, replayed)
        const sentence = `the coordinator of __consumer_offsets-${partition} on broker ${broker} has ${is}, but its log yields ${tells}`
        found({ sentence, broker, topic: OFFSETS_TOPIC, partition })
      }
    },
  }),
}

/** The first line that is missing on one side, or differs. */
function difference(one: string, other: string): readonly [string, string] {
  const [lines, others] = [one.split('\n'), other.split('\n')]
  const at = lines.findIndex((line, index) => line !== others[index])
  const index = at === -1 ? lines.length : at
  return [lines[index] || 'nothing more', others[index] || 'nothing more']
}
