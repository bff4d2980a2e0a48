// Follows the id of a record from one application to the next, wherever each of them puts it.

import { ANYWHERE, type DeliveryExpectation } from '@actorlog/chaos/plan'
import { plural } from '@actorlog/io-interfaces/wording'
import type { StoredRecord } from '../tap/final-logs.ts'
import { fieldOf } from '../tap/record-fields.ts'
import { isAcknowledged } from '../tap/sends.ts'
import { type Comparison, compare, type Match, outputAttempts } from './compare.ts'
import type { ApplicationEvidence } from './evidence.ts'
import { exposureOf } from './exposure.ts'
import { feedsOf } from './feed.ts'
import { inferFrom, inferToOwnTopics, oneOrAll } from './infer.ts'

/** One application, as its requests show it. */
export interface Stage {
  /** Its plan has a feed for each input, and no expectations. */
  readonly evidence: ApplicationEvidence
  readonly reads: ReadonlySet<string>
  /** For others: not what it reads itself. */
  readonly writes: readonly string[]
}

/** What one application owes for one of its input topics. */
export interface Hop {
  readonly stage: Stage
  readonly expectation: DeliveryExpectation
}

/** Whether records of a topic can get to one of the targets, without passing through a topic of `passed` again. */
export function leadsTo(
  stages: readonly Stage[],
  topic: string,
  targets: readonly string[],
  passed: readonly string[] = [],
): boolean {
  const reached = new Set([topic])
  for (const each of reached)
    for (const { reads, writes } of stages)
      for (const next of reads.has(each) ? writes : [])
        if (!passed.includes(next)) reached.add(next)
  return targets.some((each) => reached.has(each))
}

/** Without an expectation: where the ids of each input are found in the output. Writers come before their readers. */
export function inferredHops(stages: readonly Stage[]): Hop[] {
  const comparisons: Comparison[] = []
  return stages.flatMap((stage) =>
    [...new Set(feedsOf(stage.evidence.plan).map(({ topic }) => topic))].flatMap((from) => {
      const before = comparisons.find(({ targets }) => targets.includes(from))
      const known = before && fieldAfter(before, from)
      const all = [...inferred(stage, from, known), ...inferToOwnTopics(stage.evidence, from)]
      return all.map((found) => {
        const expectation = withoutExcluded(stage, found, before)
        comparisons.push(compare(stage.evidence, expectation))
        return { stage, expectation }
      })
    }),
  )
}

interface StatedHop extends Hop {
  readonly before: StatedHop | undefined
  /** Its input, and the topics before that. */
  readonly passed: readonly string[]
  readonly comparison: Comparison
}

/**
 * The parts of an expectation with `from`, one for each application on the way to its `to`, and what they leave open.
 */
export function statedHops(
  stages: readonly Stage[],
  stated: DeliveryExpectation,
): { readonly hops: readonly Hop[]; readonly doubts: readonly string[] } {
  const { as, where, ...common } = stated
  const targets = [stated.to].flat()
  const hops: StatedHop[] = []
  const arrivals = new Map<string, StatedHop | undefined>([[stated.from ?? '', undefined]])
  for (const [from, before] of arrivals) {
    const passed = [...(before?.passed ?? []), from]
    for (const stage of stages.filter(({ reads }) => reads.has(from))) {
      // The main output comes first, as in a file.
      const to = stage.writes
        .filter((topic) => !passed.includes(topic) && leadsTo(stages, topic, targets, passed))
        .sort((a, b) => Math.max(0, targets.indexOf(a)) - Math.max(0, targets.indexOf(b)))
      if (to.length === 0) continue
      const onward = to.filter((topic) => !targets.includes(topic))
      const known = before ? fieldAfter(before.comparison, from) : stated.by
      const found = inferred(stage, from, known).filter((each) =>
        [each.to].flat().some((topic) => to.includes(topic)),
      )
      const by = found[0]?.by ?? known ?? stated.by
      const shown = found.flatMap((each) => each.as ?? each.by)
      const given = onward.length < to.length && by === known ? [as ?? []].flat() : []
      const places = [
        ...new Set(given.length > 0 && onward.length === 0 ? given : [...shown, ...given]),
      ]
      const part = {
        ...{ ...common, from, to: oneOrAll(to), by },
        ...(places.some((each) => each !== by) && { as: oneOrAll(places) }),
        ...(where && !before && { where }),
      }
      const isWhole = before === undefined && onward.length === 0
      const expectation = isWhole ? stated : withoutExcluded(stage, part, before?.comparison)
      const comparison = compare(stage.evidence, expectation)
      const hop = { stage, expectation, before, passed, comparison }
      hops.push(hop)
      for (const topic of onward) if (!arrivals.has(topic)) arrivals.set(topic, hop)
    }
  }
  const owed = hops.map((hop): Hop => {
    const isExcused = stated.delivery === 'exactly-once' && !answersForCopies(hop, hops)
    const expectation = withoutShared(hop, hops)
    return {
      stage: hop.stage,
      expectation: isExcused ? { ...expectation, delivery: 'at-least-once' } : expectation,
    }
  })
  const doubled = stated.delivery === 'at-least-once' ? 0 : countOnSeveralWays(hops, targets)
  const doubt = `${plural(doubled, 'record')} of ${stated.from} reached ${targets.join(' or ')} through more than one application, though it expects ${stated.delivery}; write an entry of expect for each way`
  return { hops: owed, doubts: doubled === 0 ? [] : [doubt] }
}

/**
 * Readers of one topic may divide its records. One owes none that another has passed on, or is likelier to have lost.
 */
function withoutShared(hop: StatedHop, all: readonly StatedHop[]): DeliveryExpectation {
  const { expectation, comparison } = hop
  const others = all.filter((each) => each !== hop && each.expectation.from === expectation.from)
  if (others.length === 0 || comparison.missing.length === 0) return expectation
  const claimsOf = ({ stage, comparison }: StatedHop): ReadonlyMap<StoredRecord, number> => {
    const exposure = exposureOf(stage.evidence, comparison)
    // The first that holds counts: it has output, a send was tried, it met a fault.
    const claimOf = (match: Match): number =>
      [true, exposure.has(match), match.attempts.length > 0, match.outputs.length > 0].lastIndexOf(
        true,
      )
    return new Map(
      comparison.matches.flatMap((it) => it.inputs.map(({ record }) => [record, claimOf(it)])),
    )
  }
  const [own, theirs] = [claimsOf(hop), others.map(claimsOf)]
  const ids = comparison.missing
    .flatMap(({ inputs }) => inputs)
    .filter(({ record }) => theirs.some((it) => (it.get(record) ?? 0) > (own.get(record) ?? 0)))
    .flatMap(({ record }) => fieldOf(record.text, expectation.by) ?? [])
  return without(expectation, ids)
}

/** The first inputs for which several applications have written to the targets. Each counts only its own copies. */
function countOnSeveralWays(hops: readonly StatedHop[], targets: readonly string[]): number {
  const originsOf = ({ before }: StatedHop, { inputs }: Match): readonly StoredRecord[] =>
    inputs.flatMap(({ record }) =>
      before ? before.comparison.matchesOf(record).flatMap((it) => originsOf(before, it)) : record,
    )
  const writers = new Map<StoredRecord, Set<Stage>>()
  for (const hop of hops)
    for (const match of hop.comparison.matches) {
      const isWritten = outputAttempts(hop.comparison, match).some(
        ({ send }) => targets.includes(send.topic) && isAcknowledged(send),
      )
      for (const origin of isWritten && match.outputs.length > 0 ? originsOf(hop, match) : [])
        writers.set(origin, (writers.get(origin) ?? new Set()).add(hop.stage))
    }
  return [...writers.values()].filter(({ size }) => size > 1).length
}

/**
 * `exactly-once` is said of the end of the way. A stage may write duplicates that a later one removes; and one that
 * gets duplicates may pass them on or remove them.
 */
function answersForCopies(hop: StatedHop, all: readonly StatedHop[]): boolean {
  const hasCopies = ({ before, comparison }: StatedHop): boolean =>
    before && hasCopies(before)
      ? comparison.matches.some(({ outputs }) => outputs.length > 1)
      : comparison.duplicated.length > 0
  const remain = (from: StatedHop): boolean => {
    const next = all.filter(({ before }) => before === from)
    return hasCopies(from) && (next.length === 0 || next.some(remain))
  }
  return !(hop.before && hasCopies(hop.before)) && (!hasCopies(hop) || remain(hop))
}

/** By the field that is known to have the id, if the application passes that on; or else by any. */
function inferred(
  { evidence }: Stage,
  from: string,
  known: string | undefined,
): readonly DeliveryExpectation[] {
  const found = known === undefined ? [] : inferFrom(evidence, from, known)
  if (found.length > 0) return found
  // A field that identifies records must not be passed over because the stage before has sent some of them twice.
  const workloads = evidence.plan.workloads.map((each) => ({
    ...each,
    params: { every: { duplicate: 1 }, ...each.params },
  }))
  return inferFrom({ ...evidence, plan: { ...evidence.plan, workloads } }, from)
}

/** The field of a topic that has the ids which were followed into it, unless most of them got several records. */
function fieldAfter({ expectation, matches }: Comparison, topic: string): string | undefined {
  const { by, as = by } = expectation
  const pairs = matches.flatMap(({ inputs: [input], outputs }) => {
    const records = outputs.filter((each) => each.topic === topic).map(({ record }) => record)
    return input && records.length > 0 ? [{ id: fieldOf(input.record.text, by), records }] : []
  })
  const single = pairs.filter(({ records }) => new Set(records.map((it) => it.digest)).size === 1)
  if (2 * single.length < pairs.length) return undefined
  return [as]
    .flat()
    .filter((path) => path !== ANYWHERE)
    .find((path) => single.some(({ id, records: [it] }) => fieldOf(it?.text, path) === id))
}

/** What came of an input that needs no output, such as one outside `where`, needs none either. */
function withoutExcluded(
  { evidence }: Stage,
  expectation: DeliveryExpectation,
  before: Comparison | undefined,
): DeliveryExpectation {
  const { from = '', by } = expectation
  const ids = evidence.logs
    .ofTopic(from)
    .flatMap(({ records }) => records)
    .flatMap((record) => {
      const origins = before?.matchesOf(record) ?? []
      const isExcluded = origins.length > 0 && origins.every(({ inputs }) => inputs.length === 0)
      return isExcluded ? (fieldOf(record.text, by) ?? []) : []
    })
  return without(expectation, ids)
}

function without(expectation: DeliveryExpectation, ids: readonly string[]): DeliveryExpectation {
  if (ids.length === 0) return expectation
  const { by, where } = expectation
  const given = where?.[by] ?? {}
  const condition =
    typeof given === 'object' && !('length' in given)
      ? { ...given, not: [...new Set([...[given.not ?? []].flat(), ...ids])] }
      : [given].flat().filter((each) => !ids.includes(String(each)))
  return { ...expectation, where: { ...where, [by]: condition } }
}
