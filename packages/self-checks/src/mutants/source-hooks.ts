// Node's module hooks, which run on a thread of their own: they apply the edits of one mutant to source files as
// these are loaded.
import type { InitializeHook, LoadHook } from 'node:module'
import { type Edit, edited, isIn } from './mutant.ts'

/** The hooks' options. */
export interface SourceHooksOptions {
  readonly edits: readonly Edit[]
  /** Counts the applied edits, for the thread that waits for them. */
  readonly made: Int32Array
}

let given: SourceHooksOptions | undefined

export const initialize: InitializeHook<SourceHooksOptions> = (options) => {
  given = options
}

export const load: LoadHook = async (url, context, nextLoad) => {
  const loaded = await nextLoad(url, context)
  const own = given?.edits.filter((edit) => isIn(edit, url)) ?? []
  if (own.length === 0 || given === undefined) return loaded
  const source = edited(textOf(loaded.source), own)
  Atomics.add(given.made, 0, own.length)
  return { ...loaded, source }
}

function textOf(source: unknown): string {
  return typeof source === 'string' ? source : Buffer.from(source as Uint8Array).toString()
}
