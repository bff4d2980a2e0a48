// The bytes of a batch of frames. Frames hold only plain data and packed values, so a batch is a list of numbers with a
// list of strings. The names of actors, messages and fields recur, so both ends number them once for all batches. A
// parcel travels beside the batch, which has its id.
//
//   f64 count of numbers, f64 length of the strings │ the numbers │ the strings, as JSON │ the byte arrays
import { copyBytes } from 'sharedarraybuffer-ringbuffer'
import type { Parcel } from '../values/format.ts'
import { isParcel } from '../values/packed.ts'
import type { Frame } from './frames.ts'

// A value begins with its tag in the low four bits; the rest is an integer, an index or a length.
const TAGS = 16
const CONSTANT = 0
const INTEGER = 1
const FLOAT = 2
/** The next of the batch's strings. */
const STRING = 3
const BIGINT = 4
const ARRAY = 5
const OBJECT = 6
const BYTES = 7
const PARCEL = 8
const NAME = 9
/** The next of the batch's strings, which is the name with this number from now on. */
const NEW_NAME = 10
const CONSTANTS: readonly unknown[] = [undefined, null, false, true]
const INTEGER_MAX = 2 ** 26
const HEADER_NUMBERS = 2
const NAMES_MAX = 4096
const NAME_CHARACTERS_MAX = 256
const NONE: readonly never[] = []
const NO_BYTES = Buffer.alloc(0)

/** Memory that holds batches at multiples of 8 bytes. */
export interface BatchMemory {
  readonly bytes: Buffer
  readonly doubles: Float64Array
}

/** Collects the frames for one peer, one batch after another. */
export class BatchWriter {
  /** Sends a parcel ahead, and returns its id. */
  readonly #sendParcel: (parcel: Parcel) => number
  readonly #names = new Map<string, number>()
  #numbers = new Float64Array(64)
  #count = HEADER_NUMBERS
  #strings: string[] = []
  #characters = 0
  #arrays: Uint8Array[] = []
  #arrayBytes = 0
  #text = ''
  #textBytes = 0

  constructor(sendParcel: (parcel: Parcel) => number) {
    this.#sendParcel = sendParcel
  }

  /** About the size of the batch so far; 0 if it is empty. */
  get sizeBytes(): number {
    return (this.#count - HEADER_NUMBERS) * 8 + this.#characters + this.#arrayBytes
  }

  add(frame: Frame): void {
    const last = frame.length - 1
    this.#push(frame.length * TAGS + ARRAY)
    for (let at = 0; at <= last; at++) {
      const item = frame[at]
      // The last item of a long frame is a user's value.
      if (typeof item === 'string' && (at < last || last < 3)) this.#writeName(item)
      else this.#write(item)
    }
  }

  /** Ends the batch, and returns the bytes that `moveTo` needs. */
  seal(): number {
    this.#text = this.#strings.length === 0 ? '' : JSON.stringify(this.#strings)
    this.#textBytes = this.#text === '' ? 0 : Buffer.byteLength(this.#text)
    return this.#count * 8 + this.#textBytes + this.#arrayBytes
  }

  /** Writes the sealed batch, and begins the next. */
  moveTo({ bytes, doubles }: BatchMemory, offset: number): void {
    const numbers = this.#numbers
    const count = this.#count
    numbers[0] = count
    numbers[1] = this.#textBytes
    for (let from = 0, to = offset / 8; from < count;) doubles[to++] = numbers[from++] as number
    let at = offset + count * 8
    if (this.#textBytes > 0) {
      at += bytes.write(this.#text, at, this.#textBytes)
      this.#strings = []
      this.#characters = 0
    }
    if (this.#arrays.length > 0) {
      for (const array of this.#arrays) {
        copyBytes(array, bytes, at)
        at += array.length
      }
      this.#arrays = []
      this.#arrayBytes = 0
    }
    this.#count = HEADER_NUMBERS
  }

  #write(value: unknown): void {
    if (typeof value === 'number') {
      if (value >>> 0 === value && value < INTEGER_MAX && !Object.is(value, -0))
        return this.#push(value * TAGS + INTEGER)
      this.#push(FLOAT)
      this.#push(value)
    } else if (typeof value === 'string') {
      this.#pushString(STRING, value)
    } else if (typeof value === 'bigint') {
      this.#pushString(BIGINT, value.toString())
    } else if (typeof value !== 'object' || value === null) {
      this.#push(CONSTANTS.indexOf(value) * TAGS + CONSTANT)
    } else if (Array.isArray(value)) {
      this.#push(value.length * TAGS + ARRAY)
      for (const item of value) this.#write(item)
    } else if (ArrayBuffer.isView(value)) {
      this.#push(value.byteLength * TAGS + BYTES)
      this.#arrays.push(value as Uint8Array)
      this.#arrayBytes += value.byteLength
    } else if (isParcel(value)) {
      this.#push(PARCEL)
      this.#push(this.#sendParcel(value))
    } else {
      const keys = Object.keys(value)
      this.#push(keys.length * TAGS + OBJECT)
      for (const key of keys) {
        this.#writeName(key)
        this.#write((value as Record<string, unknown>)[key])
      }
    }
  }

  #writeName(name: string): void {
    const names = this.#names
    const known = names.get(name)
    if (known !== undefined) return this.#push(known * TAGS + NAME)
    if (name.length > NAME_CHARACTERS_MAX) return this.#pushString(STRING, name)
    // The reader overwrites its names as their numbers are given out again.
    if (names.size === NAMES_MAX) names.clear()
    this.#pushString(names.size * TAGS + NEW_NAME, name)
    names.set(name, names.size)
  }

  #pushString(head: number, text: string): void {
    this.#push(head)
    this.#strings.push(text)
    this.#characters += text.length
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

/** Reads the batches of one `BatchWriter`, all of them and in their order. */
export class BatchReader {
  readonly #takeParcel: (id: number) => Parcel
  readonly #onFrame: (frame: Frame) => void
  readonly #names: string[] = []
  #numbers: Float64Array = new Float64Array(0)
  #at = 0
  #strings: readonly string[] = NONE
  #stringAt = 0
  #arrays: Buffer = NO_BYTES
  #arrayAt = 0

  constructor(takeParcel: (id: number) => Parcel, onFrame: (frame: Frame) => void) {
    this.#takeParcel = takeParcel
    this.#onFrame = onFrame
  }

  /** The frames do not refer to `memory`. */
  read({ bytes, doubles }: BatchMemory, offset: number, sizeBytes: number): void {
    const first = offset / 8
    const last = first + (doubles[first] as number)
    const textEnd = last * 8 + (doubles[first + 1] as number)
    const end = offset + sizeBytes
    this.#numbers = doubles
    this.#at = first + HEADER_NUMBERS
    this.#strings =
      textEnd > last * 8 ? JSON.parse(bytes.toString('utf8', last * 8, textEnd)) : NONE
    this.#stringAt = 0
    this.#arrays = end > textEnd ? Buffer.allocUnsafe(end - textEnd) : NO_BYTES
    if (end > textEnd) copyBytes(bytes.subarray(textEnd, end), this.#arrays, 0)
    this.#arrayAt = 0
    while (this.#at < last) this.#onFrame(this.#read() as Frame)
  }

  #number(): number {
    return this.#numbers[this.#at++] as number
  }

  #string(): string {
    return this.#strings[this.#stringAt++] as string
  }

  #read(): unknown {
    const head = this.#number()
    const rest = head >>> 4
    switch (head & (TAGS - 1)) {
      case CONSTANT:
        return CONSTANTS[rest]
      case INTEGER:
        return rest
      case FLOAT:
        return this.#number()
      case STRING:
        return this.#string()
      case BIGINT:
        return BigInt(this.#string())
      case NAME:
        return this.#names[rest]
      case NEW_NAME:
        this.#names[rest] = this.#string()
        return this.#names[rest]
      case PARCEL:
        return this.#takeParcel(this.#number())
      case ARRAY: {
        const items = new Array<unknown>(rest)
        for (let i = 0; i < rest; i++) items[i] = this.#read()
        return items
      }
      case OBJECT: {
        const fields: Record<string, unknown> = {}
        for (let i = 0; i < rest; i++) fields[this.#read() as string] = this.#read()
        return fields
      }
      default:
        this.#arrayAt += rest
        return this.#arrays.subarray(this.#arrayAt - rest, this.#arrayAt)
    }
  }
}
