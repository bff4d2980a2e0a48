// Decides when a producer looks for skipped markers, which `marker-repair.ts` then writes:
//
//   before it first writes to a partition    if its transactional id was in use before
//   before it writes there again             if a connection was lost or the leader has changed, as a skip needs
//   a few seconds after a commit             with `watch`, for the partitions that it may never write to again

import { Calls } from '../admin/calls.ts'
import { placeOf } from '../consumer/assigned.ts'
import type { TopicPartition } from '../consumer/consumer.ts'
import type { Deadline } from '../deadline.ts'
import { ActorlogError } from '../errors.ts'
import { isRetriable } from '../retry.ts'
import type { Cluster } from '../wire/cluster.ts'
import { CommitWatch, type WatchedCommits } from './commit-watch.ts'
import { type Evidence, MarkerRepair, type OwedMarker } from './marker-repair.ts'
import type { TransactionSession } from './session.ts'
import { addFinisher } from './stable-offset-watch.ts'

/** A look that takes longer may be waiting for a leader that has been replaced. Each repeat gets twice the time. */
const checkMs = { first: 2000, max: 32_000 }

/** What a guard does with its producer. */
export interface GuardedProducer {
  /** Partitions are admitted. */
  wake(): void
  /** Aborts the open transaction. */
  fail(error: unknown): void
  /** Calls `betweenTransactions` now, unless a transaction is under way. */
  prepare(): void
}

interface Written extends TopicPartition {
  /** `disturbancesOf` when it last had no earlier transaction open; undefined before the first look. */
  cleanAt: number | undefined
  isChecking: boolean
}

/** For each client and transactional id with a changelog. What a producer knows helps the one that replaces it. */
const evidenceById = new WeakMap<Cluster, Map<string, Evidence>>()

/** For one producer that keeps state in topics. */
export class MarkerGuard {
  readonly #cluster: Cluster
  readonly #session: TransactionSession
  readonly #producer: GuardedProducer
  readonly #evidence: Evidence
  readonly #repair: MarkerRepair
  readonly #written = new Map<string, Written>()
  /** The partitions of the open transaction. */
  #current = new Set<Written>()
  readonly #toCheck: Written[] = []
  #checkMs = checkMs.first
  #watch: CommitWatch | undefined
  readonly #closed = new AbortController()
  readonly #removeFinisher: () => void

  constructor(
    cluster: Cluster,
    session: TransactionSession,
    producer: GuardedProducer,
    changelog: Evidence['changelog'],
  ) {
    this.#cluster = cluster
    this.#session = session
    this.#producer = producer
    this.#evidence = evidenceOf(cluster, session.transactionalId, changelog)
    this.#repair = new MarkerRepair(session, this.#evidence)
    this.#removeFinisher = addFinisher(cluster, async (calls, hanging) => {
      const result = await this.#repair.finish(calls, hanging)
      if (result !== 'between-transactions') return result
      const { topic, partition } = hanging
      this.#evidence.owed.set(placeOf(hanging), { topic, partition })
      producer.prepare()
      return 'finished'
    })
  }

  get owesMarkers(): boolean {
    return this.#evidence.owed.size > 0
  }

  /** Before the markers of a take-over, which would commit whatever the last owner has left open there. */
  async beforeMarkers(places: readonly TopicPartition[], deadline: Deadline): Promise<void> {
    const cleanAt = places.map((it) => this.#disturbancesOf(it))
    const { predecessor } = this.#session
    if (predecessor) this.#evidence.predecessor = predecessor
    if (predecessor !== false)
      await this.#repair.settleAll(this.#calls(deadline.remainingMs), places)
    for (const [at, place] of places.entries()) this.#writtenOf(place).cleanAt = cleanAt[at]
  }

  /** The producer must have taken a new epoch since `owesMarkers` became true. */
  async betweenTransactions(deadline: Deadline): Promise<void> {
    const places = [...this.#evidence.owed.values()]
    this.#evidence.owed.clear()
    await this.#repair.settleAll(this.#calls(deadline.remainingMs), places)
  }

  /** Whether the open transaction may write to the partition; if not, the producer is woken when it may. */
  admits(topic: string, partition: number): boolean {
    const place = this.#writtenOf({ topic, partition })
    const disturbances = this.#disturbancesOf(place)
    if (this.#session.predecessor === false) place.cleanAt ??= disturbances
    if (place.cleanAt !== disturbances) {
      // All partitions of this turn share a request.
      if (!place.isChecking && this.#toCheck.push(place) === 1)
        queueMicrotask(() => void this.#check())
      place.isChecking = true
      return false
    }
    // In the old protocol the epoch does not tell these records from the committed ones.
    if (!this.#session.hasEpochPerTransaction) this.#evidence.commits.delete(placeOf(place))
    this.#current.add(place)
    return true
  }

  /** The transaction of this identity has ended. */
  ended(identity: TransactionSession['identity'], isCommitted: boolean): void {
    const places = this.#current
    this.#current = new Set()
    if (isCommitted)
      for (const place of places) this.#evidence.commits.set(placeOf(place), identity)
    this.#watch?.ended(places)
  }

  watch(watched: WatchedCommits): void {
    if (this.#closed.signal.aborted) return
    this.#watch = new CommitWatch(this.#cluster, watched, this.#closed.signal)
    if (this.#session.predecessor !== false || watched.topics.length > 0) this.#watch.begin()
  }

  close(): void {
    this.#closed.abort(new ActorlogError('CLOSED', 'the producer is closed'))
    this.#removeFinisher()
  }

  /** Never rejects. */
  async #check(): Promise<void> {
    const places = this.#toCheck.splice(0)
    const cleanAt = places.map((it) => this.#disturbancesOf(it))
    const transaction = this.#current
    try {
      const calls = this.#calls(this.#checkMs)
      const owed = await this.#repair.settle(calls, places)
      if (!this.#mayLeaveToCommit(owed)) {
        if (transaction === this.#current) await this.#abortFor(owed, calls.deadline)
        return
      }
      for (const [at, place] of places.entries()) place.cleanAt = cleanAt[at]
      this.#checkMs = checkMs.first
    } catch (error) {
      this.#checkMs = Math.min(2 * this.#checkMs, checkMs.max)
      this.#cluster.refreshSoon()
      // After a retriable one the partitions are looked at again, until the batches expire.
      if (!isRetriable(error) && transaction === this.#current) this.#producer.fail(error)
    } finally {
      for (const place of places) place.isChecking = false
      this.#producer.wake()
    }
  }

  /** Whether the marker of the open transaction is the best one for these records, although it may yet be an abort. */
  #mayLeaveToCommit(owed: readonly OwedMarker[]): boolean {
    if (owed.some(({ outcome }) => outcome === 'abort')) return false
    // An abort erases the coordinator's proof, and only a changelog with KIP-890 has another.
    if (this.#evidence.changelog === undefined || !this.#session.hasEpochPerTransaction) return true
    // An abort would reach a partition that the transaction includes already.
    return owed.length === 0 || owed.some((it) => this.#current.has(this.#writtenOf(it)))
  }

  /** The abort of the open transaction also ends the aborted records. Committed ones are settled before the next. */
  async #abortFor(owed: readonly OwedMarker[], deadline: Deadline): Promise<void> {
    for (const { outcome, ...place } of owed) {
      if (outcome === 'commit') this.#evidence.owed.set(placeOf(place), place)
      else await this.#session.addPartitions([place], deadline)
    }
    const message = `the transaction is aborted, to end an earlier one that hangs in ${owed.map(placeOf).join(', ')}`
    throw new ActorlogError('TRANSACTION_ABORTED', message, { outcome: 'aborted' })
  }

  #writtenOf({ topic, partition }: TopicPartition): Written {
    const key = placeOf({ topic, partition })
    const known = this.#written.get(key)
    if (known !== undefined) return known
    const place = { topic, partition, cleanAt: undefined, isChecking: false }
    this.#written.set(key, place)
    return place
  }

  /** Grows with each sign that the partition's leader may have been away. */
  #disturbancesOf({ topic, partition }: TopicPartition): number {
    const { view, lostConnections } = this.#cluster
    return lostConnections + (view.topic(topic)?.partitions[partition]?.leaderEpoch ?? 0)
  }

  #calls(timeout: number): Calls {
    return new Calls(this.#cluster, { signal: this.#closed.signal, timeout })
  }
}

/** Not kept without a changelog, as there can be any number of such ids. */
function evidenceOf(
  cluster: Cluster,
  transactionalId: string,
  changelog: Evidence['changelog'],
): Evidence {
  const byId = evidenceById.get(cluster) ?? new Map<string, Evidence>()
  const evidence = byId.get(transactionalId) ?? { commits: new Map(), owed: new Map(), changelog }
  if (changelog !== undefined) evidenceById.set(cluster, byId.set(transactionalId, evidence))
  return evidence
}
