// Numbers the asks of a handler to one message of one entity. A handler that runs again must give each ask the number
// that it had, though it may make them in another order, or compute other arguments, such as the time. Pure.
//
// An ask with new arguments is guessed to repeat an earlier one. A guess only fetches that one's answer: if there is
// none, the entity refuses the number, and the ask gets a new one. So a number is never handled with other arguments.
import { type ActorError, codeOf, invalid } from '@actorlog/runtime/actors'
import type { Fingerprint } from '../state/values.ts'

/**
 * The hashes of an ask's entity and message, and the fingerprint of its arguments; null once its number was refused.
 */
export type MadeAsk = [target: number, legacy: number | null, canonical?: number]

/** `number` counts from 1. */
export interface AskNumber {
  readonly number: number
  readonly isGuess: boolean
}

interface Earlier {
  readonly made: MadeAsk
  /** The arguments of the ask that repeats it. */
  repeatedWith: Fingerprint | undefined
}

/** The message of the error that refuses a number. The first release with entities knows it by nothing else. */
const NUMBER_REFUSED = 'The ask that this one repeats was not handled.'

/** They are stored in the record of a message. Further asks are numbered by their order alone. */
const MADE_MAX = 500

/** The answer to a guess for which there is no earlier ask. */
export function numberRefusal(): ActorError {
  return invalid(NUMBER_REFUSED)
}

/** For the reply to a numbered ask. A handler's failure has another code, and every other refusal has an outcome. */
export function isNumberRefusal(error: unknown): boolean {
  return codeOf(error) === 'ACTOR_INVALID_ARGUMENT' && Object(error).outcome === undefined
}

/** The asks of one attempt. */
export class AskNumbers {
  /** Set when a guess has turned out wrong. The attempt must fail; the next one tells the two asks apart. */
  mismatch: Error | undefined
  readonly #made: MadeAsk[]
  readonly #targets = new Map<number, { readonly earlier: Earlier[]; count: number }>()

  /** `made` has the asks of the earlier attempts, and gets the new ones. */
  constructor(made: MadeAsk[]) {
    this.#made = made
    for (const each of made) {
      const asks = this.#asksTo(each[0])
      asks.count = asks.earlier.push({ made: each, repeatedWith: undefined })
    }
  }

  /** Throws `mismatch`. */
  numberOf(target: number, args: Fingerprint): AskNumber {
    if (this.mismatch !== undefined) throw this.mismatch
    const { earlier } = this.#asksTo(target)
    const free = earlier.filter((it) => it.repeatedWith === undefined && it.made[1] !== null)
    const same = free.find(({ made }) => hasArguments(made, args))
    const taken = earlier.find(
      (it) => hasArguments(it.made, args) && it.repeatedWith?.canonical !== args.canonical,
    )
    if (same === undefined && taken?.repeatedWith !== undefined) {
      this.#add(target, taken.repeatedWith)
      this.mismatch = invalid(
        'The handler has run again and made its asks in another order, so one has got the answer of another. Make them in the same order, or give each an idempotencyKey.',
      )
      throw this.mismatch
    }
    const repeated = same ?? free[0]
    if (repeated === undefined) return this.#add(target, args)
    repeated.repeatedWith = args
    return { number: earlier.indexOf(repeated) + 1, isGuess: same === undefined }
  }

  /** For an ask whose number was refused. Throws `mismatch`. */
  replace(target: number, args: Fingerprint, { number }: AskNumber): AskNumber {
    if (this.mismatch !== undefined) throw this.mismatch
    const refused = this.#asksTo(target).earlier[number - 1]
    if (refused !== undefined) refused.made[1] = null
    return this.#add(target, args)
  }

  #add(target: number, args: Fingerprint): AskNumber {
    if (this.#made.length < MADE_MAX) this.#made.push([target, args.legacy, args.canonical])
    return { number: ++this.#asksTo(target).count, isGuess: false }
  }

  #asksTo(target: number): { readonly earlier: Earlier[]; count: number } {
    const asks = this.#targets.get(target) ?? { earlier: [], count: 0 }
    this.#targets.set(target, asks)
    return asks
  }
}

function hasArguments([, legacy, canonical]: MadeAsk, args: Fingerprint): boolean {
  if (legacy === null) return false
  return canonical === undefined ? legacy === args.legacy : canonical === args.canonical
}
