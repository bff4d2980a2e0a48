// Each handler notes that it ran, as its effects would.
import { appendFileSync } from 'node:fs'
import { actor, entity, workflow } from 'actorlog/actors'

export function stopHere() {
  appendFileSync(process.env.CALLS, 'x')
  // biome-ignore lint/suspicious/noDebugger: the breakpoint under test
  debugger
  return 'went on'
}

const module = import.meta.url

export const cart = entity('cart', {
  module,
  partitions: 2,
  state: () => ({ items: 0 }),
  on: { add: (state) => ++state.items, look: stopHere },
})

export const clerk = actor('clerk', {
  module,
  on: {
    look: stopHere,
    spin() {
      for (;;);
    },
  },
})

export const order = workflow('order', {
  module,
  partitions: 1,
  run() {
    return this.step('look', stopHere)
  },
})
