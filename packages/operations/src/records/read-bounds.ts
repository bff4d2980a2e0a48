// Looks up the offsets at which a read starts and stops in each partition.

import type { Admin, Consumer, PartialOptions, TopicPartition } from '@actorlog/client'
import type { Warn } from '@actorlog/user-io'
import { partitionName } from '../partitions/partition-name.ts'
import type { OffsetRange } from './offset-range.ts'

/** The last records are read to find the first of them, which gets a millisecond more for each. */
const lookUpMs = 30_000
const lookUpMsMax = 3_600_000

/** Offsets by the name of their partition. */
export type Offsets = ReadonlyMap<string, bigint>

/** The first offsets to read, where available. One outside the log becomes its nearest end, with a warning. */
export async function startsOf(
  admin: Admin,
  places: readonly TopicPartition[],
  { from }: OffsetRange,
  isolation: 'read_committed' | 'read_uncommitted',
  warn: Warn,
  call: () => PartialOptions,
): Promise<Offsets> {
  if (from.kind === 'end' && from.minus > 0) {
    const last = Math.min(from.minus, Number.MAX_SAFE_INTEGER)
    const timeout = lookUpMs + Math.min(last * places.length, lookUpMsMax)
    const available = await admin.listOffsets(places, 'latest', call())
    const found = await admin.listOffsets(available, { last }, { ...call(), isolation, timeout })
    return new Map(found.map((each) => [partitionName(each), each.offset ?? 0n]))
  }
  const [first, last] = await Promise.all([
    admin.listOffsets(places, from.kind === 'time' ? new Date(from.timestamp) : 'earliest', call()),
    admin.listOffsets(places, 'latest', { ...call(), confirmLeaders: true }),
  ])
  const lasts = new Map(last.map((each) => [partitionName(each), each.offset ?? 0n]))
  return new Map(
    first
      .filter((each) => lasts.has(partitionName(each)))
      .map((each) => {
        const name = partitionName(each)
        const end = lasts.get(name) ?? 0n
        const begin = each.offset ?? end
        if (from.kind === 'time') return [name, begin]
        if (from.kind === 'end') return [name, end]
        const wanted = from.kind === 'start' ? begin + BigInt(from.plus) : from.offset
        if (wanted < begin) {
          warn(`${name}: offset ${wanted} was deleted; reading from the log's start, ${begin}`)
        } else if (wanted > end) {
          warn(`${name}: offset ${wanted} does not exist yet; reading from the log's end, ${end}`)
        }
        return [name, larger(begin, smaller(wanted, end))]
      }),
  )
}

/** Whether reading stops by itself. */
export function hasEnd(range: OffsetRange | undefined, exits: boolean): boolean {
  return exits || (range?.untilTimestamp ?? range?.untilOffset) !== undefined
}

/** The offsets at which to stop, where available: the current ends, or earlier ones that the range names. */
export async function endsOf(
  admin: Admin,
  places: readonly TopicPartition[],
  range: OffsetRange | undefined,
  isolation: 'read_committed' | 'read_uncommitted',
  call: () => PartialOptions,
): Promise<Offsets> {
  const { untilTimestamp, untilOffset } = range ?? {}
  const latest = await admin.listOffsets(places, 'latest', {
    ...call(),
    isolation,
    confirmLeaders: true,
  })
  const ends = new Map(latest.map((each) => [partitionName(each), each.offset ?? 0n]))
  const limit = (place: TopicPartition, offset: bigint | undefined): void => {
    const name = partitionName(place)
    if (offset !== undefined) ends.set(name, smaller(offset, ends.get(name) ?? offset))
  }
  if (typeof untilOffset === 'bigint') for (const place of latest) limit(place, untilOffset)
  if (untilTimestamp !== undefined) {
    const found = await admin.listOffsets(latest, new Date(untilTimestamp), call())
    for (const each of found) limit(each, each.offset)
    const names = new Set(found.map(partitionName))
    return new Map([...ends].filter(([name]) => names.has(name)))
  }
  return ends
}

/** Whether there is nothing to read between the starts and the ends. */
export function isEmptyRange(starts: Offsets, ends: Offsets): boolean {
  return [...starts].every(([name, start]) => start >= (ends.get(name) ?? 0n))
}

export function larger(a: bigint, b: bigint): bigint {
  return a > b ? a : b
}

export function smaller(a: bigint, b: bigint): bigint {
  return a < b ? a : b
}

/** Calls `end` once every partition has been read up to the end it had at the start, unless the consumer ends first. */
export function watchEnds(
  consumer: Pick<Consumer<unknown, unknown>, 'reach'>,
  ends: Offsets,
  end: () => void,
): void {
  const positions = [...ends].map(([name, offset]) => {
    const dash = name.lastIndexOf('-')
    return { topic: name.slice(0, dash), partition: Number(name.slice(dash + 1)), offset }
  })
  // The consumer's loop reports its failure.
  consumer.reach(positions).then(end, () => {})
}
