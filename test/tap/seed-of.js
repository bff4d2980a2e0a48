// Chooses the seed of a run of tests. It imports nothing, because the runner needs it before anything is installed.

const FIXED_SEED = 1

/**
 * @param {Record<string, string | undefined>} env
 * @param {number} otherwise
 */
export function seedOf({ TEST_SEED: text }, otherwise = FIXED_SEED) {
  if (text === undefined || text === '') return otherwise
  const seed = Number(text) | 0
  if (String(seed) !== text) throw new Error(`TEST_SEED must be a 32-bit integer, not '${text}'`)
  return seed
}
