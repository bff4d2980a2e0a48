// Completes what the user has left open about stores and HTTP requests, by where the ids arrive without faults. The
// result then stays as it is, whatever the application does under faults.

import type { Plan, RequestOutput, WorkloadPlan } from '@actorlog/chaos/plan'
import {
  ANYWHERE,
  type DeliveryExpectation,
  type Expectation,
  HTTP_WORKLOAD,
  isReceiver,
  isStore,
} from '@actorlog/chaos/plan'
import type { StoredRecord } from '../tap/final-logs.ts'
import { fieldOf, pathsOf } from '../tap/record-fields.ts'
import { compareRequests, httpWorkloadsOf, servesOnly } from './accepted.ts'
import { compare, isToStore } from './compare.ts'
import type { ApplicationEvidence } from './evidence.ts'
import { feedsOf } from './feed.ts'
import { leadsTo } from './hops.ts'
import {
  finalTopics,
  getsMost,
  inferFrom,
  inferToOwnTopics,
  MAIN_SHARE,
  ownTopics,
} from './infer.ts'
import { stageOf, wayOrder } from './stages.ts'

/** A shorter id is found by chance within other text. */
const WORD_LENGTH_MIN = 5

/** Whether a plan leaves anything for the run without faults to complete. */
export function needsFit(plan: Plan): boolean {
  return (
    (plan.stores ?? plan.totals) !== undefined ||
    httpWorkloadsOf(plan).some(({ to }) => to.length === 0)
  )
}

/** Whether a plan names its stores, and nothing else about what must reach them. */
function hasOnlyOpenStores({ expect = [] }: Plan): boolean {
  return expect.length > 0 && expect.every((it) => 'to' in it && !it.from && isToStore(it))
}

/** Whether such a plan has several applications, and does not say yet which of them writes each store. */
export function lacksWriters(plan: Plan): boolean {
  const { applications = [], stores = [] } = plan
  return applications.length > 1 && hasOnlyOpenStores(plan) && stores.every((it) => !it.writer)
}

/** The plan, completed as far as the evidence of its first application goes. `wholes` are those of all. */
export function fitted(
  evidence: ApplicationEvidence,
  wholes: readonly ApplicationEvidence[] = [evidence],
): Plan {
  const { plan } = evidence
  const hasWriters = plan.stores?.some(({ writer }) => writer !== undefined)
  const expect = hasWriters
    ? wholes.flatMap((each, at) => {
        const name = plan.applications?.[at]?.name ?? ''
        return [...ofWriter(each, wholes, name), ...ofRelay(each, wholes, name)]
      })
    : ofOne(evidence, wholes.length === 1)
  const workloads = plan.workloads.map((each) => fitRequests(evidence, wholes, each))
  const fit = { ...plan, ...(plan.expect && { expect }), workloads }
  const requestOutputs = furtherOutputs(evidence, fit)
  return requestOutputs.length === 0 ? fit : { ...fit, requestOutputs }
}

function ofOne(evidence: ApplicationEvidence, ownsRows: boolean): Expectation[] {
  const { plan } = evidence
  return [
    ...(plan.expect ?? []).flatMap((each): readonly Expectation[] =>
      'to' in each ? fitEntry(evidence, each) : [each],
    ),
    ...(ownsRows && hasOnlyOpenStores(plan) ? ofTopics(evidence) : []),
  ]
}

/** The writer of a store owes what it would owe alone, with the output of the others as its feed. */
function ofWriter(
  whole: ApplicationEvidence,
  wholes: readonly ApplicationEvidence[],
  application: string,
): Expectation[] {
  const stores = (whole.plan.stores ?? []).filter(({ writer }) => writer === application)
  const expect = (whole.plan.expect ?? []).filter(
    (each) => 'to' in each && stores.some(({ name }) => [each.to].flat()[0] === name),
  )
  const { evidence } = stageOf(whole, wholes)
  const alone = { ...evidence, plan: { ...evidence.plan, stores, expect } }
  return ofOne(alone, true).map((each) => ({ ...each, application }))
}

/** An application that sends the ids of another one's store, and does not get them from a topic, relays its outbox. */
function ofRelay(
  whole: ApplicationEvidence,
  wholes: readonly ApplicationEvidence[],
  application: string,
): Expectation[] {
  const { stores = [], applications = [] } = whole.plan
  const stages = wholes.map((each) => stageOf(each, wholes))
  const { evidence } = stageOf(whole, wholes)
  if (whole.history.http.accepted.length > 0) return []
  const ofInputs = feedsOf(evidence.plan).flatMap(({ topic }) => routesFrom(evidence, topic))
  // Every store on the way has the same ids, and only those of the application before it are its input.
  const { follows } = applications.find(({ name }) => name === application) ?? {}
  const near = stores.filter(({ writer }) => writer === (follows ?? writer))
  const ofRows = near.flatMap(({ name, writer }) => {
    const stage = stages[applications.findIndex((each) => each.name === writer)]
    if (stage === undefined || writer === application || isReceiver(name)) return []
    const sources = stage.evidence.history.http.accepted[0] ? [] : [...stage.reads]
    const isOwn = (topic: string): boolean =>
      ofInputs.some(({ to }) => [to].flat().includes(topic)) || leadsTo(stages, topic, sources)
    return routesFrom(evidence, name)
      .filter(({ to }) => ![to].flat().some(isOwn))
      .map((each) => ({ ...each, delivery: 'at-least-once' as const, ...withinOf(whole.plan) }))
  })
  const isWriter = stores.some(({ writer }) => writer === application)
  const all = ofRows.length === 0 || isWriter ? ofRows : [...ofInputs, ...ofRows]
  return all.map((each) => ({ ...each, application }))
}

function routesFrom(evidence: ApplicationEvidence, from: string): DeliveryExpectation[] {
  return [...inferFrom(evidence, from), ...inferToOwnTopics(evidence, from)]
}

/** What is derived from a store is awaited as long as the store. */
function withinOf({ expect = [] }: Plan): { readonly within?: number } {
  const within = Math.max(0, ...expect.map((each) => each.within ?? 0))
  return within > 0 ? { within } : {}
}

function fitEntry(
  evidence: ApplicationEvidence,
  entry: DeliveryExpectation,
): readonly DeliveryExpectation[] {
  const { from, to } = entry
  if (isStore(from)) {
    const found = inferFrom(evidence, from).find((each) => `${each.to}` === `${to}`)
    return [{ ...entry, as: entry.as ?? found?.as ?? found?.by ?? ANYWHERE }]
  }
  if (!isToStore(entry)) return [entry]
  const inputs = from ?? [...new Set(feedsOf(evidence.plan).map(({ topic }) => topic))]
  const traced = [inputs].flat().flatMap((topic) => withIds(evidence, { ...entry, from: topic }))
  // A row that is the very id of one topic's record may have the number of another's within it.
  const rowsOf = (each: DeliveryExpectation): StoredRecord[] =>
    compare(evidence, each).matches.flatMap(({ outputs }) => outputs.map(({ record }) => record))
  const taken = new Set(traced.filter(({ as }) => as !== ANYWHERE).flatMap(rowsOf))
  const own = traced.filter(
    (it) => it.as !== ANYWHERE || !rowsOf(it).every((row) => taken.has(row)),
  )
  if (own.length > 0) return own
  if (from !== undefined || ![to].flat().some(isReceiver)) return [entry]
  // A receiver has no ids of its own, so those of the requests are counted, unless each makes several calls.
  const ofRequests = { ...entry, as: ANYWHERE }
  const { matches, duplicated } = compare(evidence, ofRequests)
  return matches.length > 0 && duplicated.length === 0 ? [ofRequests] : []
}

/** With the field of the input that most rows have; empty if no row has any. */
function withIds(evidence: ApplicationEvidence, entry: DeliveryExpectation): DeliveryExpectation[] {
  const texts = evidence.logs
    .ofTopic(entry.from ?? '')
    .flatMap(({ records }) => records.map(({ text }) => text))
  const paths = entry.by === 'key' ? [...new Set(texts.flatMap(pathsOf))] : [entry.by]
  const candidates = paths.flatMap((by) => {
    const ids = new Set(texts.flatMap((text) => fieldOf(text, by) ?? []))
    if (2 * ids.size <= texts.length && paths.length > 1) return []
    const isWord = [...ids].every(({ length }) => length >= WORD_LENGTH_MIN)
    const own = [entry.to].flat().every(isStore) ? [] : [by]
    const places = ['key', ...(isWord || paths.length === 1 ? [ANYWHERE] : [])]
    return (entry.as ? [entry.as] : places.map((as) => (own[0] ? [as, ...own] : as))).map((as) => {
      const { matches, expectation } = compare(evidence, { ...entry, by, as })
      const found = matches.filter(({ outputs }) => outputs.some(({ topic }) => isStore(topic)))
      return { expectation, count: found.length }
    })
  })
  const [best] = candidates.filter(({ count }) => count > 0).sort((a, b) => b.count - a.count)
  return best === undefined ? [] : [best.expectation]
}

/** The topics that get a record for most rows, or else inputs. One that gets only some is left out. */
export function ofTopics(evidence: ApplicationEvidence): DeliveryExpectation[] {
  const { plan } = evidence
  const stores = (plan.stores ?? []).flatMap(({ name }) => (isReceiver(name) ? [] : name))
  const inputs = new Set(feedsOf(plan).map(({ topic }) => topic))
  const ofRows = stores
    .flatMap((from) => routesFrom(evidence, from))
    .map((each) => ({ ...each, delivery: 'at-least-once' as const }))
  const ofInputs = [...inputs]
    .flatMap((from) => routesFrom(evidence, from))
    .filter(
      ({ to, delivery }) =>
        delivery === 'exactly-once' || !ofRows.some((each) => `${each.to}` === `${to}`),
    )
  return [...ofRows, ...ofInputs]
    .filter((each) => inputs.size === 0 || getsMost(evidence, each))
    .map((each) => ({ ...each, ...withinOf(plan) }))
}

/** Requests without `to` must reach the store in which their ids arrive, or else the topic. */
function fitRequests(
  evidence: ApplicationEvidence,
  wholes: readonly ApplicationEvidence[],
  workload: WorkloadPlan,
): WorkloadPlan {
  const { plan } = evidence
  const [params] = httpWorkloadsOf({ workloads: [workload] })
  if (params === undefined || params.to.length > 0) return workload
  const at = plan.workloads.filter(({ kind }) => kind === HTTP_WORKLOAD).indexOf(workload)
  const leadingTo = (to: string): WorkloadPlan => ({ ...workload, params: { ...params, to } })
  const hasIds = (to: string): boolean =>
    compareRequests(evidence, { ...params, to }, at).accepted.some(({ isStored }) => isStored)
  // An application that only writes an outbox leaves the sends to another one.
  const relayed = servesOnly(evidence.history)
    ? wayOrder(plan, wholes, (it) => it.history).flat()
    : []
  const found = [
    ...ownStores(plan),
    ...relayed.flatMap(finalTopics),
    ...(plan.stores ?? []).map(({ name }) => name),
    ...finalTopics(evidence),
    ...evidence.history.topics,
  ].find(hasIds)
  return found === undefined ? workload : leadingTo(found)
}

/** Those of the first application, which gets the requests. */
function ownStores({ stores = [], applications }: Plan): string[] {
  const isOwn = (writer?: string): boolean => !applications?.[1] || writer === applications[0]?.name
  return stores.flatMap(({ name, writer }) => (isOwn(writer) ? name : []))
}

/** Requests without `to` must also reach each other output that gets most of their ids, and not by way of a store. */
function furtherOutputs(evidence: ApplicationEvidence, fit: Plan): RequestOutput[] {
  const given = httpWorkloadsOf(evidence.plan)
  const ofRows = (fit.expect ?? []).flatMap((each) => ('to' in each && each.from ? each.to : []))
  const outputs = [...ownStores(fit), ...finalTopics(evidence), ...ownTopics(evidence)]
  return httpWorkloadsOf(fit).flatMap((params, workload) =>
    (given[workload]?.to.length === 0 ? outputs : []).flatMap((to) => {
      if ([params.to, ofRows].flat().includes(to)) return []
      const { accepted } = compareRequests(evidence, { ...params, to }, workload)
      // The last ones are still on their way.
      const due = accepted.slice(0, 1 + accepted.findLastIndex(({ isStored }) => isStored))
      const stored = due.filter(({ isStored }) => isStored).length
      return stored > 0 && stored >= MAIN_SHARE * due.length ? { workload, to } : []
    }),
  )
}
