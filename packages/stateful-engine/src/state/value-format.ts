// The format of stored values that are not JSON: version 15 of V8's serialization format, with typed arrays as Node.js
// writes them. We write and read it ourselves, as V8 refuses what a later V8 has written, and writes equal values in
// several ways. The first releases used V8 for it, so each side reads what the other has stored.
//
//   0xff  15  value  0          value: a tag, and what the tag takes. Lengths are varints.
//
// Objects are numbered in the order in which they begin; REFERENCE repeats one by its number.
// PADDING before OBJECT marks an object without a prototype. V8 skips it, and itself pads only before UTF16.
//
// A kind that V8's format lacks is an addition: VIEW, a number of ADDITION, 0, and its parts as one value. To code that
// does not know the number, that is a typed array of a later Node.js, so it waits for newer code. Any other new byte
// would be damage to it, and it would give the value up. So each later addition needs a new number too.

export const HEADER = 0xff
export const VERSION = 15

/** The first byte of a value, or of its end. */
export const TAG = {
  PADDING: 0x00,
  UNDEFINED: 0x5f,
  NULL: 0x30,
  TRUE: 0x54,
  FALSE: 0x46,
  INT32: 0x49,
  UINT32: 0x55,
  DOUBLE: 0x4e,
  BIGINT: 0x5a,
  UTF8: 0x53,
  LATIN1: 0x22,
  UTF16: 0x63,
  REFERENCE: 0x5e,
  OBJECT: 0x6f,
  OBJECT_END: 0x7b,
  SPARSE_ARRAY: 0x61,
  SPARSE_ARRAY_END: 0x40,
  DENSE_ARRAY: 0x41,
  DENSE_ARRAY_END: 0x24,
  HOLE: 0x2d,
  DATE: 0x44,
  TRUE_OBJECT: 0x79,
  FALSE_OBJECT: 0x78,
  NUMBER_OBJECT: 0x6e,
  BIGINT_OBJECT: 0x7a,
  STRING_OBJECT: 0x73,
  REGEXP: 0x52,
  MAP: 0x3b,
  MAP_END: 0x3a,
  SET: 0x27,
  SET_END: 0x2c,
  ARRAY_BUFFER: 0x42,
  RESIZABLE_ARRAY_BUFFER: 0x7e,
  VIEW: 0x5c,
  ERROR: 0x72,
} as const

/** These numbers leave room for more classes of views. An error has one only if TAG.ERROR cannot hold it. */
export const ADDITION = { TEMPORAL: 64, HEADERS: 65, ERROR: 66 } as const

/** The parts of an error. */
export const ERROR_TAG = { MESSAGE: 0x6d, STACK: 0x73, CAUSE: 0x63, END: 0x2e } as const

/** The classes that an error keeps, by their tags. */
export const ERROR_CLASSES: ReadonlyMap<number, ErrorConstructor> = new Map([
  [0x45, EvalError],
  [0x52, RangeError],
  [0x46, ReferenceError],
  [0x53, SyntaxError],
  [0x54, TypeError],
  [0x55, URIError],
])

/** The flags of a regular expression, from the lowest bit. */
export const REGEXP_FLAGS = 'gimyusldv'

/** The classes of views, by their stored numbers. */
export const VIEW_CLASSES: readonly string[] = [
  'Int8Array',
  'Uint8Array',
  'Uint8ClampedArray',
  'Int16Array',
  'Uint16Array',
  'Int32Array',
  'Uint32Array',
  'Float32Array',
  'Float64Array',
  'DataView',
  'Buffer',
  'BigInt64Array',
  'BigUint64Array',
  'Float16Array',
]
