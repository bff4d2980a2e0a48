// Sorts the values of a feed into kinds, which an application may handle with different code.
import { fieldOf, pathsOf, type RecordText } from '../tap/record-fields.ts'
import { isNamedLikeId } from './unique-field.ts'

/** Each kind multiplies the trials of calls. */
export const KINDS_MAX = 12
/** A field whose name says that it chooses what is to be done. */
const CHOOSING =
  /(type|kind|event|action|\bop|operation|status|state|command|method|class)(_?name)?$/i
/** A value that may be a constant of the application: `refunded`, `ORDER_PAID`, `true`. */
const WORD = /^[a-z][a-z_.:-]*$/i
/** A field that has a word of the user's data. */
const DATA = /(name|user|customer|author|title|text|city|message|description|product|item|sku)$/i

/** Values of a feed that are alike. */
export interface RecordKind {
  /** `type refunded`, or `value 3` where no field tells it. */
  readonly name: string
  /** Their positions among the values. */
  readonly positions: readonly number[]
}

/**
 * Values differ in kind if they have different fields, or different words in a field. Where that gives too many kinds,
 * only the words of fields such as `type` count, and then no longer the presence of other fields.
 */
export function kindsOf(values: readonly string[]): readonly RecordKind[] {
  // A placeholder may stand for a number.
  const texts = values.map((it) => ({
    key: null,
    value: it.replace(/\{\{.*?\}\}/g, '1'),
    headers: [],
  }))
  const chosen = (text: RecordText): string[] => wordsOf(text, (path) => CHOOSING.test(path))
  const words = (text: RecordText): string[] =>
    wordsOf(text, (path, word) => CHOOSING.test(path) || (WORD.test(word) && !DATA.test(path)))
  const signatures = [
    (text: RecordText) => [...words(text), ...fieldsOf(text)],
    (text: RecordText) => [...chosen(text), ...fieldsOf(text)],
    chosen,
  ]
  const sortings = signatures.map((signatureOf) => sorted(texts.map(signatureOf)))
  return (
    sortings.find(({ length }) => length <= KINDS_MAX) ?? sortings.findLast((it) => it[1]) ?? []
  )
}

function wordsOf(text: RecordText, counts: (path: string, word: string) => boolean): string[] {
  return pathsOf(text).flatMap((path) => {
    const word = fieldOf(text, path) ?? ''
    return !isNamedLikeId(path) && counts(path, word)
      ? `${path.replace(/^value\./, '')} ${word}`
      : []
  })
}

/** Without the positions in lists. Text that is no JSON counts by its first word. */
function fieldsOf(text: RecordText): string[] {
  const paths = pathsOf(text).map((path) => `.${path.replace(/\.\d+\b/g, '')}`)
  return paths[0] === '.value' ? [`.${/^[a-z_]*/i.exec(text.value ?? '')?.[0]}`] : paths
}

function sorted(signatures: readonly (readonly string[])[]): RecordKind[] {
  const kinds = new Map<string, { readonly name: string; readonly positions: number[] }>()
  const isTelling = (part: string): boolean =>
    !part.startsWith('.') && signatures.some((each) => !each.includes(part))
  for (const [at, signature] of signatures.entries()) {
    const key = JSON.stringify([...new Set(signature)].sort())
    const word = kinds.has(key) ? undefined : signature.find(isTelling)
    const isFree = word !== undefined && [...kinds.values()].every(({ name }) => name !== word)
    const kind = kinds.get(key) ?? { name: isFree ? word : `value ${at + 1}`, positions: [] }
    kinds.set(key, kind).get(key)?.positions.push(at)
  }
  return [...kinds.values()]
}
