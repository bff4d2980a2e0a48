// Copies the values of messages when they are sent, by the rules of structured clone. Small plain data is copied as it
// is and written later with its batch (batch.ts), as a call of V8's serializer costs more than the rest of an ask.
import { types } from 'node:util'
import { DefaultDeserializer, DefaultSerializer } from 'node:v8'
import { ActorError } from '../errors.ts'
import { ADDRESS_KEY, type Address, type RefTable, refsMetBy, ThreadRef } from './ref.ts'

/** A value that its sender can no longer change: plain data, or a Uint8Array of serialized bytes. */
export type Packed = unknown

const PLAIN_OBJECTS_MAX = 32
const PLAIN_ITEMS_MAX = 64
const PLAIN_CHARACTERS_MAX = 16 * 1024
const NOT_PLAIN = Symbol('not plain')

/** Copies a value; throws ACTOR_NOT_ENCODABLE for one that cannot be cloned, such as a function. */
export function pack(value: unknown, refs: RefTable | undefined): Packed {
  const copied = plainCopy(value, undefined)
  return copied === NOT_PLAIN ? serialize(value, refs) : copied
}

/** Like `pack`, for an array of arguments that belongs to the callee. */
export function packArguments(args: unknown[], refs: RefTable): Packed {
  if (args.every(isPlainPrimitive)) return args
  const seen: object[] = []
  const copies = args.map((arg) => plainCopy(arg, seen))
  return copies.includes(NOT_PLAIN) ? serialize(args, refs) : copies
}

/** The value again, with this thread's refs. Called once per packed value. */
export function unpack(packed: Packed, refs: RefTable | undefined): unknown {
  return isBytes(packed) ? deserialize(packed, refs) : packed
}

/** A structured clone that keeps refs. */
export function copy(value: unknown, refs: RefTable): unknown {
  return unpack(pack(value, refs), refs)
}

let hasSerializer = false

/** Throws on a runtime such as Bun, whose `node:v8` has the classes but not their code. `what` needs them. */
export function checkSerializer(what: string): void {
  try {
    if (!hasSerializer) hasSerializer = Boolean(new DefaultSerializer())
  } catch {
    const text = `${what} needs Node 20.20 or later: this runtime lacks the serializer of node:v8.`
    throw new ActorError('ACTOR_NOT_ENCODABLE', text)
  }
}

/** A value as bytes. Without `refs` the bytes may outlive the system, so a ref in the value is an error. */
export function serialize(value: unknown, refs?: RefTable): Uint8Array {
  checkSerializer('A value that is not small, plain data')
  const serializer = new DefaultSerializer()
  serializer.writeHeader()
  let met: ThreadRef[]
  try {
    met = refsMetBy(() => serializer.writeValue(value))
  } catch (cause) {
    const reason = types.isNativeError(cause) ? cause.message.slice(0, 200) : String(cause)
    const text = `A value must be one that structuredClone accepts, without functions, symbols or promises: ${reason}`
    throw new ActorError('ACTOR_NOT_ENCODABLE', text, { cause })
  }
  const foreign = met.find((ref) => refs === undefined || !ThreadRef.partsOf(ref, refs))
  if (foreign !== undefined) {
    const text = `The ref of ${foreign} is valid only in its own system. Use its id, and look the actor up.`
    throw new ActorError('ACTOR_NOT_ENCODABLE', text)
  }
  serializer.writeUint32(met.length)
  return serializer.releaseBuffer()
}

/** Reads what `serialize` wrote. */
export function deserialize(bytes: Uint8Array, refs?: RefTable): unknown {
  checkSerializer('A value that is not small, plain data')
  const deserializer = new CopyingDeserializer(bytes)
  deserializer.readHeader()
  const value: unknown = deserializer.readValue()
  return refs !== undefined && deserializer.readUint32() > 0 ? withRefs(value, refs) : value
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
function isBytes(packed: Packed): packed is Uint8Array {
  return ArrayBuffer.isView(packed)
}

function isPlainPrimitive(value: unknown): boolean {
  if (typeof value === 'string') return value.length <= PLAIN_CHARACTERS_MAX
  if (typeof value === 'object') return value === null
  return typeof value !== 'function' && typeof value !== 'symbol'
}

/** A copy of a small tree of objects, arrays and primitives; otherwise NOT_PLAIN. */
function plainCopy(value: unknown, outer: object[] | undefined): unknown {
  if (isPlainPrimitive(value)) return value
  if (typeof value !== 'object' || value === null) return NOT_PLAIN
  const seen = outer ?? []
  if (seen.length === PLAIN_OBJECTS_MAX || seen.includes(value)) return NOT_PLAIN
  seen.push(value)
  const prototype: unknown = Object.getPrototypeOf(value)
  if (prototype === Array.prototype && Array.isArray(value)) {
    if (value.length > PLAIN_ITEMS_MAX || Object.keys(value).length !== value.length)
      return NOT_PLAIN
    const items: unknown[] = []
    for (const item of value) {
      const copied = plainCopy(item, seen)
      if (copied === NOT_PLAIN) return NOT_PLAIN
      items.push(copied)
    }
    return items
  }
  if (prototype !== Object.prototype) return NOT_PLAIN
  const keys = Object.keys(value)
  if (keys.length > PLAIN_ITEMS_MAX) return NOT_PLAIN
  const fields: Record<string, unknown> = {}
  for (const key of keys) {
    const copied = plainCopy((value as Record<string, unknown>)[key], seen)
    if (copied === NOT_PLAIN || key === '__proto__') return NOT_PLAIN
    fields[key] = copied
  }
  return fields
}

/** Replaces the addresses in a freshly deserialized value by refs, in place. */
function withRefs(root: unknown, refs: RefTable): unknown {
  // A Set visits what is added while it is iterated, so depth costs no stack.
  const objects = new Set<object>()
  const visit = (value: unknown): unknown => {
    if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return value
    if (ADDRESS_KEY in value) return refs.refOf(value[ADDRESS_KEY] as Address)
    objects.add(value)
    return value
  }
  const result = visit(root)
  for (const object of objects) {
    if (types.isMap(object)) {
      const entries = [...object]
      object.clear()
      for (const [key, value] of entries) object.set(visit(key), visit(value))
    } else if (types.isSet(object)) {
      const items = [...object]
      object.clear()
      for (const item of items) object.add(visit(item))
    } else {
      for (const key of Object.getOwnPropertyNames(object)) {
        const value: unknown = Reflect.get(object, key)
        const replaced = visit(value)
        if (!Object.is(replaced, value)) Reflect.set(object, key, replaced)
      }
    }
  }
  return result
}
