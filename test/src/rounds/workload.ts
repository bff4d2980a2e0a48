// Producers with acks=all and a consumer group, at a modest pace, all the time. Every producer writes to every
// partition with several records under way, so that retries could reorder if anything did.
import { eventually } from '@actorlog/assert/eventually'
import type { Client, Consumer, Producer } from '@actorlog/client'
import { repeatUntilStopped } from '../driver/driver.ts'
import { History, Lane, nameOf } from './history.ts'

const PRODUCERS = 3
const CONSUMERS = 2
/** Between two sends of a lane. */
const PACE_MS = 10
/** Longer than a send may take to fail. */
const HOLD_MS_MAX = 300_000
const IN_FLIGHT_MAX = 16

export interface WorkloadOptions {
  readonly topic: string
  readonly partitions: number
  readonly group: string
}

/** Everything that runs against the cluster while it is broken. */
export class Workload {
  readonly history: History
  readonly #producers: readonly Producer[]
  readonly #consumers: readonly Consumer<string | null, string | null>[]
  readonly #stops: readonly (() => Promise<void>)[]
  readonly #consuming: readonly Promise<void>[]
  #underWay = 0
  #isHeld = false

  constructor(client: Client, { topic, partitions, group }: WorkloadOptions) {
    this.#producers = Array.from({ length: PRODUCERS }, () => client.producer())
    this.#consumers = Array.from({ length: CONSUMERS }, () =>
      client.consumer({ topics: topic, group, from: 'earliest' }),
    ) as never
    const lanes = Array.from({ length: PRODUCERS * partitions }, (_, at) => {
      return new Lane(`p${Math.floor(at / partitions)}-${at % partitions}`, at % partitions)
    })
    this.history = new History(lanes)
    this.#stops = lanes.map((lane, at) =>
      this.#send(this.#producers[Math.floor(at / partitions)] as Producer, topic, lane),
    )
    this.#consuming = this.#consumers.map((consumer) => this.#consume(consumer))
  }

  /** Sends nothing more until `release`; resolves when nothing is under way. */
  async hold(): Promise<void> {
    this.#isHeld = true
    await eventually(() => this.#underWay === 0, { timeoutMs: HOLD_MS_MAX })
  }

  release(now: number): void {
    for (const lane of this.history.lanes) lane.beginGap(now)
    this.#isHeld = false
  }

  /** Where every member of the group stands. */
  members(): unknown {
    return this.#consumers.map((consumer) =>
      consumer.assignment().map((at) => ({ ...at, position: consumer.position(at) })),
    )
  }

  async stop(): Promise<void> {
    await Promise.all(this.#stops.map((stop) => stop()))
    await Promise.all(this.#producers.map((producer) => producer.close()))
    await Promise.all(this.#consumers.map((consumer) => consumer.close()))
    await Promise.all(this.#consuming)
  }

  #send(producer: Producer, topic: string, lane: Lane): () => Promise<void> {
    let inFlight = 0
    return repeatUntilStopped(PACE_MS, async () => {
      if (this.#isHeld || inFlight >= IN_FLIGHT_MAX) return
      const number = lane.next()
      inFlight++
      this.#underWay++
      producer
        .send(topic, { partition: lane.partition, value: nameOf(lane, number) })
        .then(({ offset }) => lane.acknowledged(number, Number(offset), performance.now()))
        // With two minutes to deliver, and rounds of seconds, nobody gives up.
        .catch((error) => this.history.fault(`${nameOf(lane, number)} has failed: ${error}`))
        .finally(() => {
          inFlight--
          this.#underWay--
        })
    })
  }

  async #consume(consumer: Consumer<unknown, unknown>): Promise<void> {
    const text = new TextDecoder()
    try {
      for await (const { partition, offset, value } of consumer) {
        const read = { partition, offset: Number(offset), value: text.decode(value as Uint8Array) }
        this.history.delivered(read)
      }
    } catch (error) {
      this.history.fault(`a consumer ended: ${String(error)}`)
    }
  }
}
