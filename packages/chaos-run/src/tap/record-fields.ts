// The fields of a record, as `expect` names them: `key`, `value`, `key.FIELD`, `value.FIELD` and `header.NAME`.

/** Each field is tried as an id against every record. */
const PATHS_MAX = 64
/** A string, which is left alone, or a number. */
const JSON_TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g
const LONG_INTEGER = /^-?\d{16,}$/
/** A control character other than white space, or a byte that is not UTF-8. */
export const NOT_TEXT: RegExp = /[^\P{Cc}\s]|\uFFFD/u

/** The parts of a record as text. */
export interface RecordText {
  readonly key: string | null
  readonly value: string | null
  readonly headers: readonly { readonly key: string; readonly value: string | null }[]
  /** The value, if it is no text. */
  readonly bytes?: Uint8Array
}

const parsed = {
  key: new WeakMap<RecordText, unknown>(),
  value: new WeakMap<RecordText, unknown>(),
}

/** One field is read of many records in a row. */
let lastPath = { text: '', parts: [''] }

/** The JSON of a part; undefined if it is none. Integers that a double would round are strings. */
export function jsonOf(record: RecordText, part: 'key' | 'value'): unknown {
  const known = parsed[part].get(record)
  if (known !== undefined || parsed[part].has(record)) return known
  parsed[part].set(record, parse(record[part] ?? ''))
  return parsed[part].get(record)
}

function parse(text: string): unknown {
  if (!/^\s*[{[]/.test(text)) return undefined
  const quoted = (token: string): string => (LONG_INTEGER.test(token) ? `"${token}"` : token)
  try {
    return JSON.parse(/\d{16}/.test(text) ? text.replace(JSON_TOKEN, quoted) : text)
  } catch {
    return undefined
  }
}

/** The text of a field; undefined if the record lacks it, or has null there. */
export function fieldOf(record: RecordText | undefined, path: string): string | undefined {
  if (record === undefined) return undefined
  if (path === 'key' || path === 'value') return record[path] ?? undefined
  if (path !== lastPath.text) lastPath = { text: path, parts: path.split('.') }
  const { parts } = lastPath
  const part = parts[0]
  if (part !== 'key' && part !== 'value')
    return record.headers.findLast(({ key }) => `header.${key}` === path)?.value ?? undefined
  let value = jsonOf(record, part)
  for (let at = 1; at < parts.length; at++) {
    const name = parts[at] ?? ''
    if (typeof value !== 'object' || value === null || !Object.hasOwn(value, name)) return undefined
    value = Reflect.get(value, name)
  }
  if (value === null) return undefined
  return typeof value === 'string' ? value : JSON.stringify(value)
}

/** The first fields of a record that hold one plain value each. */
export function pathsOf(record: RecordText | undefined): readonly string[] {
  if (record === undefined) return []
  const paths = record.key === null ? [] : ['key']
  const open: [path: string, value: unknown][] = [
    ['value', jsonOf(record, 'value') ?? record.value],
  ]
  if (jsonOf(record, 'key') !== undefined) open.push(['key', jsonOf(record, 'key')])
  for (const [path, value] of open) {
    if (value === null) continue
    if (typeof value !== 'object') paths.push(path)
    else
      for (const [name, each] of Object.entries(value))
        if (open.length < PATHS_MAX && !name.includes('.')) open.push([`${path}.${name}`, each])
  }
  return [...paths, ...record.headers.slice(0, PATHS_MAX).map(({ key }) => `header.${key}`)]
}

/** A function that finds these ids in a record, where no letter or digit adjoins them, or as a binary string. */
export function idFinder(ids: ReadonlySet<string>): (record: RecordText | undefined) => string[] {
  const lengths = new Set([...ids].map(({ length }) => length))
  const starts = new Set([...ids].map((id) => id[0]))
  return (record) => {
    const found: string[] = []
    for (const text of [
      record?.key,
      record?.value,
      ...(record?.headers ?? []).map((it) => it.value),
    ]) {
      if (!text) continue
      const isBinary = NOT_TEXT.test(text)
      for (let at = 0; at < text.length; at++) {
        const beginsWord = !isInWord(text, at - 1)
        if (!(beginsWord || isBinary) || !starts.has(text[at])) continue
        for (const length of lengths) {
          const isWord = beginsWord && !isInWord(text, at + length)
          if (!isWord && !(isBinary && followsLength(text, at, length))) continue
          const word = text.slice(at, at + length)
          if (ids.has(word)) found.push(word)
        }
      }
    }
    return found
  }
}

/**
 * Protobuf writes a string behind its length, and Avro behind twice its length. That byte and the next field can read
 * as letters: in Avro, a UUID follows an `H`.
 */
function followsLength(text: string, at: number, length: number): boolean {
  const before = text.charCodeAt(at - 1)
  return before === length || before === 2 * length
}

/** Whether a letter or a digit is at this position. Each look at a run asks that of most characters of each record. */
function isInWord(text: string, at: number): boolean {
  const code = text.charCodeAt(at)
  return (code >= 48 && code <= 57) || (code >= 65 && code <= 90) || (code >= 97 && code <= 122)
}
