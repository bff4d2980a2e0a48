// Hands a committed reply to a caller on the same thread, which then need not wait for it to pass through its topic.
import type { Client, RawRecord as RawOutput } from '@actorlog/client'
import type { Reply } from '../program/program.ts'

/** The calls of a thread that wait for the replies in one topic. */
export interface ReplyReceiver {
  awaits(key: string): boolean
  /** As if it had read the record. */
  receive(record: Reply['record']): void
}

const receivers = new WeakMap<Client, Map<string, ReplyReceiver>>()

/** Replaces the topic's last receiver. */
export function receiveReplies(client: Client, topic: string, receiver: ReplyReceiver): void {
  receivers.set(client, (receivers.get(client) ?? new Map()).set(topic, receiver))
}

/** One for each task. */
export class LocalReplies {
  readonly #client: Client
  readonly #topic: string
  /** The keys of the thread's own replies that went through the topic. No later one may overtake them. */
  #unread: string[] = []

  constructor(client: Client, topic: string) {
    this.#client = client
    this.#topic = topic
  }

  /**
   * After an append has been acknowledged. Returns the replies that the topic must get. One without a copy in the
   * changelog goes only there: a next owner that finds none runs its handler again, so the caller must not have it.
   */
  deliver(replies: readonly Reply[]): RawOutput[] {
    const receiver = receivers.get(this.#client)?.get(this.#topic)
    if (receiver === undefined) return replies.map(({ record }) => record)
    let isNext = !this.#unread.some((key) => receiver.awaits(key))
    const left = replies.filter(({ record, request }) => {
      if (!receiver.awaits(record.key)) return true
      isNext &&= request === undefined
      if (isNext) receiver.receive(record)
      return !isNext
    })
    this.sent(left)
    return left.map(({ record }) => record)
  }

  /** These go through the topic. */
  sent(replies: readonly Reply[]): void {
    const receiver = receivers.get(this.#client)?.get(this.#topic)
    if (receiver === undefined) return
    const keys = [...this.#unread, ...replies.map(({ record }) => record.key)]
    this.#unread = keys.filter((key) => receiver.awaits(key))
  }
}
