// An entity that knows nothing of OpenTelemetry.
import { entity } from 'actorlog/actors'

export const cart = entity('cart', {
  module: import.meta.url,
  partitions: 1,
  on: {
    add() {
      this.after('10ms', 'expire')
    },
    expire() {
      this.send('expired', { key: this.id, value: 'expired' })
    },
  },
})
