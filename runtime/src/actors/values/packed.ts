// Copies the values of messages when they are sent. A large buffer is copied once, and that copy is then transferred.

import type { Transferable } from 'node:worker_threads'
import { isInstance, messageOf } from '@actorlog/io-node/errors'
import { ActorError } from '../../errors.ts'
import { LARGE_BYTES, ownCopy, type Parcel } from './format.ts'
import { closeHandles, needsClosing } from './handles.ts'
import { isServer, park, unpark } from './parked-handles.ts'
import { NOT_PLAIN, plainCopy } from './plain-copy.ts'
import { readValue } from './reader.ts'
import { Refusal } from './refusal.ts'
import type { RefTable } from './thread-ref.ts'
import { removeMark, transferMarks } from './transfer.ts'
import { Draft, writeValue } from './writer.ts'

/** A value that its sender can no longer change: small, plain data, or its bytes, or a parcel. */
export type Packed = Plain | Uint8Array | Parcel

type Primitive = string | number | bigint | boolean | null | undefined
type Plain = Primitive | readonly Plain[] | { readonly [key: string]: Plain }

/** A batch writes strings as JSON, which is slow for long ones. */
const SHORT_CHARACTERS = 256
/** Up to this length a loop is faster than a call into Node. */
const SHORT_BYTES = 64
/** Up to this length, the bytes of a parcel are cut from Node's pool: an ArrayBuffer for each would cost more. */
const POOLED_BYTES = 256
const NONE: readonly never[] = []

/** The `root` of the arguments of a message. */
export const ARGUMENTS = 'arguments'

/** Copies a value; throws ACTOR_NOT_ENCODABLE for one that cannot be sent, naming its place within `root`. */
export function pack(value: unknown, refs: RefTable | undefined, root = 'value'): Packed {
  const copied = plainCopyOf(value)
  return copied === NOT_PLAIN ? packDraft(draftOf(value, refs, root)) : copied
}

function plainCopyOf(value: unknown): Plain | typeof NOT_PLAIN {
  if (isShortPrimitive(value)) return value
  return transferMarks().count > 0
    ? NOT_PLAIN
    : (plainCopy(value, SHORT_CHARACTERS) as Plain | typeof NOT_PLAIN)
}

/** Like `pack`, for an array of arguments that belongs to the callee. On its own thread, a ref stays as it is. */
export function packArguments(args: unknown[], refs: RefTable, isLocal = false): Packed {
  if (args.every(isShortPrimitive)) return args
  if (transferMarks().count === 0) {
    const seen: object[] = []
    const copies = args.map((arg) =>
      plainCopy(arg, SHORT_CHARACTERS, seen, isLocal ? refs : undefined),
    )
    if (!copies.includes(NOT_PLAIN)) return copies as Plain[]
  }
  return packDraft(draftOf(args, refs, ARGUMENTS))
}

/** Like `pack`, for a value that is unpacked more than once, by way of `copy`. */
export function packReusable(value: unknown, refs: RefTable | undefined, root: string): Packed {
  const copied = plainCopyOf(value)
  if (copied !== NOT_PLAIN) return copied
  const draft = draftOf(value, refs, root)
  if (draft.transferred.length === 0) return packDraft(draft)
  const text = `transfer() cannot be used in '${root}', which may be needed more than once. Send that part in a message.`
  throw new ActorError('ACTOR_NOT_ENCODABLE', text)
}

/** The value again, with this thread's refs. Called once per packed value. Bytes are read from `offset` on. */
export function unpack(packed: Packed, refs: RefTable | undefined, offset = 0): unknown {
  if (isParcel(packed)) {
    if (packed.lost !== undefined) throw new ActorError('ACTOR_NOT_ENCODABLE', packed.lost)
    if (packed.isParked === true) Object.assign(packed, unpark(packed.transferred))
    return readValue(packed, refs)
  }
  // Not `instanceof`, which fails across the realms of a test runner.
  if (!ArrayBuffer.isView(packed)) return packed
  return readValue({ bytes: packed, blocks: NONE, handles: NONE }, refs, offset)
}

/** A structured clone that keeps refs. */
export function copy(value: unknown, refs: RefTable): unknown {
  return unpack(pack(value, refs), refs)
}

/** The first half of `pack`, for a caller that may copy the value to shared memory instead. */
export function draftOf(value: unknown, refs: RefTable | undefined, root: string): Draft {
  try {
    return writeValue(value, refs, root === ARGUMENTS)
  } catch (cause) {
    if (isInstance(cause, Refusal)) throw cause.toError(root)
    // A getter has thrown, or the value is nested more deeply than the stack allows.
    throw notEncodable(`Reading the ${root} has failed`, cause)
  }
}

/** The second half of `pack`. It takes what is transferred from the sender. */
function packDraft(draft: Draft): Uint8Array | Parcel {
  const isBytes = draft.length < LARGE_BYTES && !hasHandles(draft) && draft.blocks.length === 0
  return isBytes ? smallCopy(draft) : parcelOf(draft)
}

/** A parcel that owns its memory. If it is a draft, that takes what is transferred from the sender. */
export function keptParcel(parcel: Parcel): Parcel {
  return parcel instanceof Draft ? parcelOf(parcel) : parcel
}

/** What arrives in place of a parcel that could not cross. Unpacking it throws ACTOR_NOT_ENCODABLE. */
export function lostParcel(cause: string): Parcel {
  return { bytes: new Uint8Array(0), blocks: NONE, handles: NONE, transferred: NONE, lost: cause }
}

function parcelOf(draft: Draft): Parcel {
  // `postMessage` would copy the whole pool, and only a parcel without further parts may never be posted.
  const isPooled = draft.length <= POOLED_BYTES && !hasHandles(draft) && draft.blocks.length === 0
  const bytes = isPooled ? smallCopy(draft) : ownCopy(draft.bytes)
  const blocks =
    draft.blocks.length === 0
      ? NONE
      : draft.blocks.map((block) => (typeof block === 'string' ? block : ownCopy(block)))
  if (!hasHandles(draft)) return { bytes, blocks, handles: NONE, transferred: NONE }
  const { handles, transferred } = draft
  try {
    const transfer = transferred as Transferable[]
    const cloned = transferred.some(isServer)
      ? park(handles, transfer)
      : structuredClone({ handles, transferred }, { transfer })
    for (const value of draft.marked) removeMark(value)
    return { bytes, blocks, ...cloned }
  } catch (cause) {
    const what =
      transferred.length > 0
        ? 'What was given to transfer() cannot be moved'
        : 'A value cannot be sent'
    throw notEncodable(what, cause)
  }
}

/** Whether a value has parts that only `postMessage` can carry. */
export function hasHandles({ handles, transferred }: Parcel): boolean {
  return handles.length + transferred.length > 0
}

export function isParcel(packed: unknown): packed is Parcel {
  if (typeof packed !== 'object' || packed === null || Array.isArray(packed)) return false
  // A search of a typed array for a name is slow.
  if (ArrayBuffer.isView(packed)) return false
  // Plain data holds no bytes.
  return 'bytes' in packed && ArrayBuffer.isView(packed.bytes)
}

/** What `postMessage` must move, so that nothing of a parcel is copied again. */
export function transferListOf({ bytes, blocks, transferred }: Parcel): Transferable[] {
  const list = [...transferred]
  if (bytes.length >= LARGE_BYTES) list.push(bytes.buffer)
  for (const block of blocks) if (typeof block !== 'string') list.push(block.buffer)
  return list as Transferable[]
}

/** About the memory that a parcel holds. */
export function sizeOf({ bytes, blocks, transferred }: Parcel): number {
  let size = bytes.length
  for (const block of blocks) size += block.length
  for (const item of transferred) size += Reflect.get(item, 'byteLength') ?? 0
  return size
}

/** Closes the transferred handles of a value that no handler or asker will use. It may have been unpacked. */
export function discard(packed: Packed): void {
  if (isParcel(packed)) closeHandles(packed.transferred)
}

/** Whether `discard` has anything to close. */
export function needsDiscard(packed: Packed): packed is Parcel {
  return isParcel(packed) && packed.transferred.some(needsClosing)
}

function smallCopy({ buffer, length }: Draft): Uint8Array {
  const bytes = Buffer.allocUnsafe(length)
  if (length > SHORT_BYTES) buffer.copy(bytes, 0, 0, length)
  else for (let at = 0; at < length; at++) bytes[at] = buffer[at] as number
  return bytes
}

function isShortPrimitive(value: unknown): value is Primitive {
  if (typeof value === 'string') return value.length <= SHORT_CHARACTERS
  if (typeof value === 'object') return value === null
  return typeof value !== 'function' && typeof value !== 'symbol'
}

function notEncodable(what: string, cause: unknown): ActorError {
  const reason = messageOf(cause).slice(0, 200)
  return new ActorError('ACTOR_NOT_ENCODABLE', `${what}: ${reason}`, { cause })
}
