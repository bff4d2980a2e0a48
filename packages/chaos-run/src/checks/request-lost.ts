// A request of an `http` workload that got a 2xx response, and whose id is in no record.

import { isStore } from '@actorlog/chaos/plan'
import { plural } from '@actorlog/io-interfaces/wording'
import { servesOnly } from '../facts/accepted.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { endAfter } from '../facts/exposure.ts'
import { ownTopics } from '../facts/infer.ts'
import { seeOutput } from '../facts/policy.ts'
import { finalExit, healedMs, whyKilledAtEnd } from '../facts/progress.ts'
import { firstOf, ITEMS_MAX, storyOf } from '../facts/story.ts'
import { idFinder } from '../tap/record-fields.ts'
import { isAcknowledged } from '../tap/sends.ts'
import { stepsOf, REMEDIES as TOPIC_REMEDIES } from './explain-output.ts'
import { remediesOf } from './explain-stored.ts'
import { ANSWER_AFTER_ACK, unstoredSteps } from './explain-unstored.ts'
import {
  type ApplicationFinding,
  type Cause,
  type Check,
  type Doubt,
  earliestOfEach,
  type Found,
  isReported,
} from './finding.ts'
import { knownBugOf } from './known-bugs.ts'
import { inputsWith, ledgerOf, type RequestHop } from './ledger/ledger.ts'
import { breaksCalls, heldFromMs } from './ledger/request-fates.ts'
import { asDeleted } from './rows-deleted.ts'

const REMEDIES = {
  ended: ANSWER_AFTER_ACK,
  'not-flushed':
    'the application exits at SIGTERM with records that are not acknowledged; flush the producer first, or await the send before the response',
  'send-failed':
    'the send failed, and the response was a success all the same; await the send, and answer with an error if it fails',
  aborted: 'its transaction was not committed; answer only after the commit',
  'in-fault':
    'the application gave the record up during a fault; await the send, and answer with an error if it fails',
  dropped: 'no fault explains it: the application may drop such requests',
}

const OF_STORE: Partial<typeof REMEDIES> = {
  ended: 'the application reports success before the write is committed; await the write first',
  'not-flushed':
    'the application exits at SIGTERM with writes that are not committed; await the write before the response',
  'in-fault':
    'the write failed, and the response was a success all the same; do not swallow the error: answer with it',
}

const CAUSES: Record<keyof typeof REMEDIES, Cause> = {
  ended: 'answer-first',
  'not-flushed': 'not-flushed',
  'send-failed': 'send-error',
  aborted: 'aborted',
  'in-fault': 'dropped-in-fault',
  dropped: 'dropped',
}

/** For a request that has reached a topic of the application, whose consumer has then lost it. */
const CONSUMER_CAUSES: Partial<Record<keyof typeof REMEDIES, Cause>> = {
  'not-flushed': 'not-flushed',
  'in-fault': 'store-error',
}

const RELAYED =
  'either the response came before the outbox was written, or its relay marks a row before Kafka has acknowledged it; give the outbox to --database or --stored to see which'

/** A process that ends so soon after a commit was still at the write. */
const AFTER_COMMIT_MS = 50

export const requestLost: Check = {
  name: 'request-lost',
  promise: 'every accepted request has its record',
  breach: 'an accepted request lacks its record',
  applies: (evidence) => {
    const all = ledgerOf(evidence).requests.filter(({ comparison }) => comparison.targets[0])
    const isShown = ({ rows }: RequestHop): boolean =>
      rows.length > 0 && rows.every(({ fate }) => fate === 'delivered' || fate === 'set-aside')
    return all.length === 0 ? undefined : all.every(isShown)
  },
  find: (evidence, known) =>
    ledgerOf(evidence).requests.flatMap((hop) => {
      const losses = explain(evidence, hop, known)
      const idsIn = idFinder(new Set(inputsWith(hop, 'lost').map(({ request }) => request.id)))
      const gone = hop.comparison.targets.flatMap((it) => evidence.logs.ofTopic(it)[0]?.gone ?? [])
      return gone.some(({ text }) => idsIn(text)[0]) ? losses.map(asDeleted) : losses
    }),
  doubts,
}

/** Why the `http` workloads prove nothing, in a run without violations. */
function doubts(evidence: ApplicationEvidence): Doubt[] {
  const { history, policy } = evidence
  return ledgerOf(evidence).requests.flatMap((hop): Doubt[] => {
    const { workload, params, targets, accepted, obstacle } = hop.comparison
    const last = history.http.lastFailures.get(workload) ?? `${params.url} got no response`
    if (accepted.length === 0) return [{ reason: `the application accepted no request: ${last}` }]
    if (policy.isQuick || targets.length === 0) return []
    if (obstacle !== undefined) return [{ reason: obstacle }]
    const to = targets.join(' or ')
    if (inputsWith(hop, 'pending', 'silent')[0]) {
      const reason = `the id of no accepted request reached ${to}, with or without faults; check to and as, and that the record has {{id}}`
      return [{ reason }]
    }
    const missing = inputsWith(hop, 'pending')
    if (missing.length > 0) {
      const killed = whyKilledAtEnd(history)
      const reason = `the application did not finish: ${plural(missing.length, 'accepted request')} may yet reach ${to}`
      return [killed ? { reason: `${reason}, and ${killed}` } : { reason, needs: 'time' }]
    }
    const isServing = accepted.some(({ request }) => request.endMs >= healedMs(evidence))
    return isServing || finalExit(history)
      ? []
      : [{ reason: `the application accepted no request after the faults: ${last}` }]
  })
}

function explain(
  evidence: ApplicationEvidence,
  { comparison: { targets }, rows }: RequestHop,
  known: readonly ApplicationFinding[],
): Found[] {
  const isStored = isStore(targets[0])
  const isTold = ['acknowledged-lost', 'sequence-reused'].some((it) =>
    isReported(known, it, targets),
  )
  const cases = rows.flatMap((row) => {
    const { request, attempts, dropped } = row.input
    const isOfBroker =
      isTold && attempts.some(({ send }) => send.acks === 0 || isAcknowledged(send))
    if (row.fate !== 'lost' || row.loss === undefined || isOfBroker) return []
    const steps = unstoredSteps(attempts, dropped, row.loss.end)
    const kind = `${row.loss.cause} ${knownBugOf(evidence.history, 'request-lost', steps)?.name}`
    return { ...row.loss, waited: row.waited, request, atMs: request.atMs, steps, kind }
  })
  const to = targets.join(' or ')
  const isRelayed = !isStored && servesOnly(evidence.history)
  return earliestOfEach(cases, ({ kind }) => kind).map(([first, count]) => {
    const { request, acting, cause } = first
    const ids = cases.filter((each) => each.kind === first.kind).map((each) => each.request.id)
    const afterEnd = cause === 'dropped' ? undefined : consumerCause(evidence, request.id)
    // A fault of Kafka makes no write of the consumer fail.
    const isUnexplained = afterEnd && cause === 'in-fault' && !acting.some(breaksCalls)
    const ofConsumer = isUnexplained
      ? 'unknown'
      : afterEnd && (cause === 'ended' ? afterEnd : CONSUMER_CAUSES[cause])
    const mend = ofConsumer && (isStored ? remediesOf(to) : TOPIC_REMEDIES)[ofConsumer]
    const steps = [
      { atMs: request.atMs, text: `${request.line} was sent with the id ${request.id}` },
      { atMs: request.endMs, text: `the application answered with ${request.status}` },
      ...stepsOf(acting),
      ...first.steps,
    ]
    return {
      severity: 'violation',
      blame: 'application',
      summary: (some) =>
        `${some('request')} got a 2xx response and never reached ${to} (${firstOf(ids)})`,
      ...{ count, inputs: ids.slice(0, ITEMS_MAX), to: targets, waited: first.waited },
      cause:
        isRelayed || isUnexplained
          ? 'unknown'
          : isStored && cause === 'in-fault'
            ? 'store-error'
            : CAUSES[cause],
      story: storyOf(
        steps,
        isStored ? `${to} does not have the id` : `no record of ${to} has the id`,
        evidence.endMs,
      ),
      ...(afterEnd
        ? mend && { remedy: mend, cause: ofConsumer }
        : {
            remedy: isRelayed
              ? RELAYED
              : `${(isStored && OF_STORE[cause]) || REMEDIES[cause]}${cause === 'dropped' ? seeOutput(evidence.policy) : ''}`,
          }),
    }
  })
}

/** If a request was acknowledged in a topic that the application reads, its consumer has lost it, not its response. */
function consumerCause(evidence: ApplicationEvidence, id: string): Cause | undefined {
  const { history, logs } = evidence
  const idsIn = idFinder(new Set([id]))
  for (const log of ownTopics(evidence).flatMap((topic) => logs.ofTopic(topic))) {
    const offset = log.records.find(({ text }) => idsIn(text).length > 0)?.offset
    const reads = history.readsOf(log)
    if (offset === undefined || reads === undefined) continue
    const commitMs = reads.commitOf(offset)?.atMs
    if (commitMs === undefined) continue
    const [last, earlier] = reads.fetches
      .filter(({ from, to }) => from <= offset && offset < to)
      .reverse()
    const end = endAfter(evidence, last?.instance, commitMs)
    const endMs = end ? heldFromMs(end) : Infinity
    return earlier && endMs > commitMs + AFTER_COMMIT_MS ? 'taken-as-done' : 'commit-first'
  }
  return undefined
}
