// W22: a stopped actor receives no messages, and a log has one owner.
import type { Invariant } from './invariant.ts'

/** The guarantees of the actor runtime, checked from outside. */
export const actorModel: Invariant = {
  id: 'W22',
  name: 'actor-model',
  promise: 'no actor receives a message after it has stopped, and each log has one owner',
  watch: (scene, found) => ({
    late({ broker, kind }) {
      const sentence = `an actor of kind ${kind} on broker ${broker} received a message after it had stopped`
      found({ sentence, broker })
    },
    replica(view, before) {
      if (before !== undefined) return
      const { broker, topic, partition } = view
      const keepers = scene.replicas(view).filter((each) => each.broker === broker).length
      if (keepers < 2) return
      const sentence = `${keepers} actors on broker ${broker} own the log of ${topic}-${partition}`
      found({ sentence, broker, topic, partition })
    },
  }),
}
