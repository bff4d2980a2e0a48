// Finds in the history why the output for one input record is missing or doubled.

import { type Match, outputAttempts, type Pairing, type SentRecord } from '../facts/compare.ts'
import type { ApplicationEvidence, Located } from '../facts/evidence.ts'
import { type Disturbance, disturbancesOf, isEnd, within } from '../facts/exposure.ts'
import type { Retried } from '../facts/retries.ts'
import {
  commitStep,
  eventSteps,
  eventText,
  fetchStep,
  firstOf,
  isServiceFault,
  lastFault,
  mayFailSend,
  sendSteps,
  storyOf,
} from '../facts/story.ts'
import { rolesOf } from '../roles/roles.ts'
import { partitionName, type Step } from '../tap/events.ts'
import type { Acknowledgement, Commit, Fetched } from '../tap/reads.ts'
import { isAcknowledged, type Send } from '../tap/sends.ts'
import { COMMIT_POSITION, commitsAhead } from './committed-unfetched.ts'
import { partitionsRemedy, WITHOUT_AUTO_COMMIT } from './explain-commit.ts'
import { type ApplicationFinding, type Cause, named } from './finding.ts'
import { explainJump, retryRemedy, sendRemedy, startRemedy } from './remedies.ts'

/** Explaining a record searches the history, so only the first ones are explained. */
export const EXPLAINED_MAX = 200

/** The remedies of the other causes depend on the requests, if there is one. */
export const REMEDIES: Readonly<Partial<Record<Cause, string>> & Record<'commit-first', string>> = {
  'commit-first': `the offset is committed before the record is processed; commit only after the output is acknowledged, ${WITHOUT_AUTO_COMMIT}`,
  'acknowledge-first':
    'the record is acknowledged before it is processed; acknowledge it only after its output is stored',
  'not-flushed':
    'the process ended with its offset committed and its output unsent; at SIGTERM, commit only what was processed, and flush the producer before that commit',
  'taken-as-done':
    'the record came again after the crash, and was passed over; if it is marked as done before its output is acknowledged, mark it afterwards or use an outbox',
  dropped:
    'if the application filters, say with where which records count; if its output takes longer, raise within',
  diverted: 'if that topic is a right place for it, add it to the list in to',
  'committed-ahead': COMMIT_POSITION,
  'ignores-commit':
    'the consumer starts at the end though its group has a committed offset; start from that offset',
  resent:
    'the application sends a record again after an error, which an idempotent producer takes for a new one; leave the retries to the producer',
  'fed-twice':
    'the input has the record twice, as after a retry of its producer; remember the ids that were processed',
  'offsets-outside':
    'the offsets are committed outside the transaction; use sendOffsetsToTransaction',
  'new-group':
    'the offsets are committed for several groups, so a process does not find those of the one before; keep the group.id',
  'no-revoke-commit':
    'processed records are not committed when partitions are revoked; commit in the rebalance listener',
  'no-transaction':
    'output and offsets are not atomic; write both in one transaction, or expect at-least-once',
}

export const COMMIT_OLDEST =
  'a later offset is committed while the record is still being processed; commit no further than the oldest record that is not done'

const COMMIT_NEXT =
  'the committed offset is that of the last processed record, which therefore comes again; commit that offset plus 1'

const RESUME_AT_COMMIT =
  'the record was fetched again although its offset was committed; resume from the committed offset after an error or a start'

const SWALLOWED_CALL =
  'the record got no output while a service failed; do not swallow the error of that call: repeat the call until it succeeds, or stop before the commit'

/** The story of one record, and its cause. */
export interface Explanation extends Pick<ApplicationFinding, 'record' | 'story' | 'remedy'> {
  readonly cause: Cause
}

/** The first record of each cause. Records that were not explained are counted with the last one that was. */
export function byCause(
  explanations: readonly Explanation[],
  total: number,
): (Explanation & Pick<ApplicationFinding, 'blame' | 'count'>)[] {
  const causes = new Map<string, { first: Explanation; count: number }>()
  const timeOf = ({ story }: Explanation): number => story.at(-1)?.atMs ?? 0
  for (const [at, each] of explanations.entries()) {
    const entry = causes.get(each.cause) ?? { first: each, count: 0 }
    causes.set(each.cause, entry)
    if (timeOf(each) < timeOf(entry.first)) entry.first = each
    entry.count += at === explanations.length - 1 ? 1 + Math.max(0, total - EXPLAINED_MAX) : 1
  }
  return [...causes.values()].map(({ first, count }) => ({ blame: 'application', ...first, count }))
}

/** The history of one input record. */
export interface Trace {
  readonly fetches: readonly Fetched[]
  /** The first that passed the record. */
  readonly commit: Commit | Acknowledgement | undefined
  readonly steps: readonly Step[]
}

/** What the history has of an input record, and of these sends of its output. */
export function traceOf(
  { history }: ApplicationEvidence,
  input: Located | undefined,
  sends: readonly SentRecord[],
  untilMs: number = Number.POSITIVE_INFINITY,
): Trace {
  const sent = sends.flatMap(({ send, index }, at) => {
    const isAgain = sends.slice(0, at).some((each) => each.send.topic === send.topic)
    return send.atMs > untilMs
      ? []
      : sendSteps(send, index, `its output was sent${isAgain ? ' again' : ''}`)
  })
  const reads = input && history.readsOf(input)
  if (input === undefined || reads === undefined)
    return { fetches: [], commit: undefined, steps: sent }
  const { offset } = input.record
  const fetches = reads.fetches.filter(
    (each) => each.from <= offset && offset < each.to && each.atMs <= untilMs,
  )
  const fetched = fetches.map((each, at) =>
    fetchStep(input, offset, each, at === 0 ? 'fetched' : 'fetched again'),
  )
  return { fetches, commit: reads.commitOf(offset), steps: [...fetched, ...sent] }
}

export function explanation(
  located: Located | undefined,
  cause: Cause,
  story: readonly Step[],
  remedy: string | undefined = REMEDIES[cause],
): Explanation {
  return { cause, story, ...(located && { record: named(located) }), ...(remedy && { remedy }) }
}

export function stepsOf(disturbances: readonly Disturbance[]): Step[] {
  return disturbances.map(({ event }) => ({ atMs: event.atMs, text: eventText(event) }))
}

/** The topic outside `to` in which the application has left the record for good, such as a dead-letter topic. */
export function divertedTo(
  evidence: ApplicationEvidence,
  comparison: Pairing,
): (match: Match) => string | undefined {
  const routes = rolesOf(evidence).flatMap(({ name, role }) =>
    (role === 'dead-letters' || role === 'unknown') && !comparison.targets.includes(name)
      ? name
      : [],
  )
  return ({ attempts }) =>
    attempts.find(({ send }) => isAcknowledged(send) && routes.includes(send.topic))?.send.topic
}

/** What is known of a record without output, besides its own history. */
export interface Circumstances {
  /** The faults that may be named as its cause. */
  readonly suspects: readonly Disturbance[]
  readonly divertedTo: string | undefined
}

/** Why an input record has no output. */
export function explainMissing(
  evidence: ApplicationEvidence,
  comparison: Pairing,
  match: Match,
  { suspects, divertedTo }: Circumstances,
): Explanation {
  const { history, endMs } = evidence
  const to = comparison.targets.join(' or ')
  const input = match.inputs.at(-1)
  const reads = input && history.readsOf(input)
  const offset = input?.record.offset ?? 0
  const { fetches, commit, steps: traced } = traceOf(evidence, input, match.attempts)
  const steps = [...traced, ...(input && commit ? [commitStep(input, commit)] : [])]
  const told = (
    cause: Cause,
    more: readonly Step[],
    ending: string,
    remedy?: string,
  ): Explanation => explanation(input, cause, storyOf([...steps, ...more], ending), remedy)
  const fetched = fetches.at(-1)
  const attempts = outputAttempts(comparison, match)
  const last = attempts.at(-1)?.send
  const never = `it was never fetched again, and ${to} has no output for it`
  const startedAtEnd = (more: readonly Step[], ending: string): Explanation | undefined => {
    const start = reads?.latestStarts.find(
      (each) => each.offset > offset && each.atMs >= (fetched?.atMs ?? 0),
    )
    if (
      reads === undefined ||
      start === undefined ||
      // A consumer may commit where it starts before it fetches there.
      (commit !== undefined && commit.atMs < (start.answer ?? start).atMs)
    )
      return undefined
    // The commit during which an instance was killed may not have been stored.
    const earlier = reads.commits.filter((each) => !each.isRefused && each.atMs < start.atMs)
    const text = `the consumer asked for the latest offset, and began at ${start.offset}`
    const { steps, remedy } = explainJump(reads, start)
    const story = storyOf([...traced, ...more, ...steps, { atMs: start.atMs, text }], ending)
    const hasOffset = start.answer === undefined ? earlier.length > 1 : start.answer.offset >= 0
    if (remedy) return explanation(input, 'reset', story, remedy)
    if (hasOffset) return explanation(input, 'ignores-commit', story)
    return explanation(input, 'latest', story, startRemedy(evidence, reads.topic))
  }
  if (reads?.wasFetched(offset) !== true && last === undefined) {
    const crash = eventSteps(history, ['crashed'], commit?.atMs ?? 0, endMs).slice(0, 1)
    if (commit !== undefined && commitsAhead(evidence, commit.group))
      return told('committed-ahead', crash, 'it was never fetched, and the group is past it')
    return (
      startedAtEnd([], 'it was never fetched') ?? told('never-fetched', [], 'it was never fetched')
    )
  }
  if (divertedTo !== undefined)
    return told('diverted', stepsOf(suspects.slice(-1)), `it is in ${divertedTo}, and not in ${to}`)
  // A send that was not stored shows by itself that the work went on until then.
  const candidates = last === undefined || last.isTransactional ? suspects : disturbancesOf(history)
  const ends = candidates.filter(({ event }) => event.type !== 'fault' && event.type !== 'paused')
  const endOf = ({ instance, atMs }: Pick<Fetched, 'instance' | 'atMs'>): Disturbance | undefined =>
    ends.find(
      ({ event }) =>
        event.atMs >= atMs && (('instance' in event && event.instance) || instance) === instance,
    )
  // An instance that ended with the record in hand, after it had committed it.
  const end = fetched && endOf(last ?? fetched)
  const isCutShort = end !== undefined && commit?.instance === fetched?.instance
  const early = commit !== undefined && 'from' in commit ? 'acknowledge-first' : 'commit-first'
  const isSentBy = (instance: number | undefined): boolean =>
    history.dropped.some(
      (each) =>
        each.instance === instance &&
        comparison.targets.includes(each.topic) &&
        comparison.matchesOf(each.record).includes(match),
    )
  const isOpen =
    last !== undefined ||
    isSentBy(fetched?.instance) ||
    (end?.event.type === 'crashed' && (end.event.heldSinceMs ?? Infinity) <= (commit?.atMs ?? 0))
  const isPassedBy = (ms: number, endOffset = Infinity): boolean =>
    input !== undefined && hasFinishedLater(comparison, input, fetched?.instance, ms, endOffset)
  const isOvertaken = commit && 'offset' in commit && isPassedBy(commit.atMs, commit.offset)
  // A process that has finished later records may have dropped this record at another fault, long before its end.
  const cutShort =
    isCutShort &&
    (end.event.type === 'terminated'
      ? told('not-flushed', stepsOf([end]), never)
      : (isOpen || suspects.every(isEnd) || !isPassedBy(end.fromMs)) &&
        told(
          early,
          stepsOf([end]),
          never,
          isOvertaken ? COMMIT_OLDEST : partitionsRemedy(evidence, commit, end, REMEDIES[early]),
        ))
  if (last !== undefined) {
    const acting = stepsOf(
      within(disturbancesOf(history), last.atMs, last.result?.atMs ?? last.atMs)
        .filter(({ event }) => mayFailSend(event))
        .slice(-1),
    )
    if (last.isTransactional)
      return told(
        'aborted',
        end ? stepsOf([end]) : acting,
        `the transaction did not commit; ${never}`,
        `the offset moved on though the transaction did not commit; ${reads?.commits.some((it) => it.isTransactional) ? '' : 'send the offsets to the transaction, and '}seek back after an abort`,
      )
    if (isAcknowledged(last)) return told('unknown', [], `no output for it is in ${to}`)
    const isInFlight =
      last.result === undefined ||
      (end !== undefined && last.result.atMs >= end.fromMs) ||
      (commit !== undefined && commit.atMs < last.atMs)
    // After a commit, not even an application that stops at the error gets the record again.
    const isEarly = commit !== undefined && commit.request < (attempts[0]?.send.request ?? 0)
    const ending = `the output was not sent again, and is not in ${to}`
    if (isInFlight && cutShort) return cutShort
    if (isEarly) return told(early, acting, ending)
    // The process of the failed send has ended before the commit. The next one has sent nothing, or has lost its send.
    if (end && commit && commit.instance !== last.instance && commit.instance === fetched?.instance)
      return isSentBy(commit.instance)
        ? told(early, stepsOf([end, endOf(fetched) ?? []].flat()), ending)
        : told('taken-as-done', stepsOf([end]), ending)
    const own = attempts.filter(({ send }) => send.instance === last.instance)
    return told('send-error', acting, ending, sendRemedy(evidence, own))
  }
  const unsent = `no output for it reached ${to}`
  const earlier = fetches
    .filter(({ instance }) => instance !== fetched?.instance)
    .flatMap((each) => endOf(each) ?? [])[0]
  const isPassedOver =
    earlier !== undefined && commit !== undefined && commit.instance !== fetches[0]?.instance
  if (cutShort && isSentBy(fetched?.instance)) return cutShort
  // Of two crashes with the record in hand, either may have lost it: the story shows both.
  if (isPassedOver && cutShort) return told('unknown', stepsOf([earlier, end]), unsent)
  if (isPassedOver) return told('taken-as-done', stepsOf([earlier]), unsent)
  const restarted = cutShort || (end && startedAtEnd(stepsOf([end]), never))
  if (restarted) return restarted
  if (suspects.length === 0) return told('dropped', [], unsent)
  const isOfService = suspects.every(({ event }) => isServiceFault(event))
  return told(
    'dropped-in-fault',
    stepsOf(suspects.slice(0, 2)),
    unsent,
    isOfService ? SWALLOWED_CALL : undefined,
  )
}

/** Whether a process had the output of a later record of the partition, before `endOffset`, acknowledged by a time. */
function hasFinishedLater(
  comparison: Pairing,
  input: Located,
  instance: number | undefined,
  byMs: number,
  endOffset: number,
): boolean {
  const isLater = ({ partition, record: { offset } }: Located): boolean =>
    partition === input.partition && input.record.offset < offset && offset < endOffset
  return comparison.matches.some(
    (later) =>
      later.inputs.some(isLater) &&
      outputAttempts(comparison, later).some(
        ({ send }) =>
          send.instance === instance &&
          isAcknowledged(send) &&
          (send.result?.atMs ?? Infinity) <= byMs,
      ),
  )
}

/** Why an input record has more than one output. */
export function explainDuplicated(
  evidence: ApplicationEvidence,
  comparison: Pairing,
  match: Match,
): Explanation {
  const { history } = evidence
  const attempts = outputAttempts(comparison, match)
  // The story ends with the first copy too many.
  const stored = attempts.filter(({ send, index }) =>
    match.outputs.some(
      ({ partition, record }) =>
        partition === send.partition && record.timestamp === send.records[index]?.timestamp,
    ),
  )
  const excess = stored
    .slice(Math.max(1, match.inputs.length))
    .find(({ send }) => isAcknowledged(send))
  const untilMs = excess?.send.atMs ?? Number.POSITIVE_INFINITY
  const { fetches, commit, steps } = traceOf(evidence, match.inputs.at(-1), attempts, untilMs)
  const sends = attempts.filter(({ send }) => send.atMs <= untilMs)
  const first = sends[0]?.send
  const last = sends.at(-1)?.send
  const [fromMs, toMs] = [first?.atMs ?? 0, last?.atMs ?? 0]
  const places = match.outputs.map((each) => `${partitionName(each)} offset ${each.record.offset}`)
  const ending = `its output is committed ${places.length} times: ${firstOf(places)}`
  const told = (cause: Cause, more: readonly Step[], remedy?: string): Explanation =>
    explanation(
      match.inputs.at(-1) ?? match.outputs[0],
      cause,
      storyOf([...steps, ...more], ending),
      remedy,
    )
  if (first === undefined || last === undefined) return told('unknown', [])
  const ends = eventSteps(
    history,
    ['crashed', 'exited', 'paused', 'terminated'],
    fetches[0]?.atMs ?? fromMs,
    toMs,
  ).slice(-1)
  const faults = within(disturbancesOf(history), fromMs, toMs).filter(
    ({ event }) => event.type === 'fault' && mayFailSend(event),
  )
  const acting = stepsOf(faults.slice(-1))
  const again = fetches.find(({ atMs }, at) => at > 0 && atMs <= toMs)
  const twin = match.extras.find(({ kind }) => kind === 'duplicate')
  if (twin !== undefined && again === undefined) {
    const text = `the feed had written it again at offset ${twin.record.offset}`
    return told('fed-twice', [{ atMs: fetches[0]?.atMs ?? fromMs, text }])
  }
  if (again === undefined && first.instance === last.instance) {
    if (first.isConfirmed || first === last) return told('unknown', [])
    return first.isIdempotent ? told('resent', acting) : told('retry', acting, retryRemedy(first))
  }
  const input = match.inputs.at(-1)
  if (input === undefined) return told('unknown', ends)
  const made = commitWith(evidence, input, (stored[0] ?? sends[0])?.send ?? first, toMs)
  const isTooLow = made?.offset === input.record.offset && commitsLastRecord(evidence, comparison)
  const tooLow = isTooLow ? [commitStep(input, made), ...ends] : undefined
  const passing = made && made.offset > input.record.offset ? commitStep(input, made) : undefined
  if (first.isTransactional) {
    const atMs = history.transactionCommits.find((each) => each >= fromMs && each < toMs)
    const text = 'the transaction was committed, without the offset of the input'
    const commits = history.reads.flatMap((each) =>
      each.topic === comparison.expectation.from ? each.commits : [],
    )
    const own = commits.filter(({ isTransactional }) => isTransactional)
    const reset = resetOf(evidence, match.inputs.at(-1), fetches.at(-1))
    if (own.length > 0 && reset) return told('reset', reset.steps, reset.remedy)
    if (new Set(own.map(({ group }) => group)).size > 1) return told('new-group', ends)
    if (own.length > 0 && tooLow) return told('repeated-transaction', tooLow, COMMIT_NEXT)
    if (own.length > 0) {
      const shown = passing ? [passing, ...ends] : ends
      const isFenced = own.every(({ isOfMember }) => isOfMember)
      return told('repeated-transaction', shown, transactionRemedy(passing !== undefined, isFenced))
    }
    if (commit !== undefined && 'from' in commit) return told('unknown', ends)
    return told('offsets-outside', [...(atMs === undefined ? [] : [{ atMs, text }]), ...ends])
  }
  const joinMs = history.joins.findLast((each) => each >= (fetches[0]?.atMs ?? 0) && each <= toMs)
  // No transaction keeps a consumer from going back behind its commit.
  const reset = resetOf(evidence, input, again)
  if (reset?.remedy) return told('no-transaction', reset.steps, reset.remedy)
  if (
    passing &&
    made?.errorCode === 0 &&
    again !== undefined &&
    passing.atMs < again.atMs &&
    joinMs === undefined
  )
    return told('no-transaction', [passing, ...(ends.length > 0 ? ends : acting)], RESUME_AT_COMMIT)
  if (ends.length > 0 || joinMs === undefined)
    return told('no-transaction', ends.length > 0 ? ends : acting)
  if (tooLow) return told('no-revoke-commit', tooLow, COMMIT_NEXT)
  if (passing && passing.atMs < joinMs) return told('unknown', [...acting, passing])
  const text = 'the group rebalanced, and the offset had not been committed'
  return told('no-revoke-commit', [...acting, { atMs: joinMs, text }])
}

/**
 * The last commit with which a process finished a send: up to the end of the send's transaction, or else before
 * `untilMs`. A consumer that goes back makes such a commit look aborted, so only its response counts.
 */
function commitWith(
  { history }: ApplicationEvidence,
  input: Located,
  { atMs, instance, isTransactional }: Send,
  untilMs: number,
): Commit | undefined {
  const endMs = isTransactional ? history.transactionCommits.find((ms) => ms >= atMs) : undefined
  return history
    .readsOf(input)
    ?.commits.findLast(
      (each) =>
        each.instance === instance &&
        (each.isTransactional ? !each.errorCode : !each.isRefused) &&
        each.atMs <= (endMs ?? untilMs - 1),
    )
}

/** `isCommitted`: the offset of the record was committed before its second output. */
function transactionRemedy(isCommitted: boolean, isFenced: boolean): string {
  const fence = isFenced ? '' : ', and pass the group metadata with the offsets'
  return isCommitted
    ? `two transactions committed output for it, and the first had committed its offset; after a start, an abort or a rebalance, resume from the committed offset${fence}`
    : `a transaction committed its output without its offset; send the offsets of all its records to each transaction${fence}`
}

/** Whether each commit names a record whose output had been sent. A right commit names the next record to work on. */
function commitsLastRecord({ history }: ApplicationEvidence, comparison: Pairing): boolean {
  const sentMs = new Map<string, number>()
  for (const match of comparison.matches)
    for (const { record, ...place } of match.inputs) {
      const [first] = outputAttempts(comparison, match)
      if (first) sentMs.set(`${partitionName(place)} ${record.offset}`, first.send.atMs)
    }
  const areLow = history.reads
    .filter(({ topic }) => topic === comparison.expectation.from)
    .flatMap((reads) => {
      const isSent = (offset: number, byMs: number): boolean =>
        (sentMs.get(`${partitionName(reads)} ${offset}`) ?? Infinity) <= byMs
      // A consumer may commit where it starts, before it has done anything.
      return reads.commits
        .filter(({ offset, atMs }) => isSent(offset, atMs) || isSent(offset - 1, atMs))
        .map(({ offset, atMs }) => isSent(offset, atMs))
    })
  return areLow.length > 0 && areLow.every(Boolean)
}

/** The error at which the consumer went back, if that is why it got a committed record again with this fetch. */
export function resetOf(
  { history }: ApplicationEvidence,
  input: Located | undefined,
  again: Fetched | undefined,
): ReturnType<typeof explainJump> | undefined {
  const reads = input && history.readsOf(input)
  const jump = reads?.resets.findLast(
    ({ atMs, instance }) =>
      again !== undefined && instance === again.instance && atMs <= again.atMs,
  )
  if (!input || !reads || !jump || jump.offset > input.record.offset) return undefined
  const isCommitted = reads.commits.some(
    ({ offset, atMs, errorCode }) =>
      offset > input.record.offset && atMs < jump.atMs && errorCode === 0,
  )
  return isCommitted ? explainJump(reads, jump) : undefined
}

/** The record of a retry, and its attempts. */
export function retryStory(
  { history }: ApplicationEvidence,
  { first, attempts }: Retried,
): Pick<ApplicationFinding, 'blame' | 'record' | 'story'> {
  const { topic, partition } = first.send
  return {
    blame: 'application',
    record: { label: first.record.label, topic, partition },
    story: [
      ...lastFault(history, first.send.result?.atMs ?? attempts[1]?.atMs ?? first.atMs),
      ...attempts.flatMap(({ send, index }, at) =>
        sendSteps(send, index, at === 0 ? 'sent' : 'sent again'),
      ),
    ],
  }
}
