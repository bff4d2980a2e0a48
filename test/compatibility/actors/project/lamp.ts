// TypeScript as bundlers take it: an import without an extension.
import { actor } from 'actorlog/actors'
import { Light } from './light'

export const withPower = (watts: number) =>
  actor('socket', {
    module: import.meta.url,
    on: {
      power() {
        return `${watts} W on ${this.worker}`
      },
    },
  })

export const socket = withPower(60)

export const lamp = actor('lamp', {
  module: import.meta.url,
  state: () => ({ light: Light.Off, switched: 0n }),
  on: {
    toggle(s) {
      s.light = s.light === Light.On ? Light.Off : Light.On
      return ++s.switched
    },
    worker() {
      return this.worker
    },
    fail: () => {
      throw new RangeError('burnt out')
    },
  },
})
