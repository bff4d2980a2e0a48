// Gives every property and sample of fast-check the seed of the run. Left alone, fast-check takes a seed from the clock.
import { createHash } from 'node:crypto'
import { env } from 'node:process'
import * as fc from 'fast-check'
import { xorshift128plus } from 'pure-rand/generator/xorshift128plus'
import { seedOf } from './seed-of.js'

// A program that imports a test file may have chosen a seed for it.
const settings = { seed: seedOf(env), ...fc.readConfigureGlobal() }
fc.configureGlobal({ ...settings, randomType: generatorOf })

/** @param {number} seed fast-check also passes 0, to learn the generator's range. */
function generatorOf(seed) {
  if (seed !== 0 && seed !== fc.readConfigureGlobal().seed)
    throw new Error(`a test has no seed of its own: remove it, and run with TEST_SEED=${seed}`)
  return xorshift128plus(seed)
}

/** @param {number} length */
export function seededBytes(length) {
  return createHash('shake256', { outputLength: length }).update(String(settings.seed)).digest()
}
