// Writes a subschema of any draft as a schema for ajv. It gets no `$ref`, pattern or annotation of the original, and
// our own keywords are functions under `check`.

import { asNode, itemsOf, type JsonNode, type ObjectNode } from '../json/node.ts'
import type { JsonSchema } from '../json/parse.ts'
import { comparingChecks } from './json-comparing.ts'
import { containsCheck, type Subschemas, unevaluatedCheck } from './json-evaluated.ts'
import type { Check } from './json-validation.ts'
import type { Fields } from './json-value.ts'
import { ValueLimitError } from './walk.ts'

/** ajv nests the code of each subschema within that of the one before, and its compiler recurses as deep. */
const WIDTH_MAX = 100
const COUNTS = ['Length', 'Items', 'Properties'].flatMap((it) => [`min${it}`, `max${it}`])
/** The work of these grows with the value. */
const LOOPS = [...COUNTS, 'items', 'additionalProperties', 'patternProperties', 'propertyNames']
/** The steps that one subschema costs. */
export const STEPS = 16

type AjvSchema = boolean | Fields

/** ajv gets the index of each source. Undefined stands for the name `__proto__`, which ajv skips in `properties`. */
export type Patterns = (string | undefined)[]

/** The value of our keyword `spend`. */
export interface Cost {
  readonly steps: number
  /** For each property or item. A character costs one. */
  readonly stepsEach: number
}

/** One subschema, with as many of its own as suit one function. */
export class Translation {
  readonly schema: AjvSchema
  size = 0
  readonly #patterns: Patterns
  readonly #whole: JsonSchema
  readonly #subschemas: Subschemas
  readonly #root: ObjectNode

  constructor(whole: JsonSchema, root: ObjectNode, subschemas: Subschemas, patterns: Patterns) {
    this.#patterns = patterns
    this.#whole = whole
    this.#subschemas = subschemas
    this.#root = root
    this.schema = this.#translated(root)
  }

  #inner(node: JsonNode): AjvSchema {
    if (typeof node === 'boolean') return node
    const { scopes } = this.#whole
    const isSeparate = this.size >= WIDTH_MAX || scopes.get(node) !== scopes.get(this.#root)
    return isSeparate ? { check: this.#subschemas.checkOf(node) } : this.#translated(node)
  }

  #translated(node: ObjectNode): Fields {
    this.size++
    if (node.type?.length === 0) return { not: {} }
    const checks = this.#checksOf(node)
    const schema: Fields = {
      ...(node.type !== undefined && { type: [...new Set([node.type].flat())] }),
      ...(checks.length > 0 && { check: allOf(checks) }),
      ...Object.fromEntries(COUNTS.filter((it) => it in node).map((it) => [it, node[it]])),
      ...(node.pattern !== undefined && { pattern: this.#pattern(node.pattern) }),
      ...this.#combined(node),
      ...this.#items(node),
      ...this.#properties(node),
    }
    const spend = costOf(node, schema)
    return spend === undefined ? schema : { ...schema, spend }
  }

  #checksOf(node: ObjectNode): Check[] {
    const schemas = this.#subschemas
    const { $unchecked, allOf: all = [], anyOf, oneOf } = node
    if ($unchecked !== undefined) return [() => cannotCheck($unchecked)]
    const checksOf = (nodes: readonly JsonNode[]): Check[] => nodes.map(schemas.checkOf)
    return [
      ...comparingChecks(node),
      this.#referenceCheck(node),
      all.length > WIDTH_MAX && allOf(checksOf(all)),
      anyOf !== undefined && !isNarrow(anyOf) && branchCheck('anyOf', checksOf(anyOf)),
      oneOf !== undefined && !isNarrow(oneOf) && branchCheck('oneOf', checksOf(oneOf)),
      'contains' in node && containsCheck(node, schemas),
      ('unevaluatedItems' in node || 'unevaluatedProperties' in node) &&
        unevaluatedCheck(node, schemas),
    ].filter((it) => it !== false)
  }

  /** The target of a dynamic reference depends on the way by which a value has come. */
  #referenceCheck(node: ObjectNode): Check | false {
    const schemas = this.#subschemas
    if (this.#whole.dynamicTargets.has(node))
      return (value, run) => allOf(schemas.targetsOf(node, run).map(schemas.checkOf))(value, run)
    const target = this.#whole.targets.get(node)
    return target !== undefined && schemas.checkOf(target)
  }

  #combined(node: ObjectNode): Fields {
    const schema: Fields = {}
    for (const keyword of ['allOf', 'anyOf', 'oneOf'] as const) {
      const branches = node[keyword]
      if (branches && isNarrow(branches)) schema[keyword] = branches.map((it) => this.#inner(it))
    }
    for (const keyword of ['not', 'if', 'then', 'else'])
      if (keyword in node) schema[keyword] = this.#inner(asNode(node[keyword]))
    return schema
  }

  #items(node: ObjectNode): Fields {
    const { first, rest } = itemsOf(node)
    return {
      ...(first.length > 0 && { prefixItems: first.map((it) => this.#inner(it)) }),
      ...(rest !== true && { items: this.#inner(rest) }),
    }
  }

  #properties(node: ObjectNode): Fields {
    const { required, additionalProperties, propertyNames } = node
    const named = Object.entries(node.properties ?? {})
    const patterns = Object.entries(node.patternProperties ?? {})
    const matched = [
      ...patterns.map(([source, it]) => [this.#pattern(source), it] as const),
      ...named.filter(isProto).map(([, it]) => [this.#pattern(undefined), it] as const),
    ]
    const own = named.filter((it) => !isProto(it))
    const properties = own.map(([name, it], at) => [name, at < WIDTH_MAX ? this.#inner(it) : true])
    const further = [
      ...this.#furtherProperties(own.slice(WIDTH_MAX)),
      ...dependentChecks(node, this.#subschemas),
      ...(required?.includes('') ? [checkEmptyName] : []),
    ]
    return {
      ...(required && { required }),
      ...(own.length > 0 && { properties: Object.fromEntries(properties) }),
      ...(matched.length > 0 && {
        patternProperties: Object.fromEntries(matched.map(([at, it]) => [at, this.#inner(it)])),
      }),
      ...(additionalProperties !== undefined && {
        additionalProperties: this.#inner(additionalProperties),
      }),
      ...(propertyNames !== undefined && { propertyNames: this.#inner(propertyNames) }),
      ...(further.length > 0 && { checkObject: allOf(further) }),
    }
  }

  #furtherProperties(named: readonly (readonly [string, JsonNode])[]): Check[] {
    return Array.from({ length: Math.ceil(named.length / WIDTH_MAX) }, (_, at) => {
      const part = named.slice(at * WIDTH_MAX, (at + 1) * WIDTH_MAX)
      return this.#subschemas.checkOf({ properties: Object.fromEntries(part) })
    })
  }

  #pattern(source: string | undefined): string {
    return String(this.#patterns.push(source) - 1)
  }
}

export function cannotCheck(reason: string): never {
  throw new ValueLimitError(`cannot be checked: ${reason}`)
}

function isProto([name]: readonly [string, unknown]): boolean {
  return name === '__proto__'
}

/** ajv takes no empty list either. */
function isNarrow(branches: readonly JsonNode[]): boolean {
  return branches.length > 0 && branches.length <= WIDTH_MAX
}

/** Undefined for a subschema whose little work its parent has paid for. */
function costOf(node: ObjectNode, schema: Fields): Cost | undefined {
  const lists = ['allOf', 'anyOf', 'oneOf', 'prefixItems', 'required', 'properties']
  const entries = lists.reduce((sum, it) => sum + Object.keys(Object(schema[it])).length, 0)
  const hasLoop = LOOPS.some((it) => it in schema)
  if (entries === 0 && !hasLoop && !('not' in node || 'if' in node)) return undefined
  const patterns = Object.keys(node.patternProperties ?? {}).length
  return { steps: STEPS * (1 + entries), stepsEach: hasLoop ? STEPS * (1 + patterns) : 0 }
}

function allOf(checks: readonly Check[]): Check {
  const [only] = checks
  if (only !== undefined && checks.length === 1) return only
  return (value, run) => {
    run.walk.spend(checks.length)
    for (const check of checks) {
      const misfit = check(value, run)
      if (misfit !== undefined) return misfit
    }
    return undefined
  }
}

function branchCheck(keyword: 'anyOf' | 'oneOf', checks: readonly Check[]): Check {
  return (value, run) => {
    run.walk.spend(checks.length)
    const { length } = checks.filter((check) => check(value, run) === undefined)
    if (length === 1 || (length > 1 && keyword === 'anyOf')) return undefined
    return (walk) => walk.fail(`fits ${length === 0 ? 'no' : 'more than one'} branch of ${keyword}`)
  }
}

/** ajv would skip the name `__proto__` here too. */
function dependentChecks(node: ObjectNode, { checkOf }: Subschemas): Check[] {
  const all = [node.dependencies, node.dependentRequired, node.dependentSchemas]
  return all
    .flatMap((it) => Object.entries<unknown>(it ?? {}))
    .map(([name, needed]): Check => {
      const check = checkOf(Array.isArray(needed) ? { required: needed } : asNode(needed))
      return (value, run) => (Object.hasOwn(Object(value), name) ? check(value, run) : undefined)
    })
}

/** ajv's `required` takes the empty name for no missing one. */
const checkEmptyName: Check = (value) => {
  if (Object.hasOwn(Object(value), '')) return undefined
  return (walk) => walk.fail('the property with the empty name is required, and missing')
}
