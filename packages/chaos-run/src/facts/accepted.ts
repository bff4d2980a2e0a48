// Pairs the requests that the application has accepted with its records.

import type { Plan } from '@actorlog/chaos/plan'
import { ANYWHERE, HTTP_WORKLOAD, type HttpParams } from '@actorlog/chaos/plan'
import { Field, httpAt } from '@actorlog/chaos/scenario'
import type { ApplicationHistory, DroppedRecord } from '../tap/application-history.ts'
import type { HttpExchange } from '../tap/http-ledger.ts'
import { fieldOf, idFinder } from '../tap/record-fields.ts'
import type { RecordSummary } from '../tap/record-summary.ts'
import { isAcknowledged } from '../tap/sends.ts'
import type { SentRecord } from './compare.ts'
import type { ApplicationEvidence } from './evidence.ts'

/** A request with a 2xx response, and what became of its id. */
export interface Accepted {
  readonly request: HttpExchange
  /** To the topics of its workload, in the order of time. */
  readonly attempts: SentRecord[]
  readonly dropped: DroppedRecord[]
  isStored: boolean
  /** When its id was first seen in a store. */
  seenMs?: number
}

/** The accepted requests of one workload. */
export interface HttpPairing {
  /** Its position among the `http` workloads. */
  readonly workload: number
  readonly params: HttpParams
  readonly targets: readonly string[]
  readonly accepted: readonly Accepted[]
  /** Why the comparison says nothing, if so. */
  readonly obstacle: string | undefined
}

/** The same, with those that have no record. */
export interface HttpComparison extends HttpPairing {
  readonly missing: readonly Accepted[]
}

/** The `http` workloads of a plan. */
export function httpWorkloadsOf({ workloads }: Pick<Plan, 'workloads'>): readonly HttpParams[] {
  return workloads
    .filter(({ kind }) => kind === HTTP_WORKLOAD)
    .map(({ params }) => httpAt(new Field(params)))
}

/** Whether an application has accepted requests, and has neither sent nor received a record, like an outbox's API. */
export function servesOnly({ http, sends, counts }: ApplicationHistory): boolean {
  return http.accepted.length > 0 && sends.counts.sent + counts.fetched === 0
}

/** Pairs the requests of the `http` workload at this position. */
export function compareRequests(
  { history, logs }: ApplicationEvidence,
  params: HttpParams,
  workload: number,
): HttpComparison {
  const targets = [params.to].flat()
  const byId = new Map<string, Accepted>()
  for (const request of history.http.accepted)
    if (request.workload === workload)
      byId.set(request.id, { request, attempts: [], dropped: [], isStored: false })
  const idsIn = idFinder(new Set(byId.keys()))
  const acceptedIn = ({ text }: RecordSummary): Accepted[] => {
    const ids = params.as === ANYWHERE ? idsIn(text) : [fieldOf(text, params.as) ?? '']
    return [...new Set(ids)].flatMap((id) => byId.get(id) ?? [])
  }
  const written = targets.flatMap((topic) => logs.ofTopic(topic))
  for (const record of written.flatMap(({ records }) => records))
    for (const each of acceptedIn(record)) {
      each.isStored = true
      if (record.absentMs !== undefined) each.seenMs ??= record.timestamp
    }
  for (const send of history.sends.all.filter(({ topic }) => targets.includes(topic))) {
    // Compaction leaves one record for each key.
    const mayBeGone = logs.of(send)?.isCompacted && isAcknowledged(send) && !send.isTransactional
    for (const [index, record] of send.records.entries())
      for (const each of acceptedIn(record)) {
        each.attempts.push({ send, index })
        if (mayBeGone) each.isStored = true
      }
  }
  for (const dropped of history.dropped.filter(({ topic }) => targets.includes(topic)))
    for (const each of acceptedIn(dropped.record)) each.dropped.push(dropped)
  const [obstacle] = written.flatMap(({ topic, unknownFrom, startOffset, records, problem }) => {
    if (Number.isFinite(unknownFrom)) return problem ?? `${topic} could not be read to its end`
    if (startOffset > 0) return `records of ${topic} were deleted during the run`
    const isLarge = records.some(({ text }) => text === undefined)
    return isLarge ? `${topic} is too large to look into each of its records` : []
  })
  const accepted = [...byId.values()]
  const isJudged = obstacle === undefined && targets.length > 0
  const missing = isJudged ? accepted.filter(({ isStored }) => !isStored) : []
  return { workload, params, targets, accepted, missing, obstacle }
}
