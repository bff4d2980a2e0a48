// A float of 32 bits as the number that people wrote: 0.1, and not 0.10000000149011612.

/** The powers of ten that a double holds exactly. */
const POWERS = Array.from({ length: 23 }, (_, it) => Number(`1e${it}`))

/** The number with the fewest digits that reads back to this finite float. */
export function shortFloat(value: number): number {
  if (value === 0) return value
  const size = Math.abs(value)
  const exponent = Math.floor(Math.log10(size))
  for (let digits = 6; digits <= 9; digits++) {
    const short = rounded(size, digits, exponent)
    if (Math.fround(short) === size) return value < 0 ? -short : short
  }
  return value
}

/** As `Number(size.toPrecision(digits))`, which takes ten times as long. */
function rounded(size: number, digits: number, exponent: number): number {
  const shift = digits - 1 - exponent
  const power = POWERS[Math.abs(shift)]
  if (power === undefined) return Number(size.toPrecision(digits))
  if (shift >= 0) return Math.floor(size * power + 0.5) / power
  return Math.floor(size / power + 0.5) * power
}
