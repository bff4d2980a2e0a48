// Partitions assigned by a group. Starts at the committed offsets, commits done records, and hands partitions over
// cleanly in a rebalance: the loop finishes its current record, `onRevoked` is awaited, done records are committed,
// and only then does the member rejoin.

import type { Millis } from '@actorlog/io-interfaces'
import { isInstance } from '@actorlog/io-node/errors'
import { errorCodes } from '@actorlog/protocol'
import { Deadline } from '../deadline.ts'
import { ActorlogError, bugOf } from '../errors.ts'
import type { CommitFailedEvent } from '../events.ts'
import { withOutcome } from '../outcome.ts'
import type { Cluster } from '../wire/cluster.ts'
import { Coordinators } from '../wire/coordinators.ts'
import { placeOf } from './assigned.ts'
import { CallbackFailure } from './callbacks.ts'
import type { TopicPartition } from './consumer.ts'
import { type CommittedOffset, GroupOffsets } from './group-offsets.ts'
import { HeartbeatMembership } from './heartbeat-membership.ts'
import { type GroupMember, Membership } from './membership.ts'
import { PartitionFlow } from './partition-flow.ts'
import type { OffsetsToCommit, Source, SourceHooks } from './source.ts'

const assignorNames = ['range', 'roundrobin'] as const
/** The timeout of background commits: a member's last commit must not hold up its group. */
const commitMs = 5000
/** Brokers reject invalid names immediately. */
const findTopicMs = 1000
/** How often to check that the loop still makes progress. */
const watchEveryMs = 1000
/** The most partitions whose topic id is remembered after they were revoked. */
const formerMax = 10_000

/** Provides the partitions that a group assigns. */
export class GroupSource implements Source {
  readonly #cluster: Cluster
  readonly #hooks: SourceHooks
  readonly #group: string
  readonly #offsets: GroupOffsets
  readonly #membership: GroupMember
  #committing: Promise<void> = Promise.resolve()
  /** Those that were begun, in transactions or not. */
  #commits = 0
  #cancelCommit: (() => void) | undefined
  #cancelWatch: (() => void) | undefined
  /** Aborted when the consumer closes. */
  readonly #stopped = new AbortController()
  /** Left the group because the loop stalled; rejoins when the loop asks again. */
  #isOut = false
  #leaving: Promise<void> | undefined
  #callbackFailure: CallbackFailure | undefined
  /** Transactions commit the offsets: a commit of its own would also cover records of aborted ones. */
  #isTransactional = false
  /** When partitions were last given up. */
  #revokedAt: Millis = Number.NEGATIVE_INFINITY
  /** Partitions that were read before, so that a topic created again between two assignments is noticed. */
  readonly #former = new Map<string, PartitionFlow>()
  /** The number of partitions that each topic had when this member first knew it. */
  readonly #firstCounts = new Map<string, number>()
  /** Ends the wait for the loop in a rebalance. */
  #stopWaiting: (() => void) | undefined

  constructor(cluster: Cluster, hooks: SourceHooks, group: string) {
    const { settings, options, lane, subscription } = hooks
    this.#cluster = cluster
    this.#hooks = hooks
    this.#group = group
    const coordinators = new Coordinators(cluster)
    this.#offsets = new GroupOffsets(group, cluster, coordinators, lane)
    const Member = options.groupProtocol === 'consumer' ? HeartbeatMembership : Membership
    this.#membership = new Member(cluster, coordinators, {
      group,
      groupInstanceId: options.groupInstanceId ?? null,
      topics: () => subscription.names,
      assignors: options.assignors ?? assignorNames,
      userData: options.userData ?? null,
      serverAssignor: options.serverAssignor ?? null,
      sessionTimeoutMs: settings.sessionTimeoutMs,
      rebalanceTimeoutMs: settings.maxPollIntervalMs,
      heartbeatIntervalMs: settings.heartbeatIntervalMs,
      lane,
      assigned: (partitions) => this.#taken(partitions),
      revoked: (isLost, only) => this.#given(isLost, only),
      failed: (error) => this.#failed(error),
    })
  }

  get #isStopped(): boolean {
    return this.#stopped.signal.aborted
  }

  start(): void {
    for (const topic of this.#hooks.subscription.named) this.#find(topic)
    this.#membership.run()
    this.#watch()
    this.#commitLater()
  }

  resubscribe(): void {
    this.#membership.resubscribe()
  }

  asked(): void {
    if (!this.#isOut || this.#isStopped) return
    this.#isOut = false
    const left = this.#leaving ?? Promise.resolve()
    void left.then(() => {
      if (!this.#isStopped) this.#membership.run()
    })
  }

  /** Commits done records; concurrent commits run one after another. */
  commit(deadline: Deadline): Promise<void> {
    const { assigned } = this.#hooks
    const due = assigned.flows
      .filter((flow) => flow.hasUncommitted)
      .map((flow) => ({ flow, from: flow.committedOffset, to: flow.doneOffset ?? -1 }))
    const next = this.#committing.then(async () => {
      await this.#commitNow(deadline)
      for (const { flow, from, to } of due) {
        const isCovered = flow.committedOffset !== from && flow.committedOffset >= to
        if (!isCovered && assigned.find(flow) !== flow) throw revokedBeforeCommit(this.#group, flow)
      }
      const replaced = assigned.flows.find((flow) => this.#hasUncommittedOfDeletedTopic(flow))
      if (replaced !== undefined) throw topicReplaced(this.#group, replaced)
    })
    this.#committing = next.catch(() => {
      // Its caller gets the error.
    })
    return next
  }

  async autoCommit(during: CommitFailedEvent['during'] = 'auto-commit'): Promise<void> {
    if (!this.#commitsItself) return
    await this.commit(new Deadline(this.#cluster.doors, {}, commitMs)).catch((error: unknown) => {
      // The records stay done: the next commit covers them, or their next owner reads them again.
      this.#commitFailed(during, bugOf('consumer', error))
    })
  }

  get #commitsItself(): boolean {
    return this.#hooks.settings.commitsItself && !this.#isTransactional
  }

  #commitFailed(during: CommitFailedEvent['during'], error: ActorlogError): void {
    this.#cluster.events.commitFailed({ group: this.#group, during, error })
  }

  /** The offsets of a deleted topic would make the group skip records of its successor. */
  #isOfCurrentTopic({ topic, topicId }: PartitionFlow): boolean {
    return topicId === undefined || topicId === (this.#cluster.view.topic(topic)?.id ?? topicId)
  }

  /** True from when the metadata or a fetch shows the new topic, until the event `offsetReset` tells of it. */
  #hasUncommittedOfDeletedTopic(flow: PartitionFlow): boolean {
    if (flow.lost?.hadUncommitted === true) return true
    return flow.hasUncommitted && !this.#isOfCurrentTopic(flow)
  }

  transactionOffsets(beganAt: Millis): OffsetsToCommit {
    this.#isTransactional = true
    // What the transaction made of those partitions' records would be made again by their next reader.
    if (this.#revokedAt > beganAt) throw revokedMeanwhile(this.#group)
    const { generation, memberId, groupInstanceId } = this.#membership.committer
    const { flows } = this.#hooks.assigned
    const isKnown = (flow: PartitionFlow): boolean =>
      flow.position !== undefined && this.#isOfCurrentTopic(flow)
    const moved = flows.filter((flow) => flow.position !== flow.committedOffset && isKnown(flow))
    // Only by an offset can the coordinator refuse the transaction of a member that it has removed.
    const sent = moved.length > 0 ? moved : [flows.find(isKnown) ?? []].flat()
    if (memberId === '' && sent.length > 0) throw notAMember(this.#group)
    const offsets = sent.map(({ topic, partition, position = 0 }) => {
      return { topic, partition, offset: BigInt(position) }
    })
    const instance = groupInstanceId === null ? {} : { groupInstanceId }
    return {
      offsets: { group: this.#group, offsets, generation, memberId, ...instance },
      committed: this.#beginCommit(sent),
    }
  }

  /** The committed offsets of these flows are unknown until the returned function is called, if no commit follows. */
  #beginCommit(flows: readonly PartitionFlow[]): () => void {
    const number = ++this.#commits
    const positions = flows.map((flow) => ({
      flow,
      round: flow.round,
      offset: flow.position ?? -1,
    }))
    for (const flow of flows) flow.committedOffset = -1
    return () => {
      if (number !== this.#commits) return
      for (const { flow, round, offset } of positions)
        if (round === flow.round) flow.committedOffset = offset
    }
  }

  async stop(): Promise<void> {
    const message = 'the consumer is closed'
    this.#stopped.abort(new ActorlogError('CLOSED', message, { retriable: true }))
    this.#cancelCommit?.()
    this.#cancelWatch?.()
    await this.#membership.leave()
    if (this.#callbackFailure !== undefined) throw this.#callbackFailure.cause
  }

  /** The topic may be created later, but a rejected name or a missing permission is final. */
  #find(topic: string): void {
    const deadline = new Deadline(this.#cluster.doors, {}, findTopicMs)
    this.#cluster.findTopic(topic, deadline).catch((error: ActorlogError) => {
      const isRefused = error.errno !== undefined && !error.retriable
      if (isRefused && !this.#isStopped) this.#hooks.failed(error)
    })
  }

  #failed(error: unknown): void {
    const isCallback = isInstance(error, CallbackFailure)
    // After close there is no loop left to report to: `stop` throws it.
    if (isCallback && this.#isStopped) this.#callbackFailure = error
    else this.#hooks.failed(isCallback ? error.cause : error)
  }

  async #taken(partitions: readonly TopicPartition[]): Promise<void> {
    const { callbacks, givenOffsets, settings, options } = this.#hooks
    const flows = partitions.map(({ topic, partition }) => new PartitionFlow(topic, partition))
    const { signal } = this.#stopped
    const deadline = new Deadline(this.#cluster.doors, { signal }, this.#cluster.requestTimeoutMs)
    const committed =
      options.groupOffsets === 'ignore' ? [] : await this.#offsets.fetch(partitions, deadline)
    const commits = new Map(committed.map((each) => [placeOf(each), each]))
    for (const flow of flows) {
      const known = commits.get(placeOf(flow))
      const former = this.#former.get(placeOf(flow))
      this.#former.delete(placeOf(flow))
      if (known !== undefined) {
        flow.begin(known.offset, known.leaderEpoch, known.topicId)
        flow.committedOffset = known.offset
      } else if (former !== undefined && !this.#isOfCurrentTopic(former)) {
        flow.beginAnew(former.position)
      } else if (settings.from === 'latest' && this.#wasAdded(flow)) flow.restart('earliest')
      else if (typeof settings.from === 'number') givenOffsets.begin(flow, settings.from)
      else flow.restart(settings.from)
    }
    this.#countPartitions()
    // A leader may have assigned by an old view. It rebalances once the view shows further partitions.
    this.#cluster.refreshSoon()
    // Assigned before the callback, so that `onAssigned` may seek; fetched only after it.
    const kept = this.#hooks.assigned.flows
    const all = [...kept, ...flows]
    this.#hooks.assigned.flows = all
    await callbacks.call('onAssigned', partitions)
    if (this.#isStopped) return
    if (kept.length === 0) this.#hooks.flows(all)
    else this.#hooks.added(all)
  }

  /** All records of such a partition were written after the consumer had started. */
  #wasAdded({ topic, partition }: TopicPartition): boolean {
    return partition >= (this.#firstCounts.get(topic) ?? Number.POSITIVE_INFINITY)
  }

  #countPartitions(): void {
    const names = new Set(this.#hooks.subscription.names)
    for (const name of this.#firstCounts.keys())
      if (!names.has(name)) this.#firstCounts.delete(name)
    for (const name of names) {
      const count = this.#cluster.view.topic(name)?.count
      if (count !== undefined && !this.#firstCounts.has(name)) this.#firstCounts.set(name, count)
    }
  }

  async #given(isLost: boolean, only?: readonly TopicPartition[]): Promise<void> {
    const { assigned, callbacks } = this.#hooks
    if (!this.#isOut && !this.#isStopped) {
      await new Promise<void>((resolve) => {
        this.#stopWaiting = resolve
        void this.#hooks.quiet().then(resolve)
      })
    }
    const places = new Set((only ?? assigned.flows).map(placeOf))
    const flows = assigned.flows.filter((flow) => places.has(placeOf(flow)))
    const kept = assigned.flows.filter((flow) => !places.has(placeOf(flow)))
    const partitions = flows.map(({ topic, partition }) => ({ topic, partition }))
    try {
      if (partitions.length > 0) await callbacks.call('onRevoked', partitions)
      const during = this.#isStopped ? 'close' : 'revocation'
      if (!isLost) await this.autoCommit(during)
      else if (this.#commitsItself && flows.some((flow) => flow.hasUncommitted)) {
        this.#commitFailed(during, notAMember(this.#group))
      }
    } finally {
      if (this.#former.size + flows.length > formerMax) this.#former.clear()
      for (const flow of flows) this.#former.set(placeOf(flow), flow)
      if (partitions.length > 0) this.#revokedAt = this.#cluster.doors.clock.now()
      if (kept.length === 0) this.#hooks.flows([])
      else this.#hooks.removed(flows, kept)
    }
  }

  async #commitNow(deadline: Deadline): Promise<void> {
    const flows = this.#hooks.assigned.flows.filter(
      (flow) => flow.hasUncommitted && this.#isOfCurrentTopic(flow),
    )
    if (flows.length === 0) return
    const offsets = flows.map(
      (flow): CommittedOffset => ({
        topic: flow.topic,
        partition: flow.partition,
        offset: flow.doneOffset as number,
        leaderEpoch: flow.doneEpoch,
        topicId: flow.topicId,
      }),
    )
    const { committer } = this.#membership
    if (committer.memberId === '') throw notAMember(this.#group)
    const number = ++this.#commits
    const operation = this.#cluster.telemetry?.begin({
      type: 'settle',
      name: 'commit',
      group: this.#group,
    })
    try {
      await this.#offsets.commit(offsets, committer, deadline)
      operation?.end()
    } catch (error) {
      operation?.fail(error)
      const mayBeStored = error instanceof ActorlogError && error.outcome === 'unknown'
      // Otherwise a seek back to the earlier commit would leave nothing to commit.
      if (mayBeStored) for (const flow of flows) flow.committedOffset = -1
      // A heartbeat has moved the member to the next epoch meanwhile.
      const isStale = error instanceof ActorlogError && error.code === 'STALE_MEMBER_EPOCH'
      const isNewer =
        this.#membership.isIn && this.#membership.committer.generation > committer.generation
      if (!isStale || !isNewer) throw error
      return await this.#commitNow(deadline).catch((next: unknown) => {
        throw mayBeStored ? withOutcome(next, 'unknown') : next
      })
    }
    for (const [index, flow] of flows.entries()) {
      // A transaction that has sent its offsets meanwhile may replace these.
      const isLast = number === this.#commits
      flow.committedOffset = isLast ? (offsets[index] as CommittedOffset).offset : -1
    }
  }

  #commitLater(): void {
    const { settings } = this.#hooks
    if (!settings.commitsItself || this.#isStopped) return
    this.#cancelCommit = this.#cluster.doors.timer(settings.commitIntervalMs, () => {
      if (this.#isTransactional) return
      const done = this.#membership.isIn ? this.autoCommit() : Promise.resolve()
      void done.then(() => this.#commitLater())
    })
  }

  /** Leaves the group when the loop exceeds `maxPollInterval`. */
  #watch(): void {
    const { settings } = this.#hooks
    const { doors } = this.#cluster
    const everyMs = Math.min(watchEveryMs, Math.max(1, settings.maxPollIntervalMs / 4))
    this.#cancelWatch = doors.timer(everyMs, () => {
      const since = this.#hooks.lastPollAt()
      const isStuck = since !== undefined && doors.clock.now() - since > settings.maxPollIntervalMs
      if (isStuck && !this.#isOut) {
        this.#isOut = true
        this.#stopWaiting?.()
        this.#leaving = this.#membership.leave(
          `the loop has exceeded its maxPollInterval of ${settings.maxPollIntervalMs} ms`,
        )
      }
      this.#watch()
    })
  }
}

function revokedMeanwhile(group: string): ActorlogError {
  const message = `group ${group}: partitions were revoked during the transaction`
  return new ActorlogError('REBALANCE_IN_PROGRESS', message, {
    group,
    hint: 'begin and commit a transaction within one turn of the loop, or commit it in onRevoked',
  })
}

/** The commit that it has waited for may have covered the records. */
function revokedBeforeCommit(group: string, { topic, partition }: TopicPartition): ActorlogError {
  const message = `group ${group}: ${topic}-${partition} was revoked while the commit was waiting`
  const detail = { group, topic, partition, hint: 'its next owner may read the records again' }
  return new ActorlogError('REBALANCE_IN_PROGRESS', message, { ...detail, outcome: 'unknown' })
}

/** The other partitions are committed. */
function topicReplaced(group: string, { topic, partition }: TopicPartition): ActorlogError {
  const message = `group ${group}: the done records of ${topic}-${partition} belong to a deleted topic of the same name`
  const hint = 'they are not committed; the consumer continues at the first record of the new topic'
  const detail = { group, topic, partition, hint, errno: errorCodes.UNKNOWN_TOPIC_ID }
  return new ActorlogError('UNKNOWN_TOPIC_ID', message, { ...detail, outcome: 'not-written' })
}

function notAMember(group: string): ActorlogError {
  return new ActorlogError('UNKNOWN_MEMBER_ID', `group ${group}: not currently a member`, {
    retriable: true,
    outcome: 'not-written',
    group,
  })
}
