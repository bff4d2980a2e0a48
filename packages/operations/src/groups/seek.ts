// Moves the offsets of a group: for `group seek`, the console and `kafka-consumer-groups --reset-offsets`.

import type {
  Admin,
  GroupDescription,
  PartialOptions,
  PartitionPosition,
  TopicPartition,
} from '@actorlog/client'
import type { Warn } from '@actorlog/user-io'
import { ExplainedError, usageError } from '@actorlog/user-io'
import { shellWord } from '@actorlog/user-io/text'
import { noPartition } from '../partitions/no-partition.ts'
import { partitionName } from '../partitions/partition-name.ts'
import { larger, smaller } from '../records/read-bounds.ts'
import type { PartialAnswer } from '../unavailable.ts'
import { findGroup } from './lag.ts'

const COUNTING_MS = 6_000

/** The target: an end of the log or a time, an offset, a shift from the committed offset, or offsets from a file. */
export type Goal =
  | { readonly kind: 'place'; readonly at: 'earliest' | 'latest' | Date }
  | { readonly kind: 'offset' | 'shift'; readonly by: bigint }
  | { readonly kind: 'current' }
  | { readonly kind: 'listed'; readonly offsets: readonly PartitionPosition[] }

/** Topics, each with the partitions that are meant; undefined: all of them. */
export type Chosen = ReadonlyMap<string, readonly number[] | undefined>

interface Place extends TopicPartition {
  /** The committed offset; undefined if there is none. */
  readonly from: bigint | undefined
}

/** The move in one partition. Without the partition's leader it has no counts. */
export interface Seek extends Place {
  readonly to: bigint
  /** The records that the group will not read, and those that it will read once more. */
  readonly skipped?: bigint
  readonly readAgain?: bigint
  /** There may be fewer: the range is too long to read it all, a transaction is open, or nothing was committed. */
  readonly isUpperBound?: true
}

/** Which offsets to move, and where to. */
export interface SeekRequest {
  readonly group: string
  readonly goal: Goal
  /** Undefined: the partitions with committed offsets. */
  readonly chosen: Chosen | undefined
  /** Limits every topic that names no partitions of its own. */
  readonly only?: readonly number[] | undefined
  /** Otherwise it is a preview. */
  readonly executes: boolean
}

/** Returns the moves. A preview leaves out the partitions without a leader, and tells `partial` of them. */
export async function seekGroup(
  admin: Admin,
  request: SeekRequest,
  {
    timeout,
    partial,
    warn,
  }: { readonly timeout: number; readonly partial?: PartialAnswer; readonly warn: Warn },
): Promise<Seek[]> {
  const { group, goal, executes } = request
  // The ends of the logs are looked up later, and only where they matter.
  const call = { timeout, lag: 'offsets', onUnavailable: () => {} } as const
  // A group that does not exist yet can be given offsets in named topics.
  const known = request.chosen
    ? await findGroup(admin, group, call)
    : (await admin.describeGroups([group], call))[0]
  if ((known?.members.length ?? 0) > 0) throw hasMembers(group)
  const places = await placesOf(admin, known, request, timeout)
  const preview = places.every((it) => stays(it, goal)) ? partial?.values : partial?.items
  // A group that is moved in only some partitions would be in a state that nobody has chosen.
  let seeks = await seeksOf(admin, places, goal, {
    warn,
    call: (!executes && preview) || (() => ({ timeout })),
  })
  if (known?.type === 'share') seeks = await withFinished(admin, known, seeks, timeout)
  if (!executes) return seeks
  const offsets = seeks.map(({ topic, partition, to }) => ({ topic, partition, offset: to }))
  if (known?.type === 'share') await admin.alterShareGroupOffsets(group, offsets, { timeout })
  else await admin.alterGroupOffsets(group, offsets, { timeout })
  return seeks
}

async function placesOf(
  admin: Admin,
  known: GroupDescription | undefined,
  { group, chosen, only }: SeekRequest,
  timeout: number,
): Promise<Place[]> {
  const names = chosen === undefined ? undefined : [...chosen.keys()]
  if (known !== undefined) expectStartOffsets(known, names)
  const committed = (known?.offsets ?? []).filter((each) => each.committed !== undefined)
  const topics = names ?? [...new Set(committed.map(({ topic }) => topic))]
  const described = await admin.describeTopics(topics, { timeout, offsets: false })
  const offsets = new Map(committed.map((it) => [partitionName(it), it.committed]))
  const places = described.flatMap(({ name: topic, partitions }) => {
    const meant = chosen?.get(topic) ?? only
    const numbers = meant && new Set(meant)
    const missing = meant?.find((partition) => partition >= partitions.length)
    if (missing !== undefined) throw noPartition(topic, missing, partitions.length)
    return partitions
      .filter(({ partition }) => numbers?.has(partition) ?? true)
      .map(
        ({ partition }): Place => ({
          topic,
          partition,
          from: offsets.get(partitionName({ topic, partition })),
        }),
      )
  })
  const found = places.filter(({ from }) => names !== undefined || from !== undefined)
  if (found.length > 0) return found
  throw usageError(
    `group ${group} has no committed offsets there: name a topic`,
    `actorlog group seek ${shellWord(group)} --topics TOPIC --to start`,
  )
}

/** Clamps each target to the start and end of its log. */
async function seeksOf(
  admin: Admin,
  places: readonly Place[],
  goal: Goal,
  { call, warn }: { readonly call: () => PartialOptions; readonly warn: Warn },
): Promise<Seek[]> {
  let available = places
  const offsetsAt = async (at: 'earliest' | 'latest' | Date) => {
    const found = await admin.listOffsets(available, at, call())
    const names = new Set(found.map(partitionName))
    available = available.filter((place) => names.has(partitionName(place)))
    return new Map(found.map((each) => [partitionName(each), each.offset]))
  }
  const starts = await offsetsAt('earliest')
  const ends = await offsetsAt('latest')
  const sought = goal.kind === 'place' ? await offsetsAt(goal.at) : listedIn(goal)
  const bounded = new Set(available)
  const seeks = places.flatMap((place): Seek[] => {
    if (!bounded.has(place)) return stays(place, goal) ? [{ ...place, to: place.from }] : []
    const name = partitionName(place)
    const [start = 0n, end = 0n] = [starts.get(name), ends.get(name)]
    // Without one: no record is that recent, or nothing is committed.
    const wanted = sought.get(name) ?? moved(place, goal) ?? end
    const to = larger(start, smaller(wanted, end))
    if (to !== wanted) warn(`${name}: offset ${wanted} is outside the log; the nearest is ${to}`)
    return [{ ...place, to }]
  })
  // As for the lag, a partition without a commit has all its records ahead.
  const ranges = seeks.flatMap((seek) => {
    const [start, end] = [starts.get(partitionName(seek)), ends.get(partitionName(seek))]
    if (start === undefined || end === undefined) return []
    const old = larger(start, smaller(seek.from ?? start, end))
    const { topic, partition } = seek
    return {
      seek,
      topic,
      partition,
      from: smaller(old, seek.to),
      to: larger(old, seek.to),
      isBack: seek.to < old,
    }
  })
  const totals = await admin.countRanges(ranges, {
    timeout: Math.min(COUNTING_MS, Number(call().timeout)),
  })
  const counted = new Map(
    ranges.map(({ seek, isBack }, at) => {
      const { records = 0n, isRecordsUpperBound } = totals[at] ?? {}
      const isBound = isRecordsUpperBound || (seek.from === undefined && records > 0n)
      const counts = { skipped: isBack ? 0n : records, readAgain: isBack ? records : 0n }
      return [seek, { ...seek, ...counts, ...(isBound && { isUpperBound: true as const }) }]
    }),
  )
  return seeks.map((seek) => counted.get(seek) ?? seek)
}

/**
 * A share group may have finished records beyond its start offset, and a move forgets which. So those before the new
 * offset are not skipped, and the others are read again.
 */
async function withFinished(
  admin: Admin,
  { group, offsets }: GroupDescription,
  seeks: readonly Seek[],
  timeout: number,
): Promise<Seek[]> {
  const described = new Map(offsets.map((it) => [partitionName(it), it]))
  const ahead = seeks.flatMap((seek) => {
    const { logEndOffset: end, lag } = described.get(partitionName(seek)) ?? {}
    const { topic, partition, from, to, skipped } = seek
    if (from === undefined || end === undefined || lag === undefined || skipped === undefined)
      return []
    const middle = larger(from, smaller(to, end))
    const before = { topic, partition, from, to: middle }
    const behind = { topic, partition, from: middle, to: end }
    const finishedMax = end - from - lag
    return finishedMax > 0n ? { seek, before, behind, finishedMax } : []
  })
  if (ahead.length === 0) return [...seeks]
  const call = { timeout: Math.min(COUNTING_MS, timeout) }
  const [befores, behinds] = await Promise.all([
    admin.countFinished(
      group,
      ahead.map((it) => it.before),
      call,
    ),
    admin.countFinished(
      group,
      ahead.map((it) => it.behind),
      call,
    ),
  ])
  const corrected = new Map(
    ahead.map(({ seek, finishedMax }, at): [Seek, Seek] => {
      const [before, behind] = [befores[at], behinds[at]]
      const isExact = [before, behind].every(
        (it) => it?.records !== undefined && !it.isRecordsUpperBound,
      )
      const notSkipped = before?.isRecordsUpperBound ? 0n : (before?.records ?? 0n)
      const skipped = larger(0n, (seek.skipped ?? 0n) - notSkipped)
      const readAgain = (seek.readAgain ?? 0n) + (behind?.records ?? finishedMax)
      return [seek, { ...seek, skipped, readAgain, ...(!isExact && { isUpperBound: true }) }]
    }),
  )
  return seeks.map((seek) => corrected.get(seek) ?? seek)
}

/** Whether the new offset is the committed one, which is known without the partition's leader. */
function stays(place: Place, goal: Goal): place is Place & { readonly from: bigint } {
  return goal.kind === 'current' && place.from !== undefined
}

function listedIn(goal: Goal): Map<string, bigint> {
  const offsets = goal.kind === 'listed' ? goal.offsets : []
  return new Map(offsets.map((each) => [partitionName(each), each.offset]))
}

function moved(place: Place, goal: Goal): bigint | undefined {
  if (goal.kind === 'offset') return goal.by
  if (goal.kind === 'current') return place.from
  if (goal.kind !== 'shift') return undefined
  if (place.from !== undefined) return place.from + goal.by
  throw usageError(`${partitionName(place)} has no committed offset to shift`)
}

/** A start offset of a share group that cannot be read looks like none, so nothing may be saved or moved by it. */
export function expectStartOffsets(
  { group, type, offsets, isLagPartial }: GroupDescription,
  topics: readonly string[] | undefined,
): void {
  const names = topics && new Set(topics)
  const unknown = offsets.find(
    ({ topic, committed }) => committed === undefined && (names?.has(topic) ?? true),
  )
  if (type !== 'share' || isLagPartial !== true || unknown === undefined) return
  const place = `${unknown.topic}-${unknown.partition}`
  throw new ExplainedError(
    `the start offset of share group ${group} in ${place} cannot be read, so nothing was done`,
    { code: 'INCOMPLETE' },
  )
}

function hasMembers(group: string): Error {
  return new ExplainedError(`group ${group} has members: its offsets cannot be moved`, {
    code: 'NON_EMPTY_GROUP',
    why: ['stop its consumers first; to list them:'],
    tries: [`actorlog group describe ${shellWord(group)}`],
  })
}
