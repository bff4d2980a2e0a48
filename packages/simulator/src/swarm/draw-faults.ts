// The faults for a seed. Each kind is included or not, has its own rate, and recurs at random. Faults that destroy
// bytes only hit brokers that a partition can do without, and always the same ones in a run.

import type { AnyFaultKind, FaultBudget } from '@actorlog/chaos/faults'
import type {
  BrokersTarget,
  BrokerTarget,
  PlannedFault,
  Target,
  TopicPlan,
  When,
} from '@actorlog/chaos/plan'
import { pick } from '@actorlog/chaos/plan'
import type { WorkloadDescription } from '@actorlog/chaos/scenario'
import { drawParams } from '@actorlog/chaos/scenario'
import type { Random } from '@actorlog/io-interfaces'
import type { RandomKey } from '@actorlog/runtime'
import { drawAimed } from './draw-aimed.ts'
import { drawCalls } from './draw-calls.ts'

/** The run that faults are drawn for. */
export interface FaultGround {
  readonly brokers: number
  /** Disks per broker. Default 1. */
  readonly disks?: number | undefined
  readonly topics: readonly TopicPlan[]
  readonly workloads: readonly WorkloadDescription[]
  readonly troubleMs: number
  /** The budgets that a run may draw from; undefined: those of all given kinds. */
  readonly budgets: readonly FaultBudget[] | undefined
  /** Only a majority will be healed. */
  readonly isCore: boolean
}

/** Keeps plans short enough to read and to shrink. */
export const FAULTS_MAX = 200

/** These kinds take a whole disk, or its newest part: a smaller quorum has no other copy of its metadata. */
const WHOLE_DISK = ['P13', 'P14']
const SPARE_DISK_MIN = 3
/** Removes a voter for a while: the others must keep their disks, and come back. */
const FEWER_VOTERS = 'L23'
/** Takes up much of a run, so it takes part only by name, and where a workload of the library aims it. */
export const LATE_RETRY = 'U10'
/** No plain client survives it, so it takes part only where a workload of the library aims it. */
export const SKIPPED_MARKERS = 'P19'

/** The share of kinds in a run. */
const KIND_RATE = 0.5
/** Limits the kinds in a run, so that their effects can be told apart. */
const KINDS_MAX = 8
/** The most common faults in practice, which lead to most others: crashes, pauses, partitions, power loss, slowness. */
const USUAL = ['P01', 'P02', 'P07', 'N01', 'N04', 'L01', 'L02', 'L27', 'D01', 'D06']
/** Moves replicas between the disks of a broker, so it needs two of them. */
const BETWEEN_DISKS = 'L26'
/** The share of runs with only one or two of these, once and for long: only there can availability be judged. */
const QUIET_RATE = 0.15
const QUIET_KIND_RATE = 0.12
const QUIET_SHARE_MIN = 0.2
/** Improves their rank: each is in one run of five, others in one of fifteen. */
const USUAL_FACTOR = 0.3
/** The average time between two faults of a kind, as a share of the fault phase: from at most once to many times. */
const PERIOD_SHARE_MIN = 0.1
const PERIOD_SHARE_MAX = 2
const TRIGGER_RATE = 0.1
const TRIGGER_NTH_MAX = 60
/** The share of process faults that wait for a rare event, and hit the broker that causes it. */
const AMBUSH_RATE = 0.15
const AMBUSH_NTH_MAX = 3
/** Moments at which something is half done, by the names of their places in the code. */
export const AMBUSHES: readonly string[] = [
  'compaction.swapped',
  'coordinator.moved',
  'election.clean',
  'isr.expand.inFlight',
  'isr.shrink',
  'leaderEpochs.rewrite',
  'quorum.snapshotInstalled',
  'quorum.truncated',
  'quorum.voted',
  'retention.dropped',
  'segment.rolled',
  'truncate.diverging',
]
/** Most runs destroy nothing: then any loss is a bug, and no excuse needs to be considered. */
const LOSSY_RATE = 0.35

export function drawFaults(
  key: RandomKey,
  kinds: readonly AnyFaultKind[],
  ground: FaultGround,
): readonly PlannedFault[] {
  const random = key.stream()
  const mayLose = random.next() < LOSSY_RATE
  const isQuiet = ground.budgets !== undefined && key.child('quiet').stream().next() < QUIET_RATE
  const kindRate = isQuiet ? QUIET_KIND_RATE : KIND_RATE
  const victim = 1 + random.below(ground.brokers)
  const inRun = kinds
    .filter((kind) => isAllowed(kind, ground, mayLose) && (!isQuiet || USUAL.includes(kind.id)))
    .map((kind) => ({ kind, rank: key.child(kind.id).stream().next() }))
    .filter(({ rank }) => rank < kindRate || ground.budgets === undefined)
    .map(({ kind, rank }) => ({ kind, rank: rank * factorOf(kind, ground) }))
    .sort((a, b) => a.rank - b.rank || (a.kind.id < b.kind.id ? -1 : 1))
    .slice(0, ground.budgets === undefined ? kinds.length : KINDS_MAX)
  const drawn = inRun.flatMap(({ kind }) =>
    drawTimes(key.child(`${kind.id}/times`), kind, ground, victim),
  )
  const inOrder = drawn.sort(
    (a, b) => a.rankMs - b.rankMs || (a.fault.kind < b.fault.kind ? -1 : 1),
  )
  const faults = inOrder.slice(0, FAULTS_MAX).map(({ fault }) => fault)
  const aims = { topics: ground.topics, workloads: ground.workloads, others: faults, victim }
  const aimed = kinds
    .filter((kind) => isAllowed(kind, ground, mayLose))
    .flatMap((kind) => drawAimed(key.child(`${kind.id}/aimed`), kind, aims))
  const few = isQuiet
    ? onceForLong(key, faults, ground.troubleMs)
    : [...faults, ...aimed].slice(0, FAULTS_MAX)
  return few.map((fault, at) => ({ id: `F${at + 1}`, ...fault }))
}

function factorOf({ id }: AnyFaultKind, { disks = 1 }: FaultGround): number {
  if (id === BETWEEN_DISKS && disks > 1) return 0
  return USUAL.includes(id) ? USUAL_FACTOR : 1
}

function onceForLong(
  key: RandomKey,
  faults: readonly DrawnFault[],
  troubleMs: number,
): readonly DrawnFault[] {
  const first = new Map(faults.toReversed().map((fault) => [fault.kind, fault]))
  return faults
    .filter((fault) => fault === first.get(fault.kind))
    .map((fault) => {
      if (fault.forMs === undefined) return fault
      const random = key.child(`${fault.kind}/length`).stream()
      return { ...fault, forMs: logarithmic(QUIET_SHARE_MIN * troubleMs, troubleMs, random) }
    })
}

function isAllowed(
  { id, budget }: AnyFaultKind,
  { budgets, brokers, isCore }: FaultGround,
  mayLose: boolean,
): boolean {
  if (id === SKIPPED_MARKERS) return false
  if (budgets === undefined) return true
  if (id === LATE_RETRY) return false
  if (brokers < SPARE_DISK_MIN && WHOLE_DISK.includes(id)) return false
  if ((mayLose || isCore) && id === FEWER_VOTERS) return false
  return budgets.includes(budget) && (budget === 'safe' || budget === 'unclean' || mayLose)
}

type DrawnFault = Omit<PlannedFault, 'id'>

interface Drawn {
  /** Its position in the plan: triggered faults are sorted as if they had a time. */
  readonly rankMs: number
  readonly fault: DrawnFault
}

function drawTimes(
  key: RandomKey,
  kind: AnyFaultKind,
  ground: FaultGround,
  victim: number,
): readonly Drawn[] {
  const { troubleMs } = ground
  const random = key.stream()
  const share = PERIOD_SHARE_MIN * (PERIOD_SHARE_MAX / PERIOD_SHARE_MIN) ** random.next()
  const periodMs = share * troubleMs
  const drawn: Drawn[] = []
  let atMs = 0
  for (let nth = 0; drawn.length < FAULTS_MAX; nth++) {
    atMs += Math.max(1, -Math.log(1 - random.next()) * periodMs)
    // Every kind that was drawn occurs at least once.
    const rankMs = nth === 0 ? Math.round(atMs % troubleMs) : Math.round(atMs)
    if (rankMs >= troubleMs && nth > 0) break
    atMs = rankMs
    drawn.push({
      rankMs,
      fault: drawFault(key.child('fault', nth).stream(), kind, ground, victim, rankMs),
    })
  }
  return drawn
}

function drawFault(
  random: Random,
  kind: AnyFaultKind,
  ground: FaultGround,
  victim: number,
  atMs: number,
): DrawnFault {
  const isDestructive = kind.budget === 'lossy' || kind.budget === 'corrupt'
  const target = drawTarget(random, kind, ground, isDestructive ? { broker: victim } : undefined)
  const params = drawParams(kind.params, random)
  const when: When =
    random.next() < TRIGGER_RATE
      ? { operation: 'send', outcome: 'ok', nth: 1 + random.below(TRIGGER_NTH_MAX) }
      : { atMs }
  const { lasts } = kind
  const forMs = lasts === 'once' ? undefined : logarithmic(lasts.msMin, lasts.msMax, random)
  return {
    kind: kind.id,
    target,
    params,
    when,
    ...(forMs === undefined ? {} : { forMs }),
    ...(kind.aims === 'brokers' && !isDestructive ? drawAmbush(random) : {}),
  }
}

function drawAmbush(random: Random): Pick<PlannedFault, 'when' | 'target'> | undefined {
  if (random.next() >= AMBUSH_RATE) return undefined
  const when = { place: pick(AMBUSHES, random), nth: 1 + random.below(AMBUSH_NTH_MAX) }
  return { when, target: { there: true } }
}

function drawTarget(
  random: Random,
  { aims, apis, isOfBytes }: AnyFaultKind,
  ground: FaultGround,
  victim: BrokerTarget | undefined,
): Target {
  switch (aims) {
    case 'links':
      return { links: drawLinks(random, ground, isOfBytes === true) }
    case 'disks':
      return { disk: victim ?? drawBroker(random, ground) }
    case 'calls':
      return { calls: drawCalls(random, ground.workloads, apis) }
    case 'clients':
      return { client: 'any' }
    case 'cluster':
      return { cluster: true }
    default:
      return victim ?? drawBrokers(random, ground)
  }
}

function drawBrokers(random: Random, ground: FaultGround): BrokersTarget {
  switch (random.below(10)) {
    case 0:
      return { all: 'brokers' }
    case 1:
      return { majority: true }
    case 2:
      return { minority: true }
    default:
      return drawBroker(random, ground)
  }
}

function drawBroker(random: Random, { brokers, topics }: FaultGround): BrokerTarget {
  const topic = pick(topics, random)
  const partition = random.below(topic.partitions)
  switch (random.below(5)) {
    case 0:
      return { leaderOf: [topic.name, partition] }
    case 1:
      if (topic.replicas < 2) return { leaderOf: [topic.name, partition] }
      return { followerOf: [topic.name, partition, random.below(topic.replicas - 1)] }
    case 2:
      return { controller: true }
    case 3:
      return { broker: 1 + random.below(brokers) }
    default:
      return { any: 'broker' }
  }
}

function drawLinks(random: Random, ground: FaultGround, areOfClients: boolean) {
  const clients = { clients: 'all' } as const
  const from = random.below(4) === 0 || areOfClients ? clients : drawBroker(random, ground)
  const to = random.below(3) === 0 ? drawBroker(random, ground) : ({ all: 'brokers' } as const)
  return random.below(3) === 0 ? { from, to, isOneWay: true } : { from, to }
}

function logarithmic(min: number, max: number, random: Random): number {
  return Math.round(min * (max / min) ** random.next())
}
