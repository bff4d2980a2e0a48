export * from 'node-tap'
export { default } from 'node-tap'

/** A pattern for a string that has `text` in it. */
export function containing(text: string): RegExp
