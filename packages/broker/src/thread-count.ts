// How many threads each broker has, and what they are called.
import { env } from 'node:process'
import type { ClusterOptions } from './cluster-options.ts'
import type { Home } from './homes.ts'
import { nodeName } from './member.ts'

/** The default of `threadsPerBroker`, so that a whole test suite can run with another number. */
const VARIABLE = 'ACTORLOG_THREADS_PER_BROKER'

/** Throws a RangeError unless it is a positive integer. */
export function threadsPerBroker(options: Pick<ClusterOptions, 'threadsPerBroker'>): number {
  const given = options.threadsPerBroker ?? (env[VARIABLE] || 1)
  const count = Number(given)
  if (Number.isInteger(count) && count >= 1) return count
  const name = options.threadsPerBroker === undefined ? VARIABLE : 'threadsPerBroker'
  throw new RangeError(`${name} must be a whole number from 1, not '${given}'`)
}

/** The threads of each node: the first has the node's name. A dedicated controller has only that one. */
export function threadNames(homes: readonly Home[], count: number): (node: string) => string[] {
  const single = new Set(homes.filter((it) => it.isController).map(({ id }) => nodeName(id)))
  return (node) =>
    Array.from({ length: single.has(node) ? 1 : count }, (_, at) =>
      at === 0 ? node : `${node}.${at}`,
    )
}

/** The node that a thread belongs to. */
export function nodeOfThread(thread: string): string {
  return thread.replace(/\.\d+$/, '')
}
