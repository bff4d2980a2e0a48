// The model's member of a classic group. Like kafkajs, it joins again after any error of its group.
import { type Api, errorCodes } from '@actorlog/protocol'
import {
  heartbeatApi,
  joinGroupApi,
  leaveGroupApi,
  offsetCommitApi,
  offsetFetchApi,
  syncGroupApi,
} from '@actorlog/protocol/client'
import { decodeSubscribedTopics } from '@actorlog/protocol/consumer-protocol'
import { Coordinator, placesIn, shareOut, subscriptionTo } from '@actorlog/simulator/clients'
import { type Fetched, ModelClient, REQUEST_MS, RETRY_MS, responseOf } from './model-client.ts'
import type { ModelProcess } from './model-process.ts'
import type { Shape } from './shape.ts'

const TIMEOUTS = { sessionTimeoutMs: 30_000, rebalanceTimeoutMs: 60_000 }
const HEARTBEAT_MS = 1_000
const COMMIT_MS = 5_000

/** What a service makes of its consumer. Its group has the name of its topic. */
export interface ConsumerOptions {
  readonly topic: string
  readonly work: Shape['work']
  /** A loop that SIGTERM breaks off commits all its records. */
  readonly dropsBatch: boolean
  /** Each commit has the positions of all partitions of the poll. */
  readonly commitsAll: boolean
  /** Partitions are worked on at the same time. */
  readonly isConcurrent: boolean
  readonly prefetches: boolean
  /** `timer` commits what has been handled, and `fetch` what has been fetched; otherwise only the handler commits. */
  readonly commits: 'handler' | 'timer' | 'fetch'
  /** If not 0, the records wait in a buffer, which is handled so often and dropped at a rebalance. */
  readonly flushMs: number
  /** An error ends the process. */
  handle(partition: number, records: readonly Fetched[], commit: () => Promise<void>): Promise<void>
  /** Where to begin, in the place of the group's offset. */
  readonly offsetOf?: ((partition: number) => Promise<number>) | undefined
  /** Awaited after OffsetFetch got NOT_COORDINATOR. */
  readonly moved?: (() => Promise<void>) | undefined
  found(broker: number): void
}

/** One generation of the group, as this member has it. */
interface Generation {
  readonly generationId: number
  /** By partition, behind the last record that was handled. */
  readonly handled: Map<number, number>
  /** The last piece of work of each lane. */
  readonly lanes: Map<number, Promise<void>>
  /** By partition, the records that wait for the next poll. */
  readonly unpolled: Map<number, Fetched[]>
  isOver: boolean
  end(): void
}

/** One member. */
export class ModelConsumer {
  readonly #process: ModelProcess
  readonly #options: ConsumerOptions
  readonly #client: ModelClient
  /** By partition: a fetch that waits would hold up the others. */
  readonly #fetchers = new Map<number, ModelClient>()
  readonly #coordinator: Coordinator
  #memberId = ''
  #generation: Generation | undefined
  #isClosed = false

  constructor(process: ModelProcess, options: ConsumerOptions) {
    const { topic: group, found } = options
    this.#process = process
    this.#options = options
    this.#client = new ModelClient(process)
    this.#coordinator = new Coordinator(process.connect(), { group, found, requestMs: REQUEST_MS })
  }

  async run(): Promise<void> {
    const process = this.#process
    process.beforeExit.push(() => this.#close())
    while (!this.#isClosed) {
      process.joining += 1
      const joined = await this.#join()
      process.joining -= 1
      const offsets = joined && (await this.#offsetsOf(joined.partitions))
      if (joined === undefined || offsets === undefined) {
        await process.sleep(RETRY_MS)
        continue
      }
      const { generationId } = joined
      const generation = await process.event<Generation>((done) => {
        const own: Generation = {
          ...{ generationId, handled: new Map(), lanes: new Map(), unpolled: new Map() },
          isOver: this.#isClosed,
          end: () => {
            own.isOver = true
            done(own)
          },
        }
        this.#generation = own
        process.run(() => this.#beat(own))
        for (const [partition, from] of offsets) process.run(() => this.#read(own, partition, from))
      })
      await this.#finish(generation)
    }
  }

  /** Reads all partitions without a group. */
  async runAlone(startsAtEnd: boolean, readsOne: boolean): Promise<void> {
    const { topic, offsetOf } = this.#options
    const own: Generation = {
      generationId: -1,
      handled: new Map(),
      lanes: new Map(),
      unpolled: new Map(),
      isOver: false,
      end: () => {},
    }
    const count = await this.#client.partitionCountOf(topic)
    for (let partition = 0; partition < (readsOne ? 1 : count); partition++) {
      const from = await (startsAtEnd
        ? this.#client.endOf(topic, partition)
        : offsetOf?.(partition))
      this.#process.run(() => this.#read(own, partition, from ?? 0))
    }
  }

  async #close(): Promise<void> {
    this.#isClosed = true
    this.#generation?.end()
    if (this.#generation !== undefined) await this.#finish(this.#generation)
    const members = [{ memberId: this.#memberId, groupInstanceId: null }]
    await this.#call(leaveGroupApi, 3, { groupId: this.#options.topic, members })
  }

  async #finish(generation: Generation): Promise<void> {
    await Promise.all(generation.lanes.values())
    await this.#commitHandled(generation)
  }

  async #join(): Promise<{ generationId: number; partitions: number[] } | undefined> {
    const { topic } = this.#options
    const counts = new Map([[topic, await this.#client.partitionCountOf(topic)]])
    const protocols = [{ name: 'roundrobin', metadata: subscriptionTo([topic]) }]
    const body = { ...this.#member, ...TIMEOUTS, protocolType: 'consumer', protocols }
    const joined = await this.#call(joinGroupApi, 5, body, TIMEOUTS.rebalanceTimeoutMs + REQUEST_MS)
    if (joined?.errorCode === errorCodes.MEMBER_ID_REQUIRED) {
      this.#memberId = joined.memberId
      return await this.#join()
    }
    if (joined === undefined || !this.#isFine(joined.errorCode)) return undefined
    const { generationId, memberId, members } = joined
    this.#memberId = memberId
    const readers = members.filter((it) => decodeSubscribedTopics(it.metadata).includes(topic))
    const assignments = shareOut(readers, counts)
    const synced = await this.#call(syncGroupApi, 3, { ...this.#member, generationId, assignments })
    if (synced === undefined || !this.#isFine(synced.errorCode)) return undefined
    return { generationId, partitions: placesIn(synced.assignment).map((it) => it.partition) }
  }

  async #offsetsOf(partitions: number[]): Promise<ReadonlyMap<number, number> | undefined> {
    const { topic, offsetOf, moved } = this.#options
    const topics = [{ name: topic, partitionIndexes: partitions }]
    const response = await this.#call(offsetFetchApi, 4, { groupId: topic, topics })
    if (response?.errorCode === errorCodes.NOT_COORDINATOR) await moved?.()
    if (!this.#isFine(response?.errorCode)) return undefined
    const offsets = new Map<number, number>()
    for (const each of response?.topics[0]?.partitions ?? []) {
      if (!this.#isFine(each.errorCode)) return undefined
      const stored = await offsetOf?.(each.partitionIndex)
      offsets.set(each.partitionIndex, stored ?? Math.max(0, each.committedOffset))
    }
    return offsets
  }

  async #beat(generation: Generation): Promise<void> {
    for (let ms = HEARTBEAT_MS; ; ms += HEARTBEAT_MS) {
      await this.#process.sleep(HEARTBEAT_MS)
      if (generation.isOver) return
      const { generationId } = generation
      const response = await this.#call(heartbeatApi, 3, { ...this.#member, generationId })
      if (!generation.isOver && !this.#isFine(response?.errorCode)) return generation.end()
      if (ms % COMMIT_MS === 0) await this.#commitHandled(generation)
    }
  }

  async #read(generation: Generation, partition: number, first: number): Promise<void> {
    const { topic, work, prefetches, commits, flushMs } = this.#options
    const client = this.#fetchers.get(partition) ?? new ModelClient(this.#process)
    this.#fetchers.set(partition, client)
    const buffer: Fetched[] = []
    if (flushMs > 0) this.#process.run(() => this.#flush(generation, partition, buffer))
    for (let from = first; !generation.isOver;) {
      const records = (await client.fetch(topic, partition, from)) ?? []
      if (records.length === 0) continue
      from = (records.at(-1)?.offset ?? from) + 1
      if (commits === 'fetch') await this.#commit(generation, new Map([[partition, from]]))
      if (flushMs > 0) {
        buffer.push(...records)
        continue
      }
      const pieces = work === 'single' ? records.map((each) => [each]) : [records]
      const working =
        work === 'polled'
          ? this.#poll(generation, partition, records)
          : this.#work(generation, partition, pieces)
      if (prefetches) working.catch((error: unknown) => this.#process.exit(1, String(error)))
      else await working
    }
  }

  async #flush(generation: Generation, partition: number, buffer: Fetched[]): Promise<void> {
    while (!generation.isOver) {
      await this.#process.sleep(this.#options.flushMs)
      if (buffer.length > 0) await this.#work(generation, partition, [buffer.splice(0)])
    }
  }

  /** Handles the pieces when the earlier work of their lane is done. */
  #work(generation: Generation, partition: number, pieces: readonly Fetched[][]): Promise<void> {
    const { isConcurrent, handle } = this.#options
    const lane = isConcurrent ? partition : 0
    const work = async (): Promise<void> => {
      for (const piece of pieces) {
        if (generation.isOver) return
        if (this.#options.work === 'looped') {
          await this.#loop(generation, partition, piece)
          continue
        }
        const next = (piece.at(-1)?.offset ?? 0) + 1
        const offsets = new Map([[partition, next]])
        await handle(partition, piece, () => this.#commit(generation, offsets))
        generation.handled.set(partition, next)
      }
    }
    const working = Promise.resolve(generation.lanes.get(lane)).then(work)
    generation.lanes.set(lane, working)
    return working
  }

  /** Like `getmany` of aiokafka, a poll that waits returns with the first records that arrive. */
  #poll(generation: Generation, partition: number, records: readonly Fetched[]): Promise<void> {
    const { unpolled, lanes } = generation
    unpolled.getOrInsert(partition, []).push(...records)
    const poll = async (): Promise<void> => {
      const batches = [...unpolled]
      unpolled.clear()
      const positions = new Map(batches.map(([at, all]) => [at, (all.at(-1)?.offset ?? 0) + 1]))
      for (const [at, batch] of batches)
        await this.#loop(generation, at, batch, this.#options.commitsAll ? positions : undefined)
    }
    const polling = Promise.resolve(lanes.get(0)).then(poll)
    lanes.set(0, polling)
    return polling
  }

  /** `positions` are committed in the place of the batch's own offset. */
  async #loop(
    generation: Generation,
    partition: number,
    batch: readonly Fetched[],
    positions?: ReadonlyMap<number, number>,
  ): Promise<void> {
    const { handle, dropsBatch } = this.#options
    let last: Fetched | undefined
    for (const record of batch) {
      if (generation.isOver) break
      await handle(partition, [record], async () => {})
      last = record
    }
    if (dropsBatch && this.#isClosed) last = batch.at(-1)
    if (last === undefined) return
    // To commit the rest of a batch that was broken off would be the bug `drops-batch`.
    const all = last === batch.at(-1) ? positions : undefined
    await this.#commit(generation, all ?? new Map([[partition, last.offset + 1]]))
  }

  async #commitHandled(generation: Generation): Promise<void> {
    const offsets = new Map(generation.handled)
    generation.handled.clear()
    if (this.#options.commits === 'timer' && offsets.size > 0)
      await this.#commit(generation, offsets)
  }

  async #commit(generation: Generation, offsets: ReadonlyMap<number, number>): Promise<void> {
    const partitions = [...offsets].map(([partitionIndex, committedOffset]) => ({
      ...{ partitionIndex, committedOffset, committedMetadata: null },
    }))
    const topics = [{ name: this.#options.topic, partitions }]
    const body = { ...this.#member, generationIdOrMemberEpoch: generation.generationId, topics }
    const response = await this.#call(offsetCommitApi, 7, body)
    const results = response?.topics[0]?.partitions
    if (!results?.every(({ errorCode }) => this.#isFine(errorCode))) generation.end()
  }

  get #member(): { groupId: string; memberId: string; groupInstanceId: null } {
    return { groupId: this.#options.topic, memberId: this.#memberId, groupInstanceId: null }
  }

  #isFine(errorCode: number | undefined): boolean {
    if (errorCode === errorCodes.UNKNOWN_MEMBER_ID) this.#memberId = ''
    this.#coordinator.heard(errorCode ?? errorCodes.NOT_COORDINATOR)
    return errorCode === errorCodes.NONE
  }

  #call<Q, QI, R, RI>(
    api: Api<Q, QI, R, RI>,
    apiVersion: number,
    body: NoInfer<QI>,
    timeoutMs: number = REQUEST_MS,
  ): Promise<R | undefined> {
    return this.#process.event((done) =>
      this.#coordinator.call(
        api,
        () => body,
        timeoutMs,
        (end) => done(responseOf(end)),
        { apiVersion },
      ),
    )
  }
}
