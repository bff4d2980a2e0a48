// Tells whether an output still has the value of its input, as a dead letter does.

/** Null for a tombstone, and undefined if the text was not kept. */
type Value = string | null | undefined

/** The value as it came, also within JSON that adds an error's text. */
export function wrapsValue(output: Value, input: Value): boolean {
  if (!output || !input) return output === input
  const bare = (text: string): string => text.replace(/[\s\\]/g, '')
  return bare(output).includes(bare(input))
}

/** Each word and number of the value, since JSON that was parsed may come back in another order, with more fields. */
export function keepsValue(output: Value, input: Value): boolean {
  if (!input) return input !== undefined
  if (!output) return false
  const kept = new Set(wordsOf(output))
  return (
    wordsOf(input).every((word) => kept.has(word)) ||
    output.includes(`"${Buffer.from(input).toString('base64')}"`)
  )
}

/** Without the escapes of JSON, however often it was nested, and with `10.50` as `10.5`. */
export function wordsOf(text: string): string[] {
  const plain = text
    .replace(/\\+/g, '\\')
    .replace(/\\u([\da-f]{4})/gi, (_, code: string) =>
      String.fromCharCode(Number.parseInt(code, 16)),
    )
    .replace(/\\[nrt]/g, ' ')
  const words = plain.match(/\d+(\.\d+)?([eE][+-]?\d\d?\b)?|\p{L}+/gu) ?? []
  return words.map((word) => (/^\d/.test(word) ? String(Number(word)) : word))
}
