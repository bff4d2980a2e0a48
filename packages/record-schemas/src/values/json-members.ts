// The properties and items of a value, for the schemas that do not suit ajv. These checks go through the value, so a
// subschema that it does not reach is never compiled.

import { asNode, entryOf, itemsOf, type JsonNode, type ObjectNode } from '../json/node.ts'
import { type Check, misfitAt, STEPS, type Subschemas } from './json-validation.ts'
import { isFields } from './json-value.ts'

/** `properties`, `patternProperties` and `additionalProperties`. */
export function propertiesCheck(node: ObjectNode, schemas: Subschemas): Check {
  const patterns = Object.entries(node.patternProperties ?? {})
  const nodesFor = (name: string): JsonNode[] => {
    const named = entryOf(node.properties, name)
    const nodes = named === undefined ? [] : [named]
    for (const [source, it] of patterns) if (schemas.matches(source, name)) nodes.push(it)
    return nodes.length > 0 ? nodes : [node.additionalProperties ?? true]
  }
  return (value, run) => {
    if (!isFields(value)) return undefined
    const names = Object.keys(value)
    run.walk.spend(STEPS * (1 + patterns.length) * names.length)
    for (const name of names) {
      for (const it of nodesFor(name)) {
        const misfit = schemas.checkOf(it)(value[name], run)
        if (misfit !== undefined) return misfitAt(name, misfit)
      }
    }
    return undefined
  }
}

/** A tuple, and the items after it. */
export function itemsCheck(node: ObjectNode, { checkOf }: Subschemas): Check {
  const { first, rest } = itemsOf(node)
  return (value, run) => {
    if (!Array.isArray(value)) return undefined
    run.walk.spend(value.length)
    for (const [at, item] of value.entries()) {
      const misfit = checkOf(first[at] ?? rest)(item, run)
      if (misfit !== undefined) return misfitAt(at, misfit)
    }
    return undefined
  }
}

/** ajv would skip the name `__proto__`. */
export function dependentChecks(node: ObjectNode, { checkOf }: Subschemas): Check[] {
  const all = [node.dependencies, node.dependentRequired, node.dependentSchemas]
  return all
    .flatMap((it) => Object.entries<unknown>(it ?? {}))
    .map(([name, needed]): Check => {
      const check = checkOf(Array.isArray(needed) ? { required: needed } : asNode(needed))
      return (value, run) =>
        isFields(value) && Object.hasOwn(value, name) ? check(value, run) : undefined
    })
}

/** ajv's `required` takes the empty name for no missing one. */
export const checkEmptyName: Check = (value) => {
  if (!isFields(value) || Object.hasOwn(value, '')) return undefined
  return (walk) => walk.fail('the property with the empty name is required, and missing')
}
