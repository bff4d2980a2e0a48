// One side of a comparison: a cluster of three brokers, each load on a topic of its own, and the CPU time it took.
import { closeSync, openSync, rmSync, writeSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { Client } from '@actorlog/client'
import { type CodecName, RecordBatch } from '@actorlog/records'
import { eventBatch, plainBatch, VALUE_BYTES } from './batches.ts'
import type { Run } from './client-processes.ts'
import { LoadedTopic } from './loads.ts'
import { cpuSeconds } from './processes.ts'
import type { WarmUpRun } from './warm-up.ts'

/**
 * A cluster counts as idle below this share of one core, all its processes together: a JVM goes on compiling and
 * collecting.
 */
const IDLE_SHARE = 0.25
const REPLICAS = 3
const IDLE_MS = 100
const IDLE_WAIT_MS_MAX = 2_000

/** Copies of one batch, written to a topic with three replicas. */
export interface Load {
  readonly batch: Uint8Array
  readonly records: number
  readonly partitions: number
  /** Requests for each broker. */
  readonly inFlight: number
  /** Each on a connection of its own. Apache Kafka reads a connection's next request only when it has answered. */
  readonly hasOwnConnections?: boolean
}

/** A record of 100 bytes takes 110 in a batch: these make 128 KiB and 16 KiB. */
const [BIG_RECORDS, SMALL_RECORDS] = [1190, 148]
export const BIG: Load = {
  batch: plainBatch(BIG_RECORDS),
  records: 3e6,
  partitions: 6,
  inFlight: 5,
}
export const SMALL: Load = {
  batch: plainBatch(SMALL_RECORDS),
  records: 2e6,
  partitions: 6,
  inFlight: 20,
}

/** `BIG`, with records that give the codec real work. */
export function compressed(codec: CodecName): Load {
  return { ...BIG, batch: eventBatch(BIG_RECORDS, codec) }
}

/** What one load gave. A gigabyte is that of the records' values, before any compression. */
export interface Throughput {
  readonly millionsPerSecond: number
  readonly cpuSecondsPerGb: number
  /** What was timed. */
  readonly seconds: number
}

/** The same as a run of a warm-up. */
export function warmUpRunOf({ millionsPerSecond, seconds }: Throughput): WarmUpRun {
  return { rate: millionsPerSecond, seconds }
}

/** A cluster that takes loads one after another. */
export class LoadedCluster {
  readonly #client: Client
  readonly #pids: readonly number[]
  #topics = 0

  static async connect(bootstrapServers: string, pids: readonly number[]): Promise<LoadedCluster> {
    const client = await Client.connect(bootstrapServers)
    return new LoadedCluster(client, pids)
  }

  private constructor(client: Client, pids: readonly number[]) {
    this.#client = client
    this.#pids = pids
  }

  produce(load: Load): Promise<Throughput> {
    return this.#withTopic(load.partitions, (topic) => {
      touchPageCache(REPLICAS * bytesOf(load))
      return this.#written(topic, () => fill(topic, load))
    })
  }

  /** Reads all of the load from the page cache. One pass is too short to be timed. */
  consume(load: Load, passes: number): Promise<Throughput> {
    return this.#withTopic(load.partitions, async (topic) => {
      await fill(topic, load)
      const filled = await LoadedTopic.find(this.#client, topic.name)
      await this.untilIdle()
      const throughput = await this.#measured(async () => {
        let records = 0
        for (let pass = 0; pass < passes; pass++) records += await filled.drain()
        return records
      })
      await filled.mustHold(load.batch)
      return throughput
    })
  }

  /** One record in each request, and one request at a time on each connection. */
  produceSingly(connections: number, ms: number): Promise<Throughput> {
    return this.#withTopic(BIG.partitions, (topic) =>
      this.#written(topic, () => topic.fillSingly(connections, ms)),
    )
  }

  /** A client in another process writes a new topic. */
  produceBy(run: (topic: string) => Promise<Run>): Promise<Throughput> {
    return this.#withTopic(BIG.partitions, async (topic) => {
      let records = 0
      const throughput = await this.#measuredBy(async () => {
        const done = await run(topic.name)
        records = done.records
        return done
      })
      // A client also sends records to connect, which it does not count.
      const added = await this.#addedTo(topic)
      if (added < records) throw new Error(`${topic.name} has ${added} of ${records} records`)
      return throughput
    })
  }

  /** A client in another process reads all of the load. */
  consumeBy(load: Load, run: (topic: string, stored: number) => Promise<Run>): Promise<Throughput> {
    return this.#withTopic(load.partitions, async (topic) => {
      const stored = topic.records + (await fill(topic, load))
      await this.untilIdle()
      return this.#measuredBy(() => run(topic.name, stored))
    })
  }

  /** The milliseconds of single records from producer to consumer. */
  latencies(count: number): Promise<number[]> {
    return this.#withTopic(1, (topic) => topic.passThrough(count))
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#client.close()
  }

  /** Creating and deleting the topic goes on in the background, and must not be charged to a load of either side. */
  async #withTopic<T>(partitions: number, work: (topic: LoadedTopic) => Promise<T>): Promise<T> {
    const { admin } = this.#client
    const name = `load-${process.pid}-${this.#topics++}`
    await admin.createTopics([{ name, partitions, replicas: REPLICAS }])
    // The first record of a partition waits for its followers to start.
    await (await LoadedTopic.find(this.#client, name)).fillWith(plainBatch(1), 0, 1)
    await this.untilIdle()
    const result = await work(await LoadedTopic.find(this.#client, name))
    await admin.deleteTopics([name])
    await this.untilIdle()
    return result
  }

  /** Measures a producer, and then compares the end offsets with what was acknowledged. */
  async #written(topic: LoadedTopic, write: () => Promise<number>): Promise<Throughput> {
    let records = 0
    const throughput = await this.#measured(async () => {
      records = await write()
      return records
    })
    const added = await this.#addedTo(topic)
    if (added !== records) throw new Error(`${topic.name} has ${added} of ${records} records`)
    return throughput
  }

  async #addedTo({ name, records }: LoadedTopic): Promise<number> {
    return (await LoadedTopic.find(this.#client, name)).records - records
  }

  #measured(work: () => Promise<number>): Promise<Throughput> {
    return this.#measuredBy(async () => {
      const begun = performance.now()
      return { records: await work(), seconds: (performance.now() - begun) / 1000 }
    })
  }

  /** The time is the client's own, without its start and end; the CPU time is the brokers'. */
  async #measuredBy(work: () => Promise<Pick<Run, 'records' | 'seconds'>>): Promise<Throughput> {
    const cpu = this.#cpuSeconds
    const { records, seconds } = await work()
    return {
      millionsPerSecond: records / seconds / 1e6,
      cpuSecondsPerGb: ((this.#cpuSeconds - cpu) / (records * VALUE_BYTES)) * 1e9,
      seconds,
    }
  }

  /** Waits, for two seconds at most, until the brokers have done what earlier loads left. */
  async untilIdle(): Promise<void> {
    for (let waitedMs = 0; waitedMs < IDLE_WAIT_MS_MAX; waitedMs += IDLE_MS) {
      const cpu = this.#cpuSeconds
      await pause(IDLE_MS)
      if ((this.#cpuSeconds - cpu) * 1000 <= IDLE_SHARE * IDLE_MS) return
    }
  }

  get #cpuSeconds(): number {
    return this.#pids.reduce((sum, pid) => sum + cpuSeconds(pid), 0)
  }
}

function fill(topic: LoadedTopic, load: Load): Promise<number> {
  return topic.fillWith(load.batch, bytesOf(load), load.inFlight, load.hasOwnConnections)
}

function bytesOf({ batch, records }: Load): number {
  return (records / RecordBatch.recordCount(batch, 0)) * batch.length
}

/**
 * A virtual machine may hand unused memory back to its host. The side that writes first would then pay for getting it
 * again, and the other would reuse it.
 */
function touchPageCache(sizeBytes: number): void {
  const path = join(tmpdir(), `actorlog-pages-${process.pid}`)
  const descriptor = openSync(path, 'wx')
  rmSync(path)
  const chunk = new Uint8Array(1024 * 1024)
  for (let left = sizeBytes; left > 0;) left -= writeSync(descriptor, chunk)
  closeSync(descriptor)
}
