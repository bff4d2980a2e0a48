// `contains`, `unevaluatedItems` and `unevaluatedProperties`. ajv knows only how many items were evaluated, and cannot
// see into a subschema that is compiled separately.

import { asNode, entryOf, itemsOf, type JsonNode, type ObjectNode } from '../json/node.ts'
import { type Check, misfitAt, type Subschemas, type Validation } from './json-validation.ts'
import { type Fields, isFields } from './json-value.ts'

type Step = string | number

export function containsCheck(node: ObjectNode, { checkOf }: Subschemas): Check {
  const check = checkOf(asNode(node['contains']))
  const [min, max] = [Number(node['minContains'] ?? 1), Number(node['maxContains'])]
  return (value, run) => {
    if (!Array.isArray(value)) return undefined
    const { length } = value.filter((it) => check(it, run) === undefined)
    const bound = length < min ? `at least ${min}` : length > max ? `at most ${max}` : undefined
    if (bound === undefined) return undefined
    return (walk) => walk.fail(`expected ${bound} items that fit \`contains\`, not ${length}`)
  }
}

/** It runs after the node's other keywords, and takes for granted that they hold. */
export function unevaluatedCheck(node: ObjectNode, schemas: Subschemas): Check {
  return (value, run) => {
    const keyword = keywordFor(value)
    if (keyword === undefined || !(keyword in node)) return undefined
    run.verdicts ??= new Map()
    const seen = new Set<Step>()
    addEvaluated(node, value, seen, schemas, run)
    const check = schemas.checkOf(asNode(node[keyword]))
    for (const [step, it] of entriesIn(value)) {
      const misfit = seen.has(step) ? undefined : check(it, run)
      if (misfit !== undefined) return misfitAt(step, misfit)
    }
    return undefined
  }
}

function keywordFor(value: unknown): string | undefined {
  if (Array.isArray(value)) return 'unevaluatedItems'
  return isFields(value) ? 'unevaluatedProperties' : undefined
}

function entriesIn(value: unknown): [Step, unknown][] {
  return Array.isArray(value) ? [...value.entries()] : Object.entries(Object(value))
}

function addEvaluated(
  node: ObjectNode,
  value: unknown,
  seen: Set<Step>,
  schemas: Subschemas,
  run: Validation,
): void {
  const entries = entriesIn(value)
  run.walk.spend(16 + 8 * entries.length)
  for (const [step, it] of entries) if (evaluates(node, step, it, schemas, run)) seen.add(step)
  for (const inner of appliedTo(node, value, schemas, run)) {
    if (typeof inner === 'boolean') continue
    if ((keywordFor(value) ?? '') in inner) for (const [step] of entries) seen.add(step)
    else schemas.within(inner, run, () => addEvaluated(inner, value, seen, schemas, run))
  }
}

function evaluates(
  node: ObjectNode,
  step: Step,
  value: unknown,
  schemas: Subschemas,
  run: Validation,
): boolean {
  if (typeof step === 'string')
    return (
      'additionalProperties' in node ||
      entryOf(node.properties, step) !== undefined ||
      Object.keys(node.patternProperties ?? {}).some((it) => schemas.matches(it, step))
    )
  const hasRest = Array.isArray(node.items) ? 'additionalItems' in node : 'items' in node
  if (hasRest || step < itemsOf(node).first.length) return true
  if (!('contains' in node) || !schemas.countsContained(node)) return false
  return schemas.checkOf(asNode(node['contains']))(value, run) === undefined
}

/** The subschemas that hold for the same value. */
function appliedTo(
  node: ObjectNode,
  value: unknown,
  schemas: Subschemas,
  run: Validation,
): JsonNode[] {
  const fits = (it: JsonNode): boolean => schemas.checkOf(it)(value, run) === undefined
  const [condition, then, otherwise] = ['if', 'then', 'else'].map((it) => asNode(node[it]))
  const conditional = 'if' in node && (fits(condition ?? true) ? [condition, then] : [otherwise])
  const names = isFields(value) ? Object.keys(value) : []
  const dependents: Fields = { ...node.dependencies, ...node.dependentSchemas }
  run.walk.spend(Object.keys(dependents).length + (node.allOf?.length ?? 0))
  return [
    ...schemas.targetsOf(node, run),
    ...(node.allOf ?? []),
    ...[...(node.anyOf ?? []), ...(node.oneOf ?? [])].filter(fits),
    ...[...(conditional || []), ...names.map((it) => entryOf(dependents, it))].map(asNode),
  ]
}
