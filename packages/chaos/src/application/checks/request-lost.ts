// A request of an `http` workload that got a 2xx response, and whose id is in no record.

import { isStore } from '../../plan/application.ts'
import {
  type Accepted,
  compareAccepted,
  type HttpComparison,
  lastDeliveryMs,
} from '../facts/accepted.ts'
import { longestWorkAfter, timerMs } from '../facts/certain-losses.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import {
  type Disturbance,
  disturbancesOf,
  endAfter,
  failsCalls,
  within,
} from '../facts/exposure.ts'
import { finalExit, healedMs, whyKilledAtEnd } from '../facts/progress.ts'
import { counted, eventText, firstOf, storyOf } from '../facts/story.ts'
import { LOOK_MS } from '../facts/stuck.ts'
import { isAcknowledged } from '../tap/sends.ts'
import { EXPLAINED_MAX } from './explain-output.ts'
import { ANSWER_AFTER_ACK, unstoredSteps } from './explain-unstored.ts'
import { type Check, type Doubt, earliestOfEach, type Found, isReported } from './finding.ts'
import { knownBugOf } from './known-bugs.ts'
import { IDLE_SHARE } from './output-missing.ts'

/** Records that are made together may leave the client in any order within this time. */
const IN_FLIGHT_MS = 1_000

const REMEDIES = {
  ended: ANSWER_AFTER_ACK,
  'not-flushed':
    'the application exits at SIGTERM with records that are not acknowledged; flush the producer first, or await the send before the response',
  'send-failed':
    'the send failed, and the response was a success all the same; await the send, and answer with an error if it fails',
  aborted: 'its transaction was not committed; answer only after the commit',
  'in-fault':
    'the application gave the record up during a fault; await the send, and answer with an error if it fails',
  dropped: 'no fault explains it: the application may drop such requests; -v shows its output',
}

const OF_STORE: Partial<typeof REMEDIES> = {
  ended: 'the application reports success before the write is committed; await the write first',
  'not-flushed':
    'the application exits at SIGTERM with writes that are not committed; await the write before the response',
  'in-fault':
    'the write failed, and the response was a success all the same; do not swallow the error: answer with it',
}

export const requestLost: Check = {
  name: 'request-lost',
  promise: 'every accepted request has its record',
  applies: (evidence) => {
    const all = compareAccepted(evidence).filter(({ targets }) => targets.length > 0)
    const isShown = ({ accepted, missing, obstacle }: HttpComparison): boolean =>
      accepted.length > 0 && missing.length === 0 && obstacle === undefined
    return all.length === 0 ? undefined : all.every(isShown)
  },
  find: (evidence, known) =>
    compareAccepted(evidence).flatMap((comparison) => {
      const isTold = (['acknowledged-lost', 'sequence-reused'] as const).some((check) =>
        isReported(known, check, comparison.targets),
      )
      const lost = overdue(evidence, comparison).filter(
        ({ attempts }) =>
          !isTold || !attempts.some(({ send }) => send.acks === 0 || isAcknowledged(send)),
      )
      return explain(evidence, comparison, lost)
    }),
  doubts,
}

/** Why the `http` workloads prove nothing, in a run without violations. */
function doubts(evidence: ApplicationEvidence): Doubt[] {
  const { history, policy } = evidence
  return compareAccepted(evidence).flatMap((comparison, at): Doubt[] => {
    const { params, targets, accepted, missing, obstacle } = comparison
    const last = history.http.lastFailures.get(at) ?? `${params.url} got no response`
    if (accepted.length === 0) return [{ reason: `the application accepted no request: ${last}` }]
    if (policy.isQuick || targets.length === 0) return []
    if (obstacle !== undefined) return [{ reason: obstacle }]
    const to = targets.join(' or ')
    if (isSilent(comparison)) {
      const reason = `the id of no accepted request reached ${to}, with or without faults; check to and as, and that the record has {{id}}`
      return [{ reason }]
    }
    if (missing.length > 0) {
      const killed = whyKilledAtEnd(history)
      const reason = `the application did not finish: ${counted(missing.length, 'accepted request')} may yet reach ${to}`
      return [killed ? { reason: `${reason}, and ${killed}` } : { reason, needs: 'time' }]
    }
    const isServing = accepted.some(({ request }) => request.endMs >= healedMs(evidence))
    return isServing || finalExit(history)
      ? []
      : [{ reason: `the application accepted no request after the faults: ${last}` }]
  })
}

/** Whether a process has ended with an accepted request whose record has not come for this long since. */
export function suspectsLostRequest(evidence: ApplicationEvidence, quietMs: number): boolean {
  const { history, endMs } = evidence
  return compareAccepted(evidence).some(({ missing }) =>
    missing.some(({ request, attempts }) => {
      const end = attempts.length === 0 && endAfter(evidence, request.instance, request.atMs)
      // A slow start does not count.
      const next = end && history.http.accepted.find(({ atMs }) => atMs > end.fromMs)
      return next ? endMs - next.endMs >= quietMs && lastDeliveryMs(evidence) > next.atMs : false
    }),
  )
}

/**
 * For the battery, the requests whose process has ended, and which the next one has passed. `lost`: that has also had
 * the time of an outbox.
 */
export function passedRequests(
  evidence: ApplicationEvidence,
): Record<'passed' | 'lost', readonly Accepted[]> {
  const all = evidence.policy.choosesScenario ? compareAccepted(evidence) : []
  const ended = all.flatMap(({ accepted, missing }) => {
    const lastMs = accepted.findLast(({ isStored }) => isStored)?.request.atMs ?? 0
    return missing.slice(0, EXPLAINED_MAX).flatMap((each) => {
      const end = endAfter(evidence, each.request.instance, each.request.atMs)
      return end && lastMs > end.toMs ? { each, end } : []
    })
  })
  const lost = ended.filter(({ end }) => longestWorkAfter(evidence, end.event) >= timerMs(evidence))
  return { passed: ended.map(({ each }) => each), lost: lost.map(({ each }) => each) }
}

function isSilent({ accepted }: HttpComparison): boolean {
  return accepted.every(({ isStored, attempts }) => !isStored && attempts.length === 0)
}

/** An outbox may deliver at any time, so only a long wait makes a record late. */
function overdue(evidence: ApplicationEvidence, comparison: HttpComparison): readonly Accepted[] {
  const { history, plan, endMs } = evidence
  const { withinMs } = plan.healing
  const exit = finalExit(history)
  const isOver = exit
    ? !exit.isFailure
    : endMs + LOOK_MS >= healedMs(evidence) + withinMs &&
      endMs - lastDeliveryMs(evidence) >= IDLE_SHARE * withinMs
  if (isSilent(comparison)) return []
  if (!isOver) return passedRequests(evidence).lost.filter((it) => comparison.missing.includes(it))
  // An application may hold its last records back until it shuts down.
  return comparison.missing.filter(
    ({ request }) =>
      !whyKilledAtEnd(history) || endAfter(evidence, request.instance, request.atMs) !== undefined,
  )
}

function explain(
  evidence: ApplicationEvidence,
  { accepted, targets }: HttpComparison,
  lost: readonly Accepted[],
): Found[] {
  const isStored = isStore(targets[0])
  const faults = disturbancesOf(evidence.history).filter(
    (each) => each.event.type === 'fault' && (isStored || !failsCalls(each)),
  )
  // For each process, the last request whose record it has got through itself.
  const passedMs = new Map<number | undefined, number>()
  for (const { request, attempts, seenMs = Infinity } of accepted) {
    const isOwn = ({ send }: Accepted['attempts'][number]): boolean =>
      isAcknowledged(send) && send.instance === request.instance
    const endMs = isStored ? endAfter(evidence, request.instance, request.atMs)?.toMs : 0
    if (attempts.some(isOwn) || seenMs < (endMs ?? Infinity))
      passedMs.set(request.instance, request.atMs)
  }
  const cases = lost.map((each) => {
    const { atMs, endMs, instance } = each.request
    const acting = within(faults, atMs, endMs + IN_FLIGHT_MS)
    const next = endAfter(evidence, each.dropped[0]?.instance ?? instance, atMs)
    const isInHand =
      each.dropped.length > 0 ||
      (instance === undefined
        ? next !== undefined && heldFromMs(next) <= endMs + IN_FLIGHT_MS
        : (passedMs.get(instance) ?? 0) <= endMs + IN_FLIGHT_MS) ||
      // The partitions that a fault has spared go on.
      (next !== undefined && within(acting, next.fromMs, next.fromMs).length > 0)
    const end = isInHand ? next : undefined
    const cause = causeOf(each, end, acting)
    const steps = unstoredSteps(each.attempts, each.dropped, end)
    const kind = `${cause} ${knownBugOf(evidence.history, 'request-lost', steps)?.name}`
    return { ...each, atMs, acting, end, cause, kind }
  })
  const to = targets.join(' or ')
  return earliestOfEach(cases, ({ kind }) => kind).map(([first, count]) => {
    const { request, attempts, dropped, acting, end, cause } = first
    const ids = cases.filter((each) => each.kind === first.kind).map((each) => each.request.id)
    const steps = [
      { atMs: request.atMs, text: `${request.line} was sent with the id ${request.id}` },
      { atMs: request.endMs, text: `the application answered with ${request.status}` },
      ...acting.map(({ event }) => ({ atMs: event.atMs, text: eventText(event) })),
      ...unstoredSteps(attempts, dropped, end),
    ]
    return {
      severity: 'violation',
      blame: 'application',
      summary: `${counted(count, 'request')} got a 2xx response and never reached ${to} (${firstOf(ids)})`,
      count,
      story: storyOf(
        steps,
        isStored ? `${to} does not have the id` : `no record of ${to} has the id`,
        evidence.endMs,
      ),
      remedy: (isStored && OF_STORE[cause]) || REMEDIES[cause],
    }
  })
}

function heldFromMs({ event, fromMs }: Disturbance): number {
  return (event.type === 'crashed' ? event.heldSinceMs : undefined) ?? fromMs
}

function causeOf(
  { attempts }: Accepted,
  end: Disturbance | undefined,
  acting: readonly Disturbance[],
): keyof typeof REMEDIES {
  if (end !== undefined) return end.event.type === 'terminated' ? 'not-flushed' : 'ended'
  const last = attempts.at(-1)?.send
  if (last !== undefined)
    return last.isTransactional && isAcknowledged(last) ? 'aborted' : 'send-failed'
  return acting.length > 0 ? 'in-fault' : 'dropped'
}
