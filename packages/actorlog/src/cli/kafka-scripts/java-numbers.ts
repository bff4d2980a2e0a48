// Floating-point numbers as Java prints them.

export function javaDouble(value: number): string {
  if (!Number.isFinite(value)) return `${value}`
  if (value === 0) return Object.is(value, -0) ? '-0.0' : '0.0'
  const isPlain = Math.abs(value) >= 1e-3 && Math.abs(value) < 1e7
  const text = isPlain ? `${value}` : value.toExponential().replace(/e\+?/, 'E')
  return text.replace(/^-?\d+(?=E|$)/, '$&.0')
}

/** With the fewest digits that give the same float. */
export function javaFloat(value: number): string {
  for (let digits = 1; digits <= 9 && value !== 0; digits++) {
    const short = Number(value.toPrecision(digits))
    if (Math.fround(short) === value) return javaDouble(short)
  }
  return javaDouble(value)
}
