// Suggests a known name for an unknown one: the one with the smallest edit distance.

/** Names further apart than this, or than a third of the length, are not suggested. */
const EDITS_MAX = 5
/** Longer names are truncated before the comparison, since no known name is close to them. */
const COMPARED_LENGTH_MAX = 100

/** The nearest of `names`, or undefined when none is near. */
export function closestName(name: string, names: Iterable<string>): string | undefined {
  const known = [...names]
  const wanted = name.toLowerCase().slice(0, COMPARED_LENGTH_MAX)
  let best: string | undefined
  let bestEdits = Math.min(EDITS_MAX, Math.ceil(wanted.length / 3)) + 1
  for (const candidate of known) {
    if (Math.abs(candidate.length - wanted.length) >= bestEdits) continue
    const edits = editDistance(wanted, candidate, bestEdits)
    if (edits < bestEdits) [best, bestEdits] = [candidate, edits]
  }
  if (best !== undefined) return best
  const words = wordsOf(wanted)
  return known.find(
    (candidate) => candidate.length === words.length && wordsOf(candidate) === words,
  )
}

/** Levenshtein's distance, one row at a time; `bound` as soon as it cannot be less. */
function editDistance(a: string, b: string, bound: number): number {
  let row = Array.from({ length: b.length + 1 }, (_, i) => i)
  for (let i = 1; i <= a.length; i++) {
    const next = [i]
    for (let j = 1; j <= b.length; j++) {
      const replaced = (row[j - 1] as number) + (a[i - 1] === b[j - 1] ? 0 : 1)
      next.push(Math.min(replaced, (row[j] as number) + 1, (next[j - 1] as number) + 1))
    }
    if (next.every((edits) => edits >= bound)) return bound
    row = next
  }
  return row[b.length] as number
}

/** Equal for the same words in another order or with other separators: `insync.min_replicas`. */
function wordsOf(name: string): string {
  return name
    .toLowerCase()
    .split(/[^a-z0-9]+/)
    .sort()
    .join(' ')
}
