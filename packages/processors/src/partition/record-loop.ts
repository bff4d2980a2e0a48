// Runs a task's fetched records in one loop: takes the next, moves time to it, lets the windows and timers before it go
// first, and calls its function. A record stays in the queues only if its key is blocked, or its function throws or
// returns a promise.
import type { FetchedRecord } from '@actorlog/client'
import type { Input, Task } from '@actorlog/stateful-engine/program'
import type { StepEffects } from '../functions/step-effects.ts'
import { prepareDecode } from '../records/decoding.ts'
import { OriginReader } from '../records/origin.ts'
import { RepartitionReader } from '../records/repartition-record.ts'
import { FetchedStep, ownQueue, type RecordStep } from '../records/steps.ts'
import { sourceName, type Watermark } from '../records/watermark.ts'
import type { ProcessorSettings } from '../settings.ts'
import { chooseInput, type InputHead } from '../time/input-choice.ts'
import type { Span } from '../time/progress.ts'
import type { ReadAhead } from '../time/read-ahead.ts'
import type { RecordClock } from '../time/record-clock.ts'
import type { Head, Source } from '../time/source.ts'
import { JUMP_MS } from '../time/stream-time.ts'
import type { KeyQueues, Stepped } from './key-queues.ts'

/** What the loop shares with the other steps of its task. */
export interface LoopParts {
  readonly task: Task
  readonly sources: readonly Source[]
  /** The repartition topic; undefined without `keyBy`. */
  readonly keyed: Input | undefined
  readonly watermark: Watermark
  /** Undefined without timers. */
  readonly clock: RecordClock | undefined
  readonly readAhead: ReadAhead
  readonly effects: StepEffects
  readonly queues: KeyQueues
  /** As in `Progress`. */
  readonly closedAhead: readonly Span[]
}

const NEVER = Number.NEGATIVE_INFINITY
const LATER = Number.POSITIVE_INFINITY

/** One for each task. */
export class RecordLoop {
  readonly #settings: ProcessorSettings
  readonly #parts: LoopParts
  /** Tables, and several inputs, must be read up to a record before it runs. */
  readonly #readsAhead: boolean
  readonly #origins: OriginReader
  readonly #repartitioned = new RepartitionReader()
  #isKeyedTurn = true
  /** The steps of this turn. One that waits ends a run, but not the turn. */
  #turnSteps = 0

  constructor(settings: ProcessorSettings, parts: LoopParts) {
    this.#settings = settings
    this.#parts = parts
    this.#origins = new OriginReader(settings.writers)
    this.#readsAhead = settings.tables.length + parts.sources.length > 1
  }

  /** Makes up to `count` steps. With `keyBy`, the records before it and those after it take turns. */
  run(count: number): Stepped {
    const { keyed } = this.#parts
    if (keyed === undefined) return this.#runOf(undefined, count)
    const stepped =
      this.#turnSteps < count && this.#runOf(this.#isKeyedTurn ? keyed : undefined, count)
    return stepped || this.#nextTurn(keyed, count) || this.#nextTurn(keyed, count)
  }

  #nextTurn(keyed: Input, count: number): Stepped {
    this.#isKeyedTurn = !this.#isKeyedTurn
    this.#turnSteps = 0
    return this.#runOf(this.#isKeyedTurn ? keyed : undefined, count)
  }

  #runOf(keyed: Input | undefined, count: number): Stepped {
    const { task, queues } = this.#parts
    const { isStateful } = this.#settings
    for (let steps = 0; ;) {
      // Before the clock sees the next record, whose timestamp may set it back.
      const fired = steps > 0 && queues.fireNext()
      const stepped = fired || (keyed === undefined ? this.#stepSources() : this.#stepKeyed(keyed))
      this.#turnSteps++
      if (stepped !== true) return stepped || steps > 0
      if (++steps === count || queues.hasBlocked || (isStateful && queues.isLarge)) return true
      if (!task.mayGoOn()) return true
    }
  }

  #stepSources(): Stepped {
    const { task, sources, effects } = this.#parts
    let { now } = effects
    for (const source of sources) {
      const raw = source.head === undefined ? source.input.peek() : undefined
      if (raw !== undefined) {
        if (!source.admits(raw)) return false
        const lookup = source.looksUp ? prepareDecode(source.topic, raw, task.signal) : undefined
        if (lookup !== undefined) return decodeAfter(lookup, source, raw)
        source.decode(raw)
      }
      // A time before the last reading of the clock is as believable by that as by a new one.
      if ((source.head?.time ?? NEVER) > now || source.streamTime.jump !== undefined)
        now = effects.readClock()
    }
    const source = sources.length === 1 ? sources[0] : this.#earliestSource(now)
    return source?.head !== undefined && this.#handleHead(source, source.head, now)
  }

  #earliestSource(now: number): Source | undefined {
    const { sources, readAhead } = this.#parts
    const heads = sources.map(({ head, input }): InputHead => {
      if (head !== undefined) return head.time
      return input.hasReached(readAhead.endOf(input)) ? 'at-end' : 'behind'
    })
    return sources[chooseInput(heads, now + this.#settings.clockSkewMs) ?? -1]
  }

  #handleHead(source: Source, head: Head, now: number): Stepped {
    const { watermark, clock, readAhead, queues, closedAhead } = this.#parts
    const { clockSkewMs, leadMsMax, isStateful } = this.#settings
    const { raw, time } = head
    const { input, streamTime } = source
    const ceiling = now + leadMsMax
    const isJump = streamTime.isJump(time)
    const lookupTime = Math.max(time, source.time)
    if ((isJump || this.#readsAhead) && !readAhead.covers(input, raw.offsetNumber, lookupTime))
      return false
    if (head.decoded !== undefined) {
      streamTime.see(time, now + clockSkewMs, ceiling)
      if (isJump && raw.offset + 1n >= readAhead.endOf(input))
        streamTime.settle(time, now + Math.min(JUMP_MS, clockSkewMs), ceiling)
      source.see(raw, time)
    }
    if (head.kind === 'record') {
      if (clock !== undefined) head.at = clock.see(raw, source.originOf(raw))
      watermark.advance(source.name, source.time)
      // The record stays the head until the windows and timers before it are done.
      const before = this.#stepDue()
      if (before !== false) return before
    }
    const place = isStateful && head.kind === 'record' ? input.place : undefined
    source.take(head, now)
    head.lookupTime = lookupTime
    head.closedUpTo = closedAhead.length === 0 ? queues.closedUpTo : this.#closedUpToAt(time)
    return queues.handle(head, place)
  }

  #closedUpToAt(time: number): number {
    const { queues, closedAhead } = this.#parts
    const [, end = NEVER] = closedAhead.find(([from, to]) => time >= from && time < to) ?? []
    return Math.max(queues.closedUpTo, end)
  }

  #stepKeyed(keyed: Input): Stepped {
    const carrier = keyed.peek()
    if (carrier === undefined) return false
    const { watermark, clock, readAhead, queues } = this.#parts
    let carried: ReturnType<RepartitionReader['decode']>
    try {
      carried = this.#repartitioned.decode(carrier)
    } catch {
      // As its topic is no input, the step takes it for invalid.
      keyed.take()
      return queues.handle(foreignStep(carrier), undefined)
    }
    if (!('raw' in carried)) {
      const name = sourceName(carried.topic, carried.partition)
      watermark.moved(name, carried.offset, carried.isWaiting)
      watermark.advance(name, carried.streamTime)
      keyed.take()
      return true
    }
    const { raw, key, time, streamTime } = carried
    const { tables, isStateful } = this.#settings
    const lookupTime = Math.max(time, streamTime)
    // A report may have moved the watermark, and the windows that close now look tables up too.
    const readTo = Math.max(lookupTime, watermark.time)
    if (tables.length > 0 && !readAhead.covers(keyed, carrier.offsetNumber, readTo)) return false
    const at = clock?.see(raw, this.#origins.read(raw)) ?? 0
    watermark.advance(sourceName(raw.topic, raw.partition), streamTime)
    const before = this.#stepDue()
    if (before !== false) return before
    const place = isStateful ? keyed.place : undefined
    keyed.take()
    const step = new FetchedStep('record', key, raw, time, undefined)
    step.lookupTime = lookupTime
    step.closedUpTo = queues.closedUpTo
    step.at = at
    return queues.handle(step, place)
  }

  /** A window or timer that comes before the next record. */
  #stepDue(): Stepped {
    const { watermark, queues } = this.#parts
    return queues.closeNext(watermark.time) || queues.fireNext()
  }
}

async function decodeAfter(
  lookup: Promise<unknown>,
  source: Source,
  raw: FetchedRecord,
): Promise<boolean> {
  await lookup.then(
    () => source.decode(raw),
    () => source.leaveEncoded(raw),
  )
  return true
}

function foreignStep(raw: FetchedRecord): RecordStep {
  const times = { time: LATER, lookupTime: NEVER, closedUpTo: NEVER, at: 0 }
  return { kind: 'keyBy', queue: ownQueue(raw), key: null, raw, ...times, decoded: undefined }
}
