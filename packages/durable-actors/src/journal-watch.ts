// Notices that a journal was deleted while its actor runs. A producer would go on writing to a new topic of that name,
// and the actor would acknowledge events that no recovery accepts.
import type { Client } from '@actorlog/client'
import { codeOf } from '@actorlog/runtime/actors'
import {
  deletedError,
  findTopic,
  unlessDeleted,
  type WrittenTopic,
} from '@actorlog/stateful-engine/cluster'

/** After a shorter pause the offsets tell, which costs no request. */
const IDLE_MS = 1000
/** A silent broker must not hold up a write that another one can take. */
const LOOKUP_MS = 1000

/** Its methods throw if the journal is not the topic that the actor has recovered from. */
export class JournalWatch {
  readonly #client: Client
  readonly #name: string
  readonly #topicId: string
  readonly #topics: readonly WrittenTopic[]
  #writtenAt: number

  constructor(client: Client, events: Required<WrittenTopic>, snapshots: Required<WrittenTopic>) {
    this.#client = client
    this.#name = events.name
    this.#topicId = events.id
    this.#topics = [events, snapshots]
    this.#writtenAt = client.doors.clock.now()
  }

  /** While the actor was idle, others may have filled a new topic beyond its offset. */
  async beforeWrite(): Promise<void> {
    const { admin, doors } = this.#client
    if (doors.clock.now() - this.#writtenAt < IDLE_MS) return
    const id = await admin
      .describeTopics([this.#name], { offsets: false, timeout: LOOKUP_MS })
      .then(
        ([topic]) => topic?.id,
        // Other errors say nothing about the topic; the write reports them if they last.
        (error) => (codeOf(error) === 'UNKNOWN_TOPIC_OR_PARTITION' ? undefined : this.#topicId),
      )
    if (id !== this.#topicId) throw this.#deleted()
  }

  /** Before a write is repeated. */
  async checkTopics(): Promise<void> {
    for (const { name, id } of this.#topics)
      if ((await findTopic(this.#client, name))?.id !== id) throw deletedError(name, 'the actor')
  }

  /** Settles as the write does, unless it waits for a topic that is gone. */
  during<Result>(write: Promise<Result>): Promise<Result> {
    return unlessDeleted(this.#client, () => this.#topics, 'the actor', write)
  }

  /** Call it before the commit. A retried send may be acknowledged without its offset. */
  afterWrite(offset: bigint | undefined, previous: bigint): void {
    if (offset !== undefined && offset >= 0n && offset <= previous) throw this.#deleted()
    this.#writtenAt = this.#client.doors.clock.now()
  }

  #deleted(): Error {
    return deletedError(this.#name, 'the actor')
  }
}
