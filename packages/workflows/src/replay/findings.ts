// What a replay finds in a run without changing it, as plain data. The check makes it with the code of a release, and
// a run's partition with the code that runs.
import { messageOf, traceHandler } from '@actorlog/runtime/actors'
import { summaryOf } from '@actorlog/stateful-engine/messages'
import type { Changes } from '../decisions/changes.ts'
import { acceptedAhead, differenceIdOf, keyOf, laterKeyOf, ownKeyOf } from './acceptance.ts'
import { fit } from './fitting.ts'
import { checkReplayable } from './replay.ts'

/** The differences of one run that have the same id. */
export interface FoundDifference {
  /** What a person names them by. It is the same in all runs. */
  readonly id: string
  readonly cause: string
  /** Of the first that is not accepted, if there is one. */
  detail: string
  isAccepted: boolean
  /** See `acceptance.ts`. */
  readonly ownKeys: number[]
  readonly laterKeys: number[]
  /** A hash for each distinct pair of a stored and a new value, up to `PAIRS_MAX`. */
  readonly pairs: number[]
}

/** Of one open run. */
export interface Finding {
  /** Why the code would hold the run. */
  readonly cause: string | undefined
  /** Unless `isAcceptable`, it has at most the first. */
  readonly differences: readonly FoundDifference[]
  readonly isAcceptable: boolean
  readonly isUnchecked?: boolean
  readonly isPartlyChecked?: boolean
}

/** The argument of a `status` that asks for a `Probed`. */
export const PROBE = 'finding'

/** The finding is null if the run is not open. */
export interface Probed {
  readonly finding: Finding | null
}

/** They keep a finding within one reply, and its keys within one record. */
const DIFFERENCES_MAX = 20_000
const IDS_MAX = 100
export const PAIRS_MAX = 100

/** The changes are never performed. */
export async function findingOf(changes: Changes): Promise<Finding> {
  const { settings, id } = changes.run
  // A rejection that the function leaves unhandled holds no run, and must not end this process.
  const origin = { name: settings.name, id, handler: 'check', input: '' }
  try {
    return await (traceHandler({ report() {} }, origin, () => find(changes)) as Promise<Finding>)
  } catch (error) {
    return unfit(summaryOf(messageOf(error)))
  }
}

export function unfit(cause: string): Finding {
  return { cause, differences: [], isAcceptable: false }
}

async function find(changes: Changes): Promise<Finding> {
  const replayed = await fit(changes)
  const all = replayed.differences
  const acceptedBy = replayed.isAcceptable && all.length > 0 ? acceptedAhead(changes) : undefined
  const groups = new Map<string, FoundDifference>()
  for (const difference of all) {
    const { cause, detail = '' } = difference
    const id = differenceIdOf(difference)
    const isAccepted = acceptedBy?.(difference) !== undefined
    const empty = { id, cause, detail, isAccepted, ownKeys: [], laterKeys: [], pairs: [] }
    const group: FoundDifference = groups.get(id) ?? empty
    groups.set(id, group)
    if (group.isAccepted && !isAccepted) Object.assign(group, { isAccepted, detail })
    const laterKey = laterKeyOf(difference)
    group.ownKeys.push(ownKeyOf(changes, difference))
    if (laterKey !== undefined) group.laterKeys.push(laterKey)
    for (const pair of (difference.pairs ?? []).map((it) => keyOf([it])))
      if (group.pairs.length < PAIRS_MAX && !group.pairs.includes(pair)) group.pairs.push(pair)
  }
  const differences = [...groups.values()]
  const first = differences.find(({ isAccepted }) => !isAccepted)
  if (first === undefined) checkReplayable(replayed)
  const isSmall = all.length <= DIFFERENCES_MAX && groups.size <= IDS_MAX
  const isAcceptable = replayed.isAcceptable && isSmall
  const shown = first === undefined ? [] : [{ ...first, ownKeys: [], laterKeys: [] }]
  return {
    cause: first?.cause,
    differences: isAcceptable ? differences : shown,
    isAcceptable,
    isUnchecked: replayed.unchecked.length > 0,
    isPartlyChecked: replayed.entries.some(({ drawn }) => drawn === undefined),
  }
}
