// The key of a workload's record, and whether it is a tombstone: few keys for many values, so that there is something
// to compact, and some keys that are rarely written. Both are functions of the value, so they are known for everything
// that was sent.

const KEYS = 16
/** Spreads neighboring values evenly: 2^32 divided by the golden ratio. */
const SPREAD = 0x9e3779b1
/** Keeps 3 of 32 bits: one record in eight is a tombstone, whatever its key. */
const TOMBSTONE_SHIFT = 29

/** One record in eight has a rare key: if an old record of it returns, no newer one hides that. */
const SELDOM = { shift: 20, mask: 7 }
const LETTERS = 'abcdefghijklmnopqrstuvwxyz'

/** `key-7`, or `key-x`. */
export function keyOf(value: string): string {
  const sum = sumOf(value)
  const key = `key-${sum % KEYS}`
  const chance = Math.imul(sum, SPREAD) >>> SELDOM.shift
  if ((chance & SELDOM.mask) !== 0) return key
  // As long as the other keys, so that batch sizes do not change.
  return key.slice(0, -1) + LETTERS[(chance >>> 3) % LETTERS.length]
}

/** Whether the record has no payload, which deletes its key. */
export function isTombstone(value: string): boolean {
  return Math.imul(sumOf(value), SPREAD) >>> TOMBSTONE_SHIFT === 0
}

function sumOf(value: string): number {
  let sum = 0
  for (let at = 0; at < value.length; at++) sum += value.charCodeAt(at) * (at + 1)
  return sum
}
