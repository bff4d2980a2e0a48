// Finds in the history why the output for one input record is missing or doubled.
import { COMMIT_POSITION, commitsAhead } from './check-consumers.ts'
import type { Located, Match } from './check-expectations.ts'
import { HANDLE_SEND_ERRORS } from './check-retries.ts'
import { partitionName } from './events.ts'
import type { ApplicationEvidence, ApplicationFinding, Step } from './finding.ts'
import type { Acknowledgement, Commit, Fetched, Moment } from './reads.ts'
import { isAcknowledged, type Send } from './sends.ts'
import {
  commitStep,
  eventSteps,
  fetchStep,
  firstOf,
  lastFault,
  sendSteps,
  storyOf,
} from './story.ts'

type Cause =
  | 'commit-first'
  | 'acknowledge-first'
  | 'send-error'
  | 'aborted'
  | 'committed-ahead'
  | 'latest'
  | 'ignores-commit'
  | 'retry'
  | 'resent'
  | 'offsets-outside'
  | 'no-revoke-commit'
  | 'no-transaction'
  | 'unknown'

const REMEDIES: Readonly<Record<Cause, string | undefined>> = {
  'commit-first':
    'the offset is committed before the record is processed; commit only after the output is acknowledged',
  'acknowledge-first':
    'the record is acknowledged before it is processed; acknowledge it only after its output is stored',
  'send-error': HANDLE_SEND_ERRORS,
  aborted:
    'the offset moved on though the transaction did not commit; send the offsets to the transaction, and seek back after an abort',
  'committed-ahead': COMMIT_POSITION,
  latest:
    'without a committed offset the consumer starts at the end; set auto.offset.reset=earliest',
  'ignores-commit':
    'the consumer starts at the end though its group has a committed offset; start from that offset',
  retry: 'the producer retries without idempotence; set enable.idempotence=true',
  resent:
    'the application sends a record again after an error; leave retries to an idempotent producer',
  'offsets-outside':
    'the offsets are committed outside the transaction; use sendOffsetsToTransaction',
  'no-revoke-commit':
    'processed records are not committed when partitions are revoked; commit in the rebalance listener',
  'no-transaction':
    'output and offsets are not atomic; write both in one transaction, or expect at-least-once',
  unknown: undefined,
}

/** The story of one record, and its cause. */
export interface Explanation extends Pick<ApplicationFinding, 'record' | 'story' | 'remedy'> {
  readonly cause: Cause
}

interface Trace {
  readonly fetches: readonly Fetched[]
  /** The first that passed the record. */
  readonly commit: Commit | Acknowledgement | undefined
  readonly sends: readonly { readonly send: Send; readonly index: number }[]
  readonly steps: readonly Step[]
}

function traceOf(
  { history }: ApplicationEvidence,
  match: Match,
  to: string,
  untilMs = Infinity,
): Trace {
  const sends = history.sends.all.flatMap((send) => {
    if (send.topic !== to || send.atMs > untilMs) return []
    const index = send.records.findIndex((each) => each.identities[match.by] === match.identity)
    return index < 0 ? [] : [{ send, index }]
  })
  const sent = sends.flatMap(({ send, index }, at) =>
    sendSteps(send, index, at === 0 ? 'its output was sent' : 'its output was sent again'),
  )
  const input = match.inputs.at(-1)
  const reads = input && history.readsOf(input)
  if (input === undefined || reads === undefined)
    return { fetches: [], commit: undefined, sends, steps: sent }
  const { offset } = input.record
  const fetches = reads.fetches.filter(
    (each) => each.from <= offset && offset < each.to && each.atMs <= untilMs,
  )
  const commit = reads.commitOf(offset)
  const fetched = fetches.map((each, at) =>
    fetchStep(input, offset, each, at === 0 ? 'fetched' : 'fetched again'),
  )
  return { fetches, commit, sends, steps: [...fetched, ...sent] }
}

function explanation(
  located: Located | undefined,
  cause: Cause,
  story: readonly Step[],
): Explanation {
  const remedy = REMEDIES[cause]
  const record = located && {
    label: located.record.label,
    topic: located.topic,
    partition: located.partition,
    offset: located.record.offset,
  }
  return { cause, story, ...(record && { record }), ...(remedy && { remedy }) }
}

/** Why an input record has no output. */
export function explainMissing(
  evidence: ApplicationEvidence,
  match: Match,
  to: string,
): Explanation {
  const { history, endMs } = evidence
  const input = match.inputs.at(-1)
  const { fetches, commit, sends, steps: traced } = traceOf(evidence, match, to)
  const steps = [...traced, ...(input && commit ? [commitStep(input, commit)] : [])]
  const told = (cause: Cause, more: readonly Step[], ending: string): Explanation =>
    explanation(input, cause, storyOf([...steps, ...more], ending))
  const commits = (input && history.readsOf(input))?.commits ?? []
  // The commit during which an instance was killed may not have been stored.
  const latest = ({ atMs }: Moment): Cause =>
    commits.filter((each) => !each.isRefused && each.atMs < atMs).length > 1
      ? 'ignores-commit'
      : 'latest'
  const fetched = fetches.at(-1)
  const last = sends.at(-1)?.send
  const sinceMs = last?.atMs ?? fetched?.atMs ?? commit?.atMs ?? 0
  const crash = eventSteps(history, ['crashed'], sinceMs, endMs).slice(0, 1)
  if (fetched === undefined && last === undefined) {
    const start = (input && history.readsOf(input))?.latestStarts.find(
      ({ offset }) => offset > (input?.record.offset ?? offset),
    )
    if (commit !== undefined && commitsAhead(evidence, commit.group))
      return told('committed-ahead', crash, 'it was never fetched, and the group is past it')
    if (start === undefined) return told('unknown', [], 'it was never fetched')
    const text = `the consumer asked for the latest offset, and began at ${start.offset}`
    return explanation(
      input,
      latest(start),
      storyOf([{ atMs: start.atMs, text }], 'it was never fetched'),
    )
  }
  const early = commit !== undefined && 'from' in commit ? 'acknowledge-first' : 'commit-first'
  const never = `it was never fetched again, and ${to} has no output for it`
  if (last?.isTransactional === true)
    return told(
      'aborted',
      commit?.instance === last.instance ? crash : [],
      `the transaction did not commit; ${never}`,
    )
  const isCutShort =
    crash[0] !== undefined && !hasMovedOn(evidence, match, to, sinceMs, crash[0].atMs)
  if (last !== undefined && !isAcknowledged(last)) {
    const fault = lastFault(history, last.result?.atMs ?? last.atMs)
    if (isCutShort && commit !== undefined && commit.atMs < last.atMs)
      return told(early, crash, never)
    return told('send-error', fault, `the output was not sent again, and is not in ${to}`)
  }
  if (isCutShort && last === undefined) {
    if (commit !== undefined && commit.instance === fetched?.instance)
      return told(early, crash, never)
    const start = (input && history.readsOf(input))?.latestStarts.find(({ atMs }) => atMs > sinceMs)
    if (start !== undefined) {
      const text = `the consumer asked for the latest offset, and began at ${start.offset}`
      return explanation(
        input,
        latest(start),
        storyOf([...traced, ...crash, { atMs: start.atMs, text }], never),
      )
    }
  }
  // A client that cannot reach the leader fails a send without any request.
  const fault = lastFault(history, commit?.atMs ?? sinceMs)
  const unsent = told(
    'unknown',
    last ? [] : fault,
    `no output for it ${last ? 'is in' : 'was sent to'} ${to}`,
  )
  if (last !== undefined) return unsent
  return {
    ...unsent,
    remedy: 'the application dropped it, or ignored a send that failed in the client',
  }
}

/**
 * Whether the output of a later record of the same partition was sent in this span: then the crash is not the cause.
 */
function hasMovedOn(
  { history, logs }: ApplicationEvidence,
  { inputs, by }: Match,
  to: string,
  fromMs: number,
  toMs: number,
): boolean {
  const input = inputs.at(-1)
  if (input === undefined) return false
  const later = (logs.of(input)?.records ?? []).filter(({ offset }) => offset > input.record.offset)
  const identities = new Set(later.map((each) => each.identities[by]))
  return history.sends.all.some(
    ({ topic, atMs, records }) =>
      topic === to &&
      atMs > fromMs &&
      atMs < toMs - IN_FLIGHT_MS &&
      records.some((each) => identities.has(each.identities[by])),
  )
}

/** Records that are processed together may leave the client in any order within this time. */
const IN_FLIGHT_MS = 500

/** Why an input record has more than one output. */
export function explainDuplicated(
  evidence: ApplicationEvidence,
  match: Match,
  to: string,
): Explanation {
  const { history } = evidence
  // The story ends with the first copy too many.
  const stored = traceOf(evidence, match, to).sends.filter(({ send, index }) =>
    match.outputs.some(
      ({ partition, record }) =>
        partition === send.partition && record.timestamp === send.records[index]?.timestamp,
    ),
  )
  const excess = stored
    .slice(Math.max(1, match.inputs.length))
    .find(({ send }) => isAcknowledged(send))
  const { fetches, commit, sends, steps } = traceOf(evidence, match, to, excess?.send.atMs)
  const first = sends[0]?.send
  const last = sends.at(-1)?.send
  const [fromMs, toMs] = [first?.atMs ?? 0, last?.atMs ?? 0]
  const places = match.outputs.map((each) => `${partitionName(each)} offset ${each.record.offset}`)
  const ending = `its output is committed ${places.length} times: ${firstOf(places)}`
  const told = (cause: Cause, more: readonly Step[]): Explanation =>
    explanation(
      match.inputs.at(-1) ?? match.outputs[0],
      cause,
      storyOf([...steps, ...more], ending),
    )
  if (first === undefined || last === undefined) return told('unknown', [])
  const ends = eventSteps(history, ['crashed', 'exited', 'paused'], fromMs, toMs).slice(0, 1)
  const again = fetches.find(({ atMs }, at) => at > 0 && atMs <= toMs)
  if (again === undefined && first.instance === last.instance) {
    if (first.isConfirmed) return told('unknown', [])
    return told(first.isIdempotent ? 'resent' : 'retry', lastFault(history, toMs))
  }
  if (match.inputs.length === 0) return told('unknown', ends)
  if (first.isTransactional) {
    const atMs = history.transactionCommits.find((each) => each >= fromMs && each < toMs)
    const text = 'the transaction was committed, without the offset of the input'
    if (commit !== undefined && ('from' in commit || commit.isTransactional))
      return told('unknown', ends)
    return told('offsets-outside', [...(atMs === undefined ? [] : [{ atMs, text }]), ...ends])
  }
  const joinMs = history.joins.findLast((each) => each >= (fetches[0]?.atMs ?? 0) && each <= toMs)
  if (ends.length > 0 || joinMs === undefined)
    return told('no-transaction', ends.length > 0 ? ends : lastFault(history, toMs))
  const text = 'the group rebalanced, and the offset had not been committed'
  return told('no-revoke-commit', [...lastFault(history, joinMs), { atMs: joinMs, text }])
}
