// What the roles are decided from: the inputs of one application with their results, and what it has written where.

import { compareRequests, httpWorkloadsOf } from '../facts/accepted.ts'
import { inputTopics } from '../facts/backlog.ts'
import { comparisonsOf, deliveriesOf, type Match, type Pairing } from '../facts/compare.ts'
import { type ApplicationEvidence, type Located, onceForEach } from '../facts/evidence.ts'
import { firstFaultMs } from '../facts/exposure.ts'
import type { StoredRecord } from '../tap/final-logs.ts'
import { fieldOf, pathsOf, type RecordText } from '../tap/record-fields.ts'
import { isAcknowledged } from '../tap/sends.ts'
import { type Output, suggestsDeadLetters } from './declared.ts'
import { type Mention, mentionFinder } from './mentions.ts'
import { hasValue, mayBeEncrypted } from './plain-values.ts'
import { positionFinder } from './positions.ts'
import { retriedCopies } from './retried-records.ts'

/** A record or an accepted request. */
export interface Input {
  /** The record, or the id of the request. */
  readonly id: StoredRecord | string
  /** Its topic; undefined for a request. */
  readonly source: string | undefined
  readonly text: RecordText | undefined
  readonly located?: Located
  /** The application has got it before the first fault. */
  readonly isEarly: boolean
  /** The expectations that count it. */
  readonly hops: readonly { readonly pairing: Pairing; readonly match: Match }[]
  /** The expected outputs that have it. */
  readonly results: readonly string[]
}

/** A record or a row, with the time at which it was sent or first seen. */
interface Written {
  readonly text: RecordText
  readonly atMs: number
  /** The row has been deleted or changed since. */
  readonly isGone?: boolean
}

/** One input in one record or row. */
export type Entry = Written & Mention<Input>

/** The records of the input topics, and the accepted requests. */
export const inputsOf: (evidence: ApplicationEvidence) => readonly Input[] = onceForEach(
  (evidence) => [...recordsOf(evidence), ...requestsOf(evidence)],
)

/** The inputs that an output has or had. */
export function entriesOf(evidence: ApplicationEvidence, output: Output): Entry[] {
  const { history, logs } = evidence
  const inputs = inputTopics(evidence)
  // An input may have changed its form on the way to the consumer that sets it aside.
  const passed = history.reads
    .filter(({ topic }) => !inputs.has(topic) && topic !== output.name)
    .flatMap((reads) => logs.of(reads)?.records ?? [])
  let finder: ((text: RecordText) => Mention<unknown>[]) | undefined
  const passedIn = (text: RecordText): Mention<unknown>[] => {
    finder ??= mentionFinder(passed)
    return finder(text)
  }
  const all = writtenTo(evidence, output)
  // A consumer may keep its own offsets, so a position alone needs a declaration. Rows that change are such offsets.
  const keepsRows = all.every(({ isGone }) => !isGone)
  const mentionsIn = (text: RecordText): Mention<Input>[] => {
    const byContent = finderOf(evidence)(text)
    const byPosition = byContent[0] || !keepsRows ? [] : positionsOf(evidence)(text)
    return byPosition[0] ? [{ inputs: byPosition, holds: 'part' }] : byContent
  }
  return all.flatMap((written) =>
    mentionsIn(written.text).map((mention): Entry => {
      const isPassed =
        mention.holds !== 'whole' && passedIn(written.text).some(({ holds }) => holds === 'whole')
      const [input] = mention.inputs
      // No content can decide about encrypted letters, and runs that have passed with them must go on passing.
      const isEncrypted =
        output.kind === 'topic' &&
        mayBeEncrypted(written.text, input?.text) &&
        suggestsDeadLetters(output.name, input?.source)
      const isEnough =
        isPassed ||
        isEncrypted ||
        (mention.holds === 'part' && hasUsedFields(evidence, written.text, input))
      return { ...written, ...mention, ...(isEnough && { holds: 'whole' }) }
    }),
  )
}

/** Whether an output got the inputs of each source before the faults, but for a last few that were on their way. */
export function gotFirstInputs(
  evidence: ApplicationEvidence,
  output: Output,
  share: number,
): boolean {
  const inputs = inputsOf(evidence)
  const early = inputs.filter(({ isEarly }) => isEarly)
  const [mentionsIn, faultMs] = [mentionFinder(early), firstFaultMs(evidence.history)]
  const first = writtenTo(evidence, output).filter(({ atMs }) => atMs < faultMs)
  const named = new Set(first.flatMap(({ text }) => mentionsIn(text).map((it) => it.inputs[0])))
  return [...new Set(inputs.map(({ source }) => source))].every((source) => {
    const own = early.filter((each) => each.source === source)
    const done = own.filter(({ results }) => results.length > 0)
    const owed = done[0] ? done : own
    return owed.filter((each) => named.has(each)).length / owed.length >= share
  })
}

/** An application may parse only the fields that it needs, and write just those to its dead letters. */
function hasUsedFields(
  evidence: ApplicationEvidence,
  output: RecordText,
  input: Input | undefined,
): boolean {
  const used = new Set(usedFieldsOf(evidence).flatMap((path) => fieldOf(input?.text, path) ?? []))
  // One of them is the id.
  return used.size > 1 && [...used].every((value) => hasValue(output, value))
}

/** The fields of the inputs that were seen in results without faults, or that a total adds up. */
const usedFieldsOf = onceForEach((evidence): string[] => {
  const { logs, plan } = evidence
  const sent = inputsOf(evidence)
    .filter(({ isEarly }) => isEarly)
    .flatMap(({ hops }) =>
      hops.flatMap(({ match }) => match.outputs.flatMap((it) => it.record.text ?? [])),
    )
  const copied = [...sent, ...logs.tables.flatMap(({ results = [] }) => results)].flatMap(
    (result) =>
      finderOf(evidence)(result).flatMap(({ inputs: [input] }) =>
        pathsOf(input?.text).filter(
          (path) => path.startsWith('value.') && hasValue(result, fieldOf(input?.text, path) ?? ''),
        ),
      ),
  )
  return [
    ...new Set([
      ...copied,
      ...(plan.totals ?? []).flatMap(({ of }) => (of === 'count' ? [] : (of ?? []))),
    ]),
  ]
})

/** Finds the inputs that a record or a row has. */
export const finderOf: (evidence: ApplicationEvidence) => (text: RecordText) => Mention<Input>[] =
  onceForEach((evidence) =>
    mentionFinder(inputsOf(evidence), [...new Set(deliveriesOf(evidence).map(({ by }) => by))]),
  )

const positionsOf = onceForEach((evidence) => positionFinder(inputsOf(evidence)))

function writtenTo(
  { history, logs }: ApplicationEvidence,
  { kind, name }: Output,
): readonly Written[] {
  if (kind !== 'topic') return logs.tables.find((each) => each.name === name)?.rows ?? []
  const stored = new Set(
    logs.ofTopic(name).flatMap(({ records }) => records.map((it) => it.digest)),
  )
  return history.sends.all
    .filter((send) => send.topic === name && (isAcknowledged(send) || send.acks === 0))
    .flatMap(({ records, atMs, acks, isTransactional }) =>
      records.flatMap(({ text, digest }) =>
        text && (stored.has(digest) || (acks !== 0 && !isTransactional)) ? { text, atMs } : [],
      ),
    )
}

function recordsOf(evidence: ApplicationEvidence): Input[] {
  const { history, logs } = evidence
  const faultMs = firstFaultMs(history)
  const hopsOf = new Map<StoredRecord, Input['hops']>()
  for (const pairing of comparisonsOf(evidence))
    for (const match of pairing.matches)
      for (const { record } of match.inputs)
        hopsOf.set(record, [...(hopsOf.get(record) ?? []), { pairing, match }])
  return [...inputTopics(evidence)]
    .flatMap((topic) => logs.ofTopic(topic))
    .flatMap((log) => {
      const { topic, partition } = log
      const times = history.readsOf(log)?.firstFetchTimes()
      return log.records
        .filter((record) => !retriedCopies(evidence).has(record))
        .map((record): Input => {
          const hops = hopsOf.get(record) ?? []
          return {
            id: record,
            source: topic,
            text: record.text,
            located: { topic, partition, record },
            isEarly: (times?.get(record.offset) ?? Infinity) < faultMs,
            hops,
            results: hops.flatMap(({ match }) => match.outputs.map((each) => each.topic)),
          }
        })
    })
}

function requestsOf(evidence: ApplicationEvidence): Input[] {
  const faultMs = firstFaultMs(evidence.history)
  return httpWorkloadsOf(evidence.plan).flatMap((params, at) => {
    const { accepted, targets } = compareRequests(evidence, params, at)
    return accepted.map(({ request: { id, body = null, atMs }, isStored }) => ({
      id,
      source: undefined,
      text: { key: id, value: body, headers: [] },
      isEarly: atMs < faultMs,
      hops: [],
      results: isStored ? targets : [],
    }))
  })
}
