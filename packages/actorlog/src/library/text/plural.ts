// Numbers in sentences.

/** `1 fault`, `2 faults`. */
export function plural(number: number, what: string): string {
  return `${count(number)} ${what}${number === 1 ? '' : 's'}`
}

/** A number with thousands separators. */
export function count(value: number): string {
  // The first use of a locale loads its data, which takes longer than the election of a controller.
  if (Number.isSafeInteger(value)) return String(value).replace(/\B(?=(\d{3})+$)/g, ',')
  return value.toLocaleString('en-US')
}

const NAMED_MAX = 5

/** The first few names, and how many more there are. */
export function someOf(names: readonly string[]): string {
  const rest = names.length - NAMED_MAX
  return `${names.slice(0, NAMED_MAX).join(', ')}${rest > 0 ? ` and ${rest} more` : ''}`
}
