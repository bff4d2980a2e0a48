// The interface of generated codecs, which encode a protocol's messages in a fixed layout. The fixed part of a message
// comes first, 8-aligned; strings, bytes and arrays follow it.

/** Several views of the same memory; all start at the same 8-aligned byte. */
export interface Views {
  readonly bytes: Buffer
  readonly view: DataView
  readonly int32: Int32Array
  readonly float64: Float64Array
}

/** The memory that codecs read and write; it also decides how `Uint8Array` fields are transferred. */
export interface CodecMemory extends Views {
  /** Writes `value`, or a descriptor of it, at `at` (8-aligned); returns the 8-aligned position after it. */
  putBytes(value: Uint8Array, at: number): number
  /** Reads what `putBytes` wrote at `at`. */
  takeBytes(at: number): Uint8Array
  /** After `takeBytes` and other reads of the variable part: the position after the last one. */
  position: number
}

/** The codec of one message or one reply. */
export interface BodyCodec {
  /**
   * An upper bound on the encoded size, counting a `Uint8Array` field as its length (8-aligned); the memory adds its
   * own overhead for such fields. Throws ACTOR_NOT_ENCODABLE for a wrong shape.
   */
  sizeBytesMax(message: object): number
  /** Writes at `at` (8-aligned); returns the 8-aligned position after it. */
  encode(message: object, memory: CodecMemory, at: number): number
  /** A new object with the body's fields; for a message, `type` comes first. */
  decode(memory: CodecMemory, at: number): object
  /** Returns the `Uint8Array` fields, so that their memory can be held; absent if there are none. */
  readonly bytesOf?: (message: object) => readonly Uint8Array[]
}

/** The codecs of one message and its reply. */
export interface MethodCodec {
  readonly type: string
  readonly message: BodyCodec
  /** Present for asks. */
  readonly reply?: BodyCodec
}

/** The codecs of a protocol's messages, numbered in order of declaration. */
export interface ProtocolCodec {
  readonly protocol: string
  /** Changes with every change of the layout. */
  readonly fingerprint: string
  readonly methods: readonly MethodCodec[]
  /** Message type → its number in `methods`. */
  readonly numbers: Readonly<Record<string, number>>
  /** Replaces `numbers` in a codec that takes messages of any type. */
  readonly numberOf?: (type: string) => number | undefined
}

/** The number of a message in `methods`; undefined if it never crosses threads. */
export function methodNumber(codec: ProtocolCodec, type: string): number | undefined {
  return codec.numberOf === undefined ? codec.numbers[type] : codec.numberOf(type)
}
