// What `ordered: key` needs besides the order within a partition: keys that repeat, and one partition for each key.

import { isToStore, type Pairing } from '../../facts/compare.ts'
import type { ApplicationEvidence } from '../../facts/evidence.ts'
import { feedsOf, isMadeUp } from '../../facts/feed.ts'
import { fieldValuesOf } from '../../roles/plain-values.ts'
import { roleOfTopic } from '../../roles/roles.ts'
import { tracedHops } from './ledger.ts'
import { type Delivered, deliveredOf, keyOf } from './order.ts'

/** Fewer records in a row may share a partition by their keys. */
const STICKY_RECORDS_MIN = 20

/** Two inputs that follow each other, with one key or in one partition. */
type Pair = readonly [earlier: Delivered, later: Delivered]

/** How the keys of one input topic have fared in one output topic. */
export interface KeyOrder {
  readonly from: string
  readonly to: string
  /** Those whose outputs are in different partitions, where no consumer gets them in order. */
  readonly scattered: readonly Pair[]
  /** The outputs have no key, and their partitions do not seem to follow the key of the input. */
  readonly isLeftToChance: boolean
  /** Why the run shows nothing about the order of a key, as a clause. */
  readonly untried: string | undefined
}

/** For each result topic of each expectation with `ordered: key`. */
export function keyOrdersOf(evidence: ApplicationEvidence): KeyOrder[] {
  return tracedHops(evidence)
    .filter(({ comparison }) => comparison.expectation.ordered === 'key')
    .flatMap(({ comparison }) =>
      comparison.targets
        .filter((to) => roleOfTopic(evidence, to) === 'result')
        .map((to) => keyOrderOf(evidence, comparison, to)),
    )
}

/** For the line of a verdict. */
export function untriedKeyOrders(evidence: ApplicationEvidence): string[] {
  return keyOrdersOf(evidence).flatMap(({ from, to, untried }) =>
    untried === undefined ? [] : `the order of each key from ${from} to ${to}, since ${untried}`,
  )
}

/** For a run that expects no order, and in which each fed record had a key of its own. */
export function unrepeatedKeys(evidence: ApplicationEvidence): string[] {
  const fed = feedsOf(evidence.plan).map(({ topic }) => topic)
  const hops = tracedHops(evidence)
    .map(({ comparison }) => comparison)
    .filter(({ expectation }) => fed.includes(expectation.from ?? ''))
  const keys = hops.map(({ matches }) => matches.flatMap(({ inputs }) => inputs.map(keyOf)))
  const isTried = keys.some((each) => new Set(each).size < each.length)
  if (hops.length === 0 || isTried || hops.some((it) => it.expectation.ordered === 'key')) return []
  const how = hops.every(({ expectation }) => isToStore(expectation))
    ? 'give the feed keys, and check the result with a command in expect'
    : 'write ordered: key, and an id such as by: value.n, in an entry of expect'
  return [`the order of a key, since no key was fed twice; ${how}`]
}

function keyOrderOf(
  { plan, logs }: ApplicationEvidence,
  comparison: Pairing,
  to: string,
): KeyOrder {
  const { from = '' } = comparison.expectation
  const all = comparison.matches
    .flatMap((match) => deliveredOf(comparison, match))
    .filter(({ input, output }) => output.topic === to && keyOf(input) !== undefined)
    .sort((a, b) => a.input.record.offset - b.input.record.offset)
  const pairs = pairsOf(all, ({ input }) => `${input.partition} ${keyOf(input)}`)
  const isApart = ([a, b]: Pair): boolean => a.output.partition !== b.output.partition
  // The application may take the key from a field that is equal to it in real records, and not in those that share a
  // key only because the run has given them one.
  const isRekeyed = ([a, b]: Pair): boolean => keyOf(a.output) !== keyOf(b.output)
  const hasGivenKeys = feedsOf(plan).some(({ keys }) => keys !== undefined)
  const isKeyless = all.length > 0 && all.every(({ output }) => keyOf(output) === undefined)
  const isByChance = isKeyless && (hasScatteredCopies(comparison, to) || movesAtRestarts(all))
  // In the same way, it may choose the partition by such a field.
  const hasKeyInValue = ({ input }: Delivered): boolean =>
    !!input.record.text && fieldValuesOf(input.record.text).includes(input.record.text.key ?? '')
  const mayFollowField =
    isKeyless && !isByChance && pairs.some(([a, b]) => hasKeyInValue(a) && !hasKeyInValue(b))
  const judged = pairs.filter((pair) => hasGivenKeys || !(isRekeyed(pair) || mayFollowField))
  // The order has held, and no traffic tells a fixed partition from a partitioner that has not moved on yet.
  const mayBeSticky =
    isKeyless &&
    logs.ofTopic(to).length > 1 &&
    new Set(all.map(({ output }) => output.partition)).size === 1
  const reason = pairs[0]
    ? `the output has ${isKeyless ? 'no key' : 'other keys'} (give the feed keys, and write {{key}} into its values)`
    : 'no two ids had one key (give the feed keys, and name an id such as value.n in by)'
  return {
    ...{ from, to },
    scattered: judged.filter(isApart),
    isLeftToChance: isByChance || (mayFollowField && isMadeUp(plan, from) && pairs.some(isApart)),
    untried: mayBeSticky
      ? 'the output has no key, and may have stayed in one partition by chance'
      : judged[0] || (pairs[0] && !pairs.some(isApart))
        ? undefined
        : reason,
  }
}

/** An application that chooses the partition chooses the same partition when it gets an input again. */
function hasScatteredCopies({ matches }: Pairing, to: string): boolean {
  return matches.some(({ inputs, outputs }) => {
    const [first, ...copies] = outputs.filter(({ topic }) => topic === to)
    return !inputs[1] && copies.some(({ partition }) => partition !== first?.partition)
  })
}

/** A sticky partitioner sends all keys to one partition, and draws another partition in the next process. */
function movesAtRestarts(all: readonly Delivered[]): boolean {
  const neighbours = pairsOf(all, ({ input }) => `${input.partition}`)
  const moves = neighbours.filter(([a, b]) => a.output.partition !== b.output.partition)
  const sendersOf = ({ attempts }: Delivered): number[] => attempts.map(({ send }) => send.instance)
  return (
    moves.length > 0 &&
    neighbours.length >= STICKY_RECORDS_MIN * moves.length &&
    moves.every((pair) => new Set(pair.flatMap(sendersOf)).size > 1)
  )
}

function pairsOf(all: readonly Delivered[], groupOf: (each: Delivered) => string): Pair[] {
  const latest = new Map<string, Delivered>()
  return all.flatMap((later): Pair[] => {
    const earlier = latest.get(groupOf(later))
    latest.set(groupOf(later), later)
    return earlier ? [[earlier, later]] : []
  })
}
