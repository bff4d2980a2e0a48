// A decoded value of Avro as a program would have written it in plain JSON, for filters.

import type { AvroType } from '../avro/parse.ts'
import { isDecimal } from './avro-logical.ts'
import { branchName, isWrapped } from './avro-union.ts'
import { isFields } from './json-value.ts'

/** `value` has the form `json`. In the result, a union has no wrapper, and a decimal is a number if one holds it. */
export function plainAvro(type: AvroType, value: unknown): unknown {
  if (value === null) return null
  if (type.kind === 'union') {
    const [[name, inner] = []] = isWrapped(type.branches) ? Object.entries(Object(value)) : []
    const branch = type.branches.find((it) => (name ? branchName(it) === name : it.kind !== 'null'))
    return branch ? plainAvro(branch, name ? inner : value) : value
  }
  if (type.kind === 'array' && Array.isArray(value))
    return value.map((it) => plainAvro(type.element, it))
  if (type.kind === 'map' && isFields(value))
    return Object.fromEntries(
      Object.entries(value).map(([key, it]) => [key, plainAvro(type.element, it)]),
    )
  if (type.kind === 'record' && isFields(value))
    return Object.fromEntries(
      type.fields.map((it) => [it.name, plainAvro(it.type, value[it.name])]),
    )
  if (typeof value !== 'string' || !isDecimal(type)) return value
  const digits = value.includes('.') ? value.replace(/\.?0*$/, '') : value
  return String(Number(digits)) === digits ? Number(digits) : digits
}
