// Probabilistic delta debugging (Wang et al., 2021): finds a short list that still fails. Each attempt teaches how
// likely the items are needed, and the next one leaves out as many as promise the most.

/** The index of the first list that still fails; -1 when none does. Lists are generated on demand. */
export type FirstFailing<T> = (lists: Iterable<readonly T[]>) => Promise<number>

/** Failures usually need about this many items. */
const NEEDED = 4
/** At first, no item is more likely needed than not. */
const NEEDED_RATE_MAX = 0.5

/** How likely each item is needed. */
type Guess<T> = ReadonlyMap<T, number>

/** Removes items that are not needed to fail, until every single one has been tried in vain. */
export async function probdd<T>(
  items: readonly T[],
  firstFailing: FirstFailing<T>,
): Promise<readonly T[]> {
  if (items.length === 0 || (await firstFailing([[]])) === 0) return []
  // An item may have been needed only together with others that are gone by now.
  for (let kept = items; ;) {
    const fewer = await reduced(kept, firstFailing)
    if (fewer.length === kept.length) return kept
    kept = fewer
  }
}

async function reduced<T>(
  items: readonly T[],
  firstFailing: FirstFailing<T>,
): Promise<readonly T[]> {
  const rate = Math.min(NEEDED_RATE_MAX, NEEDED / items.length)
  let guess: Guess<T> = new Map(items.map((item) => [item, rate]))
  for (;;) {
    const omitted: (readonly T[])[] = []
    const at = await firstFailing(attempts(guess, omitted))
    if (at === -1) return [...guess.keys()]
    const needless = new Set(omitted[at])
    const learned = omitted.slice(0, at).reduce(suspecting, guess)
    guess = new Map([...learned].filter(([item]) => !needless.has(item)))
  }
}

/** The lists to try as long as none of them fails. The empty one has been tried. */
function* attempts<T>(guess: Guess<T>, omitted: (readonly T[])[]): Generator<readonly T[]> {
  for (let now = guess; now.size > 1;) {
    const out = mostPromising(now)
    if (out.length === 0) return
    omitted.push(out)
    const without = new Set(out)
    yield [...now.keys()].filter((item) => !without.has(item))
    now = suspecting(now, out)
  }
}

/**
 * The items to leave out: their number, times the chance that none of them is needed, is the largest. Of equally likely
 * ones it takes the last: what comes after a failure was not needed.
 */
function mostPromising<T>(guess: Guess<T>): readonly T[] {
  const unsure = [...guess].filter(([, rate]) => rate < 1)
  const byRate = unsure.reverse().sort(([, a], [, b]) => a - b)
  let [count, most, chance] = [0, 0, 1]
  for (const [at, [, rate]] of byRate.entries()) {
    chance *= 1 - rate
    const promise = (at + 1) * chance
    if (promise > most) [count, most] = [at + 1, promise]
  }
  return byRate.slice(0, count).map(([item]) => item)
}

/** Without these items it did not fail, so at least one of them is needed (Bayes). */
function suspecting<T>(guess: Guess<T>, out: readonly T[]): Guess<T> {
  const noneNeeded = out.reduce((chance, item) => chance * (1 - (guess.get(item) ?? 0)), 1)
  const learned = new Map(guess)
  for (const item of out) {
    const rate = guess.get(item) ?? 0
    learned.set(item, out.length === 1 ? 1 : rate / (1 - noneNeeded))
  }
  return learned
}
