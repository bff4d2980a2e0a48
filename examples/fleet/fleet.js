import { setTimeout as sleep } from 'node:timers/promises'
import { actor, entity } from 'actorlog/actors'

/** The number of steps to a place. It never ends for a step of 0. */
function stepsTo(km, step) {
  let steps = 0
  for (let left = km; left > 0; left -= step) steps++
  return steps
}

export const car = actor('car', {
  module: import.meta.url,
  state: () => ({ km: 0, steps: 0 }),
  on: {
    drive(state, km) {
      state.km += km
    },
    plan(state, km, step) {
      state.steps = stepsTo(km, step)
    },
    // These stand for calls to two services.
    locate: () => sleep(10),
    upload: () => sleep(400),
  },
})

export const depot = actor('depot', {
  module: import.meta.url,
  on: {
    open(_, ids) {
      return ids.map((id) => this.spawn(car, id))
    },
  },
})

export const bill = entity('bill', {
  module: import.meta.url,
  partitions: 1,
  state: () => ({ cents: 0 }),
  on: {
    charge(state, cents) {
      if (!Number.isInteger(cents)) throw new Error(`${cents} is no amount`)
      state.cents += cents
    },
  },
})
