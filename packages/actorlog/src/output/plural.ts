// Numbers in sentences.

/** `1 fault`, `2 faults`. */
export function plural(number: number, what: string): string {
  return `${count(number)} ${what}${number === 1 ? '' : 's'}`
}

/** A number with thousands separators. */
export function count(value: number): string {
  return value.toLocaleString('en-US')
}
