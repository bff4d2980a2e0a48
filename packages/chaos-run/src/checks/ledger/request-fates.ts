// The fate of each request that got a 2xx response.

import { isStore } from '@actorlog/chaos/plan'
import type { Accepted, HttpComparison } from '../../facts/accepted.ts'
import type { ApplicationEvidence } from '../../facts/evidence.ts'
import {
  type Disturbance,
  disturbancesOf,
  endAfter,
  failsCalls,
  passedAfterFaultTest,
  within,
} from '../../facts/exposure.ts'
import { lostRecords } from '../../facts/lost.ts'
import { whyKilledAtEnd } from '../../facts/progress.ts'
import { idFinder } from '../../tap/record-fields.ts'
import { isAcknowledged } from '../../tap/sends.ts'
import { fateOf } from './fate.ts'
import type { Fate, RequestHop } from './ledger.ts'
import { releasesOf } from './releases.ts'
import { allowanceOf, silenceOf } from './silence.ts'

/** Records that are made together may leave the client in any order within this time. */
const IN_FLIGHT_MS = 1_000

/** How a request was lost. */
export interface RequestLoss {
  readonly cause: 'ended' | 'not-flushed' | 'send-failed' | 'aborted' | 'in-fault' | 'dropped'
  /** The faults that acted on it, and the end of the process that still had it. */
  readonly acting: readonly Disturbance[]
  readonly end: Disturbance | undefined
}

/** Gives each accepted request its fate. */
export function requestHop(evidence: ApplicationEvidence, comparison: HttpComparison): RequestHop {
  const { history, policy } = evidence
  const { accepted, missing } = comparison
  const isSilent = accepted.every(({ isStored, attempts }) => !isStored && attempts.length === 0)
  const isKilled = whyKilledAtEnd(history) !== undefined
  const delivered = accepted.flatMap(({ isStored, request }) => (isStored ? request.atMs : []))
  const isPassed = passedAfterFaultTest(evidence, delivered)
  const releases = releasesOf(
    evidence,
    missing.map(({ request }) => ({
      ...{ ids: [request.id], arrivedMs: request.atMs, doneMs: request.endMs },
    })),
  )
  const lossOf = lossFinder(evidence, comparison)
  const silence = silenceOf(evidence)
  // Amid the faults, a record with acks=0 may still be on its way to the log.
  const lost = new Set<unknown>(
    silence.isHealed ? lostRecords(evidence).map(({ record }) => record) : [],
  )
  const judged = (each: Accepted, at: number): Fate<RequestLoss> => {
    if (isSilent) return { fate: 'pending', cause: 'silent' }
    const { instance, atMs } = each.request
    const input = {
      ...{ releasedMs: releases[at], allowance: allowanceOf(evidence) },
      isSuspected: isPassed(atMs),
      isSkipped: each.attempts.slice(-1).some(({ send, index }) => lost.has(send.records[index])),
      needsShutdown: isKilled && !endAfter(evidence, instance, atMs),
    }
    const fate = fateOf(input, silence)
    return fate.fate === 'pending'
      ? fate
      : {
          fate: 'lost',
          cause: 'application',
          waited: fate.waited,
          loss: lossOf(each, releases[at]),
        }
  }
  const fates = new Map(missing.map((each, at) => [each, judged(each, at)]))
  const isJudged = !policy.isQuick && !comparison.obstacle && comparison.targets.length > 0
  const rows = (isJudged ? accepted : []).map((input) => ({
    input,
    ...(fates.get(input) ?? ({ fate: 'delivered' } as const)),
  }))
  return { comparison, rows }
}

function lossFinder(
  evidence: ApplicationEvidence,
  { accepted, targets, missing }: HttpComparison,
): (lost: Accepted, releasedMs: number | undefined) => RequestLoss {
  const isStored = isStore(targets[0])
  const faults = disturbancesOf(evidence.history).filter(
    (each) => each.event.type === 'fault' && (isStored || !failsCalls(each)),
  )
  // For each process, the last request whose record it has got through itself.
  const passedMs = new Map<number | undefined, number>()
  for (const { request, attempts, seenMs = Infinity } of missing[0] ? accepted : []) {
    const isOwn = ({ send }: Accepted['attempts'][number]): boolean =>
      isAcknowledged(send) && send.instance === request.instance
    const endMs = isStored ? endAfter(evidence, request.instance, request.atMs)?.toMs : 0
    if (attempts.some(isOwn) || seenMs < (endMs ?? Infinity))
      passedMs.set(request.instance, request.atMs)
  }
  let handedOn: ReadonlySet<string> | undefined
  // A job without an id counts for each earlier request, so its time says nothing about any single request.
  const isHandedOn = (id: string): boolean => {
    if (handedOn === undefined) {
      const idsIn = idFinder(new Set(missing.map(({ request }) => request.id)))
      const records = evidence.history.sends.all.flatMap((send) => send.records)
      handedOn = new Set(records.flatMap(({ text }) => idsIn(text)))
    }
    return handedOn.has(id)
  }
  return (each, releasedMs = 0) => {
    const { atMs, endMs, instance } = each.request
    const acting = within(faults, atMs, endMs + IN_FLIGHT_MS)
    const next = endAfter(evidence, each.dropped[0]?.instance ?? instance, atMs)
    const isInHand =
      each.dropped.length > 0 ||
      // The library stores the work, and may do it long after the response.
      evidence.history.library.hasWritten ||
      (instance === undefined
        ? next !== undefined && heldFromMs(next) <= endMs + IN_FLIGHT_MS
        : (passedMs.get(instance) ?? 0) <= endMs + IN_FLIGHT_MS) ||
      // The partitions that a fault has spared go on.
      (next !== undefined && within(acting, next.fromMs, next.fromMs).length > 0)
    // The write has failed, so an end of the process long after the response is not what has lost it.
    const hasFailed =
      acting.some((it) => breaksCalls(it) && it.toMs >= atMs) &&
      (next === undefined || heldFromMs(next) > endMs + IN_FLIGHT_MS)
    // On its way to a store, a request may pass through a topic to another instance.
    const isRelayed = isStored && evidence.history.counts.fetched > 0 && !acting.some(breaksCalls)
    const other = isRelayed ? endAfter(evidence, undefined, atMs) : undefined
    const near = other && heldFromMs(other) <= endMs + IN_FLIGHT_MS ? other : undefined
    const end = next && isInHand && !hasFailed ? next : near
    // A slow consumer of the application's own topic writes long after the response.
    const isLate = end === undefined && acting.length === 0 && isHandedOn(each.request.id)
    const atWrite = isLate ? within(faults, atMs, releasedMs).filter(breaksCalls) : acting
    return { acting: atWrite, end, cause: causeOf(each, end, atWrite) }
  }
}

export function breaksCalls(fault: Disturbance): boolean {
  return failsCalls(fault) && fault.kind !== 'slow-service'
}

/** Since when the process that this has ended could get no work through. */
export function heldFromMs({ event, fromMs }: Disturbance): number {
  return (event.type === 'crashed' ? event.heldSinceMs : undefined) ?? fromMs
}

function causeOf(
  { attempts }: Accepted,
  end: Disturbance | undefined,
  acting: readonly Disturbance[],
): RequestLoss['cause'] {
  if (end !== undefined) return end.event.type === 'terminated' ? 'not-flushed' : 'ended'
  const last = attempts.at(-1)?.send
  if (last !== undefined)
    return last.isTransactional && isAcknowledged(last) ? 'aborted' : 'send-failed'
  return acting.length > 0 ? 'in-fault' : 'dropped'
}
