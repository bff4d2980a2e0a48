// Summarizes a state or a message as JSON of a bounded size, without secrets. Any string or byte may be a password or
// a user's record, so the rule lists what is shown: numbers, booleans, and strings in fields that name something.

/** A value that JSON represents exactly. */
export type Json =
  null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json }

const DEPTH_MAX = 8
const ITEMS_MAX = 32
const FIELDS_MAX = 48
const TEXT_LENGTH_MAX = 256
const HIDDEN = '<hidden>'

const NAMING_FIELD =
  /^(type|of|kind|api|id|name|role|state|status|topics?|groups?|protocol|folder|path|host|code|origin|change|leader)$|(Ids?|Names?|Type|State|Host)$/
const SECRET_FIELD = /password|secret|token|credential|jaas|salt|hmac|nonce/i

/** At most `valuesMax` values are shown; `<…>` marks what is left out. */
export function summaryOf(value: unknown, valuesMax: number): Json {
  return summarize(value, '', 0, { left: valuesMax })
}

interface Budget {
  left: number
}

function summarize(value: unknown, field: string, depth: number, budget: Budget): Json {
  budget.left--
  if (value === undefined || value === null) return null
  if (SECRET_FIELD.test(field)) return HIDDEN
  if (typeof value === 'boolean') return value
  if (typeof value === 'number') return Number.isFinite(value) ? value : String(value)
  if (typeof value === 'bigint')
    return Number.isSafeInteger(Number(value)) ? Number(value) : String(value)
  if (typeof value === 'string') return NAMING_FIELD.test(field) ? shortened(value) : HIDDEN
  if (typeof value !== 'object') return `<${typeof value}>`
  if (ArrayBuffer.isView(value)) return `<${value.byteLength} bytes>`
  const isSpent = depth >= DEPTH_MAX || budget.left <= 0
  if (Array.isArray(value))
    return isSpent ? `<${value.length} items>` : itemsOf(value, field, depth, budget)
  const prototype: unknown = Object.getPrototypeOf(value)
  if (prototype !== Object.prototype && prototype !== null) return instanceText(value)
  return isSpent ? '<object>' : fieldsOf(value, depth, budget)
}

function itemsOf(items: readonly unknown[], field: string, depth: number, budget: Budget): Json {
  const shown: Json[] = []
  while (shown.length < Math.min(items.length, ITEMS_MAX) && budget.left > 0)
    shown.push(summarize(items[shown.length], field, depth + 1, budget))
  const rest = items.length - shown.length
  return rest === 0 ? shown : [...shown, `<${rest} more>`]
}

function fieldsOf(object: object, depth: number, budget: Budget): Json {
  const keys = Object.keys(object)
  const shown: [string, Json][] = []
  for (const key of keys) {
    if (shown.length === FIELDS_MAX || budget.left <= 0) break
    shown.push([shortened(key), summarize(Reflect.get(object, key), key, depth + 1, budget)])
  }
  if (shown.length < keys.length) shown.push(['…', `<${keys.length - shown.length} more>`])
  return Object.fromEntries(shown)
}

/** An instance may lead to everything that its thread has, so it is only named. */
function instanceText(instance: object): string {
  const size = 'size' in instance && typeof instance.size === 'number' ? ` of ${instance.size}` : ''
  return `<${instance.constructor?.name || 'object'}${size}>`
}

function shortened(text: string): string {
  return text.length <= TEXT_LENGTH_MAX ? text : `${text.slice(0, TEXT_LENGTH_MAX)}…`
}
