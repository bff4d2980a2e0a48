// Finds the large integers of a value for which a Standard Schema expects a number. Such a schema can only be asked
// whether it takes a value, and its issues do not always name the field: that of a union names the union.

import { isRoundedInteger } from '@actorlog/bytes'
import { errorCodes } from '@actorlog/protocol'
import { ActorlogError } from './errors.ts'
import { type BigintPlace, bigintsIn } from './large-integers.ts'
import type { SchemaIssue, SchemaResult, StandardSchemaV1 } from './standard-schema.ts'

/** A schema may report only its first issue. */
const ROUNDS_MAX = 16
/** Up to this many integers or fields, every combination is tried. */
const COMBINED_MAX = 6
const FIELDS_MAX = 256

/** Integers that get the same type. */
type Field = readonly BigintPlace[]

/**
 * The schema's output, after the bigints that it refuses have become numbers; undefined if that does not help. Those
 * that it accepts keep their digits. `value` is changed. Throws if a number would have other digits.
 */
export function withExpectedNumbers(
  schema: StandardSchemaV1,
  value: unknown,
): { value: unknown } | undefined {
  const root = { value }
  const all = bigintsIn(root)
  const check = (numbers: readonly BigintPlace[]): SchemaResult<unknown> => {
    for (const place of all) place.set(place.value)
    for (const place of numbers) place.set(Number(place.value))
    return validated(schema, root.value)
  }
  const named = new Set<BigintPlace>()
  let outcome = check([])
  for (let round = 0; round < ROUNDS_MAX && outcome.issues !== undefined; round++) {
    const paths = new Set(outcome.issues.map(pathOf))
    const more = all.filter((it) => paths.has(it.path) && !named.has(it))
    if (more.length === 0) break
    for (const place of more) named.add(place)
    outcome = check([...named])
  }
  const numbers = [...named]
  if (outcome.issues !== undefined) {
    const passes = (fields: readonly Field[]) =>
      check([...named, ...fields.flat()]).issues === undefined
    const needed = fewestPassing(fieldsOf(all.filter((it) => !named.has(it))), passes)
    if (needed === undefined) return undefined
    for (const place of needed.flat()) numbers.push(place)
    outcome = check(numbers)
  }
  if (outcome.issues !== undefined) return undefined
  const rounded = numbers.find((it) => isRoundedInteger(`${it.value}`))
  if (rounded !== undefined) throw roundingError(rounded.path)
  return outcome
}

export function pathOf(issue: SchemaIssue): string {
  return (issue.path ?? [])
    .map((step) => String(typeof step === 'object' ? step.key : step))
    .join('.')
}

/** Each by itself if they are few, and otherwise together with those of the same name in the items of a list. */
function fieldsOf(places: readonly BigintPlace[]): Field[] {
  if (places.length <= COMBINED_MAX) return places.map((it) => [it])
  const fields = new Map<string, BigintPlace[]>()
  for (const place of places) {
    const name = place.path.replace(/(?<=^|\.)\d+(?=\.|$)/g, '')
    const field = fields.get(name) ?? []
    field.push(place)
    fields.set(name, field)
  }
  return [...fields.values()]
}

/** Fields that pass as numbers, and of which none can be left out. */
function fewestPassing(
  fields: readonly Field[],
  passes: (fields: readonly Field[]) => boolean,
): readonly Field[] | undefined {
  if (fields.length <= COMBINED_MAX) {
    // Each combination comes after all its parts.
    const combinations: Field[][] = [[]]
    for (const field of fields) combinations.push(...combinations.map((it) => [...it, field]))
    return combinations.slice(1).find(passes)
  }
  if (fields.length > FIELDS_MAX || !passes(fields)) return undefined
  return fields.reduce((needed, field) => {
    const others = needed.filter((it) => it !== field)
    return passes(others) ? others : needed
  }, fields)
}

/** A check of the user's own may throw at a bigint, as arithmetic does. */
function validated(schema: StandardSchemaV1, value: unknown): SchemaResult<unknown> {
  try {
    const outcome = schema['~standard'].validate(value)
    return outcome instanceof Promise ? { issues: [] } : outcome
  } catch {
    return { issues: [] }
  }
}

function roundingError(field: string): ActorlogError {
  return new ActorlogError(
    'INVALID_RECORD',
    `an integer beyond 2^53${field && ` in '${field.slice(0, 100)}'`} would be rounded, because the schema expects a number. To keep its digits, accept a bigint there. If rounding does no harm, write codec.json(schema, { largeIntegers: 'number' }).`,
    { errno: errorCodes.INVALID_RECORD },
  )
}
