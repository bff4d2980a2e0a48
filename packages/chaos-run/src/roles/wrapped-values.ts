// Finds the values of inputs within a dead letter that adds an error to them, or lists several. It compares whole JSON
// objects, since the words of an error, as in "after 3 attempts", may spell another input by chance.

/** Parts that lie deeper in a letter are not searched. */
const DEPTH_MAX = 8
/** How base64 begins for `{"`. */
const BASE64_OBJECT = 'ey'

type Fields = Readonly<Record<string, unknown>>
/** The texts that have one content, as with other spaces or another order of fields. */
type Spellings = ReadonlySet<string>

/** Returns a function that lists those of `values` that a letter has, each as often as it occurs. */
export function wrappedValueFinder(values: readonly string[]): (letter: unknown) => Spellings[] {
  const byContent = new Map<string, Set<string>>()
  const shapes = new Map<string, readonly string[]>()
  for (const value of values) {
    const fields = parsed(value)
    const names = isFields(fields) ? Object.keys(fields).sort() : []
    const content = contentOf(fields)
    if (names.length === 0 || content === undefined) continue
    shapes.set(JSON.stringify(names), names)
    byContent.set(content, (byContent.get(content) ?? new Set<string>()).add(value))
  }
  const largestFirst = [...shapes.values()].sort((a, b) => b.length - a.length)
  const valuesIn = (part: unknown, depth: number): Spellings[] => {
    if (depth > DEPTH_MAX) return []
    if (typeof part === 'string') return valuesIn(parsed(decoded(part)), depth + 1)
    if (Array.isArray(part)) return part.flatMap((each) => valuesIn(each, depth + 1))
    if (!isFields(part)) return []
    // The error's fields may stand beside those of the input.
    for (const names of largestFirst.filter((each) => each.every((name) => name in part))) {
      const value = byContent.get(contentOf(picked(part, names)) ?? '')
      if (value !== undefined) return [value]
    }
    // Only a list repeats a value. Two fields may have one record, raw and parsed.
    return Object.values(part)
      .map((field) => valuesIn(field, depth + 1))
      .reduce(union, [])
  }
  return (letter) => valuesIn(letter, 0)
}

/** Each value as often as the list that has more of it. */
function union(first: readonly Spellings[], second: readonly Spellings[]): Spellings[] {
  const further = [...second]
  for (const each of first) if (further.includes(each)) further.splice(further.indexOf(each), 1)
  return [...first, ...further]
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

/** The same text for any order of fields; undefined if the value is nested more deeply than the stack allows. */
function contentOf(value: unknown): string | undefined {
  try {
    return JSON.stringify(value, (_, it: unknown) =>
      isFields(it) ? picked(it, Object.keys(it).sort()) : it,
    )
  } catch {
    return undefined
  }
}

function picked(fields: Fields, names: readonly string[]): Fields {
  return Object.fromEntries(names.map((name) => [name, fields[name]]))
}

function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}
