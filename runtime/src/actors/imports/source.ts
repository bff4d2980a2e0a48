// What the threads of a system say to each other about the import of a definition.
import { nameOfModule } from '../definitions/plain-module.ts'
import type { WantedDefinition } from '../life/host.ts'
import type { Thrown } from '../values/thrown.ts'

/** Where a thread finds a definition. */
export interface Source {
  readonly module: string
  readonly name: string
  /** The module exports plain functions, and no definition. */
  readonly isPlainModule: boolean
}

/** How far a worker thread has come with an import. */
export type ImportReport =
  { readonly state: 'importing' | 'loaded' } | { readonly state: 'failed'; readonly error: Thrown }

/** A module that ends its thread within this time after its import has not loaded: its connection may have failed. */
export const SETTLE_MS = 500

/** The `cause` with which a thread refuses a spawn if its module exports another definition than the given one. */
export const OTHER_DEFINITION = 'actorlog.otherDefinition'

export function sourceOf({
  module = '',
  isPlainModule,
  address: { name },
}: WantedDefinition): Source {
  return { module, name, isPlainModule }
}

export function plainSourceOf(module: string): Source {
  return { module, name: nameOfModule(module), isPlainModule: true }
}

export function sourceKey({ module, name, isPlainModule }: Source): string {
  return `${module} ${isPlainModule ? '' : name}`
}
