// A codec for any protocol whose messages are plain data, with nothing to generate: a message describes itself. It
// suits protocols that change often; a generated codec is a few times faster.
//
//   i32 length of the value, i32 number of lent views, the value (plain-value.ts), the lent views
import type { BodyCodec, CodecMemory, ProtocolCodec } from './codec.ts'
import { readValue, valueBytesMax, writeValue } from './plain-value.ts'

const HEADER_BYTES = 8
const NONE: readonly Uint8Array[] = []
const NO_NUMBERS: ReadonlyMap<Uint8Array, number> = new Map()
/** Fields that the runtime adds to a message or reply, which may be sent a second time. */
const OF_MESSAGES = ['replyTo']
const OF_REPLIES = ['type', 'carry']

/** Options of `plainCodec`. */
export interface PlainCodecOptions {
  /** Types of messages that stay on their thread, and so may hold functions and class instances. */
  readonly local?: readonly string[]
  /**
   * The views in a message that travel as descriptors, and are valid only until it is handled, or while retained. All
   * other bytes arrive as copies.
   */
  readonly lentByMessage?: (message: object) => readonly Uint8Array[]
  readonly lentByReply?: (reply: object) => readonly Uint8Array[]
}

/**
 * Takes primitives, bigints, bytes, and arrays, maps, sets and plain objects of them. Anything else is refused with
 * ACTOR_NOT_ENCODABLE, since a class instance would arrive without its methods.
 */
export function plainCodec(protocol: string, options: PlainCodecOptions = {}): ProtocolCodec {
  const { local = [], lentByMessage, lentByReply } = options
  const message = bodyCodec(OF_MESSAGES, lentByMessage)
  const reply = bodyCodec(OF_REPLIES, lentByReply)
  return {
    protocol,
    fingerprint: 'plain',
    methods: [{ type: 'any', message, reply }],
    numbers: {},
    numberOf: (type) => (local.includes(type) ? undefined : 0),
  }
}

function bodyCodec(skipped: readonly string[], bytesOf: BodyCodec['bytesOf']): BodyCodec {
  return {
    ...(bytesOf && { bytesOf }),
    sizeBytesMax(body) {
      const lent = bytesOf?.(body) ?? NONE
      let sizeBytes = HEADER_BYTES + aligned(valueBytesMax(body, { lent: numbered(lent), skipped }))
      for (const view of lent) sizeBytes += aligned(view.length)
      return sizeBytes
    },
    encode(body, memory, at) {
      const lent = bytesOf?.(body) ?? NONE
      const end = writeValue(body, memory, at + HEADER_BYTES, { lent: numbered(lent), skipped })
      memory.int32[at >> 2] = end - at
      memory.int32[(at >> 2) + 1] = lent.length
      let next = aligned(end)
      for (const view of lent) next = memory.putBytes(view, next)
      return next
    },
    decode: (memory, at) => readValue(memory, at + HEADER_BYTES, lentViews(memory, at)) as object,
  }
}

function numbered(views: readonly Uint8Array[]): ReadonlyMap<Uint8Array, number> {
  return views.length === 0 ? NO_NUMBERS : new Map(views.map((view, at) => [view, at]))
}

function lentViews(memory: CodecMemory, at: number): readonly Uint8Array[] {
  const count = memory.int32[(at >> 2) + 1] as number
  if (count === 0) return NONE
  const views: Uint8Array[] = []
  memory.position = aligned(at + (memory.int32[at >> 2] as number))
  while (views.length < count) views.push(memory.takeBytes(memory.position))
  return views
}

function aligned(position: number): number {
  return (position + 7) & ~7
}
