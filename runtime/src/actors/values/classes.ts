// Tells an instance of a user's class, whose fields are copied, from an object that only the platform can clone, such
// as a Blob or a key. Nothing but `structuredClone` knows which is which, so it is asked once for each class.

import { types } from 'node:util'
import type { Transferable } from 'node:worker_threads'
import { messageOf } from '@actorlog/io-node/errors'
import { isPlainPrototype } from '@actorlog/io-node/plain-prototype'
import { classNameOf, Refusal } from './refusal.ts'

/**
 * 'fields' arrives as a plain object, and 'empty' as one that lacks data. A 'handle' is cloned by the platform, and
 * 'transfer' can only be moved.
 */
export type CloneKind = 'fields' | 'empty' | 'handle' | 'transfer'

const kinds = new WeakMap<object, CloneKind>()
const warned = new WeakSet<object>()

/** For an object that is neither plain nor of a class that the format knows. Throws a Refusal if it has no clone. */
export function cloneKindOf(object: object): CloneKind {
  if (types.isProxy(object)) throw new Refusal(`a Proxy of ${instanceName(object)}`)
  const prototype: object = Object.getPrototypeOf(object)
  const known = kinds.get(prototype)
  if (known !== undefined) return known
  let clone: object
  try {
    clone = structuredClone(object)
  } catch (error) {
    if (/transfer/i.test(messageOf(error)) && isTransferable(object)) return 'transfer'
    if (hasHiddenSlots(object) || Object.keys(object).length === 0)
      throw new Refusal(instanceName(object), types.isPromise(object) ? 'Await it first.' : '')
    // One of its fields is the cause, and is named when its turn comes. It may also be transferred, or be of a kind
    // that only we can copy.
    return losesData(object) ? 'empty' : 'fields'
  }
  const isPlain = isPlainPrototype(Object.getPrototypeOf(clone))
  const kind = !isPlain ? 'handle' : losesData(object) ? 'empty' : 'fields'
  // Some signals are transferable, and others are not.
  if (!(object instanceof AbortSignal)) kinds.set(prototype, kind)
  return kind
}

/** Whether only the platform can clone an object that is not plain, so that it cannot be stored. */
export function isHandle(object: object): boolean {
  try {
    return ['handle', 'transfer'].includes(cloneKindOf(object))
  } catch {
    return true
  }
}

/** Warns once for each class. It is no error, as `structuredClone` accepts it. */
export function warnOfEmpty(object: object): void {
  const prototype: object = Object.getPrototypeOf(object)
  if (warned.has(prototype)) return
  warned.add(prototype)
  const getter = getterOf(object)
  const lost = getter === undefined ? 'private fields' : `getter '${getter}'`
  const text =
    Object.keys(object).length > 0
      ? `An instance of ${classNameOf(object)} in a message arrives without its ${lost}, as with structuredClone. Send its data instead, in a plain object.`
      : `An instance of ${classNameOf(object)} in a message arrives as {}, as with structuredClone. Send its data instead, such as url.href.`
  process.emitWarning(text, 'ActorWarning')
}

/** Node checks the list before it reads the value, and moves nothing if it then cannot read the value. */
function isTransferable(object: object): boolean {
  const accepted = new Error('the list is accepted')
  const probe = {
    get stop(): never {
      throw accepted
    },
  }
  try {
    structuredClone(probe, { transfer: [object as Transferable] })
  } catch (error) {
    return error === accepted
  }
  return false
}

function hasHiddenSlots(object: object): boolean {
  const { isPromise, isWeakMap, isWeakSet, isGeneratorObject } = types
  return [isPromise, isWeakMap, isWeakSet, isGeneratorObject].some((is) => is(object))
}

/** As a URL does, which shows its data through getters or methods. */
function losesData(object: object): boolean {
  return (
    getterOf(object) !== undefined ||
    (Symbol.toStringTag in object && Object.keys(object).length === 0)
  )
}

function getterOf(object: object): string | undefined {
  const members = Object.getOwnPropertyDescriptors(Object.getPrototypeOf(object))
  return Object.keys(members).find((name) => members[name]?.get !== undefined)
}

export function instanceName(object: object): string {
  return `an instance of ${classNameOf(object)}`
}
