// Keeps the numbers of feeds, of `where` and of applications as a file has them. As JavaScript numbers, a 64-bit id
// would lose digits, and 10.0 would become 10.
import { type Document, isAlias, isMap, isScalar, isSeq } from 'yaml'
import { FEED_WORKLOAD, HTTP_WORKLOAD } from '../plan/application.ts'

const JSON_NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?([eE][-+]?\d+)?$/
const NUMERIC_PLACEHOLDERS = ['n', 'random', 'timestamp']
const TEMPLATE = /^\/workloads\/\*\/templates\/params\/(key|value|body|id|values\/\*|headers\/.+)$/
const WORD = /^\/applications\/\*\/(command\/\*|env\/.+)$/
const COMPARED = /^\/expect\/\*\/where\/(?!.*\/(min|max)$)/

type Resolver = (node: unknown) => unknown

/** The data of a document, with the templates of its feeds as text, and the large integers of `where` too. */
export function withWrittenNumbers(document: Document, data: unknown): unknown {
  const resolved: Resolver = (node) => (isAlias(node) ? node.resolve(document) : node)
  const walk = (given: unknown, value: unknown, path: string): unknown => {
    const node = resolved(given)
    if (TEMPLATE.test(path)) {
      if (isScalar(node)) return typeof value === 'number' ? node.source : value
      return value === null ? value : (placeholderOf(node) ?? jsonOf(node, resolved))
    }
    if (isScalar(node) && typeof value === 'number' && WORD.test(path)) return node.source
    const isRounded = Number.isInteger(value) && !Number.isSafeInteger(value)
    if (isScalar(node) && isRounded && COMPARED.test(path)) return node.source
    if (isSeq(node) && Array.isArray(value))
      return value.map((each, at) => walk(node.items[at], each, `${path}/*`))
    if (!isMap(node) || typeof value !== 'object' || value === null) return value
    const kind = 'kind' in value ? value.kind : undefined
    const own = kind === FEED_WORKLOAD || kind === HTTP_WORKLOAD ? `${path}/templates` : path
    const children = new Map(node.items.map((pair) => [String(pair.key), pair.value]))
    const fields = Object.entries(value).map(([name, each]) => {
      const child = children.get(name)
      return [name, child === undefined ? each : walk(child, each, `${own}/${name}`)]
    })
    return Object.fromEntries(fields)
  }
  return walk(document.contents, data, '')
}

/** Without quotes, YAML reads `{{n}}` as a map whose only key is a map. */
function placeholderOf(node: unknown): string | undefined {
  const inner = isMap(node) && node.items.length === 1 ? node.items[0]?.key : undefined
  const name = isMap(inner) && inner.items.length === 1 ? inner.items[0]?.key : undefined
  return isScalar(name) ? `{{${String(name.value)}}}` : undefined
}

function jsonOf(given: unknown, resolved: Resolver): string {
  const node = resolved(given)
  const placeholder = placeholderOf(node)
  if (placeholder !== undefined)
    return NUMERIC_PLACEHOLDERS.includes(placeholder.slice(2, -2))
      ? placeholder
      : `"${placeholder}"`
  if (isSeq(node)) return `[${node.items.map((each) => jsonOf(each, resolved)).join(',')}]`
  if (isMap(node)) {
    const fields = node.items.map(({ key, value }) => {
      const name = isScalar(key) ? (key.source ?? String(key.value)) : String(key)
      return `${JSON.stringify(name)}:${jsonOf(value, resolved)}`
    })
    return `{${fields.join(',')}}`
  }
  if (!isScalar(node)) return 'null'
  const { value, source = '' } = node
  if (typeof value !== 'number') return JSON.stringify(value)
  if (JSON_NUMBER.test(source)) return source
  // JSON has no number with leading zeros, and a postal code must not lose them.
  return JSON.stringify(/^0\d+$/.test(source) ? source : value)
}
