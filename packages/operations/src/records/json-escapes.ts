// Lets a filter find text in JSON however its writer has escaped it: Go writes `AT&T` as `AT\u0026T`.

/** How often JSON may have been put into a string of other JSON. */
const NESTING_MAX = 3
const ESCAPE = /\\(?:u[0-9a-fA-F]{4}|["\\/bfnrt])/g
const ESCAPE_OR_QUOTE = /\\.|"/gs
const SHORT_ESCAPES: Readonly<Record<string, string>> = {
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
}

type Matches = (text: string) => boolean

/** The text with each of JSON's escapes replaced by its character. Any other backslash stays. */
export function unescaped(text: string): string {
  return text.replace(ESCAPE, (it) =>
    it.length > 2
      ? String.fromCharCode(Number.parseInt(it.slice(2), 16))
      : (SHORT_ESCAPES[it.charAt(1)] ?? it.charAt(1)),
  )
}

/**
 * Also tries `matches` on the text with its escapes decoded. If `wanted` has the `": ` with which indented JSON
 * follows a name, the text may have any space around that colon.
 */
export function inAnySpelling(wanted: string, matches: Matches): Matches {
  const matchesSpaced: Matches = wanted.includes('": ')
    ? (text) => matches(text) || matches(text.replace(/"\s*:\s*/g, '": '))
    : matches
  return (text) => {
    if (matchesSpaced(text)) return true
    if (!text.includes('\\')) return false
    const plain = unescaped(text)
    if (matchesSpaced(plain)) return true
    return plain.includes('\\') && matchesNested(text, matchesSpaced, NESTING_MAX)
  }
}

/**
 * A string is decoded a second time only if it holds JSON itself. In any other string, `\\u0026` is a backslash
 * and five characters.
 */
function matchesNested(json: string, matches: Matches, depth: number): boolean {
  let opening: number | undefined
  for (const { 0: found, index } of json.matchAll(ESCAPE_OR_QUOTE)) {
    if (found !== '"') continue
    if (opening === undefined) {
      opening = index
      continue
    }
    const inner = unescaped(json.slice(opening + 1, index))
    opening = undefined
    if (!/^\s*[[{"]/.test(inner) || !inner.includes('\\')) continue
    if (matches(unescaped(inner)) || (depth > 1 && matchesNested(inner, matches, depth - 1)))
      return true
  }
  return false
}
