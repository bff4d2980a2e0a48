// A retry that was stored behind later records.

import { deliveriesOf } from '../facts/compare.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { ownCopies, plainRetries, type Retried, type SendAttempt } from '../facts/retries.ts'
import { storyOf } from '../facts/story.ts'
import { finderOf } from '../roles/traffic.ts'
import { partitionName } from '../tap/events.ts'
import type { RecordSummary } from '../tap/record-summary.ts'
import { isAcknowledged, type Send } from '../tap/sends.ts'
import { retryStory } from './explain-output.ts'
import { type Check, earliestOfEach, type Found, hasSent } from './finding.ts'
import { tracedHops } from './ledger/ledger.ts'
import { overlapOf, postponedInputs } from './ledger/order.ts'
import { orderRemedy } from './remedies.ts'

type Overtaken = Retried & { readonly by: SendAttempt }

export const reorderedByRetry: Check = {
  name: 'reordered-by-retry',
  promise: 'retries keep the order',
  breach: 'a retry changes the order',
  applies: hasSent,
  find: (evidence) =>
    earliestOfEach(
      plainRetries(evidence)
        .flatMap((each) => overtakingOf(evidence, each))
        .filter((each) => !isPostponed(evidence, each)),
      ({ first, by }) => `${first.send.topic} ${hadOrder(evidence, first.record, by.record)}`,
    ).map((each) => explainOvertaken(evidence, ...each)),
}

/** A mere producer makes its records in an order of its own. */
function hasNoInput({ history: { reads, http } }: ApplicationEvidence): boolean {
  return reads.length + http.accepted.length === 0
}

/**
 * Whether the input of one record came before that of another: in one partition, or as a request that was answered
 * before the other was made. Where no input shows, only requests are known to come side by side.
 */
function hadOrder(
  evidence: ApplicationEvidence,
  earlier: RecordSummary,
  later: RecordSummary,
): boolean {
  const { accepted } = evidence.history.http
  const [first, second] = [earlier, later].map(
    ({ text }) => (text ? finderOf(evidence)(text) : [])[0]?.inputs[0],
  )
  if (first === undefined || second === undefined) return accepted.length === 0
  if (first === second) return true
  if (first.located && second.located)
    return (
      partitionName(first.located) === partitionName(second.located) &&
      first.located.record.offset < second.located.record.offset
    )
  const [a, b] = [first, second].map(({ id }) => accepted.find((request) => request.id === id))
  return a !== undefined && b !== undefined && a.endMs <= b.atMs
}

/** Then no producer has repeated the send: its input came again from a retry topic, which `output-reordered` judges. */
function isPostponed(evidence: ApplicationEvidence, { first }: Retried): boolean {
  return tracedHops(evidence)
    .flatMap(({ comparison }) => comparison.matchesOf(first.record))
    .some(({ inputs: [input, other] }) => !other && postponedInputs(evidence).has(input?.record))
}

/**
 * A later record of the same connection, or with the same key, that was stored before the retry. Of several, the first
 * whose input came later.
 */
function overtakingOf(evidence: ApplicationEvidence, retried: Retried): Overtaken[] {
  const { first, attempts } = retried
  const [copy, ...more] = ownCopies(retried)
  const last = attempts.at(-1) ?? first
  if (copy === undefined || more.length > 0 || copy.partition !== first.send.partition) return []
  if (!isAcknowledged(last.send)) return []
  const sends = evidence.history.sends.all
  const unordered: Overtaken[] = []
  const [key] = first.record.identities
  for (const send of sends.slice(sends.indexOf(first.send) + 1, sends.indexOf(last.send))) {
    if (send.instance !== first.send.instance || partitionName(send) !== partitionName(first.send))
      continue
    if (!isAcknowledged(send) || (send.result?.baseOffset ?? 0) >= copy.offset) continue
    const isOfConnection = send.connection === first.send.connection
    const ofKey = [...send.records.entries()].filter(([, { identities }]) =>
      key === undefined ? isOfConnection : identities[0] === key,
    )
    const others = isOfConnection ? [...send.records.entries()].slice(0, 1) : []
    for (const [index, record] of ofKey[0] ? ofKey : others) {
      if (wasSentBefore(sends, first.send, record)) continue
      const overtaken = { ...retried, by: { atMs: send.atMs, send, index, record } }
      if (hadOrder(evidence, first.record, record)) return [overtaken]
      if (unordered.length === 0) unordered.push(overtaken)
    }
  }
  return unordered
}

/** Such a record is itself a retry, and belongs in front. */
function wasSentBefore(sends: readonly Send[], until: Send, { digest }: RecordSummary): boolean {
  return sends
    .slice(0, sends.indexOf(until) + 1)
    .some((send) => !send.isConfirmed && send.records.some((each) => each.digest === digest))
}

function explainOvertaken(evidence: ApplicationEvidence, retried: Overtaken, count: number): Found {
  const { by, first } = retried
  const failed = retried.attempts.findLast(({ send }) => send.request < by.send.request) ?? first
  const stated = deliveriesOf(evidence, first.send.topic)
  const { story, ...rest } = retryStory(evidence, retried)
  const offset = (by.send.result?.baseOffset ?? 0) + by.index
  const text = `the later ${by.record.label} was sent, and stored at offset ${offset}`
  // Unless a file asks for more, an application relies only on the order of each key.
  const isOfOneKey = by.record.identities[0] === first.record.identities[0]
  const isPromised =
    stated.length > 0
      ? stated.some(({ ordered }) => ordered === true || (ordered === 'key' && isOfOneKey))
      : isOfOneKey && (first.record.identities[0] !== undefined || hasNoInput(evidence))
  const isRequired = isPromised && hadOrder(evidence, first.record, by.record)
  return {
    severity: isRequired ? 'violation' : 'note',
    summary: (some) => `${some('record')} of ${first.send.topic} stored out of order by retries`,
    count,
    ...rest,
    story: storyOf([...story, { atMs: by.atMs, text }], 'it is in the log behind the later record'),
    remedy: orderRemedy(overlapOf(failed.send, by.send) ?? 'retry', false),
  }
}
