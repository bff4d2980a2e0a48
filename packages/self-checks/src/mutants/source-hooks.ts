// Node's module hooks, which apply the edits of one mutant to source files as these are loaded.
import { registerHooks } from 'node:module'
import { type Edit, edited, isIn } from './mutant.ts'

/** Applies the edits to what this thread loads from now on. Returns a function that counts those not yet applied. */
export function plant(edits: readonly Edit[]): () => number {
  let missing = edits.length
  if (edits.length > 0)
    registerHooks({
      load(url, context, nextLoad) {
        const loaded = nextLoad(url, context)
        const own = edits.filter((edit) => isIn(edit, url))
        if (own.length === 0) return loaded
        const source = edited(textOf(loaded.source), own)
        missing -= own.length
        return { ...loaded, source }
      },
    })
  return () => missing
}

function textOf(source: unknown): string {
  return typeof source === 'string' ? source : Buffer.from(source as Uint8Array).toString()
}
