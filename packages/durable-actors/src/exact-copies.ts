// Whether a snapshot is known to keep a state exactly, so that `apply` cannot tell the copy from it. Any other state
// needs frequent snapshots, since only the comparison at the next one shows a difference. Pure.

import { isDeepStrictEqual, types } from 'node:util'
import { kindOf, type ValueKind } from '@actorlog/io-node/value-kinds'
import type { ObjectCheck } from '@actorlog/stateful-engine/state'

const EXACT_KINDS: readonly ValueKind[] = ['map', 'set', 'date', 'temporal']

/** Sees the objects of a state, and those of the same state from another replay. Only a constant is in both. */
export class ExactCopies {
  readonly #objects = new Set<object>()
  readonly #views = new Map<ArrayBufferLike, ArrayBufferView[]>()
  #hasDoubt = false

  /** For the writers of the two states, which pass each of their objects once. */
  readonly see: ObjectCheck = (object) => {
    this.#hasDoubt ||= this.#objects.has(object) || !isOfExactKind(object)
    if (this.#hasDoubt) return
    this.#objects.add(object)
    if (!ArrayBuffer.isView(object)) return
    const views = this.#views.get(object.buffer) ?? []
    views.push(object)
    this.#views.set(object.buffer, views)
  }

  get areCertain(): boolean {
    return !this.#hasDoubt && ![...this.#views.values()].some(overlap)
  }
}

function isOfExactKind(object: object): boolean {
  // A copy is never frozen or sealed.
  if (!Object.isExtensible(object)) return false
  const prototype: unknown = Object.getPrototypeOf(object)
  if (prototype === Object.prototype || prototype === null) return true
  if (Array.isArray(object)) return !hasHiddenField(object)
  if (types.isTypedArray(object)) return isExactView(object)
  return EXACT_KINDS.includes(kindOf(object)) && Reflect.ownKeys(object).length === 0
}

/** Other than its `length`. */
function hasHiddenField(array: readonly unknown[]): boolean {
  return Reflect.ownKeys(array).length > Object.keys(array).length + 1
}

/** A copy has only the view's own bytes. Node cuts small Buffers from a pool, so nothing relies on the rest there. */
function isExactView(view: NodeJS.TypedArray): boolean {
  const isWhole = view.byteLength === view.buffer.byteLength
  if (!(isWhole || Buffer.isBuffer(view)) || Reflect.get(view.buffer, 'resizable')) return false
  // This finds added fields without a list of all indexes.
  return view.byteLength === 0 || isDeepStrictEqual(view, view.subarray())
}

/** Takes the views of one buffer. */
function overlap(views: readonly ArrayBufferView[]): boolean {
  let end = 0
  for (const view of [...views].sort((one, other) => one.byteOffset - other.byteOffset)) {
    if (view.byteOffset < end) return true
    end = view.byteOffset + view.byteLength
  }
  return false
}
