// One attempt at a step: decodes its record, calls the user's functions, and hands over what they have sent.
import { partitionOfKey } from '@actorlog/bytes'
import {
  codec,
  explainBigint,
  type Operation,
  type OperationStart,
  type TraceHeaders,
} from '@actorlog/client'
import { type HandlerOrigin, invalid, isThenable, traceHandler } from '@actorlog/runtime/actors'
import { KeyCheck } from '../keys/key-check.ts'
import {
  type DecodedRecord,
  inputNamed,
  invalidRecord,
  prepareDecode,
} from '../records/decoding.ts'
import { keyText, RepartitionWriter } from '../records/repartition-record.ts'
import { keyShown } from '../records/shown-keys.ts'
import { handlerOf, placeOf, placeOfRecord, type RecordStep, type Step } from '../records/steps.ts'
import type { ProcessorSettings } from '../settings.ts'
import type { KeyedSteps } from './keyed-steps.ts'
import { StepContext } from './step-context.ts'

/** Where `keyBy` sends a record. */
export interface Repartitioning {
  readonly partitions: number
  /** How far the record's source has come. */
  streamTime(topic: string): number
}

const RAW = { name: '', key: codec.raw, value: codec.raw }

/** Its fields are read only after a failure. */
class StepOrigin implements HandlerOrigin {
  readonly #settings: ProcessorSettings
  readonly #step: Step

  constructor(settings: ProcessorSettings, step: Step) {
    this.#settings = settings
    this.#step = step
  }

  get name(): string {
    return this.#settings.name
  }

  get id(): string {
    return keyShown(this.#step, this.#settings)
  }

  get handler(): string {
    return handlerOf(this.#step, this.#settings.steps)
  }

  get input(): string {
    return placeOf(this.#step)
  }
}

/** One for each task. */
export class Attempts {
  readonly #settings: ProcessorSettings
  readonly #keyed: KeyedSteps
  readonly #repartitioning: Repartitioning
  readonly #writer = new RepartitionWriter()
  readonly #keyCheck: KeyCheck | undefined
  #context: StepContext
  /** Of the last attempt. */
  #operation: Operation | undefined

  constructor(keyed: KeyedSteps, repartitioning: Repartitioning) {
    this.#settings = keyed.settings
    this.#keyed = keyed
    this.#repartitioning = repartitioning
    this.#keyCheck = KeyCheck.of(keyed.settings, keyed.host.task)
    this.#context = new StepContext(keyed.host)
  }

  get isRunning(): boolean {
    return this.#context.step !== undefined
  }

  /** The pair of a join that the attempt is at, if any. */
  get pair(): string | undefined {
    const { pair } = this.#context
    return pair && placeOfRecord(pair)
  }

  /** Undefined if the step is done at once. If it throws or rejects, call `failed`. `number` counts from 1. */
  attempt(step: Step, number: number): Promise<void> | undefined {
    const { task, effects } = this.#keyed.host
    const context = new StepContext(this.#keyed.host, this.#context)
    this.#context = context
    this.#keyed.state.shape.guard.nextContext(context)
    context.begin(step, number)
    const operation = task.telemetry?.begin(this.#startOf(step, number, context.trace))
    this.#operation = operation
    context.isTraced = operation !== undefined
    const perform = (): unknown => this.#perform(context, step)
    const work = operation ? operation.run.bind(operation, perform) : perform
    const result = traceHandler(task.thread, new StepOrigin(this.#settings, step), work)
    const waiting = isThenable(result)
      ? task.thread
          .inTime(handlerOf(step, this.#settings.steps), result)
          .then(() => effects.prepare())
      : effects.prepare()
    return waiting === undefined ? this.#end(step) : waiting.then(() => this.#end(step))
  }

  /** A record that has waited gets its times from today's code, which may be the fix for its failure. */
  timedAnew(step: RecordStep): RecordStep | Promise<RecordStep> {
    const { task, eventTimes } = this.#keyed.host
    const topic = inputNamed(this.#settings.inputs, step.raw.topic)
    if (topic === undefined) return step
    const timed = (): RecordStep => {
      const time = eventTimes.anew(topic, step.raw, step.time)
      // A later lookup time is that of the records before it.
      const lookupTime = step.lookupTime > step.time ? Math.max(time, step.lookupTime) : time
      return { ...step, time, lookupTime }
    }
    // If the codecs cannot be prepared, the attempt fails with that error.
    return prepareDecode(topic, step.raw, task.signal)?.then(timed, () => step) ?? timed()
  }

  /** The attempt has no effects, whatever its function goes on to do. */
  failed(error: unknown): void {
    explainBigint(error)
    this.#operation?.fail(error)
    this.#keyed.host.effects.discard()
    this.#context.hasFailed = true
    this.#context = new StepContext(this.#keyed.host, this.#context)
  }

  /** Hands over what a function has sent after it returned. */
  async complete(): Promise<void> {
    const { effects, task } = this.#keyed.host
    try {
      await effects.prepare()
      effects.apply(undefined, this.#context)
    } catch (error) {
      effects.discard()
      const actor = { name: this.#settings.name, id: `${task.partition}` }
      task.thread.report({ type: 'actorFailed', ...actor, handler: 'send', error, isAsk: false })
    }
  }

  #end(step: Step): undefined {
    this.#keyed.host.effects.apply(step, this.#context)
    this.#context.step = undefined
    this.#operation?.end()
    return undefined
  }

  #startOf(step: Step, attempt: number, trace: TraceHeaders | undefined): OperationStart {
    const { program, partition } = this.#keyed.host.task
    const { name, steps } = this.#settings
    const handler = handlerOf(step, steps)
    const key = step.key === null ? undefined : keyShown(step, this.#settings)
    const start = { type: 'process', group: program.name, handler, key, attempt, trace } as const
    if (step.kind === 'timer' || step.kind === 'closed') {
      const template = `${name}.${handler}`
      return { ...start, name: step.kind === 'timer' ? 'timer' : 'process', template, partition }
    }
    const { topic, offset, value } = step.raw
    return {
      ...start,
      name: 'process',
      topic,
      partition: step.raw.partition,
      offset,
      isTombstone: value === null,
    }
  }

  #perform(context: StepContext, step: Step): unknown {
    if (step.kind === 'closed') return this.#keyed.close(context, step)
    if (step.kind === 'timer') return this.#keyed.fire(context, step)
    const { raw, decoded: record } = step
    step.decoded = undefined
    if (record !== undefined) return this.#handle(context, step, record)
    const { inputs, owner } = this.#settings
    const topic = inputNamed(inputs, raw.topic)
    if (topic === undefined)
      return this.#invalid(context, step, invalid(`it was not written by ${owner}`))
    return context.nextWith(
      prepareDecode(topic, raw, this.#keyed.host.task.signal),
      this.#decode,
      step,
    )
  }

  readonly #decode = (context: StepContext, step: RecordStep): unknown => {
    let record: DecodedRecord
    try {
      record = this.#keyed.decode(step)
      // For the error that has made it invalid.
      if (!Number.isFinite(step.time))
        context.time = this.#keyed.host.eventTimes.of(step.raw, record)
    } catch (error) {
      return this.#invalid(context, step, error)
    }
    return this.#handle(context, step, record)
  }

  #handle(context: StepContext, step: RecordStep, record: DecodedRecord): unknown {
    if (step.kind === 'record') {
      this.#keyCheck?.see(step.raw, step.key)
      return this.#keyed.handle(context, step, record)
    }
    return context.nextWith(
      this.#settings.steps.keyBy?.call(context, record),
      this.#repartition,
      step,
    )
  }

  readonly #repartition = (context: StepContext, step: RecordStep, given: unknown): unknown => {
    let key: string
    try {
      key = keyText(given)
    } catch (error) {
      return this.#invalid(context, step, error)
    }
    const { raw } = step
    this.#keyCheck?.see(raw, key)
    const { partitions } = this.#repartitioning
    const partition = partitionOfKey(key, partitions)
    const streamTime = this.#repartitioning.streamTime(raw.topic)
    const value = this.#writer.encode({ raw, key, time: context.time, streamTime })
    return this.#keyed.host.effects.sendOwn(
      this.#settings.repartition ?? '',
      partition,
      value,
      raw.headers,
    )
  }

  #invalid(context: StepContext, { raw }: RecordStep, error: unknown): unknown {
    const { steps } = this.#settings
    const hint = "to go past such records, give the processor the function 'invalid'"
    if (steps.invalid === undefined) throw invalidRecord(raw, error, hint)
    return steps.invalid.call(context, raw.decoded(RAW), error)
  }
}
