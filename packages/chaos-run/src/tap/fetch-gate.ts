// Holds back the responses that bring the application records, so that those of several brokers arrive at one moment.
import type { Origin, TopicPartition } from './events.ts'
import type { OffsetRange } from './reads.ts'

/** The records of one partition in a fetch response, and the instance that gets them. */
export interface Delivery extends TopicPartition, OffsetRange, Pick<Origin, 'instance'> {}

interface Kept {
  readonly delivery: Delivery
  readonly isOpen: () => boolean
  readonly record: (isOpen: boolean) => void
}

/** The hold on the fetch responses of one application. */
export class FetchGate {
  #topics: readonly string[] = []
  readonly #kept: Kept[] = []
  readonly #senders: (() => void)[] = []

  /** What waits in the responses that are held. A client may have given up on one, and closed its connection. */
  get held(): Delivery[] {
    return this.#kept.filter(({ isOpen }) => isOpen()).map(({ delivery }) => delivery)
  }

  /** Holds each response with records of these topics, until `release`. */
  hold(topics: readonly string[]): void {
    this.#topics = topics
  }

  /** Whether a response with records of this topic must wait. */
  holds(topic: string): boolean {
    return this.#topics.includes(topic)
  }

  /** `record` enters the delivery in the history, once its response leaves. */
  keep(delivery: Delivery, isOpen: Kept['isOpen'], record: Kept['record']): void {
    this.#kept.push({ delivery, isOpen, record })
  }

  /** `send` writes what a connection has kept. */
  atRelease(send: () => void): void {
    this.#senders.push(send)
  }

  /** No work lies between two writes, or the application would poll the first response alone. */
  release(): void {
    this.#topics = []
    const senders = this.#senders.splice(0)
    for (const { record, isOpen } of this.#kept.splice(0)) record(isOpen())
    for (const send of senders) send()
  }
}
