// W29: a controlled shutdown loses nothing, whatever happens to the machine afterwards.
import type { Invariant } from './invariant.ts'

/** Recovery does not check the logs of a directory that is marked clean: all of them must be durable. */
export const cleanStop: Invariant = {
  id: 'W29',
  name: 'clean-stop',
  promise: 'after a controlled shutdown, a power failure loses nothing',
  watch: (scene, found) => ({
    brokerGone(broker) {
      if (scene.isForgetful(broker)) return
      for (const { name, endOffset, isDurable } of scene.leftBehind(broker)) {
        if (isDurable) continue
        const sentence = `broker ${broker} has shut down cleanly, but a power failure would lose records of ${name}, whose log end is ${endOffset}`
        return found({ sentence, broker, offset: endOffset })
      }
    },
  }),
}
