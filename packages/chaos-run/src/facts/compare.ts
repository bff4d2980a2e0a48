// Pairs the input records of an expectation with their output, and with the attempts to send it.

import {
  ANYWHERE,
  type DeliveryExpectation,
  type ExtraKind,
  isReceiver,
  isStore,
} from '@actorlog/chaos/plan'
import { retriedCopies } from '../roles/retried-records.ts'
import { partitionName } from '../tap/events.ts'
import type { FinalLog } from '../tap/final-logs.ts'
import { fieldOf, idFinder } from '../tap/record-fields.ts'
import { identityOfText, type RecordSummary } from '../tap/record-summary.ts'
import { isAcknowledged, type Send } from '../tap/sends.ts'
import { owesDeduplication } from './duplicate-events.ts'
import { type ApplicationEvidence, type Located, onceForEach } from './evidence.ts'
import { abortedRecords, extrasOf } from './feed.ts'
import { selects } from './where.ts'

/** Room for two UUIDs. */
const LABEL_MAX = 80
/** HTTP defines these to have the same effect however often they are made. */
const IDEMPOTENT_CALL = /^(PUT|DELETE) /

/** The record at `index` of a batch that was sent. */
export interface SentRecord {
  readonly send: Send
  readonly index: number
}

/** The records that have one id. */
export interface Match {
  readonly inputs: Located[]
  /** Inputs that need no output: the feed's duplicates, tombstones and malformed records, and those outside `where`. */
  readonly extras: (Located & { readonly kind: ExtraKind | 'excluded' })[]
  readonly outputs: Located[]
  /** To any topic, in the order of time. */
  readonly attempts: SentRecord[]
}

/** The inputs of an expectation, each with its output. Whether that is enough, only the ledger says. */
export interface Pairing {
  readonly expectation: DeliveryExpectation
  /** Its `to`. */
  readonly targets: readonly string[]
  readonly matches: readonly Match[]
  /** Of the ids that only aborted records of a feed have. */
  readonly aborted: readonly Match[]
  /** The inputs that count, and have nothing at `by`. */
  readonly unnamed: number
  /** Why the comparison says nothing, if so. */
  readonly obstacle: string | undefined
  /** Those whose id is in a record that the application has written. */
  matchesOf(record: RecordSummary): readonly Match[]
}

/** How the output of an expectation compares with its input. */
export interface Comparison extends Pairing {
  readonly missing: readonly Match[]
  readonly duplicated: readonly Match[]
}

/** Compares one expectation, which the plan need not have. */
export function compare(
  evidence: ApplicationEvidence,
  expectation: DeliveryExpectation,
): Comparison {
  const { history, logs, plan } = evidence
  const { from, by, where, delivery } = expectation
  const targets = [expectation.to].flat()
  const places = [expectation.as ?? by].flat()
  const sources = from === undefined ? [] : logs.ofTopic(from)
  const written = targets.flatMap((topic) => logs.ofTopic(topic))
  const found = new Map<number, Match>()
  const ids = new Set<string>()
  const matchOf = (identity: number): Match => {
    const match = found.get(identity) ?? { inputs: [], extras: [], outputs: [], attempts: [] }
    found.set(identity, match)
    return match
  }
  const identityOf = ({ identities, text }: RecordSummary, path: string): number | undefined => {
    if (history.bys.includes(path)) return identities[history.bys.indexOf(path)]
    const id = fieldOf(text, path)
    return id === undefined ? undefined : identityOfText(id)
  }
  let unnamed = 0
  // An application may go on storing rows until its last moment; those from after the faults need not be waited for.
  const healedMs = history.events.findLast(({ type }) => type === 'healed')?.atMs ?? Infinity
  for (const log of sources) {
    const extras = extrasOf(plan, log)
    const isNamedById = by !== 'key' && (isToStore(expectation) || sharesKeys(log, extras))
    for (const record of log.records) {
      if (retriedCopies(evidence).has(record)) continue
      const identity = identityOf(record, by)
      const isExcluded =
        (where && !selects(where, record.text)) || (record.absentMs ?? 0) > healedMs
      const kind = extras.get(record) ?? (isExcluded ? 'excluded' : undefined)
      const id = isNamedById ? fieldOf(record.text, by) : undefined
      const located = { topic: log.topic, partition: log.partition, record, ...labelOf(id) }
      if (identity === undefined) unnamed += kind === undefined ? 1 : 0
      else if (kind === undefined) matchOf(identity).inputs.push(located)
      else matchOf(identity).extras.push({ ...located, kind })
      if (places.includes(ANYWHERE)) ids.add(fieldOf(record.text, by) ?? '')
    }
  }
  const inputs = sources.reduce((sum, { records }) => sum + records.length, 0)
  const aborted = abortedRecords(plan, from ?? '', inputs).flatMap((record) => {
    const id = fieldOf(record, by)
    if (id === undefined || found.has(identityOfText(id))) return []
    ids.add(id)
    return [matchOf(identityOfText(id))]
  })
  if (from === undefined && targets.some(isReceiver))
    for (const { id } of [...history.http.accepted, ...history.http.unknown]) ids.add(id)
  const idsIn = idFinder(ids)
  const matchesAt = (record: RecordSummary, paths: readonly string[]): Match[] => {
    const identities = paths.flatMap((path) =>
      path === ANYWHERE ? idsIn(record.text).map(identityOfText) : (identityOf(record, path) ?? []),
    )
    return [...new Set(identities)].flatMap((each) =>
      from === undefined ? matchOf(each) : (found.get(each) ?? []),
    )
  }
  for (const { topic, partition, records } of written)
    for (const record of records)
      for (const { outputs } of matchesAt(record, places)) {
        const call = isReceiver(topic) ? (record.text?.key ?? '') : ''
        // Without an input record, only the id of its request tells one call from another.
        const [id] = call && from === undefined ? idsIn(record.text) : []
        const isSame = (it: Located): boolean => it.record.text?.key === call
        if (!IDEMPOTENT_CALL.test(call) || !outputs.some(isSame))
          outputs.push({ topic, partition, record, ...labelOf(id) })
      }
  for (const send of history.sends.all) {
    // A retry or dead-letter topic usually gets the record as it came.
    const paths = targets.includes(send.topic) ? places : from === undefined ? [] : [...places, by]
    for (const [index, record] of send.records.entries())
      for (const { attempts } of matchesAt(record, paths)) attempts.push({ send, index })
  }
  const matches = [...found.values()].filter(
    (each) => (from === undefined ? each.outputs : each.inputs).length > 0,
  )
  const read = [...sources, ...written]
  const partial = read.find(({ unknownFrom }) => Number.isFinite(unknownFrom))
  const trimmed = written.find(({ startOffset }) => startOffset > 0)
  const needsText =
    where !== undefined || [by, ...places].some((path) => !history.bys.includes(path))
  const large = read.find(({ records }) => needsText && records.some(({ text }) => !text))
  const obstacle = [
    partial && (partial.problem ?? `${partial.topic} could not be read to its end`),
    trimmed && `records of ${trimmed.topic} were deleted during the run`,
    large && `${large.topic} is too large to look into each of its records`,
    matches.length === 0 &&
      `${from ?? targets.join(' or ')} has no record with a ${by}${where && unnamed === 0 ? ' that where selects' : ''}`,
  ].find((each) => typeof each === 'string')
  const judged = obstacle === undefined ? matches : []
  // Compaction leaves one record for each key.
  const isCounted = delivery !== 'at-least-once' && !read.some(({ isCompacted }) => isCompacted)
  const isCompactedAway = ({ send }: SentRecord): boolean =>
    targets.includes(send.topic) &&
    logs.of(send)?.isCompacted === true &&
    isAcknowledged(send) &&
    !send.isTransactional
  // A store must have one row for an id, however often the application before has sent it.
  const isOnce = isToStore(expectation) && evidence.relayed?.includes(from ?? '')
  const isMissing = ({ inputs, outputs, attempts }: Match): boolean =>
    outputs.length < (isCounted && !isOnce ? inputs.length : 1) && !attempts.some(isCompactedAway)
  const mayRepeat = !owesDeduplication(plan, evidence.policy)
  const isDuplicated = ({ inputs, extras, outputs }: Match): boolean =>
    outputs.length >
    Math.max(1, isOnce ? 1 : inputs.length) +
      extras.filter(({ kind }) => mayRepeat || kind !== 'duplicate').length
  return {
    expectation,
    targets,
    matches: judged,
    missing: delivery === 'at-most-once' ? [] : judged.filter(isMissing),
    duplicated: isCounted ? judged.filter(isDuplicated) : [],
    aborted,
    unnamed,
    obstacle,
    matchesOf: (record) => matchesAt(record, places),
  }
}

/** Compares each expectation of the plan. The roles decide which of the missing inputs are set aside. */
export const comparisonsOf: (evidence: ApplicationEvidence) => readonly Comparison[] = onceForEach(
  (evidence) => deliveriesOf(evidence).map((each) => compare(evidence, each)),
)

/** Whether a key does not tell which of the inputs is meant. */
function sharesKeys({ records }: FinalLog, extras: ReturnType<typeof extrasOf>): boolean {
  const inputs = records.filter((record) => !extras.has(record))
  return new Set(inputs.map(({ label }) => label)).size < inputs.length
}

function labelOf(id: string | undefined): Pick<Located, 'label'> {
  return id === undefined ? {} : { label: `id ${JSON.stringify(id.slice(0, LABEL_MAX))}` }
}

/** Whether a store has had the row of an input that now has none. */
export function hasDeletions({ logs }: ApplicationEvidence, pairing: Pairing): boolean {
  return pairing.targets
    .flatMap((store) => logs.ofTopic(store)[0]?.gone ?? [])
    .some((row) => pairing.matchesOf(row).some(({ outputs }) => outputs.length === 0))
}

/** Whether the main output of an expectation is a store. */
export function isToStore({ to }: Pick<DeliveryExpectation, 'to'>): boolean {
  return isStore([to].flat()[0])
}

/** When a match's output was first sent at or after a time; of a store, when it was first seen there. */
export function outputMs(comparison: Pairing, match: Match, sinceMs = 0): number | undefined {
  const row = match.outputs.find(({ topic }) => isStore(topic))
  const sent = outputAttempts(comparison, match).find(({ send }) => send.atMs >= sinceMs)
  return row?.record.timestamp ?? sent?.send.atMs
}

/** The attempts to send a match's output to the topics that expect it. */
export function outputAttempts({ targets }: Pairing, { attempts }: Match): readonly SentRecord[] {
  return attempts.filter(({ send }) => targets.includes(send.topic))
}

/** Whether the application has tried to send a match's output, even if no broker got it: then it did not filter it. */
export function attemptedTest(
  { history }: ApplicationEvidence,
  comparison: Pairing,
): (match: Match) => boolean {
  const held = new Set(
    history.dropped.flatMap(({ topic, record }) =>
      comparison.targets.includes(topic) ? comparison.matchesOf(record) : [],
    ),
  )
  return (match) => held.has(match) || outputAttempts(comparison, match).length > 0
}

/** Whether a later record of the partition has output. A window or a join holds the last ones until more come. */
export function followedTest({ matches }: Pairing): (match: Match) => boolean {
  const last = new Map<string, number>()
  for (const input of matches.flatMap(({ inputs, outputs }) => (outputs.length > 0 ? inputs : [])))
    last.set(
      partitionName(input),
      Math.max(input.record.offset, last.get(partitionName(input)) ?? 0),
    )
  return ({ inputs }) =>
    inputs.every((each) => each.record.offset < (last.get(partitionName(each)) ?? 0))
}

/** The expectations about topics; with `topic`, those that the user has stated for its output. */
export function deliveriesOf(
  { plan, isInferred }: ApplicationEvidence,
  topic?: string,
): DeliveryExpectation[] {
  const all = (plan.expect ?? []).filter((each) => 'to' in each)
  if (topic === undefined) return all
  return isInferred ? [] : all.filter(({ to }) => [to].flat().includes(topic))
}

/** Whether the user has said `at-most-once` of a topic. */
export function allowsLoss(evidence: ApplicationEvidence, topic: string): boolean {
  const stated = deliveriesOf(evidence, topic)
  return stated.length > 0 && stated.every(({ delivery }) => delivery === 'at-most-once')
}
