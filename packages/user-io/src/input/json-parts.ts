// Cuts values out of JSON text, without the white space between their tokens. Parsed and written again, a value would
// lose digits, the order of numeric names, and names that it has twice.

/** A string, a punctuation mark, or the text of a number or word. */
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[[\]{},:]|[^\s[\]{},:"]+|"/g

/** The values that follow one another in the text, with or without commas and colons. The last may be unfinished. */
export function jsonValues(text: string): string[] {
  const values: string[] = []
  let [value, depth] = ['', 0]
  for (const token of text.match(TOKEN) ?? []) {
    if (depth === 0 && (token === ',' || token === ':')) continue
    value += token
    depth += Number(token === '{' || token === '[') - Number(token === '}' || token === ']')
    if (depth > 0) continue
    values.push(value)
    value = ''
  }
  return value === '' ? values : [...values, value]
}

/** The items of an array. For an object, its names and values in turn. */
export function jsonItems(text: string): string[] {
  return jsonValues(text.trim().slice(1, -1))
}

/** The value of a member of an object, which must be valid JSON. Of two with that name the last counts. */
export function jsonMember(object: string, name: string): string {
  const items = jsonItems(object)
  const at = items.findLastIndex((it, at) => at % 2 === 0 && JSON.parse(it) === name)
  return at < 0 ? 'null' : (items[at + 1] ?? 'null')
}
