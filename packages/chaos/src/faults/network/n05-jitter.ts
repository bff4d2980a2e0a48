// Random latency. A stream keeps its order, but links overtake each other.

import type { Random } from '@actorlog/io-interfaces'
import type { FaultKind } from '../fault.ts'
import { delaying, linkRule } from './link-rule.ts'

type JitterParams = {
  readonly shape: string
  readonly msMax: number
}

/** Adds a random delay of up to `msMax` to each delivery. */
export const jitter: FaultKind<JitterParams> = {
  id: 'N05',
  name: 'jitter',
  family: 'network',
  budget: 'safe',
  summary: 'Everything on the link is delayed by a random time of up to `msMax`.',
  aims: 'links',
  params: {
    shape: { type: 'choice', of: ['uniform', 'heavyTail', 'rare'], mild: 'uniform' },
    msMax: { type: 'number', min: 1, max: 3000, mild: 1 },
  },
  lasts: { msMin: 200, msMax: 15000 },
  begin(world, fault) {
    const { shape, msMax } = fault.params
    return linkRule(
      world,
      fault,
      fault.links(),
      delaying(() => msMax * shareOf(shape, fault.random)),
    )
  },
}

const TAIL = 99
const RARE = 0.001

/** From 0 to 1. Avoids logarithms, whose results may differ between machines. */
function shareOf(shape: string, random: Random): number {
  const draw = random.next()
  if (shape === 'heavyTail') return 1 / (1 + TAIL * draw)
  if (shape === 'rare') return draw < RARE ? 1 : draw / TAIL
  return draw
}
