// A send that failed, and was given up.

import { isStore } from '@actorlog/chaos/plan'
import { errorOf } from '@actorlog/protocol'
import { deliveriesOf } from '../facts/compare.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { disturbancesOf, within } from '../facts/exposure.ts'
import { finalExit } from '../facts/progress.ts'
import { type Retried, retriedRecords } from '../facts/retries.ts'
import { labelsOf, namesOf, storyOf } from '../facts/story.ts'
import { isNeedlessLetter } from '../roles/needless-letters.ts'
import { partitionName } from '../tap/events.ts'
import { idFinder } from '../tap/record-fields.ts'
import { isAcknowledged } from '../tap/sends.ts'
import { REMEDIES, retryStory } from './explain-output.ts'
import { type Check, earliestOfEach, type Found, hasSent } from './finding.ts'
import { knownBugOf } from './known-bugs.ts'
import { committedFailures } from './ledger/given-up-sends.ts'
import { ledgerOf, tracedHops } from './ledger/ledger.ts'
import { allowanceOf } from './ledger/silence.ts'
import { sendRemedy } from './remedies.ts'

/** A record that was not sent again within this time, while its instance ran, was given up. */
const RETRY_MS_MAX = 10_000

export const sendAbandoned: Check = {
  name: 'send-abandoned',
  promise: 'failed sends are repeated',
  breach: 'a failed send is given up',
  applies: hasSent,
  find: (evidence) => {
    const lost = committedFailures(evidence).filter((each) => lossOf(evidence, each))
    const abandoned = retriedRecords(evidence).filter(
      (each) => isAbandoned(evidence, each) && !isReplaced(evidence, each),
    )
    const all = lost.length > 0 ? lost : abandoned
    const cases = all.map((each) => {
      const bug = knownBugOf(evidence.history, 'send-abandoned', retryStory(evidence, each).story)
      const isUnknown = lost.length === 0 && requestStateOf(evidence, each.first) === 'unknown'
      return { ...each, isUnknown, kind: `${each.first.send.topic} ${bug?.name} ${isUnknown}` }
    })
    return earliestOfEach(cases, ({ kind }) => kind).map(([first]) => {
      const alike = cases.filter(({ kind }) => kind === first.kind)
      return first.isUnknown
        ? explainUnknown(evidence, first, alike)
        : explainAbandoned(evidence, first, alike, lost.length > 0)
    })
  },
  // No record is lost where none was stored, but that is no pass.
  doubts: ({ history: { sends } }) => {
    const result = sends.all.findLast((send) => send.result !== undefined)?.result
    if (result === undefined || sends.counts.acknowledged > 0) return []
    const { name } = errorOf(result.errorCode)
    return [{ reason: `no send was acknowledged: ${result.topic} refused the last with ${name}` }]
  },
}

/** Whether a record that `expect` asks for has failed. No input shows its fate, and it may yet be sent again. */
export function owesSend(evidence: ApplicationEvidence): boolean {
  const later = { ...evidence, endMs: evidence.endMs + RETRY_MS_MAX }
  return retriedRecords(evidence).some(
    (each) =>
      (each.attempts.at(-1) ?? each.first).send.result !== undefined &&
      isExpected(evidence, each.first.send.topic) &&
      isAbandoned(later, each) &&
      !isReplaced(evidence, each),
  )
}

/** The wire does not show whether the application told its own caller of a failure, so only a file can ask for more. */
function isExpected(evidence: ApplicationEvidence, topic: string): boolean {
  return deliveriesOf(evidence, topic).some(
    ({ from, delivery }) => from === undefined && delivery !== 'at-most-once',
  )
}

/** The row of the ledger that has the input of a failed record as lost. */
function lossOf(
  evidence: ApplicationEvidence,
  { first: { send, record } }: Retried,
): Pick<Found, 'waited'> | undefined {
  return ledgerOf(evidence)
    .records.filter(({ comparison }) => comparison.targets.includes(send.topic))
    .flatMap(({ comparison, rows }) => {
      const inputs = comparison.matchesOf(record)
      return rows.flatMap((row) => (row.fate === 'lost' && inputs.includes(row.input) ? row : []))
    })[0]
}

function isAbandoned({ history, logs, endMs }: ApplicationEvidence, retried: Retried): boolean {
  const { send } = retried.attempts.at(-1) ?? retried.first
  const log = logs.of(send)
  if (retried.copies.length > 0 || retried.attempts.some((each) => isAcknowledged(each.send)))
    return false
  if (log === undefined || log.isCompacted || log.startOffset > 0) return false
  if (Number.isFinite(log.unknownFrom)) return false
  const end = history.events.find(
    (event) =>
      event.atMs >= send.atMs &&
      (event.type === 'crashed' || event.type === 'exited' || event.type === 'terminated') &&
      (event.instance ?? send.instance) === send.instance,
  )
  if (end?.type === 'exited') return !end.isFailure
  if (end?.type === 'terminated') return true
  if ((end?.atMs ?? endMs) - send.atMs < RETRY_MS_MAX) return false
  // A process that was killed may still have been waiting to retry, unless it had gone on with later records.
  return (
    end === undefined ||
    history.sends.all.some(
      (later) =>
        later.atMs > send.atMs &&
        later.instance === send.instance &&
        partitionName(later) === partitionName(send) &&
        isAcknowledged(later),
    )
  )
}

/** The application has built the record anew, with the same id. */
function isReplaced(evidence: ApplicationEvidence, { first, attempts: own }: Retried): boolean {
  const { send: last } = own.at(-1) ?? first
  const { logs } = evidence
  const { topic } = first.send
  if (isNeedlessLetter(evidence, last, first.record)) return true
  // An outbox that repeats whole batches seems to send equal records on purpose, so `copies` lacks the later ones.
  const equal = logs
    .ofTopic(topic)
    .flatMap(({ records }) => records.filter(({ digest }) => digest === first.record.digest))
  if (equal[0] && equal.every(({ timestamp }) => timestamp > first.record.timestamp)) return true
  const state = requestStateOf(evidence, first)
  if (state === 'whole') return true
  return ledgerOf(evidence).records.some(
    ({ comparison: { expectation, targets, matchesOf } }) =>
      targets.includes(first.send.topic) &&
      matchesOf(first.record).some(({ attempts, outputs }) => {
        if (isStore(expectation.from) && attempts.at(-1)?.send !== last) return true
        if (expectation.from !== undefined) return outputs.length > 0
        const sent = attempts.filter(({ send }) => targets.includes(send.topic))
        const earlier = sent.filter(({ send }) => send.atMs < first.atMs && isAcknowledged(send))
        // An id that was in use before stands for several records.
        return state === undefined && earlier.length === 0 && outputs.length > 0
      }),
  )
}

/**
 * Whether later sends have given the request of a failed record as many records as each undisturbed request has.
 * That is `unknown` if their numbers vary, and undefined if the record is of no request.
 */
function requestStateOf(
  { history }: ApplicationEvidence,
  { send: failed, record }: Retried['first'],
): 'whole' | 'short' | 'unknown' | undefined {
  const { http, sends } = history
  const requests = [...http.accepted, ...http.unknown]
  const idsIn = idFinder(new Set(requests.map(({ id }) => id)))
  const [id] = idsIn(record.text)
  const own = requests.find((it) => it.id === id)
  if (own === undefined) return undefined
  const digests = new Map<string, Set<unknown>>()
  let earlier = 0
  for (const send of sends.all.filter((it) => it.topic === failed.topic && isAcknowledged(it))) {
    for (const { text, digest } of send.records)
      for (const each of idsIn(text))
        digests.set(each, (digests.get(each) ?? new Set()).add(digest))
    if (send.request < failed.request) earlier = digests.get(own.id)?.size ?? 0
  }
  const count = digests.get(own.id)?.size ?? 0
  if (count === earlier) return 'short'
  const failures = sends.all.filter((it) => !isAcknowledged(it)).flatMap((it) => it.records)
  const hit = new Set(failures.flatMap(({ text }) => idsIn(text)))
  const faults = disturbancesOf(history)
  const [usual, other] = new Set(
    http.accepted
      .filter((it) => it.workload === own.workload && !hit.has(it.id))
      .filter(({ atMs, endMs }) => within(faults, atMs, endMs).length === 0)
      .flatMap((it) => digests.get(it.id)?.size ?? []),
  )
  if (usual === undefined || other !== undefined || earlier >= usual) return 'unknown'
  return count >= usual ? 'whole' : 'short'
}

function explainUnknown(
  evidence: ApplicationEvidence,
  retried: Retried,
  all: readonly Retried[],
): Found {
  return {
    ...explainAbandoned(evidence, retried, all, false),
    severity: 'note',
    summary: (some) =>
      `${some('record')} for ${retried.first.send.topic} failed, and may have been dropped or built anew: the requests show no fixed number of records (${namesOf(all.map(({ first }) => first))})`,
    story: storyOf(
      retryStory(evidence, retried).story,
      'it is not in the log, but a later record of its request is',
    ),
  }
}

function explainAbandoned(
  evidence: ApplicationEvidence,
  retried: Retried,
  all: readonly Retried[],
  isLost: boolean,
): Found {
  const { topic } = retried.first.send
  const { story, ...rest } = retryStory(evidence, retried)
  const { result } = (retried.attempts.at(-1) ?? retried.first).send
  const isStated = isExpected(evidence, topic)
  const isEarly = wasCommittedBefore(evidence, retried)
  const error = result === undefined ? '' : `, first after ${errorOf(result.errorCode).name}`
  return {
    severity: isLost || isStated ? 'violation' : 'note',
    summary: (some) =>
      `${some('record')} for ${topic} failed and never sent again${error} (${namesOf(all.map(({ first }) => first))})`,
    ...{ count: all.length, inputs: labelsOf(all.map(({ first }) => first)), to: [topic] },
    ...rest,
    ...(isLost && { waited: lossOf(evidence, retried)?.waited }),
    ...(!isLost && isStated && !finalExit(evidence.history) && { waited: allowanceOf(evidence) }),
    story: storyOf(
      story,
      `it was never sent again, and is not in the log${isLost ? '; its input is committed' : ''}`,
    ),
    cause: isEarly ? 'commit-first' : 'send-error',
    remedy: isEarly
      ? REMEDIES['commit-first']
      : sendRemedy(evidence, retried.attempts, isLost || isStated || isOfInput(evidence, retried)),
  }
}

/** Whether the record is the output of a fetched record, which has no caller to be told of the failure. */
function isOfInput(evidence: ApplicationEvidence, { first }: Retried): boolean {
  return tracedHops(evidence).some(
    ({ comparison: { expectation, matchesOf } }) =>
      !isStore(expectation.from) && matchesOf(first.record).some(({ inputs }) => inputs[0]),
  )
}

/** Then even an application that stops at the error never sends the record again. */
function wasCommittedBefore(evidence: ApplicationEvidence, { first }: Retried): boolean {
  return ledgerOf(evidence)
    .records.flatMap(({ comparison: { targets, matchesOf } }) =>
      targets.includes(first.send.topic) ? matchesOf(first.record) : [],
    )
    .some(({ inputs }) => {
      const input = inputs.at(-1)
      const commit = input && evidence.history.readsOf(input)?.commitOf(input.record.offset)
      return commit !== undefined && 'offset' in commit && commit.request < first.send.request
    })
}
