// Carries a thrown value to another thread. Structured clone alone would drop an error's name and its own fields,
// such as `code`, and would refuse the whole error for one field that holds a function.
import {
  fieldOf,
  inspected,
  isError,
  itemsOf,
  messageOf,
  nameOf,
  stackOf,
  thrownFieldsOf,
} from '@actorlog/io-node/errors'
import type { ActorErrorCode } from '../../errors.ts'
import { REFUSAL_MARK } from '../api/refusal-error.ts'
import { classNamed, copiedOrDescribed, defineFields, newError } from './error-parts.ts'
import { packReusable, unpack } from './packed.ts'
import { fromStored, toStored } from './serialized.ts'
import type { RefTable } from './thread-ref.ts'

/** A thrown value as plain data. */
export type Thrown =
  | { readonly value: unknown }
  | { readonly errors: readonly Thrown[] }
  | {
      readonly name: string
      readonly message: string
      readonly stack: string | undefined
      readonly fields: readonly (readonly [key: string, value: Thrown, enumerable: boolean])[]
    }

const DEPTH_MAX = 8
/** Errors that refer to each other are reached by many ways. */
const ERRORS_MAX = 20_000

/** Never throws: what cannot be cloned is replaced by its description. Without `refs`, the result can be stored. */
export function packThrown(thrown: unknown, refs?: RefTable): Thrown {
  let errorsLeft = ERRORS_MAX
  const packed = (value: unknown, outer: readonly unknown[]): Thrown => {
    if (outer.length === DEPTH_MAX || outer.includes(value)) return { value: messageOf(value) }
    const inner = (part: unknown): Thrown => packed(part, [...outer, value])
    const items = itemsOf(value)
    if (items?.some(isError)) return { errors: items.map(inner) }
    if (!isError(value)) return { value: carriedOrDescribed(value, refs, outer.length > 0) }
    if (--errorsLeft < 0) return { value: messageOf(value) }
    const fields = thrownFieldsOf(value).map(
      ([key, it, enumerable]) => [key, inner(it), enumerable] as const,
    )
    return { name: nameOf(value), message: messageOf(value), stack: stackOf(value), fields }
  }
  return packed(thrown, [])
}

function carriedOrDescribed(value: unknown, refs: RefTable | undefined, isField: boolean): unknown {
  if (isField) return copiedOrDescribed(value, (part) => carried(part, refs))
  try {
    return carried(value, refs)
  } catch {
    return inspected(value)
  }
}

function carried(value: unknown, refs: RefTable | undefined): unknown {
  return refs === undefined ? toStored(value) : unpack(packReusable(value, refs, 'error'), refs)
}

/**
 * A refusal and an error of a built-in class keep their class; any other becomes an Error with the same name and
 * fields.
 */
export function unpackThrown(thrown: Thrown, refs?: RefTable): unknown {
  if ('value' in thrown) return unpackOrError(thrown.value, refs)
  if ('errors' in thrown) return thrown.errors.map((each) => unpackThrown(each, refs))
  const { name, message, stack, fields } = thrown
  const isRefused = fields.some(([key]) => key === REFUSAL_MARK)
  const error = newError([classNamed(name, isRefused), name, message])
  if (error.name !== name) defineFields(error, [['name', name, false]])
  return defineFields(error, [
    ['stack', stack, false],
    ...fields.map(([key, it, enumerable]) => [key, unpackThrown(it, refs), enumerable] as const),
  ])
}

/** The `code` of an error, if it has one. */
export function codeOf(error: unknown): ActorErrorCode | (string & {}) | undefined {
  const code = isError(error) ? fieldOf(error, 'code') : undefined
  return typeof code === 'string' ? code : undefined
}

/** A value that a worker could write may be too deep for the smaller stack of the main thread. */
function unpackOrError(value: unknown, refs: RefTable | undefined): unknown {
  try {
    return refs === undefined ? fromStored(value) : value
  } catch (error) {
    return error
  }
}
