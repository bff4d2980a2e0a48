// The varints, floats and sized bytes that the binary forms of Avro and Protobuf are made of.

import { readUtf8 } from '@actorlog/bytes'
import type { ValueForm } from './scalars.ts'
import { shortAscii, shortKey } from './short-ascii.ts'
import type { Walk } from './walk.ts'

const strict = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })
/** Buffer's own readers of floats check their arguments, which takes longer than the reading. */
const floatBits = new DataView(new ArrayBuffer(8))

const VARINT_BYTES_MAX = 10
const NAN_BITS = { 32: 0x7fc0_0000n, 64: 0x7ff8_0000_0000_0000n }
const SAFE_MAX = BigInt(Number.MAX_SAFE_INTEGER)
/** Up to this length, a loop copies ASCII sooner than a call of Node's encoder returns. */
const LOOPED_CHARACTERS_MAX = 64
/** A writer that has grown beyond this is not kept for the next value. */
const SPARE_BYTES_MAX = 1024 * 1024

/** Reads bytes that may be anything. */
export class WireReader {
  at: number
  readonly bytes: Buffer
  readonly walk: Walk
  readonly #end: number

  constructor(bytes: Buffer, walk: Walk, start = 0, end: number = bytes.length) {
    this.at = start
    this.bytes = bytes
    this.walk = walk
    this.#end = end
  }

  get left(): number {
    return this.#end - this.at
  }

  /** The bytes that are left. It does not skip them. */
  get rest(): Buffer {
    return this.bytes.subarray(this.at, this.#end)
  }

  /** Unsigned; a bigint if it has more than 53 bits. */
  varint(): number | bigint {
    const first = this.byte()
    return first < 128 ? first : this.#longVarint(first & 127)
  }

  /** A varint that names a field of Protobuf. One that a double has to round names none. */
  tag(): number {
    const value = this.varint()
    return typeof value === 'number' ? value : Number(value)
  }

  zigzag(): number | bigint {
    const value = this.varint()
    return typeof value === 'number' && value < 2 ** 31
      ? (value >> 1) ^ -(value & 1)
      : signed(value)
  }

  byte(): number {
    const byte = this.at < this.#end ? this.bytes[this.at++] : undefined
    return byte ?? this.walk.fail('the bytes end too early')
  }

  /** Skips that many bytes, and returns where they begin. */
  skip(size: number | bigint): number {
    if (size < 0 || size > this.left) this.walk.fail('the bytes end too early')
    const start = this.at
    this.at += Number(size)
    return start
  }

  slice(size: number | bigint): Buffer {
    return this.bytes.subarray(this.skip(size), this.at)
  }

  /** Skips that many bytes, and returns a reader of them. */
  part(size: number | bigint): WireReader {
    return new WireReader(this.bytes, this.walk, this.skip(size), this.at)
  }

  text(size: number | bigint): string {
    const start = this.skip(size)
    return shortAscii(this.bytes, start, this.at) ?? this.#utf8(start)
  }

  /** As `text`, for the key of a map. */
  key(size: number | bigint): string {
    const start = this.skip(size)
    return shortKey(this.bytes, start, this.at) ?? this.#utf8(start)
  }

  float(bits: 32 | 64): number {
    if (bits === 32) {
      floatBits.setInt32(0, this.#word(this.skip(4)), true)
      return floatBits.getFloat32(0, true)
    }
    const at = this.skip(8)
    floatBits.setInt32(0, this.#word(at), true)
    floatBits.setInt32(4, this.#word(at + 4), true)
    return floatBits.getFloat64(0, true)
  }

  /** Little-endian. */
  #word(at: number): number {
    const { bytes } = this
    const low = (bytes[at] ?? 0) | ((bytes[at + 1] ?? 0) << 8)
    return low | ((bytes[at + 2] ?? 0) << 16) | ((bytes[at + 3] ?? 0) << 24)
  }

  #utf8(start: number): string {
    const text = readUtf8(this.bytes, start, this.at)
    if (!text.includes('\ufffd')) return text
    try {
      return strict.decode(this.bytes.subarray(start, this.at))
    } catch {
      return this.walk.fail('the text is not UTF-8')
    }
  }

  #longVarint(lowest: number): number | bigint {
    let value = lowest
    for (let shift = 7; shift < 28; shift += 7) {
      const byte = this.byte()
      value |= (byte & 127) << shift
      if (byte < 128) return value
    }
    return this.#wideVarint(value)
  }

  /** After 28 bits. */
  #wideVarint(lowest: number): number | bigint {
    let value = lowest
    for (let unit = 2 ** 28; unit < 2 ** 49; unit *= 128) {
      const byte = this.byte()
      value += (byte & 127) * unit
      if (byte < 128) return value
    }
    // Microseconds since 1970 end in the eighth byte.
    if (this.left > 0 && (this.bytes[this.at] ?? 0) < 16) return value + this.byte() * 2 ** 49
    let long = BigInt(value)
    for (let shift = 49n; shift < 64n; shift += 7n) {
      const byte = this.byte()
      long += BigInt(byte & 127) << shift
      if (byte < 128 && long >> 64n === 0n) return long
      if (byte < 128) break
    }
    return this.walk.fail('a number has more than 64 bits')
  }
}

/** The number that a varint of any size stands for in zigzag. */
function signed(value: number | bigint): number | bigint {
  if (typeof value === 'bigint') return (value >> 1n) ^ -(value & 1n)
  return (value & 1) === 0 ? value / 2 : -(value + 1) / 2
}

/** Reads a value of one type. */
export type Read = (wire: WireReader, form: ValueForm) => unknown

/** Writes a value of one type, or names the field that does not fit. */
export type Write<Value = unknown> = (value: Value, out: WireWriter, walk: Walk) => void

/** A value's getter may encode another value, which then finds no spare. */
let spare: WireWriter | undefined

/** The bytes that `write` gives for a value. */
export function writtenBy<Value>(write: Write<Value>, value: Value, walk: Walk): Buffer {
  const out = spare ?? new WireWriter()
  spare = undefined
  write(value, out, walk)
  const bytes = out.take()
  if (out.capacity <= SPARE_BYTES_MAX) spare = out
  return bytes
}

/** Collects bytes. Lowering `length` takes the last ones back. */
export class WireWriter {
  length = 0
  #buffer = Buffer.allocUnsafeSlow(1024)
  #view = new DataView(this.#buffer.buffer)

  get capacity(): number {
    return this.#buffer.length
  }

  /** Returns a copy of the bytes, and begins anew. */
  take(): Buffer {
    const bytes = Buffer.allocUnsafe(this.length)
    bytes.set(new Uint8Array(this.#buffer.buffer, 0, this.length))
    this.length = 0
    return bytes
  }

  hasOnlyZerosFrom(start: number): boolean {
    for (let at = start; at < this.length; at++) if (this.#buffer[at] !== 0) return false
    return true
  }

  /** A negative number takes ten bytes. */
  varint(value: number | bigint): void {
    let rest = Number(value)
    if (rest < 0 || rest > Number.MAX_SAFE_INTEGER) rest = this.#lowBytes(BigInt(value))
    const buffer = this.#withRoom(VARINT_BYTES_MAX)
    let at = this.length
    for (; rest >= 128; rest = Math.floor(rest / 128)) buffer[at++] = (rest & 127) | 128
    buffer[at] = rest
    this.length = at + 1
  }

  zigzag(value: number | bigint): void {
    const number = Number(value)
    if (Math.abs(number) < 2 ** 52) this.varint(number < 0 ? -2 * number - 1 : 2 * number)
    else this.varint((BigInt(value) << 1n) ^ (BigInt(value) >> 63n))
  }

  byte(value: number): void {
    this.#withRoom(1)[this.length++] = value
  }

  bytes(bytes: Uint8Array): void {
    this.#withRoom(bytes.length).set(bytes, this.length)
    this.length += bytes.length
  }

  /** Without a size. */
  text(text: string, walk: Walk): void {
    if (text.length <= LOOPED_CHARACTERS_MAX && this.#ascii(text)) return
    if (!text.isWellFormed()) walk.fail('contains half a surrogate pair')
    this.length += this.#withRoom(Buffer.byteLength(text)).write(text, this.length)
  }

  /** A computed NaN may have other bits than a parsed one, but equal keys need equal bytes. */
  float(value: number, bits: 32 | 64): void {
    if (Number.isNaN(value)) {
      this.fixed(NAN_BITS[bits], bits)
      return
    }
    this.#withRoom(8)
    if (bits === 32) this.#view.setFloat32(this.length, value, true)
    else this.#view.setFloat64(this.length, value, true)
    this.length += bits >> 3
  }

  /** Little-endian. */
  fixed(value: number | bigint, bits: 32 | 64): void {
    const buffer = this.#withRoom(8)
    this.length =
      bits === 32
        ? buffer.writeInt32LE(Number(value) | 0, this.length)
        : buffer.writeBigInt64LE(BigInt.asIntN(64, BigInt(value)), this.length)
  }

  /** Leaves one byte for the size of what follows. The result is for `endSized`. */
  beginSized(): number {
    this.byte(0)
    return this.length
  }

  /** Puts the size in front of the bytes from `start` on. Avro's sizes are in zigzag. */
  endSized(start: number, form: 'varint' | 'zigzag'): void {
    const size = this.length - start
    const stored = form === 'zigzag' ? 2 * size : size
    let further = 0
    for (let rest = stored; rest >= 128; rest >>>= 7) further++
    if (further > 0) this.#withRoom(further).copyWithin(start + further, start, this.length)
    this.length = start - 1
    this.varint(stored)
    this.length += size
  }

  /** Writes the bytes of a varint until a number can hold the rest, which it returns. */
  #lowBytes(value: bigint): number {
    let rest = BigInt.asUintN(64, value)
    for (; rest > SAFE_MAX; rest >>= 7n) this.byte(Number(rest & 127n) | 128)
    return Number(rest)
  }

  /** Writes nothing, and returns false, if the text has another character. */
  #ascii(text: string): boolean {
    const buffer = this.#withRoom(text.length)
    const start = this.length
    for (let at = 0; at < text.length; at++) {
      const code = text.charCodeAt(at)
      if (code >= 128) return false
      buffer[start + at] = code
    }
    this.length += text.length
    return true
  }

  #withRoom(size: number): Buffer {
    if (this.length + size > this.#buffer.length) this.#grow(2 * (this.length + size))
    return this.#buffer
  }

  /** It keeps the bytes beyond `length` too, which `endSized` needs. */
  #grow(capacity: number): void {
    const larger = Buffer.allocUnsafeSlow(capacity)
    larger.set(this.#buffer)
    this.#buffer = larger
    this.#view = new DataView(larger.buffer)
  }
}
