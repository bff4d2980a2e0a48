// Lists what a search never reached: kinds of faults that never took effect, and places in the code that were never
// executed.
import { faultKind, faultKinds } from '@actorlog/chaos'
import { type Coverage, places } from '@actorlog/simulator/search'
import { table } from '../output/table.ts'

/** Something that was never reached. */
interface Missing {
  readonly sort: 'fault' | 'place'
  readonly name: string
  readonly why: string
}

const simulated = faultKinds.filter(({ family }) => !['registry', 'application'].includes(family))

/** Ignores kinds of faults that seeds use only on request. */
export function neverReached(coverage: Coverage): readonly Missing[] {
  const kinds = simulated
    .filter(({ id, budget }) => budget !== 'hostile' || coverage.kinds.has(id))
    .map(({ id }) => ({ id, its: coverage.kinds.get(id) ?? { planned: 0, fired: 0 } }))
    .filter(({ its }) => its.fired === 0)
  return [
    ...kinds.map(({ id, its }) => {
      const why = its.planned === 0 ? 'never planned' : `planned ${its.planned} times, never fired`
      return { sort: 'fault' as const, name: `${id} ${faultKind(id)?.name}`, why }
    }),
    ...places
      .filter((place) => !coverage.places.has(place))
      .map((name) => ({ sort: 'place' as const, name, why: 'never reached' })),
  ]
}

/** A summary line, and a table of what was not reached. */
export function coverageText(coverage: Coverage): readonly string[] {
  const missing = neverReached(coverage)
  const fired = [...coverage.kinds.values()].filter((each) => each.fired > 0).length
  const reached = places.filter((place) => coverage.places.has(place)).length
  const lines = [
    `${fired} of ${simulated.length} kinds of faults fired, ${reached} of ${places.length} places reached`,
  ]
  if (missing.length === 0) return lines
  const rows = missing.map(({ sort, name, why }) => [sort, name, why])
  return [...lines, '', ...table(['NEVER', 'NAME', 'WHY'], rows).trimEnd().split('\n')]
}
