// Runs a program on one partition. Outputs, changes of state and the inputs' offsets go into one commit; the offsets
// that count are those in the changelog, as a group's can expire or be moved without the state.
//
// A commit begins as soon as there is something to commit and none is under way. So a lone record waits for nothing,
// and under load all that is done during one commit shares the next.
import type { Client, Producer, RawRecord as RawOutput } from '@actorlog/client'
import { codeOf, messageOf, type Thread } from '@actorlog/runtime/actors'
import { takeOver } from '../../cluster/recovery.ts'
import { clientOf, warn } from '../../cluster/thread-client.ts'
import type { TopicIdentity } from '../../cluster/topics.ts'
import { RECORD_OVERHEAD_BYTES, TransactionSize } from '../../cluster/transaction-size.ts'
import { discard } from '../../cluster/transactions.ts'
import { CommitWriter } from '../commit/commit-writer.ts'
import { checkOtherPartitions, checkPartitions, trim } from '../input/program-topics.ts'
import { TaskInput } from '../input/task-input.ts'
import type { Logic, Program, Task } from '../program/program.ts'
import { HEARTBEAT_MS_MAX } from '../program/program-options.ts'
import { openDisk } from '../store/disk.ts'
import type { Change, Disk, PartitionStore } from '../store/partition-store.ts'
import { type Progress, progressByInput } from '../store/read-changelog.ts'
import { type Restored, restore } from '../store/restore.ts'
import type { TaskStop } from './task-stop.ts'

/** The event loop runs after this much work. The count is for virtual time, in which work takes none. */
const SLICE_MS = 10
const SLICE_STEPS = 2000
const STEPS_PER_CLOCK_READ = 8
/** Steps run beside a commit only this long: each of its requests waits for one, and it must end before its timeout. */
const OVERLAP_MS = 500
/** No step is made while so many wait for the next transaction, or as much as its size allows. */
const PENDING_RECORDS_MAX = 20_000
/** How long after a commit the state is saved to the disk, and processed records are deleted. */
const UPKEEP_MS = 5000
/** The pause between the commits that only keep the transactional id from expiring. */
const RENEWAL_PAUSE_MS = 500
/** How long a stop waits for a commit of nothing but the group's offsets, which the next owner can make too. */
const LAST_OFFSETS_MS = 1000
const OUT_OF_TIME = "Raise 'stopTimeout', or the timeout of close()."

type Done = Parameters<Task['afterCommit']>[0]

/** What is found when a partition is taken over. */
interface Opened extends Restored {
  readonly client: Client
  readonly producer: Producer
  readonly changelog: TopicIdentity
  readonly disk: Disk | undefined
  readonly partitions: number | undefined
}

/** Which partition to run, and until when. */
export interface TaskOrder {
  readonly thread: Thread
  readonly program: Program
  readonly partition: number
  /** The task before has failed because its transactional id had expired. */
  readonly renewsId: boolean
  readonly stop: TaskStop
  /** Aborted to end at once. */
  readonly killed: AbortSignal
}

/** Takes the partition over, and resolves when it was stopped. */
export async function runTask(order: TaskOrder): Promise<void> {
  const { thread, program, partition, renewsId, stop, killed } = order
  const ended = new AbortController()
  const { signal } = ended
  const end = (): void => ended.abort()
  killed.addEventListener('abort', end)
  stop.onChange = end
  let producer: Producer | undefined
  let disk: Disk | undefined
  try {
    const client = await clientOf(thread)
    const partitions = await program.prepare(client, program.topics)
    const taken = await takeOver(client, {
      transactionalId: `${program.name}/${partition}`,
      transactionTimeoutMs: program.transactionTimeoutMs,
      partitions: { changelog: { topic: program.changelog, partition } },
      signal,
      renewsId,
    })
    producer = taken.producer
    const changelog = await taken.partition('changelog')
    disk = await openDisk(client, thread, `${program.changelog}-${partition}`, signal)
    const restored = await restore(changelog, disk, program.owner)
    await checkPartitions(client, program, partitions, restored.progress)
    const opened = { ...restored, client, producer, changelog: changelog.topic, disk, partitions }
    const task = new PartitionTask(order, opened, signal)
    const logic = await task.start()
    taken.recovered()
    stop.onChange = () => task.wake()
    await task.run(logic)
  } finally {
    end()
    discard(producer)
    disk?.close()
  }
}

class PartitionTask implements Task {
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
  readonly #stop: TaskStop
  readonly #renewsId: boolean
  readonly #writer: CommitWriter
  readonly #disk: Disk | undefined
  readonly #size: TransactionSize
  /** By topic. */
  #outputs = new Map<string, RawOutput[]>()
  #outputCount = 0
  #outputBytes = 0
  #waiting: Done[] = []
  /** After a step. Also in a new partition of a fixed number, which stores that number at once. */
  #needsProgress: boolean
  #committing: Promise<void> | undefined
  /** The offsets of the inputs in the last commit, in the group, and at the last trim. */
  #sentOffsets: (bigint | undefined)[] = []
  #groupOffsets: (bigint | undefined)[] = []
  readonly #trimmedOffsets: (bigint | undefined)[] = []
  /** Until then commits may leave the group's offsets out. */
  #offsetsDueAt = Number.NEGATIVE_INFINITY
  /** Whether the changelog has offsets that the group lacks, or replies that a next owner would repeat. */
  #owesOffsets = false
  #failure: { readonly error: unknown } | undefined
  #isWoken = false
  #resume: (() => void) | undefined
  #alarm: { readonly at: number; readonly cancel: () => void } | undefined
  #upkeepAt = Number.POSITIVE_INFINITY
  #renewAt = 0
  #metadata = ''
  /** Whether an async step is running, and whether the last commit's work is not known to be committed. */
  #isInStep = false
  #isUncommitted = false

  constructor(
    { thread, program, partition, renewsId, stop }: TaskOrder,
    opened: Opened,
    signal: AbortSignal,
  ) {
    this.client = opened.client
    this.thread = thread
    this.program = program
    this.partition = partition
    this.partitions = opened.partitions
    this.signal = signal
    this.changelog = opened.changelog
    this.store = opened.store
    this.progress = opened.progress
    this.#stop = stop
    this.#renewsId = renewsId
    this.#writer = new CommitWriter(this, opened.producer, opened.offset)
    this.#disk = opened.disk
    this.#size = TransactionSize.of(
      thread,
      `${program.name}/${partition}`,
      program.transactionTimeoutMs,
    )
    this.#needsProgress = opened.partitions !== undefined && opened.progress === undefined
    signal.addEventListener('abort', () => {
      this.#alarm?.cancel()
      this.wake()
    })
  }

  async start(): Promise<Logic> {
    const { program, progress } = this
    this.#save()
    this.#writer.start()
    this.#owesOffsets = this.#writer.hasStoredReplies
    for (const [name, stored] of progressByInput(program, progress)) {
      const input = await TaskInput.open(this, name, stored)
      this.inputs.push(input)
      if (this.partitions === undefined && stored.offset === undefined)
        await checkOtherPartitions(this.client, program, this.changelog, input.topic)
      if (stored.aheadOfGroup !== undefined) this.#owesOffsets = true
    }
    this.#sentOffsets = this.inputs.map(({ offset }) => offset)
    return program.start(this)
  }

  async run(logic: Logic): Promise<void> {
    const { clock } = this.client.doors
    let beganAt = Number.NEGATIVE_INFINITY
    let sliceMs = 0
    // A step or a commit that outlasts the stop may never return.
    const killed = (): void => this.#warnOfRepeats(logic, OUT_OF_TIME)
    this.signal.addEventListener('abort', killed)
    try {
      while (!this.#stop.mayEnd(logic, this)) {
        const isLate = clock.now() + sliceMs > beganAt + OVERLAP_MS
        if (isLate) await (this.#isUncommitted ? this.#committing : this.#awaitUntilStop())
        this.#isWoken = false
        const sliceAt = clock.now()
        const hasMore = await this.#slice(logic)
        sliceMs = clock.now() - sliceAt
        const commitAt = beganAt + (this.program.backlogCommitMs ?? 0)
        const isEarly = hasMore && !this.#isFull && clock.now() < commitAt
        if (this.#committing === undefined && !isEarly) {
          beganAt = clock.now()
          this.#upkeep()
          if (this.#renewsId && logic.isWaiting === true) this.#renewId()
          await this.#beginCommit(logic)
        }
        if (this.#stop.mayEnd(logic, this)) break
        await this.#pause(hasMore)
      }
      if (!(await this.#awaitAtStop(logic))) return
      await this.#beginCommit(logic)
      if (!(await this.#awaitAtStop(logic))) return
      this.#check()
      this.#save()
      if (logic.isDrained === false) this.#warnOfRepeats(logic, OUT_OF_TIME)
    } catch (error) {
      if (!this.signal.aborted) this.#warnOfRepeats(logic, `It has failed: ${messageOf(error)}`)
      throw error
    } finally {
      this.signal.removeEventListener('abort', killed)
      // What a failed step follows is still committed, and reported.
      await this.#committing
    }
  }

  /** For a commit of nothing but the group's offsets, which must not hold up a stop. */
  async #awaitUntilStop(): Promise<void> {
    while (this.#committing !== undefined && !this.#stop.hasBegun) {
      this.#isWoken = false
      await this.#pause(false)
    }
  }

  /** False if the commit under way was given up, with no loss of work. */
  async #awaitAtStop(logic: Logic): Promise<boolean> {
    const committing = this.#committing
    const hasWork = this.#isUncommitted || this.#hasWork || logic.isDrained === false
    if (committing === undefined || hasWork) {
      await committing
      return true
    }
    const hasEnded = await new Promise<boolean>((resolve) => {
      const cancel = this.client.doors.timer(LAST_OFFSETS_MS, () => resolve(false))
      void committing.then(() => {
        cancel()
        resolve(true)
      })
    })
    this.#committing = undefined
    return hasEnded
  }

  /** Whether the next commit has more to write than the group's offsets. */
  get #hasWork(): boolean {
    return (
      this.#needsProgress ||
      this.#outputCount + this.#waiting.length + this.store.changedKeys > 0 ||
      this.inputs.some(({ offset }, index) => offset !== this.#sentOffsets[index])
    )
  }

  /** Nobody else reports what goes wrong in a stop. */
  #warnOfRepeats(logic: Logic, cause: string): void {
    const isRunning = logic.isDrained === false || this.#isInStep
    const hasWork = isRunning || this.#isUncommitted || this.#pendingBytes > 0
    if (!this.#stop.hasBegun || !hasWork) return
    const what = isRunning
      ? 'its running handlers had finished, so its next owner runs them again'
      : 'its last commit was confirmed, so its next owner may run some handlers again'
    warn(
      `Partition ${this.partition} of ${this.program.owner} has stopped before ${what}. ${cause}`,
    )
  }

  send(topic: string, record: RawOutput): void {
    const records = this.#outputs.get(topic)
    if (records === undefined) this.#outputs.set(topic, [record])
    else records.push(record)
    this.#outputCount++
    this.#outputBytes += (record.key?.length ?? 0) + (record.value?.length ?? 0)
  }

  withdraw(withdrawn: ReadonlySet<RawOutput>): void {
    for (const [topic, records] of this.#outputs) {
      const kept = records.filter((record) => !withdrawn.has(record))
      if (kept.length === 0) this.#outputs.delete(topic)
      else this.#outputs.set(topic, kept)
    }
    this.#outputCount -= withdrawn.size
    for (const { key, value } of withdrawn)
      this.#outputBytes -= (key?.length ?? 0) + (value?.length ?? 0)
  }

  afterCommit(done: Done): void {
    this.#waiting.push(done)
    this.wake()
  }

  wake(afterMs = 0): void {
    if (afterMs <= 0) {
      this.#isWoken = true
      return this.#resume?.()
    }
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
    this.#failure ??= { error }
    this.wake()
  }

  #check(): void {
    this.signal.throwIfAborted()
    if (this.#failure !== undefined) throw this.#failure.error
  }

  get #isFull(): boolean {
    return (
      this.#outputCount + this.store.changedKeys >= PENDING_RECORDS_MAX ||
      this.#pendingBytes >= this.#size.limitBytes
    )
  }

  get roomBytes(): number {
    return this.#size.limitBytes - this.#pendingBytes
  }

  get #pendingBytes(): number {
    const { changedKeys, changedBytes } = this.store
    const overheadBytes = (this.#outputCount + changedKeys) * RECORD_OVERHEAD_BYTES
    return this.#outputBytes + changedBytes + overheadBytes
  }

  /** Resolves with whether the logic may have more to do at once. */
  async #slice(logic: Logic): Promise<boolean> {
    const { clock } = this.client.doors
    const endsAt = clock.now() + SLICE_MS
    if (this.#committing === undefined) this.#size.age(clock.now())
    for (let steps = 1; steps <= SLICE_STEPS && !this.#stop.isUnnoticed; steps++) {
      this.#check()
      if (this.#isFull) return this.#committing === undefined
      const stepped = logic.step()
      const isAsync = typeof stepped !== 'boolean'
      this.#isInStep = isAsync
      const hasWorked = isAsync ? await stepped : stepped
      this.#isInStep = false
      if (!hasWorked) return false
      this.#needsProgress = true
      const readsClock =
        isAsync || steps < STEPS_PER_CLOCK_READ || steps % STEPS_PER_CLOCK_READ === 0
      if (readsClock && clock.now() >= endsAt) break
    }
    return true
  }

  async #pause(hasMore: boolean): Promise<void> {
    if (hasMore) return new Promise((resolve) => this.client.doors.timer(0, resolve))
    if (this.#isWoken) return
    await new Promise<void>((resolve) => {
      this.#resume = resolve
    })
    this.#resume = undefined
  }

  async #beginCommit(logic: Logic): Promise<void> {
    const { store, inputs } = this
    this.#check()
    const deferMs = this.#offsetsDueAt - this.client.doors.clock.now()
    // Callers tell by the group's offsets whether a backlog shrinks.
    const defers = deferMs > 0 && !this.#stop.hasBegun && inputs.every((it) => !it.peek())
    const hasWork = this.#hasWork
    const isDue = hasWork || (this.#owesOffsets && !defers)
    if (!isDue) return this.#owesOffsets ? this.wake(deferMs) : undefined
    const flushed = logic.flush()
    // Without a pause, in which an async handler could end and add half of its effects.
    const fields = flushed instanceof Promise ? await flushed : flushed
    this.#check()
    this.#disk?.checkOwner()
    const sizeBytes = this.#pendingBytes
    this.#metadata = logic.offsetMetadata ?? ''
    const changes = store.takeChanges()
    if (!defers) for (const input of inputs) input.aheadOfGroup = 0
    const [first, ...others] = inputs
    const progress: Progress = {
      ...first?.progress,
      ...fields,
      others:
        others.length === 0
          ? undefined
          : Object.fromEntries(others.map((input) => [input.topic.name, input.progress])),
      slots: store.totals.count,
      checksum: store.totals.checksum,
      partitions: this.partitions,
    }
    // If only the group's offsets are lost, no handler runs again.
    this.#isUncommitted = hasWork || sizeBytes > 0
    const committing = this.#commit(changes, progress, sizeBytes, defers)
    this.#committing = committing
      .catch((error: unknown) => this.fail(error))
      .then(() => {
        this.#committing = undefined
        this.wake()
      })
  }

  async #commit(
    changes: readonly Change[],
    progress: Progress,
    sizeBytes: number,
    defersOffsets: boolean,
  ): Promise<void> {
    const { partition, program, inputs } = this
    const { doors } = this.client
    const outputs = this.#outputs
    const waiting = this.#waiting
    const offsets = inputs.flatMap(({ topic, offset }) =>
      offset === undefined
        ? []
        : [{ topic: topic.name, partition, offset, metadata: this.#metadata }],
    )
    this.#outputs = new Map()
    this.#outputCount = 0
    this.#outputBytes = 0
    this.#waiting = []
    this.#needsProgress = false
    this.#sentOffsets = inputs.map(({ offset }) => offset)
    const beganAt = doors.clock.now()
    const commit = { changes, progress, outputs, sizeBytes }
    const written = await this.#writer.write({
      ...commit,
      offsets: defersOffsets ? undefined : offsets,
    })
    const now = doors.clock.now()
    this.#size.ended(sizeBytes, now - beganAt, written.outcome === 'committed', now)
    if (written.outcome === 'committed') {
      this.store.committed(changes)
      this.#isUncommitted = false
      if (!defersOffsets) this.#groupOffsets = this.#sentOffsets
      // Without an offset in the group, that in the changelog could not be found in a copy of the topics.
      if (!defersOffsets && offsets.length === inputs.length)
        this.#offsetsDueAt = now + (program.offsetIntervalMs ?? 0)
      this.#owesOffsets =
        this.#writer.hasStoredReplies ||
        this.#sentOffsets.some((offset, index) => offset !== this.#groupOffsets[index])
      this.#renewAt = doors.clock.now() + RENEWAL_PAUSE_MS
      this.#upkeepAt = Math.min(this.#upkeepAt, doors.clock.now() + UPKEEP_MS)
    }
    if (written.outcome !== 'not-written') for (const done of waiting) done(written.outcome)
    if (written.outcome === 'committed') return
    // If the partition has moved, a restart would fence its new owner. The next heartbeat finds that out.
    if (codeOf(written.error) === 'PRODUCER_FENCED' && !this.#stop.hasBegun)
      await new Promise<void>((resolve) => doors.timer(HEARTBEAT_MS_MAX, resolve))
    throw written.error
  }

  /** Only between transactions. */
  #upkeep(): void {
    this.#check()
    if (this.store.mustSave) this.#save()
    const leftMs = this.#upkeepAt - this.client.doors.clock.now()
    if (leftMs === Number.POSITIVE_INFINITY) return
    if (leftMs > 0) return this.wake(leftMs)
    this.#upkeepAt = Number.POSITIVE_INFINITY
    this.#save()
    this.#trim()
  }

  /** Otherwise a handler that waits for longer than an unused id is kept would be run again for ever. */
  #renewId(): void {
    const leftMs = this.#renewAt - this.client.doors.clock.now()
    if (leftMs > 0) this.wake(leftMs)
    else this.#needsProgress = true
  }

  #save(): void {
    if (this.store.hasUnsaved) this.store.save(this.changelog.id, this.#writer.progressOffset)
  }

  #trim(): void {
    const { client, partition, signal } = this
    for (const [index, { topic }] of this.inputs.entries()) {
      const before = this.#groupOffsets[index]
      if (!this.program.trimmed?.includes(topic.name) || before === this.#trimmedOffsets[index])
        continue
      this.#trimmedOffsets[index] = before
      void trim(client, topic, partition, before ?? 0n, signal)
    }
  }
}
