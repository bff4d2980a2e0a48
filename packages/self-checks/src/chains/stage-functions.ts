// What the author of a chain has written: which records a stage keeps, and what its results say. The processors and the
// model both call these functions, which know nothing of windows, order or waiting.
import { createHash } from 'node:crypto'
import { type Chain, isIn, type Value } from './chain.ts'

/**
 * The id of the records that end the input, one for each key. They are later than the end of every other window, and
 * each stage passes them on at once, so they close all other windows of the chain. Their own windows stay open.
 */
export const LAST = 'last'

/** The functions of one stage. */
export class StageFunctions {
  readonly #chain: Pick<Chain, 'keys' | 'stages'>
  readonly #index: number

  constructor(chain: Pick<Chain, 'keys' | 'stages'>, index: number) {
    this.#chain = chain
    this.#index = index
  }

  /** Whether a map sends a result for this record. */
  keeps({ id, by, ordinal }: Value): boolean {
    const work = this.#chain.stages[this.#index]?.work
    if (work?.kind !== 'map' || by >= this.#index) return false
    if (id === LAST) return true
    return !isIn(work.silent, ordinal) && this.#number('keeps', id) % work.keepsOneIn === 0
  }

  newKey(key: string, { id }: Value): string {
    const { keys } = this.#chain
    return id === LAST ? key : (keys[this.#number('key', id) % keys.length] ?? key)
  }

  /** A record together with what its lookup has found. */
  enriched(value: Value, found: Value | undefined): Value {
    return { ...value, id: `${value.id}+${found?.id ?? 'nothing'}` }
  }

  /** The order of `from` does not matter. */
  result(how: string, from: readonly Value[]): Value {
    const by = this.#index
    const ordinal = Math.max(...from.map((it) => it.ordinal))
    if (from.some(({ id }) => id === LAST)) return { id: LAST, what: LAST, by, ordinal }
    const ids = from.map(({ id }) => id).sort()
    const what = `${how} of ${ids.join(' ')}`
    const id = `${this.#chain.stages[by]?.name}-${ordinal}-${this.#number('id', what).toString(36)}`
    return { id, what, by, ordinal }
  }

  #number(purpose: string, text: string): number {
    return createHash('sha256').update(`${this.#index} ${purpose} ${text}`).digest().readUInt32BE()
  }
}
