// The loads that a cluster is judged by: prebuilt batches in, everything out, one record through. The same for
// every cluster that speaks Kafka's protocol.
import { setTimeout } from 'node:timers/promises'
import { ActorlogError, type Admin, type Client, type TopicDescription } from '@actorlog/client'
import { errorCodes, errorOf } from '@actorlog/protocol'
import { fetchApi, produceApi } from '@actorlog/protocol/client'
import { forEachBatch, RecordBatch } from '@actorlog/records'
import { plainBatch, VALUE_BYTES } from './batches.ts'
import { type RawAddress, RawConnection } from './raw-connection.ts'

/** The newest versions that name topics by name. */
export const PRODUCE_VERSION = 9
const FETCH_VERSION = 12
const PARTITIONS_PER_REQUEST = 4
const FETCH_BYTES = 1024 * 1024
const FETCH_WAIT_MS = 500
const TIMEOUT_MS = 30_000
/** The pace of `passThrough`. */
export const THROUGH_EVERY_MS = 2
/** A broker sets a batch's offset and leader epoch, which come before its checksum. */
const CRC_AT = 17

/** A broker, and what it leads of the topic: partitions with the offsets at which they ended. */
interface Leader {
  readonly address: RawAddress
  readonly ends: ReadonlyMap<number, number>
}

/** What a reader wants to be told. Without `outOfRange`, that is an error. */
interface FetchHooks {
  readonly arrived?: (partition: number, batch: Uint8Array) => void
  readonly outOfRange?: (partition: number) => void
}

/** One topic under load. */
export class LoadedTopic {
  readonly name: string
  readonly #leaders: readonly Leader[]

  /** Finds the leaders as they are now. */
  static async find(client: Client, name: string): Promise<LoadedTopic> {
    const { brokers } = await client.admin.describeCluster()
    const topic = await described(client, name)
    const leaders = brokers.map((address) => {
      const led = topic.partitions.filter(({ leader }) => leader === address.id)
      const ends = led.map(({ partition, highWatermark }) => [partition, Number(highWatermark)])
      return { address, ends: new Map(ends as [number, number][]) }
    })
    return new LoadedTopic(
      name,
      leaders.filter(({ ends }) => ends.size > 0),
    )
  }

  /** One empty partition, on a server that knows no other request than Produce. */
  static ledBy(name: string, address: RawAddress): LoadedTopic {
    return new LoadedTopic(name, [{ address, ends: new Map([[0, 0]]) }])
  }

  private constructor(name: string, leaders: readonly Leader[]) {
    this.name = name
    this.#leaders = leaders
  }

  /** Those that it had been given when it was found. */
  get records(): number {
    return this.#leaders
      .flatMap(({ ends }) => [...ends.values()])
      .reduce((sum, end) => sum + end, 0)
  }

  /** Writes `totalBytes` in batches to all partitions, acks=all; resolves to the count of records. */
  fill(totalBytes: number, batchBytes: number, inFlight: number): Promise<number> {
    return this.fillWith(plainBatch(Math.round(batchBytes / VALUE_BYTES)), totalBytes, inFlight)
  }

  /** The same with a given batch. Every partition gets at least one. */
  async fillWith(
    batch: Uint8Array,
    totalBytes: number,
    inFlight: number,
    hasOwnConnections = false,
  ): Promise<number> {
    const perBatch = RecordBatch.recordCount(batch, 0)
    let leftBytes = totalBytes
    let records = 0
    await this.#onEach(async (shared, { address, ends }) => {
      const led = [...ends.keys()]
      const count = Math.min(PARTITIONS_PER_REQUEST, led.length)
      let sent = 0
      const write = async (): Promise<void> => {
        const connection = hasOwnConnections ? await RawConnection.open(address) : shared
        while (leftBytes > 0 || sent < led.length) {
          const partitions: number[] = []
          while (partitions.length < count) partitions.push(led[sent++ % led.length] as number)
          leftBytes -= batch.length * count
          await this.#produce(connection, partitions, batch)
          records += perBatch * count
        }
        if (connection !== shared) connection.close()
      }
      await Promise.all(Array.from({ length: inFlight }, write))
    })
    return records
  }

  /** For `ms`, each connection sends a record and waits for its acknowledgement; resolves to the count of records. */
  async fillSingly(connections: number, ms: number): Promise<number> {
    const targets = this.#leaders.flatMap(({ address, ends }) =>
      [...ends.keys()].map((partition) => ({ address, partition })),
    )
    const batch = plainBatch(1)
    const until = performance.now() + ms
    let records = 0
    const write = async (_: unknown, at: number): Promise<void> => {
      const target = targets[at % targets.length]
      if (target === undefined) throw new Error(`${this.name} has no leader`)
      const connection = await RawConnection.open(target.address)
      do {
        await this.#produce(connection, [target.partition], batch)
        records++
      } while (performance.now() < until)
      connection.close()
    }
    await Promise.all(Array.from({ length: connections }, write))
    return records
  }

  /**
   * Writes batches until `isOver`, while a consumer reads the tail; resolves to the milliseconds of each from producer
   * to consumer. With a rate they count from when the batch was due, so a stall counts for all that it holds up.
   */
  async stream(
    { batch, inFlight }: { readonly batch: Uint8Array; readonly inFlight: number },
    isOver: (sentBytes: number) => boolean,
    bytesPerSecond?: number,
  ): Promise<number[]> {
    const begun = performance.now()
    const latencies: number[] = []
    let sentBytes = 0
    await this.#onEach(async (writer, { address, ends }) => {
      const led = [...ends.keys()]
      const unread = new Map<number, number[]>(led.map((partition) => [partition, []]))
      const shareMs =
        (1000 * batch.length * led.length * this.#leaders.length) / (bytesPerSecond ?? 0)
      let [requests, writers] = [0, inFlight]
      const write = async (): Promise<void> => {
        do {
          const dueAt = bytesPerSecond ? begun + requests++ * shareMs : performance.now()
          if (dueAt > performance.now()) await setTimeout(dueAt - performance.now())
          for (const times of unread.values()) times.push(Math.min(dueAt, performance.now()))
          sentBytes += batch.length * led.length
          await this.#produce(writer, led, batch)
        } while (!isOver(sentBytes))
        writers--
      }
      const read = async (): Promise<void> => {
        const reader = await RawConnection.open(address)
        const positions = new Map(ends)
        const arrived = (partition: number): void => {
          latencies.push(performance.now() - (unread.get(partition)?.shift() ?? Number.NaN))
        }
        const isAwaited = (): boolean => [...unread.values()].some((times) => times.length > 0)
        while (writers > 0 || isAwaited()) {
          // A fetch that nothing is sent for any more would add its wait to the time of the whole load.
          if (isAwaited() || !isOver(sentBytes)) await this.#fetch(reader, positions, { arrived })
          else await setTimeout(1)
        }
        reader.close()
      }
      await Promise.all([read(), ...Array.from({ length: inFlight }, write)])
    })
    return latencies
  }

  /** Reads from the log starts to the ends, and past what retention deletes first; resolves to the bytes read. */
  async replay(admin: Admin): Promise<number> {
    let bytes = 0
    await this.#onEach(async (connection, { ends }) => {
      const positions = new Map([...ends.keys()].map((partition) => [partition, 0]))
      const deleted: number[] = [...ends.keys()]
      const hooks: FetchHooks = {
        arrived: (_, batch) => {
          bytes += batch.length
        },
        outOfRange: (partition) => deleted.push(partition),
      }
      while (positions.size > 0) {
        for (const partition of deleted.splice(0)) {
          const [start] = await admin.listOffsets([{ topic: this.name, partition }], 'earliest')
          positions.set(partition, Number(start?.offset))
        }
        await this.#fetch(connection, positions, hooks)
        for (const [partition, end] of ends) {
          if ((positions.get(partition) ?? 0) >= end) positions.delete(partition)
        }
      }
    })
    return bytes
  }

  /** Reads from the beginning to the ends; resolves to the count of records. */
  async drain(hooks: FetchHooks = {}): Promise<number> {
    let records = 0
    await this.#onEach(async (connection, { ends }) => {
      const positions = new Map([...ends.keys()].map((partition) => [partition, 0]))
      while (positions.size > 0) {
        await this.#fetch(connection, positions, hooks)
        for (const [partition, offset] of positions) {
          if (offset < (ends.get(partition) as number)) continue
          records += offset
          positions.delete(partition)
        }
      }
    })
    return records
  }

  /** Reads everything. Rejects unless each partition has one first batch and then only `batch`, without a gap. */
  async mustHold(batch: Uint8Array): Promise<void> {
    const written = batch.subarray(CRC_AT)
    const next = new Map<number, number>()
    const arrived = (partition: number, read: Uint8Array): void => {
      const offset = next.get(partition) ?? 0
      const end = RecordBatch.lastOffset(read, 0) + 1
      const isSame = offset === 0 || Buffer.compare(read.subarray(CRC_AT), written) === 0
      if (!isSame || end !== offset + RecordBatch.recordCount(read, 0))
        throw new Error(`${this.name}-${partition} has not what was written at offset ${offset}`)
      next.set(partition, end)
    }
    await this.drain({ arrived })
  }

  /** Milliseconds from sending one record to partition 0 until a waiting reader has it, of `count` records. */
  async passThrough(count: number): Promise<number[]> {
    const leader = this.#leaders.find(({ ends }) => ends.has(0))
    if (leader === undefined) throw new Error(`${this.name}-0 has no leader`)
    const [writer, reader] = [
      await RawConnection.open(leader.address),
      await RawConnection.open(leader.address),
    ]
    const batch = plainBatch(1)
    const sentAt: number[] = []
    const pace = setInterval(() => {
      if (sentAt.push(performance.now()) === count) clearInterval(pace)
      this.#produce(writer, [0], batch).catch((error) => reader.fail(error))
    }, THROUGH_EVERY_MS)
    const first = leader.ends.get(0) as number
    const positions = new Map([[0, first]])
    const latencies: number[] = []
    while (latencies.length < count) {
      await this.#fetch(reader, positions)
      const now = performance.now()
      const seen = (positions.get(0) as number) - first
      while (latencies.length < seen) latencies.push(now - (sentAt[latencies.length] as number))
    }
    writer.close()
    reader.close()
    return latencies
  }

  async #onEach(work: (connection: RawConnection, leader: Leader) => Promise<void>): Promise<void> {
    await Promise.all(
      this.#leaders.map(async (leader) => {
        const connection = await RawConnection.open(leader.address)
        await work(connection, leader)
        connection.close()
      }),
    )
  }

  async #produce(connection: RawConnection, partitions: readonly number[], records: Uint8Array) {
    const partitionData = partitions.map((index) => ({ index, records }))
    const topicData = [{ name: this.name, partitionData }]
    const request = { acks: -1, timeoutMs: TIMEOUT_MS, topicData }
    const { responses } = await connection.call(produceApi, PRODUCE_VERSION, request)
    for (const { partitionResponses } of responses) partitionResponses.forEach(mustBeFine)
  }

  /** One Fetch from `positions`, which move on behind what came. */
  async #fetch(
    connection: RawConnection,
    positions: Map<number, number>,
    { arrived, outOfRange }: FetchHooks = {},
  ): Promise<void> {
    const partitions = [...positions].map(([partition, fetchOffset]) => {
      return { partition, fetchOffset, partitionMaxBytes: FETCH_BYTES }
    })
    const topics = [{ topic: this.name, partitions }]
    const request = { maxWaitMs: FETCH_WAIT_MS, minBytes: 1, topics }
    const { responses } = await connection.call(fetchApi, FETCH_VERSION, request)
    for (const { partitions } of responses) {
      for (const answer of partitions) {
        const { partitionIndex, errorCode, records } = answer
        if (errorCode === errorCodes.OFFSET_OUT_OF_RANGE && outOfRange) outOfRange(partitionIndex)
        else mustBeFine(answer)
        if (records === null) continue
        forEachBatch(records, 0, records.length, (at) => {
          positions.set(partitionIndex, RecordBatch.lastOffset(records, at) + 1)
          arrived?.(partitionIndex, records.subarray(at, at + RecordBatch.sizeBytes(records, at)))
        })
      }
    }
  }
}

/** A broker may hear of a new topic a little later than who has made it. */
async function described(client: Client, name: string): Promise<TopicDescription> {
  for (;;) {
    try {
      const [topic] = await client.admin.describeTopics([name])
      if (topic?.partitions.every(({ leader }) => leader >= 0)) return topic
    } catch (error) {
      if (!(error instanceof ActorlogError && error.retriable)) throw error
    }
    await setTimeout(10)
  }
}

function mustBeFine({ errorCode }: { readonly errorCode: number }): void {
  if (errorCode !== 0)
    throw new Error(`a load that fails measures nothing: ${errorOf(errorCode).name}`)
}
