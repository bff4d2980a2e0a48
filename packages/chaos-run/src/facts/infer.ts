// Derives expectations for a run that states none: where the ids of a fed topic appear in others, all of them should.

import { ANYWHERE, type DeliveryExpectation } from '@actorlog/chaos/plan'
import { declaredRole } from '../roles/declared.ts'
import { type Role, rolesOf } from '../roles/roles.ts'
import type { ApplicationHistory } from '../tap/application-history.ts'
import { partitionName } from '../tap/events.ts'
import { fieldOf, idFinder, jsonOf, pathsOf, type RecordText } from '../tap/record-fields.ts'
import { isAcknowledged, type Send } from '../tap/sends.ts'
import { compare, type Match, outputAttempts } from './compare.ts'
import { type ApplicationEvidence, onceForEach } from './evidence.ts'
import { exposureOf, firstFaultMs } from './exposure.ts'
import { extrasOf, feedsOf } from './feed.ts'
import { isInternalTopic } from './internal-topics.ts'

/** The first records of each partition decide. */
const SAMPLE_MAX = 1_000
/** Of the outputs, so many are searched for the fields that they have. */
const SHAPES_MAX = 10
/** A field identifies the input if this share of its values differ. */
const DISTINCT_SHARE = 0.9
/** A topic with this share of the ids is meant to get them all. */
export const MAIN_SHARE = 0.8
/** A shorter id, or a number, is found by chance in a field of another name. */
const DISTINCTIVE = /^(?=.*[^\d.-])(.{5,}|.+-\d+)$|^.{14,}$/s

/** Where the ids of an input topic are in one output topic. */
interface Route {
  readonly to: string
  readonly as: string
  readonly ids: ReadonlySet<string>
}

/** The evidence with the expectations that its traffic supports, unless its plan has some. */
export const withInferredExpectations: (evidence: ApplicationEvidence) => ApplicationEvidence =
  onceForEach((evidence) => {
    const { plan, isInferred } = evidence
    if (isInferred !== undefined || plan.expect?.[0] || plan.stores) return evidence
    const fed = new Set(feedsOf(plan).map(({ topic }) => topic))
    const expect = [...fed].flatMap((from) => [
      ...inferFrom(evidence, from),
      ...inferToOwnTopics(evidence, from),
    ])
    return { ...evidence, plan: { ...plan, expect }, isInferred: true }
  })

/** The last send to the topic that gets the most records. Others, such as for offsets or status, are seldom written. */
export function mainOutput({ sends }: ApplicationHistory): Send | undefined {
  const counts = new Map<string, number>()
  for (const { topic, records } of sends.all)
    counts.set(topic, (counts.get(topic) ?? 0) + records.length)
  const rank = (topic: string): number => (isInternalTopic(topic) ? 0 : (counts.get(topic) ?? 0))
  return sends.all.reduce<Send | undefined>(
    (best, send) => (best && rank(best.topic) > rank(send.topic) ? best : send),
    undefined,
  )
}

/** The topics that the application writes for others: not its retry topics, repartitioning or changelogs. */
export function finalTopics({ history, plan }: ApplicationEvidence): readonly string[] {
  const read = new Set(history.reads.map(({ topic }) => topic))
  const written = new Set(history.sends.all.map(({ topic }) => topic))
  return [...written].filter(
    (topic) =>
      !read.has(topic) &&
      (!isInternalTopic(topic) || declaredRole(plan, { kind: 'topic', name: topic })),
  )
}

/** The topics that it writes and also reads, as with a listener for its own events. Others may read them too. */
export function ownTopics({ history, plan }: ApplicationEvidence): readonly string[] {
  const fed = feedsOf(plan).map(({ topic }) => topic)
  const read = new Set(history.reads.map(({ topic }) => topic))
  return [...new Set(history.sends.all.map(({ topic }) => topic))].filter(
    (topic) => read.has(topic) && !fed.includes(topic) && !isInternalTopic(topic),
  )
}

/** One expectation for each of those that gets most ids. One that gets only some may hold work that is put off. */
export function inferToOwnTopics(
  evidence: ApplicationEvidence,
  from: string,
): readonly DeliveryExpectation[] {
  return ownTopics(evidence)
    .flatMap((topic) => inferFrom(evidence, from, undefined, [topic]))
    .filter((each) => getsMost(evidence, each))
}

/** Whether most inputs of an expectation have their output. */
export function getsMost(evidence: ApplicationEvidence, expectation: DeliveryExpectation): boolean {
  const { matches, missing } = compare(evidence, expectation)
  return matches.length - missing.length >= MAIN_SHARE * matches.length
}

/**
 * One expectation for each topic that gets every id; or one for all topics, if they share the ids among them. `known`
 * is the field with the ids, which may then repeat.
 */
export function inferFrom(
  evidence: ApplicationEvidence,
  from: string,
  known?: string,
  topics: readonly string[] = finalTopics(evidence),
): readonly DeliveryExpectation[] {
  const { logs, plan } = evidence
  const all = logs.ofTopic(from).flatMap((log) => {
    const extras = extrasOf(plan, log)
    return log.records
      .slice(0, SAMPLE_MAX)
      .flatMap((each) => (extras.has(each) ? [] : (each.text ?? [])))
  })
  // An application may skip the few values that are no JSON.
  const json = all.filter((text) => jsonOf(text, 'value') !== undefined)
  const inputs = json.length > all.length / 2 ? json : all
  const paths = pathsOf(inputs[0]).filter((path) =>
    inputs.every((it) => fieldOf(it, path) !== undefined),
  )
  const common = inputs.length < all.length && paths.find((path) => path.startsWith('value.'))
  const outputs = topics
    .filter((name) => isResult(declaredRole(plan, { kind: 'topic', name })))
    .map((to) => ({
      to,
      texts: logs
        .ofTopic(to)
        .flatMap(({ records }) =>
          records.slice(0, 4 * SAMPLE_MAX).flatMap(({ text }) => text ?? []),
        ),
    }))
  const candidates = [...new Set(known ? [known] : [...paths, 'value'])].flatMap((by) => {
    const ids = new Set(inputs.flatMap((text) => fieldOf(text, by) ?? []))
    if (!known && ids.size < DISTINCT_SHARE * inputs.length) return []
    const routes = outputs.flatMap(({ to, texts }) => routeOf(by, ids, to, texts) ?? [])
    const covered = new Set(routes.flatMap((each) => [...each.ids])).size
    return covered === 0 ? [] : [{ by, ids, routes, size: ids.size, share: covered / ids.size }]
  })
  // The order of the fields decides between those that are about as good.
  const most = Math.max(...candidates.map(({ share }) => share))
  const good = candidates.filter(({ share }) => share >= DISTINCT_SHARE * most)
  // Feeds share fields such as their counter, which would lead each input into the outputs of the others.
  const ofOthers = feedsOf(plan)
    .flatMap(({ topic }) => (topic === from || outputs.length < 2 ? [] : logs.ofTopic(topic)))
    .flatMap(({ records }) => records.slice(0, SAMPLE_MAX).flatMap(({ text }) => text ?? []))
  const idsOfOthers = (by: string): Set<string> =>
    new Set(ofOthers.flatMap((text) => fieldOf(text, by) ?? []))
  const own = good.filter(({ by, ids }) => ![...idsOfOthers(by)].some((id) => ids.has(id)))
  const isOfOthers = ({ to, texts }: (typeof outputs)[number]): boolean =>
    ofOthers.length > 0 &&
    candidates.some(({ routes }) => routes.some((route) => route.to === to)) &&
    own.every(({ routes }) => routes.every((route) => route.to !== to)) &&
    own.some(({ by }) => routeOf(by, idsOfOthers(by), to, texts))
  const kept = outputs.filter((each) => !isOfOthers(each)).map(({ to }) => to)
  if (kept.length < outputs.length) return inferFrom(evidence, from, known, kept)
  // Values that repeat cover more while output is missing, so the field with the most ids comes first.
  const [best] = good.toSorted(
    (a, b) => b.routes.length - a.routes.length || b.size - a.size || b.share - a.share,
  )
  if (best === undefined) return []
  const { by, routes, size } = best
  const mains = routes.filter(({ ids }) => ids.size >= MAIN_SHARE * size)
  const isAlternative = (route: Route): boolean =>
    mains.every(
      ({ ids }) => [...route.ids].filter((id) => ids.has(id)).length <= route.ids.size / 2,
    )
  const others = routes.filter((route) => !mains.includes(route) && isAlternative(route))
  // The first of a group counts as the main output, and the first to be written may be the dead letters.
  const bySize = others.toSorted((a, b) => b.ids.size - a.ids.size)
  const groups = mains.length === 0 ? [bySize] : mains.map((main) => [main, ...others])
  const expect = groups.map((group) => {
    const places = [...new Set(group.map((each) => each.as))]
    return withDelivery(evidence, {
      from,
      to: oneOrAll(group.map(({ to }) => to)),
      by,
      ...(places.some((each) => each !== by) && { as: oneOrAll(places) }),
      ...(common && { where: { [common]: { exists: true } } }),
      delivery: 'at-least-once',
      ordered: false,
    })
  })
  if (routes.length < 2 || others.length === 0) return expect
  // A log of failures has the ids of just the missing inputs too, and must not count as their output.
  const unfit = rolesOf({ ...evidence, isInferred: true, plan: { ...plan, expect } })
    .filter(
      ({ kind, role, isAlternative }) => kind === 'topic' && role !== 'result' && !isAlternative,
    )
    .flatMap(({ name }) => (routes.some(({ to }) => to === name) ? name : []))
  return unfit[0]
    ? inferFrom(
        evidence,
        from,
        known,
        kept.filter((to) => !unfit.includes(to)),
      )
    : expect
}

function isResult(role: Role = 'result'): boolean {
  return role === 'result'
}

export function oneOrAll(names: readonly string[]): string | readonly string[] {
  return names.length === 1 ? (names[0] ?? names) : names
}

function routeOf(
  by: string,
  ids: ReadonlySet<string>,
  to: string,
  texts: readonly RecordText[],
): Route | undefined {
  const isDistinctive = [...ids].every((id) => DISTINCTIVE.test(id))
  const nameOf = (path: string): string => path.replace(/.*\.|[_-]/g, '').toLowerCase()
  const isAlike = (path: string): boolean =>
    nameOf(path) === nameOf(by) || [path, by].every((each) => /(id|key)$/.test(nameOf(each)))
  const paths = [...new Set([by, ...texts.slice(0, SHAPES_MAX).flatMap(pathsOf)])]
  const routes = paths
    .filter((path) => isDistinctive || isAlike(path))
    .map((as): Route => {
      const found = texts.flatMap((text) => fieldOf(text, as) ?? []).filter((id) => ids.has(id))
      return { to, as, ids: new Set(found) }
    })
  if (isDistinctive) routes.push({ to, as: ANYWHERE, ids: new Set(texts.flatMap(idFinder(ids))) })
  return routes.filter((each) => each.ids.size > 0).sort((a, b) => b.ids.size - a.ids.size)[0]
}

/**
 * Exactly-once for an application that writes in transactions. Only one that makes several outputs of a record which it
 * got once, and without a fault, is not held to that: no count would be the right one. But whatever else it does, it
 * must not commit output for two deliveries of a record.
 */
function withDelivery(
  evidence: ApplicationEvidence,
  expectation: DeliveryExpectation,
): DeliveryExpectation {
  const sends = evidence.history.sends.all.filter(({ topic }) =>
    [expectation.to].flat().includes(topic),
  )
  if (!sends.every(({ isTransactional }) => isTransactional)) return expectation
  const exact = compare(evidence, { ...expectation, delivery: 'exactly-once' })
  const { history } = evidence
  const exposure = exact.duplicated.length > 0 ? exposureOf(evidence, exact) : undefined
  const isFannedOut = (match: Match): boolean => {
    const [input] = match.inputs
    if (input === undefined || match.outputs.length < 2) return false
    const { offset } = input.record
    const untilMs = match.attempts[1]?.send.atMs ?? 0
    const fetches = (history.readsOf(input)?.fetches ?? []).filter(
      ({ from, to, atMs }) => from <= offset && offset < to && atMs <= untilMs,
    )
    return fetches.length < 2 && (untilMs < firstFaultMs(history) || !exposure?.has(match))
  }
  const isOneToOne = exact.matches.every(
    (match) => match.inputs.length === 1 && match.extras.length === 0 && !isFannedOut(match),
  )
  const isRedelivered = (match: Match): boolean => {
    const [input, other] = match.inputs
    if (input === undefined || other !== undefined) return false
    const times = outputAttempts(exact, match).flatMap(({ send, index }) => {
      const offset = (send.result?.baseOffset ?? Number.NaN) + index
      const isStored = match.outputs.some(
        (it) => partitionName(it) === partitionName(send) && it.record.offset === offset,
      )
      return isStored && isAcknowledged(send) ? send.atMs : []
    })
    const { offset } = input.record
    return (history.readsOf(input)?.fetches ?? []).some(
      ({ from, to, atMs }) =>
        from <= offset &&
        offset < to &&
        (times[0] ?? Infinity) < atMs &&
        atMs <= (times.at(-1) ?? 0),
    )
  }
  return isOneToOne || exact.duplicated.some(isRedelivered) ? exact.expectation : expectation
}
