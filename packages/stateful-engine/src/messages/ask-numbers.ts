// Numbers the asks of a handler to one message of one entity. A handler that runs again must give each ask the number
// that it had, though it may make them in another order. Pure.
//
// A number belongs to its arguments. An ask with new ones may be meant as an earlier ask, as when they hold the time.
// So it gets a new number only when each earlier ask is repeated, or known not to have been applied.
import { type ActorError, codeOf, invalid } from '@actorlog/runtime/actors'
import { type Fingerprint, NO_LEGACY } from '../state/values.ts'

/**
 * The hashes of an ask's entity and message, and the fingerprint of its arguments; null once its number was refused.
 */
export type MadeAsk = [target: number, legacy: number | null, canonical?: number]

/** The asks to one message of one entity. Numbers count from 1. */
interface Asks {
  /** Those of the earlier attempts, by number. */
  readonly earlier: Map<number, MadeAsk>
  readonly unrepeated: Set<number>
  count: number
  /** Each is called when `unrepeated` next loses one. */
  readonly waiting: (() => void)[]
}

/** The message of the error that refuses a number. The first release with entities knows it by nothing else. */
const NUMBER_REFUSED = 'The ask that this one repeats was not handled.'

/**
 * They are stored in the record of a message. Further asks are numbered by their order, and the entity compares
 * them.
 */
const MADE_MAX = 500

/**
 * The answer when an asker wants to know the outcome of an ask that has not arrived. It is never handled
 * afterwards.
 */
export function numberRefusal(): ActorError {
  return invalid(NUMBER_REFUSED)
}

/** For the reply to a numbered ask. A handler's failure has another code, and every other refusal has an outcome. */
export function isNumberRefusal(error: unknown): boolean {
  return codeOf(error) === 'ACTOR_INVALID_ARGUMENT' && Object(error).outcome === undefined
}

/** For an ask that differs from one that an earlier attempt has had applied. */
export function differentAskError(what: string): ActorError {
  const text = `${what} has other arguments than an ask that an earlier attempt has made and this one has not repeated, so it is not applied: it could be the same ask twice. Make the same asks in each attempt, without the time or random values in them. If it is a new ask, give each an idempotencyKey, or let a step save a checkpoint.`
  return Object.assign(invalid(text), { outcome: 'not-written' })
}

/** The asks of one attempt. */
export class AskNumbers {
  readonly #made: MadeAsk[]
  /** The earlier attempts may have made more asks than it has. */
  readonly #wasFull: boolean
  readonly #targets = new Map<number, Asks>()

  /** `made` has the asks of the earlier attempts, and gets the new ones. */
  constructor(made: MadeAsk[]) {
    this.#made = made
    this.#wasFull = made.length >= MADE_MAX
    for (const each of made) {
      const asks = this.#asksTo(each[0])
      asks.earlier.set(++asks.count, each)
      if (each[1] !== null) asks.unrepeated.add(asks.count)
    }
  }

  /** The number of the earlier ask with these arguments, if there is one that is not repeated yet. */
  repeat(target: number, args: Fingerprint): number | undefined {
    const { earlier, unrepeated } = this.#asksTo(target)
    for (const number of unrepeated) {
      const made = earlier.get(number)
      if (made === undefined || !hasArguments(made, args)) continue
      this.#remove(target, number)
      return number
    }
    return undefined
  }

  unrepeated(target: number): ReadonlySet<number> {
    return this.#asksTo(target).unrepeated
  }

  /** Resolves when a further earlier ask is repeated or retired. */
  whenFewer(target: number): Promise<void> {
    return new Promise((resolve) => this.#asksTo(target).waiting.push(resolve))
  }

  /** That earlier ask was not applied, and its number is not used again. */
  retire(target: number, number: number): void {
    const made = this.#asksTo(target).earlier.get(number)
    if (made !== undefined) made[1] = null
    this.#remove(target, number)
  }

  /** No later attempt repeats the asks of this one so far. Returns whether earlier ones may still be repeated. */
  retireOwn(): boolean {
    const left = new Set<MadeAsk | undefined>()
    for (const { earlier, unrepeated } of this.#targets.values())
      for (const number of unrepeated) left.add(earlier.get(number))
    for (const each of this.#made) if (!left.has(each)) each[1] = null
    return left.size > 0 || this.#wasFull
  }

  /** `isStored` is false if a later attempt will know the ask only by its place. */
  add(target: number, args: Fingerprint): { readonly number: number; readonly isStored: boolean } {
    const isStored = this.#made.length < MADE_MAX
    if (isStored) this.#made.push([target, NO_LEGACY, args.canonical])
    return { number: ++this.#asksTo(target).count, isStored }
  }

  #remove(target: number, number: number): void {
    const { unrepeated, waiting } = this.#asksTo(target)
    unrepeated.delete(number)
    for (const wake of waiting.splice(0)) wake()
  }

  #asksTo(target: number): Asks {
    const asks = this.#targets.get(target) ?? {
      earlier: new Map(),
      unrepeated: new Set(),
      count: 0,
      waiting: [],
    }
    this.#targets.set(target, asks)
    return asks
  }
}

function hasArguments([, legacy, canonical]: MadeAsk, args: Fingerprint): boolean {
  if (legacy === null) return false
  return canonical === undefined ? legacy === args.legacy() : canonical === args.canonical
}
