export { default, Test } from 'node-tap'

/** A pattern for a string that has `text` in it. */
export function containing(text: string): RegExp

/** Bytes that do not compress, and that the seed of the run determines. */
export function seededBytes(length: number): Buffer
