// Gives a feed's values new ids each time that they are used again, so that a copy does not hide a lost record.
import { fieldOf, pathsOf, type RecordText } from '../tap/record-fields.ts'

/** Each round adds this to a number. 2,000 rounds fit 32 bits. */
const ROUND_STEP = 1_000_000n
/** A file may have a few records twice. */
const DISTINCT_SHARE = 0.8
const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i
/** A field of a JSON object with a string or an integer. */
const FIELD = /"([^"\\]*)"(\s*:\s*"?)([^"\\\s,}{[\]][^"\\,}]*?)(?="|\s*[,}])/g

function textOf(value: string): RecordText {
  return { key: null, value, headers: [] }
}

export function isNamedLikeId(path: string): boolean {
  return /([._-](uu|gu|u)?id|[._-](UU|GU|U)?ID|Id|[a-z](UU|GU|U)?ID|(Uu|Gu|U)id)$/.test(path)
}

/** How often the values have been used; or, where ids must differ from those of earlier runs, the record's number. */
type Renewal = { readonly round: number } | { readonly n: number }

/** The field that identifies these JSON values of a topic, by its name: `id`, then the topic's, then any other id. */
export function idField(topic: string, values: readonly string[]): string | undefined {
  const texts = values.map(textOf).filter((text) => pathsOf(text).some((path) => path !== 'value'))
  const rank = (path: string): number => {
    const subject = path
      .replace(/^value\.|[._-]?(uu|gu|u)?id$/gi, '')
      .replace(/.*\./, '')
      .toLowerCase()
    return subject === '' ? 0 : topic.toLowerCase().includes(subject) || subject === 'event' ? 1 : 2
  }
  return pathsOf(texts[0])
    .filter(isNamedLikeId)
    .filter(
      (path) =>
        new Set(texts.map((text) => fieldOf(text, path))).size >= DISTINCT_SHARE * texts.length,
    )
    .sort((a, b) => rank(a) - rank(b))[0]
}

/** The value with another id of the same form in that field; round 0 leaves it as it is. */
export function withNewId(value: string, path: string, renewal: Renewal): string {
  const id = 'round' in renewal && renewal.round === 0 ? undefined : fieldOf(textOf(value), path)
  if (id === undefined) return value
  const name = path.slice(path.lastIndexOf('.') + 1)
  return value.replace(FIELD, (whole, key: string, colon: string, text: string) =>
    key === name && text === id ? `"${key}"${colon}${renewed(id, renewal)}` : whole,
  )
}

function renewed(id: string, renewal: Renewal): string {
  const round = 'n' in renewal ? renewal.n : renewal.round
  if (UUID.test(id)) {
    const middle = (Number.parseInt(id.slice(24, 32), 16) + round) % 2 ** 32
    return `${id.slice(0, 24)}${middle.toString(16).padStart(8, '0')}${id.slice(32)}`
  }
  const [digits] = /\d+$/.exec(id) ?? []
  if (digits === undefined) return `${id}-${round}`
  const number = 'n' in renewal ? round : BigInt(digits) + BigInt(round) * ROUND_STEP
  return `${id.slice(0, -digits.length)}${String(number).padStart(digits.length, '0')}`
}
