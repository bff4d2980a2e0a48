// The place in a value that is being decoded or encoded, and the bounds on that work.

export const VALUE_LIMITS = {
  /** Records, messages, lists and maps within each other. */
  depth: 200,
  /** About the characters of the value as indented JSON. */
  characters: 64_000_000,
  /** A few bytes can stand for millions of values, so a short record gets less. */
  charactersPerByte: 1_000,
  charactersAtLeast: 256_000,
} as const

/** A value that does not fit its schema, or bytes that are no value of it. */
export class InvalidValueError extends Error {
  override readonly name: string = 'InvalidValueError'
}

/** Ends the whole work, where another InvalidValueError may end only one branch of a union. */
export class ValueLimitError extends InvalidValueError {}

/** One pass over a value. */
export class Walk {
  readonly #path: (string | number)[] = []
  readonly #budget: number
  readonly #warn: ((message: string) => void) | undefined
  #spent = 0

  /** `bytes` is the size of the record that is decoded. */
  constructor(bytes: number = Number.POSITIVE_INFINITY, warn?: (message: string) => void) {
    this.#warn = warn
    const { characters, charactersAtLeast, charactersPerByte } = VALUE_LIMITS
    this.#budget = Math.min(characters, charactersAtLeast + charactersPerByte * bytes)
  }

  enter(step: string | number): void {
    const depth = this.#path.push(step)
    if (depth > VALUE_LIMITS.depth)
      throw new ValueLimitError(`the value is nested more than ${VALUE_LIMITS.depth} deep`)
    this.spend(8 + 2 * depth + (typeof step === 'string' ? step.length : 0))
  }

  leave(): void {
    this.#path.pop()
  }

  spend(characters: number): void {
    this.#spent += characters
    if (this.#spent > this.#budget)
      throw new ValueLimitError(`the value needs more than ${this.#budget} characters or steps`)
  }

  /** Runs `work`; returns why the value does not fit, if it does not. */
  attempt(work: () => void): InvalidValueError | undefined {
    const depth = this.#path.length
    try {
      work()
      return undefined
    } catch (error) {
      if (!(error instanceof InvalidValueError) || error instanceof ValueLimitError) throw error
      this.#path.length = depth
      this.spend(500)
      return error
    }
  }

  /** Names the field, as in `lines[2].price: …`. */
  fail(message: string): never {
    throw new InvalidValueError(this.#placed(message))
  }

  /** For a value that fits, but is hardly what was meant. The text is the same for all items of a list. */
  warn(message: string): void {
    this.#warn?.(this.#placed(message).replace(/\[\d+\]/g, '[]'))
  }

  #placed(message: string): string {
    const steps = this.#path.map((it) =>
      typeof it === 'number' ? `[${it}]` : `.${it.slice(0, 100)}`,
    )
    const path = steps.join('').replace(/^\./, '')
    return path === '' ? message : `${path}: ${message}`
  }
}
