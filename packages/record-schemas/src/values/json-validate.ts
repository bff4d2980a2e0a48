// Checks values against a JSON Schema with ajv, within the bounds of a `Walk`. Each target of a reference is compiled
// by itself, when the first value reaches it. `format` is an annotation, as in the later drafts.

import type { Ajv2020, CodeKeywordDefinition, KeywordCxt, ValidateFunction } from 'ajv/dist/2020.js'
import type { JsonNode, ObjectNode } from '../json/node.ts'
import type { JsonSchema } from '../json/parse.ts'
import { library } from '../libraries.ts'
import { failWith } from './json-errors.ts'
import type { Subschemas } from './json-evaluated.ts'
import type { PlainJson } from './json-plain.ts'
import { type Cost, cannotCheck, type Patterns, STEPS, Translation } from './json-translate.ts'
import { type Check, type Misfit, Validation } from './json-validation.ts'
import { ValueLimitError, type Walk } from './walk.ts'

/** Separately compiled subschemas within each other, also those that apply to the same value. */
const APPLIED_MAX = 800
/** What compiling one subschema counts for. */
const COMPILE_STEPS = 1000

const validators = new WeakMap<JsonSchema, Validator>()

/** Throws InvalidValueError, which names the field. */
export function validateJson(schema: JsonSchema, json: PlainJson, walk: Walk): void {
  let validator = validators.get(schema)
  if (validator === undefined) {
    validator = new Validator(schema)
    validators.set(schema, validator)
  }
  validator.check(new Validation(json, walk))?.(walk)
}

/** The compiled parts of one schema. */
class Validator implements Subschemas {
  readonly #schema: JsonSchema
  readonly #checks = new Map<JsonNode, Check>([
    [true, () => undefined],
    [false, () => (walk) => walk.fail('is not allowed')],
  ])
  readonly #root: Check
  readonly #ajv: Ajv2020
  /** For the patterns, which ajv calls with nothing but their text. */
  #walk: Walk | undefined
  readonly #patterns: Patterns = []

  constructor(schema: JsonSchema) {
    this.#schema = schema
    this.#root = this.checkOf(schema.root)
    this.#ajv = newAjv((index, text) => {
      const source = this.#patterns[index]
      return source === undefined ? text === '__proto__' : this.matches(source, text)
    })
  }

  check(run: Validation): Misfit | undefined {
    this.#walk = run.walk
    return this.#root(run.data, run)
  }

  readonly checkOf = (node: JsonNode): Check => {
    const known = this.#checks.get(node)
    if (known !== undefined) return known
    const check = this.#separateCheck(Object(node))
    this.#checks.set(node, check)
    return check
  }

  targetsOf(node: ObjectNode, { scopes, walk }: Validation): JsonNode[] {
    const { target = true, anchor } = this.#schema.dynamicTargets.get(node) ?? {}
    walk.spend(scopes.length)
    const outermost = scopes.map((it) => it?.dynamicAnchors.get(anchor ?? '#')).find(isDefined)
    return [this.#schema.targets.get(node) ?? true, outermost ?? target]
  }

  within<Result>(node: ObjectNode, run: Validation, work: () => Result): Result {
    if (run.scopes.push(this.#schema.scopes.get(node)) > APPLIED_MAX)
      throw new ValueLimitError(`more than ${APPLIED_MAX} subschemas apply within each other`)
    const result = work()
    run.scopes.pop()
    return result
  }

  matches(source: string, text: string): boolean {
    const pattern =
      this.#schema.patterns.get(source) ??
      cannotCheck(`the pattern ${source.slice(0, 100)} is malformed or too long`)
    return pattern.test(text, (steps) => this.#walk?.spend(steps))
  }

  countsContained(node: ObjectNode): boolean {
    return this.#schema.scopes.get(node)?.draft === '2020-12'
  }

  #separateCheck(node: ObjectNode): Check {
    let compiled: ValidateFunction | undefined
    return (data, run) => {
      run.walk.spend(STEPS)
      compiled ??= this.#compile(node, run.walk)
      const validate = compiled
      if (this.within(node, run, () => validate.call(run, data))) return undefined
      const failure = { errors: validate.errors ?? [], data, run, patterns: this.#patterns }
      return (walk) => failWith(failure, walk)
    }
  }

  #compile(node: ObjectNode, walk: Walk): ValidateFunction {
    const { schema, size } = new Translation(this.#schema, node, this, this.#patterns)
    walk.spend(COMPILE_STEPS * size)
    try {
      return this.#ajv.compile(schema)
    } catch (error) {
      if (error instanceof RangeError) cannotCheck('a list in the schema is too long')
      throw error
    }
  }
}

function isDefined(node: JsonNode | undefined): boolean {
  return node !== undefined
}

/** ajv writes names into its code as JSON. Our functions and patterns are passed as values. */
function newAjv(matches: (pattern: number, text: string) => boolean): Ajv2020 {
  const { Ajv2020, _ } = library('ajv/dist/2020.js')
  const regExp = (index: string): { test(text: string): boolean; toString(): string } => ({
    test: (text) => matches(Number(index), text),
    toString: () => index,
  })
  const ajv = new Ajv2020({
    meta: false,
    validateSchema: false,
    strict: false,
    messages: false,
    ownProperties: true,
    passContext: true,
    loopRequired: 100,
    code: { regExp: Object.assign(regExp, { code: 'regExp' }) },
  })
  // These options of its constructor would make it track what was evaluated, which `json-evaluated.ts` does.
  Object.assign(ajv.opts, { unevaluated: false, dynamicRef: false })
  const check = {
    error: { message: '', params: ({ params }) => _`{ misfit: ${params['misfit']} }` },
    code(cxt: KeywordCxt): void {
      const own = cxt.gen.scopeValue('keyword', { ref: cxt.schema })
      const misfit = cxt.gen.const('misfit', _`${own}(${cxt.data}, this)`)
      cxt.setParams({ misfit })
      cxt.fail(_`${misfit} !== undefined`)
    },
  } satisfies Omit<CodeKeywordDefinition, 'keyword'>
  ajv.addKeyword({ ...check, keyword: 'check', before: 'not' })
  ajv.addKeyword({ ...check, keyword: 'checkObject', type: 'object' })
  ajv.addKeyword({
    keyword: 'spend',
    before: 'check',
    code({ gen, data, schema }: KeywordCxt): void {
      const { steps, stepsEach }: Cost = schema
      const size = gen.scopeValue('func', { ref: stepsOfSize })
      const further = stepsEach === 0 ? 0 : _`${size}(${data}, ${stepsEach})`
      gen.code(_`this.walk.spend(${steps} + ${further})`)
    },
  })
  return ajv
}

function stepsOfSize(value: unknown, stepsEach: number): number {
  if (typeof value === 'string') return value.length
  if (typeof value !== 'object' || value === null) return 0
  return stepsEach * (Array.isArray(value) ? value.length : Object.keys(value).length)
}
