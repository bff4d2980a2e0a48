// Finds the partitions in which an open transaction keeps a reader of committed records from later records.

import { setTimeout } from 'node:timers/promises'
import {
  ActorlogError,
  type Admin,
  type PartialOptions,
  type TopicPartition,
} from '@actorlog/client'
import { plural } from '@actorlog/user-io/text'
import { partitionName } from '../partitions/partition-name.ts'
import { endsOf, type Offsets } from './read-bounds.ts'

const LOOK_MS = 50
/** A message names this many partitions. */
const NAMED_MAX = 3

/** A partition whose last stable offset is before the end that a reader wants. */
export interface HeldPartition {
  readonly name: string
  /** The first offset of the open transaction. */
  readonly offset: bigint
  readonly end: bigint
}

/** The partitions whose `stable` ends are before their `written` ones. */
export function heldPartitions(stable: Offsets, written: Offsets): HeldPartition[] {
  return [...stable]
    .map(([name, offset]) => ({ name, offset, end: written.get(name) ?? 0n }))
    .filter(({ offset, end }) => offset < end)
}

/** The last stable offsets, once they have reached `written`, or after `waitMs`. Later transactions are not awaited. */
export async function stableEnds(
  admin: Admin,
  places: readonly TopicPartition[],
  written: Offsets,
  waitMs: number,
  call: () => PartialOptions,
): Promise<Offsets> {
  for (const overAt = performance.now() + waitMs; ; await setTimeout(LOOK_MS)) {
    const ends = await endsOf(admin, places, undefined, 'read_committed', call)
    if (heldPartitions(ends, written).length === 0 || performance.now() >= overAt) return ends
  }
}

/** Names the transactions that are open now and still after `waitMs`, to explain a wait. Undefined if none is found. */
export async function openTransactionsText(
  admin: Admin,
  places: readonly TopicPartition[],
  waitMs: number,
  options: PartialOptions,
): Promise<string | undefined> {
  const call = (): PartialOptions => ({ ...options, onUnavailable: () => {} })
  try {
    const written = await endsOf(admin, places, undefined, 'read_uncommitted', call)
    const known = places.filter((place) => written.has(partitionName(place)))
    return heldText(heldPartitions(await stableEnds(admin, known, written, waitMs, call), written))
  } catch (error) {
    // The caller's own outcome matters more than a failure to explain it.
    if (error instanceof ActorlogError || options.signal?.aborted) return undefined
    throw error
  }
}

/** `fate` says what becomes of the records behind the transaction. */
export function heldLine({ name, offset, end }: HeldPartition, fate: string): string {
  return `${name}: a transaction is open at offset ${offset}; up to ${plural(Number(end - offset), 'record')} from there on, also of other producers, ${fate}`
}

/** Undefined for no partitions. */
export function heldText(held: readonly HeldPartition[]): string | undefined {
  if (held.length === 0) return undefined
  const lines = held.slice(0, NAMED_MAX).map((it) => heldLine(it, 'cannot be read yet'))
  const others = held.length - lines.length
  return [
    ...lines,
    ...(others > 0 ? [`likewise in ${plural(others, 'other partition')}`] : []),
  ].join('; ')
}
