// Values as V8's serializer writes them, for what is stored: the fields of errors, and the hashes of earlier releases.
import { types } from 'node:util'
import { DefaultDeserializer, DefaultSerializer } from 'node:v8'
import { isBareError, kindOf, valuesIn } from '@actorlog/io-node/value-kinds'
import { ActorError } from '../../errors.ts'
import { hasHandles, isParcel, packReusable, unpack } from './packed.ts'
import { NOT_PLAIN, plainCopy } from './plain-copy.ts'
import { refsMetBy, type ThreadRef } from './thread-ref.ts'

const PLAIN_CHARACTERS_MAX = 16 * 1024

/**
 * A copy of small, plain data, which can be stored as JSON; the bytes of other values. Throws as `serialize`.
 *
 * A value with a part that V8 would refuse or reduce is copied too, for the writer of stored values. Code that cannot
 * read that part then waits. In bytes of its own, it would get an error in place of the field, and go on.
 */
export function toStored(value: unknown): unknown {
  const copied = plainCopy(value, PLAIN_CHARACTERS_MAX)
  if (copied !== NOT_PLAIN) return copied
  if (isKeptByV8(value)) return serialize(value)
  const packed = packReusable(value, undefined, 'value')
  if (isParcel(packed) && hasHandles(packed))
    throw new ActorError('ACTOR_NOT_ENCODABLE', 'Shared memory and handles cannot be stored.')
  return unpack(packed, undefined)
}

function isKeptByV8(value: unknown): boolean {
  const parts = new Set([value])
  for (const part of parts) {
    if (typeof part !== 'object' || part === null) continue
    const kind = kindOf(part)
    if (kind === 'temporal' || kind === 'headers') return false
    if (kind === 'error' && !isBareError(part as Error)) return false
    for (const inner of valuesIn(part, kind)) parts.add(inner)
  }
  return true
}

/** Reads what `toStored` returned. */
export function fromStored(stored: unknown): unknown {
  return isBytes(stored) ? deserialize(stored) : stored
}

let hasSerializer = false

/** Throws on a runtime such as Bun, whose `node:v8` has the classes but not their code. `what` needs them. */
export function checkSerializer(what: string): void {
  try {
    if (!hasSerializer) hasSerializer = Boolean(new DefaultSerializer())
  } catch {
    const text = `${what} needs Node: this runtime lacks the serializer of node:v8.`
    throw new ActorError('ACTOR_NOT_ENCODABLE', text)
  }
}

/** A value as bytes. They may outlive the system, so a ref in the value is an error. */
export function serialize(value: unknown): Uint8Array {
  checkSerializer('A value that is not small, plain data')
  const serializer = new DefaultSerializer()
  serializer.writeHeader()
  let met: ThreadRef[]
  try {
    met = refsMetBy(() => serializer.writeValue(value))
  } catch (cause) {
    const reason = types.isNativeError(cause) ? cause.message.slice(0, 200) : String(cause)
    const text = `A stored value must be one that structuredClone accepts, without shared memory or handles: ${reason}`
    throw new ActorError('ACTOR_NOT_ENCODABLE', text, { cause })
  }
  const [foreign] = met
  if (foreign !== undefined) {
    const text = `The ref of ${foreign} is valid only in its own system. Use its id, and look the actor up.`
    throw new ActorError('ACTOR_NOT_ENCODABLE', text)
  }
  // Stored hashes include this byte.
  serializer.writeUint32(0)
  return serializer.releaseBuffer()
}

/** Reads what `serialize` wrote. */
export function deserialize(bytes: Uint8Array): unknown {
  checkSerializer('A value that is not small, plain data')
  const deserializer = new CopyingDeserializer(bytes)
  deserializer.readHeader()
  return deserializer.readValue()
}

const { _readHostObject: readView } = DefaultDeserializer.prototype as DefaultDeserializer & {
  _readHostObject(): NodeJS.TypedArray | DataView
}

/** Gives each typed array a buffer of its own; Node would return views of the whole batch. */
class CopyingDeserializer extends DefaultDeserializer {
  _readHostObject(): ArrayBufferView {
    const view = readView.call(this)
    if (types.isTypedArray(view) && !Buffer.isBuffer(view)) return view.slice()
    const copied = view.buffer.slice(view.byteOffset, view.byteOffset + view.byteLength)
    return Buffer.isBuffer(view) ? Buffer.from(copied) : new DataView(copied)
  }
}

// Not `instanceof`, which fails across the realms of a test runner.
function isBytes(stored: unknown): stored is Uint8Array {
  return ArrayBuffer.isView(stored)
}
