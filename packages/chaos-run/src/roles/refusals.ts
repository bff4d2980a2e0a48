// Tells the inputs that an application refuses for their content from those that it drops because of a fault. The
// events that it writes about both may be alike, so only the inputs and the times of the faults count.

import { fieldOf, pathsOf } from '../tap/record-fields.ts'
import type { Entry, Input } from './traffic.ts'

/** Test data is often made invalid at every so many records. */
const PERIOD_MAX = 100
/** With fewer accepted inputs for each remainder, a remainder is absent by chance. */
const ACCEPTED_PER_REMAINDER = 3
/** One fault fails inputs in a row. So many refusals with accepted inputs between them show a rule. */
const SEPARATE_REFUSALS_MIN = 4
/** More failures in a row may come from an overload, also before any fault. */
const EARLY_IN_A_ROW_MAX = 2

/** The faults of a run. */
export interface FaultTimes {
  /** Infinite before the first fault. */
  readonly firstMs: number
  /** Whether calls were failing when the entry was written. */
  explains(entry: Entry): boolean
}

/**
 * The entries whose input was refused before the first fault, or has a trait that no accepted input has. That trait
 * must have been refused before the first fault too, or again and again and once without a failed call.
 * `inputs` are those of one source.
 */
export function refusalsAmong(
  entries: readonly Entry[],
  inputs: readonly Input[],
  isAccepted: (input: Input) => boolean,
  { firstMs: faultMs, explains }: FaultTimes,
): Entry[] {
  const open = entries.filter(({ inputs: named }) =>
    named.every((each) => !isAccepted(each) && each.text?.value === named[0]?.text?.value),
  )
  const accepted = open[0] ? inputs.filter(isAccepted) : []
  if (accepted.length === 0) return []
  const failed = new Set(open.flatMap((each) => each.inputs[0] ?? []))
  const early = new Set(open.flatMap((each) => (each.atMs < faultMs && each.inputs[0]) || []))
  const traitsOf = traitFinder(accepted, [...failed])
  const refused = new Set<string>()
  const earlyTraits = new Set([...early].flatMap(traitsOf))
  const unexplained = open.flatMap((each) => (!explains(each) && each.inputs[0]) || [])
  const unexplainedTraits = new Set(unexplained.flatMap(traitsOf))
  let inARow: Input[] = []
  const rounds = new Map<string, Set<number>>()
  const timeOf = ({ located }: Input): number => located?.record.timestamp ?? 0
  const working = new Set<number | undefined>()
  const acceptedLeft = new Map<number | undefined, number>()
  const count = ({ located }: Input, step: number): void =>
    void acceptedLeft.set(located?.partition, (acceptedLeft.get(located?.partition) ?? 0) + step)
  for (const input of accepted) count(input, 1)
  let acceptedSoFar = 0
  // A burst is written partition by partition. The failures at the start of each, or at the end, are in one row.
  const roundOf = ({ located }: Input): number => {
    const left = acceptedLeft.get(located?.partition)
    if (left === 0) return accepted.length
    return left === undefined || working.has(located?.partition) ? acceptedSoFar : 0
  }
  for (const input of inputs.toSorted((a, b) => timeOf(a) - timeOf(b))) {
    if (isAccepted(input)) {
      acceptedSoFar += 1
      inARow = []
      count(input, -1)
      working.add(input.located?.partition)
    }
    // The first inputs may have failed because the application was not ready. The rest of the run tells.
    if (Number.isFinite(faultMs) && !working.has(input.located?.partition)) early.delete(input)
    if (!failed.has(input)) continue
    if (Number.isFinite(faultMs) && inARow.push(input) > EARLY_IN_A_ROW_MAX)
      for (const each of inARow.slice(-EARLY_IN_A_ROW_MAX - 1)) early.delete(each)
    for (const trait of traitsOf(input).filter((each) => unexplainedTraits.has(each))) {
      const seen = (rounds.get(trait) ?? new Set<number>()).add(roundOf(input))
      rounds.set(trait, seen)
      if (seen.size >= (earlyTraits.has(trait) ? 2 : SEPARATE_REFUSALS_MIN)) refused.add(trait)
    }
  }
  return open.filter(
    ({ inputs: [input] }) =>
      input && (early.has(input) || traitsOf(input).some((each) => refused.has(each))),
  )
}

/** Returns a function that lists what sets an input apart from all accepted inputs. */
function traitFinder(
  accepted: readonly Input[],
  failed: readonly Input[],
): (input: Input) => string[] {
  const paths = new Set([...accepted.slice(0, 1), ...failed].flatMap(({ text }) => pathsOf(text)))
  const fields = [...paths].map((path) => {
    const unusual = unusualAmong(accepted.map(({ text }) => fieldOf(text, path)))
    return ({ text }: Input) => unusual(fieldOf(text, path)).map((trait) => `${path} ${trait}`)
  })
  return (input) => fields.flatMap((traitsOf) => traitsOf(input))
}

/** The same for one field: its value, its form without digits, its side of the usual range, and its remainders. */
function unusualAmong(all: readonly (string | undefined)[]): (value?: string) => string[] {
  const formOf = (value?: string): string | undefined => value?.replace(/\d+/g, '0')
  const counterOf = (value = ''): number => Number(/\d{1,15}$/.exec(value)?.[0])
  const [values, forms] = [new Set(all), new Set(all.map(formOf))]
  const numbers = [...values]
    .map(Number)
    .filter(Number.isFinite)
    .sort((a, b) => a - b)
  const counters = [...values].map(counterOf).filter(Number.isFinite)
  const length = Math.min(PERIOD_MAX, counters.length / ACCEPTED_PER_REMAINDER)
  const remainders = Array.from({ length }, (_, at) => new Set(counters.map((n) => n % (at + 1))))
  return (value) => {
    if (values.has(value)) return []
    const counter = counterOf(value)
    return [
      `is ${value}`,
      ...(forms.has(formOf(value)) ? [] : [`is like ${formOf(value)}`]),
      ...(Number(value) < (numbers[0] ?? -Infinity) ? ['is lower'] : []),
      ...(Number(value) > (numbers.at(-1) ?? Infinity) ? ['is higher'] : []),
      // Random numbers leave several remainders out. A rule leaves out just its own.
      ...remainders.flatMap((usual, at) =>
        usual.size === at && counter >= 0 && !usual.has(counter % (at + 1))
          ? `has the period ${at + 1}`
          : [],
      ),
    ]
  }
}
