// Splits JSON text for display. The text is never parsed and printed again: that would round large numbers, and drop
// duplicate keys.

/** A string may lack its end, where the text was cut off. */
const TOKEN = /"(?:[^"\\]|\\.)*(?:"|\\?$)|[{}[\],:]|\s+|[^\s"{}[\],:]+/gs
const ESCAPE = /\\ud[89ab][\da-f]{2}\\ud[c-f][\da-f]{2}|\\u[\da-f]{4}|\\./gi
/**
 * These would end the string, could not be seen, or would reorder the text around them. Joiners belong to words
 * and emoji.
 */
const STAYS_ESCAPED = /(?![\u200c\u200d])["\\\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/u

const INDENTS_MAX = 20

/** A piece of JSON text. `literal` is `true`, `false` or `null`, and `plain` is punctuation or space. */
export interface JsonToken {
  readonly kind: 'name' | 'string' | 'number' | 'literal' | 'plain'
  readonly text: string
}

/** A line of indented JSON. */
export interface JsonLine {
  readonly depth: number
  readonly tokens: JsonToken[]
  /** If the line opens an object or array: the index of the line that closes it, and the number of its members. */
  fold?: { readonly end: number; readonly members: number }
}

/** Whether the text is JSON. A text of more than `max` characters is shown only in part, and is judged by that part. */
export function isJson(text: string, max: number): boolean {
  if (text.length > max) {
    const tokens = jsonTokens(text.slice(0, max)).slice(0, -1)
    const isValid = (it: JsonToken): boolean => it.kind === 'plain' || isJson(it.text, Infinity)
    return /^\s*[[{"]/.test(text) && tokens.every(isValid)
  }
  try {
    JSON.parse(text)
    return true
  } catch {
    return false
  }
}

/** The whole text in pieces, with the escapes of its strings decoded. */
export function jsonTokens(json: string): JsonToken[] {
  const texts = json.match(TOKEN) ?? []
  return texts.map((text, at): JsonToken => {
    if (text.startsWith('"')) {
      const next = texts[at + 1]?.trim() || texts[at + 2]
      return { kind: next === ':' ? 'name' : 'string', text: text.replace(ESCAPE, decoded) }
    }
    if (/^[\s{}[\],:]/.test(text)) return { kind: 'plain', text }
    return { kind: /^[-\d]/.test(text) ? 'number' : 'literal', text }
  })
}

function decoded(written: string): string {
  if (written === '\\/') return '/'
  if (written.length === 2) return written
  const units = written.toLowerCase().split('\\u').slice(1)
  const character = String.fromCharCode(...units.map((it) => Number.parseInt(it, 16)))
  if (!STAYS_ESCAPED.test(character)) return character
  const short = JSON.stringify(character).slice(1, -1)
  return short.startsWith('\\') ? short : written
}

/** One member on each line. An empty object or array stays on its line. */
export function jsonLines(json: string): JsonLine[] {
  return linesOf(jsonTokens(json))
}

/** What follows each `:` and `,` of JSON that a program has written on one line. */
export type JsonGap = '' | ' '

/** Undefined if `onOneLine` could not restore this text. */
export function gapOf(json: string): JsonGap | undefined {
  return (['', ' '] as const).find((gap) => onOneLine(json, gap) === json)
}

/** Changes only the space between the tokens. */
export function onOneLine(json: string, gap: JsonGap): string {
  return json.replace(TOKEN, (it) =>
    it === ':' || it === ',' ? it + gap : /^\s/.test(it) ? '' : it,
  )
}

/** As `jsonLines`, for an editor: the escapes stay. */
export function indentedJson(json: string): string {
  const tokens = (json.match(TOKEN) ?? []).map((text): JsonToken => ({ kind: 'plain', text }))
  return linesOf(tokens)
    .map(({ depth, tokens }) => indentOf(depth) + tokens.map(({ text }) => text).join(''))
    .join('\n')
}

export function indentOf(depth: number): string {
  return '  '.repeat(Math.min(depth, INDENTS_MAX))
}

function linesOf(all: readonly JsonToken[]): JsonLine[] {
  const tokens = all.filter(({ text }) => text.trim() !== '')
  const lines: JsonLine[] = []
  const open: { readonly line: JsonLine; members: number }[] = []
  let line: JsonLine | undefined
  for (const [at, token] of tokens.entries()) {
    const { text } = token
    const ended = isClosing(text) && !isOpening(tokens[at - 1]?.text) ? open.pop() : undefined
    if (ended !== undefined) ended.line.fold = { end: lines.length, members: ended.members }
    if (ended !== undefined || line === undefined) {
      line = { depth: open.length, tokens: [] }
      lines.push(line)
    }
    line.tokens.push(text === ':' ? { ...token, text: ': ' } : token)
    const parent = open.at(-1)
    if (text === ',' && parent !== undefined) parent.members += 1
    const opens = isOpening(text) && !isClosing(tokens[at + 1]?.text)
    if (opens) open.push({ line, members: 1 })
    if (opens || text === ',') line = undefined
  }
  return lines
}

function isOpening(text: string | undefined): boolean {
  return text === '{' || text === '['
}

function isClosing(text: string | undefined): boolean {
  return text === '}' || text === ']'
}
