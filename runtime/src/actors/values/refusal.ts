// Why a value cannot be sent, and where in a message it is.
import { isInstance } from '@actorlog/io-node/errors'
import { ActorError } from '../../errors.ts'

/** Thrown while a value is written. Each container on the way out adds its key. */
export class Refusal {
  readonly #what: string
  readonly #advice: string
  #path = ''

  /** `what` follows "is": "a function". */
  constructor(what: string, advice = '') {
    this.#what = what
    this.#advice = advice
  }

  /** Adds a key to the path of a refusal, and returns any error as it is. */
  static at(error: unknown, key: string | number): unknown {
    if (isInstance(error, Refusal))
      error.#path = (typeof key === 'string' ? `.${key}` : `[${key}]`) + error.#path
    return error
  }

  toError(root: string): ActorError {
    const path = this.#path.length > 200 ? `${this.#path.slice(0, 200)}…` : this.#path
    const text = `${root}${path} is ${this.#what}, which cannot be sent. ${this.#advice}`
    return new ActorError('ACTOR_NOT_ENCODABLE', text.trim())
  }
}

/** The name of an object's class. */
export function classNameOf(object: object): string {
  const name: unknown = Object.getPrototypeOf(object)?.constructor?.name
  if (typeof name === 'string' && name !== '' && name !== 'Object') return name
  return Object.prototype.toString.call(object).slice('[object '.length, -1)
}
