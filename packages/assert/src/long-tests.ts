// Marks long searches in tests. `npm test` runs their short form; `npm test -- --full` runs them whole.

// biome-ignore lint/style/noRestrictedGlobals: only tests import this file
const isFullRun = process.env['FULL_TESTS'] === '1'

/** The size of a search (seeds, runs, crash points): `short` in `npm test`, `full` in a full run. */
export function searchSize<T>(short: T, full: T): T {
  return isFullRun ? full : short
}

/** Tap's options for a test that only a full run includes: `t.test(name, LONG, …)`. */
export const LONG: { readonly skip?: string } = searchSize({ skip: 'long' }, {})
