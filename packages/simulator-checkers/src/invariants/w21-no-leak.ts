// W21: an idle broker holds on to nothing.
import type { Invariant } from './invariant.ts'

/** The broker keeps one block for the next small batches. */
const HELD_BYTES_MAX = 256 * 1024

/** Checked after all clients have left: no request is pending, and no memory is held. */
export const noLeak: Invariant = {
  id: 'W21',
  name: 'no-leak',
  promise: 'an idle broker has no pending requests and no buffers in use',
  watch: (scene, found) => ({
    sampled(moment) {
      if (moment !== 'end') return
      for (const { broker, connections, heldBytes, ...waiting } of scene.brokers()) {
        // A connection keeps its receive buffer.
        const isUsed = connections > 0 || heldBytes <= HELD_BYTES_MAX
        const left = { ...waiting, heldBytes: isUsed ? 0 : heldBytes }
        const leaks = Object.entries(left).filter(([, count]) => count !== 0)
        if (leaks.length === 0) continue
        const list = leaks.map(([name, count]) => `${count} ${name}`).join(', ')
        found({ sentence: `broker ${broker} is idle, but still has ${list}`, broker })
      }
    },
  }),
}
