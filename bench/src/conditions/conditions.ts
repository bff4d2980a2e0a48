// The columns of the table, each with the bound that it sets. A bound is the plain cell, plus the waiting that the
// condition forces on what a load needs to do in sequence. No bound is derived from a result under its condition.
import type { Load, Meter, Setting } from './load.ts'

/** One column. */
export interface Condition {
  readonly name: string
  readonly setting: Setting
  readonly meters: readonly Meter[]
}

/** A cell that is worse than its bound by more than this is a fault. */
export const FAULT_RATIO = 2

/** It is measured with each meter that another chosen condition uses. */
export const PLAIN: Condition = { name: 'none', setting: {}, meters: ['virtual'] }

const waiting = (name: string, setting: Setting): Condition => ({
  name,
  setting,
  meters: ['virtual'],
})
/** These can cost waiting and work. */
const both = (name: string, setting: Setting): Condition => ({
  name,
  setting,
  meters: ['virtual', 'cpu'],
})

export const CONDITIONS: readonly Condition[] = [
  PLAIN,
  ...[50, 300, 600, 1000, 2000].map((delayMs) => waiting(`delay-${delayMs}`, { delayMs })),
  waiting('slow-broker', { slowBrokerMs: 100 }),
  both('idle-partitions', { idlePartitions: 1000 }),
  both('unrelated-partitions', { unrelatedPartitions: 5000 }),
  both('one-key', { hasOneKey: true }),
  waiting('handler-20', { handlerMs: 20 }),
  waiting('handler-20-delay-600', { handlerMs: 20, delayMs: 600 }),
  waiting('sync-0.1', { syncMs: 0.1 }),
  waiting('sync-5', { syncMs: 5 }),
  { name: 'full-pool', setting: { hasFullPool: true }, meters: ['real'] },
]

export function applies(load: Load, { setting }: Condition, meter: Meter): boolean {
  return (load.meters?.includes(meter) ?? true) && !load.ignores.some((part) => part in setting)
}

/** Idle partitions, the number of keys and the work of others on libuv's threads should cost nothing. */
export function boundMs(load: Load, setting: Setting, meter: Meter, plainMs: number): number {
  const { delayMs = 0, slowBrokerMs = 0, handlerMs = 0, syncMs = 0 } = setting
  const { roundTrips, writes, handlerCalls } = load.needs(setting)
  // Round trips take time without a delay too. One key puts all of a producer's bytes on one of its three connections,
  // so it needs more in sequence than the plain cell has paid for. The work stays the same.
  const stretch = meter === 'virtual' ? Math.max(1, roundTrips / load.needs({}).roundTrips) : 1
  return (
    plainMs * stretch +
    roundTrips * 2 * delayMs +
    // Any request may be for the slow broker, and each write waits for a round trip to its replica or from it.
    (roundTrips + writes) * 2 * slowBrokerMs +
    handlerCalls * handlerMs +
    // The leader syncs, and then its followers do.
    writes * 2 * syncMs
  )
}
