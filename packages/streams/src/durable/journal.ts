// The journal of one actor in a Kafka topic. Handlers do not wait for it: while one transaction commits, the entries of
// later messages collect for the next, and only the replies wait.
import { partitionOfKey } from '@actorlog/bytes'
import type { Client, Codec, NewTopic, Producer } from '@actorlog/client'
import {
  ActorError,
  codeOf,
  deserialize,
  invalid,
  type Journal,
  messageOf,
  serialize,
  type Thread,
} from '@actorlog/runtime/actors'
import { readToEnd } from '../cluster/read-to-end.ts'
import { clientOf } from '../cluster/thread-client.ts'
import { discard, transact, transactionalProducer } from '../cluster/transactions.ts'
import { JournalTopics } from './journal-topics.ts'
import {
  decodeEntry,
  type Entry,
  encodeEvent,
  entryIn,
  headersOf,
  type Snapshot,
} from './records.ts'

/** What the journals of one definition share. */
export interface JournalSettings {
  readonly name: string
  readonly topic: NewTopic & { readonly value?: Codec<unknown> }
  readonly apply: { apply(state: unknown, event: unknown): void }['apply'] | undefined
  readonly snapshotEvery: number
}

/** The entries of one transaction. */
interface Batch {
  readonly entries: Entry[]
  snapshot: Omit<Snapshot, 'offset'> | undefined
  readonly committed: Promise<void>
}

/** Where an actor's records are. */
interface Place {
  readonly producer: Producer
  readonly topics: JournalTopics
  readonly partition: number
}

/** The journal of one actor, across its instances on one thread. */
export class LogJournal implements Journal {
  readonly #thread: Thread
  readonly #settings: JournalSettings
  readonly #label: string
  readonly #key: Buffer
  readonly #snapshotKey: Buffer
  readonly #closed = new AbortController()
  #place: Place | undefined
  /** The events of the current handler. */
  #staged: Omit<Entry, 'sequence'>[] = []
  /** The batch that still takes entries, and the latest one that is not committed yet. */
  #open: Batch | undefined
  #pending: Batch | undefined
  #writing: Promise<void> = Promise.resolve()
  /** Once a write has failed, the state is ahead of the journal: nothing is written until the next recovery. */
  #failure: { readonly error: unknown } | undefined
  #sequence = 0
  #snapshotSequence = 0
  #offset = 0n
  #lastState: Uint8Array = new Uint8Array()

  constructor(thread: Thread, id: string, settings: JournalSettings) {
    this.#thread = thread
    this.#settings = settings
    this.#label = `${settings.name}/${id}`
    this.#key = Buffer.from(id)
    this.#snapshotKey = Buffer.from(JSON.stringify([settings.name, id]))
  }

  async recover(initial: unknown): Promise<unknown> {
    if (typeof initial !== 'object' || initial === null)
      throw invalid(`The state of the durable actor ${this.#label} must be an object.`)
    await this.#writing
    if (codeOf(this.#failure?.error) === 'ACTOR_FENCED') throw this.#failure?.error
    const client = await clientOf(this.#thread)
    // A restart after a handler's throw keeps the producer, so that it does not fence a newer instance.
    if (this.#failure !== undefined) this.#release()
    this.#place ??= await this.#takeOver(client)
    const place = this.#place
    this.#failure = undefined
    this.#staged = []
    let state: unknown
    await place.topics.limited(async () => {
      state = await this.#read(client, place, initial)
    })
    // Also finds a state that cannot be written now, rather than at the first snapshot.
    this.#lastState = serialize(state)
    return state
  }

  persist(state: unknown, event: unknown): void {
    const { apply, topic, name } = this.#settings
    if (apply === undefined) throw invalid(`To persist events, the actor '${name}' needs 'apply'.`)
    const encoded = encodeEvent(event, topic.value)
    // The event as recovery will see it.
    apply(state, decodeEntry(encoded, topic.value))
    this.#staged.push(encoded)
  }

  commit(state: unknown): Promise<void> | undefined {
    if (this.#failure !== undefined) return Promise.reject(this.#failure.error)
    if (this.#settings.apply === undefined) this.#stageState(state)
    const staged = this.#staged.splice(0)
    if (staged.length === 0) return this.#pending?.committed
    // Only the last of the states in one transaction matters.
    const replaces = this.#open !== undefined && this.#settings.apply === undefined
    const sequence = this.#sequence + (replaces ? 0 : staged.length)
    const isDue = sequence - this.#snapshotSequence >= this.#settings.snapshotEvery
    const snapshot =
      isDue || (replaces && this.#open?.snapshot)
        ? { sequence, state: serialize(state) }
        : undefined
    const batch = this.#open ?? this.#openBatch()
    if (replaces) batch.entries.pop()
    for (const [i, entry] of staged.entries())
      batch.entries.push({ ...entry, sequence: sequence - staged.length + 1 + i })
    this.#sequence = sequence
    if (snapshot !== undefined) {
      batch.snapshot = snapshot
      this.#snapshotSequence = sequence
    }
    return batch.committed
  }

  async close(): Promise<void> {
    this.#closed.abort()
    await this.#writing
    this.#release()
  }

  #release(): void {
    discard(this.#place?.producer)
    this.#place = undefined
  }

  async #takeOver(client: Client): Promise<Place> {
    const { signal } = this.#closed
    const topics = await JournalTopics.of(client, this.#settings.topic)
    const producer = transactionalProducer(client, `${topics.events}/${this.#snapshotKey}`)
    try {
      await producer.initTransactions({ signal })
      signal.throwIfAborted()
    } catch (error) {
      discard(producer)
      throw error
    }
    return { producer, topics, partition: partitionOfKey(this.#key, topics.partitions) }
  }

  async #read(client: Client, { topics, partition }: Place, initial: unknown): Promise<unknown> {
    const { signal } = this.#closed
    let snapshot: Snapshot | undefined
    await readToEnd(client, {
      topic: topics.snapshots,
      partition,
      from: 0n,
      signal,
      each: ({ key, value }) => {
        if (key === null || !this.#snapshotKey.equals(key)) return
        snapshot = value === null ? undefined : (deserialize(value) as Snapshot)
      },
    })
    let state = snapshot === undefined ? initial : deserialize(snapshot.state)
    this.#sequence = snapshot?.sequence ?? 0
    this.#snapshotSequence = this.#sequence
    this.#offset = snapshot?.offset ?? 0n
    await readToEnd(client, {
      topic: topics.events,
      partition,
      from: this.#offset,
      signal,
      each: (record) => {
        const entry = entryIn(record, this.#settings.name, this.#key)
        if (entry === undefined || entry.sequence <= this.#sequence) return
        state = this.#replay(state, entry)
        this.#sequence = entry.sequence
        this.#offset = record.offset
      },
    })
    return state
  }

  #replay(state: unknown, entry: Entry): unknown {
    const { apply, topic } = this.#settings
    const value = decodeEntry(entry, topic.value)
    if (entry.encoding === 'state') return value
    if (entry.sequence !== this.#sequence + 1) {
      const missing = `${this.#sequence + 1} to ${entry.sequence - 1}`
      throw new Error(`The events ${missing} of ${this.#label} are missing from '${topic.name}'.`)
    }
    if (apply === undefined)
      throw invalid(`'${topic.name}' holds events of ${this.#label}, which has no 'apply'.`)
    apply(state, value)
    return state
  }

  #stageState(state: unknown): void {
    const value = serialize(state)
    if (Buffer.compare(value, this.#lastState) === 0) return
    this.#lastState = value
    this.#staged.push({ encoding: 'state', value })
  }

  #openBatch(): Batch {
    let offsetBefore = 0n
    const committed = this.#writing.then(() => {
      offsetBefore = this.#offset
      return this.#write(batch)
    })
    const batch: Batch = { entries: [], snapshot: undefined, committed }
    this.#open = batch
    this.#pending = batch
    this.#writing = committed.then(
      () => this.#writeSnapshot(batch, offsetBefore),
      () => {},
    )
    return batch
  }

  async #write(batch: Batch): Promise<void> {
    this.#open = undefined
    try {
      if (this.#failure !== undefined) throw this.#failure.error
      const { producer, topics, partition } = this.#place as Place
      const records = batch.entries.map((entry) => ({
        partition,
        key: this.#key,
        value: entry.value,
        headers: headersOf(this.#settings.name, entry),
      }))
      const { last } = await transact(producer, (transaction) =>
        transaction.sendAll(topics.events, records),
      )
      // A retried send may be acknowledged without its offset.
      if (last !== undefined && last.offset > this.#offset) this.#offset = last.offset
    } catch (error) {
      this.#failure ??= { error: this.#translated(error) }
      throw this.#failure.error
    } finally {
      if (this.#pending === batch) this.#pending = undefined
    }
  }

  /** In a transaction of its own: a state that has outgrown a record must not keep the events from being written. */
  async #writeSnapshot({ snapshot, entries }: Batch, offsetBefore: bigint): Promise<void> {
    if (snapshot === undefined || this.#place === undefined) return
    const { producer, topics, partition } = this.#place
    const offset = snapshot.sequence === entries.at(-1)?.sequence ? this.#offset : offsetBefore
    const value = serialize({ ...snapshot, offset } satisfies Snapshot)
    try {
      await transact(producer, (transaction) =>
        transaction.send(topics.snapshots, { partition, key: this.#snapshotKey, value }),
      )
    } catch (error) {
      // The next write reports that.
      if (codeOf(error) === 'PRODUCER_FENCED') return
      const text = `The snapshot of ${this.#label} was not written, so its recovery replays more events: ${messageOf(error)}`
      process.emitWarning(text, 'ActorWarning')
    }
  }

  #translated(error: unknown): unknown {
    if (codeOf(error) !== 'PRODUCER_FENCED') return error
    const text = `A newer instance of ${this.#label} has taken over its journal, so this one stops.`
    return new ActorError('ACTOR_FENCED', text, { cause: error })
  }
}
