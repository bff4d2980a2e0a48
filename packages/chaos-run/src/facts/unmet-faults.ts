// Which faults have acted only while the application did nothing, and so have tested nothing.

import { faultKinds, isServiceFault } from '@actorlog/chaos/faults'
import type { ApplicationHistory } from '../tap/application-history.ts'
import { servesOnly } from './accepted.ts'
import { type Disturbance, disturbancesOf } from './exposure.ts'

/** A fault meets the traffic from so long before it until so long after it, when held requests are let through. */
const MET_MS = { before: 1_000, after: 2_000 }

/** The kinds of fault that never acted while records moved. */
export function unmetFaults(history: ApplicationHistory): readonly string[] {
  const isMet = ({ event, kind, fromMs, toMs }: Disturbance): boolean => {
    // These fire only at a call, and the harness reports one that never did.
    if (faultKinds.some((each) => each.name === kind && isServiceFault(each))) return true
    // What was held back is traffic, though no broker has seen it.
    if ('heldSinceMs' in event) return true
    // The duplicate waits in its topic.
    if (kind === 'duplicate-event') return true
    // The new partitions stay.
    if (kind === 'add-partitions') return history.reads.some((each) => each.lastNewAtMs > fromMs)
    const [startMs, endMs] = [fromMs - MET_MS.before, toMs + MET_MS.after]
    const isInTime = ({ atMs }: { readonly atMs: number }): boolean =>
      atMs >= startMs && atMs <= endMs
    if (servesOnly(history)) return history.http.accepted.some(isInTime)
    const { fetched, sent } = history.activity.between(startMs, endMs)
    if (
      fetched + sent > 0 ||
      history.reads.some((each) => [...each.commits, ...each.acknowledgements].some(isInTime))
    )
      return true
    // Records that arrive while the application is down or frozen wait for it.
    return (
      event.type !== 'fault' && [...history.feedEnds.values()].some((ends) => ends.some(isInTime))
    )
  }
  const all = disturbancesOf(history).filter(({ kind }) => kind !== 'exit')
  const kinds = [...new Set(all.map(({ kind }) => kind))]
  return kinds.filter((kind) => !all.some((each) => each.kind === kind && isMet(each)))
}
