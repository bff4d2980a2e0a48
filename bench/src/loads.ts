// The loads that a cluster is judged by: prebuilt batches in, everything out, one record through. The same for
// every cluster that speaks Kafka's protocol.
import { setTimeout } from 'node:timers/promises'
import { ActorlogError, type Client, type TopicDescription } from '@actorlog/client'
import { errorOf } from '@actorlog/protocol'
import { produceApi } from '@actorlog/protocol/client/00-produce'
import { fetchApi } from '@actorlog/protocol/client/01-fetch'
import { forEachBatch, RecordBatch } from '@actorlog/records'
import { plainBatch, VALUE_BYTES } from './batches.ts'
import { type RawAddress, RawConnection } from './raw-connection.ts'

/** The newest versions that name topics by name. */
const PRODUCE_VERSION = 9
const FETCH_VERSION = 12
const PARTITIONS_PER_REQUEST = 4
const FETCH_BYTES = 1024 * 1024
const FETCH_WAIT_MS = 500
const TIMEOUT_MS = 30_000
const THROUGH_EVERY_MS = 2

/** A broker, and what it leads of the topic: partitions with the offsets at which they ended. */
interface Leader {
  readonly address: RawAddress
  readonly ends: ReadonlyMap<number, number>
}

/** One topic under load. */
export class LoadedTopic {
  readonly name: string
  readonly #leaders: readonly Leader[]

  /** Finds the leaders as they are now. With `ca`, the loads use TLS. */
  static async find(client: Client, name: string, ca?: string): Promise<LoadedTopic> {
    const { brokers } = await client.admin.describeCluster()
    const topic = await described(client, name)
    const leaders = brokers.map((address) => {
      const led = topic.partitions.filter(({ leader }) => leader === address.id)
      const ends = led.map(({ partition, highWatermark }) => [partition, Number(highWatermark)])
      return { address: { ...address, ca }, ends: new Map(ends as [number, number][]) }
    })
    return new LoadedTopic(
      name,
      leaders.filter(({ ends }) => ends.size > 0),
    )
  }

  private constructor(name: string, leaders: readonly Leader[]) {
    this.name = name
    this.#leaders = leaders
  }

  /** Writes `totalBytes` in batches to all partitions, acks=all; resolves to the count of records. */
  fill(totalBytes: number, batchBytes: number, inFlight: number): Promise<number> {
    return this.fillWith(plainBatch(Math.round(batchBytes / VALUE_BYTES)), totalBytes, inFlight)
  }

  /** The same with a given batch. Every partition gets at least one. */
  async fillWith(batch: Uint8Array, totalBytes: number, inFlight: number): Promise<number> {
    const perBatch = RecordBatch.recordCount(batch, 0)
    let leftBytes = totalBytes
    let records = 0
    await this.#onEach(async (connection, { ends }) => {
      const led = [...ends.keys()]
      const count = Math.min(PARTITIONS_PER_REQUEST, led.length)
      let sent = 0
      const write = async (): Promise<void> => {
        while (leftBytes > 0 || sent < led.length) {
          const partitions: number[] = []
          while (partitions.length < count) partitions.push(led[sent++ % led.length] as number)
          leftBytes -= batch.length * count
          await this.#produce(connection, partitions, batch)
          records += perBatch * count
        }
      }
      await Promise.all(Array.from({ length: inFlight }, write))
    })
    return records
  }

  /** Reads from the beginning to the ends; resolves to the count of records. */
  async drain(): Promise<number> {
    let records = 0
    await this.#onEach(async (connection, { ends }) => {
      const positions = new Map([...ends.keys()].map((partition) => [partition, 0]))
      while (positions.size > 0) {
        await this.#fetch(connection, positions)
        for (const [partition, offset] of positions) {
          if (offset < (ends.get(partition) as number)) continue
          records += offset
          positions.delete(partition)
        }
      }
    })
    return records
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
  async #fetch(connection: RawConnection, positions: Map<number, number>): Promise<void> {
    const partitions = [...positions].map(([partition, fetchOffset]) => {
      return { partition, fetchOffset, partitionMaxBytes: FETCH_BYTES }
    })
    const topics = [{ topic: this.name, partitions }]
    const request = { maxWaitMs: FETCH_WAIT_MS, minBytes: 1, topics }
    const { responses } = await connection.call(fetchApi, FETCH_VERSION, request)
    for (const { partitions } of responses) {
      for (const answer of partitions) {
        mustBeFine(answer)
        const { partitionIndex, records } = answer
        if (records === null) continue
        forEachBatch(records, 0, records.length, (at) => {
          positions.set(partitionIndex, RecordBatch.lastOffset(records, at) + 1)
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
