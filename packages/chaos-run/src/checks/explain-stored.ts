// Finds in the history why a record has no row or several, and why a row has no record. No request shows the write
// itself, so a cause is named only where the fetches, the commits and the faults leave no other.

import { isReceiver } from '@actorlog/chaos/plan'
import { plural } from '@actorlog/io-interfaces/wording'
import { errorOf } from '@actorlog/protocol'
import { attemptedTest, type Match, outputAttempts, type Pairing } from '../facts/compare.ts'
import type { ApplicationEvidence, Located } from '../facts/evidence.ts'
import {
  type Disturbance,
  disturbancesOf,
  endAfter,
  failsCalls,
  isEnd,
  withHolds,
  within,
} from '../facts/exposure.ts'
import { commitStep, lastFault, mayFailSend, storyOf } from '../facts/story.ts'
import { tableOf } from '../facts/tables.ts'
import { finderOf } from '../roles/traffic.ts'
import type { Step } from '../tap/events.ts'
import { fieldOf, pathsOf } from '../tap/record-fields.ts'
import type { RecordSummary } from '../tap/record-summary.ts'
import { isAcknowledged, type Send } from '../tap/sends.ts'
import { partitionsRemedy, WITHOUT_AUTO_COMMIT } from './explain-commit.ts'
import { COMMIT_OLDEST, type Explanation, explanation, stepsOf, traceOf } from './explain-output.ts'
import { unstoredSteps } from './explain-unstored.ts'
import type { Cause } from './finding.ts'
import { stoppedWorkers } from './ledger/stopped-worker.ts'
import { startRemedy } from './remedies.ts'

/** A process that ends so soon after a commit may not have come to the write behind it. */
const AFTER_COMMIT_MS = 500
/** A row may wait so long for the next poll of its outbox. */
const OUTBOX_MS = 5_000

const MARK = 'write the mark in the same transaction as the row'
const OVERTAKEN =
  'the row was committed late, behind later ones; if a relay goes on from the highest id or time that it has sent, mark each row as sent instead'

export function remediesOf(store: string, isCommitted = true): Partial<Record<Cause, string>> {
  const [write, done] = isReceiver(store) ? ['call', 'has succeeded'] : ['write', 'is committed']
  const [passed, before] = isCommitted
    ? ['the offset was committed', 'the commit']
    : ['the consumer went on', 'the next record']
  return {
    'commit-first': `the offset is committed before the record is processed; commit it only after the ${write} ${done}, ${WITHOUT_AUTO_COMMIT}`,
    'not-flushed': `the process ended with its offset committed and its ${write} not done; at SIGTERM, finish the work before the last commit`,
    'taken-as-done': `the record or its batch came again, and was passed over; if its id is marked as processed before the ${write}, ${isReceiver(store) ? 'mark it afterwards' : `${MARK}; if a duplicate key drops a batch, ignore the conflict of each row`}`,
    'store-error': `the ${write} failed, and ${passed} all the same; do not swallow the error: repeat the ${write} until it succeeds, or stop before ${before}; if processed ids are marked, the mark must fail with the ${write}`,
    'delivered-again': isReceiver(store)
      ? "the call is repeated; send the record's id as its Idempotency-Key header"
      : `the write is not idempotent; give the id a unique index and ignore the conflict, or if processed ids are marked, ${MARK}`,
  }
}

/** A table of marks that is written just before the row looks like an inbox, if a read falls between the two. */
function inboxRemedy(inbox: string): string {
  return `the input passes through table ${inbox}, and counted as done before this write was committed; mark or delete its row there in the same transaction as the write, and commit its offset only when ${inbox} has it; if ${inbox} only marks processed ids, ${MARK}`
}

/** Why a fetched record has no row. `suspects` are the faults that it may have met. */
export function explainNoRow(
  evidence: ApplicationEvidence,
  { targets: [store = ''], matches }: Pairing,
  input: Located,
  suspects: readonly Disturbance[],
): Explanation {
  const { fetches, commit, steps } = traceOf(evidence, input, [])
  const inbox = inboxWith(evidence, store, input)
  const stopped = stoppedWorkers(evidence).find(
    (it) => it.store === store && it.stuck.has(input.record),
  )
  const told = (cause: Cause, ...faults: (Disturbance | undefined)[]): Explanation => {
    const story = [...steps, ...(commit ? [commitStep(input, commit)] : []), ...held(faults)]
    const ending = `${store} does not have it`
    if (stopped) return explanation(input, 'stopped', storyOf(story, ending), stopped.remedy)
    // Behind an inbox, the commits of offsets say nothing about the work.
    return inbox === undefined || cause === 'dropped'
      ? explanation(
          input,
          cause,
          storyOf(story, ending),
          cause === 'latest'
            ? startRemedy(evidence, input.topic)
            : remediesOf(store, commit !== undefined)[cause],
        )
      : explanation(input, 'done-first', storyOf(story, ending), inboxRemedy(inbox))
  }
  const [first, last] = [fetches[0], fetches.at(-1)]
  if (suspects.length === 0 || !first || !last) return told('dropped')
  const endOf = (instance: number): Disturbance | undefined =>
    suspects.find((it) => isEnd(it) && 'instance' in it.event && it.event.instance === instance)
  if (!commit) {
    const fault = suspects.find((it) => isEnd(it) || failsCalls(it))
    if (fault === undefined) return told('dropped')
    // A start at the end shows only in a partition that has got records meanwhile, which may be another one.
    const startsAtEnd = evidence.history.reads.some(
      ({ topic, latestStarts }) =>
        topic === input.topic && latestStarts.some(({ atMs }) => atMs > last.atMs),
    )
    if (startsAtEnd && endOf(last.instance)) return told('latest', endOf(last.instance))
    // A process that has exited at the first failure after its fetch has not swallowed the error.
    const exit = endAfter(evidence, first.instance, first.atMs)
    const failure = suspects.find((it) => failsCalls(it) && it.toMs >= first.atMs)
    if (exit?.kind === 'exit' && failure && exit.fromMs <= failure.toMs)
      return told('taken-as-done', failure, exit)
    return told(failsCalls(fault) ? 'store-error' : 'taken-as-done', fault)
  }
  // A process that has stored a later record had got past this one.
  const isPassed = ({ event }: Disturbance): boolean =>
    matches.some(
      ({ inputs: [later], outputs: [row] }) =>
        later?.partition === input.partition &&
        later.record.offset > input.record.offset &&
        row !== undefined &&
        row.record.timestamp < event.atMs,
    )
  const end = endOf(commit.instance)
  const lost = evidence.history.dropped.find(({ instance }) => instance === commit.instance)
  const heldMs = end?.event.type === 'crashed' ? end.event.heldSinceMs : undefined
  // Its call has failed, and the send that followed, such as a dead letter, was lost in the crash.
  const failed = suspects.findLast(
    (it) => failsCalls(it) && last.atMs <= it.fromMs && it.fromMs <= commit.atMs,
  )
  if (lost && failed && heldMs !== undefined && heldMs <= failed.toMs + AFTER_COMMIT_MS)
    return {
      ...told('store-error', failed, end),
      remedy: `after the failure, the offset was committed while the send to ${lost.topic} was still on its way; await that send before the commit`,
    }
  const letter = failed && lastSendAbout(evidence, input, commit.instance, failed.fromMs)
  if (letter?.result && !isAcknowledged(letter) && letter.result.atMs <= commit.atMs)
    return {
      ...told('store-error', failed),
      remedy: `after the failure, the offset was committed although the send to ${letter.topic} had failed with ${errorOf(letter.result.errorCode).name}; repeat that send until it succeeds, or stop before the commit`,
    }
  const early = end?.event.type === 'terminated' ? 'not-flushed' : 'commit-first'
  const earlier = fetches.flatMap((it) =>
    it.instance === commit.instance ? [] : (endOf(it.instance) ?? []),
  )
  // The next crash may come soon after a process has passed over a repeated record and gone on to others.
  const hasGoneOn = ({ fromMs }: Disturbance): boolean =>
    earlier.length > 0 &&
    evidence.history.reads.some(({ fetches, commits }) =>
      [...fetches, ...commits].some(
        (it) => it.instance === commit.instance && it.atMs > commit.atMs && it.atMs <= fromMs,
      ),
    )
  const isAtCommit =
    end !== undefined &&
    end.fromMs - commit.atMs <= AFTER_COMMIT_MS &&
    !isPassed(end) &&
    !hasGoneOn(end)
  const isOwnCommit = 'offset' in commit && commit.offset === input.record.offset + 1
  // It shares its fetch and its commit with records that came again, and a batch may be dropped for one of them.
  const reads = evidence.history.readsOf(input)
  const again = reads?.fetches.findLast(
    ({ from, to, instance }) => instance < first.instance && from <= first.from && first.from < to,
  )
  const isInRepeatedBatch = again !== undefined && reads?.commitOf(first.from) === commit
  if (isAtCommit && isInRepeatedBatch && earlier.length === 0)
    return told('unknown', endAfter(evidence, again.instance, 0), end)
  if (isAtCommit && (earlier.length === 0 || isOwnCommit)) {
    const usual = told(early, end)
    const remedy = usual.cause === early && partitionsRemedy(evidence, commit, end, usual.remedy)
    return remedy ? { ...usual, remedy } : usual
  }
  // Its call was held back, and other work committed past it.
  if (
    heldMs !== undefined &&
    heldMs <= commit.atMs &&
    earlier.length === 0 &&
    !isOwnCommit &&
    !inbox
  )
    return { ...told('commit-first', end), remedy: COMMIT_OLDEST }
  // A failure after the commit explains the loss only if no earlier process had the record.
  const failedByMs = commit.atMs + (earlier.length === 0 ? AFTER_COMMIT_MS : 0)
  const failure = suspects.find(
    (it) => failsCalls(it) && it.fromMs <= failedByMs && it.toMs >= first.atMs,
  )
  if (failure && last.atMs <= failure.toMs && earlier.every((it) => it.toMs < failure.fromMs))
    return told(
      last.atMs > failure.fromMs && last !== first ? 'taken-as-done' : 'store-error',
      failure,
    )
  if (isAtCommit) return told('unknown', earlier.at(-1), end)
  // Until the record before it was stored, it had only waited for its turn.
  const before = matches.find(
    ({ inputs: [it] }) =>
      it?.partition === input.partition && it.record.offset === input.record.offset - 1,
  )?.outputs[0]?.record
  const inHand = earlier.find(({ toMs }) => toMs >= (before?.absentMs ?? 0)) ?? earlier.at(-1)
  if (inHand) return told('taken-as-done', inHand)
  if (isInRepeatedBatch) return told('taken-as-done', endAfter(evidence, again.instance, 0))
  return end && !isPassed(end) ? told(early, end) : told('unknown', ...suspects.slice(0, 2))
}

function lastSendAbout(
  evidence: ApplicationEvidence,
  { record }: Located,
  instance: number,
  sinceMs: number,
): Send | undefined {
  const mentionsIn = finderOf(evidence)
  const isAboutInput = ({ text }: RecordSummary): boolean =>
    text !== undefined &&
    mentionsIn(text).some(({ inputs }) => inputs.some((it) => it.located?.record === record))
  return evidence.history.sends.all.findLast(
    (it) => it.instance === instance && it.atMs >= sinceMs && it.records.some(isAboutInput),
  )
}

/** The table from which a worker fills this store, unless the record is missing there too. */
function inboxWith(
  evidence: ApplicationEvidence,
  store: string,
  { record }: Located,
): string | undefined {
  const { plan, logs, history } = evidence
  const { inbox } = tableOf(plan, store) ?? {}
  // The rows of a prompt worker may never be seen to wait, so any table that has the record may be its inbox.
  const tables = (plan.stores ?? []).filter(
    ({ table }) => table && (inbox === undefined ? history.worksAtPolls : table.name === inbox),
  )
  if (tables.length === 0) return inbox
  const ids = new Set(pathsOf(record.text).flatMap((path) => fieldOf(record.text, path) ?? []))
  return tables.find(({ name }) =>
    logs.ofTopic(name).some(({ records }) => records.some(({ text }) => ids.has(text?.key ?? ''))),
  )?.table?.name
}

function held(faults: readonly (Disturbance | undefined)[]): Step[] {
  return stepsOf([...new Set(faults)].flatMap((each) => each ?? []))
}

/** Why a store has an id more than once. */
export function explainRows(
  evidence: ApplicationEvidence,
  { targets: [store = ''] }: Pairing,
  { inputs, outputs, extras }: Match,
): Explanation {
  const [input, [first]] = [inputs.at(-1), outputs]
  const excess = outputs[Math.max(1, inputs.length)]?.record
  const untilMs = excess?.timestamp ?? evidence.endMs
  const { fetches, steps } = traceOf(evidence, input, [], untilMs)
  const fromMs = Math.max(fetches[0]?.atMs ?? 0, first?.record.absentMs ?? 0)
  const acting = within(
    withHolds(evidence.history),
    fromMs,
    fetches[1] ? (fetches.at(-1)?.atMs ?? 0) : untilMs,
  )
  const failure = acting.findLast(failsCalls)
  // The first end after the write is the one that has kept its offset from being committed.
  const end = acting.find(isEnd)
  // No fetch shows that the work was repeated after that end, if it is for a request, or the library has stored it.
  const isStoredWork = evidence.history.library.hasWritten
  const unseen = input === undefined || isStoredWork ? (failure ?? end) : failure
  const cause = fetches[1] ? (end ?? failure ?? acting.at(-1)) : unseen
  const isFedTwice = !fetches[1] && extras.some(({ kind }) => kind === 'duplicate')
  const keys = new Set(outputs.flatMap(({ record }) => fieldOf(record.text, 'header.key') ?? []))
  const remedy =
    keys.size > 1
      ? "the call is repeated with another Idempotency-Key; make the key of the record's id"
      : remediesOf(store)['delivered-again']
  const story = storyOf(
    [...steps, ...held([cause])],
    `${store} has it ${plural(outputs.length, 'time')}`,
    untilMs,
  )
  if (isFedTwice) return explanation(input, 'fed-twice', story)
  return fetches[1] || unseen || isStoredWork
    ? explanation(input ?? first, 'delivered-again', story, remedy)
    : explanation(input ?? first, 'unknown', story)
}

const OUTBOX =
  "write the record to an outbox table in the row's transaction, and mark it as sent only after Kafka has acknowledged it"

/** Why a row has no record. */
export function explainNoRecord(
  evidence: ApplicationEvidence,
  comparison: Pairing,
  match: Match,
): Explanation {
  const { history, endMs } = evidence
  const [row] = match.inputs
  const { absentMs = 0, timestamp = 0 } = row?.record ?? {}
  const attempts = outputAttempts(comparison, match)
  const dropped = history.dropped.filter((it) => comparison.matchesOf(it.record).includes(match))
  const last = attempts.at(-1)?.send
  const failed = last && !isAcknowledged(last) ? last.result : undefined
  const ending = `no record of ${comparison.targets.join(' or ')} has its id`
  const seen = { atMs: timestamp, text: `it was seen in ${row?.topic}` }
  if (last && failed && attempts.length > 1 && !errorOf(failed.errorCode).retriable) {
    const first = history.sends.all.find(
      (it) => it.instance === last.instance && it.result?.errorCode === failed.errorCode,
    )
    const steps = [
      seen,
      ...lastFault(history, first?.atMs ?? 0),
      ...unstoredSteps(attempts.slice(0, 2), [], undefined),
    ]
    const remedy = `its record was sent ${plural(attempts.length, 'time')}, and refused with ${errorOf(failed.errorCode).name}, which no retry cures; at such an error, create a new producer or exit`
    return explanation(row, 'refused', storyOf(steps, ending, endMs), remedy)
  }
  const end = endAfter(evidence, (dropped[0] ?? last)?.instance, absentMs)
  // A process that has sent the record of a later row had got past this one.
  const isPassed = ({ fromMs }: Disturbance): boolean =>
    fromMs > timestamp + OUTBOX_MS &&
    comparison.matches.some(
      (later) =>
        (later.inputs[0]?.record.absentMs ?? 0) >= timestamp &&
        outputAttempts(comparison, later).some(
          ({ send }) => isAcknowledged(send) && send.atMs < fromMs,
        ),
    )
  const isEnded = end !== undefined && !failed && (dropped[0] || last || !isPassed(end))
  const acting = within(disturbancesOf(history), last?.atMs ?? absentMs, failed?.atMs ?? timestamp)
    .filter(({ event }) => event.type === 'fault' && mayFailSend(event))
    .slice(-1)
  const steps = [
    seen,
    ...unstoredSteps(attempts, dropped, isEnded ? end : undefined),
    ...(isEnded ? [] : stepsOf(acting)),
  ]
  const story = storyOf(steps, ending, endMs)
  if (!isEnded && !last && acting.length === 0) {
    const slow = within(disturbancesOf(history), absentMs, timestamp).findLast(
      ({ kind }) => kind === 'slow-service' || kind === 'pause-client',
    )
    if (slow === undefined) return explanation(row, 'dropped', story)
    const told = storyOf([seen, ...stepsOf([slow])], ending, endMs)
    return explanation(row, 'overtaken', told, OVERTAKEN)
  }
  const id = row?.record.text?.key
  const isTried = attemptedTest(evidence, comparison)(match)
  const isAwaited = isTried && history.http.unanswered.has(id ?? '')
  const remedy = isAwaited
    ? `this is a dual write: the request stores the row and then sends its record, and nothing repeats the send; ${OUTBOX}`
    : `the row is stored, and nothing sends its record again; if an outbox has it, mark it as sent only after Kafka has acknowledged it; otherwise this is a dual write, and needs an outbox table that is written in the row's transaction`
  return explanation(row, isAwaited ? 'dual-write' : 'not-resent', story, remedy)
}
