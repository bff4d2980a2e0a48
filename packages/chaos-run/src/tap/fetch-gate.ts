// Holds back the responses that bring the application records, so that those of several brokers arrive at one moment.
import type { Origin, TopicPartition } from './events.ts'
import type { OffsetRange } from './reads.ts'

/** The records of one partition in a fetch response, and the instance that gets them. */
export interface Delivery extends TopicPartition, OffsetRange, Pick<Origin, 'instance'> {}

/** The hold on the fetch responses of one application. */
export class FetchGate {
  /** What waits in the responses that are held. */
  readonly held: Delivery[] = []
  #topics: readonly string[] = []
  readonly #recorders: (() => void)[] = []
  readonly #senders: (() => void)[] = []

  /** Holds each response with records of these topics, until `release`. */
  hold(topics: readonly string[]): void {
    this.#topics = topics
  }

  /** Whether a response with records of this topic must wait. */
  holds(topic: string): boolean {
    return this.#topics.includes(topic)
  }

  /** `record` enters the delivery in the history, once its response leaves. */
  keep(delivery: Delivery, record: () => void): void {
    this.held.push(delivery)
    this.#recorders.push(record)
  }

  /** `send` writes what a connection has kept. */
  atRelease(send: () => void): void {
    this.#senders.push(send)
  }

  /** No work lies between two writes, or the application would poll the first response alone. */
  release(): void {
    this.#topics = []
    this.held.length = 0
    for (const call of [...this.#recorders.splice(0), ...this.#senders.splice(0)]) call()
  }
}
