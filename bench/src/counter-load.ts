// The load of the entity benchmarks: calls that add one to a stored counter. Each answer is checked.
import type { EntityDefinition } from 'actorlog/actors'
import { exportUrl, OWN_LIBRARY } from './checkout-export.ts'

const { entity }: typeof import('actorlog/actors') = await import(
  exportUrl(OWN_LIBRARY, 'actorlog/actors')
)

/** Adds one to a counter, and resolves with its new value. `caller` is a number below the concurrency. */
export type Add = (id: string, caller: number) => Promise<number>

/** What a load has done. */
export interface Calls {
  readonly calls: number
  readonly seconds: number
}

export interface Counter {
  add(by: number): number
}

export function counterEntity(name: string, partitions?: number): EntityDefinition<Counter> {
  return entity(name, {
    ...(partitions !== undefined && { partitions }),
    state: () => ({ count: 0 }),
    on: { add: (state, by: number) => (state.count += by) },
  })
}

/**
 * Each caller has its own share of the counters, and calls them in turn: for `ms`, or without it once each. `counts`
 * holds their values, and is kept up to date. `by` is what `add` adds.
 */
export async function callCounters(
  add: Add,
  counts: Uint32Array,
  concurrency: number,
  ms?: number,
  by = 1,
): Promise<Calls> {
  const begun = performance.now()
  let calls = 0
  const call = async (caller: number): Promise<void> => {
    for (let index = caller; ; index += concurrency) {
      if (index >= counts.length && ms === undefined) return
      if (index >= counts.length) index = caller
      const expected = (counts[index] ?? 0) + by
      const answer = await add(idOf(index), caller)
      if (answer !== expected) throw new Error(`${idOf(index)} is ${answer}, not ${expected}`)
      counts[index] = expected
      calls++
      if (ms !== undefined && performance.now() - begun >= ms) return
    }
  }
  const length = Math.min(concurrency, counts.length)
  await Promise.all(Array.from({ length }, (_, caller) => call(caller)))
  return { calls, seconds: (performance.now() - begun) / 1000 }
}

/** Distinct, and in no order: ascending keys would favour a B-tree. */
function idOf(index: number): string {
  return `c${(Math.imul(index, 0x9e3779b1) >>> 0).toString(36)}`
}
