// The plans of the default search. Some seeds run the library in place of the protocol clients, on the same cluster;
// all others get the plan that the swarm draws for them.

import type { ClusterPlan, Plan, PlannedFault } from '@actorlog/chaos/plan'
import type { Catalogue } from '@actorlog/chaos/scenario'
import { RandomKey } from '@actorlog/runtime'
import { isCorruption } from '@actorlog/simulator-checkers/checkers'
import { chosenKinds, type DrawOptions, drawPlan, wholeCatalogue } from '../swarm/index.ts'
import { drawLateRetries, steadyMsOf } from './late-retries.ts'
import type { AimedFault } from './library-workload.ts'
import { drawSkippedMarkers } from './skipped-markers.ts'
import { libraryKind, libraryKinds } from './workloads/index.ts'

/** Everything that a simulated plan may contain. */
export const simCatalogue: Catalogue = {
  faults: chosenKinds(wholeCatalogue, undefined),
  workloads: [...wholeCatalogue.workloads, ...libraryKinds],
}

const LIBRARY_RATE = 0.4
const EXPIRY_RATE = 0.5
const KAFKA_3_RATE = 0.4
/** The share of the aimed faults that are in a run, and the time between two occurrences of one. */
const AIMED_RATE = 0.6
const AIMED_GAP_MS = 20_000
const AIMED_MS = { min: 2_000, max: 20_000 }
/** With fewer, no replica can be down while the others trim. */
const LATE_FOLLOWER_BROKERS = 3

const RETENTION = { 'log.initial.task.delay.ms': '0', 'log.retention.check.interval.ms': '1000' }
/** Brokers expire producers when they check retention. These times are shorter than the silences of a workload. */
const EXPIRY = {
  ...RETENTION,
  'producer.id.expiration.ms': '2000',
  'producer.id.expiration.check.interval.ms': '500',
}
/**
 * An actor or processor whose id expires while it recovers starts over, so this needs a network on which that
 * is quick.
 */
const TRANSACTIONAL_EXPIRY_DELAY_MS_MAX = 15
const TRANSACTIONAL_EXPIRY = {
  'transactional.id.expiration.ms': '2000',
  'transaction.remove.expired.transaction.cleanup.interval.ms': '500',
}
/** The features by which clients choose their protocols. */
const KAFKA_3 = { 'group.version': 0, 'share.version': 0, 'transaction.version': 0 }
const ANY_LOST_ANSWER: AimedFault = {
  kind: 'K03',
  target: { calls: { api: 'any', rate: 0.03 } },
  params: {},
}

/** The plan for a seed. */
export function drawSearchPlan(seed: string, options: Omit<DrawOptions, 'catalogue'> = {}): Plan {
  const key = RandomKey.ofSeed(seed).child('library-workloads')
  const isAllowed = ({ name }: { readonly name: string }): boolean =>
    options.workloads?.includes(name) ?? true
  const isLibrary =
    libraryKinds.some(isAllowed) &&
    (key.stream().next() < LIBRARY_RATE || !wholeCatalogue.workloads.some(isAllowed))
  if (!isLibrary) return drawPlan(seed, options)
  // A disk that returns wrong bytes would excuse every finding, so it takes part only by name.
  const faults = wholeCatalogue.faults.filter(
    ({ id }) => options.faults !== undefined || !isCorruption({ kind: id }),
  )
  const workloads = libraryKinds.filter(
    ({ name, isOnlyByName }) => !isOnlyByName || options.workloads?.includes(name),
  )
  const catalogue = { faults, workloads }
  const chosen = chosenKinds(catalogue, options.faults).filter(
    ({ budget }) => options.budgets?.includes(budget) ?? true,
  )
  const isChosen = ({ kind }: Pick<PlannedFault, 'kind'>): boolean =>
    chosen.some(({ id }) => id === kind)
  const drawWith = (given: DrawOptions): Plan => {
    const drawn = drawPlan(seed, { ...given, catalogue })
    return { ...drawn, cluster: drawCluster(key.child('cluster'), drawn) }
  }
  const usual = drawWith(options)
  const retries = drawLateRetries(key.child('retries'), usual).filter(isChosen)
  const isTooSmall = retries.length > 0 && usual.cluster.brokers < LATE_FOLLOWER_BROKERS
  const plan = isTooSmall
    ? drawWith({ ...options, brokers: options.brokers ?? LATE_FOLLOWER_BROKERS })
    : usual
  const fromMs = steadyMsOf({ ...plan, faults: retries })
  const skips = drawSkippedMarkers(key.child('markers'), plan, fromMs)
  const aimed = [...drawAimed(key.child('faults'), plan, fromMs), ...retries, ...skips]
    .filter(isChosen)
    .map((fault, at) => ({ id: `F${plan.faults.length + at + 1}`, ...fault }))
  return {
    ...plan,
    faults: [...plan.faults, ...aimed],
    healing: { ...plan.healing, mode: 'all' },
  }
}

function drawCluster(key: RandomKey, { cluster, workloads }: Plan): ClusterPlan {
  const random = key.stream()
  const isQuick = cluster.network.delayMsMax <= TRANSACTIONAL_EXPIRY_DELAY_MS_MAX
  const expiry =
    random.next() < EXPIRY_RATE ? { ...EXPIRY, ...(isQuick ? TRANSACTIONAL_EXPIRY : {}) } : {}
  // The timing 'fast' has its own checks of retention, unless a setting replaces them.
  const needsChecks =
    cluster.timing !== 'fast' && workloads.some(({ params }) => params['retention'] === 'time')
  const retention = needsChecks ? RETENTION : {}
  const isKafka3 =
    random.next() < KAFKA_3_RATE &&
    cluster.kafkaVersion !== '3.9' &&
    !workloads.some(({ kind, params }) => libraryKind(kind)?.needsKafka4?.(params))
  const properties = { ...cluster.properties, ...retention, ...expiry }
  return { ...cluster, properties, ...(isKafka3 ? { features: KAFKA_3 } : {}) }
}

function drawAimed(
  key: RandomKey,
  { workloads, troubleMs }: Plan,
  fromMs: number,
): Omit<PlannedFault, 'id'>[] {
  const own = workloads.flatMap(({ id, kind }) => libraryKind(kind)?.aimedFaults(id) ?? [])
  return [ANY_LOST_ANSWER, ...own].flatMap((fault, at) => {
    const random = key.child('fault', at).stream()
    if (random.next() >= AIMED_RATE) return []
    const lasts = wholeCatalogue.faults.find(({ id }) => id === fault.kind)?.lasts
    return Array.from({ length: Math.ceil(troubleMs / AIMED_GAP_MS) }, () => {
      const when = { atMs: Math.floor(fromMs + (troubleMs - fromMs) * random.next()) }
      const forMs = AIMED_MS.min + random.below(AIMED_MS.max - AIMED_MS.min)
      return { ...fault, when, ...(lasts === 'once' ? {} : { forMs }) }
    })
  })
}
