// Runs a program on one partition: tells `CommitMachine` what happens, and performs what it decides. Outputs, changes
// of state and the inputs' offsets go into one commit; the offsets that count are those in the changelog, as a group's
// can expire or be moved without the state.
import {
  addGaugeSource,
  type Client,
  GAUGE_TIMEOUT_MS,
  type PartitionGauges,
  type Producer,
  type RawRecord as RawOutput,
  type RecordWriter,
  recordWriterOf,
  type Telemetry,
  watchCommits,
} from '@actorlog/client'
import { codeOf, messageOf, type Thread } from '@actorlog/runtime/actors'
import {
  hangingOffsetOf,
  isFirst,
  isThreadTraced,
  sleep,
  telemetryOf,
  warn,
} from '../../cluster/thread-client.ts'
import type { TopicIdentity } from '../../cluster/topics.ts'
import { reportMissingSdk } from '../../cluster/tracing.ts'
import { RECORD_OVERHEAD_BYTES, TransactionSize } from '../../cluster/transaction-size.ts'
import { TRANSACTION_TIMEOUT_MS, type Transacted } from '../../cluster/transactions.ts'
import type {
  CommitEffect,
  CommitEvent,
  Failure,
  Offsets,
  Pace,
  Work,
} from '../commit/commit-events.ts'
import { CommitMachine } from '../commit/commit-machine.ts'
import { type Commit, CommitWriter } from '../commit/commit-writer.ts'
import { NextCommit } from '../commit/next-commit.ts'
import { SlowCommits, type Slowness } from '../commit/slow-commits.ts'
import { recoverReplies } from '../commit/stored-replies.ts'
import { checkOtherPartitions, trim } from '../input/program-topics.ts'
import { TaskInput } from '../input/task-input.ts'
import type { Logic, Program, Reply, Task } from '../program/program.ts'
import type { Disk, PartitionStore } from '../store/partition-store.ts'
import { type Progress, progressByInput } from '../store/read-changelog.ts'
import type { Restored } from '../store/restore.ts'
import { LISTED_KEYS_MAX, type TaskLag, type TaskStatus } from './task-status.ts'

/** A partition that has been taken over. */
export interface OpenedPartition extends Restored {
  readonly client: Client
  readonly thread: Thread
  readonly program: Program
  readonly partition: number
  /** The number in use, if the program has fixed it. */
  readonly partitions: number | undefined
  readonly changelog: TopicIdentity
  readonly producer: Producer
  readonly disk: Disk | undefined
  readonly renewsId: boolean
  /** As measured in the take-over. */
  readonly roundTripMs: number
  readonly signal: AbortSignal
  onDrained(): void
}

/** The event loop runs after this much work. The count is for virtual time, in which work takes none. */
const SLICE_MS = 10
const SLICE_STEPS = 2000
const STEPS_PER_CLOCK_READ = 8
/** No step is made while so many wait for the next transaction, or as much as its size allows. */
const PENDING_RECORDS_MAX = 20_000
const SENT_TO_MAX = 32
const WOKEN: CommitEvent = { type: 'woken' }
const NOT_STARTED: Logic = { step: () => false, flush: () => ({}), drain() {}, isDrained: true }
const LEFT = {
  running: 'its running handlers had finished, so its next owner runs them again',
  uncommitted: 'its last commit was confirmed, so its next owner may run some handlers again',
}

/** The `Task` of its logic, and the `Work` of its machine. */
export class PartitionTask implements Task, Work {
  readonly client: Client
  readonly thread: Thread
  readonly program: Program
  readonly partition: number
  readonly partitions: number | undefined
  readonly signal: AbortSignal
  readonly inputs: TaskInput[] = []
  readonly changelog: TopicIdentity
  readonly store: PartitionStore
  readonly progress: Progress | undefined
  unanswered: readonly string[] = []
  readonly #opened: OpenedPartition
  readonly #machine: CommitMachine
  readonly #writer: CommitWriter
  readonly #size: TransactionSize
  readonly #slowCommits = new SlowCommits()
  #logic = NOT_STARTED
  #finish: ((failure: Failure | undefined) => void) | undefined
  #next: NextCommit
  /** What this owner has last written with the group's offsets. */
  #groupMetadata = ''
  #sentTo: Progress['sentTo']
  /** For the commit that is under way. */
  #waiting: NextCommit['waiting'] = []
  /** When that commit began, by the monotonic clock. */
  #writeBeganAt: number | undefined
  /** The steps that are running: how many are done, and when their time is up. */
  readonly #slice = { steps: 0, endsAt: 0 }
  #alarm: { readonly at: number; readonly cancel: () => void } | undefined

  constructor(opened: OpenedPartition) {
    const { thread, program, partition, signal } = opened
    this.client = opened.client
    this.thread = thread
    this.program = program
    this.partition = partition
    this.partitions = opened.partitions
    this.signal = signal
    this.changelog = opened.changelog
    this.store = opened.store
    this.progress = opened.progress
    this.#sentTo = opened.progress?.sentTo
    this.#opened = opened
    this.#next = new NextCommit(recordWriterOf(opened.producer))
    this.#machine = new CommitMachine({ ...program, renewsId: opened.renewsId })
    const id = `${program.name}/${partition}`
    this.#size = TransactionSize.of(thread, id, program.transactionTimeoutMs)
    this.#size.assumeRoundTrip(opened.roundTripMs)
    this.#writer = new CommitWriter(this, opened.producer, opened.offset)
    // A fixed number of partitions is stored at once.
    this.#next.isRequested = opened.partitions !== undefined && opened.progress === undefined
    signal.addEventListener('abort', () => {
      this.#alarm?.cancel()
      this.dispatch({ type: 'killed', error: signal.reason })
    })
  }

  async open(): Promise<void> {
    const { program, progress } = this
    this.#save()
    this.unanswered = await recoverReplies(this, program, progress ?? {})
    for (const [name, stored] of progressByInput(program, progress)) {
      const input = await TaskInput.open(this, name, stored)
      this.inputs.push(input)
      if (this.partitions === undefined && stored.offset === undefined)
        await checkOtherPartitions(this.client, program, this.changelog, input.topic)
    }
    this.#logic = await program.start(this)
    if (!isThreadTraced(this.thread) || this.signal.aborted) return
    reportMissingSdk(this.thread)
    this.signal.addEventListener(
      'abort',
      addGaugeSource(() => this.#gauges()),
    )
  }

  get telemetry(): Telemetry | undefined {
    return telemetryOf(this.thread)
  }

  async #gauges(): Promise<PartitionGauges[]> {
    const place = { group: this.program.name, partition: this.partition }
    const lags = this.inputs.map(async (input) => ({
      ...place,
      topic: input.topic.name,
      values: { lag: (await input.lag(GAUGE_TIMEOUT_MS))?.lag },
    }))
    return [
      ...(await Promise.all(lags)),
      { ...place, topic: undefined, values: this.#logic.blockedKeys ?? {} },
    ]
  }

  get status(): TaskStatus {
    const { held = 0, retrying = 0 } = this.#logic.blockedKeys ?? {}
    const count = held + retrying
    const keys = (count > 0 && this.#logic.listBlocked?.(LISTED_KEYS_MAX)) || []
    return { blockedKeys: { count, keys }, reason: this.#whyStalled() }
  }

  #whyStalled(): string | undefined {
    const now = this.client.doors.clock.now()
    const writingMs = now - (this.#writeBeganAt ?? now)
    if (writingMs > (this.program.transactionTimeoutMs ?? TRANSACTION_TIMEOUT_MS))
      return `has waited for its commit for ${Math.round(writingMs / 1000)} s`
    return this.#logic.isFull === true ? 'reads no more, as too much is blocked' : undefined
  }

  /** The sum of its inputs. Never rejects. */
  async lag(timeoutMs: number): Promise<TaskLag> {
    const { thread, partition } = this
    const inputs = this.inputs.filter(({ topic }) => partition < topic.partitions)
    const lags = await Promise.all(inputs.map((input) => input.lag(timeoutMs)))
    let lag = 0
    for (const [at, { topic }] of inputs.entries()) {
      const found = lags[at]
      if (found === undefined)
        return { lag: undefined, reason: `has no answer from the leader of '${topic.name}'` }
      if (found.end === hangingOffsetOf(thread, { topic: topic.name, partition })) {
        const reason = `waits for a hanging transaction at offset ${found.end} of '${topic.name}'`
        return { lag: undefined, reason }
      }
      lag += found.lag
    }
    return { lag, reason: undefined }
  }

  /** Resolves when it was stopped. */
  run(): Promise<void> {
    const { replies, requests } = this.progress ?? {}
    const stored = [...progressByInput(this.program, this.progress).values()]
    const owesOffsets = (replies ?? requests) !== undefined || stored.some((it) => it.aheadOfGroup)
    const { program, partition } = this
    watchCommits(this.#opened.producer, {
      topics: [
        ...(this.#sentTo ?? []),
        ...(this.progress && program.replies ? [program.replies] : []),
      ],
      group: program.name,
      inputs: this.inputs.map(({ topic }) => ({ topic: topic.name, partition })),
      commitOffsets: () => this.dispatch({ type: 'offsetsPending' }),
    })
    return new Promise((resolve, reject) => {
      this.#finish = (failure) => (failure === undefined ? resolve() : reject(failure.error))
      this.dispatch({ type: 'started', owesOffsets: owesOffsets || this.#owesMetadata })
    })
  }

  dispatch(event: CommitEvent): void {
    for (const effect of this.#machine.decide(event, this, this.client.doors.clock.now())) {
      try {
        this.#perform(effect)
      } catch (error) {
        if (this.#machine.state !== 'ended') this.fail(error)
        else warn(`${this.#subject} has committed its work, but then failed: ${messageOf(error)}`)
      }
    }
  }

  get #owesMetadata(): boolean {
    return (this.#logic.offsetMetadata ?? '') !== this.#groupMetadata
  }

  get #subject(): string {
    return `Partition ${this.partition} of ${this.program.owner}`
  }

  get hasChanges(): boolean {
    return this.#next.isRequested || this.#next.count + this.store.changedKeys > 0
  }

  get isFull(): boolean {
    return this.#next.count + this.store.changedKeys >= PENDING_RECORDS_MAX || this.roomBytes <= 0
  }

  get offsets(): Offsets {
    return this.inputs.map(({ offset }) => offset)
  }

  get hasBacklog(): boolean {
    return this.inputs.some((input) => input.peek() !== undefined)
  }

  get isBehind(): boolean {
    return this.inputs.some((input) => input.isBehind)
  }

  get isRunning(): boolean {
    return !this.#logic.isDrained
  }

  get isWaiting(): boolean {
    return this.#logic.isWaiting === true
  }

  get mustSave(): boolean {
    return this.store.mustSave
  }

  get pace(): Pace {
    return this.#size
  }

  get roomBytes(): number {
    return this.#size.limitBytes - this.#pendingBytes
  }

  get #pendingBytes(): number {
    const { changedKeys, changedBytes } = this.store
    const { count, bytes } = this.#next
    return bytes + changedBytes + (count + changedKeys) * RECORD_OVERHEAD_BYTES
  }

  mayGoOn(): boolean {
    const slice = this.#slice
    const steps = ++slice.steps
    const readsClock = steps < STEPS_PER_CLOCK_READ || steps % STEPS_PER_CLOCK_READ === 0
    if (readsClock && this.client.doors.clock.now() >= slice.endsAt) slice.steps = SLICE_STEPS
    return slice.steps < SLICE_STEPS && this.#mayStep
  }

  get #mayStep(): boolean {
    return this.#machine.mayStep && !this.isFull
  }

  get outputs(): RecordWriter {
    return this.#next.outputs
  }

  send(topic: string, record: RawOutput): number {
    this.outputs.now = this.client.doors.clock.timestamp()
    return this.outputs.topic(topic).add(record)
  }

  reply(record: Reply['record'], request?: Reply['request']): void {
    this.#next.reply({ record, request })
  }

  afterCommit(done: Parameters<Task['afterCommit']>[0]): void {
    this.#next.waiting.push(done)
    this.requestCommit()
  }

  wasCommitted(): Promise<boolean> {
    return this.#writer.wasCommitted()
  }

  requestCommit(): void {
    if (this.#next.isRequested) return
    this.#next.isRequested = true
    this.wake()
  }

  wake(afterMs = 0): void {
    if (afterMs <= 0) return this.dispatch(WOKEN)
    const { doors } = this.client
    const at = doors.clock.now() + afterMs
    if (this.signal.aborted || (this.#alarm !== undefined && this.#alarm.at <= at)) return
    this.#alarm?.cancel()
    const cancel = doors.timer(afterMs, () => {
      this.#alarm = undefined
      this.wake()
    })
    this.#alarm = { at, cancel }
  }

  fail(error: unknown): void {
    this.dispatch({ type: 'failed', error })
  }

  #perform(effect: CommitEffect): void {
    switch (effect.type) {
      case 'step':
        return void this.#step(effect.yields)
      case 'write':
        return void this.#write(effect.withOffsets)
      case 'reply':
        for (const done of this.#waiting.splice(0)) done(effect.outcome)
        return
      case 'save':
        return this.#save()
      case 'trim': {
        const topic = this.inputs[effect.input]?.topic
        if (topic === undefined || !this.program.trimmed?.includes(topic.name)) return
        return void trim(this.client, topic, this.partition, effect.before, this.signal)
      }
      case 'wake':
        return this.wake(effect.afterMs)
      case 'drain':
        return this.#logic.drain()
      case 'end':
        return this.#logic.end?.()
      case 'drained':
        return this.#opened.onDrained()
      case 'warn': {
        const cause = effect.failure
          ? `It has failed: ${messageOf(effect.failure.error)}`
          : "Raise 'stopTimeout', or the timeout of close()."
        return warn(`${this.#subject} has stopped before ${LEFT[effect.left]}. ${cause}`)
      }
      case 'finish':
        return this.#finish?.(effect.failure)
    }
  }

  async #step(yields: boolean): Promise<void> {
    const { doors } = this.client
    // Never within the call that has woken the task, which may be half way through a handler's effects.
    await (yields ? sleep(doors, 0) : undefined)
    const beganAt = doors.clock.now()
    let hasMore = true
    this.#size.age(beganAt)
    const slice = Object.assign(this.#slice, { steps: 0, endsAt: beganAt + SLICE_MS })
    try {
      for (let goesOn = this.#mayStep; goesOn;) {
        const stepped = this.#logic.step()
        const isAsync = typeof stepped !== 'boolean'
        hasMore = isAsync ? await stepped : stepped
        if (!hasMore) break
        this.#next.isRequested = true
        goesOn = this.mayGoOn() && !(isAsync && doors.clock.now() >= slice.endsAt)
      }
    } catch (error) {
      this.fail(error)
    }
    this.dispatch({ type: 'stepped', hasMore, tookMs: doors.clock.now() - beganAt })
  }

  async #write(withOffsets: boolean): Promise<void> {
    const { clock } = this.client.doors
    const beganAt = clock.now()
    const operation = this.telemetry?.begin({
      type: 'settle',
      name: 'commit',
      group: this.program.name,
      partition: this.partition,
    })
    let written: Transacted<bigint>
    this.#writeBeganAt = beganAt
    try {
      // Not if the handlers are what the records wait for.
      const leftBacklog = this.hasBacklog ? this.isFull : this.isBehind
      const commit = this.#takeCommit(withOffsets)
      written = await this.#writer.write(commit)
      const now = clock.now()
      const ended = { bytes: commit.sizeBytes, tookMs: now - beganAt, outcome: written.outcome }
      const throttledUntil = this.client.writesThrottledUntil
      this.#size.ended({ ...ended, isAppend: this.#writer.wasAppended, throttledUntil }, now)
      if (written.outcome === 'committed') {
        this.store.committed(commit.changes)
        this.#warnOf(this.#slowCommits.committed({ ...ended, leftBacklog }, this.#size, now))
      }
    } catch (error) {
      written = { outcome: 'not-written', error }
    }
    this.#writeBeganAt = undefined
    if (written.outcome === 'committed') operation?.end()
    else operation?.fail(written.error)
    if (written.outcome === 'committed')
      this.dispatch({
        type: 'committed',
        hasStoredReplies: this.#writer.hasStoredReplies,
        owesMetadata: this.#owesMetadata,
      })
    else {
      const isFenced = codeOf(written.error) === 'PRODUCER_FENCED'
      this.dispatch({ type: 'refused', ...written, isFenced })
    }
  }

  /** Once for each cause, program and thread. */
  #warnOf(slowness: Slowness | undefined): void {
    if (slowness !== undefined && isFirst(this.client, `${this.program.name} ${slowness.cause}`))
      warn(`${this.#subject} ${slowness.text}`)
  }

  #retryingSince(): number | undefined {
    const { held = 0, retrying = 0 } = this.#logic.blockedKeys ?? {}
    return held === 0 && retrying > 0 ? this.#logic.listBlocked?.(1)[0]?.since : undefined
  }

  /** Without a pause, in which an async handler could end and add half of its effects. */
  #takeCommit(withOffsets: boolean): Commit {
    const { store, inputs, partition } = this
    const fields = this.#logic.flush()
    this.#opened.disk?.checkOwner()
    const sizeBytes = this.#pendingBytes
    const changes = store.takeChanges()
    if (withOffsets) for (const input of inputs) input.aheadOfGroup = 0
    const { outputs, replies } = this.#next
    const added = outputs.topics.filter((name) => !this.#sentTo?.includes(name))
    if (added.length > 0) this.#sentTo = [...(this.#sentTo ?? []), ...added].slice(-SENT_TO_MAX)
    const [first, ...others] = inputs
    const progress: Progress = {
      ...first?.progress,
      ...fields,
      retryingSince: this.#retryingSince(),
      others:
        others.length === 0
          ? undefined
          : Object.fromEntries(others.map((input) => [input.topic.name, input.progress])),
      slots: store.totals.count,
      checksum: store.totals.checksum,
      partitions: this.partitions,
      sentTo: this.#sentTo,
    }
    const metadata = this.#logic.offsetMetadata ?? ''
    if (withOffsets) this.#groupMetadata = metadata
    const offsets = withOffsets
      ? inputs.flatMap(({ topic, offset }) =>
          offset === undefined ? [] : { topic: topic.name, partition, offset, metadata },
        )
      : undefined
    this.#waiting = this.#next.waiting
    this.#next = new NextCommit(recordWriterOf(this.#opened.producer))
    return { changes, progress, outputs, replies, offsets, sizeBytes }
  }

  #save(): void {
    if (this.store.hasUnsaved) this.store.save(this.changelog.id, this.#writer.progressOffset)
  }
}
