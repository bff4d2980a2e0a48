// Compares an application's output with its input, as `expect` states it.
import type { DeliveryExpectation } from '../plan/application.ts'
import type { LostRecord } from './check-lost.ts'
import type { TopicPartition } from './events.ts'
import { type Explanation, explainDuplicated, explainMissing } from './explain-output.ts'
import type { FinalLog, StoredRecord } from './final-logs.ts'
import type { ApplicationEvidence, ApplicationFinding } from './finding.ts'
import { counted, storyOf } from './story.ts'

/** Explaining a record searches the history, so only the first ones are explained. */
export const EXPLAINED_MAX = 200

/** A record, and its partition. */
export interface Located extends TopicPartition {
  readonly record: StoredRecord
}

/** The input and output records that have one identity. */
export interface Match {
  readonly identity: number
  /** The position of the identity in each `RecordSummary`. */
  readonly by: number
  readonly inputs: Located[]
  readonly outputs: Located[]
}

/** How the output of an expectation compares with its input. */
export interface Comparison {
  readonly expectation: DeliveryExpectation
  readonly matches: readonly Match[]
  readonly missing: readonly Match[]
  readonly duplicated: readonly Match[]
  /** Why the comparison says nothing, if so. */
  readonly obstacle: string | undefined
}

/** Compares each expectation about topics. */
export function compareAll(evidence: ApplicationEvidence): readonly Comparison[] {
  return (evidence.plan.expect ?? []).flatMap((each) =>
    'to' in each ? [compare(evidence, each)] : [],
  )
}

function compare(
  { history, logs }: ApplicationEvidence,
  expectation: DeliveryExpectation,
): Comparison {
  const { from, to, delivery } = expectation
  const by = history.bys.indexOf(expectation.by)
  const sources = from === undefined ? [] : logs.ofTopic(from)
  const targets = logs.ofTopic(to)
  const found = new Map<number, Match>()
  const collect = (side: 'inputs' | 'outputs', { topic, partition, records }: FinalLog): void => {
    for (const record of records) {
      const identity = record.identities[by]
      if (identity === undefined) continue
      const match = found.get(identity) ?? { identity, by, inputs: [], outputs: [] }
      found.set(identity, match)
      match[side].push({ topic, partition, record })
    }
  }
  for (const log of sources) collect('inputs', log)
  for (const log of targets) collect('outputs', log)
  const matches = [...found.values()].filter((each) => from === undefined || each.inputs.length > 0)
  const isExact = delivery === 'exactly-once'
  const partial = [...sources, ...targets].find(({ unknownFrom }) => Number.isFinite(unknownFrom))
  const trimmed = targets.find(({ startOffset }) => startOffset > 0)
  let obstacle: string | undefined
  if (matches.length === 0) obstacle = `${from ?? to} has no record with a ${expectation.by}`
  if (trimmed !== undefined) obstacle = `records of ${to} were deleted during the run`
  if (partial !== undefined) obstacle = `${partial.topic} could not be read to its end`
  const judged = obstacle === undefined ? matches : []
  // Compaction leaves one record for each key.
  const isCounted = isExact && ![...sources, ...targets].some(({ isCompacted }) => isCompacted)
  return {
    expectation,
    matches: judged,
    missing: judged.filter(
      ({ inputs, outputs }) => outputs.length < (isCounted ? inputs.length : 1),
    ),
    duplicated: judged.filter(
      ({ inputs, outputs }) => isCounted && outputs.length > Math.max(1, inputs.length),
    ),
    obstacle,
  }
}

/** What the other checks have found, so that one cause is reported once. */
export interface Known {
  readonly lost: readonly LostRecord[]
  readonly findings: readonly ApplicationFinding[]
  /** The application has finished with its input, so that output which is missing will not come. */
  readonly isSettled: boolean
}

/** The findings of one comparison. */
export function checkComparison(
  evidence: ApplicationEvidence,
  comparison: Comparison,
  known: Known,
): ApplicationFinding[] {
  const { from, to, delivery, ordered } = comparison.expectation
  const isInferred = evidence.isInferred === true
  const lost = new Set(
    known.lost
      .filter(({ send }) => send.topic === to)
      .map(({ record }) => record.identities[comparison.matches[0]?.by ?? 0]),
  )
  const isReported = (check: ApplicationFinding['check'], topic: string | undefined): boolean =>
    known.findings.some(
      (each) =>
        each.check === check && each.severity === 'violation' && each.record?.topic === topic,
    )
  const missing = comparison.missing
    .filter(({ identity }) => !lost.has(identity))
    .filter((match) => (known.isSettled ? isPassed : isCommitted)(evidence, match))
  const explained = missing
    .slice(0, EXPLAINED_MAX)
    .map((match) => explainMissing(evidence, match, to))
    .filter(({ cause }) => cause !== 'committed-ahead' || !isReported('committed-unfetched', from))

  const duplicated = comparison.duplicated
    .slice(0, EXPLAINED_MAX)
    .map((match) => explainDuplicated(evidence, match, to))
    .filter(({ cause }) => cause !== 'retry' || !isReported('duplicated-by-retry', to))
  const subject = (count: number): string =>
    `${counted(count, 'record')}${from === undefined ? '' : ` of ${from}`}`
  return [
    ...byCause(explained, missing.length).map(({ count, ...rest }) => ({
      ...rest,
      check: 'output-missing' as const,
      severity: 'violation' as const,
      summary: `${subject(count)} never reached ${to}${isInferred ? '' : `, which expects ${delivery}`}`,
      count,
    })),
    ...byCause(duplicated, comparison.duplicated.length).map(({ count, ...rest }) => ({
      ...rest,
      check: 'output-duplicated' as const,
      severity: isInferred ? ('note' as const) : ('violation' as const),
      summary: `${subject(count)} reached ${to} more than once${isInferred ? '' : ', which expects exactly-once'}`,
      count,
    })),
    ...(ordered && !isReported('reordered-by-retry', to) ? checkOrder(evidence, comparison) : []),
  ]
}

/** The application has fetched the input, or begun behind it. What it has not reached is a backlog. */
function isPassed(evidence: ApplicationEvidence, match: Match): boolean {
  const hasReached = match.inputs.every((input) => {
    const reads = evidence.history.readsOf(input)
    return reads !== undefined && input.record.offset < Math.max(reads.fetchedEnd, reads.position)
  })
  return hasReached || isCommitted(evidence, match)
}

/** Every group is past the input, and the instance that committed it has ended. */
function isCommitted({ history }: ApplicationEvidence, { inputs }: Match): boolean {
  const instances = history.events.filter(({ type }) => type === 'started').length
  return inputs.every(({ record: { offset }, ...place }) => {
    const reads = history.readsOf(place)
    const commit = reads?.commits.find((each) => !each.isRefused && each.offset > offset)
    if (reads === undefined || commit === undefined || commit.isTransactional) return false
    return commit.instance < instances && Math.min(...reads.committedOffsets().values()) > offset
  })
}

/** The first record of each cause. Records that were not explained are counted with the last one that was. */
function byCause(
  explanations: readonly Explanation[],
  total: number,
): Pick<ApplicationFinding, 'blame' | 'count' | 'record' | 'story' | 'remedy'>[] {
  const causes = new Map<string, { first: Explanation; count: number }>()
  const timeOf = ({ story }: Explanation): number => story.at(-1)?.atMs ?? 0
  for (const [at, each] of explanations.entries()) {
    const entry = causes.get(each.cause) ?? { first: each, count: 0 }
    causes.set(each.cause, entry)
    if (timeOf(each) < timeOf(entry.first)) entry.first = each
    entry.count += at === explanations.length - 1 ? 1 + Math.max(0, total - EXPLAINED_MAX) : 1
  }
  return [...causes.values()].map(({ first: { cause: _, ...first }, count }) => ({
    blame: 'application',
    ...first,
    count,
  }))
}

/** Kafka orders only within a partition. Redelivery repeats earlier records, so first copies are compared. */
function checkOrder(evidence: ApplicationEvidence, comparison: Comparison): ApplicationFinding[] {
  const pairs = comparison.matches
    .flatMap(({ inputs: [input], outputs: [output] }) =>
      input && output ? [{ input, output }] : [],
    )
    .sort((a, b) => a.input.record.offset - b.input.record.offset)
  const latest = new Map<string, (typeof pairs)[number]>()
  const swapped = pairs.flatMap((pair) => {
    const route = `${pair.input.partition} ${pair.output.partition}`
    const earlier = latest.get(route)
    if (earlier !== undefined && earlier.output.record.offset > pair.output.record.offset)
      return [{ earlier, later: pair }]
    latest.set(route, pair)
    return []
  })
  const [first] = swapped
  if (first === undefined) return []
  const steps = [first.later, first.earlier].map(({ input, output }) => {
    const send = evidence.history.sends.all.find(
      ({ topic, records }) =>
        topic === output.topic && records.some(({ digest }) => digest === output.record.digest),
    )
    const text = `${input.record.label}, offset ${input.record.offset} of ${input.topic}-${input.partition}, was stored at offset ${output.record.offset} of ${output.topic}-${output.partition}`
    return { atMs: send?.atMs ?? 0, text }
  })
  const { topic, partition, record } = first.later.input
  return [
    {
      check: 'output-reordered',
      severity: 'violation',
      blame: 'application',
      summary: `${counted(swapped.length, 'record')} of ${topic} reached ${comparison.expectation.to} before earlier ones`,
      count: swapped.length,
      record: { label: record.label, topic, partition, offset: record.offset },
      story: storyOf(steps, `it is ahead of the earlier ${first.earlier.input.record.label}`),
      remedy: 'process the records of a partition one after another, with an idempotent producer',
    },
  ]
}
