// The order of operations in real time: what had ended before something else was called. Equal times prove nothing.

/** A fact that was proven when an operation ended, as a number that may only grow. */
export interface Fact {
  readonly endedAtUs: number
  readonly floor: number
  readonly operation: number
}

/** Finds the highest fact that was proven before a given time. */
export function highestBefore(facts: readonly Fact[]): (atUs: number) => Fact | undefined {
  const sorted = [...facts].sort((one, other) => one.endedAtUs - other.endedAtUs)
  const highest: Fact[] = []
  for (const fact of sorted) {
    const before = highest.at(-1)
    highest.push(before !== undefined && before.floor >= fact.floor ? before : fact)
  }
  return (atUs) => {
    let [low, high] = [0, sorted.length]
    while (low < high) {
      const middle = (low + high) >>> 1
      if ((sorted[middle] as Fact).endedAtUs < atUs) low = middle + 1
      else high = middle
    }
    return highest[low - 1]
  }
}

/** Groups items by key, in the order in which the keys first appear. */
export function byKey<Item>(
  items: Iterable<Item>,
  keyOf: (item: Item) => string,
): Map<string, Item[]> {
  const lists = new Map<string, Item[]>()
  for (const item of items) {
    const key = keyOf(item)
    const list = lists.get(key)
    if (list === undefined) lists.set(key, [item])
    else list.push(item)
  }
  return lists
}
