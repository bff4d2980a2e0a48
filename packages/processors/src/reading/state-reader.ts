// `get` and `states`: read committed states from the changelog, so that no process has to run the processor or answer.
import { partitionOfKey } from '@actorlog/bytes'
import type { Client } from '@actorlog/client'
import { bytesOf, latin1 } from '@actorlog/io-node/byte-strings'
import { checkInteger, checkKeys, invalid, messageOf, type Thread } from '@actorlog/runtime/actors'
import {
  clientOf,
  findTopic,
  partitionsOf,
  type TopicIdentity,
} from '@actorlog/stateful-engine/cluster'
import type { Stored } from '@actorlog/stateful-engine/program'
import type { CurrentShape } from '@actorlog/stateful-engine/state'
import { keyText } from '../records/repartition-record.ts'
import { parseSlot } from '../records/windows.ts'
import type { ProcessorSettings } from '../settings.ts'
import { shapeOf, stateOf } from '../store/keyed-state.ts'
import { ChangelogCopy } from './changelog-copy.ts'
import { scanChangelog } from './changelog-scan.ts'
import type { KeyStates } from './key-range.ts'
import { ListedKeys } from './listed-keys.ts'

/** Which keys `states` lists. */
export interface ProcessorStatesOptions {
  /** Only the keys that begin with this text. A number is compared by its digits. */
  readonly prefix?: string | undefined
  /** Only the keys of this partition. */
  readonly partition?: number | undefined
  /** Ends the loop with the signal's reason, also during a long read. */
  readonly signal?: AbortSignal | undefined
}

/** A key that has a committed state. */
export interface ProcessorState<Key = unknown, State = unknown> {
  /** The key, as the processor's functions get it. */
  readonly key: Key
  /** What `get` gives for the key: its state, or with windows its open windows. */
  readonly state: State
  /** The partition of the processor that has the key. */
  readonly partition: number
}

/** Reads a processor's committed state. `get` takes a `Key`, and `states` gives a `ListedKey`. */
export interface ProcessorReader<Key = unknown, Result = unknown, ListedKey = unknown> {
  /**
   * The state of a key, or undefined; with windows, its open windows, oldest first. It includes every commit before the
   * call. Without `keyBy`, `partition` names the partition of the input that has the key's records.
   */
  get(
    key: Key,
    options?: {
      /** The partition of the input that has the key's records, for a processor without `keyBy`. */
      readonly partition?: number
    },
  ): Promise<Result>
  /**
   * All keys that have a state, or those with a prefix, in bounded memory. They come partition by partition, and within
   * a partition in the order of their bytes. Each state includes every commit before the loop began.
   *
   * @example
   * ```ts
   * const views = processor('views', {
   *   input: topic('pages', { key: codec.string, value: codec.bytes }),
   *   state: () => ({ count: 0 }),
   *   process: (state) => state.count++,
   * })
   * await using system = await System.start({ cluster })
   * for await (const { key, state } of system.processor(views).states({ prefix: '/shop' }))
   *   console.log(key, state.count)
   * ```
   */
  states(
    options?: ProcessorStatesOptions,
  ): AsyncIterableIterator<ProcessorState<ListedKey, Exclude<Result, undefined>>>
}

/** Of all partitions of one processor. */
const COPY_BYTES_MAX = 64 * 1024 * 1024

/** One for each processor of a system. */
export class StateReader implements ProcessorReader {
  readonly #thread: Thread
  readonly #settings: ProcessorSettings
  /** By the changelog's id and partition. */
  #copies: { readonly id: string; readonly all: ChangelogCopy[] } | undefined

  constructor(thread: Thread, settings: ProcessorSettings) {
    this.#thread = thread
    this.#settings = settings
  }

  async get(key: unknown, options: { readonly partition?: number } = {}): Promise<unknown> {
    const settings = this.#settings
    const { steps, owner } = settings
    checkKeys(options, ['partition'], 'get()')
    if (steps.state === undefined) throw invalid(`There is no 'state' in ${owner} to get.`)
    const client = await clientOf(this.#thread)
    const found = await this.#find(client, await this.#encoded(key), options.partition)
    return this.#resultOf([...found], shapeOf(settings))
  }

  async *states(options: ProcessorStatesOptions = {}): AsyncGenerator<ProcessorState> {
    const settings = this.#settings
    const { changelog: topic, windowing, steps, owner } = settings
    checkKeys(options, ['prefix', 'partition', 'signal'], 'states()')
    const { prefix = '', partition: only, signal } = options
    if (typeof prefix !== 'string') throw invalid("'prefix' takes a string.")
    if (steps.state === undefined) throw invalid(`There is no 'state' in ${owner} to list.`)
    signal?.throwIfAborted()
    const client = await clientOf(this.#thread)
    const changelog = await findTopic(client, topic)
    // It has never run.
    if (changelog === undefined) return
    if (only !== undefined) checkInteger(only, 'partition', 0, changelog.partitions - 1)
    const shape = shapeOf(settings)
    const keys = new ListedKeys(settings, prefix)
    const all = partitionsOf(changelog).map(({ partition }) => partition)
    const partitions = only === undefined ? all : [only]
    const scan = { topic, partitions, windowing, signal, mayMatch: keys.mayMatch }
    for await (const { key: stored, slots, partition } of scanChangelog(client, scan)) {
      signal?.throwIfAborted()
      const key = await keys.decode(stored, signal)
      if (keys.matches(key)) yield { key, state: this.#resultOf(slots, shape), partition }
    }
  }

  #resultOf(slots: KeyStates['slots'], shape: CurrentShape): unknown {
    const { windowing } = this.#settings
    const states = slots.map(([id, stored]) => ({
      ...parseSlot(windowing, id).window,
      state: stateOf(stored, { ...shape, constants: 'copy' }),
    }))
    if (windowing === undefined) return states[0]?.state
    return states.sort((a, b) => (a.start ?? 0) - (b.start ?? 0))
  }

  async #encoded(key: unknown): Promise<string | null> {
    const { repartition, inputs, owner } = this.#settings
    await (repartition === undefined && inputs[0].key.prepareEncode?.())
    try {
      if (repartition !== undefined) return keyText(key)
      const bytes = inputs[0].key.encode(key)
      return bytes && latin1(bytes)
    } catch (error) {
      throw invalid(`get() was given no key of ${owner}: ${messageOf(error)}.`)
    }
  }

  async #find(
    client: Client,
    key: string | null,
    partition: number | undefined,
  ): Promise<ReadonlyMap<string, Stored>> {
    const { changelog: name, repartition, owner } = this.#settings
    const changelog = await findTopic(client, name)
    // It has never run.
    if (changelog === undefined) return new Map()
    const read = (at: number): Promise<ReadonlyMap<string, Stored>> =>
      this.#copyOf(client, changelog, at).statesOf(key)
    if (partition !== undefined) {
      checkInteger(partition, 'partition', 0, changelog.partitions - 1)
      return read(partition)
    }
    const keyed = repartition === undefined ? undefined : await findTopic(client, repartition)
    const usual = key === null ? 0 : partitionOfKey(bytesOf(key), (keyed ?? changelog).partitions)
    const states = await read(usual)
    if (states.size > 0 || keyed !== undefined) return states
    // The input's producer may place keys in another way, as librdkafka does.
    const others = partitionsOf(changelog).filter((each) => each.partition !== usual)
    const all = await Promise.all(others.map((each) => read(each.partition)))
    const [first = states, second] = all.filter(({ size }) => size > 0)
    if (second === undefined) return first
    throw invalid(`The key has a state in several partitions of ${owner}: get(key, { partition }).`)
  }

  #copyOf(client: Client, changelog: TopicIdentity, partition: number): ChangelogCopy {
    const { id, name: topic, partitions } = changelog
    if (this.#copies?.id !== id) this.#copies = { id, all: [] }
    const { windowing } = this.#settings
    const options = { topic, partition, windowing, sizeBytesMax: COPY_BYTES_MAX / partitions }
    this.#copies.all[partition] ??= new ChangelogCopy(client, options)
    return this.#copies.all[partition]
  }
}
