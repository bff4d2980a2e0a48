// The rule for constants in a stored state: `state` returns new objects, or deeply frozen ones. Two of its results
// show whether it does. To copy a shared object in silence would be no cure, since a program may compare it with ===.
// Pure.
import { areEqualValues } from '@actorlog/io-node/inspect-values'
import { isImmutable } from '@actorlog/io-node/value-kinds'
import {
  dataTypeOf,
  invalid,
  isDeeplyFrozen,
  isFlat,
  isFrozen,
  unsharedState,
} from '@actorlog/runtime/actors'
import { canonicalHash } from './fingerprint.ts'
import { isPlainObject, type Part, partsOf } from './storable.ts'

/** The option `constants`. */
export type Constants = 'copy' | 'share' | undefined

/**
 * The state for a result of `state` or `migrate`. It is a copy by default too, since `migrate` is not checked, and a
 * later call of `state` may return what the checked ones did not.
 */
export function ownState(created: object, constants: Constants): object {
  if (constants === 'share') return created
  return isFlat(created) ? { ...created } : unsharedState(created)
}

/** Throws, naming the field, if two results of `state` share an object that can change. */
export function checkUnshared(first: object, second: unknown, owner: string): void {
  const others = new Set<object>()
  const views: ArrayBufferView[] = []
  for (const { object } of partsOf(second, isConstant)) {
    others.add(object)
    if (ArrayBuffer.isView(object)) views.push(object)
  }
  for (const part of partsOf(first, isConstant)) {
    const { object } = part
    const isShared =
      others.has(object) ||
      (ArrayBuffer.isView(object) && views.some((view) => overlap(view, object)))
    // Within an object that is frozen only at its top, the error names the part that is not.
    if (isShared && !isFrozen(object)) throw sharedError(part, owner)
  }
}

/** Throws, naming the field, if two results of `state` differ. */
export function checkEqual(first: object, second: unknown, owner: string): void {
  if (areEqual(first, second)) return
  throw invalid(
    `'state' of ${owner} gives another ${differenceOf(first, second)} each time, so a replay of its events would begin from another state. Use no time, random number or counter in 'state'. Persist such a value in an event, as in the hook 'start'.`,
  )
}

function isConstant(object: object): boolean {
  return isDeeplyFrozen(object) || isImmutable(object)
}

function sharedError({ object, path }: Part, owner: string): Error {
  const type = dataTypeOf(object)
  const forMarker =
    type === 'object' || type === 'array'
      ? 'If it never changes, freeze it at every level instead: then === finds it, until the state is read back.'
      : 'Freezing does not protect such an object. If you compare it with ===, use null in its place.'
  return invalid(
    `'state' of ${owner} returns the same object as ${path('state')} each time, so all states would share it. Build a new one, as with structuredClone(EMPTY), or add "constants: 'copy'". ${forMarker}`,
  )
}

/** Small Buffers share one ArrayBuffer without sharing a byte. */
function overlap(one: ArrayBufferView, other: ArrayBufferView): boolean {
  return (
    one.buffer === other.buffer &&
    one.byteOffset < other.byteOffset + other.byteLength &&
    other.byteOffset < one.byteOffset + one.byteLength
  )
}

/** Some versions of Node.js take two invalid dates for different. */
function areEqual(one: unknown, other: unknown): boolean {
  return areEqualValues(one, other) || canonicalHash(one) === canonicalHash(other)
}

/** The path of the innermost field of plain objects that differs. */
function differenceOf(first: unknown, second: unknown): string {
  const seen = new Set<unknown>()
  let path = 'state'
  for (let [one, other] = [first, second]; isPlainObject(one) && isPlainObject(other);) {
    seen.add(one)
    const [left, right] = [one, other]
    const key = Object.keys({ ...left, ...right }).find(
      (each) => !seen.has(left[each]) && !areEqual(left[each], right[each]),
    )
    if (key === undefined) break
    path += `.${key}`
    one = left[key]
    other = right[key]
  }
  return path
}
