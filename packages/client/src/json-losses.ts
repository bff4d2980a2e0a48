// Finds the values that JSON writes as {} or null without an error.
import { types } from 'node:util'

/** Many right values have a null, and a search costs more than their encoding. So only a sample is searched for NaN. */
const NULL_SAMPLE = { first: 1000, interval: 61 }

const CURES = {
  'a Map': 'as {}. Write Object.fromEntries(map) in its place',
  'a Set': 'as {}. Write [...set] in its place',
  'NaN or Infinity': 'as null. Check the numbers that it was computed from',
}

const warned = new Set<keyof typeof CURES>()

/** One for each codec. */
export class JsonLosses {
  #count = 0

  /** Warns of what `written` lacks of the value. Returns the place of a promise, which is never meant. */
  check(value: unknown, written: string): string | undefined {
    if (written.includes('{}')) return search(value)
    if (!written.includes('null')) return undefined
    const isSampled = ++this.#count <= NULL_SAMPLE.first || this.#count % NULL_SAMPLE.interval === 0
    return isSampled ? search(value) : undefined
  }
}

function search(value: unknown): string | undefined {
  let promise: string | undefined
  JSON.stringify(value, (key, part: unknown) => {
    if (part instanceof Promise) promise ??= key === '' ? 'a promise' : `the promise in '${key}'`
    else if (types.isMap(part) && part.size > 0) warnOf('a Map', key)
    else if (types.isSet(part) && part.size > 0) warnOf('a Set', key)
    else if (typeof part === 'number' && !Number.isFinite(part)) warnOf('NaN or Infinity', key)
    return typeof part === 'bigint' ? null : part
  })
  return promise
}

function warnOf(what: keyof typeof CURES, key: string): void {
  if (warned.has(what)) return
  warned.add(what)
  const place = key === '' ? '' : ` in ${JSON.stringify(key)}`
  process.emitWarning(`codec.json() has written ${what}${place} ${CURES[what]}.`, {
    type: 'ActorlogWarning',
    code: 'ACTORLOG_LOST_IN_JSON',
  })
}
