// Suggests a known name for an unknown one: the one with the smallest edit distance.

import leven from 'leven'

/** Names further apart than this, or than a third of the length, are not suggested. */
const EDITS_MAX = 5
/** Longer names are truncated before the comparison, since no known name is close to them. */
const COMPARED_LENGTH_MAX = 100

/** The nearest of `names`, or undefined when none is near. */
export function closestName(
  name: string,
  names: Iterable<string>,
  editsMax: number = EDITS_MAX,
): string | undefined {
  const known = [...names]
  const wanted = name.toLowerCase().slice(0, COMPARED_LENGTH_MAX)
  let best: string | undefined
  let bestEdits = Math.min(editsMax, Math.ceil(wanted.length / 3)) + 1
  for (const candidate of known) {
    const edits = leven(wanted, candidate, { maxDistance: bestEdits })
    if (edits < bestEdits) [best, bestEdits] = [candidate, edits]
  }
  if (best !== undefined) return best
  const words = wordsOf(wanted)
  return known.find(
    (candidate) => candidate.length === words.length && wordsOf(candidate) === words,
  )
}

/** Equal for the same words in another order or with other separators: `insync.min_replicas`. */
function wordsOf(name: string): string {
  return name
    .toLowerCase()
    .split(/[^a-z0-9]+/)
    .sort()
    .join(' ')
}
