// Reads keys and values as the deserializers of Kafka's Java client do, and prints numbers as Java does.

import type { Decoded } from '@actorlog/schema-registry/record-decoder'

/** Throws for bytes that it cannot read. */
type Deserializer = (bytes: Buffer) => string | Uint8Array

/** By the names of their classes. */
export const DESERIALIZERS: ReadonlyMap<string, Deserializer> = new Map([
  ['String', (bytes) => bytes.toString()],
  ['UUID', (bytes) => bytes.toString().toLowerCase()],
  ['ByteArray', (bytes) => bytes],
  ['Bytes', (bytes) => bytes.toString('latin1').replace(/[^ -[\]-~]/g, escaped)],
  ['Boolean', sized(1, (bytes) => ['false', 'true'][bytes.readUInt8()])],
  ['Short', sized(2, (bytes) => `${bytes.readInt16BE()}`)],
  ['Integer', sized(4, (bytes) => `${bytes.readInt32BE()}`)],
  ['Long', sized(8, (bytes) => `${bytes.readBigInt64BE()}`)],
  ['Float', sized(4, (bytes) => javaFloat(bytes.readFloatBE()))],
  ['Double', sized(8, (bytes) => javaDouble(bytes.readDoubleBE()))],
])

/** What a key or value can be shown as. */
export const FORMATS = ['int32', 'int64', 'float32', 'float64', 'uuid'] as const
export type Format = (typeof FORMATS)[number]

/** The formats that a user has chosen. */
export type Formats = {
  readonly keyFormat?: Format | undefined
  readonly valueFormat?: Format | undefined
}

const CLASSES = { int32: 'Integer', int64: 'Long', float32: 'Float', float64: 'Double' } as const
const UUID = /^([\da-f]{8})-?([\da-f]{4})-?([\da-f]{4})-?([\da-f]{4})-?([\da-f]{12})$/

type Reader = ((bytes: Uint8Array) => Decoded) | undefined

/** For a `RecordDecoder`. */
export function readersOf({ keyFormat, valueFormat }: Formats): { key: Reader; value: Reader } {
  return {
    key: keyFormat && ((bytes) => readAs(keyFormat, Buffer.from(bytes))),
    value: valueFormat && ((bytes) => readAs(valueFormat, Buffer.from(bytes))),
  }
}

function readAs(format: Format, bytes: Buffer): Decoded {
  if (format === 'uuid') {
    // Java's serializer writes the text; others write the 16 bytes.
    const parts = UUID.exec(bytes.toString(bytes.length === 16 ? 'hex' : 'latin1').toLowerCase())
    if (parts !== null) return { value: parts.slice(1).join('-') }
    return { error: 'does not fit uuid: it is neither 16 bytes nor the text of a UUID' }
  }
  const size = format.endsWith('32') ? 4 : 8
  if (bytes.length !== size)
    return { error: `does not fit ${format}: its size is ${bytes.length}, not ${size}` }
  const text = String(DESERIALIZERS.get(CLASSES[format])?.(bytes))
  const number = Number(text)
  if (!Number.isFinite(number)) return { value: text }
  const isExact = format !== 'int64' || Number.isSafeInteger(number)
  return { value: isExact ? number : text, exactText: text }
}

function sized(size: number, read: (bytes: Buffer) => string | undefined): Deserializer {
  return (bytes) => {
    if (bytes.length !== size) throw new Error(`its size is ${bytes.length}, not ${size}`)
    const text = read(bytes)
    if (text === undefined) throw new Error('it is no value of that type')
    return text
  }
}

function escaped(character: string): string {
  return `\\x${character.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`
}

export function javaDouble(value: number): string {
  if (!Number.isFinite(value)) return `${value}`
  if (value === 0) return Object.is(value, -0) ? '-0.0' : '0.0'
  const isPlain = Math.abs(value) >= 1e-3 && Math.abs(value) < 1e7
  const text = isPlain ? `${value}` : value.toExponential().replace(/e\+?/, 'E')
  return text.replace(/^-?\d+(?=E|$)/, '$&.0')
}

/** With the fewest digits that give the same float. */
function javaFloat(value: number): string {
  for (let digits = 1; digits <= 9 && value !== 0; digits++) {
    const short = Number(value.toPrecision(digits))
    if (Math.fround(short) === value) return javaDouble(short)
  }
  return javaDouble(value)
}
