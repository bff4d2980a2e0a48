// Recognizes the first line of a formatted JSON document.

const [QUOTE, BACKSLASH] = [0x22, 0x5c]
/** What numbers, `true`, `false` and `null` are made of, and what separates them. */
const BETWEEN_STRINGS = Array.from({ length: 256 }, (_, byte) =>
  ',:0123456789.eE+-truefalsn'.includes(String.fromCharCode(byte)),
)

/** Whether a JSON object or array begins at `from`, and the line leaves it open. */
export function opensJson(line: Uint8Array, from = 0): boolean {
  let depth = 0
  let isInString = false
  for (let at = from; at < line.length; at++) {
    const byte = line[at] ?? 0
    if (isInString) {
      if (byte === BACKSLASH) at += 1
      else if (byte === QUOTE) isInString = false
    } else if (byte === 0x7b || byte === 0x5b) depth += 1
    else if (byte <= 0x20) continue
    else if (depth === 0) return false
    else if (byte === 0x7d || byte === 0x5d) depth -= 1
    else if (byte === QUOTE) isInString = true
    else if (!BETWEEN_STRINGS[byte]) return false
  }
  return depth > 0 && !isInString
}
