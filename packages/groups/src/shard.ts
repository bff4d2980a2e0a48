// Shared state of all API decisions: hard state, live groups, timers, writes in flight, and the effects of the current
// call. It provides the mechanisms; the decisions are made elsewhere.

import { assert } from '@actorlog/assert'
import { errorCodes } from '@actorlog/protocol'
import type { GroupResponse, GroupSettings, GroupTime, TopicDirectory } from './call.ts'
import { ClassicGroup } from './classic-group.ts'
import type { ClassicMember } from './classic-member.ts'
import { CommittedState } from './committed-state.ts'
import { Deadlines } from './deadlines.ts'
import type { GroupEffect, Removal, TransactionalWrite } from './effects.ts'
import { encodeGroupRecord, type GroupRecord } from './group-record.ts'
import type { ModernGroup, ModernGroupTypes } from './modern-group.ts'
import { isModern } from './modern-records.ts'
import { StateRequests } from './share/state-requests.ts'
import { WriteOrder } from './write-order.ts'

/** Key bytes per batch of tombstones. Names may be long, and a batch must stay far below its size limit. */
const PART_BYTES = 65_536

/** Called with the result of a write: 0 once it is replicated, or the error for the group's clients. */
export type WriteOutcome = (errorCode: number) => void

/** The state of one shard. */
export class Shard<Waiter> {
  readonly settings: GroupSettings
  readonly topics: TopicDirectory
  readonly state: CommittedState = new CommittedState()
  readonly shareState: StateRequests = new StateRequests((effect) => this.#effects.push(effect))
  /** Time of the current call. */
  now = 0
  timestamp = 0
  /** True once the log is loaded. Groups restored after that have already lost their members in this shard. */
  isLoaded = false

  readonly #groups = new Map<string, ClassicGroup<Waiter>>()
  readonly #modernTypes: ModernGroupTypes
  readonly #modernGroups = new Map<string, ModernGroup>()
  readonly #order = new WriteOrder<Waiter>()
  readonly #deadlines = new Deadlines()
  readonly #writes = new Map<number, WriteOutcome[]>()
  /** Writes that have timed out, but may still be replicated. */
  readonly #late = new Set<number>()
  #lastWrite = 0
  #effects: GroupEffect<Waiter>[] = []

  constructor(settings: GroupSettings, topics: TopicDirectory, modernTypes: ModernGroupTypes) {
    this.#modernTypes = modernTypes
    this.settings = settings
    this.topics = topics
  }

  at(time: GroupTime): this {
    this.now = time.now
    this.timestamp = time.timestamp
    return this
  }

  /** The effects since the last call. */
  take(): GroupEffect<Waiter>[] {
    const effects = this.#effects
    this.#effects = []
    const timerAt = this.#deadlines.nextTimer()
    if (timerAt !== undefined) effects.push({ type: 'startTimer', afterMs: timerAt - this.now })
    return effects
  }

  get writesInFlight(): number {
    return this.#writes.size + this.#late.size
  }

  /** Whether any write has a waiting caller. */
  get isWriting(): boolean {
    return this.#writes.size > 0
  }

  /** The number of the newest write. */
  get lastWrite(): number {
    return this.#lastWrite
  }

  /**
   * The classic group of that name: live, or restored from the log. A group with only offsets (a "simple" group) is an
   * empty one without a protocol type. undefined if the name is a modern group's.
   */
  group(id: string): ClassicGroup<Waiter> | undefined {
    const living = this.#groups.get(id)
    if (living !== undefined) return living
    if (!this.state.has(id) || this.state.modern.typeOf(id) !== undefined) return undefined
    const metadata = this.state.metadata(id)
    if (metadata === null && !this.state.hasOffsets(id)) return undefined
    const group = this.create(id)
    if (metadata !== null)
      group.restore(this.isLoaded ? { ...metadata, members: [], leader: null } : metadata)
    return group
  }

  /** The modern group of that name. It exists while it has records: `append` creates and changes it. */
  modernGroup(id: string): ModernGroup | undefined {
    const living = this.#modernGroups.get(id)
    if (living !== undefined) return living
    const group = this.#rebuilt(id)
    if (group !== undefined) this.#modernGroups.set(id, group)
    return group
  }

  /** The groups that may have members. Unlike `groups` and `modernGroups`, it makes no group a live one. */
  inspectGroups(): { classic: Iterable<ClassicGroup<Waiter>>; modern: Iterable<ModernGroup> } {
    const modern = [...this.state.modern.groups()].flatMap(
      (id) => this.#modernGroups.get(id) ?? this.#rebuilt(id) ?? [],
    )
    return { classic: this.#groups.values(), modern }
  }

  *modernGroups(): Iterable<ModernGroup> {
    for (const id of [...this.state.modern.groups()]) {
      const group = this.modernGroup(id)
      if (group !== undefined) yield group
    }
  }

  create(id: string): ClassicGroup<Waiter> {
    const group = new ClassicGroup<Waiter>(id, this.timestamp)
    group.generation = this.state.lastGeneration(id)
    this.#groups.set(id, group)
    return group
  }

  /** Drops a group. The caller must have answered all requests that are parked in it. */
  removeGroup(group: ClassicGroup<Waiter>): void {
    for (const member of group.members.values()) this.cancelSession(group, member.id)
    for (const memberId of group.pendingIds) this.cancelSession(group, memberId)
    this.cancelTimer(joinKey(group))
    this.cancelTimer(syncKey(group))
    group.enter('Dead', this.timestamp)
    this.#groups.delete(group.id)
  }

  /** All classic groups, live or only in the log. */
  *groups(): Iterable<ClassicGroup<Waiter>> {
    const ids = new Set([...this.#groups.keys(), ...this.state.groups()])
    for (const id of ids) {
      const group = this.group(id)
      if (group !== undefined) yield group
    }
  }

  reply(waiter: Waiter, response: GroupResponse): void {
    this.#effects.push({ type: 'reply', waiter, response })
  }

  reportRemoval(groupId: string, memberId: string, removal: Removal): void {
    this.#effects.push({ type: 'memberRemoved', groupId, memberId, removal })
  }

  /** Writes records as one batch. They apply immediately; `outcome` is called when the write completes or fails. */
  append(records: readonly GroupRecord[], outcome: WriteOutcome): void {
    assert(records.length > 0, 'a write has records')
    this.#lastWrite += 1
    const write = this.#lastWrite
    const groupIds = new Set<string>()
    for (const record of records) {
      this.state.replay(record, { write })
      // A classic generation builds on the conversion of its group, if that is still in flight.
      if (record.type === 'groupMetadata' && this.#order.newestOf(record.key.group) !== undefined) {
        groupIds.add(record.key.group)
      }
      if (!isModern(record)) continue
      groupIds.add(record.key.groupId)
      this.#modernGroups.get(record.key.groupId)?.replay(record)
      if (this.state.modern.typeOf(record.key.groupId) === undefined) {
        this.#dropModernGroup(record.key.groupId)
      }
    }
    this.#writes.set(write, [outcome])
    this.#effects.push(...this.#order.add({ type: 'append', write, records }, groupIds))
  }

  /** Writes offsets within a producer's transaction, or the marker that ends it. */
  appendTransactional(
    records: readonly GroupRecord[],
    transaction: TransactionalWrite,
    outcome: WriteOutcome,
  ): void {
    this.#lastWrite += 1
    const write = this.#lastWrite
    this.state.writeTransactional(write, records, transaction)
    this.#writes.set(write, [outcome])
    this.#effects.push(
      ...this.#order.add({ type: 'append', write, records, transaction }, new Set()),
    )
  }

  /** Waits until the state of a modern group is replicated, so that a response may reveal it. */
  afterWritesOf(groupId: string, outcome: WriteOutcome): void {
    const write = this.#order.newestOf(groupId)
    const outcomes = write === undefined ? undefined : this.#writes.get(write)
    if (outcomes !== undefined) {
      outcomes.push(outcome)
      return
    }
    // A write that timed out only settles with a later one, so one of the group's records is written again.
    const [record] = write === undefined ? [] : this.state.modern.of(groupId)
    if (record === undefined) outcome(0)
    else this.append([record], outcome)
  }

  /** Writes many records, which need not be atomic; `outcome` gets the first error. */
  appendInParts(records: readonly GroupRecord[], outcome: WriteOutcome): void {
    const parts = partsOf(records)
    let left = parts.length
    let firstError = 0
    for (const part of parts) {
      this.append(part, (errorCode) => {
        firstError ||= errorCode
        left -= 1
        if (left === 0) outcome(firstError)
      })
    }
  }

  /** Waits until all writes so far are replicated. The newest may have failed while older ones are in flight. */
  afterWrites(outcome: WriteOutcome): void {
    if (!this.isWriting) return outcome(0)
    let newest = this.#lastWrite
    while (!this.#writes.has(newest)) newest -= 1
    this.#writes.get(newest)?.push(outcome)
  }

  settle(write: number): void {
    const { writes, next } = this.#order.replicated(write)
    const outcomes = writes.flatMap((each) => this.#ended(each))
    for (const each of writes) this.state.settle(each)
    // The log is replicated in order, so all late writes before this one are replicated too. The newest is settled
    // first, since it supersedes the older ones.
    for (const late of [...this.#late].reverse()) {
      if (late > write) continue
      this.#late.delete(late)
      this.state.settle(late)
    }
    this.#effects.push(...next)
    for (const outcome of outcomes) outcome(0)
  }

  /** `isInLog`: the write was appended but timed out, and may still be replicated. */
  fail(write: number, errorCode: number, isInLog: boolean): void {
    const { writes, unsent, groupIds } = this.#order.failed(write, isInLog)
    const outcomes = [...writes, ...unsent].flatMap((failed) => this.#ended(failed))
    if (isInLog) for (const late of writes) this.#late.add(late)
    for (const failed of isInLog ? unsent : [...writes, ...unsent]) this.state.revert(failed)
    for (const id of groupIds) {
      this.#dropModernGroup(id)
      this.modernGroup(id)?.start(this)
    }
    const shown = clientError(errorCode)
    for (const outcome of outcomes) outcome(shown)
  }

  startTimer(key: string, afterMs: number, due: () => void): void {
    this.#deadlines.set(key, this.now + afterMs, due)
  }

  hasTimer(key: string): boolean {
    return this.#deadlines.has(key)
  }

  cancelTimer(key: string): void {
    this.#deadlines.cancel(key)
  }

  timerFired(): void {
    this.#deadlines.timerFired(this.now)
  }

  cancelSession(group: ClassicGroup<Waiter>, memberId: string): void {
    this.cancelTimer(sessionKey(group, memberId))
  }

  /** Extends the member's session by `timeoutMs`. The timer is only reset if it would fire too late. */
  renewSession(
    group: ClassicGroup<Waiter>,
    member: ClassicMember<Waiter>,
    expired: () => void,
    timeoutMs: number = member.membership.sessionTimeoutMs,
  ): void {
    member.sessionDeadline = this.now + timeoutMs
    if (member.timerDueAt <= member.sessionDeadline) return
    member.timerDueAt = member.sessionDeadline
    this.startTimer(sessionKey(group, member.id), timeoutMs, () => {
      member.timerDueAt = Number.POSITIVE_INFINITY
      const restMs = member.sessionDeadline - this.now
      if (restMs > 0) this.renewSession(group, member, expired, Math.ceil(restMs))
      else expired()
    })
  }

  /** Ends the shard: fails all writes in flight with this error, and cancels all timers. */
  close(errorCode: number): void {
    this.#deadlines.clear()
    this.shareState.close(errorCode)
    const outcomes = [...this.#writes.values()].flat()
    this.#writes.clear()
    for (const outcome of outcomes) outcome(errorCode)
  }

  #rebuilt(id: string): ModernGroup | undefined {
    const type = this.state.modern.typeOf(id)
    if (type === undefined) return undefined
    const group = this.#modernTypes[type](id)
    for (const record of this.state.modern.of(id)) group.replay(record)
    return group
  }

  #dropModernGroup(id: string): void {
    this.#modernGroups.get(id)?.stop(this)
    this.#modernGroups.delete(id)
  }

  #ended(write: number): readonly WriteOutcome[] {
    const outcomes = this.#writes.get(write)
    assert(outcomes !== undefined, 'a write ends once', { write })
    this.#writes.delete(write)
    return outcomes
  }
}

function partsOf(records: readonly GroupRecord[]): GroupRecord[][] {
  const parts: GroupRecord[][] = []
  let part: GroupRecord[] = []
  let leftBytes = 0
  for (const record of records) {
    const sizeBytes = encodeGroupRecord(record).key.length
    if (leftBytes < sizeBytes) {
      part = []
      parts.push(part)
      leftBytes = PART_BYTES
    }
    part.push(record)
    leftBytes -= sizeBytes
  }
  return parts
}

export function joinKey(group: { readonly id: string }): string {
  return `join ${group.id}`
}

export function syncKey(group: { readonly id: string }): string {
  return `sync ${group.id}`
}

/** The length makes the key unambiguous, since ids may contain any character. */
export function sessionKey(group: { readonly id: string }, memberId: string): string {
  return `session ${group.id.length} ${group.id} ${memberId}`
}

/** Maps an append's error to the one that clients of a group get. */
export function clientError(errorCode: number): number {
  switch (errorCode) {
    case errorCodes.UNKNOWN_TOPIC_OR_PARTITION:
    case errorCodes.NOT_ENOUGH_REPLICAS:
    case errorCodes.NOT_ENOUGH_REPLICAS_AFTER_APPEND:
    case errorCodes.REQUEST_TIMED_OUT:
      return errorCodes.COORDINATOR_NOT_AVAILABLE
    case errorCodes.NOT_LEADER_OR_FOLLOWER:
    case errorCodes.FENCED_LEADER_EPOCH:
    case errorCodes.KAFKA_STORAGE_ERROR:
      return errorCodes.NOT_COORDINATOR
    case errorCodes.INVALID_PRODUCER_EPOCH:
    case errorCodes.TRANSACTION_COORDINATOR_FENCED:
      return errorCode
    default:
      return errorCodes.UNKNOWN_SERVER_ERROR
  }
}
