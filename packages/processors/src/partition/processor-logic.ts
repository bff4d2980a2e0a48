// What a processor does on one partition. With `keyBy` a task has two jobs, which share its transactions:
//
//   inputs ──▶ earliest record ──▶ keyBy ──▶ <name>-repartition ──▶ watermark ──▶ closed, timers, process
//                     └───────────────── without keyBy ────────────────▲

import { ActorError, messageOf } from '@actorlog/runtime/actors'
import { partitionsOf } from '@actorlog/stateful-engine/cluster'
import { wakeAt } from '@actorlog/stateful-engine/handlers'
import type { BlockedKey, Input, Logic, Task } from '@actorlog/stateful-engine/program'
import type { SourceTimes } from '../declared/declared-input.ts'
import { OffsetUpkeep } from '../declared/offset-upkeep.ts'
import { Attempts } from '../functions/attempts.ts'
import { intercepted } from '../functions/intercepted.ts'
import { KeyedSteps } from '../functions/keyed-steps.ts'
import { StepEffects } from '../functions/step-effects.ts'
import { carriesTime } from '../records/carried-time.ts'
import { encodeFrontier } from '../records/origin.ts'
import { sourceName, topicOfSource, Watermark } from '../records/watermark.ts'
import { timeOf } from '../records/windows.ts'
import type { ProcessorSettings } from '../settings.ts'
import { KeyTimers } from '../store/key-timers.ts'
import { KeyedState, shapeOf } from '../store/keyed-state.ts'
import { readOrders } from '../store/unblock-orders.ts'
import { TableReader } from '../tables/table-reader.ts'
import { EventTimes } from '../time/event-times.ts'
import { IdleCheck } from '../time/idle-check.ts'
import { checkLayout, type Layout, layoutOf, type Progress, type Span } from '../time/progress.ts'
import { ReadAhead } from '../time/read-ahead.ts'
import { RecordClock } from '../time/record-clock.ts'
import { Source } from '../time/source.ts'
import { SourceReports } from '../time/source-reports.ts'
import { TableFillers } from '../time/table-fillers.ts'
import { withSoundTime } from '../time/wrong-stream-time.ts'
import { KeyQueues, type Stepped } from './key-queues.ts'
import { OrderWatch } from './order-watch.ts'
import { RecordLoop } from './record-loop.ts'

const NEVER = Number.NEGATIVE_INFINITY
const LATER = Number.POSITIVE_INFINITY
/** While records wait, the clock, idle sources and the processors before this one are looked at once in such a run. */
const RUN_STEPS = 32
/** At most so much of a changelog's record is not its key, value and headers. */
const OVERHEAD_BYTES = 48

/** One task of a processor. */
export class ProcessorLogic implements Logic {
  offsetMetadata: string | undefined
  readonly #settings: ProcessorSettings
  readonly #task: Task
  readonly #layout: Layout
  readonly #eventTimes: EventTimes
  readonly #sources: readonly Source[]
  /** The repartition topic; undefined without `keyBy`. */
  readonly #keyed: Input | undefined
  readonly #tables: readonly TableReader[]
  readonly #watermark: Watermark
  readonly #readAhead: ReadAhead
  readonly #idleCheck: IdleCheck
  readonly #effects: StepEffects
  readonly #state: KeyedState
  /** Both undefined without `on` and `expireAfter`. */
  readonly #timers: KeyTimers | undefined
  readonly #clock: RecordClock | undefined
  readonly #attempts: Attempts
  readonly #queues: KeyQueues
  readonly #loop: RecordLoop
  readonly #reports: SourceReports
  readonly #closedAhead: readonly Span[]
  readonly #offsetUpkeep: OffsetUpkeep
  /** The steps that are left of the run. */
  #runSteps = 0
  #isDraining = false

  static async start(settings: ProcessorSettings, task: Task): Promise<ProcessorLogic> {
    const carries = await carriesTime(task.client, settings.name, task.progress)
    const stored: Progress = task.progress ?? {}
    const eventTimes = new EventTimes(settings, task.client, carries, stored)
    const progress = await withSoundTime(settings, task, eventTimes, stored)
    const logic = new ProcessorLogic(settings, task, eventTimes, progress)
    if (progress !== stored || stored.unnamed !== logic.#unnamed) task.requestCommit()
    const { destinations } = logic.#effects
    await Promise.all([
      settings.isStateful && destinations.prepareTopic(settings.changelog),
      settings.repartition && destinations.prepareTopic(settings.repartition),
      logic.#obeyEarlierOrders(),
    ])
    return logic
  }

  private constructor(
    settings: ProcessorSettings,
    task: Task,
    eventTimes: EventTimes,
    progress: Progress,
  ) {
    const { inputs, repartition, windowing } = settings
    const { partition, store } = task
    this.#settings = settings
    this.#task = task
    this.#keyed = task.inputs.find(({ topic }) => topic.name === repartition)
    this.#layout = layoutOf(windowing, this.#keyed?.topic.partitions)
    if (task.progress !== undefined) checkLayout(progress, this.#layout)
    this.#eventTimes = eventTimes
    const sources = inputs.flatMap((topic, index) => {
      const input = task.inputs[index]
      if (input === undefined || partition >= input.topic.partitions) return []
      return new Source(settings, { task, input, topic }, eventTimes, progress)
    })
    this.#sources = sources
    const watermark = this.#restoreWatermark(progress)
    this.#watermark = watermark
    const state = new KeyedState(store, windowing, shapeOf(settings), (it) => this.#checkSize(it))
    this.#state = state
    const latestTime = Math.max(watermark.time, state.windows?.lastTime ?? NEVER)
    const tableHost = { task, settings, latestTime, takesCarriedTime: eventTimes.marksOutputs }
    const tables = settings.tables.map((it) => new TableReader(it, tableHost))
    this.#tables = tables
    const fillers = tables.map((table) => new TableFillers(settings, task, table))
    const readAhead = new ReadAhead(task, fillers)
    this.#readAhead = readAhead
    const effects = new StepEffects(settings, task, eventTimes, progress)
    this.#effects = effects
    this.#idleCheck = new IdleCheck(settings, { task, sources, watermark, readAhead })
    if (settings.handlers.size > 0 || settings.expireMs !== undefined || progress.clock) {
      this.#timers = new KeyTimers(settings, state, store, progress.isExpiring === true)
      this.#clock = new RecordClock(settings, { task, sources, watermark }, progress.clock)
    }
    const contextHost = { task, tables, eventTimes, effects, timers: this.#timers }
    const keyed = new KeyedSteps(intercepted(settings, task), state, contextHost)
    const attempts = new Attempts(keyed, {
      partitions: this.#layout.keyPartitions ?? 1,
      streamTime: (name) => this.#reports.streamTime(name),
    })
    this.#attempts = attempts
    const coversTime = (time: number): boolean => readAhead.coversTime(time)
    const watchOrders = (): void => OrderWatch.of(task).add(this.#queues, task.signal)
    const host = { keyed, attempts, clock: this.#clock, coversTime, watchOrders }
    this.#queues = new KeyQueues(host, progress.closedUpTo ?? NEVER)
    this.#pruneTables(Math.min(watermark.time, progress.heldTime ?? LATER))
    const closedAhead = progress.closedAhead ?? []
    this.#closedAhead = closedAhead
    const parts = {
      task,
      sources,
      watermark,
      readAhead,
      effects,
      queues: this.#queues,
      closedAhead,
    }
    this.#loop = new RecordLoop(settings, { ...parts, keyed: this.#keyed, clock: this.#clock })
    this.#reports = new SourceReports(task, sources, () => this.#queues.blockedTimes.beforeKeyBy)
    this.#offsetUpkeep = new OffsetUpkeep(settings, task)
    // So that the group has an offset for the repartition topic, and its lag counts the records there.
    if (this.#keyed !== undefined && task.progress === undefined) this.#task.requestCommit()
  }

  step(): Stepped {
    if (this.#effects.isPending) return this.#attempts.complete().then(() => true)
    if (this.#isDraining) return false
    const queues = this.#queues
    if (queues.isLarge) {
      queues.settle()
      return true
    }
    const isInRun = this.#runSteps > 0
    if (!isInRun && this.#beginRun()) return true
    const isCovered = this.#readAhead.coversTime(this.#watermark.time)
    const stepped = isCovered && this.#stepQueues()
    // Whatever waits ends the run.
    this.#runSteps = stepped === true ? this.#runSteps - 1 : 0
    if (stepped !== false) return stepped
    if (isInRun) return this.step()
    if (!isCovered) return false
    if (this.#keyed !== undefined && this.#reports.unreported.length > 0) this.#task.requestCommit()
    this.#idleCheck.schedule()
    const now = this.#task.client.doors.clock.timestamp()
    for (const at of [queues.pauses.nextAt, this.#timers?.due.nextAt ?? LATER])
      wakeAt(this.#task, at, now)
    return false
  }

  get isDrained(): boolean {
    return !this.#attempts.isRunning && !this.#effects.isPending
  }

  get blockedKeys(): KeyQueues['blockedKeys'] {
    return this.#queues.blockedKeys
  }

  listBlocked(limit: number): BlockedKey[] {
    return this.#queues.listBlocked(limit)
  }

  get isFull(): boolean {
    return this.#queues.isFull
  }

  drain(): void {
    this.#isDraining = true
  }

  flush(): Progress {
    const queues = this.#queues
    queues.settle()
    if (this.#keyed !== undefined) this.#reports.send(this.#keyed.topic)
    const watermark = this.#watermark
    const blockedTime = queues.blockedTimes.all
    const ownTime = Math.min(...this.#sources.map(({ time }) => time))
    const time = Math.min(this.#hasKeys ? watermark.time : ownTime, blockedTime)
    this.#pruneTables(time)
    this.#publish(time, blockedTime)
    if (this.#needsTime) this.#eventTimes.reportIgnored()
    if (this.#needsTime || this.#clock !== undefined) this.#eventTimes.reportEntities()
    return {
      ...this.#layout,
      streamTime: watermark.time,
      closedUpTo: queues.closedUpTo,
      closedAhead:
        this.#settings.windowing && this.#closedAhead.filter(([, to]) => to > queues.closedUpTo),
      unnamed: this.#unnamed,
      stateVersion: this.#settings.versioning.version,
      times: this.#sources.map(({ stored }) => stored),
      sources:
        this.#keyed === undefined
          ? []
          : [...watermark.sources].map(([name, { time, position, isWaiting }]) =>
              isWaiting ? [name, time, `${position}`, true] : [name, time, `${position}`],
            ),
      heldTime: blockedTime,
      hasSent: this.#effects.hasSent,
      ...this.#eventTimes.stored,
      unmatchedTo: this.#unmatchedTo,
      isExpiring: this.#timers?.isExpiring,
      clock: this.#clock?.stored,
      nextTimerAt: this.#timers?.due.nextAt ?? null,
      nextRetryAt: queues.pauses.nextAt,
      ...queues.figures,
    }
  }

  /** Before the first step, so that nothing is attempted that was skipped while no process ran the partition. */
  async #obeyEarlierOrders(): Promise<void> {
    const queues = this.#queues
    if (!queues.hasFailing) return
    const { client, program, signal } = this.#task
    OrderWatch.of(this.#task).add(queues, signal)
    await readOrders(client, program.name, (order) => queues.obey(order), { signal })
  }

  /** Returns whether that was a step of its own. */
  #beginRun(): boolean {
    const now = this.#effects.readClock()
    this.#offsetUpkeep.step(now)
    if (this.#idleCheck.step()) return true
    if (this.#timers?.adopt(now)) {
      // Otherwise the failure of a key would take its expiry back.
      this.#queues.settle()
      return true
    }
    this.#runSteps = RUN_STEPS
    return this.#followUpstream()
  }

  #stepQueues(): Stepped {
    const queues = this.#queues
    let stepped = queues.closeNext(this.#watermark.time) || queues.fireNext()
    // A key that fails slowly must not take every turn.
    const isRetryFirst = !queues.hasJustFailed
    if (isRetryFirst) stepped ||= queues.retryNext()
    if (!queues.isFull) stepped ||= this.#stepRecords()
    if (!isRetryFirst) stepped ||= queues.retryNext()
    return stepped || this.#followUpstream()
  }

  #stepRecords(): Stepped {
    // Blocked keys get every other turn. Without any, the loop is the rest of the run.
    if (this.#queues.hasBlocked) return this.#loop.run(1)
    this.#runSteps = 1
    return this.#loop.run(RUN_STEPS)
  }

  /** Whether event time matters to the processor, or to the readers of its outputs. */
  get #needsTime(): boolean {
    const { usesTime, writers } = this.#settings
    return usesTime || this.#effects.hasSent || writers.size > 0
  }

  /** A partition that was added to an input has no keys, and so no watermark. */
  get #hasKeys(): boolean {
    return this.#task.partition < (this.#layout.keyPartitions ?? LATER)
  }

  /** The highest event time of any source. */
  get #reachedTime(): number {
    let reached = NEVER
    for (const { time } of this.#watermark.sources.values()) reached = Math.max(reached, time)
    for (const { reachedTime } of this.#sources) reached = Math.max(reached, reachedTime)
    return reached
  }

  readonly #timesOf = ({ topic }: Source): SourceTimes => {
    let proven = NEVER
    for (const [name, { time }] of this.#watermark.sources)
      if (time > proven && topicOfSource(name) === topic.name) proven = time
    const slowest = this.#watermark.time
    return { reached: this.#reachedTime, slowest, proven, isUninformed: !this.#hasKeys }
  }

  get #unmatchedTo(): string[] | undefined {
    const topics = this.#effects.unmatchedTo
    return topics && [...topics]
  }

  get #unnamed(): Progress['unnamed'] {
    return this.#sources.find(({ unnamed }) => unnamed)?.unnamed
  }

  /** No further record is before `time`. With `history`, a window that closes looks up its own, earlier time. */
  #pruneTables(time: number): void {
    for (const table of this.#tables) {
      const open = table.settings.historyMs === undefined ? LATER : this.#state.windows?.firstTime
      table.prune(Math.min(time, open ?? LATER), this.#queues.firstLookupTime)
    }
  }

  /** Whether the window with this time waits only for slower sources, which catch up or turn out to be idle. */
  #isClosing(open: number): boolean {
    const { windowing } = this.#settings
    if (windowing === undefined) return false
    const reported = [...this.#watermark.sources.values()].map(({ time }) => time)
    const times = [...reported, ...this.#sources.map(({ streamTime }) => streamTime.time)]
    const fastest = times.reduce((most, time) => Math.max(most, time), NEVER)
    const limit = Math.min(...this.#sources.map(({ declared }) => declared?.limit ?? LATER))
    return open <= timeOf(windowing, Math.min(fastest, limit) - windowing.graceMs)
  }

  /** For the processors that read our outputs. */
  #publish(time: number, blocked: number): void {
    const open = this.#state.windows?.firstTime ?? LATER
    const { windowing, handlers, declaration } = this.#settings
    const opening = windowing ? timeOf(windowing, time - windowing.graceMs + 1) : time
    const closed = Math.min(open, opening)
    const failing = this.#queues.failingTime
    const timerAt = handlers.size === 0 ? LATER : this.#queues.firstTimerAt
    const timer = this.#eventTimes.ofTimer(timerAt, time)
    this.#effects.flush(time, closed, Math.min(failing, timer) < time)
    const isKeyedWaiting = this.#keyed !== undefined && this.#watermark.isWaiting
    const declared = this.#sources.flatMap((it) => it.declared?.stages.names ?? [])
    this.offsetMetadata = encodeFrontier({
      time,
      open,
      closed,
      isWaiting: blocked < LATER || isKeyedWaiting || this.#sources.some((it) => it.isWaiting),
      inputs: this.#task.inputs.map(({ topic }) => topic.name),
      upstream: [...new Set(declared)],
      fillers: declaration.fillers,
      carriesTime: this.#eventTimes.carries,
      blocked,
      closing: this.#isClosing(open) ? open : LATER,
      unmatchedTo: this.#unmatchedTo,
      chain: {
        declaration,
        unnamed: this.#unnamed,
        failing,
        timer,
        timerAt,
        reached: this.#reachedTime,
        isShifted: this.#sources.some((it) => it.declared?.times.isShifted),
        isStateless: !this.#settings.isStateful && declaration.entities.length === 0,
      },
    })
  }

  #restoreWatermark({ streamTime, sources = [] }: Progress): Watermark {
    const keyed = this.#keyed
    const known =
      keyed === undefined
        ? this.#sources.map(({ name, time }) => [name, { time, position: 0n }] as const)
        : sources.map(
            ([name, time, at, isWaiting]) =>
              [name, { time: time ?? NEVER, position: BigInt(at), isWaiting }] as const,
          )
    const watermark = new Watermark(streamTime ?? NEVER, known)
    for (const { topic } of keyed === undefined ? [] : this.#task.inputs)
      for (const { partition } of topic === keyed?.topic ? [] : partitionsOf(topic))
        watermark.expect(sourceName(topic.name, partition))
    return watermark
  }

  #checkSize(sizeBytes: number): void {
    const sized = { record: { key: '' }, sizeBytes: sizeBytes + OVERHEAD_BYTES }
    try {
      this.#effects.destinations.check({ topic: this.#settings.changelog, ...sized })
    } catch (cause) {
      const text = `Its state has ${sizeBytes} bytes. ${messageOf(cause)}`
      throw new ActorError('ACTOR_NOT_ENCODABLE', text, { cause })
    }
  }

  /** Returns whether a time has moved. */
  #followUpstream(): boolean {
    if (!this.#needsTime) return false
    for (const source of this.#sources) {
      if (!source.follow(this.#timesOf)) continue
      if (this.#keyed === undefined) this.#watermark.advance(source.name, source.time)
      return true
    }
    return false
  }
}
