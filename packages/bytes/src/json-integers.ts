// JSON with integers beyond 2^53, such as 64-bit ids. `JSON.parse` rounds them, and `JSON.stringify` refuses a bigint.

/** The fewest digits of an integer that a number may not hold. */
const LONG_DIGITS = 16
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g
const BEFORE_NUMBER = ':,[- \t\r\n'

/**
 * As `JSON.parse`, but an integer beyond 2^53 becomes what `convert` makes of its text. By default that is a bigint,
 * unless a number prints the same digits: `Date.now() * 1e6` must be read as the number that was written.
 * With `takesZeroFraction`, `9007199254740993.0` is such an integer too.
 */
export function parseJsonExactly(
  text: string,
  convert: (digits: string) => unknown = (it) => (isRoundedInteger(it) ? BigInt(it) : Number(it)),
  takesZeroFraction = false,
): unknown {
  const rounded: unknown = JSON.parse(text)
  if (!mayHaveLongInteger(text)) return rounded
  const quoted = text.replace(STRING_OR_NUMBER, (it) => {
    const digits = takesZeroFraction ? it.replace(/^(-?\d+)\.0+$/, '$1') : it
    return isUnsafeInteger(digits) ? `"${digits}"` : it
  })
  if (quoted === text) return rounded
  // What is a number in one reading and a string in the other was such an integer.
  const root = { value: rounded }
  const pairs: [object, unknown][] = [[root, { value: JSON.parse(quoted) }]]
  for (const [holder, other] of pairs) {
    for (const [key, value] of Object.entries(holder)) {
      const written: unknown = Reflect.get(Object(other), key)
      if (typeof value === 'object' && value !== null) pairs.push([value, written])
      else if (typeof value === 'number' && typeof written === 'string')
        Reflect.set(holder, key, convert(written))
    }
  }
  return root.value
}

/** The JSON of a value that has bigints, with all their digits. */
export function stringifyBigints(value: unknown): string {
  return JSON.stringify(value, (_, it: unknown) =>
    typeof it === 'bigint' ? JSON.rawJSON(String(it)) : it,
  )
}

/** Whether the text is an integer whose digits a number would change. */
export function isRoundedInteger(text: string): boolean {
  return isUnsafeInteger(text) && String(Number(text)) !== text
}

function isUnsafeInteger(text: string): boolean {
  return text.length >= LONG_DIGITS && /^-?\d+$/.test(text) && !Number.isSafeInteger(Number(text))
}

/** It runs for every record, so it looks only at every 16th character until it finds a digit. */
function mayHaveLongInteger(text: string): boolean {
  for (let at = LONG_DIGITS - 1; at < text.length; at += LONG_DIGITS) {
    if (!isDigit(text.charCodeAt(at))) continue
    let start = at
    while (start > 0 && isDigit(text.charCodeAt(start - 1))) start -= 1
    while (at < text.length && isDigit(text.charCodeAt(at))) at += 1
    if (at - start >= LONG_DIGITS && BEFORE_NUMBER.includes(text[start - 1] ?? ' ')) return true
  }
  return false
}

function isDigit(code: number): boolean {
  return code >= 0x30 && code <= 0x39
}
