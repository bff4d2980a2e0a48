// The plain values within a record or a row, however they are nested or encoded.

import { jsonOf, NOT_TEXT, type RecordText } from '../tap/record-fields.ts'
import { hasBinaryValue } from './binary-values.ts'
import { inflatedText } from './inflated.ts'

/** Parts that lie deeper are not searched. */
const DEPTH_MAX = 12
const BASE64 = /^[A-Za-z\d+/_-]{8,}={0,2}$/
const HEX = /^(?:\\x)?([\da-f]{8,})$/i
/** Longer than a trace id or a SHA-256 in hex. */
const ENCODED_MIN = 65
/** How databases give a boolean back. */
const SPELLINGS: ReadonlyMap<string, readonly string[]> = new Map([
  ['true', ['t', '1']],
  ['false', ['f', '0']],
])

/** What an output holds. */
export interface Content {
  /** Each string and number, and each text that one of them encodes. */
  readonly values: ReadonlySet<string>
  /** Its parts that are no text, also after they were decompressed. */
  readonly opaque: readonly string[]
  /** The bytes of those parts, unless they were compressed. */
  readonly binary: readonly Buffer[]
}

const fields = new WeakMap<RecordText, readonly string[]>()
const contents = new WeakMap<RecordText, Content>()

/** The values of an input's fields, or its whole value if that is no JSON. */
export function fieldValuesOf(text: RecordText): readonly string[] {
  const values = fields.get(text) ?? leavesOf(jsonOf(text, 'value') ?? text.value, 0)
  fields.set(text, values)
  return values
}

/** Of the key, the value and the headers. */
export function contentOf(text: RecordText): Content {
  const known = contents.get(text)
  if (known !== undefined) return known
  const opaque: string[] = []
  const binary: Buffer[] = []
  const content = { values: new Set<string>(), opaque, binary }
  const addBytes = (bytes: Uint8Array, depth: number, mayBeOpaque: boolean): void => {
    // The text of a binary input has the same replacement characters.
    const raw = Buffer.from(bytes).toString()
    const plain = inflatedText(bytes) ?? raw
    for (const each of [raw, plain]) add(each, depth)
    if (!mayBeOpaque || !NOT_TEXT.test(plain)) return
    opaque.push(plain)
    if (plain === raw) binary.push(Buffer.from(bytes))
  }
  const add = (value: string, depth: number): void => {
    if (content.values.has(value) || depth > DEPTH_MAX) return
    content.values.add(value)
    const json = jsonOf({ key: null, value, headers: [] }, 'value')
    for (const leaf of leavesOf(json, depth)) add(leaf, depth + 1)
    const bytes = decoded(value)
    if (bytes) addBytes(bytes, depth + 1, value.length >= ENCODED_MIN)
  }
  const parts = [text.key, text.value, ...text.headers.map(({ value }) => value)]
  for (const part of leavesOf(parts, 0)) add(part, 0)
  if (text.bytes) addBytes(text.bytes, 0, true)
  contents.set(text, content)
  return content
}

/** Whether an output has this value of a field, under any name. */
export function hasValue(output: RecordText, value: string): boolean {
  const spellings = [...leavesOf(value, 0), ...(SPELLINGS.get(value) ?? [])]
  const { values, binary } = contentOf(output)
  return (
    spellings.some((each) => values.has(each)) ||
    binary.some((bytes) => hasBinaryValue(bytes, value))
  )
}

/** Whether an output has enough random bytes to be this input in encrypted form, or in an unknown compression. */
export function mayBeEncrypted(output: RecordText, input: RecordText | undefined): boolean {
  // About four in ten random bytes are not valid in UTF-8.
  const isRandom = (part: string): boolean => 6 * part.split('\uFFFD').length > part.length
  return contentOf(output).opaque.some(
    (part) => 2 * part.length >= (input?.value?.length ?? 0) && isRandom(part),
  )
}

function decoded(text: string): Uint8Array | undefined {
  const [, hex] = HEX.exec(text) ?? []
  if (hex !== undefined) return Buffer.from(hex, 'hex')
  return BASE64.test(text) ? Buffer.from(text, 'base64') : undefined
}

function leavesOf(part: unknown, depth: number): string[] {
  if (part === null || part === undefined || part === '' || depth > DEPTH_MAX) return []
  // A decimal column gives 10.5 back as 10.50.
  if (typeof part !== 'object')
    return [String(/^-?\d+\.\d*0$/.test(`${part}`) ? Number(part) : part)]
  // This is how JSON.stringify writes a Buffer, such as the value of a kafkajs message.
  if ('type' in part && part.type === 'Buffer' && 'data' in part && Array.isArray(part.data)) {
    const bytes = Buffer.from(part.data.filter(Number.isInteger))
    return [inflatedText(bytes) ?? bytes.toString()]
  }
  return Object.values(part).flatMap((each) => leavesOf(each, depth + 1))
}
