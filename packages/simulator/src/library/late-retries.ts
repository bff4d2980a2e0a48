// Aims the fault `late-retry` at the topics that workloads trim, and leaves them the time to trim.
import type { Plan, PlannedFault } from '@actorlog/chaos/plan'
import { drawParams } from '@actorlog/chaos/scenario'
import type { RandomKey } from '@actorlog/runtime'
import { LATE_RETRY } from '../swarm/draw-faults.ts'
import { wholeCatalogue } from '../swarm/index.ts'
import { libraryKind } from './workloads/index.ts'

const GAP_MS = 20_000
/** When one begins in its gap: the workload has started by then, and the fault can end there. */
const BEGINS_MS = { min: 2_000, max: 4_000 }
/** The share of the gaps after the first that have one. */
const LATER_RATE = 0.6
const STEADY_SHARE_MAX = 1 / 3

/**
 * For this time from its start, a run with late retries has no other aimed fault, and a workload that trims does not
 * stop its processes. Otherwise hardly a partition would run for long enough to trim.
 */
export function steadyMsOf(plan: {
  readonly faults: readonly Pick<PlannedFault, 'kind'>[]
  readonly troubleMs: number
}): number {
  const hasOne = plan.faults.some(({ kind }) => kind === LATE_RETRY)
  return hasOne ? Math.min(GAP_MS, plan.troubleMs * STEADY_SHARE_MAX) : 0
}

/**
 * For each workload that trims: first the retry that is hardest to recognize, and then one of any sort in some of the
 * later gaps. Where brokers expire producers, any lost answer does as much.
 */
export function drawLateRetries(
  key: RandomKey,
  { cluster, workloads, troubleMs }: Plan,
): Omit<PlannedFault, 'id'>[] {
  if ('producer.id.expiration.ms' in cluster.properties) return []
  const ranges = wholeCatalogue.faults.find(({ id }) => id === LATE_RETRY)?.params ?? {}
  const { min, max } = BEGINS_MS
  return workloads.flatMap(({ id, kind, params }) => {
    const trimmed = libraryKind(kind)?.trimmed?.(id, params)
    if (trimmed === undefined) return []
    const { topic, writes } = trimmed
    return Array.from({ length: Math.ceil(troubleMs / GAP_MS) }).flatMap((_, at) => {
      const random = key.child(id, at).stream()
      const atMs = at * GAP_MS + min + random.below(max - min)
      if (atMs >= troubleMs || (at > 0 && random.next() >= LATER_RATE)) return []
      const sort = at === 0 ? { leader: 'late-follower', writes } : writes === 'any' && { writes }
      return {
        kind: LATE_RETRY,
        target: { calls: { api: 'Produce', topic } },
        params: { ...drawParams(ranges, random), ...sort },
        when: { atMs },
        forMs: GAP_MS,
      }
    })
  })
}
