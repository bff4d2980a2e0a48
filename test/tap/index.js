// Before tap itself, which binds its assertions as it loads.
import './synchronous-calls.js'
import './whole-patterns.js'
import * as tap from 'node-tap'

// On Node 26, tap silences the warnings of every child process. Tests look for those.
if (process.env.NODE_OPTIONS)
  process.env.NODE_OPTIONS = process.env.NODE_OPTIONS.replace(/ ?--no-warnings$/, '')

// Tap writes into a test's options, so a filter that skips one test would skip every later test that shares `LONG`.
const { sub } = tap.TestBase.prototype
tap.TestBase.prototype.sub = function (kind, options, caller) {
  return sub.call(this, kind, { ...options }, caller)
}

// Not `test` and the other bound functions, whose tests the runner would neither count nor check.
export { default, Test } from 'node-tap'
export { seededBytes } from './seed.js'

/** For the runner: the names of those functions. */
export const boundNames = Object.keys(tap)

/** @param {string} text */
export function containing(text) {
  if (text === '') throw new RangeError('every string contains the empty one')
  return new RegExp(RegExp.escape(text))
}
