// Output that is stored in another order than its input, and whether the application or its producer changed it.

import { type Match, outputAttempts, type Pairing, type SentRecord } from '../../facts/compare.ts'
import { type ApplicationEvidence, type Located, onceForEach } from '../../facts/evidence.ts'
import { firstFaultMs } from '../../facts/exposure.ts'
import { rolesOf } from '../../roles/roles.ts'
import { entriesOf } from '../../roles/traffic.ts'
import { partitionName } from '../../tap/events.ts'
import { isAcknowledged, type Send } from '../../tap/sends.ts'
import type { RecordHop } from './ledger.ts'

/** A request that arrives this soon after a response may have left the client before that arrived. */
const CROSSING_MS = 50
/** So many records in order show that the application keeps it. */
const ORDERED_MIN = 20

/**
 * How a batch came to be sent before an earlier one of its partition was finished. `pipelined`: behind it, as
 * `max.in.flight.requests.per.connection` allows. `connections`: beside it. `retry`: while it waited for its retry.
 */
export type Overlap = 'pipelined' | 'connections' | 'retry'

/** An input record, the first copy of its output, and the attempts to send that. */
export interface Delivered {
  readonly input: Located
  readonly output: Located
  readonly attempts: readonly SentRecord[]
}

/** A record whose output is ahead of that of an earlier one. */
export interface Swap {
  readonly earlier: Delivered
  readonly later: Delivered
  /** Undefined if the application itself sent them in the wrong order. */
  readonly overlap: Overlap | undefined
  /** The retry topic or table through which the earlier record went. */
  readonly via?: string | undefined
}

/** For two sends of one process to one partition; undefined if the first was finished. */
export function overlapOf(first: Send, second: Send): Overlap | undefined {
  const sinceMs = second.atMs - (first.result?.atMs ?? Number.POSITIVE_INFINITY)
  if (sinceMs >= 0 && isAcknowledged(first)) return undefined
  if (sinceMs >= CROSSING_MS) return 'retry'
  return first.broker === second.broker && first.connection !== second.connection && sinceMs < 0
    ? 'connections'
    : 'pipelined'
}

/** The input records that the application has put off, each with the topic or table that it went to. */
export const postponedInputs: (evidence: ApplicationEvidence) => ReadonlyMap<unknown, string> =
  onceForEach(
    (evidence) =>
      new Map(
        rolesOf(evidence)
          .filter(({ role }) => role === 'retry' || role === 'dead-letters')
          .flatMap((output) =>
            entriesOf(evidence, output).flatMap(({ inputs }) =>
              inputs.map(({ id }) => [id, output.name] as const),
            ),
          ),
      ),
  )

/**
 * Kafka orders only within a partition. Redelivery repeats earlier records, so first copies are compared. A retry topic
 * is there to let other keys pass, so its records are compared only with their own key, unless a file asks for more.
 */
export function swapsOf(evidence: ApplicationEvidence, { comparison }: RecordHop): Swap[] {
  const { ordered } = comparison.expectation
  const all = comparison.matches
    .flatMap((match) => deliveredOf(comparison, match))
    .sort((a, b) => a.input.record.offset - b.input.record.offset)
  const swaps = swapsAmong(all, ordered === 'key')
  if (swaps.length === 0) return []
  const viaOf = ({ input, output }: Delivered): string | undefined => {
    const via = postponedInputs(evidence).get(input.record)
    return via === output.topic ? undefined : via
  }
  const counted = ordered
    ? swaps
    : [
        ...swapsAmong(
          all.filter((each) => !viaOf(each)),
          false,
        ),
        ...swapsAmong(all, true).filter(
          ({ earlier }) => viaOf(earlier) && keyOf(earlier.input) !== undefined,
        ),
      ]
  return counted.map((swap) => ({ ...swap, via: viaOf(swap.earlier) }))
}

/** The digest of a record's key; undefined if it has none. */
export function keyOf({ record }: Located): number | undefined {
  return record.identities[0]
}

function swapsAmong(all: readonly Delivered[], isByKey: boolean): Swap[] {
  const latest = new Map<string, Delivered>()
  return all.flatMap((later) => {
    const key = isByKey ? keyOf(later.input) : ''
    const route = `${later.input.partition} ${partitionName(later.output)} ${key}`
    const earlier = latest.get(route)
    // Rows that one read of a store has found together have no known order.
    const { absentMs } = later.input.record
    if (
      earlier !== undefined &&
      absentMs !== undefined &&
      absentMs < earlier.input.record.timestamp
    )
      return []
    if (earlier !== undefined && earlier.output.record.offset > later.output.record.offset)
      return [{ earlier, later, overlap: overlapBetween(earlier, later) }]
    latest.set(route, later)
    return []
  })
}

/** The first copy of an input's output in each topic. */
export function deliveredOf(comparison: Pairing, match: Match): Delivered[] {
  const [input] = match.inputs
  return comparison.targets.flatMap((to) => {
    const copies = match.outputs.filter(({ topic }) => topic === to)
    const [output] = copies
    // Of copies in several partitions, none is known to be the first.
    const isFirst = copies.every(({ partition }) => partition === output?.partition)
    const attempts = outputAttempts(comparison, match).filter(({ send }) => send.topic === to)
    return input && output && isFirst ? [{ input, output, attempts }] : []
  })
}

function overlapBetween(earlier: Delivered, later: Delivered): Overlap | undefined {
  const instance = later.attempts.find(({ send }) => isAcknowledged(send))?.send.instance
  const [first = [], [second] = []] = [earlier, later].map(({ attempts }) =>
    attempts.flatMap(({ send }) =>
      send.instance === instance && !send.isTransactional ? send : [],
    ),
  )
  const before = second && first.findLast(({ request }) => request < second.request)
  if (before) return overlapOf(before, second)
  // On a connection of its own, the later one may arrive first.
  const isBeside = second && first[0] && overlapOf(second, first[0]) === 'connections'
  return isBeside ? 'connections' : undefined
}

/**
 * The swaps that are violations although no file asks for order: the application has kept the order of its input, and
 * its producer has changed it in a way that no setting of Kafka's allows. One that works on several records at a time
 * shows that in the burst before the faults, or by the order on one connection.
 */
export function producerSwaps(evidence: ApplicationEvidence, hop: RecordHop): Swap[] {
  const { history, isInferred } = evidence
  const { matches } = hop.comparison
  if (!isInferred || history.reads.some(({ isShared }) => isShared)) return []
  if (matches.length < ORDERED_MIN || matches.some(({ inputs }) => inputs.length > 1)) return []
  const swaps = swapsOf(evidence, hop).filter(({ via }) => via === undefined)
  const faultMs = firstFaultMs(history)
  const isOwn = ({ earlier, later, overlap }: Swap): boolean => {
    const [first, second] = [earlier.attempts[0]?.send, later.attempts[0]?.send]
    if ((second?.atMs ?? 0) < faultMs) return true
    return overlap === undefined && first?.connection === second?.connection
  }
  if (swaps.some(isOwn)) return []
  return swaps.filter(
    ({ overlap, later }) =>
      overlap !== undefined && (overlap !== 'pipelined' || later.attempts[0]?.send.isIdempotent),
  )
}
