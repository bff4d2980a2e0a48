// What the offsets of a kind of entity say about the messages with a lineage, and when those are all done. Pure.
//
// Offsets alone do not tell that: they pass messages that are still running, and entities tell each other in any order,
// also in circles. So a reader looks twice, as in Mattern's algorithm for global virtual time. Between the looks, each
// partition takes all that its inbox had after the first. A message that is not done is then either unfinished in the
// second look, or was passed on after the first.

/** The commits up to the one with this number have passed on no message with an earlier `toldAt`. */
type PassedOn = readonly [commit: number, toldAt: number]

/** The metadata of one partition's offset. Its times are those of `Lineage.toldAt`. */
export interface LineageProgress {
  /** Of all messages that it has taken. */
  readonly newest: number
  /** The oldest of those that are not done. */
  readonly unfinished: number | null
  /** Each entry covers the commits after that of the entry before. Only commits that pass something on are counted. */
  readonly passedOn: readonly PassedOn[]
}

const ENTRIES_MAX = 16

/** Undefined if the partition has had no such message. */
export function decodeLineageProgress(metadata: string | undefined): LineageProgress | undefined {
  try {
    const progress: LineageProgress = JSON.parse(metadata ?? '')
    return Number.isFinite(progress.newest) && progress.passedOn.every(Array.isArray)
      ? progress
      : undefined
  } catch {
    return undefined
  }
}

/** Adds a commit. Merging entries only makes a reader look once more, and recent commits are merged last. */
export function withCommit(before: readonly PassedOn[], toldAt: number): readonly PassedOn[] {
  const commit = lastCommitOf(before) + 1
  const entries: PassedOn[] = [...before.filter(([, it]) => it < toldAt), [commit, toldAt]]
  if (entries.length <= ENTRIES_MAX) return entries
  const merges = entries.slice(1).map(([last], at) => {
    const merged: PassedOn = [last, entries[at]?.[1] ?? toldAt]
    return { at, merged, cost: (last - (entries[at - 1]?.[0] ?? 0)) / (commit + 1 - last) }
  })
  const { at, merged } = merges.reduce((best, it) => (it.cost < best.cost ? it : best))
  return entries.toSpliced(at, 2, merged)
}

/** Whether two looks at a partition leave open that a message up to `toldAt` is not done. */
export function mayHaveLeft(
  first: LineageProgress | undefined,
  second: LineageProgress | undefined,
  toldAt: number,
): boolean {
  if (second === undefined) return false
  if (second.unfinished !== null && second.unfinished <= toldAt) return true
  const known = lastCommitOf(first?.passedOn ?? [])
  return second.passedOn.some(([commit, oldest]) => commit > known && oldest <= toldAt)
}

function lastCommitOf(entries: readonly PassedOn[]): number {
  return entries.at(-1)?.[0] ?? 0
}
