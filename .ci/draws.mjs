// Counts the numbers that fast-check draws in this process, and keeps their checksum, so that two runs can be compared.
import * as fc from 'fast-check'

let draws = 0
let checksum = 0

for (const name of ['nextInt', 'nextBigInt']) {
  const draw = fc.Random.prototype[name]
  fc.Random.prototype[name] = function (...range) {
    const value = draw.apply(this, range)
    draws++
    // A sum, because concurrent tests draw in any order.
    checksum = (checksum + bitsOf(value)) >>> 0
    return value
  }
}

/** What has been drawn since the last call. */
export function takeDraws() {
  const taken = { draws, checksum }
  draws = 0
  checksum = 0
  return taken
}

function bitsOf(/** @type {number | bigint} */ value) {
  return typeof value === 'bigint' ? Number(BigInt.asIntN(32, value)) : value | 0
}
