// Brings a stored state to the shape that today's code expects. Pure.
//
// A record with a state or an event has the header `version`, unless that is 1. One with a state also has `fields`:
// the names in the initial state at the time, as JSON. They tell a field that is new from one that was deleted.
import type { RecordHeaders } from '@actorlog/client'
import { checkInteger, checkNoGenerator, invalid } from '@actorlog/runtime/actors'
import { type Constants, ownState } from './constants.ts'
import { checkStorable } from './storable.ts'

/** The options for a state that changes its shape. */
export interface VersionOptions<State> {
  /** The version of the state's shape. Default 1. Code with a lower version refuses what this one has stored. */
  readonly version?: number
  /** Takes a state that was stored with a lower `version`, and returns it in today's shape, or changes it in place. */
  // biome-ignore lint/suspicious/noExplicitAny: the type of an earlier shape is no longer in the program.
  readonly migrate?: (state: any, fromVersion: number) => NoInfer<State> | undefined
  /**
   * Allows `state` to return a constant that is not deeply frozen; by default such a definition is refused. With
   * 'copy', each state gets its own copy. With 'share', states share the constant until they are read back from their
   * topic. An entity's state is read back for each call, so an entity gets a copy with both.
   */
  readonly constants?: 'copy' | 'share'
}

/** Validated `VersionOptions`. */
export interface Versioning {
  readonly version: number
  readonly migrate: ((state: unknown, fromVersion: number) => unknown) | undefined
  readonly constants?: Constants
}

/** The shape that a state was stored in. Release 0.1.0 stored no fields. */
export interface Shape {
  readonly version: number
  readonly fields: readonly string[] | undefined
}

/** What today's code expects of a state. */
export interface CurrentShape extends Versioning {
  /** Names the actor or processor in errors. */
  readonly owner: string
  readonly fields: readonly string[]
  readonly initial: () => object
}

/** `owner` begins a sentence. */
export function versioningOf(options: VersionOptions<unknown>, owner: string): Versioning {
  const { version = 1, migrate, constants } = options
  checkInteger(version, 'version', 1)
  if (migrate !== undefined && typeof migrate !== 'function')
    throw invalid(`${owner} has a 'migrate' that is not a function.`)
  checkNoGenerator(migrate, `${owner} has a 'migrate' that`)
  if (migrate !== undefined && version === 1)
    throw invalid(`${owner} has 'migrate', which never runs without a 'version' above 1.`)
  if (constants !== undefined && constants !== 'copy' && constants !== 'share')
    throw invalid(`'constants' takes 'copy' or 'share', not '${String(constants)}'.`)
  return { version, migrate, constants }
}

export function shapeHeaders({ version, fields }: Shape): Record<string, string> {
  return {
    ...(version === 1 ? {} : { version: `${version}` }),
    ...(fields === undefined ? {} : { fields: JSON.stringify(fields) }),
  }
}

export function shapeIn(headers: Pick<RecordHeaders, 'get'>): Shape {
  const fields = headers.get('fields')
  return {
    version: Number(headers.get('version') ?? 1),
    fields: typeof fields === 'string' ? JSON.parse(fields) : undefined,
  }
}

/** The shape of an entry of a changelog. */
export function storedShape(headers: Readonly<Record<string, string>> | undefined): Shape {
  return shapeIn({ get: (name) => headers?.[name] })
}

/** Throws if later code has stored something. */
export function checkVersion(stored: number, { version }: Versioning, owner: string): void {
  if (stored <= version) return
  throw invalid(
    `The state of ${owner} was stored with version ${stored}, and this code has version ${version}. Run the newer code.`,
  )
}

/** Throws unless this code can use a state of that version. */
export function checkUpgradable(stored: number, versioning: Versioning, owner: string): void {
  const { version, migrate } = versioning
  checkVersion(stored, versioning, owner)
  if (stored === version || migrate !== undefined) return
  throw invalid(
    `The state of ${owner} was stored with version ${stored}. For version ${version} it needs 'migrate'.`,
  )
}

/**
 * A stored state, migrated if its version is lower; at the same version, with the fields that `state()` has gained.
 * Both may bring constants, so the result is then a copy.
 */
export function upgraded(state: unknown, stored: Shape, current: CurrentShape): unknown {
  const { version, migrate, owner, fields, initial, constants } = current
  checkUpgradable(stored.version, current, owner)
  if (stored.version === version) {
    const added = fields.filter((field) => stored.fields?.includes(field) === false)
    if (added.length === 0 || typeof state !== 'object' || state === null) return state
    const values = initial()
    for (const field of added)
      if (!Object.hasOwn(state, field)) Reflect.set(state, field, Reflect.get(values, field))
    return ownState(state, constants)
  }
  const result = migrate?.(state, stored.version) ?? state
  const migrated = isAssignedField(result, state, fields) ? state : result
  if (typeof migrated !== 'object' || migrated === null || 'then' in migrated)
    throw invalid(`'migrate' of ${owner} must return the state, and cannot be async.`)
  checkStorable(migrated, owner)
  return ownState(migrated, constants)
}

/** Whether `migrate` has returned a field by accident, as `(state) => (state.tags = [])` does. */
function isAssignedField(result: unknown, state: unknown, fields: readonly string[]): boolean {
  const has = (value: unknown, field: string): boolean => Object.hasOwn(Object(value), field)
  return (
    fields.some((field) => Object(state)[field] === result) &&
    fields.every((field) => has(state, field)) &&
    !fields.every((field) => has(result, field))
  )
}
