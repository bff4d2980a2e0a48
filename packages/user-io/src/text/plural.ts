// Numbers in sentences.

export { count, plural } from '@actorlog/io-interfaces/wording'

const NAMED_MAX = 5

/** The first few names, and how many more there are. */
export function someOf(names: readonly string[]): string {
  const rest = names.length - NAMED_MAX
  return `${names.slice(0, NAMED_MAX).join(', ')}${rest > 0 ? ` and ${rest} more` : ''}`
}
