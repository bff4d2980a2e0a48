// Passes messages through their codecs on a single thread, so that tests find messages that cannot cross threads, or
// would arrive changed. Also copies bytes between simulated nodes.
import type { AnyRef } from '../actor.ts'
import type { AnyMessage, RoundTrip } from '../core/control.ts'
import { ActorError } from '../errors.ts'
import type { KindTable } from '../kinds.ts'
import { kindOf } from '../refs.ts'
import { type BodyCodec, type CodecMemory, methodNumber } from './codec.ts'

const FIRST_BYTES = 4096
// The size of the placeholder for a `Uint8Array` field.
const FIELD_BYTES = 8
const MESSAGE_BYTES_MAX = 64 * 1024 * 1024

/** Encodes and decodes each message in scratch memory. */
export class CodecRoundTrip implements RoundTrip {
  readonly #kinds: KindTable
  readonly #copiesBytes: boolean
  #memory = new ScratchMemory(FIRST_BYTES)

  /** With `copiesBytes`, `Uint8Array` fields arrive as copies; otherwise as the same view, as descriptors do. */
  constructor(kinds: KindTable, options: { readonly copiesBytes: boolean }) {
    this.#kinds = kinds
    this.#copiesBytes = options.copiesBytes
  }

  message(to: AnyRef, message: AnyMessage): AnyMessage {
    const { codec } = this.#kinds.at(kindOf(to))
    const number = codec && methodNumber(codec, message.type)
    // A private message of the receiver: it never crosses threads.
    if (codec === undefined || number === undefined) return message
    return this.#through(codec.methods[number]?.message as BodyCodec, message) as AnyMessage
  }

  reply(method: number, reply: object): object {
    const codec = this.#kinds.at(method >>> 8).codec?.methods[method & 255]?.reply
    return codec === undefined ? reply : this.#through(codec, reply)
  }

  #through(codec: BodyCodec, body: object): object {
    // Called first, as it rejects a wrong shape.
    let sizeBytes = codec.sizeBytesMax(body)
    // The content of a `Uint8Array` is not written to the scratch memory.
    for (const field of codec.bytesOf?.(body) ?? []) sizeBytes += FIELD_BYTES - field.length
    if (sizeBytes > MESSAGE_BYTES_MAX)
      throw new ActorError('ACTOR_NOT_ENCODABLE', 'A message is 64 MiB long at most.')
    if (sizeBytes > this.#memory.bytes.length) this.#memory = new ScratchMemory(sizeBytes * 2)
    this.#memory.begin(this.#copiesBytes)
    codec.encode(body, this.#memory, 0)
    return codec.decode(this.#memory, 0)
  }
}

/** Memory for one message at a time; its `Uint8Array` fields are kept separately. */
export class ScratchMemory implements CodecMemory {
  readonly bytes: Buffer
  readonly view: DataView
  readonly int32: Int32Array
  readonly float64: Float64Array
  position = 0
  #fields: Uint8Array[] = []
  #copies = false

  constructor(sizeBytes: number) {
    const buffer = new ArrayBuffer((sizeBytes + 7) & ~7)
    this.bytes = Buffer.from(buffer)
    this.view = new DataView(buffer)
    this.int32 = new Int32Array(buffer)
    this.float64 = new Float64Array(buffer)
  }

  begin(copies: boolean): void {
    this.#fields = []
    this.#copies = copies
  }

  putBytes(value: Uint8Array, at: number): number {
    this.int32[at >> 2] = this.#fields.length
    this.#fields.push(this.#copies ? copyOf(value) : value)
    return at + FIELD_BYTES
  }

  takeBytes(at: number): Uint8Array {
    this.position = at + FIELD_BYTES
    return this.#fields[this.int32[at >> 2] as number] as Uint8Array
  }
}

/** Small copies share Node's pool: a separate allocation would cost each a microsecond. */
function copyOf(value: Uint8Array): Uint8Array {
  const { buffer, byteOffset } = Buffer.allocUnsafe(value.length)
  const copy = new Uint8Array(buffer, byteOffset, value.length)
  copy.set(value)
  return copy
}
