// The cluster as invariants see it: the newest view of each actor on live brokers, and everything that must be
// remembered.

import { OFFSETS_TOPIC, type Plan, votersOf } from '@actorlog/chaos/plan'
import { filePlace, isOfQuorum, SECOND_DISK } from '@actorlog/chaos/world'
import { folderOf } from '@actorlog/io-interfaces'
import { EMPTY_IMAGE, type MetadataImage, type TopicImage, topicConfig } from '@actorlog/metadata'
import { type Election, isCompacted } from '@actorlog/simulator-checkers/checkers'
import type {
  BrokerView,
  DurableLog,
  FetcherView,
  LeftLog,
  LogView,
  Loss,
  PartitionPlace,
  PartitionTruth,
  ReopenedView,
  ReplicaView,
  SampleMoment,
  Scene,
  ShardView,
  Vote,
  VoterView,
  WaitingAppendView,
  WaitingReadView,
} from '@actorlog/simulator-checkers/invariants'
import type { ExcusedCounts } from '../run/verdict.ts'
import type { DiskHarm, DiskPart } from '../world/parts.ts'
import type { Inspectable, SeenReplica, SeenVoter } from './actor-reports.ts'
import { durableEnd, durableLogs, durableVote, leftLogs } from './durable.ts'
import { type Agreement, Excuses } from './excuses.ts'
import { reopened } from './reopened-log.ts'
import { RoomViews } from './room-views.ts'
import { Seats } from './seats.ts'
import { TopicSpans } from './topic-spans.ts'
import { Wakefulness } from './wakefulness.ts'
import { WrittenLog } from './written-log.ts'

const UNCLEAN_ELECTION = 'unclean.leader.election.enable'
const MIN_INSYNC = 'min.insync.replicas'
const TRANSACTIONS_TOPIC = '__transaction_state'
const METADATA = '__cluster_metadata-0'
/** Stands for no epoch. */
const NO_EPOCH = -1
/** The default of `replica.lag.time.max.ms`. */
const LAG_MS_MAX = 30_000
const US_PER_MS = 1_000

/** Reopening reads a log three times, so it is limited to this many records per sample. */
const RECORDS_A_SAMPLE = 50
/** How many samples in advance suspect logs may use up. */
const SAMPLES_AHEAD = 40

interface KnownLog {
  readonly log: WrittenLog
  readonly folder: string
  /** The view at the last refresh. */
  view: ReplicaView | VoterView | undefined
}

/** The replica that leads a partition, and the folder of its log. */
export interface LeadingReplica {
  readonly view: ReplicaView
  readonly folder: string
  readonly isCompacted: boolean
}

/** The parts that a scene is made of. */
export interface SceneOptions {
  readonly plan: Plan
  readonly disks: Pick<
    DiskPart,
    'look' | 'harm' | 'isQuorumForgetful' | 'blockedMs' | 'excused' | 'overruled' | 'elected'
  >
  /** Of a live broker's arena. */
  readonly heldBytes: (broker: number) => number
  readonly nowUs: () => number
  /** Called for each newer state of the cluster, and each leader of the quorum, before any client learns of them. */
  readonly committed?: (image: MetadataImage) => void
  readonly leads?: (controller: number, epoch: number) => void
}

/** What the witness keeps for the invariants of one run. */
export class SimScene implements Scene {
  readonly voters: readonly number[]
  readonly rooms: RoomViews
  readonly lagMsMax: number
  readonly elections: Election[] = []
  readonly topicSpans: TopicSpans = new TopicSpans()
  readonly #options: SceneOptions
  /** All nodes, including dedicated controllers. */
  readonly #nodes: readonly number[]
  readonly #uncleanTopics: ReadonlySet<string>
  readonly #seats = new Seats()
  readonly #quorum = new Map<number, SeenVoter>()
  readonly #wakefulness = new Wakefulness()
  readonly #logs = new Map<string, KnownLog>()
  readonly #reopened = new Map<ReplicaView, ReopenedView | undefined>()
  #newest: MetadataImage = EMPTY_IMAGE
  #moment: SampleMoment = 'now and then'
  #samples = 0
  /** An invariant has asked for an early sample. */
  isSuspicious = false
  /** The sample from which the next log may be reopened. */
  #reopensAt = 0
  /** Logs to reopen first. */
  readonly #suspects = new Set<string>()
  /** Partitions with an unclean election, and the epoch of the last one. */
  readonly #unclean = new Map<string, number>()
  /** The ids of topics whose answers did not have to wait for a sync at some time. */
  readonly #answersUnsynced = new Set<string>()
  readonly #excuses = new Excuses()
  /** How many of the disks' losses have become excuses. */
  #lossesKnown = 0
  /** Brokers with damage outside the files of any one partition. */
  readonly #damagedDisks = new Set<number>()

  constructor(options: SceneOptions) {
    const { plan, disks } = options
    const { brokers, controllers = 0, properties } = plan.cluster
    const isUnclean = (config: Readonly<Record<string, string>>): boolean =>
      (config[UNCLEAN_ELECTION] ?? properties[UNCLEAN_ELECTION]) === 'true'
    const unclean = plan.topics.filter(({ config }) => isUnclean(config))
    this.#nodes = Array.from({ length: brokers + controllers }, (_, at) => at + 1)
    this.voters = votersOf(plan.cluster)
    this.rooms = new RoomViews((broker) => disks.look(broker), this.#seats)
    this.lagMsMax = Number(properties['replica.lag.time.max.ms'] ?? LAG_MS_MAX)
    this.#options = options
    this.#uncleanTopics = new Set(unclean.map(({ name }) => name))
  }

  // ---- for the invariants ----

  get nowMs(): number {
    return this.#options.nowUs() / US_PER_MS
  }

  awakeMs(broker: number, sinceMs: number): number {
    return this.#wakefulness.awakeMs(broker, sinceMs)
  }

  replicas(place: PartitionPlace): readonly ReplicaView[] {
    return this.#seats.at(place).views
  }

  *changedReplicas(): Iterable<ReplicaView> {
    for (const view of this.#seats.changed()) if (this.#hasFolder(view)) yield view
  }

  changedShards(): Iterable<ShardView> {
    return this.rooms.changedShards()
  }

  fetchers(): Iterable<FetcherView> {
    return this.rooms.fetchers()
  }

  waitingReads(): Iterable<WaitingReadView> {
    return this.rooms.waitingReads()
  }

  *waitingAppends(): Iterable<WaitingAppendView> {
    for (const view of this.#seats.all()) {
      if (view.waitingAppends === 0) continue
      const { broker, topic, partition } = view
      const dueAtMs = this.#seats.actorOf(view)?.inspect().appendsDueAt
      if (dueAtMs !== undefined) yield { broker, topic, partition, dueAtMs }
    }
  }

  *brokers(): Iterable<BrokerView> {
    for (const { broker, clientFetches, endedSessions } of this.rooms.fetchRooms()) {
      let [waitingAppends, proposals] = [0, 0]
      for (const view of this.#seats.all()) {
        if (view.broker !== broker) continue
        waitingAppends += view.waitingAppends
        if (view.hasProposal) proposals++
      }
      const connections = this.rooms.connections(broker)
      const heldBytes = this.#options.heldBytes(broker)
      const waiting = { waitingAppends, proposals, clientFetches, endedSessions }
      yield { broker, ...waiting, connections, heldBytes }
    }
  }

  truth({ topicId, partition }: PartitionPlace): PartitionTruth | undefined {
    return this.#newest.topics.get(topicId)?.partitions[partition]
  }

  trueHighWatermark(place: PartitionPlace): number {
    return this.#seats.at(place).trueHighWatermark
  }

  log(view: ReplicaView | VoterView): LogView {
    const { broker } = view
    const key = keyOfLog(view)
    let known = this.#logs.get(key)
    if (known?.view === view) return known.log
    if (known !== undefined && 'topicId' in view && !this.#hasFolder(view as SeenReplica))
      return known.log
    const folder =
      'topicId' in view ? this.#seats.folderOf(view as SeenReplica) : (view as SeenVoter).folder
    // It may have moved to another disk, and back.
    if (known === undefined || known.folder !== folder) {
      const log = new WrittenLog(this.#options.disks.look(broker), folder)
      known = { log, folder, view: undefined }
      this.#logs.set(key, known)
    }
    known.log.refresh()
    known.view = view
    return known.log
  }

  /**
   * Reopens one replica from time to time, long logs less often, and all of them after healing and at the end. Logs
   * that were truncated or recovered come first: there memory and disk may differ, until new records hide it.
   */
  reopened(view: ReplicaView): ReopenedView | undefined {
    if (this.#reopened.has(view)) return this.#reopened.get(view)
    // A misdirected write is permanent: the log on disk differs from the broker's.
    if (this.isForgetful(view.broker)) return undefined
    const suspects = this.#suspects
    const isTime = suspects.has(keyOfLog(view))
      ? this.#samples + SAMPLES_AHEAD >= this.#reopensAt
      : suspects.size === 0 && this.#samples >= this.#reopensAt
    const isToWait = this.#reopened.size > 0 || !isTime
    if (this.#moment === 'now and then' && isToWait) return undefined
    suspects.delete(keyOfLog(view))
    const records = view.endOffset - view.logStartOffset
    const takesSamples = 1 + Math.floor(records / RECORDS_A_SAMPLE)
    this.#reopensAt = Math.max(this.#samples, this.#reopensAt) + takesSamples
    const actor = this.#seats.actorOf(view)
    const files = this.#options.disks.look(view.broker)
    const hasLostPower = this.#options.disks.harm(view.broker) !== 'none'
    const expiresProducers = 'producer.id.expiration.ms' in this.#options.plan.cluster.properties
    const past = { isCompacted: this.isCompacted(view), hasLostPower, expiresProducers }
    const result = actor && reopened(files, actor, past)
    this.#reopened.set(view, result)
    return result
  }

  /** A deleted replica loses its folder before it learns of it; one that has moved has a new folder. */
  #hasFolder(view: SeenReplica): boolean {
    return this.#options.disks.look(view.broker).exists(this.#seats.folderOf(view))
  }

  *durable(): Iterable<DurableLog> {
    const broker = this.#nodes[this.#samples % this.#nodes.length] as number
    const voter = this.#quorum.get(broker)
    // Synced data may be missing or damaged.
    if (voter === undefined || this.isForgetful(broker)) return
    // A replica that is being deleted already has another folder.
    const replicas = [...this.#seats.all()].filter(
      (view) => view.broker === broker && this.#seats.folderOf(view) === view.folder,
    )
    yield* durableLogs(this.#options.disks.look(broker), voter, replicas)
  }

  durableEnd(view: ReplicaView | VoterView): number {
    const folder =
      'topicId' in view ? this.#seats.folderOf(view as SeenReplica) : (view as SeenVoter).folder
    return durableEnd(this.#options.disks.look(view.broker), folder)
  }

  syncsBeforeAnswers({ topicId }: PartitionPlace): boolean {
    return this.#newest.topics.has(topicId) && !this.#answersUnsynced.has(topicId)
  }

  durableVote(view: VoterView): Vote | undefined {
    return durableVote(this.#options.disks.look(view.broker), (view as SeenVoter).folder)
  }

  *leftBehind(broker: number): Iterable<LeftLog> {
    for (const root of ['/', SECOND_DISK])
      yield* leftLogs(this.#options.disks.look(broker), `${root}broker-${broker}`)
  }

  minimumOf({ broker, topicId }: ReplicaView): number | undefined {
    const image = this.#quorum.get(broker)?.image
    const name = image?.topics.get(topicId)?.name
    if (image === undefined || name === undefined) return undefined
    const minimum = topicConfig(image, name).get(MIN_INSYNC)
    return minimum === undefined ? undefined : Number(minimum)
  }

  isCompacted({ topic }: ReplicaView): boolean {
    // Durable actors and processors create compacted topics that no plan lists.
    const policy = topicConfig(this.#newest, topic).get('cleanup.policy')
    if (!topic.startsWith('__') && policy?.includes('compact')) return true
    // The cleaner treats both topics of coordinators alike.
    return isCompacted(this.#options, topic === TRANSACTIONS_TOPIC ? OFFSETS_TOPIC : topic)
  }

  lookSoon(): void {
    this.isSuspicious = true
  }

  isExcused(place: PartitionPlace, loss: Loss): boolean {
    // Nobody can read a deleted topic.
    if (!this.#newest.topics.has(place.topicId)) return true
    this.#takeLosses()
    return this.#excuses.covers(place, loss)
  }

  get isQuorumForgetful(): boolean {
    return this.voters.some((voter) => this.#options.disks.isQuorumForgetful(voter))
  }

  isForgetful(broker: number): boolean {
    return this.#options.disks.harm(broker) === 'synced'
  }

  // ---- for the witness ----

  topicId(topic: string): string | undefined {
    return this.#newest.topicIds.get(topic)
  }

  leaders(topic: string): readonly (LeadingReplica | undefined)[] {
    const topicId = this.topicId(topic) ?? ''
    const policy = topicConfig(this.#newest, topic).get('cleanup.policy')
    return (this.#newest.topics.get(topicId)?.partitions ?? []).map(({ leader }, partition) => {
      const view = this.#seats.at({ topicId, partition }).views.find((one) => one.broker === leader)
      if (view === undefined) return undefined
      const isCompacted = policy?.includes('compact') ?? this.isCompacted(view)
      return { view, folder: this.#seats.folderOf(view), isCompacted }
    })
  }

  diskDamaged(broker: number, path: string | undefined): void {
    if (path !== undefined && !isOfQuorum(path)) {
      const place = this.#placeOf(path)
      if (place !== undefined) this.#excuses.damaged(place)
      return
    }
    this.#damagedDisks.add(broker)
    for (const place of this.#partitions()) {
      if (this.#seats.at(place).hosts.has(broker)) this.#excuses.damaged(place)
      // The controller's in-sync sets may become outdated.
      else if (this.voters.includes(broker)) this.#excuses.lost(place, 0)
    }
  }

  /** Background work replaces a file; returns its partition, if it has one. */
  fileReplaced(broker: number, path: string): PartitionPlace | undefined {
    const folder = folderOf(path)
    for (const view of this.#seats.all()) {
      if (view.broker !== broker || this.#seats.folderOf(view) !== folder) continue
      this.#logs.delete(keyOfLog(view))
      return view
    }
    return undefined
  }

  excusedCounts(): ExcusedCounts {
    this.#expireExcuses()
    const all = [...this.#partitions()].map((place) => this.#excuses.exemption(place))
    const countOf = (exemption: string): number => all.filter((one) => one === exemption).length
    return { partitions: all.length, exempt: countOf('whole'), partly: countOf('some offsets') }
  }

  *#partitions(): Iterable<PartitionPlace> {
    for (const [topicId, { partitions }] of this.#newest.topics)
      for (const partition of partitions.keys()) yield { topicId, partition }
  }

  #placeOf(path: string): PartitionPlace | undefined {
    const { topic = '', partition = 0 } = filePlace(path)
    const topicId = this.topicId(topic)
    return topicId === undefined ? undefined : { topicId, partition }
  }

  #takeLosses(): void {
    const { excused } = this.#options.disks
    for (const loss of excused.slice(this.#lossesKnown)) {
      const topicId = loss.topicId ?? this.topicId(loss.topic)
      if (topicId === undefined) continue
      this.#excuses.lost({ topicId, partition: loss.partition }, loss.fromOffset)
    }
    this.#lossesKnown = excused.length
  }

  #expireExcuses(): void {
    this.#takeLosses()
    const isCurrent = ({ image }: SeenVoter): boolean => image.endOffset === this.#newest.endOffset
    if (this.isQuorumForgetful && ![...this.#quorum.values()].every(isCurrent)) return
    this.#excuses.expire((place) => this.#agreement(place))
  }

  /** All running replicas are in sync with the current leader, which has committed as much as any before it. */
  #agreement(place: PartitionPlace): Agreement | undefined {
    const { views, hosts, trueHighWatermark } = this.#seats.at(place)
    const truth = this.truth(place)
    const leader = views.find(({ broker, role }) => role === 'leader' && broker === truth?.leader)
    if (truth === undefined || leader === undefined) return undefined
    const agrees = ({ broker, leaderEpoch, endOffset }: ReplicaView): boolean =>
      truth.isr.includes(broker) &&
      leaderEpoch === truth.leaderEpoch &&
      endOffset >= trueHighWatermark &&
      endOffset <= leader.endOffset
    if (leader.highWatermark < trueHighWatermark || !views.every(agrees)) return undefined
    const absent = [...hosts].filter((host) => !views.some(({ broker }) => broker === host))
    return { endOffset: leader.endOffset, absent }
  }

  #replicaOpened(view: SeenReplica): void {
    const { broker } = view
    if (hasLost(this.#options.disks.harm(broker))) this.#excuses.lacks(view, broker)
    if (this.#damagedDisks.has(broker)) this.#excuses.damaged(view)
    if (this.isQuorumForgetful) this.#excuses.lost(view, 0)
    this.#excuses.opened(view, broker)
  }

  replicaSeen(
    actor: Inspectable<SeenReplica>,
    view: SeenReplica,
    before: SeenReplica | undefined,
  ): void {
    this.#seats.seen(actor, view, before)
    if (before === undefined) this.#replicaOpened(view)
    const isCut =
      before !== undefined &&
      (view.endOffset < before.endOffset || view.logStartOffset !== before.logStartOffset)
    if (isCut || view.isOver) this.#logs.delete(keyOfLog(view))
    if (before?.leaderEpoch !== view.leaderEpoch) this.#followsUnclean(view, before?.leaderEpoch)
    const isRecovered = before === undefined && view.endOffset > view.logStartOffset
    if (isCut || isRecovered) this.#suspects.add(keyOfLog(view))
  }

  /** The old leader has continued until it learned of this election, or of a later one: those records are lost too. */
  #followsUnclean(
    { topic, topicId, partition, leaderEpoch }: SeenReplica,
    epochBefore = NO_EPOCH,
  ): void {
    const epoch = this.#unclean.get(`${topicId}-${partition}`) ?? NO_EPOCH
    if (epoch <= epochBefore || epoch > leaderEpoch) return
    const leader = this.truth({ topicId, partition })?.leader ?? -1
    if (leader > 0) this.#options.disks.overruled(leader, topic, partition)
  }

  voterHeard(broker: number): void {
    this.#wakefulness.heard(broker, this.nowMs)
  }

  voterSeen(view: SeenVoter, before: SeenVoter | undefined): void {
    this.#quorum.set(view.broker, view)
    // A voter forgets when it starts.
    if (before === undefined && this.isQuorumForgetful)
      for (const place of this.#partitions()) this.#excuses.lost(place, 0)
    const isNewLeader = view.role === 'leader' && before?.role !== 'leader'
    if (isNewLeader) this.#options.leads?.(view.broker, view.epoch)
    if (before !== undefined && view.endOffset < before.endOffset) this.#logs.delete(keyOfLog(view))
  }

  imageSeen(image: MetadataImage): void {
    if (image.endOffset <= this.#newest.endOffset) return
    const before = this.#newest
    this.#newest = image
    this.#options.committed?.(image)
    this.topicSpans.seen(image, this.#options.nowUs())
    for (const [topicId, topic] of image.topics) {
      const known = before.topics.get(topicId)
      if (known !== undefined && known !== topic) this.#followElections(topic, known)
      if (this.#answersUnsynced.has(topicId)) continue
      const config = topicConfig(image, topic.name)
      if (config.get('flush.ms') !== '0' && config.get('flush.messages') !== '1')
        this.#answersUnsynced.add(topicId)
    }
  }

  /**
   * An unclean election loses records: either the configuration allows it, or only the last known leader is left
   * (KIP-966), and its disk has lost some.
   */
  #followElections({ id, name, partitions }: TopicImage, known: TopicImage): void {
    const isUnclean = this.#uncleanTopics.has(name)
    for (const [partition, its] of partitions.entries()) {
      const { leader, leaderEpoch, recovering, replicas } = its
      const before = known.partitions[partition]
      if (before === undefined || before.leaderEpoch === leaderEpoch) continue
      const isHome = leader === replicas[0]
      const who = { leaderEpoch, leader, leaderBefore: before.leader, isHome }
      this.elections.push({ topic: name, partition, ...who, atUs: this.#options.nowUs() })
      if (leader < 0) continue
      const isLastKnown = recovering && this.#options.disks.harm(leader) !== 'none'
      const isOutOfSync = isUnclean && !before.isr.includes(leader)
      if (isLastKnown || isOutOfSync || (isUnclean && recovering))
        this.#excuses.lost({ topicId: id, partition }, 0)
      if (isLastKnown || isOutOfSync) {
        this.#unclean.set(`${id}-${partition}`, leaderEpoch)
        this.#options.disks.overruled(leader, name, partition)
      } else this.#options.disks.elected(leader, name, partition)
    }
  }

  /** Runs `look`, in which the checks that take a scan are made. */
  sample(moment: SampleMoment, look: () => void): void {
    this.#moment = moment
    this.#samples++
    this.isSuspicious = false
    look()
    this.#expireExcuses()
    // Suspects that are no longer there must not block the others.
    if (this.#reopened.size === 0) this.#suspects.clear()
    this.#reopened.clear()
    this.#seats.looked()
    this.rooms.looked()
  }

  brokerGone(broker: number): void {
    this.#quorum.delete(broker)
    this.#wakefulness.gone(broker)
    this.#seats.brokerGone(broker)
    this.rooms.brokerGone(broker)
    for (const key of this.#logs.keys()) if (key.startsWith(`${broker}:`)) this.#logs.delete(key)
  }
}

/** Whether a disk may have less than its broker has reported. */
function hasLost(harm: DiskHarm): boolean {
  return harm === 'unsynced' || harm === 'synced'
}

function keyOfLog(view: ReplicaView | VoterView): string {
  const log = 'topicId' in view ? `${view.topicId}-${view.partition}` : METADATA
  return `${view.broker}:${log}`
}
