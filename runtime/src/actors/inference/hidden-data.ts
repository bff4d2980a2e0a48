// Refuses a value that a durable kind would store without some of its data, such as a URL or private fields.
import { storedLossOf } from '@actorlog/io-node/stored-losses'
import { kindOf, valuesIn } from '@actorlog/io-node/value-kinds'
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
    if (isKept(object)) continue
    const kind = kindOf(object)
    // The platform knows the contents of a handle, and no field of an error is a reason to refuse it.
    if (kind === 'error' || (kind === 'instance' && isHandle(object))) continue
    const loss = storedLossOf(object, kind)
    if (loss !== undefined) {
      const text = `${what} holds an instance of ${classNameOf(object)}, which would be stored ${loss}.`
      throw new ActorError('ACTOR_NOT_ENCODABLE', text, { outcome: 'not-written' })
    }
    for (const value of valuesIn(object, kind)) if (isObject(value)) objects.add(value)
  }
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
