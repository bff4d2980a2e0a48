// How the value of a message is written. The format lasts only as long as a process, so it can change with any release.
//
// A value is a tag and what the tag's comment names. Counts are varints. Each object gets the next number when its tag
// is read, and is written as SEEN from then on. Large data and objects of the platform travel beside the bytes.

export const UNDEFINED = 0
export const NULL = 1
export const FALSE = 2
export const TRUE = 3
/** A count. */
export const INTEGER = 4
/** Eight bytes. */
export const DOUBLE = 5
/** A count of characters, and one byte for each. */
export const LATIN1 = 6
/** A count of characters, and two bytes for each. */
export const UTF16 = 7
/** Its hexadecimal digits, as a string. */
export const BIGINT = 8
/** The number of an earlier object. */
export const SEEN = 9
/** A count, and the items. */
export const ARRAY = 10
/** An array with holes or named fields: its length, then fields. */
export const SPARSE_ARRAY = 11
/** Fields: the number of a list of keys, that list if it is new, and a value for each key. */
export const OBJECT = 12
/** A number. */
export const DATE = 13
/** Its source and its flags. */
export const REGEXP = 14
/** A primitive. */
export const BOXED = 15
/** A count, and that many keys with their values. */
export const MAP = 16
/** A count, and the items. */
export const SET = 17
/** Its `ErrorHead` as three strings, a count, and for each field its key, whether it is enumerable, and its value. */
export const ERROR = 18
/** Its address. */
export const REF = 19
/** An ArrayBuffer: a count, and the bytes. */
export const BYTES = 20
/** An index of VIEW_NAMES, an offset, a length in bytes, and the buffer. */
export const VIEW = 21
/** An index of the parcel's `blocks`: a long string. */
export const TEXT_BLOCK = 22
/** An index of the parcel's `blocks`: a large ArrayBuffer. */
export const BYTES_BLOCK = 23
/** An index of the parcel's `handles`. */
export const HANDLE = 24
/** An object without a prototype: fields. */
export const DICTIONARY = 25
/** A Temporal value: its parts, as an array. */
export const TEMPORAL = 26
/** The headers of a record: their pairs, as an array. */
export const HEADERS = 27

/** From this size, a string or a buffer is a block, and the bytes of a value no longer cross the rings. */
export const LARGE_BYTES: number = 16 * 1024

/** By name, as not every version of Node has all of them. */
export const VIEW_NAMES: readonly string[] = [
  'Buffer',
  'Uint8Array',
  'DataView',
  'Int8Array',
  'Uint8ClampedArray',
  'Int16Array',
  'Uint16Array',
  'Int32Array',
  'Uint32Array',
  'Float16Array',
  'Float32Array',
  'Float64Array',
  'BigInt64Array',
  'BigUint64Array',
]

/** A written value that has parts beside its bytes. It is plain data, so it can be part of another value. */
export interface Parcel {
  readonly bytes: Uint8Array
  /** Each byte array fills its ArrayBuffer, unless the parcel is a `Draft`. */
  readonly blocks: readonly (string | Uint8Array)[]
  /** What the platform clones, shares or transfers: a Blob, a SharedArrayBuffer, a MessagePort. */
  readonly handles: readonly unknown[]
  /** What the sender has given away. */
  readonly transferred: readonly object[]
  /** The handles wait in the one port of `transferred`: see `parked-handles.ts`. */
  readonly isParked?: boolean
  /** Set in place of all the rest if the parcel could not cross to its receiver's thread: the cause. */
  readonly lost?: string
}

/** Whether a string needs two bytes for some character. V8 answers at once if it stores one byte for each. */
export function isWide(text: string): boolean {
  return /[\u0100-\uffff]/.test(text)
}

/** A copy with an ArrayBuffer of its own, which is not filled with zeros first. */
export function ownCopy(bytes: Uint8Array): Buffer {
  const copy = Buffer.allocUnsafeSlow(bytes.length)
  copy.set(bytes)
  return copy
}
