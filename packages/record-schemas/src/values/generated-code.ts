// The source of a reader that is generated for one type. It consists of our own templates, of integers, and of names
// as string literals. Every other value reaches it as a parameter, so no text of a schema can become code.

import { compileFunction } from 'node:vm'
import { setField } from './json-value.ts'

/** A piece of source. Only this module can make one from a text. */
class Code {
  readonly #source: string

  constructor(source: string) {
    this.#source = source
  }

  get source(): string {
    return this.#source
  }
}

export type { Code }

/** A string becomes a literal, and a list one line for each piece. */
type Part = Code | readonly Code[] | string | number

/** The tag of a template. */
export function js(template: TemplateStringsArray, ...parts: readonly Part[]): Code {
  return new Code(String.raw(template, ...parts.map(sourceOf)))
}

function sourceOf(part: Part): string {
  if (part instanceof Code) return part.source
  if (typeof part === 'string') return JSON.stringify(part)
  return typeof part === 'number' ? `(${part})` : part.map(sourceOf).join('\n')
}

/** One generated function, and the values that it uses. */
export class GeneratedFunction {
  readonly #names = new Map<unknown, Code>()

  /** The name by which the source reaches a value. */
  constant(value: unknown): Code {
    return this.#names.getOrInsertComputed(value, () => new Code(`c${this.#names.size}`))
  }

  /** An empty array or object of the caller's classes. Under Jest, a literal would fail the test's `instanceof`. */
  empty(kind: ArrayConstructor | ObjectConstructor): Code {
    return js`new ${this.constant(kind)}()`
  }

  /** A statement that gives `this` an own field, whatever its name is. */
  setField(name: string, value: Code): Code {
    if (name !== '__proto__') return js`this[${name}] = ${value};`
    return js`${this.constant(setField)}(this, ${name}, ${value});`
  }

  /**
   * A function of `wire` and `form` that returns a plain object, whose fields `body` sets on `this`. A constructor
   * makes that object, since V8 may pretenure a literal.
   */
  objectReader<Reader>(body: Code): Reader {
    return this.compile(js`
      function Fields(wire, form) { const { walk } = wire; ${body} }
      Fields.prototype = ${this.constant(Object.prototype)};
      return (wire, form) => new Fields(wire, form);`)
  }

  /** Runs `body`, which returns the function. Unlike `Function`, `node:vm` also works where `eval` is disallowed. */
  compile<Result>(body: Code): Result {
    const names = [...this.#names.values()].map((it, at) => js`const ${it} = constants[${at}];`)
    const { source } = js`'use strict'; ${names} ${body}`
    return compileFunction(source, ['constants'])([...this.#names.keys()])
  }
}

/** A local variable of the source. */
export function variable(number: number): Code {
  return new Code(`v${number}`)
}
