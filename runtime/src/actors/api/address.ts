// A ref as plain data, which can be sent to another thread.
import type { Millis } from '@actorlog/io-interfaces'
import { ActorError, type ActorOutcome } from '../../errors.ts'
import type { Settings } from './options.ts'

/** One actor: its thread, and its key there. The key is the same after restarts of both. */
export interface Target {
  readonly worker: number
  readonly key: string
}

/** Where a thread finds a definition that it was not given. */
export interface DefinitionSource {
  readonly module: string | undefined
  /** Of the definition that the caller has given, as JSON. */
  readonly signature: string | undefined
}

/** A ref as plain data. */
export interface Address {
  readonly name: string
  readonly id: string
  readonly messages: readonly string[]
  /** The messages with an `async *` handler. */
  readonly streams?: readonly string[]
  readonly capacity: number
  readonly overflow: 'block' | 'reject'
  readonly isPool: boolean
  /** A member of a pool. */
  readonly isMember?: boolean
  readonly isDurable?: boolean
  /** The `jobTimeout` of a pool and of its members. */
  readonly jobTimeoutMs?: Millis
  /** Of an actor by key: what its thread needs to start it. */
  readonly byKey?: DefinitionSource & { readonly settings: Settings }
  /** One actor, or the members of a pool. */
  readonly targets: readonly Target[]
}

/** How errors and events name an actor. */
export function labelOf({ name, id }: Pick<Address, 'name' | 'id'>): string {
  return `${name}/${id}`
}

/** The error of an ask to an actor or a pool that has stopped. */
export function stoppedError(
  actor: Pick<Address, 'name' | 'id'>,
  outcome?: ActorOutcome,
): ActorError {
  return new ActorError('ACTOR_DEAD', `${labelOf(actor)} has stopped.`, outcome && { outcome })
}

/** Identifies an address within its system. */
export function keyOf({ isPool, targets }: Address): string {
  const key = targets[0]?.key ?? ''
  return isPool ? `pool ${key}` : key
}
