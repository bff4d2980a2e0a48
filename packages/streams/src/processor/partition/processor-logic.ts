// What a processor does on one partition. With `keyBy` a task has two jobs, which share its transactions:
//
//   inputs ──▶ earliest record ──▶ keyBy ──▶ <name>-repartition ──▶ watermark ──▶ closed, timers, process
//                     └───────────────── without keyBy ────────────────▲

import type { FetchedRecord } from '@actorlog/client'
import { ActorError, messageOf } from '@actorlog/runtime/actors'
import { partitionsOf } from '../../cluster/topics.ts'
import type { Input, Logic, Task } from '../../engine/program/program.ts'
import { wakeAt } from '../../handlers/timers.ts'
import { Attempts } from '../functions/attempts.ts'
import { KeyedSteps } from '../functions/keyed-steps.ts'
import { StepEffects } from '../functions/step-effects.ts'
import { prepareDecode } from '../records/decoding.ts'
import { encodeFrontier, OriginReader } from '../records/origin.ts'
import { RepartitionReader } from '../records/repartition-record.ts'
import { inputQueue, ownQueue, type RecordStep } from '../records/steps.ts'
import type { ProcessorSettings } from '../settings.ts'
import { KeyTimers } from '../store/key-timers.ts'
import { KeyedState, shapeOf } from '../store/keyed-state.ts'
import { TableReader } from '../tables/table-reader.ts'
import { IdleCheck } from '../time/idle-check.ts'
import { chooseInput, type InputHead } from '../time/input-choice.ts'
import { checkLayout, type Layout, layoutOf, type Progress } from '../time/progress.ts'
import { ReadAhead } from '../time/read-ahead.ts'
import { RecordClock } from '../time/record-clock.ts'
import { type Head, Source } from '../time/source.ts'
import { SourceReports } from '../time/source-reports.ts'
import { JUMP_MS } from '../time/stream-time.ts'
import { sourceName, Watermark } from '../time/watermark.ts'
import { KeyQueues, type Stepped } from './key-queues.ts'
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
  /** Undefined if something can be due between any two records. */
  readonly #loop: RecordLoop | undefined
  readonly #reports: SourceReports
  readonly #origins = new OriginReader()
  readonly #repartitioned = new RepartitionReader()
  /** The steps that are left of the run. */
  #runSteps = 0
  #isKeyedTurn = false
  #isDraining = false

  static async start(settings: ProcessorSettings, task: Task): Promise<ProcessorLogic> {
    const logic = new ProcessorLogic(settings, task)
    const { destinations } = logic.#effects
    await Promise.all([
      settings.isStateful && destinations.prepareTopic(settings.changelog),
      settings.repartition && destinations.prepareTopic(settings.repartition),
    ])
    return logic
  }

  private constructor(settings: ProcessorSettings, task: Task) {
    const { inputs, repartition, windowing, owner } = settings
    const { client, partition, signal, store } = task
    const progress: Progress = task.progress ?? {}
    this.#settings = settings
    this.#task = task
    this.#keyed = task.inputs.find(({ topic }) => topic.name === repartition)
    this.#layout = layoutOf(windowing, this.#keyed?.topic.partitions)
    if (task.progress !== undefined) checkLayout(progress, this.#layout)
    const sources = inputs.flatMap((topic, index) => {
      const input = task.inputs[index]
      if (input === undefined || partition >= input.topic.partitions) return []
      return new Source(settings, { task, input, topic }, progress)
    })
    this.#sources = sources
    const watermark = this.#restoreWatermark(progress)
    this.#watermark = watermark
    const floor = Math.min(watermark.time, progress.heldTime ?? LATER)
    const tables = settings.tables.map(
      (it) => new TableReader(it, { client, signal, owner }, floor),
    )
    this.#tables = tables
    const readAhead = new ReadAhead(task, tables)
    this.#readAhead = readAhead
    this.#idleCheck = new IdleCheck(settings, { task, sources, watermark, readAhead })
    const effects = new StepEffects(settings, task, progress.hasSent === true)
    this.#effects = effects
    const state = new KeyedState(store, windowing, shapeOf(settings), (it) => this.#checkSize(it))
    this.#state = state
    if (settings.handlers.size > 0 || settings.expireMs !== undefined || progress.clock) {
      this.#timers = new KeyTimers(settings, state, store, progress.isExpiring === true)
      this.#clock = new RecordClock(settings, { task, sources, watermark }, progress.clock)
    }
    const keyed = new KeyedSteps(settings, state, { task, tables, effects, timers: this.#timers })
    const attempts = new Attempts(keyed, {
      partitions: this.#layout.keyPartitions ?? 1,
      streamTime: (name) => this.#reports.streamTime(name),
    })
    this.#attempts = attempts
    const coversTime = (time: number): boolean => readAhead.coversTime(time)
    const host = { keyed, attempts, clock: this.#clock, coversTime }
    this.#queues = new KeyQueues(host, progress.closedUpTo ?? NEVER)
    const [source] = sources
    if (source !== undefined && task.inputs.length === 1 && this.#timers === undefined) {
      const parts = { task, source, watermark, readAhead, effects, attempts, queues: this.#queues }
      this.#loop = new RecordLoop(settings, parts)
    }
    this.#reports = new SourceReports(task, sources, () => this.#queues.blockedTimes.beforeKeyBy)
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
    const looped = isCovered && (this.#loop?.run(RUN_STEPS) ?? false)
    const stepped = looped || (isCovered && this.#stepQueues())
    // Whatever waits ends the run, and the loop is a run by itself.
    this.#runSteps = stepped === true && looped === false ? this.#runSteps - 1 : 0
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

  drain(): void {
    this.#isDraining = true
  }

  flush(): Progress {
    const queues = this.#queues
    queues.settle()
    if (this.#keyed !== undefined) this.#reports.send(this.#keyed.topic)
    const watermark = this.#watermark
    const blockedTime = queues.blockedTimes.all
    // A partition that was added to an input has no keys, and so no watermark.
    const hasKeys = this.#task.partition < (this.#layout.keyPartitions ?? LATER)
    const ownTime = Math.min(...this.#sources.map(({ time }) => time))
    const time = Math.min(hasKeys ? watermark.time : ownTime, blockedTime)
    for (const table of this.#tables) table.prune(time)
    this.#publish(time, blockedTime < LATER)
    return {
      ...this.#layout,
      streamTime: watermark.time,
      closedUpTo: queues.closedUpTo,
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
      isExpiring: this.#timers?.isExpiring,
      clock: this.#clock?.stored,
      nextTimerAt: this.#timers?.due.nextAt ?? null,
      nextRetryAt: queues.pauses.nextAt,
    }
  }

  /** Returns whether that was a step of its own. */
  #beginRun(): boolean {
    const now = this.#effects.readClock()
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
    if (!queues.isFull) stepped ||= this.#stepInputs()
    if (!isRetryFirst) stepped ||= queues.retryNext()
    return stepped || this.#followUpstream()
  }

  /** For the processors that read our outputs. */
  #publish(time: number, isBlocked: boolean): void {
    const open = this.#state.windows?.firstTime ?? LATER
    this.#effects.flush(time, open)
    const isKeyedWaiting = this.#keyed !== undefined && this.#watermark.isWaiting
    const known = this.#sources.flatMap(({ upstream }) => upstream)
    this.offsetMetadata = encodeFrontier({
      time,
      open,
      isWaiting: isBlocked || isKeyedWaiting || this.#sources.some((it) => it.isWaiting),
      inputs: this.#task.inputs.map(({ topic }) => topic.name),
      upstream: [...new Set([...known.flatMap((it) => it.before), ...known.map((it) => it.name)])],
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
    if (!this.#settings.usesTime && !this.#effects.hasSent) return false
    for (const source of this.#sources) {
      if (!source.follow()) continue
      if (this.#keyed === undefined) this.#watermark.advance(source.name, source.time)
      return true
    }
    return false
  }

  #stepInputs(): Stepped {
    const keyed = this.#keyed
    if (keyed === undefined) return this.#stepSources()
    this.#isKeyedTurn = !this.#isKeyedTurn
    if (this.#isKeyedTurn) return this.#stepKeyed(keyed) || this.#stepSources()
    return this.#stepSources() || this.#stepKeyed(keyed)
  }

  #stepSources(): Stepped {
    for (const source of this.#sources) {
      const raw = source.head === undefined ? source.input.peek() : undefined
      if (raw === undefined) continue
      const lookup = prepareDecode(source.topic, raw, this.#task.signal)
      if (lookup !== undefined)
        return lookup
          .then(
            () => source.decode(raw),
            () => source.leaveEncoded(raw),
          )
          .then(() => true)
      source.decode(raw)
    }
    // A time before the last reading of the clock is as believable by that as by a new one.
    let { now } = this.#effects
    for (const { head, streamTime } of this.#sources)
      if ((head?.time ?? NEVER) > now || streamTime.jump !== undefined)
        now = this.#effects.readClock()
    const source = this.#nextSource(now + this.#settings.clockSkewMs)
    return source?.head !== undefined && this.#handleHead(source, source.head, now)
  }

  #nextSource(latest: number): Source | undefined {
    const sources = this.#sources
    if (sources.length === 1) return sources[0]
    const heads = sources.map(({ head, input }): InputHead => {
      if (head !== undefined) return head.time
      return input.hasReached(this.#readAhead.endOf(input)) ? 'at-end' : 'behind'
    })
    return sources[chooseInput(heads, latest) ?? -1]
  }

  #handleHead(source: Source, head: Head, now: number): Stepped {
    const { raw, place, key, record, time } = head
    const { input, streamTime } = source
    const { clockSkewMs } = this.#settings
    const latest = now + clockSkewMs
    const isJump = streamTime.isJump(time)
    const lookupTime = Math.max(time, source.time)
    const readsAhead = isJump || this.#tables.length + this.#sources.length > 1
    if (readsAhead && !this.#readAhead.covers(input, raw.offsetNumber, lookupTime)) return false
    if (record !== undefined) {
      streamTime.see(time, latest)
      if (isJump && raw.offset + 1n >= this.#readAhead.endOf(input))
        streamTime.settle(time, now + Math.min(JUMP_MS, clockSkewMs))
      source.see(raw, time)
    }
    const kind = this.#keyed === undefined ? 'record' : 'keyBy'
    const at = kind === 'record' ? (this.#clock?.see(raw, source.originOf(raw)) ?? 0) : 0
    if (kind === 'record') {
      this.#watermark.advance(source.name, source.time)
      // The record stays the head until the windows and timers before it are done.
      const before = this.#queues.closeNext(this.#watermark.time) || this.#queues.fireNext()
      if (before !== false) return before
    }
    source.take(head, latest)
    const queue = kind === 'record' ? key : inputQueue(key)
    const { closedUpTo } = this.#queues
    return this.#queues.handle(
      {
        kind,
        queue,
        key,
        raw,
        time,
        lookupTime,
        closedUpTo,
        at,
        decoded: record,
      },
      place,
    )
  }

  #stepKeyed(keyed: Input): Stepped {
    const carrier = keyed.peek()
    if (carrier === undefined) return false
    const { place } = keyed
    let carried: ReturnType<RepartitionReader['decode']>
    try {
      carried = this.#repartitioned.decode(carrier)
    } catch {
      // As its topic is no input, the step takes it for invalid.
      keyed.take()
      return this.#queues.handle(this.#foreignStep(carrier), place)
    }
    if (!('raw' in carried)) {
      const name = sourceName(carried.topic, carried.partition)
      this.#watermark.moved(name, carried.offset, carried.isWaiting)
      this.#watermark.advance(name, carried.streamTime)
      keyed.take()
      return true
    }
    const { raw, key, time, streamTime } = carried
    const lookupTime = Math.max(time, streamTime)
    if (this.#tables.length > 0 && !this.#readAhead.covers(keyed, carrier.offsetNumber, lookupTime))
      return false
    const queues = this.#queues
    const at = this.#clock?.see(raw, this.#origins.read(raw.headers)) ?? 0
    this.#watermark.advance(sourceName(raw.topic, raw.partition), streamTime)
    const before = queues.closeNext(this.#watermark.time) || queues.fireNext()
    if (before !== false) return before
    keyed.take()
    const { closedUpTo } = queues
    const kind = 'record'
    return queues.handle(
      {
        kind,
        queue: key,
        key,
        raw,
        time,
        lookupTime,
        closedUpTo,
        at,
        decoded: undefined,
      },
      place,
    )
  }

  #foreignStep(raw: FetchedRecord): RecordStep {
    const times = { time: LATER, lookupTime: NEVER, closedUpTo: NEVER, at: 0 }
    return { kind: 'keyBy', queue: ownQueue(raw), key: null, raw, ...times, decoded: undefined }
  }
}
