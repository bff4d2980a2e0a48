// Refuses a value that a durable kind would store without some of its data, such as a URL or private fields.
import { types } from 'node:util'
import { droppedFieldOf, hiddenDataOf } from '@actorlog/io-node/hidden-data'
import { isPlainPrototype } from '@actorlog/io-node/plain-prototype'
import { ActorError } from '../../errors.ts'
import { isHandle } from '../values/classes.ts'
import { classNameOf } from '../values/refusal.ts'

/** Throws ACTOR_NOT_ENCODABLE. `what` begins a sentence. `isKept` chooses objects that arrive as they are. */
export function checkNoHiddenData(
  values: readonly unknown[],
  what: string,
  isKept: (object: object) => boolean = () => false,
): void {
  if (!values.some(isObject)) return
  const objects = new Set(values.filter(isObject))
  for (const object of objects) {
    if (ArrayBuffer.isView(object) || isKept(object)) continue
    const isPlain = Array.isArray(object) || isPlainPrototype(Object.getPrototypeOf(object))
    const isCollection = !isPlain && (types.isMap(object) || types.isSet(object))
    const loss = isPlain ? undefined : lossOf(object, isCollection)
    if (loss !== undefined) {
      const text = `${what} holds an instance of ${classNameOf(object)}, which would be stored ${loss}.`
      throw new ActorError('ACTOR_NOT_ENCODABLE', text, { outcome: 'not-written' })
    }
    if (object instanceof Error && isObject(object.cause)) objects.add(object.cause)
    for (const value of isCollection ? object : Object.values(object))
      if (isObject(value)) objects.add(value)
  }
}

/** How an instance would be stored, and what to do. */
function lossOf(object: object, isCollection: boolean): string | undefined {
  const field = droppedFieldOf(object)
  if (field !== undefined) return `without its field '${field}'. Pass on plain data instead`
  // `structuredClone` knows the contents of a handle, a Date or an error.
  if (isCollection || types.isNativeError(object) || isHandle(object)) return undefined
  const reason = hiddenDataOf(object)
  if (reason === undefined) return undefined
  const how = Object.keys(object).length === 0 ? 'as {}' : `without its private data, as ${reason}`
  return `${how}. Pass on plain data instead, such as url.href`
}

type Send = (message: string, args: unknown[]) => Promise<unknown>

/** As `send`, but it rejects for arguments with hidden data. */
export function checkedSend(send: Send, isKept: (object: object) => boolean): Send {
  return (message, args) => {
    try {
      checkNoHiddenData(args, `The message '${message}'`, isKept)
    } catch (error) {
      return Promise.reject(error)
    }
    return send(message, args)
  }
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null
}
