// The processors before a declared input, and what their commits say about their future outputs. Pure.

import { type Declaration, sendsResults } from '../records/declaration.ts'
import type { Frontier } from '../records/origin.ts'
import { unnamedBeforeError } from '../records/writers.ts'
import type { ProcessorSettings } from '../settings.ts'

/** A processor that writes to a declared input, or to the input of such a processor, and so on. */
export interface Stage extends Declaration {
  readonly name: string
  /** The most that one of its inputs has. */
  readonly partitions: number
  /** Whether its group has a member. */
  readonly isRunning: boolean
  /** False if only its definition is known. */
  readonly hasRun: boolean
  /** False if only the offsets of a release without declarations are known. It may then have `closed`. */
  readonly isDeclared: boolean
}

/** The frontiers of a stage, by partition. */
export type Frontiers = readonly (Frontier | undefined)[]

/** Something that a partition of a stage will send without a further record for its key. */
export interface Pending {
  readonly stage: Stage
  readonly partition: number
  readonly kind: 'key' | 'window' | 'timer'
  /** The earliest event time that it can have. */
  readonly time: number
}

/** A stage that has processed its inputs as far as they reached at some moment, and what it had pending then. */
export interface CaughtUp {
  readonly stage: Stage
  readonly frontiers: Frontiers
  readonly pending: Pending | undefined
}

const NEVER = Number.NEGATIVE_INFINITY
const LATER = Number.POSITIVE_INFINITY

/**
 * Whether a stage has named all its writers, without which its commits prove nothing. If not, it throws for a reader
 * whose results depend on them. Any other reader only stops passing event time on.
 */
export function namesItsWriters(
  stage: string,
  frontiers: Frontiers,
  reader: Pick<ProcessorSettings, 'name' | 'mustNameWriters'>,
): boolean {
  const unnamed = frontiers.find((it) => it?.chain?.unnamed)?.chain?.unnamed
  if (unnamed && reader.mustNameWriters) throw unnamedBeforeError(reader.name, stage, unnamed)
  return unnamed === undefined
}

/** No later output of the partition has an earlier time, unless the input of the chain is out of order. */
export function promiseOf(stage: Stage, frontier: Frontier | undefined): number {
  if (frontier === undefined) return NEVER
  const { time, closed, chain } = frontier
  const { failing = frontier.blocked, timer = LATER } = chain ?? {}
  return Math.min(time, sendsResults(stage) ? closed : LATER, failing, timer)
}

/** The earliest of all that the partitions have pending. */
export function pendingOf(stage: Stage, frontiers: Frontiers): Pending | undefined {
  let first: Pending | undefined
  for (const [partition, frontier] of frontiers.entries()) {
    if (frontier === undefined) continue
    const times = [
      ['key', frontier.chain?.failing ?? frontier.blocked],
      ['window', sendsResults(stage) ? frontier.open : LATER],
      ['timer', frontier.chain?.timer ?? LATER],
    ] as const
    for (const [kind, time] of times)
      if (time < (first?.time ?? LATER)) first = { stage, partition, kind, time }
  }
  return first
}

export function earlierOf(a: Pending | undefined, b: Pending | undefined): Pending | undefined {
  return a === undefined || (b !== undefined && b.time < a.time) ? b : a
}

/** The event time of the partition that has come furthest. */
export function fastestOf(frontiers: Frontiers): number {
  return frontiers.reduce((most, it) => Math.max(most, it?.time ?? NEVER), NEVER)
}

/**
 * For each stage: the earliest of all that is pending in it or before it, by that stage's own event time. The stages
 * come in the order of the chain.
 */
export function pendingThrough(chain: readonly CaughtUp[]): Map<string, Pending | undefined> {
  const through = new Map<string, Pending | undefined>()
  for (const { stage, frontiers, pending } of chain) {
    let before = stage.writers.map((it) => through.get(it)).reduce(earlierOf, undefined)
    // Its writers count time in another way. But each of its partitions has waited for all that they have pending.
    if (before && (stage.hasOwnTime || frontiers.some((it) => it?.chain?.isShifted)))
      before = { ...before, time: fastestOf(frontiers) }
    through.set(stage.name, earlierOf(pending, before))
  }
  return through
}
