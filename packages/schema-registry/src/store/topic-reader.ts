// Replays one incarnation of `_schemas` from its first record, and follows it.

import { ActorlogError, type Client, type Consumer } from '@actorlog/client'
import { SCHEMAS_TOPIC } from '../api.ts'
import { type SchemasLog, STAMP_HEADER } from '../decisions/log.ts'

/** More would bury other messages. */
const WARNINGS_MAX = 10

/** What a reader tells its store. */
export interface ReaderEvents {
  replayed(key: string, stamp: string, counts: boolean): void
  warn(message: string): void
}

/** The log of the topic with one id. After a failure it is of no further use. */
export class TopicReader {
  readonly topicId: string
  readonly log: SchemasLog
  /** All records before this offset were replayed. */
  position = 0n
  failure: Error | undefined
  readonly #consumer: Consumer<unknown, unknown>
  readonly #events: ReaderEvents
  #warnings = 0

  constructor(client: Client, topicId: string, log: SchemasLog, events: ReaderEvents) {
    this.topicId = topicId
    this.log = log
    this.#events = events
    this.#consumer = client.consumer({
      topics: SCHEMAS_TOPIC,
      partitions: [0],
      from: 'earliest',
      isolation: 'read_committed',
      outOfRange: 'error',
    })
    this.#follow().then(
      () => this.#fail(new ActorlogError('CLOSED', `${SCHEMAS_TOPIC} is no longer read`)),
      (error: Error) => this.#fail(error),
    )
  }

  /** Resolves once every record before `end` is replayed. */
  async reach(end: bigint, signal: AbortSignal): Promise<void> {
    try {
      await this.#consumer.reach([{ topic: SCHEMAS_TOPIC, partition: 0, offset: end }], { signal })
      if (end > this.position) this.position = end
    } catch (error) {
      if (!signal.aborted && error instanceof Error) this.#fail(error)
      throw this.failure ?? error
    }
  }

  async close(): Promise<void> {
    this.#fail(new ActorlogError('CLOSED', `${SCHEMAS_TOPIC} was replaced`, { retriable: true }))
    // A consumer without a group has nothing to commit; its error is in `failure`.
    await this.#consumer.close().catch(() => {})
  }

  async #follow(): Promise<void> {
    for await (const { records } of this.#consumer.batches()) {
      if (this.failure !== undefined) return
      for (const { offset, key, value, headers } of records) {
        this.position = offset + 1n
        const record = { key: textOf(key) ?? '', value: textOf(value) }
        const stamp = headers.get(STAMP_HEADER)
        try {
          const counts = this.log.replay(record, stamp)
          if (stamp !== undefined) this.#events.replayed(record.key, stamp, counts)
        } catch (error) {
          this.#skipped(offset, error)
        }
      }
    }
  }

  #skipped(offset: bigint, error: unknown): void {
    this.#warnings += 1
    if (this.#warnings > WARNINGS_MAX) return
    const why = error instanceof Error ? error.message.slice(0, 200) : ''
    const more = this.#warnings === WARNINGS_MAX ? '; further ones are not reported' : ''
    this.#events.warn(`skipped the record at offset ${offset} of ${SCHEMAS_TOPIC}: ${why}${more}`)
  }

  #fail(error: Error): void {
    this.failure ??= error
    // Ends the waits. A consumer without a group has nothing to commit.
    this.#consumer.close().catch(() => {})
  }
}

function textOf(bytes: unknown): string | null {
  if (!(bytes instanceof Uint8Array)) return null
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString()
}
