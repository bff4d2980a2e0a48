// The library's consumer under a fetch session: it seeks and pauses, while its topic is deleted and created again.
import type { Client, ConsumedRecord, Consumer } from '@actorlog/client'
import type { Random } from '@actorlog/io-interfaces'
import {
  checkSeeks,
  partitionsOwed,
  type SeekEvidence,
  type SeekStep,
} from '../checkers/c79-sought-records.ts'
import type { LibraryStage, RunningLibraryWorkload, Violation } from '../library-workload.ts'
import { textOf } from '../logs/log-recorder.ts'
import { Service } from '../process/service.ts'
import type { SimProcess } from '../process/sim-process.ts'
import { Feeder } from './feeder.ts'
import { TopicChanges } from './topic-changes.ts'

/** A consumer opens a session with a broker that leads 32 of its partitions. This leaves room for some to rest. */
export const SESSION_PARTITIONS = 38

const REPLICAS_MAX = 3
const HANDLE_MS_MAX = 60
const PAUSE_MS_MAX = 8_000
/** Of all operations. */
const RATES = { seek: 0.1, pause: 0.05 }
/** Of all seeks, and of all pauses. */
const TO_START_RATE = 0.2
const SEEK_IN_PAUSE_RATE = 0.7

type Bytes = Uint8Array | null
type SeekingParams = { readonly rate: number; readonly style: string }

/** One consumer, its topic's writer, and its topic's operator. */
export class Seeking implements RunningLibraryWorkload {
  readonly #stage: LibraryStage
  readonly #topic: string
  readonly #feeder: Feeder
  readonly #changes: TopicChanges
  readonly #seeker: Service<Seeker>
  readonly #steps: SeekStep[] = []

  constructor(stage: LibraryStage, { rate, style }: SeekingParams) {
    const topic = `${stage.id}-records`
    this.#stage = stage
    this.#topic = topic
    this.#feeder = new Feeder(stage, false)
    // One broker leads all partitions, also after a fail-over.
    const replicas = stage.bootstrap.slice(0, REPLICAS_MAX).map((_, at) => at + 1)
    const assignment = Array.from({ length: SESSION_PARTITIONS }, () => replicas)
    const again = { name: topic, assignment }
    this.#changes = new TopicChanges(stage, topic, { rate, change: 'recreate' }, again)
    const shared = { stage, topic, style, steps: this.#steps }
    this.#seeker = new Service(
      stage,
      async (client, process) => new Seeker(client, process, shared),
    )
  }

  operate(ordinal: number, isCalm: boolean): void {
    this.#feeder.feed(ordinal, [this.#topic])
    if (isCalm) return
    this.#changes.operate(ordinal)
    const random = this.#stage.random(`op/${ordinal}`)
    if (random.next() < RATES.seek) this.#seeker.use(async (seeker) => seeker.seek())
    if (random.next() < RATES.pause) this.#seeker.use((seeker) => seeker.pause())
  }

  unsettled(): readonly string[] {
    const owed = partitionsOwed(this.#evidence()).map(
      (partition) => `the consumer has not read ${this.#topic}-${partition} to its end`,
    )
    const calls = this.#seeker.calls === 0 ? [] : [`the consumer of ${this.#topic} is paused`]
    return [...this.#feeder.unsettled(), ...calls, ...owed]
  }

  check(): readonly Violation[] {
    return checkSeeks(this.#evidence())
  }

  #evidence(): SeekEvidence {
    return { steps: this.#steps, logs: this.#stage.logs(this.#topic) }
  }
}

interface Shared {
  readonly stage: LibraryStage
  readonly topic: string
  readonly style: string
  readonly steps: SeekStep[]
}

/** The consumer of one process. */
class Seeker {
  readonly #process: SimProcess
  readonly #shared: Shared
  readonly #random: Random
  readonly #consumer: Consumer<Bytes, Bytes>
  #isPaused = false

  constructor(client: Client, process: SimProcess, shared: Shared) {
    const { stage, topic, steps } = shared
    this.#process = process
    this.#shared = shared
    this.#random = stage.random(`seeker/${process.id}`)
    this.#consumer = client.consumer({
      topics: topic,
      from: 'earliest',
      isolation: 'read_uncommitted',
    })
    for (let partition = 0; partition < SESSION_PARTITIONS; partition++) this.#sought(partition, 0)
    process.onEvent((event) => {
      if (event.type !== 'offsetReset') return
      const { partition, to } = event
      const deleted = stage.logs(topic).flatMap((log) => (log.isDeleted ? log.topicId : []))
      steps.push({ type: 'reset', atUs: stage.nowUs, partition, offset: Number(to), deleted })
    })
    process.run(() => this.#read())
  }

  /** Seeks in about half of the partitions that have records, up to their ends. */
  seek(): void {
    const { stage, topic } = this.#shared
    const assigned = this.#consumer.assignment().length
    for (const { isDeleted, partition, records } of stage.logs(topic)) {
      if (isDeleted || records.length === 0 || partition >= assigned) continue
      if (this.#random.below(2) === 0) continue
      const isToStart = this.#random.next() < TO_START_RATE
      const offset = isToStart ? 0 : this.#random.below(records.length + 1)
      this.#process.tell(`seeks to ${offset} in partition ${partition}`)
      this.#sought(partition, offset)
      this.#consumer.seek({ topic, partition }, isToStart ? 'earliest' : BigInt(offset))
    }
  }

  async pause(): Promise<void> {
    if (this.#isPaused) return
    this.#process.tell('pauses')
    this.#isPaused = true
    this.#consumer.pause()
    await this.#process.sleep(PAUSE_MS_MAX * this.#random.next())
    if (this.#random.next() < SEEK_IN_PAUSE_RATE) this.seek()
    this.#process.tell('resumes')
    this.#isPaused = false
    this.#consumer.resume()
  }

  #sought(partition: number, offset: number): void {
    const { stage, topic, steps } = this.#shared
    const deleted = stage.logs(topic).filter((log) => log.isDeleted)
    const served = new Set(deleted.filter((log) => stage.isServed(log)).map((log) => log.topicId))
    const gone = [...new Set(deleted.map((log) => log.topicId))].filter((id) => !served.has(id))
    steps.push({ type: 'seek', atUs: stage.nowUs, partition, offset, gone })
  }

  async #read(): Promise<void> {
    const { style } = this.#shared
    const consumer = this.#consumer
    if (style === 'loop') for await (const record of consumer) await this.#handle([record])
    else if (style === 'batches')
      for await (const { records } of consumer.batches()) await this.#handle(records)
    else await consumer.run((record) => this.#handle([record]), { concurrency: 3 })
  }

  async #handle(records: readonly ConsumedRecord<Bytes, Bytes>[]): Promise<void> {
    const { stage, steps } = this.#shared
    for (const record of records) {
      const [offset, value] = [Number(record.offset), textOf(record.value)]
      const { partition } = record
      this.#process.tell(`receives ${value} of partition ${partition} at ${offset}`)
      const isPaused = this.#isPaused
      steps.push({ type: 'record', atUs: stage.nowUs, partition, offset, value, isPaused })
    }
    if (this.#random.below(2) === 0) await this.#process.sleep(HANDLE_MS_MAX * this.#random.next())
    stage.ended('poll', 'ok', records.length)
  }
}
