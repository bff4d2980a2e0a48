// Before tap itself, which binds its assertions as it loads.
import './whole-patterns.js'

export * from 'node-tap'
export { default } from 'node-tap'

/** @param {string} text */
export function containing(text) {
  if (text === '') throw new RangeError('every string contains the empty one')
  return new RegExp(text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'))
}
