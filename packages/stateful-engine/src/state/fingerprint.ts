// A hash that is the same for equal values: whatever the order of their fields or of the entries of a Map or Set, and
// whether they share a part or hold copies of it. Its results are stored, so it cannot change. Pure.

import { hashOf, latin1 } from '@actorlog/io-node/byte-strings'
import { pairsOf, type RecordHeaders } from '@actorlog/io-node/record-headers'
import { partsOfTemporal } from '@actorlog/io-node/temporal-values'
import { isBareError, kindOf } from '@actorlog/io-node/value-kinds'
import { partsOfError } from '@actorlog/runtime/actors'
import { storedErrorOf } from './serialize-value.ts'

/** What is nested deeper is left out, so that the result does not depend on the size of the stack. */
const DEPTH_MAX = 500
const CYCLE = 0

/** For a value that can be stored. */
export function canonicalHash(value: unknown): number {
  return hash(value, new Map(), 0)
}

function hash(value: unknown, known: Map<object, number>, depth: number): number {
  if (typeof value !== 'object' || value === null)
    return hashOf(String(value), hashOf(typeof value))
  const before = depth === DEPTH_MAX ? CYCLE : known.get(value)
  if (before !== undefined) return before
  known.set(value, CYCLE)
  const result = hashOf(contentsOf(value, (part) => hash(part, known, depth + 1)))
  known.set(value, result)
  return result
}

type Inner = (part: unknown) => number

function contentsOf(object: object, inner: Inner): string {
  const kind = kindOf(object)
  switch (kind) {
    case 'object':
    case 'instance':
      return `Fields ${fieldsText(object, inner)}`
    case 'array':
      return `Array ${(object as unknown[]).length} ${fieldsText(object, inner)}`
    case 'date':
      return `Date ${(object as Date).getTime()}`
    case 'map': {
      const entries = [...(object as Map<unknown, unknown>)]
      return `Map ${entries.map(([key, item]) => `${inner(key)}:${inner(item)}`).sort()}`
    }
    case 'set':
      return `Set ${[...(object as Set<unknown>)].map((item) => `${inner(item)}`).sort()}`
    case 'regexp':
      return `RegExp ${(object as RegExp).flags} ${(object as RegExp).source}`
    case 'boxed':
      return `Object ${inner(object.valueOf())}`
    case 'buffer':
      return `ArrayBuffer ${latin1(new Uint8Array(object as ArrayBuffer))}`
    case 'view': {
      const { buffer, byteOffset, byteLength } = object as ArrayBufferView
      const bytes = new Uint8Array(buffer, byteOffset, byteLength)
      return `${Reflect.get(object, Symbol.toStringTag)} ${latin1(bytes)}`
    }
    case 'error':
      return errorText(storedErrorOf(object as Error), inner)
    case 'temporal':
      return `Temporal ${partsOfTemporal(object)}`
    case 'headers':
      return `Headers ${inner(pairsOf(object as RecordHeaders))}`
  }
}

function fieldsText(object: object, inner: Inner): string {
  return Object.keys(object)
    .sort()
    .map((key) => `${hashOf(key)}:${inner(Reflect.get(object, key))}`)
    .join()
}

/** Without its stack, which tells where the call was made. */
function errorText(error: Error, inner: Inner): string {
  if (isBareError(error)) return `Error ${inner(error.message)} ${inner(error.cause)}`
  const [head, fields] = partsOfError(error)
  const others = Object.fromEntries(fields.filter(([key]) => key !== 'stack'))
  return `Error with fields ${inner(head)} ${fieldsText(others, inner)}`
}
