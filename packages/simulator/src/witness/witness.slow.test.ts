// Every invariant is checked in real runs: an actor reporting a false state ends the run with the invariant it breaks.

import { kinds } from '@actorlog/actors'
import { LONG } from '@actorlog/assert/long-tests'
import { PLAN_VERSION, type Plan, type WorkloadPlan } from '@actorlog/chaos/plan'
import type { MetadataImage } from '@actorlog/metadata'
import {
  type FetcherView,
  invariants,
  type ReplicaView,
  type VoterView,
} from '@actorlog/simulator-checkers/invariants'
import { Log, LogRegion } from '@actorlog/storage'
import t from 'tap'
import { simulate } from '../run/simulate.ts'
import { workloadKinds } from '../workloads/index.ts'

// One run per invariant.
t.setTimeout(180_000)

type Create = (
  props: never,
  thread: never,
) => {
  inspect(depth?: 'whole'): object
}

/** The false state reported by actors of one kind. */
interface Lie {
  readonly kind: string
  readonly told: (view: never) => object
  /** Their logs count as closed without any sync. */
  readonly isHasty?: boolean
  /** A region changes once it is held beyond its response. */
  readonly changesRegions?: boolean
}

/** Makes lagging replicas leave the ISR within a run. */
const HASTY = { 'replica.lag.time.max.ms': '1000' }
const MINIMUM = { 'min.insync.replicas': '1' }
const CLEANER = { 'log.initial.task.delay.ms': '0', 'log.cleaner.backoff.ms': '100' }
const COMPACTED = { 'cleanup.policy': 'compact', 'internal.segment.bytes': '1024' }
/** A clean shutdown. */
const STOP = { id: 'F1', kind: 'P03', target: { broker: 2 }, params: {}, when: { atMs: 1_000 } }
const KILL = { ...STOP, kind: 'P01', forMs: 500 }
const FAULTS: Readonly<Record<string, Plan['faults']>> = { W29: [STOP], W31: [KILL] }
/** Enough records must exist first. */
const FROM_OFFSET = 20

const lies: Readonly<Record<string, Lie>> = {
  W01: ofReplicas((view) => ({ ...view, role: 'leader' })),
  W02: ofReplicas((view) => ({ ...view, leaderEpoch: view.leaderEpoch - 1 })),
  W03: ofReplicas((view) => ({ ...view, highWatermark: view.endOffset + 1 })),
  W04: ofReplicas((view) => ({ ...view, highWatermark: 1 })),
  W05: ofReplicas((view) => ({
    ...view,
    folder: view.folder.replace(/-\d$/, `-${view.broker % 3}`),
  })),
  W06: ofLeaders((view) => ({ ...view, highWatermark: 1e6 })),
  W07: ofLeaders((view) => ({ ...view, highWatermark: 1e6 })),
  W08: ofLeaders((view) => ({ ...view, maximalIsr: [view.broker] })),
  W09: ofLeaders((view) => ({ ...view, highWatermark: 1e6 })),
  W10: ofLeaders((view) => ({ ...view, maximalIsr: [] })),
  W11: ofLeaders((view) => {
    return view.endOffset < 2 * FROM_OFFSET
      ? view
      : { ...view, folder: view.folder.replace(/-\d$/, `-${(view.partition + 1) % 3}`) }
  }),
  W12: ofVoters((view) => ({ ...view, image: withoutBrokers(view.image) })),
  W13: ofVoters((view) => ({ ...view, image: { ...view.image, nextProducerId: view.broker } })),
  W14: ofVoters((view) => ({ ...view, endOffset: 0 })),
  W15: ofReplicas((view) => ({ ...view, producers: [] })),
  W16: { kind: 'group-shard', told: (view: object) => ({ ...view, records: [] }) },
  W18: ofVoters((view) => ({ ...view, syncedOffset: 1e6 })),
  W19: ofReplicas((view) => ({ ...view, lastEpoch: 9 })),
  W20: {
    kind: 'replica-fetcher',
    told: (view: FetcherView) => ({ ...view, broker: view.leaderId }),
  },
  W21: { kind: 'fetch', told: (view: object) => ({ ...view, clientFetches: 1 }) },
  W22: ofReplicas((view) => ({ ...view, isOver: true })),
  W24: ofLeaders((view) => ({ ...view, endOffset: view.endOffset + 1e6 })),
  W25: ofVoters((view) => (view.broker === 1 ? { ...view, role: 'leader', epoch: 0 } : view)),
  W26: ofLeaders((view) => ({ ...view, logStartOffset: 5 })),
  W27: {
    kind: 'fetch',
    told: (view: { readonly waitingReads?: readonly { readonly fetchOffset: number }[] }) => {
      return {
        ...view,
        waitingReads: view.waitingReads?.map((its) => ({ ...its, fetchOffset: 0 })),
      }
    },
  },
  W28: ofLeaders((view) => ({ ...view, waitingAppends: 1, appendsDueAt: 0 })),
  W30: ofLeaders((view) => ({ ...view, minInsyncReplicas: 9 })),
  W29: { kind: 'partition', told: (view: object) => view, isHasty: true },
  W31: ofVoters((view) => ({ ...view, image: withEligible(view.image, KILL.target.broker) })),
  W32: { kind: 'partition', told: (view: Replica) => ({ ...view, highWatermark: 0 }) },
  W33: { kind: 'partition', told: (view: object) => view, changesRegions: true },
}

type Replica = ReplicaView & { readonly folder: string }
type Voter = VoterView & { readonly image: MetadataImage }

function ofReplicas(told: (view: Replica) => object): Lie {
  return {
    kind: 'partition',
    told: (view: Replica) => (view.endOffset < FROM_OFFSET ? view : told(view)),
  }
}

function ofLeaders(told: (view: Replica) => object): Lie {
  return ofReplicas((view) => (view.role === 'leader' ? told(view) : view))
}

function ofVoters(told: (view: Voter) => object): Lie {
  return {
    kind: 'controller',
    told: (view: Voter) => (view.image.topics.size === 0 ? view : told(view)),
  }
}

function withoutBrokers(image: MetadataImage): MetadataImage {
  let { brokers } = image
  for (const broker of brokers.keys()) brokers = brokers.delete(broker)
  return { ...image, brokers }
}

function withEligible(image: MetadataImage, broker: number): MetadataImage {
  let { topics } = image
  for (const topic of topics.values()) {
    const partitions = topic.partitions.map((each) => {
      return { ...each, eligibleLeaderReplicas: [broker] }
    })
    topics = topics.set(topic.id, { ...topic, partitions })
  }
  return { ...image, topics }
}

function planOf(id: string): Plan {
  const network = { delayMsMin: 0.2, delayMsMax: 1, slowRate: 0, segmentBytesMax: 0 }
  return {
    version: PLAN_VERSION,
    name: `a lie for ${id}`,
    seed: '1',
    cluster: {
      brokers: 3,
      properties: { ...HASTY, ...(id === 'W32' && CLEANER) },
      racks: [],
      network,
    },
    topics: [
      {
        name: 'orders',
        partitions: 3,
        replicas: 3,
        config: { ...MINIMUM, ...(id === 'W32' && COMPACTED) },
      },
    ],
    workloads: [mild(id === 'W16' ? 'group' : 'queue')],
    faults: FAULTS[id] ?? [],
    troubleMs: 3_000,
    healing: { mode: 'all', withinMs: 10_000 },
    checks: [id],
  }
}

/** A workload with mild parameters, but enough writes. */
function mild(kind: string): WorkloadPlan {
  const params = workloadKinds.find(({ name }) => name === kind)?.params ?? {}
  const drawn = Object.entries(params).map(([name, param]) => [name, param.mild])
  return { id: 'W1', kind, params: { ...Object.fromEntries(drawn), rate: 100 } }
}

/** Runs a plan in which all actors of one kind report a false state. */
async function whileLying({ kind, told, isHasty, changesRegions }: Lie, plan: Plan) {
  const liar = kinds.find(({ name }) => name === kind) as { create: Create }
  const { create } = liar
  liar.create = (props, thread) => {
    const actor = create(props, thread)
    const inspect = actor.inspect.bind(actor)
    return Object.assign(actor, {
      inspect: (depth?: 'whole') => told(inspect(depth) as never),
    })
  }
  const { beginClose } = Log.prototype
  if (isHasty) {
    Log.prototype.beginClose = function () {
      return Object.assign(beginClose.call(this), { next: () => undefined })
    }
  }
  const { retain } = LogRegion.prototype
  if (changesRegions) {
    LogRegion.prototype.retain = function () {
      this.read = () => true
    }
  }
  try {
    return await simulate(plan)
  } finally {
    liar.create = create
    Log.prototype.beginClose = beginClose
    LogRegion.prototype.retain = retain
  }
}

for (const [index, { id, name }] of invariants.entries()) {
  t.test(`${id} ${name} ends a run that violates it`, index % 11 === 0 ? {} : LONG, async (t) => {
    const lie = lies[id]
    if (lie === undefined) return t.fail('no actor violates this invariant')
    const { findings, looks, counts } = await whileLying(lie, planOf(id))
    t.equal(findings.length, 1)
    t.equal(findings[0]?.checker, id)
    t.ok((looks[id] ?? 0) > 0)
    t.equal(findings[0]?.atUs, Math.round(counts.virtualMs * 1000), 'immediately')
    return t.comment(findings[0]?.sentence ?? '')
  })
}

t.test('a violation before the cluster is ready ends the run, too', async (t) => {
  const told = (view: Voter) => (view.epoch === 0 ? view : { ...view, votedFor: 9 })
  const { findings } = await whileLying({ kind: 'controller', told }, planOf('W18'))
  t.match(findings[0]?.sentence, /has voted for 9/)
})

t.test('answers to clients of recreated topics are checked, too', async (t) => {
  const told = (view: Replica) => ({ ...view, lastStableOffset: 0, highWatermark: 0 })
  const plan = { ...planOf('W10'), workloads: [mild('churn')] }
  const { findings } = await whileLying({ kind: 'partition', told }, plan)
  t.match(findings[0]?.sentence, /of churned-W1~1-\d was acknowledged/)
})
