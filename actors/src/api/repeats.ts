// A request may name the same thing again and again. If each gets a large answer, a small request fills the memory.

/** Enough for clients that do not remove duplicates. */
const REPEATS_MAX = 10

/** The entries without those that repeat a key more than a few times: they get no answer of their own. */
export function limitRepeats<Entry>(
  entries: readonly Entry[],
  keyOf: (entry: Entry) => string,
): readonly Entry[] {
  if (entries.length <= REPEATS_MAX) return entries
  const times = new Map<string, number>()
  return entries.filter((entry) => {
    const key = keyOf(entry)
    const count = (times.get(key) ?? 0) + 1
    times.set(key, count)
    return count <= REPEATS_MAX
  })
}
