// The time that all sampling guards of a thread may take together. It is counted in the values that they read, and not
// by a clock, so that one seed of a simulation gives one run.

/** A guard does not read a larger state. */
export const STATE_VALUES_MAX = 20_000
/** Enough for the first few hundred calls with a small state. */
const VALUES_MAX = 20_000
/** So many definitions that start together each bring their share. */
const DEFINITIONS_MAX = 20
/** What a reading costs beside its values. */
const READING_VALUES = 10

/** In an object, since V8 would allocate each new fraction in a variable of the module. */
const budget = { left: 0 }

/** The first calls of each definition are the likeliest to show a mistake. */
export function refillBudget(): void {
  budget.left = Math.min(Math.max(budget.left, 0) + VALUES_MAX, DEFINITIONS_MAX * VALUES_MAX)
}

/** Adds the share of some work of the program, and returns whether a guard may read now. */
export function earn(values: number): boolean {
  if (budget.left < VALUES_MAX) budget.left += values
  return budget.left > 0
}

/** After a reading. The budget may go below zero. */
export function spend(values: number, overhead: number = READING_VALUES): void {
  budget.left -= overhead + values
}
