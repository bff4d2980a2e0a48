// Shows the state of actors to the invariants after each message. It only reads: a run with a witness is the same as
// without.
import type { Election, Finding, TopicSpan } from '@actorlog/simulator-checkers/checkers'
import { type Operation, topicOf } from '@actorlog/simulator-checkers/history'
import type {
  Breach,
  Invariant,
  InvariantWatch,
  PartitionPlace,
  SampleMoment,
} from '@actorlog/simulator-checkers/invariants'
import type { ExcusedCounts } from '../run/verdict.ts'
import type { Inspectable, SeenReplica, SeenVoter } from './actor-reports.ts'
import { SeenImage } from './image-view.ts'
import { type MemberLister, Memberships } from './memberships.ts'
import { draftAt } from './replaced-file.ts'
import { type LeadingReplica, type SceneOptions, SimScene } from './sim-scene.ts'

/** The number of messages between two samples. */
const SAMPLE_MESSAGES = 1_000
/** The number of messages until the extra sample after a suspected violation. */
const SUSPICIOUS_MESSAGES = 100

/** The parts that a witness is made of. */
export interface WitnessOptions extends SceneOptions {
  readonly invariants: readonly Invariant[]
  /** Called when a promise is broken: nothing after that adds information. */
  readonly broken: (finding: Finding) => void
}

/** One active invariant. */
interface Watching {
  readonly id: string
  readonly watch: InvariantWatch
  /** How often it was checked. */
  count: number
}

type Hook = keyof InvariantWatch

/** The witness of one run. */
export class Witness {
  /** Called whenever the offsets of a leader have changed. */
  onLeader: ((view: SeenReplica) => void) | undefined
  readonly memberships: Memberships
  readonly #options: WitnessOptions
  readonly #scene: SimScene
  readonly #all: readonly Watching[]
  readonly #by: { readonly [Name in Hook]: readonly Watching[] }
  readonly #replicas = new Map<Inspectable, SeenReplica>()
  readonly #voters = new Map<Inspectable, SeenVoter>()
  /** Replicas and voters that have received their last message. */
  readonly #over = new WeakSet<Inspectable>()
  #untilSample = SAMPLE_MESSAGES

  constructor(options: WitnessOptions) {
    const { plan, invariants } = options
    this.#options = options
    this.#scene = new SimScene(options)
    this.memberships = new Memberships({
      nowUs: options.nowUs,
      blockedMs: (broker) => options.disks.blockedMs(broker),
    })
    this.#all = invariants
      .filter(({ id }) => plan.checks?.includes(id) ?? true)
      .map((invariant) => ({
        id: invariant.id,
        watch: invariant.watch(this.#scene, (breach) => this.#found(invariant, breach)),
        count: 0,
      }))
    const having = (hook: Hook): readonly Watching[] =>
      this.#all.filter(({ watch }) => watch[hook] !== undefined)
    this.#by = {
      replica: having('replica'),
      voter: having('voter'),
      image: having('image'),
      acknowledged: having('acknowledged'),
      acknowledgedByLeader: having('acknowledgedByLeader'),
      replaced: having('replaced'),
      reread: having('reread'),
      late: having('late'),
      brokerGone: having('brokerGone'),
      sampled: having('sampled'),
    }
  }

  /** How often each invariant was checked. */
  get counts(): Readonly<Record<string, number>> {
    return Object.fromEntries(this.#all.map(({ id, count }) => [id, count]))
  }

  get elections(): readonly Election[] {
    return this.#scene.elections
  }

  get topicSpans(): readonly TopicSpan[] {
    return this.#scene.topicSpans.all
  }

  get excused(): ExcusedCounts {
    return this.#scene.excusedCounts()
  }

  /** No request is pending on any broker. */
  get isAtRest(): boolean {
    for (const { waitingAppends, proposals, clientFetches } of this.#scene.brokers())
      if (waitingAppends + proposals + clientFetches > 0) return false
    return true
  }

  /** The electable replicas of a partition, by the newest committed metadata. */
  mayLead(topic: string, partition: number): readonly number[] | undefined {
    const topicId = this.#scene.topicId(topic)
    const truth = topicId === undefined ? undefined : this.#scene.truth({ topicId, partition })
    return truth && [...truth.isr, ...truth.eligibleLeaderReplicas]
  }

  /** By the newest committed metadata; undefined while no topic has this name. */
  topicId(topic: string): string | undefined {
    return this.#scene.topicId(topic)
  }

  /** The running leader of each partition of a topic. */
  leaders(topic: string): readonly (LeadingReplica | undefined)[] {
    return this.#scene.leaders(topic)
  }

  /** Whether a broker still has a replica of the partition open, even if its topic is deleted. */
  isServed(place: PartitionPlace): boolean {
    return this.#scene.replicas(place).some(({ isOver }) => !isOver)
  }

  /** An actor has received a message. */
  seen(broker: number, kind: string, actor: Inspectable): void {
    if (kind === 'group-shard') this.memberships.seen(broker, actor as Inspectable & MemberLister)
    if (kind !== 'partition' && kind !== 'controller') this.#scene.rooms.seen(kind, actor)
    else if (this.#over.has(actor)) this.#show('late', { broker, kind })
    else if (kind === 'partition') this.#replicaSeen(actor as Inspectable<SeenReplica>)
    else this.#voterSeen(actor as Inspectable<SeenVoter>)
    if (--this.#untilSample === 0) this.sample('now and then')
  }

  /** An operation of a client has ended: an append that was acknowledged must be replicated. */
  ended(operation: Operation): void {
    if (operation.f !== 'send' || operation.outcome !== 'ok' || operation.acks === 0) return
    const { topic, partition, baseOffset, values } = operation
    // Clients of a topic that will be recreated stop before it is deleted.
    const topicId = this.#scene.topicId(topicOf(topic))
    if (topicId === undefined || baseOffset < 0) return
    const lastOffset = baseOffset + values.length - 1
    const hook = operation.acks === -1 ? 'acknowledged' : 'acknowledgedByLeader'
    this.#show(hook, { topic, topicId, partition, lastOffset })
  }

  /** A fault has changed synced data: of one file, or of the whole disk. */
  diskDamaged(broker: number, path: string | undefined): void {
    this.#scene.diskDamaged(broker, path)
  }

  /** A broker is about to rename a file or folder. */
  renaming(broker: number, path: string): void {
    const draft = draftAt(this.#options.disks.look(broker), path)
    if (draft === undefined) return
    const place = this.#scene.fileReplaced(broker, path)
    this.#show('replaced', { ...draft, broker, place })
  }

  reread(region: Shown<'reread'>): void {
    this.#show('reread', region)
  }

  brokerGone(broker: number): void {
    this.#scene.brokerGone(broker)
    this.memberships.brokerGone(broker)
    for (const seen of [this.#replicas, this.#voters] as const)
      for (const [actor, view] of seen) {
        if (view.broker !== broker) continue
        seen.delete(actor)
        this.#over.add(actor)
      }
    this.#show('brokerGone', broker)
  }

  /** Takes a sample: runs the checks that take a scan. */
  sample(moment: SampleMoment): void {
    this.#untilSample = SAMPLE_MESSAGES
    this.#scene.sample(moment, () => this.#show('sampled', moment))
    if (this.#scene.isSuspicious) this.#untilSample = SUSPICIOUS_MESSAGES
  }

  #replicaSeen(actor: Inspectable<SeenReplica>): void {
    const view = actor.inspect()
    const before = this.#replicas.get(actor)
    if (before !== undefined && isSameReplica(view, before)) return
    this.#replicas.set(actor, view)
    this.#scene.replicaSeen(actor, view, before)
    // Sampled soon, before the leader's records hide what was wrong.
    if (!view.isOver && view.endOffset < (before?.endOffset ?? 0)) this.#untilSample = 1
    if (view.isOver) {
      this.#replicas.delete(actor)
      this.#over.add(actor)
    } else {
      if (view.role === 'leader') this.onLeader?.(view)
      for (const watching of this.#by.replica) {
        watching.count++
        watching.watch.replica?.(view, before)
      }
    }
  }

  #voterSeen(actor: Inspectable<SeenVoter>): void {
    const view = actor.inspect()
    this.#scene.voterHeard(view.broker)
    const before = this.#voters.get(actor)
    if (before !== undefined && isSameVoter(view, before)) return
    this.#voters.set(actor, view)
    this.#scene.voterSeen(view, before)
    for (const watching of this.#by.voter) {
      watching.count++
      watching.watch.voter?.(view, before)
    }
    if (view.image === before?.image) return
    this.#scene.imageSeen(view.image)
    this.#show('image', new SeenImage(view.broker, view.image))
  }

  #show<Name extends Hook>(hook: Name, what: Shown<Name>): void {
    for (const watching of this.#by[hook]) {
      watching.count++
      ;(watching.watch[hook] as (what: Shown<Name>) => void)(what)
    }
  }

  #found({ id }: Invariant, breach: Breach): void {
    this.#options.broken({ checker: id, atUs: this.#options.nowUs(), operations: [], ...breach })
  }
}

type Shown<Name extends Hook> = Parameters<NonNullable<InvariantWatch[Name]>>[0]

function isSameReplica(one: SeenReplica, other: SeenReplica): boolean {
  return (
    one.endOffset === other.endOffset &&
    one.highWatermark === other.highWatermark &&
    one.logStartOffset === other.logStartOffset &&
    one.lastStableOffset === other.lastStableOffset &&
    one.syncedOffset === other.syncedOffset &&
    one.role === other.role &&
    one.leaderEpoch === other.leaderEpoch &&
    one.partitionEpoch === other.partitionEpoch &&
    one.maximalIsr === other.maximalIsr &&
    one.hasProposal === other.hasProposal &&
    one.waitingAppends === other.waitingAppends &&
    one.isOver === other.isOver
  )
}

function isSameVoter(one: SeenVoter, other: SeenVoter): boolean {
  return (
    one.endOffset === other.endOffset &&
    one.highWatermark === other.highWatermark &&
    one.syncedOffset === other.syncedOffset &&
    one.role === other.role &&
    one.epoch === other.epoch &&
    one.leaderId === other.leaderId &&
    one.votedFor === other.votedFor &&
    one.image === other.image
  )
}
