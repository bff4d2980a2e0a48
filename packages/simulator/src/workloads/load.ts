// Records for all partitions at a steady pace: one operation per time slot, at a random moment within it, so that
// leaving one out does not move any other.

import type { Dialect } from '@actorlog/chaos/clients'
import type { Random } from '@actorlog/io-interfaces'
import { Lives } from '../clients/lives.ts'
import { Producer, type ProducerOptions } from '../clients/producer.ts'
import type { Stage } from './workload.ts'

/** The amount and kind of the load. */
export interface LoadOptions extends Pick<ProducerOptions, 'workload' | 'codec' | 'isIdempotent'> {
  readonly producers: number
  /** Operations per second of virtual time, over all producers. */
  readonly rate: number
  /** The most records per operation. */
  readonly valuesMax: number
  readonly valueBytes: number
  readonly acks: number
  readonly inFlightMax: number
  readonly dialect: Dialect
  /** Default false. */
  readonly isBursty?: boolean
  /** Default false. */
  readonly isHeedless?: boolean
  /** Default false. */
  readonly isOfEvents?: boolean
  /** Default: Kafka's `delivery.timeout.ms`, scaled to the length of a run. */
  readonly deliveryMs?: number
}

const MS_PER_SECOND = 1000
/** Operations per burst: a partition gets several of them before it has answered the first. */
const BURST = 8
const REQUEST_MS = 5_000
const DELIVERY_MS = 20_000
const RETRY_MS = 100

/** Producers that send until they are put on hold. */
export class Load {
  readonly #stage: Stage
  readonly #options: LoadOptions
  readonly #producers: readonly Lives<Producer>[]
  readonly #partitions: readonly { readonly topic: string; readonly partition: number }[]
  #isHeld = false
  #ordinal = 0

  constructor(stage: Stage, options: LoadOptions) {
    this.#stage = stage
    this.#options = options
    this.#partitions = partitionsOf(stage)
    this.#producers = Array.from({ length: options.producers }, () => this.#newProducer())
    this.#next()
  }

  hold(): void {
    this.#isHeld = true
  }

  /** True when nothing is queued or in flight. */
  get isQuiet(): boolean {
    return this.#producers.every(({ client }) => client?.isQuiet ?? true)
  }

  close(): void {
    this.#isHeld = true
    for (const each of this.#producers) each.close()
  }

  #newProducer(): Lives<Producer> {
    const { acks, isIdempotent, deliveryMs = DELIVERY_MS, ...rest } = this.#options
    // Old versions do not support zstd, and brokers would refuse such records.
    const dialect = rest.codec === 'zstd' ? 'newest' : rest.dialect
    const options = {
      ...rest,
      acks: acks === 0 || acks === 1 ? acks : -1,
      // As in Kafka's producers, idempotence requires acks=all.
      isIdempotent: isIdempotent && acks === -1,
      requestMs: Math.min(REQUEST_MS, deliveryMs),
      deliveryMs,
      retryMs: RETRY_MS,
    } as const
    return new Lives(
      this.#stage,
      dialect,
      (parts) => new Producer(parts, this.#stage.history, options),
    )
  }

  #next(): void {
    const { rate, isBursty = false } = this.#options
    const count = isBursty ? BURST : 1
    const slotMs = (count * MS_PER_SECOND) / rate
    const first = this.#ordinal
    this.#ordinal += count
    const random = this.#randomOf(first)
    this.#stage.later(random.next() * slotMs, () => {
      this.#operate(first, random)
      for (let next = first + 1; next < first + count; next++) {
        const own = this.#randomOf(next)
        // All operations of a burst share the time of the first.
        own.next()
        this.#operate(next, own)
      }
    })
    this.#stage.later(slotMs, () => this.#isHeld || this.#next())
  }

  #randomOf(ordinal: number): Random {
    return this.#stage.random(`op/${ordinal}`)
  }

  #operate(ordinal: number, random: Random): void {
    if (this.#isHeld || !this.#stage.wants(ordinal)) return
    const at = random.below(this.#producers.length)
    const { topic, partition } = this.#partitions[random.below(this.#partitions.length)] as {
      topic: string
      partition: number
    }
    const count = 1 + random.below(this.#options.valuesMax)
    const { workload } = this.#options
    const values: string[] = []
    for (let each = 0; each < count; each++) values.push(`${workload}/${ordinal}/${each}`)
    this.#producers[at]?.client?.send(ordinal, topic, partition, values)
  }
}

/** Every partition of the stage. */
export function partitionsOf({ topics }: Stage): { topic: string; partition: number }[] {
  return topics.flatMap(({ name, partitions }) =>
    Array.from({ length: partitions }, (_, partition) => ({ topic: name, partition })),
  )
}
