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
export class FinalValueError extends InvalidValueError {}

/** A value beyond `VALUE_LIMITS`. */
export class ValueLimitError extends FinalValueError {}

/** The type that an instance of a class is written as. */
export interface InstanceTarget {
  readonly kind: 'record' | 'message' | 'map'
  /** Every name under which the type takes a field; none for a map. */
  readonly names: readonly string[]
}

/** What the source of a value adds to its encoding. Only a program's values need the functions about losses. */
export interface EncodeHooks {
  /** The value was parsed from JSON, which another tool may have written in its own notation. */
  readonly isFromJson?: boolean
  /** For a value that fits, but is hardly what was meant. */
  readonly warn?: ((message: string) => void) | undefined
  /** Why Avro or Protobuf would lack data of an object whose prototype is not `Object.prototype`. */
  readonly lossOfInstance?: (instance: object, target: InstanceTarget) => string | undefined
  /** Why JSON would lack data of a value. */
  readonly lossOfJson?: (value: unknown) => string | undefined
}

/** One pass over a value. */
export class Walk {
  readonly isDecoding: boolean
  /** An optional field has named its type, as only Avro's own JSON does. */
  hasAvroWrapper = false
  /** JSON has given a text that Avro's own JSON could have for bytes or a fixed. */
  hasBytesAsText = false
  /** A Protobuf message was decoded with fields that its schema lacks. */
  hasUnknownFields = false
  /** Its first `#depth` steps count. */
  readonly #path: (string | number)[] = ['', '', '', '']
  readonly #budget: number
  readonly #hooks: EncodeHooks | undefined
  #depth = 0
  #spent = 0

  /** `bytes` is the size of the record that is decoded. */
  constructor(bytes: number = Number.POSITIVE_INFINITY, hooks?: EncodeHooks) {
    this.isDecoding = bytes !== Number.POSITIVE_INFINITY
    this.#hooks = hooks
    const { characters, charactersAtLeast, charactersPerByte } = VALUE_LIMITS
    this.#budget = Math.min(characters, charactersAtLeast + charactersPerByte * bytes)
  }

  get isFromJson(): boolean {
    return this.#hooks?.isFromJson === true
  }

  enter(step: string | number): void {
    this.spend(this.enterParts() + (typeof step === 'string' ? step.length : 0))
    this.moveTo(step)
  }

  /** Enters a record or a list, whose parts `moveTo` then names. Returns what `enter` would spend on each of them. */
  enterParts(): number {
    if (this.#depth >= VALUE_LIMITS.depth) refuseDepth()
    return 10 + 2 * this.#depth++
  }

  moveTo(step: string | number): void {
    this.#path[this.#depth - 1] = step
  }

  leave(): void {
    this.#depth -= 1
  }

  spend(characters: number): void {
    this.#spent += characters
    if (this.#spent > this.#budget) refuseSize(this.#budget)
  }

  /** Runs `work`; returns why the value does not fit, if it does not. */
  attempt(work: () => void): InvalidValueError | undefined {
    const depth = this.#depth
    try {
      work()
      return undefined
    } catch (error) {
      if (!(error instanceof InvalidValueError) || error instanceof FinalValueError) throw error
      this.#depth = depth
      this.spend(500)
      return error
    }
  }

  /** Names the field, as in `lines[2].price: …`. */
  fail(message: string): never {
    throw new InvalidValueError(this.#placed(message))
  }

  /** As `fail`, but no other branch of a union is tried. */
  end(message: string): never {
    throw new FinalValueError(this.#placed(message))
  }

  /** For a value that fits, but is hardly what was meant. The text is the same for all items of a list. */
  warn(message: string): void {
    this.#hooks?.warn?.(this.#placed(message).replace(/\[\d+\]/g, '[]'))
  }

  /** Fails if `value` is an instance that has data which `target` would not get. */
  expectWhole(value: object, target: InstanceTarget): void {
    if (Object.getPrototypeOf(value) === Object.prototype) return
    const loss = this.#hooks?.lossOfInstance?.(value, target)
    if (loss !== undefined) this.fail(loss)
  }

  #placed(message: string): string {
    const steps = this.#path
      .slice(0, this.#depth)
      .map((it) => (typeof it === 'number' ? `[${it}]` : `.${it.slice(0, 100)}`))
    const path = steps.join('').replace(/^\./, '')
    return path === '' ? message : `${path}: ${message}`
  }
}

// These are functions of their own, so that V8 finds their callers small enough to inline.

function refuseDepth(): never {
  throw new ValueLimitError(`the value is nested more than ${VALUE_LIMITS.depth} deep`)
}

function refuseSize(budget: number): never {
  throw new ValueLimitError(`the value needs more than ${budget} characters or steps`)
}
