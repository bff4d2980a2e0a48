// The bytes of a batch of frames. Frames hold only plain data and packed values, and repeat the same few strings, so a
// batch is a list of numbers with a table of strings. A parcel travels beside the batch, which only marks its place.
//
//   f64 count of numbers, f64 length of the strings │ the numbers │ the strings, as JSON │ the byte arrays
import type { Frame } from './frames.ts'
import type { Parcel } from './values/format.ts'
import { isParcel } from './values/packed.ts'

// A value begins with its tag in the low three bits; the rest is an integer, an index or a length.
const CONSTANT = 0
const INTEGER = 1
const FLOAT = 2
const STRING = 3
const BIGINT = 4
const ARRAY = 5
const OBJECT = 6
const BYTES = 7
const CONSTANTS: readonly unknown[] = [undefined, null, false, true]
/** Follows the constants. */
const PARCEL = CONSTANTS.length
const INTEGER_MAX = 2 ** 27
const HEADER_NUMBERS = 2
const NONE: readonly string[] = []

/** Collects frames; used for one batch after another. */
export class BatchWriter {
  #numbers = new Float64Array(4096)
  #count = HEADER_NUMBERS
  #strings: string[] = []
  #indexes = new Map<string, number>()
  #characters = 0
  #arrays: Uint8Array[] = []
  #arrayBytes = 0
  /** The parcels of the frames so far, for the caller to take. */
  readonly parcels: Parcel[] = []

  /** About the size of the batch so far; 0 if it is empty. */
  get sizeBytes(): number {
    return (this.#count - HEADER_NUMBERS) * 8 + this.#characters + this.#arrayBytes
  }

  add(frame: Frame): void {
    this.#write(frame)
  }

  /** Ends the batch. */
  take(): Uint8Array {
    const text = this.#strings.length === 0 ? '' : JSON.stringify(this.#strings)
    const textBytes = text === '' ? 0 : Buffer.byteLength(text)
    let at = this.#count * 8
    this.#numbers[0] = this.#count
    this.#numbers[1] = textBytes
    const batch = Buffer.allocUnsafe(at + textBytes + this.#arrayBytes)
    batch.set(new Uint8Array(this.#numbers.buffer, 0, at))
    if (text !== '') {
      at += batch.write(text, at)
      this.#strings = []
      this.#indexes = new Map()
    }
    for (const array of this.#arrays) {
      batch.set(array, at)
      at += array.length
    }
    this.#count = HEADER_NUMBERS
    this.#characters = 0
    this.#arrays = []
    this.#arrayBytes = 0
    return batch
  }

  #write(value: unknown): void {
    if (typeof value === 'number') {
      if (value >>> 0 === value && value < INTEGER_MAX && !Object.is(value, -0))
        return this.#push(value * 8 + INTEGER)
      this.#push(FLOAT)
      this.#push(value)
    } else if (typeof value === 'string') {
      this.#push(this.#indexOf(value) * 8 + STRING)
    } else if (typeof value === 'bigint') {
      this.#push(this.#indexOf(value.toString()) * 8 + BIGINT)
    } else if (typeof value !== 'object' || value === null) {
      this.#push(CONSTANTS.indexOf(value) * 8 + CONSTANT)
    } else if (Array.isArray(value)) {
      this.#push(value.length * 8 + ARRAY)
      for (const item of value) this.#write(item)
    } else if (ArrayBuffer.isView(value)) {
      this.#push(BYTES)
      this.#push(value.byteLength)
      this.#arrays.push(value as Uint8Array)
      this.#arrayBytes += value.byteLength
    } else if (isParcel(value)) {
      this.#push(PARCEL * 8 + CONSTANT)
      this.parcels.push(value)
    } else {
      const keys = Object.keys(value)
      this.#push(keys.length * 8 + OBJECT)
      for (const key of keys) {
        this.#push(this.#indexOf(key))
        this.#write((value as Record<string, unknown>)[key])
      }
    }
  }

  #indexOf(text: string): number {
    const known = this.#indexes.get(text)
    if (known !== undefined) return known
    this.#indexes.set(text, this.#strings.length)
    this.#characters += text.length
    return this.#strings.push(text) - 1
  }

  #push(number: number): void {
    if (this.#count === this.#numbers.length) {
      const grown = new Float64Array(this.#count * 2)
      grown.set(this.#numbers)
      this.#numbers = grown
    }
    this.#numbers[this.#count++] = number
  }
}

/** Has the parcels of a batch, in their order. */
export interface ParcelSource {
  nextParcel(): Parcel
}

/** Reads the frames of one batch. Their byte arrays are views of it. */
export class BatchReader {
  readonly #batch: Buffer
  readonly #numbers: Float64Array
  readonly #strings: readonly string[]
  readonly #parcels: ParcelSource
  #at = HEADER_NUMBERS
  #arrayAt: number

  constructor(bytes: Uint8Array, parcels: ParcelSource) {
    this.#parcels = parcels
    const { buffer, byteOffset, length } =
      bytes.byteOffset % 8 === 0 ? bytes : new Uint8Array(bytes)
    this.#batch = Buffer.from(buffer, byteOffset, length)
    const header = new Float64Array(buffer, byteOffset, HEADER_NUMBERS)
    this.#numbers = new Float64Array(buffer, byteOffset, header[0])
    this.#arrayAt = this.#numbers.byteLength + (header[1] as number)
    this.#strings =
      header[1] === 0
        ? NONE
        : JSON.parse(this.#batch.toString('utf8', this.#numbers.byteLength, this.#arrayAt))
  }

  /** The next frame; undefined after the last. */
  next(): Frame | undefined {
    return this.#at < this.#numbers.length ? (this.#read() as Frame) : undefined
  }

  #number(): number {
    return this.#numbers[this.#at++] as number
  }

  #read(): unknown {
    const head = this.#number()
    const rest = head >>> 3
    switch (head & 7) {
      case CONSTANT:
        return rest === PARCEL ? this.#parcels.nextParcel() : CONSTANTS[rest]
      case INTEGER:
        return rest
      case FLOAT:
        return this.#number()
      case STRING:
        return this.#strings[rest]
      case BIGINT:
        return BigInt(this.#strings[rest] as string)
      case ARRAY: {
        const items = new Array<unknown>(rest)
        for (let i = 0; i < rest; i++) items[i] = this.#read()
        return items
      }
      case OBJECT: {
        const fields: Record<string, unknown> = {}
        for (let i = 0; i < rest; i++)
          fields[this.#strings[this.#number() | 0] as string] = this.#read()
        return fields
      }
      default: {
        const start = this.#arrayAt
        this.#arrayAt += this.#number()
        return this.#batch.subarray(start, this.#arrayAt)
      }
    }
  }
}
