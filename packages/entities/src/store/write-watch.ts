// Notices that a handler assigns to a state, even the value that it has. With accessors, since a Proxy could not be
// cloned or sent. Pure.
import { inspect } from 'node:util'
import { isPlainObject } from '@actorlog/stateful-engine/state'

type Field = [object: object, key: string, get: () => unknown]

/** Watches the fields of an object, and of the plain objects within it, until `stop`. */
export class WriteWatch {
  /** Also once an array, a Map or the like is reached, whose changes cannot be seen. */
  mayBeWritten = false
  readonly #objects: object[] = []
  readonly #fields: Field[] = []
  #isWatching = true

  constructor(state: unknown) {
    if (isPlainObject(state)) this.#watch(state)
    else this.mayBeWritten = true
  }

  /** Makes the fields plain again. */
  stop(): void {
    this.#isWatching = false
    for (const object of this.#objects) Reflect.deleteProperty(object, inspect.custom)
    for (const [object, key, get] of this.#fields) {
      if (Object.getOwnPropertyDescriptor(object, key)?.get !== get) this.mayBeWritten = true
      else Reflect.defineProperty(object, key, { value: get(), writable: true })
    }
  }

  #watch(object: Record<string, unknown>): void {
    if (Object.hasOwn(object, inspect.custom)) return
    this.#objects.push(object)
    Object.defineProperty(object, inspect.custom, { value: printed, configurable: true })
    for (const key of Object.keys(object)) {
      let value = object[key]
      const get = (): unknown => {
        if (!this.#isWatching || this.mayBeWritten) return value
        if (isPlainObject(value)) this.#watch(value)
        else if (typeof value === 'object' && value !== null) this.mayBeWritten = true
        return value
      }
      const set = (given: unknown): void => {
        this.mayBeWritten = true
        value = given
      }
      Object.defineProperty(object, key, { get, set })
      this.#fields.push([object, key, get])
    }
  }
}

/** So that `console.log` shows values, not accessors. */
function printed(this: object): object {
  return { ...this }
}
