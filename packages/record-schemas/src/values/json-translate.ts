// Writes a subschema of any draft as a schema for ajv. It gets no `$ref`, pattern or annotation of the original. Our
// own keywords are functions under `check` and `checkLast`, which run before and after those of ajv.

import { asNode, itemsOf, type JsonNode, type ObjectNode } from '../json/node.ts'
import type { JsonSchema } from '../json/parse.ts'
import { comparingChecks } from './json-comparing.ts'
import { failWithBranches } from './json-errors.ts'
import { containsCheck, unevaluatedCheck } from './json-evaluated.ts'
import { checkEmptyName, dependentChecks, itemsCheck, propertiesCheck } from './json-members.ts'
import { type Check, STEPS, type Subschemas } from './json-validation.ts'
import type { Fields } from './json-value.ts'
import { ValueLimitError } from './walk.ts'

/** ajv nests the code of each subschema within that of the one before, and its compiler recurses as deep. */
const WIDTH_MAX = 100
/** ajv repeats a name in the code of each subschema below it. */
const NAME_LENGTH_MAX = 100
const COUNTS = ['Length', 'Items', 'Properties'].flatMap((it) => [`min${it}`, `max${it}`])
/** The work of these grows with the value. */
const LOOPS = [...COUNTS, 'items', 'additionalProperties', 'propertyNames']
/** To look up a name in an object, and to test the type of its value. */
const NAME_STEPS = 2

type AjvSchema = boolean | Fields

/** ajv gets the index of each source. */
export type Patterns = string[]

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
    const [checks, lastChecks] = [this.#checksOf(node), this.#lastChecksOf(node)]
    const schema: Fields = {
      ...(node.type !== undefined && { type: [...new Set([node.type].flat())] }),
      ...(checks.length > 0 && { check: allOf(checks) }),
      ...(lastChecks.length > 0 && { checkLast: allOf(lastChecks) }),
      ...Object.fromEntries(COUNTS.filter((it) => it in node).map((it) => [it, node[it]])),
      ...(node.pattern !== undefined && { pattern: this.#pattern(node.pattern) }),
      ...this.#combined(node),
      ...(node.required && { required: node.required }),
      ...(node.propertyNames !== undefined && { propertyNames: this.#inner(node.propertyNames) }),
      ...(suitsItems(node) && this.#items(node)),
      ...(suitsProperties(node) && this.#properties(node)),
    }
    const spend = costOf(schema)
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
    ].filter((it) => it !== false)
  }

  #lastChecksOf(node: ObjectNode): Check[] {
    const schemas = this.#subschemas
    return [
      !suitsItems(node) && itemsCheck(node, schemas),
      node.required?.includes('') === true && checkEmptyName,
      !suitsProperties(node) && propertiesCheck(node, schemas),
      ...dependentChecks(node, schemas),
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

  #properties({ properties = {}, additionalProperties }: ObjectNode): Fields {
    const named = Object.entries(properties).map(([name, it]) => [name, this.#inner(it)])
    return {
      ...(named.length > 0 && { properties: Object.fromEntries(named) }),
      ...(additionalProperties !== undefined && {
        additionalProperties: this.#inner(additionalProperties),
      }),
    }
  }

  #pattern(source: string): string {
    return String(this.#patterns.push(source) - 1)
  }
}

export function cannotCheck(reason: string): never {
  throw new ValueLimitError(`cannot be checked: ${reason}`)
}

function suitsItems(node: ObjectNode): boolean {
  return itemsOf(node).first.length <= WIDTH_MAX
}

/** ajv skips the name `__proto__`, and throws for half a surrogate pair. */
function suitsProperties({ properties = {}, patternProperties }: ObjectNode): boolean {
  const names = Object.keys(properties)
  if (patternProperties !== undefined || names.length > WIDTH_MAX) return false
  return names.every(
    (it) => it !== '__proto__' && it.length <= NAME_LENGTH_MAX && it.isWellFormed(),
  )
}

/** ajv takes no empty list either. */
function isNarrow(branches: readonly JsonNode[]): boolean {
  return branches.length > 0 && branches.length <= WIDTH_MAX
}

/** Undefined for a subschema whose little work its parent has paid for. */
function costOf(schema: Fields): Cost | undefined {
  const entriesOf = (...lists: readonly string[]): number =>
    lists.reduce((sum, it) => sum + Object.keys(Object(schema[it])).length, 0)
  const subschemas = entriesOf('allOf', 'anyOf', 'oneOf', 'prefixItems')
  const names = entriesOf('required', 'properties')
  const hasLoop = LOOPS.some((it) => it in schema)
  const hasCall = ['not', 'if', 'check', 'checkLast'].some((it) => it in schema)
  if (subschemas + names === 0 && !hasLoop && !hasCall) return undefined
  return { steps: STEPS * (1 + subschemas) + NAME_STEPS * names, stepsEach: hasLoop ? STEPS : 0 }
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
    const misfits = checks.map((check) => check(value, run)).filter((it) => it !== undefined)
    const fitting = checks.length - misfits.length
    if (fitting === 1 || (fitting > 1 && keyword === 'anyOf')) return undefined
    if (fitting > 1) return (walk) => walk.fail('fits more than one branch of oneOf')
    return (walk) => failWithBranches(keyword, misfits, walk)
  }
}
