// Tells a name that is too long from one with wrong characters.

export const TOPIC_LENGTH_MAX = 249

/** Undefined if the name is short enough. */
export function lengthFault(name: string, max: number): string | undefined {
  if (name.length <= max) return undefined
  return `the name is too long: it has ${name.length} characters, and may have ${max}`
}
