// Runs the fetched records of a processor that has one input, and neither `keyBy` nor timers, in one loop. It takes
// only records before which nothing is due, and leaves any other to `ProcessorLogic` as the head of its source. A
// record goes to the queues only if its function throws or returns a promise.
import type { FetchedRecord } from '@actorlog/client'
import type { Task } from '../../engine/program/program.ts'
import type { Attempts } from '../functions/attempts.ts'
import type { StepEffects } from '../functions/step-effects.ts'
import { type DecodedRecord, prepareDecode } from '../records/decoding.ts'
import type { RecordStep } from '../records/steps.ts'
import type { ProcessorSettings } from '../settings.ts'
import type { ReadAhead } from '../time/read-ahead.ts'
import type { Source } from '../time/source.ts'
import type { Watermark } from '../time/watermark.ts'
import type { KeyQueues, Stepped } from './key-queues.ts'

/** What the loop shares with the other steps of its task. */
export interface LoopParts {
  readonly task: Task
  readonly source: Source
  readonly watermark: Watermark
  readonly readAhead: ReadAhead
  readonly effects: StepEffects
  readonly attempts: Attempts
  readonly queues: KeyQueues
}

/** One for each task of such a processor. */
export class RecordLoop {
  readonly #settings: ProcessorSettings
  readonly #parts: LoopParts

  constructor(settings: ProcessorSettings, parts: LoopParts) {
    this.#settings = settings
    this.#parts = parts
  }

  /** Takes up to `count` records. False if it has taken none. */
  run(count: number): Stepped {
    const { task, source, attempts, queues } = this.#parts
    const { input, topic } = source
    const { isStateful } = this.#settings
    if (source.head !== undefined || queues.hasBlocked || task.telemetry !== undefined) return false
    const looksUp = (topic.key.prepareDecode ?? topic.value.prepareDecode) !== undefined
    for (let taken = 0; ; ) {
      const raw = input.peek()
      // The step that follows waits for the same lookup, and reports its failure.
      if (raw === undefined || (looksUp && prepareDecode(topic, raw, task.signal)?.catch(() => {})))
        return taken > 0
      let record: DecodedRecord
      let time: number
      try {
        record = raw.decoded(topic)
        time = source.timeOf(record)
      } catch {
        source.leaveEncoded(raw)
        return taken > 0
      }
      const key = source.keyOf(raw, record.key)
      const lookupTime = Math.max(time, source.time)
      if (!this.#advance(raw, time, lookupTime)) {
        source.setHead(raw, key, record, time)
        return taken > 0
      }
      const place = isStateful ? input.place : undefined
      input.take()
      const { closedUpTo } = queues
      const step: RecordStep = {
        kind: 'record',
        queue: key,
        key,
        raw,
        time,
        lookupTime,
        closedUpTo,
        at: 0,
        decoded: undefined,
      }
      let running: Promise<void> | undefined
      try {
        running = attempts.firstAttempt(step, record)
      } catch (error) {
        return queues.failed(step, error)
      }
      if (running !== undefined) return queues.follow(running, step, place)
      queues.succeeded(step, place)
      if (++taken === count || (isStateful && queues.isLarge) || !task.mayGoOn()) return true
    }
  }

  /** Moves event time to the record. False if something else must come first; doing it again changes nothing. */
  #advance(raw: FetchedRecord, time: number, lookupTime: number): boolean {
    const { source, watermark, readAhead, effects, queues } = this.#parts
    const { tables, clockSkewMs, windowing } = this.#settings
    const { streamTime } = source
    const latest = effects.now + clockSkewMs
    if (time > latest || streamTime.jump !== undefined || streamTime.isJump(time)) return false
    if (tables.length > 0 && !readAhead.covers(source.input, raw.offsetNumber, lookupTime))
      return false
    streamTime.see(time, latest)
    source.see(raw, time)
    watermark.advance(source.name, source.time)
    return windowing === undefined || !queues.closeUpTo(watermark.time)
  }
}
