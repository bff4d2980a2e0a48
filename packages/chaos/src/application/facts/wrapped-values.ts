// Finds the values of inputs within a dead letter that adds an error to them, or lists several. It compares whole JSON
// objects, since the words of an error, as in "after 3 attempts", may spell another input by chance.

/** Parts that lie deeper in a letter are not searched. */
const DEPTH_MAX = 8
/** How base64 begins for `{"`. */
const BASE64_OBJECT = 'ey'

type Fields = Readonly<Record<string, unknown>>

/** Returns a function that lists those of `values` that a letter has, each as often as it occurs. */
export function wrappedValueFinder(values: readonly string[]): (letter: unknown) => string[] {
  const byContent = new Map<string, string>()
  const shapes = new Map<string, readonly string[]>()
  for (const value of values) {
    const fields = parsed(value)
    const names = isFields(fields) ? Object.keys(fields).sort() : []
    if (names.length === 0) continue
    shapes.set(JSON.stringify(names), names)
    byContent.set(contentOf(fields), value)
  }
  const largestFirst = [...shapes.values()].sort((a, b) => b.length - a.length)
  const valuesIn = (part: unknown, depth: number): string[] => {
    if (depth > DEPTH_MAX) return []
    if (typeof part === 'string') return valuesIn(parsed(decoded(part)), depth + 1)
    if (Array.isArray(part)) return part.flatMap((each) => valuesIn(each, depth + 1))
    if (!isFields(part)) return []
    // The error's fields may stand beside those of the input.
    for (const names of largestFirst.filter((each) => each.every((name) => name in part))) {
      const value = byContent.get(contentOf(picked(part, names)))
      if (value !== undefined) return [value]
    }
    return valuesIn(Object.values(part), depth)
  }
  return (letter) => valuesIn(letter, 0)
}

function decoded(text: string): string {
  return text.startsWith(BASE64_OBJECT) ? Buffer.from(text, 'base64').toString() : text
}

/** Undefined unless the text is a JSON object or list. */
function parsed(text: string): unknown {
  try {
    return /^\s*[[{]/.test(text) ? JSON.parse(text) : undefined
  } catch {
    return undefined
  }
}

/** The same text for any order of fields. */
function contentOf(value: unknown): string {
  return JSON.stringify(value, (_, it: unknown) =>
    isFields(it) ? picked(it, Object.keys(it).sort()) : it,
  )
}

function picked(fields: Fields, names: readonly string[]): Fields {
  return Object.fromEntries(names.map((name) => [name, fields[name]]))
}

function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}
