// What the system spawns, and where.
import type { Address } from '../api/address.ts'
import type { Settings } from '../api/options.ts'
import type { AnyDefinition } from '../definitions/definition.ts'
import type { Outline } from '../definitions/keys.ts'

/** What is spawned, as the main thread knows it. */
export interface Blueprint {
  readonly outline: Outline
  readonly module: string | undefined
  /** Undefined for a plain module, which only the threads of its members import. */
  readonly definition: AnyDefinition | undefined
}

/** Where and how it is spawned. */
export interface Placement extends Pick<Address, 'id' | 'isPool' | 'jobTimeoutMs'> {
  readonly settings: Settings
  readonly workers: readonly number[]
}
