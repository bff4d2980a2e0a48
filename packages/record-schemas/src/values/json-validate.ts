// Checks values against a JSON Schema with ajv, within the bounds of a `Walk`. Each target of a reference is compiled
// by itself, when the first value reaches it. `format` is an annotation, as in the later drafts.

import type { Ajv2020, CodeKeywordDefinition, KeywordCxt, ValidateFunction } from 'ajv/dist/2020.js'
import type { JsonNode, ObjectNode } from '../json/node.ts'
import type { JsonSchema } from '../json/parse.ts'
import { library } from '../libraries.ts'
import { failWith } from './json-errors.ts'
import type { PlainJson } from './json-plain.ts'
import { type Cost, cannotCheck, type Patterns, Translation } from './json-translate.ts'
import { type Check, type Misfit, STEPS, type Subschemas, Validation } from './json-validation.ts'
import { ValueLimitError, type Walk } from './walk.ts'

/** Separately compiled subschemas within each other, also those that apply to the same value. */
const APPLIED_MAX = 800
/** What compiling one subschema counts for. Each value that reaches it pays, so that no verdict depends on another. */
const COMPILE_STEPS = 1000
/** What keeping one verdict counts for. */
const VERDICT_STEPS = 64

const validators = new WeakMap<JsonSchema, Validator>()

/** Throws InvalidValueError, which names the field. */
export function validateJson(schema: JsonSchema, json: PlainJson, walk: Walk): void {
  let validator = validators.get(schema)
  if (validator === undefined) {
    validator = new Validator(schema)
    validators.set(schema, validator)
  }
  try {
    validator.check(new Validation(json, walk))?.(walk)
  } catch (error) {
    // Large functions fill the stack before APPLIED_MAX is reached.
    if (error instanceof RangeError) cannotCheck('too many subschemas apply within each other')
    throw error
  }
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
  /** The number of the value that is being checked. */
  #runs = 0

  constructor(schema: JsonSchema) {
    this.#schema = schema
    this.#root = this.checkOf(schema.root)
    this.#ajv = newAjv((index, text) => this.matches(this.#patterns[index] ?? '', text))
  }

  check(run: Validation): Misfit | undefined {
    this.#walk = run.walk
    this.#runs += 1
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
    let translation: Translation | undefined
    let compiled: ValidateFunction | undefined
    let paidRun = 0
    const check: Check = (data, run) => {
      translation ??= new Translation(this.#schema, node, this, this.#patterns)
      run.walk.spend(paidRun === this.#runs ? STEPS : COMPILE_STEPS * translation.size)
      paidRun = this.#runs
      compiled ??= this.#ajv.compile(translation.schema)
      const validate = compiled
      if (this.within(node, run, () => validate.call(run, data))) return undefined
      const failure = { errors: validate.errors ?? [], data, run, patterns: this.#patterns }
      return (walk) => failWith(failure, walk)
    }
    return (data, run) =>
      typeof data === 'object' ? this.#checkOnce(node, check, data, run) : check(data, run)
  }

  #checkOnce(node: ObjectNode, check: Check, data: unknown, run: Validation): Misfit | undefined {
    const known = run.verdicts?.get(node)?.get(data)
    if (known !== undefined && isSameList(known.anchors, this.#anchorsOf(run))) return known.misfit
    const misfit = check(data, run)
    if (run.verdicts === undefined) return misfit
    run.walk.spend(VERDICT_STEPS)
    const verdict = { misfit, anchors: this.#anchorsOf(run) }
    run.verdicts.set(node, (run.verdicts.get(node) ?? new Map()).set(data, verdict))
    return misfit
  }

  #anchorsOf({ scopes, walk }: Validation): unknown[] {
    const isDynamic = this.#schema.dynamicTargets.size > 0
    walk.spend(isDynamic ? STEPS + scopes.length : STEPS)
    return isDynamic ? [...new Set(scopes)].filter((it) => it?.dynamicAnchors.size) : []
  }
}

function isSameList(one: readonly unknown[], other: readonly unknown[]): boolean {
  return one.length === other.length && one.every((it, at) => it === other[at])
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
    logger: false,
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
  ajv.addKeyword({ ...check, keyword: 'checkLast', post: true })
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
