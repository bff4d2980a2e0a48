// Makes new states from the user's `state`.
import { invalid, StateGuard } from '@actorlog/runtime/actors'
import { checkUnshared } from './constants.ts'
import { checkStorable } from './storable.ts'
import type { CurrentShape, Versioning } from './versions.ts'

/** A shape with the guard of its states. */
export interface GuardedShape extends CurrentShape {
  readonly first: object
  readonly guard: StateGuard
}

/** A message costs an entity far more than a record costs a processor, so its guard may read more. */
const GUARDS = {
  entity: { states: 'decoded', valuesPerCall: 2 },
  processor: { states: 'kept', valuesPerCall: 1 / 64 },
} as const

/** Throws unless `create` gives states that can be stored, and keeps the rule for constants. */
export function checkState(create: () => unknown, versioning: Versioning, owner: string): void {
  const first = createdBy(create, owner)
  checkStorable(first, owner)
  if (versioning.constants === undefined) checkUnshared(first, create(), owner)
}

/** Calls `create` once, and throws unless that gives a state that can be stored. */
export function currentShape(
  create: () => unknown,
  versioning: Versioning,
  owner: string,
  kind: 'entity' | 'processor',
): GuardedShape {
  const initial = (): object => createdBy(create, owner)
  const first = initial()
  checkStorable(first, owner)
  const { constants } = versioning
  const guard = StateGuard.of(versioning, { owner, constants, ...GUARDS[kind] })
  return { ...versioning, owner, fields: Object.keys(first), initial, first, guard }
}

function createdBy(create: () => unknown, owner: string): object {
  const state = create()
  if (typeof state === 'object' && state !== null && !('then' in state)) return state
  throw invalid(
    `'state' of ${owner} must return an object, such as { count: 0 }, and cannot be async.`,
  )
}
