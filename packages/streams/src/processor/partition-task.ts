// The work of a processor on one partition. Outputs, changes of state and the input's offset go into one transaction;
// the offset that counts is the one in the changelog, as a group's offsets can expire or be moved without the state.
import {
  ActorlogError,
  type AnyTopic,
  type Consumer,
  type Producer,
  type ProducerRecord,
  type RawRecord as RawOutput,
} from '@actorlog/client'
import { invalid, messageOf, type Thread } from '@actorlog/runtime/actors'
import { type RawRecord, readToEnd } from '../cluster/read-to-end.ts'
import { clientOf } from '../cluster/thread-client.ts'
import { discard, transact, transactionalProducer } from '../cluster/transactions.ts'
import { KeyedState, keyOf, type Slot, type TimeWindow, type Windowing } from './keyed-state.ts'

/** The user's functions. Methods rather than functions, so that those of any types fit. */
export interface Steps {
  timestamp?(record: unknown): number | Date
  state?(): unknown
  process(state: unknown, record: unknown): unknown
  closed?(state: unknown, window: unknown): unknown
  late?(record: unknown): unknown
  invalid?(record: unknown, error: unknown): unknown
}

/** What the tasks of one processor share. */
export interface TaskSettings {
  readonly name: string
  readonly input: string
  readonly codecs: AnyTopic | undefined
  readonly changelog: string
  readonly windowing: Windowing | undefined
  readonly steps: Steps
}

/** A transaction ends after this much processing, or with this many outputs. */
const PROCESS_MS_MAX = 200
const OUTPUTS_MAX = 10_000
const PREFETCH_BYTES = 2 * 1024 * 1024

/** `this` in the user's functions. */
class StepContext {
  readonly partition: number
  window: TimeWindow | undefined
  /** By topic. */
  outputs = new Map<string, RawOutput[]>()
  outputCount = 0
  isDeleted = false

  constructor(partition: number) {
    this.partition = partition
  }

  /** Encodes at once: the value may be a state that changes before the commit. */
  send(topic: AnyTopic | string, record: ProducerRecord<unknown, unknown>): void {
    const name = typeof topic === 'string' ? topic : topic?.name
    if (typeof name !== 'string' || typeof record !== 'object' || record === null)
      throw invalid('send() takes a topic and a record: this.send(topic, { key, value }).')
    const encoded = (part: 'key' | 'value'): string | Uint8Array | null => {
      const value = record[part] ?? null
      const bytes = typeof topic === 'string' ? value : topic[part].encode(value)
      if (bytes === null || typeof bytes === 'string') return bytes
      if (ArrayBuffer.isView(bytes))
        return new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength).slice()
      throw invalid(
        `A ${part} for '${name}' must be text or bytes. For other values, pass a topic with a codec.`,
      )
    }
    const outputs = this.outputs.get(name) ?? []
    outputs.push({ ...record, key: encoded('key'), value: encoded('value') })
    this.outputs.set(name, outputs)
    this.outputCount++
  }

  delete(): void {
    this.isDeleted = true
  }
}

interface Opened {
  readonly producer: Producer
  readonly consumer: Consumer<Uint8Array | null, Uint8Array | null>
  readonly batches: AsyncIterator<{ readonly records: readonly RawRecord[] }>
}

/** One instance's work on a partition. */
export class PartitionTask {
  readonly #thread: Thread
  readonly #settings: TaskSettings
  readonly #partition: number
  readonly #state: KeyedState
  readonly #context: StepContext
  readonly #closed = new AbortController()
  #producer: Producer | undefined
  #opened: Opened | undefined
  #records: readonly RawRecord[] = []
  #next = 0
  #failure: { readonly error: unknown } | undefined

  constructor(thread: Thread, settings: TaskSettings, partition: number) {
    this.#thread = thread
    this.#settings = settings
    this.#partition = partition
    this.#state = new KeyedState(settings.windowing)
    this.#context = new StepContext(partition)
  }

  /** Resolves when there are records; the first call restores the state. A failure is thrown by `process`. */
  async fetch(): Promise<void> {
    try {
      this.#opened ??= await this.#open()
      if (this.#next < this.#records.length) return
      const { done, value } = await this.#opened.batches.next()
      if (done === true) throw new ActorlogError('CLOSED', 'the client is closed')
      this.#records = value.records
      this.#next = 0
    } catch (error) {
      this.#failure = { error }
    }
  }

  /** Handles fetched records, and commits what they have caused. */
  async process(): Promise<void> {
    if (this.#failure !== undefined) throw this.#failure.error
    const { producer, consumer } = this.#opened as Opened
    const { name, input, changelog } = this.#settings
    const partition = this.#partition
    const context = this.#context
    const endsAt = performance.now() + PROCESS_MS_MAX
    let offset: bigint
    do {
      const record = this.#records[this.#next++] as RawRecord
      await this.#handle(record)
      offset = record.offset + 1n
    } while (
      this.#next < this.#records.length &&
      context.outputCount < OUTPUTS_MAX &&
      performance.now() < endsAt
    )
    // Includes the transaction markers behind the last record, so that the group's lag can reach 0.
    if (this.#next === this.#records.length)
      offset = consumer.position({ topic: input, partition }) ?? offset
    this.#state.offset = offset
    const changes = this.#state.takeChanges().map((change) => ({ ...change, partition }))
    const { outputs } = context
    context.outputs = new Map()
    context.outputCount = 0
    await transact(producer, (transaction) =>
      Promise.all([
        ...[...outputs].map(([topic, records]) => transaction.sendAll(topic, records)),
        transaction.sendAll(changelog, changes),
        transaction.sendOffsets({ group: name, offsets: [{ topic: input, partition, offset }] }),
      ]),
    )
  }

  close(): void {
    this.#closed.abort()
    discard(this.#producer)
  }

  async #open(): Promise<Opened> {
    const { name, input, changelog } = this.#settings
    const partition = this.#partition
    const { signal } = this.#closed
    const client = await clientOf(this.#thread)
    signal.throwIfAborted()
    const producer = transactionalProducer(client, `${name}/${partition}`)
    this.#producer = producer
    await producer.initTransactions({ signal })
    const each = ({ key, value }: RawRecord): void => {
      if (key !== null) this.#state.restore(key, value)
    }
    await readToEnd(client, { topic: changelog, partition, from: 0n, signal, each })
    const consumer = client.consumer({
      topics: input,
      partitions: [partition],
      from: this.#state.offset ?? 'earliest',
      isolation: 'read_committed',
      prefetchBytes: PREFETCH_BYTES,
      signal,
    })
    return { producer, consumer, batches: consumer.batches()[Symbol.asyncIterator]() }
  }

  async #handle(raw: RawRecord): Promise<void> {
    const { steps } = this.#settings
    const context = this.#context
    context.window = undefined
    let record: object
    let time: number
    try {
      record = {
        ...raw,
        key: this.#decoded('key', raw.key),
        value: this.#decoded('value', raw.value),
      }
      time = this.#timeOf(record, raw)
    } catch (cause) {
      if (steps.invalid === undefined) throw invalidRecord(raw, cause)
      await steps.invalid.call(context, raw, cause)
      return
    }
    for (const slot of this.#state.advance(time)) await this.#closeWindow(slot)
    const window = this.#state.windowOf(time)
    context.window = window
    context.isDeleted = false
    if (window !== undefined && this.#state.isClosed(window)) {
      await steps.late?.call(context, record)
      return
    }
    const slot = steps.state && this.#state.touch(raw.key, window, () => this.#newState())
    await steps.process.call(context, slot?.state, record)
    if (slot !== undefined && context.isDeleted) this.#state.delete(slot)
  }

  #closeWindow(slot: Slot): unknown {
    this.#context.window = slot.window
    const window = { ...slot.window, key: this.#decoded('key', keyOf(slot)) }
    return this.#settings.steps.closed?.call(this.#context, slot.state, window)
  }

  #newState(): object {
    const state = this.#settings.steps.state?.()
    if (typeof state === 'object' && state !== null && !('then' in state)) return state
    throw invalid(
      `'state' of the processor '${this.#settings.name}' must return an object, such as { count: 0 }.`,
    )
  }

  #decoded(part: 'key' | 'value', bytes: Uint8Array | null): unknown {
    const { codecs } = this.#settings
    return codecs === undefined ? bytes : codecs[part].decode(bytes)
  }

  #timeOf(record: object, raw: RawRecord): number {
    const { steps, windowing } = this.#settings
    if (windowing === undefined) return Number.NEGATIVE_INFINITY
    const given = steps.timestamp === undefined ? raw.timestamp : steps.timestamp(record)
    const time: unknown = given?.valueOf()
    if (typeof time === 'number' && !Number.isNaN(new Date(time).getTime())) return time
    throw new RangeError(`its event time is ${given}, not a Date or a number of ms`)
  }
}

function invalidRecord({ topic, partition, offset }: RawRecord, cause: unknown): ActorlogError {
  const message = `${topic}-${partition} at offset ${offset}: ${messageOf(cause)}`
  const hint = "to go past such records, give the processor the function 'invalid'"
  return new ActorlogError('INVALID_RECORD', `${message}; ${hint}`, {
    topic,
    partition,
    cause,
    hint,
  })
}
