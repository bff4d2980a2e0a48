// Chooses the requests that a protocol fault acts on: an API that the run's clients use, and a large enough share of
// its requests.

import type { CallTarget } from '@actorlog/chaos/plan'
import { pick } from '@actorlog/chaos/plan'
import type { WorkloadCalls, WorkloadDescription } from '@actorlog/chaos/scenario'
import type { Random } from '@actorlog/io-interfaces'

/** One in a hundred suffices for requests that are sent all the time; for rare ones it would never happen. */
const RATES = { often: [0.01, 0.1, 0.5, 1], seldom: [0.5, 1] } as const
/** The requests of every client. */
const COMMON: WorkloadCalls = { often: [], seldom: ['Metadata'] }

/** An API of the running workloads, or one of the few that the fault supports, and the share of its requests. */
export function drawCalls(
  random: Random,
  workloads: readonly WorkloadDescription[],
  only: readonly string[] | undefined,
): CallTarget {
  const calls = [COMMON, ...workloads.flatMap((kind) => kind.calls ?? [])]
  const often = calls.flatMap((each) => each.often)
  const apis = only ?? [...new Set([...often, ...calls.flatMap((each) => each.seldom)])]
  const api = pick(apis, random)
  return { api, rate: pick(often.includes(api) ? RATES.often : RATES.seldom, random) }
}
