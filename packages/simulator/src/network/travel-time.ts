// The travel time on a link without faults: one draw from the link's own random stream.
import type { NetworkPlan } from '@actorlog/chaos/plan'
import type { Link } from '@actorlog/chaos/world'
import type { Random } from '@actorlog/io-interfaces'

const SLOW_FACTOR_MAX = 10
// A draw has 53 bits: the upper ones decide whether the delivery is slow, the lower ones its delay.
const SHIFT = 2 ** 20

/** One directed link. */
export interface Way {
  readonly link: Link
  /** In whole µs; makes one draw. */
  travelUs(): number
}

/** A link with the travel times of the plan. */
export function wayOf(link: Link, plan: NetworkPlan, random: Random): Way {
  const { delayMsMin, delayMsMax, slowRate } = plan
  return {
    link,
    travelUs: () => {
      const draw = random.next()
      const shifted = draw * SHIFT
      const share = shifted - Math.floor(shifted)
      const us = (delayMsMin + (delayMsMax - delayMsMin) * share) * 1000
      if (draw >= slowRate) return Math.round(us)
      return Math.round(us * (1 + (SLOW_FACTOR_MAX - 1) * (draw / slowRate)))
    },
  }
}
