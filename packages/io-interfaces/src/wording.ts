// Counts and durations, as messages show them.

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

/** `12.3 s`. */
export function seconds(ms: number, decimals = 1): string {
  return `${(ms / 1000).toFixed(decimals)} s`
}
