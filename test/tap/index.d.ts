export { default, Test } from 'node-tap'

/** A pattern for a string that has `text` in it. */
export function containing(text: string): RegExp
