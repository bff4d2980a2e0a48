// Records one run of an application: its traffic from the tap, and the events of the harness. Independent of whether
// time is real or simulated.

import { type Aim, ANYWHERE, type Expectation } from '@actorlog/chaos/plan'
import type { WorkReader } from '@actorlog/client/library-topics'
import { errorCodes } from '@actorlog/protocol'
import { Activity } from './activity.ts'
import {
  type GroupMember,
  type Origin,
  partitionName,
  type RunEvent,
  type Timed,
  type TopicPartition,
  type WireEvent,
} from './events.ts'
import { HttpLedger } from './http-ledger.ts'
import { LibraryTraffic } from './library-traffic.ts'
import { PrintedLines } from './printed-lines.ts'
import { ProtocolNotes } from './protocol-notes.ts'
import { type Commit, type Moment, PartitionReads } from './reads.ts'
import { type ContentDecoder, type RecordSummary, Summarizer } from './record-summary.ts'
import { Sends } from './sends.ts'
import { WireTap } from './wire-tap.ts'

/** An hour at 100 records a second; each takes some hundred bytes. */
const SENT_RECORDS_MAX = 400_000
/** For events, members, transactional ids, and commits without a response. */
const ENTRIES_MAX = 10_000

/** What a history needs from its run. */
export interface HistoryOptions {
  /** Ms since the start of the run. */
  readonly now: () => number
  readonly expect?: readonly Expectation[] | undefined
  /** The most sent records that are remembered. Default 400,000. */
  readonly sentRecordsMax?: number
  readonly decode?: ContentDecoder
  readonly kafkaVersion?: WireTap['kafkaVersion']
  readonly readWork?: WorkReader
}

/** A record whose request was held back until its connection ended. */
export interface DroppedRecord extends TopicPartition, Moment {
  readonly record: RecordSummary
}

/** The history of one application. */
export class ApplicationHistory {
  /** Without faults, its work on an input has gone on at its next poll of a service. */
  worksAtPolls = false
  /** A read of its tables takes longer than a call may be held. */
  hasSlowTables = false
  /** When a database was last seen to keep the transaction of a client that a fault had killed or cut off. */
  lockedUntilMs = 0
  /** Put it between the brokers and the network. */
  readonly tap: WireTap = new WireTap((event, origin) => this.observe(event, origin))
  /** The kinds of identity that each `RecordSummary` holds, in its order. */
  readonly bys: readonly string[]
  readonly decode: ContentDecoder | undefined
  /** The other fields have nothing of the topics that it knows. */
  readonly library: LibraryTraffic
  readonly sends: Sends
  readonly dropped: DroppedRecord[] = []
  readonly http: HttpLedger = new HttpLedger()
  readonly events: Timed<RunEvent>[] = []
  readonly activity: Activity = new Activity()
  readonly protocol: ProtocolNotes = new ProtocolNotes()
  /** Exits with an error after the harness had asked for a stop, or had held requests back. */
  readonly provokedExits: Timed<{ readonly text: string; readonly output: readonly string[] }>[] =
    []
  readonly lines: PrintedLines = new PrintedLines()
  /** How far each fed partition had grown, and when; by its name. */
  readonly feedEnds: Map<string, Timed<{ readonly endOffset: number }>[]> = new Map()
  /** The group members of the instances, by id, until they are removed. */
  readonly members: Map<string, GroupMember & Origin> = new Map()
  /** The groups that any instance has joined. */
  readonly groups: Set<string> = new Set()
  /** The topics whose committed offsets an instance has asked for. */
  readonly groupTopics: Set<string> = new Set()
  readonly transactionalIds: Set<string> = new Set()
  /** The instance that has used each of them last. */
  readonly transactionalOwners: Map<string, number | undefined> = new Map()
  /** When a transactional id was taken from an instance that was running. */
  readonly takeovers: Timed<{ readonly transactionalId: string; readonly from: number }>[] = []
  /** Topics that the application asked for, and that were not known to exist then. */
  readonly missingTopics: Set<string> = new Set()
  /** Those of them that the harness has created, and when. */
  readonly createdTopics: Map<string, number> = new Map()
  /** When the application began to join a group. */
  readonly joins: number[] = []
  /** When its joins have been answered. */
  readonly joinEnds: number[] = []
  /** Its last request to join has not been answered. */
  isJoining = false
  /** When it asked to commit a transaction. */
  readonly transactionCommits: number[] = []
  readonly counts: { requests: number; fetched: number; commits: number } = {
    requests: 0,
    fetched: 0,
    commits: 0,
  }
  /** A kill has left all connections open, and nothing shows that it has missed the application. */
  hasUnkilledClient = false
  /** The first request of the running instance. */
  connectedAtMs: number | undefined
  /** By instance, when it first made a request. */
  readonly firstRequestsMs: Map<number, number> = new Map()
  /** The last fetch request; one of a fetch session need not name any partition. */
  lastFetchAtMs = 0
  readonly #now: () => number
  readonly #summarizer: Summarizer
  readonly #reads = new Map<string, PartitionReads>()
  readonly #pendingCommits = new Map<number, ReadonlyMap<string, Commit>>()
  readonly #listeners = new Set<(aim: Aim, origin: Origin) => void>()
  readonly #commitListeners = new Set<(origin: Origin, commits: readonly Commit[]) => void>()
  /** That of the event which is being recorded. */
  #origin: Origin = {}
  #instance = 0
  #session = 0
  #isWithheld = false

  constructor({
    now,
    expect = [],
    sentRecordsMax = SENT_RECORDS_MAX,
    decode,
    kafkaVersion,
    readWork,
  }: HistoryOptions) {
    this.library = new LibraryTraffic(readWork)
    this.tap.kafkaVersion = kafkaVersion
    this.decode = decode
    this.#now = now
    this.sends = new Sends(sentRecordsMax)
    const paths = expect.flatMap((each) => ('to' in each ? [each.by, each.as ?? []].flat() : []))
    this.bys = [...new Set(['key', ...paths])].filter((path) => path !== ANYWHERE)
    this.#summarizer = new Summarizer(this.bys, decode)
  }

  /** The partitions that the application has fetched from or committed for. */
  get reads(): readonly PartitionReads[] {
    return [...this.#reads.values()].filter((each) => each.position >= 0 || each.commits.length > 0)
  }

  readsOf(place: TopicPartition): PartitionReads | undefined {
    return this.#reads.get(partitionName(place))
  }

  /** The topics that the application has written or read, whose final logs the checks need. */
  get topics(): readonly string[] {
    return [...new Set([...this.sends.all, ...this.reads].map(({ topic }) => topic))]
  }

  /**
   * Calls `listener` at each commit that advances, acknowledgement, send, commit of a transaction, and fetch with
   * records: after the request has arrived, and before its response leaves. The returned function unsubscribes.
   */
  onAim(listener: (aim: Aim, origin: Origin) => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /** Calls `listener` when the response to a commit leaves, with its offsets that advance. The result unsubscribes. */
  onCommitted(listener: (origin: Origin, commits: readonly Commit[]) => void): () => void {
    this.#commitListeners.add(listener)
    return () => this.#commitListeners.delete(listener)
  }

  /** For a listener at `processing`: the commit does not reach the broker, as if the application had died before it. */
  withholdCommit(): void {
    this.#isWithheld = true
  }

  /** Records what the harness or the cluster did. */
  note(event: RunEvent): void {
    if (event.type === 'started') {
      this.#instance += 1
      this.#session += 1
      this.connectedAtMs = undefined
    }
    if (event.type === 'crashed' || event.type === 'exited') this.tap.doubtConnections()
    const isEssential = event.type !== 'leader' && event.type !== 'fault'
    if (isEssential || this.events.length < ENTRIES_MAX)
      this.events.push({ ...event, atMs: this.#now() })
  }

  /** The last fault of this kind has ended, and only now is its length known. */
  faultEnded(kind: string, forMs: number, text: string): void {
    const at = this.events.findLastIndex((it) => it.type === 'fault' && it.kind === kind)
    const begun = this.events[at]
    if (begun?.type === 'fault') this.events[at] = { ...begun, forMs, text }
  }

  /** The last fault that was noted with this text stays in effect for `ms` more. */
  faultRenewed(text: string, ms: number): void {
    const at = this.events.findLastIndex((it) => it.type === 'fault' && it.text === text)
    const begun = this.events[at]
    if (begun?.type === 'fault')
      this.events[at] = { ...begun, forMs: this.#now() + ms - begun.atMs }
  }

  /** Records a line of an instance's stdout or stderr. */
  printed(instance: number, line: string): void {
    this.lines.add({ atMs: this.#now(), instance, text: line })
  }

  /** Records that a feed has written a partition up to, but without, this offset. */
  fed(place: TopicPartition, endOffset: number): void {
    const ends = this.feedEnds.get(partitionName(place)) ?? []
    const kept = ends.length < ENTRIES_MAX ? ends : ends.filter((_, at) => at % 2 === 1)
    kept.push({ atMs: this.#now(), endOffset })
    this.feedEnds.set(partitionName(place), kept)
  }

  /** Records a request or a response. */
  observe(event: WireEvent, origin: Origin = {}): void {
    if (origin.isOfLibrary) this.library.learn(event)
    const atMs = this.#now()
    // A consumer of the application's own keeps its checks, also if it reads a journal or dead letters.
    const outer = origin.isOfLibrary ? this.library.outer(event, atMs) : event
    if (outer !== undefined) this.#record(outer, origin, atMs)
  }

  #record(event: WireEvent, origin: Origin, atMs: number): void {
    this.#origin = origin
    const instance = origin.instance ?? this.#instance
    const moment = { atMs, request: event.request, instance }
    this.protocol.observe(event, moment.atMs)
    if (!this.firstRequestsMs.has(instance)) this.firstRequestsMs.set(instance, moment.atMs)
    switch (event.type) {
      case 'replicas':
      case 'allTopicsListed':
      case 'readUncommitted':
        return
      case 'answered':
        for (const { api, topic } of event.answers)
          if (api === 'OffsetFetch' && this.groupTopics.size < ENTRIES_MAX)
            this.groupTopics.add(topic)
        return
      case 'versionRefused':
      case 'other':
        this.counts.requests += 1
        this.connectedAtMs ??= moment.atMs
        return
      case 'produce':
        return this.#produce(event, moment)
      case 'produceDropped':
        for (const { topic, partition, records } of event.batches)
          for (const each of records.slice(0, ENTRIES_MAX - this.dropped.length))
            this.dropped.push({
              ...moment,
              topic,
              partition,
              record: this.#summarizer.summarize(each),
            })
        return
      case 'produced':
        return this.sends.settle(event.request, event.results, moment.atMs)
      case 'fetch':
        this.lastFetchAtMs = moment.atMs
        for (const each of event.positions) {
          const answer = this.protocol.answers.get(partitionName(each))
          this.protocol.answers.delete(partitionName(each))
          this.#partition(each).requested(each.offset, this.#session, moment, answer)
        }
        return
      case 'fetched':
        this.counts.fetched += event.to - event.from
        this.activity.add(moment.atMs, 'fetched', event.to - event.from)
        this.#partition(event).fetched({ ...moment, from: event.from, to: event.to })
        return this.#reached('fetch')
      case 'commit':
        return this.#commit(event, moment)
      case 'acknowledge':
        if (!this.#letsCommitPass()) return
        for (const { from, to, ...place } of event.ranges)
          this.#partition(place).acknowledge({ ...moment, group: event.group, from, to })
        this.counts.commits += 1
        return this.#reached('commit')
      case 'committed':
        return this.#committed(event)
      case 'listedLatest':
        for (const each of event.offsets) this.#partition(each).listedLatest(each.offset)
        return
      case 'joining':
        this.isJoining = true
        if (this.joins.length < ENTRIES_MAX) this.joins.push(moment.atMs)
        return
      case 'joined':
        if (this.isJoining && this.joinEnds.length < ENTRIES_MAX) this.joinEnds.push(moment.atMs)
        this.isJoining = false
        this.#session += 1
        if (this.members.size < ENTRIES_MAX)
          this.members.set(event.memberId, {
            ...this.members.get(event.memberId),
            ...event,
            ...origin,
          })
        if (this.groups.size < ENTRIES_MAX && !this.library.ownsGroup(event.group))
          this.groups.add(event.group)
        return
      case 'transactionalId':
        return this.#own(event.transactionalId, origin)
      case 'endTransaction':
        if (!event.isCommit) return
        if (this.transactionCommits.push(moment.atMs) > ENTRIES_MAX) this.transactionCommits.shift()
        return this.#reached('transaction')
      case 'topicsMissing':
        for (const topic of event.topics)
          if (this.missingTopics.size < ENTRIES_MAX) this.missingTopics.add(topic)
        return
      case 'topicsDeleted':
        return this.#forget(event.topics)
      default:
        return event satisfies never
    }
  }

  #produce(event: Extract<WireEvent, { type: 'produce' }>, moment: Moment): void {
    const { broker, connection, acks } = event
    const sends = event.batches.map(({ topic, partition, ...batch }) => ({
      ...{ ...moment, topic, partition, broker, connection, acks },
      isIdempotent: batch.producerId >= 0,
      producer: `${batch.producerId}, epoch ${batch.producerEpoch ?? 0}`,
      sequence: batch.sequence ?? -1,
      isTransactional: batch.isTransactional,
      records: batch.records.map((record) => this.#summarizer.summarize(record)),
      isConfirmed: false,
    }))
    this.sends.add(event.request, sends)
    for (const { records } of sends) this.activity.add(moment.atMs, 'sent', records.length)
    this.#reached('send')
  }

  #own(transactionalId: string, { instance }: Origin): void {
    if (this.transactionalIds.size >= ENTRIES_MAX) return
    const from = this.transactionalOwners.get(transactionalId)
    const isTaken = from !== undefined && (instance ?? from) !== from && this.tap.isRunning(from)
    if (isTaken && this.takeovers.length < ENTRIES_MAX)
      this.takeovers.push({ atMs: this.#now(), transactionalId, from })
    this.transactionalIds.add(transactionalId)
    this.transactionalOwners.set(transactionalId, instance)
  }

  #commit(event: Extract<WireEvent, { type: 'commit' }>, moment: Moment): void {
    const { group, isTransactional, isOfMember = false, retentionMs } = event
    const fields = { ...moment, group, isTransactional, isOfMember, retentionMs }
    const commits = new Map<string, Commit>()
    // Of several offsets for one partition, the last counts.
    const offsets = new Map(event.offsets.map((each) => [partitionName(each), each]))
    for (const { offset, ...place } of offsets.values()) {
      const commit = this.#partition(place).commit({ ...fields, offset })
      if (commit !== undefined) commits.set(partitionName(place), commit)
    }
    if (this.#pendingCommits.size >= ENTRIES_MAX) this.#pendingCommits.clear()
    if (commits.size > 0) this.#pendingCommits.set(event.request, commits)
    if (![...commits.values()].some(({ offset }) => offset > 0)) return
    if (!this.#letsCommitPass()) {
      for (const commit of commits.values()) commit.isRefused = true
      return
    }
    this.counts.commits += 1
    this.#reached('commit')
  }

  #committed({ request, refused }: Extract<WireEvent, { type: 'committed' }>): void {
    const errors = new Map(refused.map((each) => [partitionName(each), each.errorCode]))
    const pending = [...(this.#pendingCommits.get(request) ?? [])]
    for (const [name, commit] of pending) {
      commit.errorCode = errors.get(name) ?? errorCodes.NONE
      commit.isRefused ||= errors.has(name)
    }
    const commits = pending.flatMap(([, commit]) => (commit.offset > 0 ? commit : []))
    this.#pendingCommits.delete(request)
    for (const listener of [...this.#commitListeners]) listener(this.#origin, commits)
  }

  /** A topic of the same name would be another log. */
  #forget(topics: readonly string[]): void {
    for (const topic of topics) this.sends.forget(topic)
    for (const [name, { topic }] of this.#reads)
      if (topics.includes(topic)) this.#reads.delete(name)
  }

  #partition(place: TopicPartition): PartitionReads {
    const reads = this.readsOf(place) ?? new PartitionReads(place)
    this.#reads.set(partitionName(place), reads)
    return reads
  }

  #letsCommitPass(): boolean {
    this.#isWithheld = false
    this.#reached('processing')
    if (this.#isWithheld) this.tap.cutConnection()
    return !this.#isWithheld
  }

  #reached(aim: Aim): void {
    for (const listener of [...this.#listeners]) listener(aim, this.#origin)
  }
}
