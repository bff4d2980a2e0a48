// Which inputs of unknown fate a total has. Some choice among many amounts fits nearly any sum, also one that lacks a
// lost input, so a sum counts as explained only by one of a few plain choices.

/** All choices among seven amounts. Among more, those that differ from none or all of them by the fewest amounts. */
const CHOICES_MAX = 128
/** The sums of more amounts leave no gaps worth looking for. */
const GAPS_MAX = 12

/** The items whose amounts make up this sum, if they are a plain choice. None, one, all but one and all always are. */
export function plainChoice<Item extends { readonly amount: number }>(
  items: readonly Item[],
  sum: number,
  tolerance: number,
): readonly Item[] | undefined {
  const whole = sumOf(items.map(({ amount }) => amount))
  // The positions of the exceptions, in rising order.
  let exceptions: readonly (readonly number[])[] = [[]]
  for (let [size, tried] = [0, 0]; 2 * size <= items.length; size++) {
    tried += 2 * exceptions.length
    if (size > 1 && tried > CHOICES_MAX) break
    for (const positions of exceptions) {
      const part = sumOf(positions.map((at) => items[at]?.amount ?? 0))
      if (Math.abs(part - sum) <= tolerance) return items.filter((_, at) => positions.includes(at))
      if (Math.abs(whole - part - sum) <= tolerance)
        return items.filter((_, at) => !positions.includes(at))
    }
    if (size > 0 && tried > CHOICES_MAX) break
    exceptions = exceptions.flatMap((positions) =>
      items.flatMap((_, at) => (at > (positions.at(-1) ?? -1) ? [[...positions, at]] : [])),
    )
  }
  return undefined
}

/** False if no choice of these amounts makes up this sum. */
export function mayAddUpTo(amounts: readonly number[], sum: number, tolerance: number): boolean {
  if (amounts.length > GAPS_MAX) return Math.abs(outsideOf(amounts, sum)) <= tolerance
  const sums = amounts.reduce((all, each) => all.flatMap((it) => [it, it + each]), [0])
  return sums.some((each) => Math.abs(each - sum) <= tolerance)
}

/** How far a sum lies outside of all that some of these amounts could add up to. */
export function outsideOf(amounts: readonly number[], sum: number): number {
  const low = sumOf(amounts.filter((it) => it < 0))
  const high = sumOf(amounts.filter((it) => it > 0))
  return sum - Math.min(high, Math.max(low, sum))
}

export function sumOf(amounts: readonly number[]): number {
  return amounts.reduce((sum, each) => sum + each, 0)
}
