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
  return keptValueFinder([input])(output).length > 0
}

/** Finds the values that an output keeps. Each value is split into its words only once. */
export function keptValueFinder(values: readonly string[]): (output: Value) => string[] {
  const known = [...new Set(values)].map((value) => ({
    value,
    words: wordsOf(value),
    encoded: Buffer.from(value).toString('base64'),
  }))
  return (output) => {
    if (!output) return []
    const [kept, quoted] = [new Set(wordsOf(output)), new Set(output.split('"').slice(1, -1))]
    return known
      .filter(({ words, encoded }) => words.every((word) => kept.has(word)) || quoted.has(encoded))
      .map(({ value }) => value)
  }
}

/** Without the escapes of JSON, however often it was nested, and with `10.50` as `10.5`. */
function wordsOf(text: string): string[] {
  const plain = text
    .replace(/\\+/g, '\\')
    .replace(/\\u([\da-f]{4})/gi, (_, code: string) =>
      String.fromCharCode(Number.parseInt(code, 16)),
    )
    .replace(/\\[nrt]/g, ' ')
  const words = plain.match(/\d+(\.\d+)?([eE][+-]?\d\d?\b)?|\p{L}+/gu) ?? []
  return words.map((word) => (/^\d/.test(word) ? String(Number(word)) : word))
}
