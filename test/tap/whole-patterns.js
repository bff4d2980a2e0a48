// Tap takes a pattern's array as a prefix and its string as a part, so `[]` matches every array and 'healthy' matches
// 'unhealthy'. Here both are compared whole, in `match`, `has` and their other forms, and so in `throws` and `rejects`.
// A plug-in of tap could do the same, but would need a build of its own after each install.
import { Assertions } from '@tapjs/asserts'
import { Has, HasStrict, Match, MatchStrict } from 'tcompare'

/** `notMatch` keeps tap's meaning: that a text is nowhere says more than that it is not the whole. */
let isNegated = false

for (const { prototype } of [Match, MatchStrict, HasStrict, Has]) {
  const { test } = prototype
  prototype.test = function () {
    const isField = this.parent !== null && !Array.isArray(this.parent.expect)
    return (isNegated || isWhole(this.object, this.expect, isField)) && test.call(this)
  }
}

for (const name of Object.getOwnPropertyNames(Assertions.prototype)) {
  const assertion = Assertions.prototype[name]
  if (/^not(Match|Has)/.test(name)) {
    Assertions.prototype[name] = function (...given) {
      isNegated = true
      try {
        return assertion.apply(this, given)
      } finally {
        isNegated = false
      }
    }
  } else if (name === 'throws' || name === 'rejects') {
    Assertions.prototype[name] = function (...given) {
      // Tap takes it for the name of the assertion, and accepts every error.
      if (typeof given[1] === 'string')
        throw new TypeError(`t.${name} compares no string with the error: give it a pattern`)
      return assertion.apply(this, given)
    }
  }
}

/**
 * Whether `found` has no more than `pattern` says. Tap then compares the elements and fields.
 *
 * @param {any} found
 * @param {any} pattern
 * @param {boolean} isField `{ offsets: {} }` means no offsets, while `[{}, …]` holds the place of an element.
 * @returns {boolean}
 */
function isWhole(found, pattern, isField) {
  if (typeof pattern === 'string' || typeof pattern === 'boolean') return found === pattern
  // Tap compares with `==`, by which '' is 0 and [1] is 1.
  if (isNumeric(pattern)) return isNumeric(found)
  if (typeof pattern !== 'object' || pattern === null) return true
  if (pattern instanceof Set || pattern instanceof Map) return found?.size === pattern.size
  if (isList(pattern)) return isList(found) && found.length === pattern.length
  if (found instanceof Error) {
    return ['name', 'message'].every((key) => isWhole(found[key], pattern[key], true))
  }
  const isEmpty = pattern.constructor === Object && Object.keys(pattern).length === 0
  return !(isField && isEmpty) || Object.keys(found ?? {}).length === 0
}

/** @param {unknown} value */
function isNumeric(value) {
  return typeof value === 'number' || typeof value === 'bigint'
}

/** @param {unknown} value */
function isList(value) {
  return Array.isArray(value) || ArrayBuffer.isView(value)
}
