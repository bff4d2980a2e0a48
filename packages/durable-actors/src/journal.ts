// The journal of one actor in a Kafka topic. Handlers do not wait for it: while one transaction commits, the entries of
// later messages collect for the next, and only the replies and tells wait.

import { wrapSources } from '@actorlog/io-node/sources'
import { isImmutable } from '@actorlog/io-node/value-kinds'
import {
  ActorError,
  type ActorOutcome,
  codeOf,
  invalid,
  type Journal,
  type JournalOwner,
  messageOf,
  type Thread,
} from '@actorlog/runtime/actors'
import {
  allowingBreakpoints,
  clientOf,
  isExpiredId,
  systemIdOf,
  TransactionSize,
  warn,
} from '@actorlog/stateful-engine/cluster'
import {
  checkEqual,
  checkStorable,
  checkUnshared,
  deserializeValue,
  ownState,
  partsOf,
  serializeState,
  serializeValue,
} from '@actorlog/stateful-engine/state'
import { type Entries, EntryWrite } from './entry-write.ts'
import { EventSources } from './event-sources.ts'
import { applyNew } from './guarded-apply.ts'
import { inPlaceOf } from './in-place.ts'
import {
  fencedError,
  type JournalActor,
  type OpenedJournal,
  recoverJournal,
} from './journal-recovery.ts'
import { JournalWriter } from './journal-writer.ts'
import { OutsideChanges } from './outside-changes.ts'
import { Ownership } from './ownership.ts'
import {
  decodeEntry,
  type Encoded,
  type Entry,
  encodeEvent,
  keysOf,
  sizeOfEntries,
} from './records.ts'
import { Repeats } from './repeats.ts'
import type { JournalSettings } from './replay.ts'
import { ReplayedState } from './replayed-state.ts'
import { SnapshotSchedule } from './snapshot-schedule.ts'
import { SnapshotWriter, type TakenState } from './snapshot-writer.ts'

/** The entries of one transaction, while they collect. */
interface Batch extends Entries {
  readonly entries: Entry[]
  sizeBytes: number
  snapshot: TakenState | undefined
  isMarked: boolean
  readonly committed: Promise<void>
}

/** A journal after its recovery. */
interface RunningJournal extends OpenedJournal {
  readonly writer: JournalWriter
}

/** Why the instance can write no more. */
interface Failure {
  readonly cause: unknown
  readonly isFenced: boolean
}

/** The journal of one actor, across its instances on one thread. */
export class LogJournal implements Journal {
  wasCommitted = false
  readonly #thread: Thread
  readonly #settings: JournalSettings
  readonly #actor: JournalActor
  readonly #ended = new AbortController()
  #isClosed = false
  readonly #size: TransactionSize
  #opened: RunningJournal | undefined
  #snapshots: SnapshotWriter | undefined
  #hasTakenSnapshot = false
  /** The events of the current handler. */
  #staged: Encoded[] = []
  /** What `apply` has thrown in the current handler. */
  #failedApply: { readonly cause: unknown } | undefined
  /** The batch that still takes entries, and the latest one that is not committed yet. */
  #open: Batch | undefined
  #pending: Batch | undefined
  #writing: Promise<void> = Promise.resolve()
  #recovering: Promise<unknown> = Promise.resolve()
  /** The confirmation that has not begun yet. */
  #confirming: Promise<void> | undefined
  /** Once a write has failed, the state is ahead of the journal: nothing is written until the next recovery. */
  #failure: Failure | undefined
  #sequence = 0
  /** The last entry that is known to be committed; no recovery may find fewer. */
  #committedSequence = 0
  #schedule: SnapshotSchedule
  #offset = 0n
  #isRecorded = false
  /** With `apply`, the state as its events give it; without, the last state that was written. */
  #replayed: ReplayedState | undefined
  #lastState: Uint8Array = new Uint8Array()
  /** Undefined without `apply`, and for states that share objects on purpose. */
  #outside: OutsideChanges | undefined

  constructor(thread: Thread, owner: JournalOwner, settings: JournalSettings) {
    const { id, key, hasRun } = owner
    this.#thread = thread
    this.#settings = settings
    this.#size = new TransactionSize(settings.transactionTimeoutMs)
    this.#schedule = new SnapshotSchedule(settings.snapshotEvery, false, 0)
    this.#actor = {
      label: `${settings.name}/${id}`,
      settings: {
        ...settings,
        transactionTimeoutMs: allowingBreakpoints(thread, settings.transactionTimeoutMs),
      },
      keys: keysOf(settings.name, id),
      ownership: new Ownership(systemIdOf(thread), key, hasRun),
      signal: this.#ended.signal,
      hasInput: owner.hasInput,
    }
  }

  get compares(): Journal['compares'] {
    const { apply, constants } = this.#settings
    if (apply !== undefined) return 'values'
    return constants === undefined ? 'objects' : 'nothing'
  }

  checkInitial(first: unknown, second: unknown): void {
    const { apply, constants, name } = this.#settings
    const state = this.#storable(first)
    if (constants === undefined) checkUnshared(state, second, `the actor '${name}'`)
    if (apply !== undefined) checkEqual(state, second, `the actor '${name}'`)
  }

  recover(created: unknown, waits: boolean): Promise<unknown> {
    return this.#inTurn(() => this.#recover(created, waits))
  }

  async undo(live: unknown, create: () => Promise<unknown>): Promise<unknown> {
    if (this.#replayed === undefined) return inPlaceOf(live, deserializeValue(this.#lastState))
    // Only a recovery gives the constants that `apply` may compare with ===.
    return this.#inTurn(async () => {
      const created = await create()
      await this.#writing
      // The answers that wait for the failed write restart the actor.
      if (this.#failure !== undefined) throw this.#errorOf(this.#failure, 'not-written')
      return this.#recover(created, true, live)
    })
  }

  /** The recovery of an instance that has ended may still wait for an outage to end. */
  #inTurn(recover: () => Promise<unknown>): Promise<unknown> {
    const recovering = this.#recovering.then(recover)
    this.#recovering = recovering.catch(() => {})
    return recovering
  }

  async #recover(created: unknown, waits: boolean, live?: unknown): Promise<unknown> {
    const { apply, topic, constants } = this.#settings
    const { label } = this.#actor
    const storable = this.#storable(created)
    const hasConstant = constants === 'share' || holdsFrozen(ownState(storable, constants))
    await this.#writing
    if (this.#failure?.isFenced === true) throw this.#errorOf(this.#failure, 'not-written')
    this.#release()
    if (apply !== undefined) wrapSources()
    const opened = await this.#openJournal(storable, waits)
    const { replay } = opened
    const state = inPlaceOf(live, opened.state)
    const writer = new JournalWriter(this.#thread, this.#actor, opened)
    this.#opened = { ...opened, writer }
    this.#snapshots = new SnapshotWriter(this.#actor, opened, writer)
    this.#hasTakenSnapshot = false
    if (this.#isClosed) this.#release()
    if (replay.sequence < this.#committedSequence) {
      throw invalid(
        `The changes ${replay.sequence + 1} to ${this.#committedSequence} of ${label} were deleted from '${topic.name}' while it ran. To go on without them, stop the actor and spawn it again.`,
      )
    }
    this.wasCommitted = replay.sequence > this.#committedSequence
    this.#committedSequence = replay.sequence
    this.#failure = undefined
    this.#staged = []
    this.#failedApply = undefined
    this.#sequence = replay.sequence
    this.#schedule = this.#scheduleFor(opened, hasConstant)
    this.#offset = opened.end
    this.#isRecorded = opened.isRecorded
    if (apply === undefined) this.#lastState = serializeValue(state)
    else {
      this.#replayed = new ReplayedState(label, state, this.#settings)
      this.#replayed.hasConstant = hasConstant
      this.#replayed.needsSnapshots = opened.expires
      if (constants !== 'share') this.#outside = new OutsideChanges(Object(state))
      if (replay.snapshotsDiffer) this.#replayed.differs()
    }
    return state
  }

  prepare(event: unknown): (state: unknown) => void {
    const { apply, topic, name } = this.#settings
    if (apply === undefined) throw invalid(`To persist events, the actor '${name}' needs 'apply'.`)
    const encoded = encodeEvent(event, topic.value)
    return (state) => this.#persist(state, encoded)
  }

  #persist(state: unknown, encoded: Encoded): void {
    const { topic } = this.#settings
    const { clock } = this.#current().client.doors
    const refuseLater = (cause: unknown): void => {
      this.#failure ??= { cause, isFenced: false }
    }
    const decode = (): unknown => decodeEntry(encoded, topic.value)
    const sources = new EventSources(undefined, clock)
    try {
      const run = (): void => {
        const beganAt = clock.now()
        applyNew(this.#settings, Object(state), decode, sources, refuseLater)
        this.#schedule.applied(clock.now() - beganAt)
      }
      if (this.#outside === undefined) run()
      else this.#outside.around(Object(state), run)
    } catch (cause) {
      this.#failedApply = { cause }
      throw cause
    }
    this.#staged.push(sources.time === undefined ? encoded : { ...encoded, time: sources.time })
  }

  commit(state: unknown): Promise<void> | undefined {
    if (this.#failure !== undefined)
      return Promise.reject(this.#errorOf(this.#failure, 'not-written'))
    const replayed = this.#replayed
    const hadDiffered = replayed?.hasDiffered
    if (replayed === undefined) this.#stageState(state)
    else if (this.#staged.length > 0) replayed.add(this.#staged, state, this.#open !== undefined)
    this.#checkFailedApply(state)
    if (this.#outside?.take(Object(state))) replayed?.checkExplained(state)
    replayed?.handled(state, this.#staged.length, this.#hasTakenSnapshot)
    const differsNow = replayed?.hasDiffered !== hadDiffered
    if (this.#staged.length === 0) {
      if (differsNow) this.#storeDifference(state)
      // A write that has begun may have been committed before a take-over.
      return this.#pending && (this.confirm() ?? this.#pending.committed)
    }
    const opened = this.#current()
    // Only the last of the states in one transaction matters.
    const replaces = this.#open !== undefined && replayed === undefined
    const sequence = this.#sequence + (replaces ? 0 : this.#staged.length)
    const addedBytes = sizeOfEntries(this.#staged)
    this.#schedule.added(addedBytes)
    const isDue =
      differsNow ||
      this.#schedule.isDue(sequence) ||
      (replaces && this.#open?.snapshot !== undefined)
    const snapshot = isDue ? this.#take(state, sequence) : undefined
    const staged = this.#staged.splice(0)
    const batch = this.#open ?? this.#openBatch(opened)
    if (replaces) batch.entries.pop()
    const { version } = this.#settings
    const shape = { version, fields: replayed === undefined ? opened.replay.fields : undefined }
    for (const [i, entry] of staged.entries())
      batch.entries.push({ ...entry, shape, sequence: sequence - staged.length + 1 + i })
    this.#sequence = sequence
    if (snapshot !== undefined) batch.snapshot = snapshot
    if (this.#schedule.takeMark(sequence)) batch.isMarked = true
    if (replayed !== undefined) this.#closeIfFull(batch, addedBytes)
    return batch.committed
  }

  get hasFailed(): boolean {
    return this.#failure !== undefined
  }

  get stall(): Promise<void> | undefined {
    return this.#opened?.writer.stall
  }

  confirm(): Promise<void> | undefined {
    const writer = this.#opened?.writer
    // The answer waits for the open batch, whose write is a confirmation too.
    if (this.#open !== undefined || this.#failure !== undefined) return undefined
    if (writer === undefined || writer.lease.isValid) return undefined
    if (this.#confirming !== undefined) return this.#confirming
    const confirming = this.#writing.then(() => this.#renew(writer))
    this.#confirming = confirming
    // Those who wait for the confirmation report its failure.
    this.#writing = confirming.catch(() => {})
    return confirming
  }

  isUnchanged(state: unknown): boolean {
    this.#failedApply = undefined
    if (this.#failure !== undefined || this.#staged.length > 0) return false
    if (this.#replayed !== undefined) return this.#replayed.equals(state)
    try {
      return Buffer.compare(serializeValue(state), this.#lastState) === 0
    } catch {
      // It holds a value that cannot be stored, which the last state did not.
      return false
    }
  }

  async close(state?: unknown): Promise<void> {
    // The events since the last snapshot may be the first to show that it leads to another state.
    const isUnchecked = this.#hasTakenSnapshot && this.#sequence > this.#schedule.sequence
    if (state !== undefined && isUnchecked && this.#failure === undefined)
      try {
        this.#storeDifference(state)
      } catch (error) {
        warn(messageOf(error))
      }
    this.#isClosed = true
    await this.#writing
    this.#release()
  }

  abandon(): void {
    this.#ended.abort()
    void this.close()
  }

  async #openJournal(created: object, waits: boolean): Promise<OpenedJournal> {
    const { constants } = this.#settings
    const repeats = new Repeats(this.#thread, this.#ended.signal)
    repeats.hasExpiredId = isExpiredId(this.#failure?.cause)
    let canRepeat = waits
    const initial = (): object => {
      // A state that shares its objects is not copied, so a replay that has begun has changed it.
      if (constants === 'share') canRepeat = false
      return ownState(created, constants)
    }
    for (;;) {
      try {
        const client = await clientOf(this.#thread)
        return await recoverJournal(client, this.#actor, initial, repeats.hasExpiredId)
      } catch (error) {
        if (!canRepeat || !repeats.allows(error) || !(await repeats.pause())) throw error
      }
    }
  }

  #scheduleFor({ state, replay, expires }: OpenedJournal, hasConstant: boolean): SnapshotSchedule {
    const { apply, snapshotEvery, spacesSnapshots } = this.#settings
    const hasEvents = apply !== undefined
    // Retention may delete the events that no snapshot holds. And only the comparison at a snapshot shows that `apply`
    // tells a constant from its copy, which must be known before a crash.
    const maySpace = spacesSnapshots && hasEvents && !expires && !hasConstant
    const isSpaced = maySpace && replay.events?.mayHaveLeftConstant(state, this.#settings) !== true
    // The replay lives as long as the instance.
    replay.events = undefined
    // No event holds the input that the first ones are applied to.
    const lacksInput = this.#actor.hasInput && hasEvents && replay.snapshotSequence === 0
    // A snapshot that needed a migration or a search has no sequence either, and is replaced at the next change.
    const sequence = lacksInput ? undefined : replay.snapshotSequence
    return new SnapshotSchedule(snapshotEvery, isSpaced, sequence)
  }

  /** Undefined if the actor has no snapshots. */
  #take(live: unknown, sequence: number): TakenState | undefined {
    const replayed = this.#replayed
    if (!Number.isFinite(this.#settings.snapshotEvery)) return undefined
    const state = replayed ? replayed.compare(live) : this.#lastState
    this.#schedule.taken(sequence, state?.length ?? 0, replayed?.hasInexactPart === true)
    this.#hasTakenSnapshot = replayed !== undefined
    const differs = replayed?.hasDiffered === true
    return { sequence, state, differs }
  }

  /** Outside a change: takes back the snapshots of this instance, if its state differs from what they give. */
  #storeDifference(live: unknown): void {
    const snapshot = this.#hasTakenSnapshot ? this.#take(live, this.#sequence) : undefined
    if (snapshot?.differs !== true) return
    const batch = this.#open ?? this.#openBatch(this.#current())
    batch.snapshot = snapshot
  }

  #storable(state: unknown): object {
    const { label } = this.#actor
    if (typeof state !== 'object' || state === null)
      throw invalid(`The state of the durable actor ${label} must be an object.`)
    checkStorable(state, label)
    return state
  }

  async #renew(writer: JournalWriter): Promise<void> {
    const { label } = this.#actor
    this.#confirming = undefined
    if (this.#failure !== undefined) throw this.#errorOf(this.#failure, 'not-written')
    if (writer.lease.isValid) return
    const isOwner = await writer.confirm().catch((cause: unknown) => {
      const text = `It is unknown whether a newer instance has replaced ${label}, so its answer may be out of date: ${messageOf(cause)}`
      throw new ActorError('ACTOR_FAILED', text, { cause, outcome: 'not-written' })
    })
    if (isOwner) return
    this.#failure = { cause: undefined, isFenced: true }
    throw fencedError(label, 'not-written')
  }

  #current(): RunningJournal {
    if (this.#opened !== undefined && !this.#isClosed) return this.#opened
    throw new ActorError('ACTOR_DEAD', `The journal of ${this.#actor.label} is not open.`)
  }

  #release(): void {
    this.#opened?.writer.close()
    this.#opened = undefined
  }

  /** The event is not written, so a handler that has caught the error must not go on with what it changed. */
  #checkFailedApply(state: unknown): void {
    const failed = this.#failedApply
    this.#failedApply = undefined
    if (failed === undefined || this.#replayed?.equals(state) === true) return
    throw new ActorError(
      'ACTOR_INVALID_STATE',
      `'apply' of ${this.#actor.label} threw after it had changed the state: ${messageOf(failed.cause)}`,
      failed,
    )
  }

  #stageState(state: unknown): void {
    const value = serializeState(state, this.#actor.label)
    if (Buffer.compare(value, this.#lastState) === 0) return
    this.#lastState = value
    this.#staged.push({ encoding: 'state', value })
  }

  /** The events of one handler stay together. */
  #closeIfFull(batch: Batch, addedBytes: number): void {
    batch.sizeBytes += addedBytes
    if (batch.sizeBytes >= this.#size.limitBytes) this.#open = undefined
  }

  #openBatch(opened: RunningJournal): Batch {
    let offsetBefore = 0n
    const committed = this.#writing.then(() => {
      offsetBefore = this.#offset
      return this.#write(opened, batch)
    })
    const batch: Batch = {
      entries: [],
      sizeBytes: 0,
      snapshot: undefined,
      isMarked: false,
      committed,
    }
    this.#open = batch
    // Later answers must wait for this batch too.
    this.#confirming = undefined
    this.#pending = batch
    this.#writing = committed.then(
      () => this.#writeSnapshot(batch, offsetBefore),
      // Those who wait for the commit report its failure.
      () => {},
    )
    return batch
  }

  async #write(opened: RunningJournal, batch: Batch): Promise<void> {
    const { writer } = opened
    const earlierOwners = writer.lease.earlierOwners()
    if (earlierOwners !== undefined) await earlierOwners
    if (this.#open === batch) this.#open = undefined
    try {
      if (this.#failure !== undefined) throw this.#errorOf(this.#failure, 'not-written')
      if (batch.entries.length === 0) return
      const before = { offset: this.#offset, isRecorded: this.#isRecorded }
      const write = new EntryWrite(this.#actor, opened, this.#size, batch, before)
      const written = await writer.write(write)
      if (written.outcome !== 'committed') {
        const isFenced = codeOf(written.error) === 'ACTOR_FENCED'
        this.#failure = { cause: isFenced ? undefined : written.error, isFenced }
        throw this.#errorOf(this.#failure, written.outcome)
      }
      this.#isRecorded = true
      this.#committedSequence += batch.entries.length
      // A retried send may be acknowledged without its offset.
      if (write.lastOffset > this.#offset) this.#offset = write.lastOffset
    } finally {
      if (this.#pending === batch) this.#pending = undefined
    }
  }

  async #writeSnapshot({ snapshot, entries }: Batch, offsetBefore: bigint): Promise<void> {
    if (snapshot === undefined) return
    const offset = snapshot.sequence === entries.at(-1)?.sequence ? this.#offset : offsetBefore
    await this.#snapshots?.write(snapshot, offset)
  }

  #errorOf({ cause, isFenced }: Failure, outcome: ActorOutcome): ActorError {
    const { label } = this.#actor
    if (isFenced) return fencedError(label, outcome, cause)
    const text =
      outcome === 'unknown'
        ? `It is unknown whether the changes of ${label} were committed to its journal`
        : `The changes of ${label} were not written to its journal`
    return new ActorError('ACTOR_FAILED', `${text}: ${messageOf(cause)}`, { cause, outcome })
  }
}

/** Whether a state holds an object that `apply` could tell from its copy in a snapshot. */
function holdsFrozen(state: object): boolean {
  for (const { object } of partsOf(state))
    if (Object.isFrozen(object) || isImmutable(object)) return true
  return false
}
