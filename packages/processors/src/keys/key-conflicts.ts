// Decides from samples of the inputs whether their equal keys have the same bytes and partition number. Pure.
//
// The proof of a conflict is one key in two inputs. Where the samples share no key, many keys that follow different
// rules count too.
import { bytesOf, textIn } from '@actorlog/io-node/byte-strings'
import { isPlainObject } from '@actorlog/stateful-engine/state'
import { PARTITIONERS, type Partitioner } from './partitioners.ts'

/** The key of a record in an input. */
export interface SampledKey {
  readonly partition: number
  /** What the processor compares, a character per byte. */
  readonly bytes: string
  /** What a partitioner has hashed. It lacks the prefix that a header may add to `bytes`. */
  readonly written: string
  /** From `plainText`. */
  readonly text: string
}

/** Some keys of one input. */
export interface KeySample {
  readonly topic: string
  readonly keys: readonly SampledKey[]
}

/** With `conflict`, `text` says what was found and what to do. */
export type Verdict =
  | { readonly kind: 'conflict'; readonly text: string }
  | { readonly kind: 'agreement'; readonly partitioner: Partitioner }
  | { readonly kind: 'unknown' }

interface Judged extends KeySample {
  readonly keyCount: number
  /** Undefined if none fits all keys, or they are too few to tell. */
  readonly partitioner: Partitioner | undefined
}

/** Other keys fit a partitioner by chance in one of 2 to this power of all cases. */
const EVIDENCE_BITS = 24
const KEYS_MIN = 8
/** Fewer may be records that were sent to a partition on purpose. */
const MISPLACED_MIN = 4
const SHOWN_LENGTH_MAX = 100
// biome-ignore lint/suspicious/noControlCharactersInRegex: these characters tell binary keys from text.
const CONTROL = /[\x00-\x1f]/

const NEW_NAME = 'A processor that gets a keyBy needs a new name.'
const SAME_CODEC = `Write the keys of both topics with the same codec and type, or add a 'keyBy' that returns the same string for both. ${NEW_NAME}`

/** All inputs have this number of partitions. */
export function judgeKeys(samples: readonly KeySample[], partitions: number): Verdict {
  const inputs = samples.map((sample) => judged(sample, partitions))
  const pairs = inputs.flatMap((a) => inputs.flatMap((b) => (a === b ? [] : [[a, b] as const])))
  for (const find of [otherBytes, otherPartition, otherForm, otherPartitioner])
    for (const [a, b] of pairs) {
      const text = find(a, b, partitions)
      if (text !== undefined) return { kind: 'conflict', text }
    }
  const partitioner = inputs[0]?.partitioner
  const isShared = partitioner !== undefined && inputs.every((it) => it.partitioner === partitioner)
  return isShared ? { kind: 'agreement', partitioner } : { kind: 'unknown' }
}

/**
 * The same text for the keys that a person takes for equal, such as 42, 42n, '42' and '"42"'. Throws for an instance of
 * a class, as JSON may not show what tells two of those apart.
 */
export function plainText(key: unknown): string {
  if (key instanceof Uint8Array) return plainText(Buffer.from(key).toString('latin1'))
  if (typeof key === 'string') return /^"(.*)"$/s.exec(key)?.[1] ?? key
  if (typeof key !== 'object' || key === null) return String(key)
  return JSON.stringify(key, (_, value: unknown) => {
    if (typeof value !== 'object' || value === null) return String(value)
    if (Array.isArray(value)) return value
    if (!isPlainObject(value)) throw new TypeError('the key is no plain data')
    return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
  })
}

/** Keys of different forms are never equal. */
export function formOf(bytes: string): 'binary data' | 'JSON' | 'plain text' {
  if (CONTROL.test(bytes) || textIn(bytes).includes('\ufffd')) return 'binary data'
  return /^["{[]/.test(bytes) ? 'JSON' : 'plain text'
}

/** The bytes of a key, as a person can read them. */
export function shownBytes(bytes: string): string {
  const first = bytes.slice(0, SHOWN_LENGTH_MAX)
  return formOf(bytes) === 'binary data'
    ? `0x${bytesOf(first).toString('hex')}`
    : `\`${textIn(first).replace(/\p{C}/gu, '?')}\``
}

function judged(sample: KeySample, partitions: number): Judged {
  const keyCount = new Set(sample.keys.map(({ written }) => written)).size
  const isEnough =
    keyCount >= KEYS_MIN && (partitions === 1 || keyCount * Math.log2(partitions) >= EVIDENCE_BITS)
  const fits = (it: Partitioner): boolean => misplaced(sample, it, partitions).length === 0
  return { ...sample, keyCount, partitioner: isEnough ? PARTITIONERS.find(fits) : undefined }
}

function misplaced({ keys }: KeySample, by: Partitioner, partitions: number): SampledKey[] {
  return keys.filter((key) => by.partitionOf(bytesOf(key.written), partitions) !== key.partition)
}

function otherBytes(a: Judged, b: Judged): string | undefined {
  const bytesOfA = new Set(a.keys.map(({ bytes }) => bytes))
  const meeting = new Set(b.keys.flatMap(({ bytes, text }) => (bytesOfA.has(bytes) ? text : [])))
  const byText = new Map(a.keys.map((key) => [key.text, key]))
  for (const { text, bytes } of b.keys) {
    const other = meeting.has(text) ? undefined : byText.get(text)
    if (other === undefined) continue
    return `the same key is written as ${shownBytes(other.bytes)} in '${a.topic}', but as ${shownBytes(bytes)} in '${b.topic}'. ${SAME_CODEC}`
  }
  return undefined
}

function otherForm(a: Judged, b: Judged): string | undefined {
  const [[first], [second]] = [a.keys, b.keys]
  if (!first || !second || Math.min(a.keyCount, b.keyCount) < KEYS_MIN) return undefined
  const forms = new Set(a.keys.map(({ bytes }) => formOf(bytes)))
  if (b.keys.some(({ bytes }) => forms.has(formOf(bytes)))) return undefined
  const described = ({ bytes }: SampledKey): string =>
    `${formOf(bytes)}, such as ${shownBytes(bytes)}`
  return `the keys of '${a.topic}' are ${described(first)}, but those of '${b.topic}' are ${described(second)}. ${SAME_CODEC}`
}

function otherPartition(a: Judged, b: Judged): string | undefined {
  const byBytes = new Map(a.keys.map((key) => [key.bytes, key.partition]))
  for (const { bytes, partition } of b.keys) {
    const other = byBytes.get(bytes) ?? partition
    if (other === partition) continue
    return `the key ${shownBytes(bytes)} is in partition ${other} of '${a.topic}', but in partition ${partition} of '${b.topic}'. ${placedBy(a)}${placedBy(b)}${samePartitioner(bytes)}`
  }
  return undefined
}

function otherPartitioner(a: Judged, b: Judged, partitions: number): string | undefined {
  if (a.partitioner === undefined) return undefined
  const keys = misplaced(b, a.partitioner, partitions)
  const [key] = keys
  if (!key || new Set(keys.map(({ written }) => written)).size < MISPLACED_MIN) return undefined
  const other = a.partitioner.partitionOf(bytesOf(key.written), partitions)
  return `the key ${shownBytes(key.bytes)} would be in partition ${other} of '${a.topic}', but is in partition ${key.partition} of '${b.topic}'. ${placedBy(a)}${placedBy(b)}${samePartitioner(key.bytes)}`
}

function placedBy({ topic, partitioner }: Judged): string {
  return partitioner ? `The keys of '${topic}' are placed by ${partitioner.name}. ` : ''
}

function samePartitioner(example: string): string {
  // String() would give all objects one key, and many binary keys too.
  const isText = formOf(example) !== 'binary data' && !/^[{[]/.test(example)
  const keyBy = isText
    ? "'keyBy: (record) => String(record.key)'"
    : "a 'keyBy' that returns a different string for each key"
  return `Write both topics with the same partitioner, or add ${keyBy}. ${NEW_NAME}`
}
