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
  return (input?.match(/\w+/g) ?? []).every((word) => output?.includes(word))
}
